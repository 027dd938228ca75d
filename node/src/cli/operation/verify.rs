//! `verify`: starts a scrub on every node, shows its progress, and then its findings.

use super::status::count;
use crate::cli::arguments::Listing;
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing::{json, print};
use crate::cli::waiting::until_done;
use indicatif::HumanBytes;
use mail_api::admin::{VerifyItem, command};
use node_server::admin::Client;
use node_server::terminal::printable::printable;

/// Fails when damage remains, or when something could not be checked.
pub(in crate::cli) fn run(client: &mut Client, how: Listing) -> Result<Exit, Failure> {
    let mut nodes = ask(client, true)?;
    let mut shown = (None, String::new());
    until_done(|| {
        for now in ask(client, false)? {
            // A node that missed the start would report an earlier scrub.
            if let Some(item) = nodes.iter_mut().find(|item| item.node == now.node && item.running) {
                *item = now;
            }
        }
        let sum = |of: fn(&VerifyItem) -> u64| nodes.iter().map(of).sum::<u64>();
        let (done, all) = (sum(|item| item.groups_done.into()), sum(|item| item.groups.into()));
        let bytes = sum(|item| item.bytes);
        // One line per replica or gibibyte.
        let step = Some((done, bytes >> 30));
        if shown.0 != step {
            shown = (step, format!("verified {done} of {all} replicas, {}", HumanBytes(bytes)));
        }
        Ok(nodes.iter().any(|item| item.running).then(|| shown.1.clone()))
    })?;
    let (exit, summary) = if nodes.iter().any(|item| item.damaged_bodies > 0) {
        (Exit::Refused, "Damage remains.\nTo list or remove the messages without a copy: mailnode cluster lost-mail")
    } else if nodes.iter().any(|item| !item.problems.is_empty()) {
        (Exit::Refused, "Damage remains.")
    } else if nodes.iter().any(|item| !item.unchecked.is_empty()) {
        (Exit::Unavailable, "Not everything could be checked; try again later.")
    } else {
        (Exit::Done, "No damage remains.")
    };
    let text = || nodes.iter().flat_map(lines).map(|line| format!("{}\n", printable(&line))).collect::<String>();
    if how.json { json(&nodes) } else { print(&format!("{}{summary}\n", text())) }.map(|_| exit)
}

fn ask(client: &mut Client, start: bool) -> Result<Vec<VerifyItem>, Failure> {
    Ok(client.call(command::Verify { start })?)
}

fn lines(item: &VerifyItem) -> Vec<String> {
    let VerifyItem { node, messages, repaired_bodies, damaged_bodies, .. } = item;
    let (bytes, messages) = (HumanBytes(item.bytes), count(*messages, "message", "messages"));
    let counts = format!(" {messages} ({bytes}), {repaired_bodies} repaired, {damaged_bodies} damaged");
    let mut lines = vec![format!("{node}:{}", if item.groups == 0 { "" } else { &counts })];
    lines.extend(item.damaged_messages.iter().map(|it| format!("  damaged: {} ({})", it.description, it.file)));
    if item.damaged_messages.len() >= cluster::limits::LOST_MESSAGES_SHOWN_MAX {
        lines.push("  the node's log names any further damaged messages".to_owned());
    }
    let replaced =
        |shard| format!("  shard {shard}: its rows differed from the majority's; the replica is being replaced");
    lines.extend(item.replaced_replicas.iter().map(replaced));
    lines.extend(item.problems.iter().map(|problem| format!("  {problem}")));
    lines.extend(item.unchecked.iter().map(|reason| format!("  not checked: {reason}")));
    lines.extend(item.foreign_files.iter().map(|path| format!("  foreign file, in no mailbox: {path}")));
    if item.foreign_files.len() >= storage::limits::FOREIGN_FILES_MAX {
        lines.push("  there may be more foreign files".to_owned());
    }
    let uncommitted = |path| format!("  not committed, needed only after a restored snapshot: {path}");
    lines.extend(item.uncommitted_messages.iter().map(uncommitted));
    if item.uncommitted_messages.len() >= storage::limits::FOREIGN_FILES_MAX {
        lines.push("  there may be more in that directory".to_owned());
    }
    lines
}
