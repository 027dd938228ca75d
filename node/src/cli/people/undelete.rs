//! `undelete`: finds out whose mail is meant, and lists, restores or erases it page by page.

use super::address;
use crate::cli::arguments::{Consent, Listing};
use crate::cli::exit::{Exit, Failure, tell};
use crate::cli::operation::restore::counts;
use crate::cli::operation::status;
use crate::cli::time::parse_time;
use crate::cli::{consent, effects, listing};
use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use mail_api::admin::{ChangeReport, Command, Effects, command};
use mail_api::undelete::{
    AddressOwners, DeletedKind, DeletedMessage, DeletedPage, RetainedAccount, Selection, UndeleteAction,
};
use node_server::admin::{AdminError, Client, ClientError};
use node_server::terminal::Destructive;
use node_server::terminal::printable::printable;
use serde_json::json;
use std::path::Path;
use std::time::Duration;

pub const HELP: &str = "\
Messages return to their folders with their flags, under new UIDs.
Events and contacts return with --kind, and with them a deleted calendar or address book. No mail is sent.
A removed account is created again, with its aliases and lists, a new password and no role.

Examples:
  mailnode undelete ann@example.org --list
  mailnode undelete ann@example.org --folder INBOX --since 2h
  mailnode undelete ann@example.org --kind events --folder Work --since 1d
  mailnode undelete ann@example.org --dry-run
  mailnode undelete ann@example.org --purge
  mailnode undelete --retention 30d";

/// `undelete …`
#[derive(Debug, Args)]
pub struct UndeleteArguments {
    /// Address of an existing or removed account
    #[arg(required_unless_present_any = ["retention", "list"])]
    pub address: Option<String>,
    /// What to list, restore or erase [default: mail; all for --purge and for restoring a removed account]
    #[arg(long, value_parser = kinds(), requires = "address")]
    pub kind: Option<DeletedKind>,
    /// Only mail from this folder and its subfolders; with --kind, only this calendar or address book
    #[arg(long)]
    pub folder: Option<String>,
    /// Only mail deleted since then: 2h, 3d, 2027-01-31 or RFC 3339
    #[arg(long, value_name = "TIME", value_parser = parse_time)]
    pub since: Option<u64>,
    /// Only this item from --list; can be repeated. An event or a contact replaces its present version
    #[arg(long)]
    pub id: Vec<String>,
    /// List the mail instead of restoring it; without ADDRESS, the removed accounts
    #[arg(long, conflicts_with = "purge")]
    pub list: bool,
    /// Erase the mail for good instead of restoring it
    #[arg(long, add = Destructive)]
    pub purge: bool,
    /// Use the mail of this removed account, which had the address before
    #[arg(long, value_name = "ID")]
    pub removed: Option<u64>,
    /// Restore a removed account under another address
    #[arg(long, value_name = "ADDRESS", conflicts_with_all = ["list", "purge"])]
    pub into: Option<String>,
    /// For a removed account, show what would change, and change nothing
    #[arg(long, requires = "address", conflicts_with_all = ["list", "purge"])]
    pub dry_run: bool,
    /// Show or set how long deleted mail is kept; 0 is off [default: 14d]
    #[arg(long, value_name = "TIME", value_parser = parse_retention, add = Destructive)]
    #[arg(conflicts_with_all = ["address", "kind", "folder", "since", "id", "list", "purge", "removed", "into"])]
    pub retention: Option<Option<u64>>,
    /// Confirmation
    #[command(flatten)]
    pub consent: Consent,
    /// How the result is shown
    #[command(flatten)]
    pub listing: Listing,
}

fn kinds() -> impl TypedValueParser<Value = DeletedKind> {
    PossibleValuesParser::new(["mail", "events", "contacts"])
        .try_map(|name| serde_json::from_value::<DeletedKind>(name.into()))
}

fn parse_retention(text: &str) -> Result<u64, String> {
    mail_core::units::seconds(text).ok_or_else(|| "expected a time such as 14d or 12h, or 0".to_owned())
}

const DAY_SECONDS: u64 = 24 * 3600;

