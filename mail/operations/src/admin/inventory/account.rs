//! Reads each holding of an account, from the directory, its shard and the queue.

use super::{counted, phrase};
use crate::admin::access::roles;
use crate::admin::addresses::redirects;
use crate::admin::auth::links;
use crate::admin::errors::{blocking, transient};
use crate::admin::paging::fitting;
use crate::admin::people::accounts::owner;
use crate::admin::people::{departures, leaver_calendars, leaver_mail};
use crate::admin::routing::mentions;
use crate::admin::{Admin, sieve};
use mail_api::admin::{AdminError, Inventory, InventoryItem, Note};
use mail_core::accounts::Account;
use mail_logins::auth::api_tokens;
use model::directory::access::{self, AccessKind};
use model::directory::inventory::ties::{self, Tie};
use model::directory::inventory::{Holding, Removal};
use model::directory::quota::Scope;
use model::directory::{forward, masks, password_link, registry, send_as, shared, spam, tenants, view};
use model::mailbox::journal::{self, Kind};
use model::mailbox::sharing::{self, Grantee};
use model::{AccountId, Read, ReadError, UnixMillis};
use protocols_dav::Service;
use std::collections::BTreeSet;

type Found = Vec<(Holding, Note)>;

pub(super) async fn show(admin: &Admin, name: &str, references_only: bool) -> Result<Inventory, AdminError> {
    let account = owner(admin, name)?;
    let wanted = |holding: Holding| !references_only || holding.goes_by_address();
    let mut found = find(admin, &account, wanted).await?;
    let (id, address) = (account.id, account.address.clone());
    let mut warnings = admin.read_directory(move |rows| departures::not_returned(rows, id, &address)).await?;
    if !references_only {
        found.extend(mentions::following(admin, &account.address)?.into_iter().map(|note| (Holding::Route, note)));
        match in_shards(admin, &account).await {
            Ok(more) => found.extend(more),
            Err(error) => {
                warnings.push(Note::new(format!("scripts, shares and queued mail are unknown: {error}"), &[]))
            }
        }
    }
    found.sort_by_key(|(holding, _)| *holding as usize);
    let meetings = if references_only { None } else { leaver_calendars::meetings_note(admin, &account).await };
    let meetings = meetings.map(|text| InventoryItem { kind: "meetings".into(), text, on_removal: "stays".into() });
    Ok(Inventory { items: fitting(found.into_iter().map(item).chain(meetings)), warnings: fitting(warnings) })
}

/// The holdings outside its shard that are `wanted`, for a command that names them. It works while shards are down.
pub(in crate::admin) async fn named(
    admin: &Admin,
    account: &Account,
    wanted: impl Fn(Holding) -> bool,
) -> Result<Vec<Note>, AdminError> {
    Ok(find(admin, account, wanted).await?.into_iter().map(|(_, note)| note).collect())
}

fn item((holding, text): (Holding, Note)) -> InventoryItem {
    let on_removal = match holding.decisions().removal {
        Removal::Erased | Removal::Ends => "ends",
        Removal::Retained => "retained",
        Removal::Leaves => "leaves",
        Removal::Named => "stays",
    };
    InventoryItem { kind: holding.name().to_owned(), text, on_removal: on_removal.to_owned() }
}

async fn find(admin: &Admin, account: &Account, wanted: impl Fn(Holding) -> bool) -> Result<Found, AdminError> {
    let holdings = Vec::from_iter(Holding::ALL.iter().copied().filter(|holding| wanted(*holding)));
    let routes = mentions::references(admin, std::slice::from_ref(&account.address))?;
    let scripts = match holdings.contains(&Holding::RedirectTarget) {
        true => redirects::references(admin, std::slice::from_ref(&account.address)).await,
        false => Vec::new(),
    };
    let (id, address, now) = (account.id, account.address.clone(), admin.services.clock.now());
    let read = move |rows: &dyn Read| {
        let needs_ties = holdings.iter().any(|holding| holding.decisions().removal == Removal::Leaves);
        let ties = if needs_ties { ties::of(rows, id, &address)? } else { Vec::new() };
        let (source, mut found) = (Source { rows, id, now, ties, routes, scripts }, Found::new());
        for holding in holdings {
            found.extend(source.read(holding)?.into_iter().map(|note| (holding, note)));
        }
        Ok(found)
    };
    admin.read_directory(read).await
}

