//! `spam learn` and `spam forget`. A file or an account that fails is reported, and the others are still processed.

use super::messages::Messages;
use super::{Forget, Learn, output};
use crate::cli::consent;
use crate::cli::exit::{Exit, Failure, tell};
use crate::cli::listing::{json, print};
use crate::cli::operation::status::count;
use crate::cli::run::call;
use mail_api::admin::{SpamForgotten, SpamLabel, SpamLearned, SpamMessage, command};
use node_server::admin::Client;
use node_server::limits::SPAM_BATCH_MESSAGES_MAX;
use std::path::{Path, PathBuf};

/// So many accounts that fail in a row have a common cause, such as a filter that is off.
const CONSECUTIVE_FAILURES_MAX: usize = 5;

pub fn learn(data: &Path, arguments: &Learn) -> Result<Exit, Failure> {
    let mut total = SpamLearned::default();
    let mut add = |learned: SpamLearned| {
        total.spam += learned.spam;
        total.ham += learned.ham;
        let sum = |total: Option<u64>, more: Option<u64>| total.into_iter().chain(more).reduce(|a, b| a + b);
        total.folders = sum(total.folders, learned.folders);
        total.correspondents = sum(total.correspondents, learned.correspondents);
        for (reason, number) in &learned.skipped {
            *total.skipped.entry(reason.clone()).or_default() += number;
        }
        learned
    };
    let exit = if arguments.spam || arguments.ham {
        let label = if arguments.spam { SpamLabel::Spam } else { SpamLabel::Ham };
        let request = |messages| command::SpamLearn { label, messages, account: arguments.account.clone() };
        in_batches(&arguments.sources, |messages| call(data, request(messages)).map(&mut add).map(drop))?
    } else {
        let mut learn_account =
            |account: &str| call(data, command::SpamLearnAccount { account: account.to_owned() }).map(&mut add);
        match accounts(data, arguments)?.as_slice() {
            [only] => learn_account(only).map(|_| Exit::Done)?,
            several => each_account(several, arguments.listing.json, learn_account)?,
        }
    };
    let shown = if arguments.listing.json { json(&total) } else { print(&output::learned(&total)) };
    shown.map(|_| exit)
}

pub fn forget(data: &Path, Forget { files, account, all: _, consent, listing }: &Forget) -> Result<Exit, Failure> {
    let (mut total, mut exit) = (SpamForgotten::default(), Exit::Done);
    if files.is_empty() {
        let source = account.as_deref().unwrap_or("all accounts, traps and files");
        consent::require(*consent, &format!("The spam filter will forget what it has learned from {source}."))?;
        total = call(data, command::SpamForget { account: account.clone() })?;
    } else {
        exit = in_batches(files, |messages| {
            total.samples += call(data, command::SpamUnlearn { messages, account: account.clone() })?.samples;
            Ok(())
        })?;
    }
    let text = format!("forgot {}\n", count(total.samples, "sample", "samples"));
    let shown = if listing.json { json(&total) } else { print(&text) };
    shown.map(|_| exit)
}

fn accounts(data: &Path, arguments: &Learn) -> Result<Vec<String>, Failure> {
    if arguments.all {
        let items = Client::connect(data)?.list(command::AccountList, |item| item.address.clone())?;
        return Ok(items.into_iter().map(|item| item.address).collect());
    }
    let names = Vec::from_iter(arguments.sources.iter().map(|name| name.to_string_lossy().into_owned()));
    if let Some(name) = names.iter().find(|name| !name.contains('@')) {
        return Err(std::io::Error::other(format!("{name}: not an address; for a file, add --spam or --ham")).into());
    }
    Ok(names)
}

fn each_account(
    accounts: &[String],
    is_quiet: bool,
    mut learn: impl FnMut(&str) -> Result<SpamLearned, Failure>,
) -> Result<Exit, Failure> {
    let (mut exit, mut failures) = (Exit::Done, 0);
    for account in accounts {
        if failures == CONSECUTIVE_FAILURES_MAX {
            return Ok(tell(&format!("stopped before {account}: {failures} accounts in a row failed"), exit));
        }
        match learn(account) {
            Ok(learned) => {
                failures = 0;
                if !is_quiet {
                    print(&format!("{account}: {}\n", output::learned_counts(&learned)))?;
                }
            }
            Err(failure) => {
                failures += 1;
                exit = tell(&format!("skipped {account}"), failure.tell());
            }
        }
    }
    Ok(exit)
}

fn in_batches(
    files: &[PathBuf],
    mut send: impl FnMut(Vec<SpamMessage>) -> Result<(), Failure>,
) -> Result<Exit, Failure> {
    let (mut batch, mut exit) = (Vec::<SpamMessage>::new(), Exit::Done);
    for message in files.iter().flat_map(|file| Messages::of(file)) {
        match message {
            Ok(message) => {
                let bytes: usize = batch.iter().chain([&message]).map(|message| message.as_bytes().len()).sum();
                if bytes > SpamMessage::BYTES_MAX || batch.len() == SPAM_BATCH_MESSAGES_MAX {
                    send(std::mem::take(&mut batch))?;
                }
                batch.push(message);
            }
            Err(error) => exit = Failure::Local(error).tell(),
        }
    }
    if !batch.is_empty() {
        send(batch)?;
    }
    Ok(exit)
}