pub fn run(data: &Path, client: &mut Client, arguments: &UndeleteArguments) -> Result<Exit, Failure> {
    let Some(address) = &arguments.address else {
        return if arguments.list { removed_accounts(client, arguments) } else { retention(data, client, arguments) };
    };
    let owners = owners(client, address)?;
    let mut removed = owners.removed.iter().map(|(id, _)| Some(*id));
    // `None` is the account that has the address now. It never gets an earlier owner's mail without --removed.
    let sources: Vec<Option<u64>> = match arguments.removed {
        Some(id) => vec![Some(id)],
        None if owners.exists => vec![None],
        None if arguments.purge => removed.collect(),
        None => removed.next_back().into_iter().collect(),
    };
    let Some(source) = sources.first().copied() else {
        let remedy =
            owners.stands_for.map_or("see: mailnode account list".into(), |name| format!("did you mean {name}?"));
        let reason = format!("{address}: no such account, and no removed one is retained; {remedy}");
        return Err(ClientError::Node(AdminError::refused(reason)).into());
    };
    for (id, at) in owners.removed.iter().filter(|(id, _)| !sources.contains(&Some(*id))) {
        eprintln!("mailnode: note: an account with this address was removed at {at}; for its mail add --removed {id}");
    }
    if let Some(erased) = owners.erased.as_ref().filter(|_| !arguments.purge) {
        eprintln!("mailnode: note: {erased}");
    }
    let mut undelete = Undelete { client, arguments, address, total: DeletedPage::default() };
    if arguments.list {
        undelete.list(source)
    } else if arguments.purge {
        undelete.purge(&sources)
    } else if arguments.dry_run {
        undelete.dry_run(source)
    } else {
        undelete.restore(source)
    }
}

struct Undelete<'a> {
    client: &'a mut Client,
    arguments: &'a UndeleteArguments,
    address: &'a str,
    /// The sum of the pages so far.
    total: DeletedPage,
}

