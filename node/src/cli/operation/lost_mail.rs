//! `cluster lost-mail`: lists the mail that has no sound copy, and removes exactly what it has listed.

use super::status::count;
use crate::cli::arguments::{Consent, Listing};
use crate::cli::consent;
use crate::cli::exit::{Exit, Failure, tell};
use crate::cli::listing::{json, print, show};
use clap::Args;
use cluster::limits::LOST_BODIES_PER_SEARCH_MAX;
use mail_api::admin::{LostItem, LostKind, LostRemoval, command};
use node_server::admin::Client;
use node_server::terminal::Destructive;
use std::collections::BTreeMap;
use std::path::Path;
use storage::limits::SHOWN_NAMES_PER_BODY_MAX;

pub const HELP: &str = "\
It lists the damage that the nodes have found so far; `mailnode verify` finds all of it.
--remove refuses unless every node and the backup answer that they have no sound copy.
Undelete does not keep the messages, and neither owners nor senders are notified.
What is left of a damaged file stays in set-aside/damaged/.

Examples:
  mailnode cluster lost-mail
  mailnode cluster lost-mail --remove";

const NEXT_STEP: &str = "to repair them from older copies, see \"A message is damaged\" in docs/guide/emergencies.md; \
    to give them up: mailnode cluster lost-mail --remove";

const REMAINING: &str = "repeat the command for mail that was being delivered or deleted. Uploads expire; events and \
    contacts must be deleted by their owners, and then purged: mailnode undelete ADDRESS --purge";

/// `cluster lost-mail`
#[derive(Debug, Args)]
pub struct LostMailArguments {
    /// Remove the messages for good, from folders, the queue and deleted mail
    #[arg(long, add = Destructive)]
    pub remove: bool,
    /// Confirmation
    #[command(flatten)]
    pub consent: Consent,
    /// How the result is shown
    #[command(flatten)]
    pub listing: Listing,
}

pub(in crate::cli) fn run(data: &Path, arguments: &LostMailArguments) -> Result<Exit, Failure> {
    let mut client = Client::connect(data)?;
    let items = list(&mut client)?;
    if !(arguments.remove && arguments.listing.json) {
        show(&items, arguments.listing, &["KIND", "ACCOUNT", "FOLDER", "UID OR ID", "DATE", "SIZE"], row)?;
    }

    let mut bodies = BTreeMap::<String, usize>::new();
    for item in &items {
        *bodies.entry(item.body.clone()).or_default() += 1;
    }
    if bodies.values().any(|rows| *rows >= SHOWN_NAMES_PER_BODY_MAX) {
        eprintln!("mailnode: note: further folders may have the same messages; --remove removes those too");
    }

    if items.is_empty() {
        eprintln!("mailnode: note: no lost mail is known; to check and repair all mail: mailnode verify");
    } else if arguments.remove {
        let messages = count(items.len() as u64, "message", "messages");
        let consequence = format!("{messages} will be removed for good, and so will duplicates in other folders.");
        consent::require(arguments.consent, &consequence)?;
    } else {
        eprintln!("mailnode: note: {NEXT_STEP}");
    }
    if arguments.remove { remove(&mut client, bodies.into_keys().collect(), arguments.listing) } else { Ok(Exit::Done) }
}

fn list(client: &mut Client) -> Result<Vec<LostItem>, Failure> {
    let (mut items, mut after) = (Vec::new(), None);
    loop {
        let page = client.call(command::LostMailList { after })?;
        items.extend(page.items);
        after = page.next;
        if after.is_none() {
            items.sort();
            return Ok(items);
        }
    }
}

/// Also reports what was removed before a failure.
fn remove(client: &mut Client, bodies: Vec<String>, how: Listing) -> Result<Exit, Failure> {
    let mut total = LostRemoval::default();
    let done = bodies.chunks(LOST_BODIES_PER_SEARCH_MAX).try_for_each(|bodies| {
        let LostRemoval { removed, remaining } = client.call(command::LostMailRemove { bodies: bodies.to_vec() })?;
        total.removed += removed;
        total.remaining += remaining;
        Ok::<_, Failure>(())
    });

    if done.is_ok() || total.removed > 0 {
        let text = format!("removed {}\n", count(total.removed, "message", "messages"));
        if how.json { json(&total) } else { print(&text) }?;
    }
    done?;

    if total.removed > 0 && client.call(command::BackupRetention).is_ok_and(|kept| kept.is_some()) {
        eprintln!("mailnode: note: the backup may count them as damaged until: mailnode backup now --snapshot");
    }
    Ok(match total.remaining {
        0 => Exit::Done,
        remaining => tell(&format!("not removed: {remaining}; {REMAINING}"), Exit::Refused),
    })
}

fn row(item: &LostItem) -> Vec<String> {
    let kind = match item.kind {
        LostKind::Message => "message",
        LostKind::Queued => "queued",
        LostKind::Deleted => "deleted",
        LostKind::Other => "other",
    };
    let id = item.uid.map(|uid| uid.to_string()).or(item.queue_id.clone());
    let known = [item.address.clone(), item.folder.clone(), id, item.date.clone()];
    let known = known.map(|text| text.unwrap_or_else(|| "-".to_owned()));
    [kind.to_owned()].into_iter().chain(known).chain([crate::cli::listing::bytes(item.size)]).collect()
}
