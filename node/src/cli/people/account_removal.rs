//! `account remove`

use super::address::some_notes;
use super::leaver;
use crate::cli::arguments::{Consent, Listing};
use crate::cli::effects::{self, DryRun};
use crate::cli::exit::{Exit, Failure};
use crate::cli::{consent, listing, waiting};
use clap::Args;
use mail_api::admin::{RemovedAccount, command};
use node_server::admin::{Client, some_of};
use node_server::terminal::Destructive;

/// `account remove …`
#[derive(Debug, Args)]
pub struct RemovalArguments {
    /// Account address
    address: String,
    /// Confirmation
    #[command(flatten)]
    consent: Consent,
    /// First run `account leave --cancel-meetings`, which cancels the future meetings that it organises
    #[arg(long, add = Destructive)]
    cancel_meetings: bool,
    /// Leave the address in the lists, forwardings and grants of other domains, as its domain moves to another server
    #[arg(long)]
    keep_references: bool,
    /// Wait until the mail has been deleted from disk
    #[arg(long, conflicts_with_all = ["dry_run", "json"])]
    wait: bool,
    /// Rehearsal
    #[command(flatten)]
    dry_run: DryRun,
    /// Output format
    #[command(flatten)]
    listing: Listing,
}

pub fn run(client: &mut Client, arguments: RemovalArguments) -> Result<Exit, Failure> {
    let RemovalArguments {
        address,
        consent,
        cancel_meetings,
        keep_references,
        wait,
        dry_run: DryRun { dry_run },
        listing: how,
    } = arguments;
    let request = command::AccountRemoval { address: address.clone(), cancel_meetings, keep_references, dry_run };
    if !dry_run {
        consent::require_unless_retained(client, consent, &address)?;
        if cancel_meetings {
            consent::require_for_cancellations(consent, &address)?;
        }
        let plan = effects::rehearse(client, consent, command::AccountRemoval { dry_run: true, ..request.clone() })?;
        consent::ask(consent, &question(&address, plan.as_ref()))?;
    }

    let removed = client.call(request)?;
    if how.json {
        return listing::json(&removed);
    }

    let text = match dry_run {
        true => format!("{address} and all its mail would be removed.\n{}", plan(&removed)),
        false => leaver::steps("Done:", &removed.steps) + &ties(&removed, RESULT),
    };
    listing::print(&(text + &effects::text(&removed.effects, dry_run)))?;
    if wait { waiting::for_mail(client, &removed) } else { Ok(Exit::Done) }
}

/// The headings of [`ties`], before a removal and after it.
const PLAN: [&str; 3] = ["Aliases removed with it", "Taken out of", "Still referenced by"];
const RESULT: [&str; 3] = ["also removed aliases", "taken out of", "still referenced by"];

fn question(address: &str, rehearsed: Option<&RemovedAccount>) -> String {
    let heading = format!("{address} and all its mail will be removed.");
    let Some(removed) = rehearsed else { return heading };
    format!("{heading}\n{}", plan(removed)).trim_end().to_owned() + &effects::question(&removed.effects)
}

fn plan(removed: &RemovedAccount) -> String {
    leaver::steps("First:", &removed.steps) + &ties(removed, PLAN)
}

fn ties(removed: &RemovedAccount, headings: [&str; 3]) -> String {
    let lists = [some_of(&removed.aliases), some_notes(&removed.left), some_notes(&removed.still_there)];
    let lines = headings.into_iter().zip(lists).filter(|(_, list)| !list.is_empty());
    lines.map(|(heading, list)| format!("{heading}: {list}\n")).collect()
}