impl Undelete<'_> {
    fn list(&mut self, removed: Option<u64>) -> Result<Exit, Failure> {
        self.all_pages(removed, &UndeleteAction::List)?;
        let (items, how) = (&self.total.messages, self.arguments.listing);
        let [collection, title] = match self.arguments.kind {
            Some(DeletedKind::Events) => ["CALENDAR", "TITLE"],
            Some(DeletedKind::Contacts) => ["ADDRESS BOOK", "NAME"],
            Some(DeletedKind::Mail) | None => {
                let row = |item: &DeletedMessage| {
                    let DeletedMessage { id, deleted, folder, size, from, subject } = item.clone();
                    vec![id, deleted, folder, listing::bytes(size), from, subject]
                };
                return listing::show(items, how, &["ID", "DELETED", "FOLDER", "SIZE", "FROM", "SUBJECT"], row);
            }
        };
        let row = |item: &DeletedMessage| {
            let DeletedMessage { id, deleted, folder, size, subject, .. } = item.clone();
            vec![id, deleted, folder, listing::bytes(size), subject]
        };
        listing::show(items, how, &["ID", "DELETED", collection, "SIZE", title], row)
    }

    fn purge(&mut self, sources: &[Option<u64>]) -> Result<Exit, Failure> {
        let mail = self.arguments.folder.as_ref().map(|_| DeletedKind::Mail);
        let what = self.arguments.kind.or(mail).map_or("mail, events and contacts", DeletedKind::name);
        consent::require(
            self.arguments.consent,
            &format!("Deleted {what} of {} will be erased for good.", self.address),
        )?;
        let done = sources.iter().try_for_each(|removed| self.all_pages(*removed, &UndeleteAction::Purge));
        self.report("erased", None, None, done)
    }

    fn dry_run(&mut self, removed: Option<u64>) -> Result<Exit, Failure> {
        let Some(removed) = removed else {
            let advice = "--dry-run is for a removed account; --list shows the mail that would return";
            return Ok(tell(&format!("{} exists: {advice}", self.address), Exit::Usage));
        };
        let report = self.rehearse(removed)?;
        effects::print(&report, true, self.arguments.listing)
    }

    fn rehearse(&mut self, removed: u64) -> Result<ChangeReport, ClientError> {
        let (address, into, selection) = (self.address.to_owned(), self.target(), self.selection(None));
        self.client.call(command::UndeleteDryRun { address, removed, into, selection })
    }

    /// The effects of the many commands that restore a removed account, to which a terminal must agree.
    fn foresee(&mut self, removed: u64) -> Result<Effects, Failure> {
        let effects = match self.rehearse(removed) {
            Ok(report) => report.effects,
            // It reads all retained items in one request, which may take too long. The restore goes page by page.
            Err(ClientError::Silent { .. }) => {
                address::warn("the effects were not found in time, and are not listed");
                return Ok(Effects::default());
            }
            Err(error) => return Err(error.into()),
        };
        if !effects.effects.is_empty() {
            let into = self.arguments.into.as_ref().map(|into| format!(" into {into}")).unwrap_or_default();
            let question = format!("The removed account {} will be restored{into}.", self.address);
            consent::ask(self.arguments.consent, &(question + &effects::question(&effects)))?;
        }
        Ok(effects)
    }

    fn target(&self) -> String {
        self.arguments.into.as_deref().unwrap_or(self.address).to_owned()
    }

    fn restore(&mut self, removed: Option<u64>) -> Result<Exit, Failure> {
        let into = self.target();
        let effects = removed.map(|removed| self.foresee(removed)).transpose()?;
        let mut password = None;
        if let Some(removed) = removed
            && !owners(self.client, &into)?.exists
        {
            let (address, new_address) = (self.address.to_owned(), into.clone());
            // A listing rejects a malformed selection before anything is created.
            self.page(Some(removed), &UndeleteAction::List, None)?;
            password = self.client.call(command::UndeleteAccount { address, removed, new_address })?;
            if let Some(new) = password.as_ref().filter(|_| !self.arguments.listing.json) {
                listing::print(&format!("created {into}\npassword: {new}\n"))?;
            }
            if let Some(references) = crate::cli::inventory::references(self.client, &into) {
                eprintln!("mailnode: note: {into} is named by {}", printable(&references));
            }
            let shown = self.client.call(command::AccountShow { address: into.clone() });
            for note in shown.map(|account| account.warnings).unwrap_or_default() {
                address::warn(&note.text);
            }
        }
        if removed.is_some() && !self.arguments.id.is_empty() && has_folder_retention(self.client) {
            eprintln!("mailnode: note: --id restores no choices such as \"never\", so folder-retention applies");
            eprintln!("mailnode: note: to see or change that: mailnode account retention {into}");
        }
        let done = self.all_pages(removed, &UndeleteAction::Restore(into.clone()));
        if let (Some(id), Some(_), Err(_)) = (removed, &password, &done) {
            eprintln!("mailnode: note: to continue, repeat the command with --removed {id}");
        }
        self.report("restored", password, effects, done)
    }

    /// Also reports what was done before a failure.
    fn report(
        &self,
        verb: &str,
        password: Option<String>,
        effects: Option<Effects>,
        done: Result<(), Failure>,
    ) -> Result<Exit, Failure> {
        let DeletedPage { count, skipped, resources, events, .. } = self.total;
        // After a failure, only some of them may hold.
        let effects = effects.map(|effects| if done.is_ok() { effects } else { Effects::default() });
        let is_account = effects.is_some();
        let (one, many) = match self.arguments.kind {
            Some(DeletedKind::Events) => ("event", "events"),
            Some(DeletedKind::Contacts) => ("contact", "contacts"),
            Some(DeletedKind::Mail) | None => ("message", "messages"),
        };
        let is_all = self.selection(None) == Selection::default();
        let is_mail = self.arguments.kind.is_none_or(|kind| kind == DeletedKind::Mail);
        if done.is_ok() || count + resources > 0 || password.is_some() {
            if self.arguments.listing.json {
                let mut fields = serde_json::Map::from_iter([(verb.to_owned(), json!(count))]);
                fields.extend(password.map(|password| ("password".to_owned(), json!(password))));
                fields.extend((skipped > 0).then(|| ("skipped".to_owned(), json!(skipped))));
                fields.extend((resources > 0).then(|| ("resources".to_owned(), json!(resources))));
                fields.extend(json!(effects).as_object().cloned().unwrap_or_default());
                listing::json(&serde_json::Value::Object(fields))?;
            } else {
                let others = counts(&[(events, "event", "events"), (resources - events, "contact", "contacts")]);
                let parts = [vec![status::count(count, one, many)], others].concat();
                listing::print(&format!("{verb} {}\n", parts.join(", ")))?;
                if let Some(effects) = effects {
                    listing::print(&effects::text(&effects, false))?;
                }
            }
        }
        for note in &self.total.notes {
            eprintln!("mailnode: note: {}", printable(note));
        }
        if skipped > 0 && !is_mail {
            let items = status::count(skipped, one, many);
            eprintln!(
                "mailnode: note: skipped {items} with a present version; --id with an ID from --list replaces it"
            );
        } else if skipped > 0 {
            let messages = status::count(skipped, "message that its folder has", "messages that their folders have");
            eprintln!("mailnode: note: skipped {messages} already; --id with an ID from --list restores one anyway");
        } else if done.is_ok() && count + resources == 0 && self.total.notes.is_empty() && !(is_account && is_all) {
            eprintln!("mailnode: note: no deleted {one} matches; --list without a selection shows what there is");
        }
        done.map(|()| Exit::Done)
    }

    fn all_pages(&mut self, removed: Option<u64>, action: &UndeleteAction) -> Result<(), Failure> {
        let mut cursor = None;
        loop {
            let page = self.page(removed, action, cursor)?;
            self.total.messages.extend(page.messages);
            self.total.count += page.count;
            self.total.skipped += page.skipped;
            self.total.resources += page.resources;
            self.total.events += page.events;
            for note in page.notes {
                if !self.total.notes.contains(&note) {
                    self.total.notes.push(note);
                }
            }
            cursor = page.next;
            if cursor.is_none() {
                return Ok(());
            }
        }
    }

    fn page(
        &mut self,
        removed: Option<u64>,
        action: &UndeleteAction,
        cursor: Option<String>,
    ) -> Result<DeletedPage, Failure> {
        let (address, selection, action) = (self.address.to_owned(), self.selection(cursor), action.clone());
        Ok(self.client.call(command::Undelete { address, removed, selection, action })?)
    }

    fn selection(&self, cursor: Option<String>) -> Selection {
        let UndeleteArguments { kind, folder, since, id, .. } = self.arguments;
        let ids = (!id.is_empty()).then(|| id.clone());
        Selection { kind: *kind, folder: folder.clone(), since: *since, ids, cursor }
    }
}

