//! Restores what an account has beside its mail: its login, collections, contacts, identities and filters.

use super::account::Live;
use super::account_end::End;
use super::account_history::Owner;
use super::account_scripts::Redirects;
use super::point::Findings;
use crate::backup::error::{BackupError, Result};
use mail_api::admin::RestoredObjects;
use mail_core::accounts::Account;
use mail_core::quota::cap_refusal;
use mail_flow::undelete::ActingObject;
use mail_flow::undelete::other_person::{SCRIPTS_ARE_INACTIVE, for_other_person, left_out};
use mail_logins::auth::passwords::Hashes;
use mail_logins::auth::passwords::generated;
use mail_logins::sources::sync::is_withheld;
use mail_mailbox::import::first_folders::adoption;
use model::directory::caps::Room;
use model::directory::import::NewAccount;
use model::directory::inventory::{Holding, departure};
use model::directory::row::AccountRow;
use model::directory::{DirectoryCommand, domain_aliases};
use model::mailbox::MailboxCommand;
use model::mailbox::journal::Kind;
use model::mailbox::object::{self, ObjectAction, ObjectChange, ObjectChanges, ObjectResult};
use model::{AccountId, GroupId, Imported, Read, Refusal, Reply};

/// Creates a removed account again, with its name and without its role. Also returns its new password, unless its
/// passwords were a login source's: whoever knew the old one may be why it was removed (I23).
pub fn recreate(
    live: &Live<'_>,
    owner: &Owner,
    end: &End,
    findings: &mut Findings,
) -> Result<(Account, Option<String>)> {
    let AccountRow { address, name, shard, admin, enabled, .. } = owner.row.clone();
    let password = (!end.row.credentials.is_external()).then(generated::password);
    let derived = password.as_deref().map(Hashes::derive).transpose();
    let derived = derived.map_err(|error| BackupError::Unavailable(error.to_string()))?;
    let credentials = derived.unwrap_or_else(|| end.row.credentials.clone());
    if is_withheld(&live.read(GroupId::DIRECTORY)?, &address)? {
        return Err(BackupError::Refused(format!(
            "{address}: a login source withholds this address for a new user; add an account with another address, \
             and use: --account OTHER --from {address}"
        )));
    }
    if owner.row.admin && !Holding::Role.is_restored() {
        findings
            .notes
            .add(format!("it was an administrator, and has no role now; see: mailnode account role {address}"));
    }
    let admin = admin && Holding::Role.is_restored();
    let accounts = vec![NewAccount { address: address.clone(), name, shard, credentials, admin, aliases: Vec::new() }];
    findings.notes.add(if end.row.credentials.is_external() {
        format!(
            "the account has no link to its login source, app passwords or shares; see: mailnode auth link {address}"
        )
    } else {
        "the account has a new password, and no role, aliases, lists, app passwords, shares or own quota".into()
    });
    let why_disabled = if !enabled {
        Some("as it was")
    } else if !end.is_enabled() {
        Some("as it was when it was removed")
    } else {
        // The password alone must not open what it did not open before.
        (end.has_second_factor && !Holding::SecondFactor.is_restored())
            .then_some("because its second factor is not restored")
    };
    let command = match why_disabled {
        None => DirectoryCommand::ImportAccounts { accounts },
        Some(why) => {
            findings.notes.add(format!("it is disabled, {why}; see: mailnode account enable {address}"));
            DirectoryCommand::ImportDisabledAccounts { accounts }
        }
    };
    let result = if let Reply::Imported(mut results) = live.change_directory(command)? { results.pop() } else { None };
    let reason = match result {
        Some(Imported::Made(id)) => {
            let record = live.with_directory(|rows| departure::record_recreation(rows, owner.id, id))?;
            live.change_directory(record)?;
            note_main_domain(live, &address, findings)?;
            return Ok((Account { id, shard, address }, password.filter(|_| live.dry_run.is_none())));
        }
        Some(Imported::Refused(Refusal::NotFound)) => "its domain is not local; add it with: mailnode domain add",
        Some(Imported::Refused(Refusal::Capped)) => {
            let excess = live.with_directory(|rows| Room::default().claim(rows, &address))?;
            &excess.map_or_else(|| "its domain was at its cap".to_owned(), |excess| cap_refusal(&excess))
        }
        Some(Imported::Refused(Refusal::Exists)) => "the address is an alias now, or withheld; remove an alias first",
        _ => "the account cannot be created",
    };
    Err(BackupError::Refused(format!("{address}: {reason}")))
}