/// The directory's side of one account.
struct Source<'a> {
    rows: &'a dyn Read,
    id: AccountId,
    now: UnixMillis,
    ties: Vec<Tie>,
    routes: Vec<Note>,
    scripts: Vec<Note>,
}

impl Source<'_> {
    fn read(&self, holding: Holding) -> Result<Vec<Note>, ReadError> {
        use Holding::*;
        let (rows, id) = (self.rows, self.id);
        Ok(match holding {
            Password => {
                phrase(view::account(rows, id)?.is_some_and(|row| !row.credentials.is_external()), "a password")
            }
            SecondFactor => phrase(access::second_factor(rows, id)?.is_some(), "an authenticator app"),
            Session => counted(self.accesses(AccessKind::Session)?, "session", "sessions"),
            AppPassword => counted(self.accesses(AccessKind::AppPassword)?, "app password", "app passwords"),
            PasswordLink => phrase(password_link::is_open(rows, self.now, id)?, "an unused password link"),
            SourceLink => {
                let sources = links::of(rows, id)?.into_iter().map(|(_, link)| link.source);
                sources.map(|source| Note::new(format!("the login source {source}"), &[])).collect()
            }
            Role => Vec::from_iter(roles::of(rows, id)?.map(|role| Note::new(format!("the role {role}"), &[]))),
            ApiToken => {
                let names = api_tokens::made_by(rows, id, self.now)?.into_iter();
                names.map(|name| Note::for_admins(format!("the API token {name}"))).collect()
            }
            Alias | ListMember | ListSender | CatchAll | ForwardTarget | SendAsByOthers | Group => {
                let ties = self.ties.iter().filter(|tie| tie.holding() == holding);
                ties.map(|tie| describe(rows, tie)).collect::<Result<_, _>>()?
            }
            MaskedAddress => {
                let kept = masks::of(rows, id)?.into_iter().filter(|(mask, _)| mask.state != masks::State::Deleted);
                let mut notes = Vec::new();
                for (mask, _) in kept {
                    let words =
                        if mask.mailbox(rows)?.is_some() { "the masked address" } else { "the refused masked address" };
                    notes.push(about(words, &mask.address));
                }
                notes
            }
            Route => self.routes.clone(),
            RedirectTarget => self.scripts.clone(),
            SendAs => send_as::grants(rows, id)?.iter().map(|grant| about("the grant to send as", grant)).collect(),
            Forwarding => {
                let targets = forward::of(rows, id)?.map(|row| row.targets).unwrap_or_default();
                targets.iter().map(|target| about("the forwarding to", target)).collect()
            }
            Quota => phrase(Scope::Account(id).read(rows)?.is_some(), "a quota of its own"),
            SharedMark => phrase(shared::is_shared(rows, id)?, "the mark of a shared account"),
            SendingHold => {
                phrase(view::setting(rows, &registry::OUTGOING_HOLD.of(id))?.is_some(), "a hold on its outgoing mail")
            }
            SpamData => {
                let count = spam::list(rows, &spam::Scope::Account(id))?.len() as u64;
                counted(count, "allowed or blocked sender", "allowed or blocked senders")
            }
            // See `in_shards`.
            Passkey | Script | Redirect | Vacation | Contacts | Calendars | PushSubscription => Vec::new(),
            ShareGiven | CalendarLink | ShareReceived | ScheduledMail | QueuedMail => Vec::new(),
            // Every account has them.
            Identities | Preferences | State => Vec::new(),
        })
    }

    fn accesses(&self, kind: AccessKind) -> Result<u64, ReadError> {
        let all = access::accesses(self.rows, self.id)?.into_iter().map(|(_, row)| row);
        Ok(all.filter(|row| row.kind == kind && row.expires_at.is_none_or(|at| self.now < at)).count() as u64)
    }
}

fn about(words: &str, name: &str) -> Note {
    Note::new(format!("{words} {name}"), &[name])
}

pub(in crate::admin) fn describe(rows: &dyn Read, tie: &Tie) -> Result<Note, ReadError> {
    let words = match tie {
        Tie::Alias { .. } => "the alias",
        Tie::Member { .. } => "the list",
        Tie::Sender { .. } => "the senders of",
        Tie::CatchAll { .. } => "the catch-all address of",
        Tie::Forward { .. } => "the forwarding of",
        Tie::Grant { .. } => "the send-as grants of",
        Tie::Group { group, .. } => return Ok(Note::for_admins(format!("the group {group}"))),
    };
    let gone = || Note::for_admins(format!("{words} a removed account"));
    Ok(tie.home(rows)?.map_or_else(gone, |home| about(words, &home)))
}