fn owners(client: &mut Client, address: &str) -> Result<AddressOwners, Failure> {
    Ok(client.call(command::UndeleteOwners { address: address.to_owned() })?)
}

/// It only decides about a note, so a failure must not stop the restore.
fn has_folder_retention(client: &mut Client) -> bool {
    let all = client.call(command::SettingsList).unwrap_or_default();
    all.iter().any(|setting| setting.name == "folder-retention" && !setting.value.is_empty())
}

fn removed_accounts(client: &mut Client, arguments: &UndeleteArguments) -> Result<Exit, Failure> {
    let items = client.call(command::UndeleteRemoved)?;
    for (address, erased) in items.iter().filter_map(|item| Some((&item.address, item.erased.as_ref()?))) {
        eprintln!("mailnode: warning: {address} has lost mail: {erased}");
    }
    let row = |item: &RetainedAccount| vec![item.address.clone(), item.id.to_string(), item.removed.clone()];
    listing::show(&items, arguments.listing, &["ADDRESS", "ID", "REMOVED"], row)
}

fn retention(data: &Path, client: &mut Client, arguments: &UndeleteArguments) -> Result<Exit, Failure> {
    let command = command::UndeleteRetention { seconds: arguments.retention.flatten() };
    crate::cli::time::warn_if_short("--retention", command.seconds, mail_core::units::plausible::PERIOD_SECONDS_MIN);
    consent::ask_for_history(data, arguments.consent, &command.describe())?;
    let seconds = client.call(command)?;
    if arguments.listing.json {
        return listing::json(&json!({ "retention_seconds": seconds }));
    }
    listing::print(&match seconds {
        0 => "deleted mail is not kept\n".to_owned(),
        _ if seconds.is_multiple_of(DAY_SECONDS) => format!("deleted mail is kept for {}d\n", seconds / DAY_SECONDS),
        _ => format!("deleted mail is kept for {}\n", humantime::format_duration(Duration::from_secs(seconds))),
    })
}