/// The backup has the address from before its domain was renamed, and an account there gets no mail for the new name.
fn note_main_domain(live: &Live<'_>, address: &str, findings: &mut Findings) -> Result<()> {
    let (local, domain) = address.rsplit_once('@').unwrap_or_default();
    if let Some(main) = live.with_directory(|rows| domain_aliases::target(rows, domain))? {
        findings.notes.add(format!(
            "{domain} is an alias of {main}, but the account gets no mail for {local}@{main}; see: mailnode account \
             rename {address} {local}@{main}"
        ));
    }
    Ok(())
}

/// Adds the saved record of first folders to that of `account`, so that an import recognises restored mail as moved.
pub fn restore_first_folders(
    live: &Live<'_>,
    (saved, former): (&dyn Read, AccountId),
    account: &Account,
    findings: &mut Findings,
) -> Result<()> {
    let (current, mut after) = (live.read(account.shard)?, None::<Vec<u8>>);
    while let Some((id, row)) = object::objects(saved, former, Kind::FIRST_FOLDERS, after.as_deref(), 1)?.pop() {
        after = Some(id.clone());
        let Some(command) = adoption(&current, account.id, id, row.value)? else { continue };
        match live.change(account, command)? {
            Reply::Objects { results, .. } if results == [ObjectResult::Done] => {}
            _ => findings.problems.add("some records of imports exceed the account's limits".to_owned()),
        }
    }
    Ok(())
}

/// Creates the objects of a saved account that `account` lacks, and counts them. A card that has a vCard is left to
/// [`super::account_resources`]. `redirects` is `None` if the account may be another person's.
pub fn restore_objects(
    live: &Live<'_>,
    (saved, former): (&dyn Read, AccountId),
    account: &Account,
    redirects: Option<&Redirects>,
    findings: &mut Findings,
) -> Result<RestoredObjects> {
    let current = live.read(account.shard)?;
    let (mut restored, mut acting) = (RestoredObjects::default(), Vec::new());
    let is_plain = |kind: Kind| kind != Kind::FIRST_FOLDERS && !kind.is_resource();
    for (kind, name) in Kind::content().filter(|(kind, _)| is_plain(*kind)) {
        // Only one script may be active.
        let is_in_use = kind == Kind::SIEVE_SCRIPT && !object::objects(&current, account.id, kind, None, 1)?.is_empty();
        let is_as_saved = redirects.is_some_and(|redirects| kind != Kind::SIEVE_SCRIPT || redirects.may_be_active());
        let mut after = None::<Vec<u8>>;
        while let Some((id, row)) = object::objects(saved, former, kind, after.as_deref(), 1)?.pop() {
            after = Some(id.clone());
            let has_vcard = kind == Kind::CONTACT_CARD && object::object(saved, former, Kind::VCARD, &id)?.is_some();
            if has_vcard || object::object(&current, account.id, kind, &id)?.is_some() {
                continue;
            }
            if is_in_use {
                findings.notes.add(format!("the saved {name} were not restored, because the account has others"));
                break;
            }
            let value = if is_as_saved { Some(row.value) } else { for_other_person(kind, &row.value) };
            let Some(value) = value else {
                findings.notes.add(left_out(name));
                break;
            };
            if live.dry_run.is_some() {
                acting.extend(ActingObject::new(kind, id, value));
            } else if !create(live, account, kind, ObjectChange { id, action: ObjectAction::Create(value) })? {
                findings.problems.add(format!("some {name} exceed the account's limits"));
                continue;
            }
            *counter(&mut restored, kind) += 1;
        }
    }

    let note = redirects.map_or(Some(SCRIPTS_ARE_INACTIVE.to_owned()), Redirects::note);
    if let Some(note) = note.filter(|_| restored.filters > 0) {
        findings.notes.add(note);
    }
    if let Some(dry_run) = live.dry_run {
        dry_run.add_objects(account.id, &current, acting, live.mailboxes.proposer().clock.now())?;
    }
    Ok(restored)
}

/// Returns whether the account had room.
fn create(live: &Live<'_>, account: &Account, kind: Kind, change: ObjectChange) -> Result<bool> {
    let changes = ObjectChanges { kind, if_in_state: None, changes: vec![change] };
    let reply = live.change(account, MailboxCommand::Objects { account: account.id, changes })?;
    Ok(matches!(reply, Reply::Objects { results, .. } if results == [ObjectResult::Done]))
}

fn counter(restored: &mut RestoredObjects, kind: Kind) -> &mut u64 {
    match kind {
        Kind::CALENDAR => &mut restored.calendars,
        Kind::ADDRESS_BOOK => &mut restored.address_books,
        Kind::CONTACT_CARD => &mut restored.contacts,
        Kind::SIEVE_SCRIPT => &mut restored.filters,
        _ => &mut restored.settings,
    }
}