async fn in_shards(admin: &Admin, account: &Account) -> Result<Found, AdminError> {
    let (id, rows) = (account.id, admin.services.cluster.read(account.shard).await);
    let rows = rows.map_err(transient)?;
    let directory = admin.services.directory.clone();
    let mut found = blocking(move || directory.with_rows(|names| objects(&rows, names, id))).await?;
    for script in sieve::scripts(admin, account).await? {
        let (name, state) = (&script.name, if script.in_use { "in use" } else { "not in use" });
        found.push((Holding::Script, Note::new(format!("the script {name:?}, {state}"), &[])));
        let computed = script.computed_targets.then(|| "addresses that it computes".to_owned());
        for target in script.outside_targets.iter().chain(&computed).filter(|_| script.in_use) {
            found.push((Holding::Redirect, Note::new(format!("the script {name:?} sends to {target}"), &[])));
        }
    }
    let mail = leaver_mail::submitted(admin, id).await?;
    for (holding, count, one, many) in [
        (Holding::ScheduledMail, mail.scheduled.len(), "scheduled message", "scheduled messages"),
        (Holding::ScheduledMail, mail.held.len(), "held message", "held messages"),
        (Holding::QueuedMail, mail.queued.len(), "queued message", "queued messages"),
    ] {
        found.extend(counted(count as u64, one, many).into_iter().map(|note| (holding, note)));
    }
    Ok(found)
}

fn objects(shard: &dyn Read, directory: &dyn Read, id: AccountId) -> Result<Found, ReadError> {
    let mut found = Found::new();
    for (holding, kind, one, many) in [
        (Holding::Passkey, Kind::PASSKEY, "passkey", "passkeys"),
        (Holding::Vacation, Kind::VACATION, "vacation reply, on or off", "vacation replies"),
        (Holding::Contacts, Kind::CONTACT_CARD, "contact", "contacts"),
        (Holding::Calendars, Kind::EVENT, "event or task", "events and tasks"),
        (Holding::PushSubscription, Kind::PUSH_SUBSCRIPTION, "push subscription", "push subscriptions"),
    ] {
        found.extend(counted(journal::kind(shard, id, kind)?.count, one, many).into_iter().map(|note| (holding, note)));
    }
    found.extend(shares(shard, directory, id)?);
    Ok(found)
}

fn shares(shard: &dyn Read, directory: &dyn Read, id: AccountId) -> Result<Found, ReadError> {
    let (mut found, mut grantees, mut links) = (Found::new(), BTreeSet::new(), 0);
    for (folder, acl) in sharing::acls(shard, id)? {
        if model::mailbox::row::folder(shard, id, folder)?.is_some() {
            let allowed = acl.0.keys().filter(|grantee| acl.allows(grantee));
            grantees.extend(allowed.map(|grantee| ("folders shared with", grantee.clone())));
        }
    }
    for shared in protocols_dav::sharing::all(shard, id)? {
        let words = match shared.service {
            Service::Calendars => "calendars shared with",
            Service::AddressBooks => "address books shared with",
        };
        links += u64::from(shared.is_published);
        grantees.extend(shared.grants.into_iter().map(|(grantee, _)| (words, grantee)));
    }
    let links = counted(links, "secret link to a calendar", "secret links to calendars");
    found.extend(links.into_iter().map(|note| (Holding::CalendarLink, note)));
    for (words, grantee) in grantees {
        let note = match grantee.shown() {
            Grantee::Anyone => Some(Note::new(format!("{words} anyone"), &[])),
            Grantee::Account(other) if !tenants::accounts_may_share(directory, id, other)? => None,
            Grantee::Account(other) => view::account(directory, other)?.map(|row| about(words, &row.address)),
            Grantee::Group(group) => Some(Note::new(format!("{words} the group {group}"), &[])),
        };
        found.extend(note.map(|note| (Holding::ShareGiven, note)));
    }
    for (words, owners) in [
        ("folders shared, now or formerly, by", sharing::owners(shard, id, usize::MAX)?),
        ("calendars or address books shared, now or formerly, by", protocols_dav::sharing::hinted_owners(shard, id)?),
    ] {
        for other in owners {
            if !tenants::accounts_may_share(directory, id, other)? {
                continue;
            }
            let note = view::account(directory, other)?.map(|row| about(words, &row.address));
            found.extend(note.map(|note| (Holding::ShareReceived, note)));
        }
    }
    Ok(found)
}
