//! Restores what an account has beside its mail: its login, collections, contacts, identities and filters.

use super::account::Live;
use super::account_history::Owner;
use super::point::Findings;
use crate::backup::error::{BackupError, Result};
use mail::accounts::Account;
use mail::mailbox::first_folders::adoption;
use mail::sources::sync::is_withheld;
use mail::undelete::other_person::{SCRIPTS_ARE_INACTIVE, for_other_person, left_out};
use model::directory::DirectoryCommand;
use model::directory::import::NewAccount;
use model::directory::inventory::{Holding, departure};
use model::directory::row::AccountRow;
use model::mailbox::MailboxCommand;
use model::mailbox::journal::Kind;
use model::mailbox::object::{self, ObjectAction, ObjectChange, ObjectChanges, ObjectResult};
use model::{AccountId, Feature, GroupId, Imported, Read, Refusal, Reply};

/// Creates a removed account again, with its name and password, and without its role.
pub fn recreate(live: &Live<'_>, owner: &Owner, findings: &mut Findings) -> Result<Account> {
    let AccountRow { address, name, shard, credentials, admin, enabled, .. } = owner.row.clone();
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
    findings.notes.add(if owner.row.credentials.is_external() {
        format!(
            "the account has no link to its login source, app passwords or shares; see: mailnode auth link {address}"
        )
    } else {
        "the account has its password again, but no role, aliases, lists, app passwords, shares or own quota".into()
    });
    // The password alone must not open what it did not open before.
    let command = if enabled && (!owner.has_second_factor || Holding::SecondFactor.is_restored()) {
        DirectoryCommand::ImportAccounts { accounts }
    } else {
        let why = if enabled { "because its second factor is not restored" } else { "as it was" };
        findings.notes.add(format!("it is disabled, {why}; see: mailnode account enable {address}"));
        DirectoryCommand::ImportDisabledAccounts { accounts }
    };
    let result = if let Reply::Imported(mut results) = live.change_directory(command)? { results.pop() } else { None };
    let reason = match result {
        Some(Imported::Made(id)) => {
            let record = departure::record_recreation(&live.read(GroupId::DIRECTORY)?, owner.id, id)?;
            live.change_directory(record)?;
            return Ok(Account { id, shard, address });
        }
        Some(Imported::Refused(Refusal::NotFound)) => "its domain is not local; add it with: mailnode domain add",
        Some(Imported::Refused(Refusal::Capped)) => "its domain is at its cap; see: mailnode domain cap DOMAIN",
        Some(Imported::Refused(Refusal::Exists)) => "the address is an alias now, or withheld; remove an alias first",
        _ => "the account cannot be created",
    };
    Err(BackupError::Refused(format!("{address}: {reason}")))
}

/// Adds the saved record of first folders to that of `account`, so that an import recognises restored mail as moved.
pub fn restore_first_folders(
    live: &Live<'_>,
    (saved, former): (&dyn Read, AccountId),
    account: &Account,
    findings: &mut Findings,
) -> Result<()> {
    if !model::directory::view::supports(&live.read(GroupId::DIRECTORY)?, Feature::ImportLeases)? {
        return Ok(());
    }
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

/// Creates the objects of a saved account that `account` lacks, and returns their number. A card that has a vCard
/// is left to [`super::account_resources`].
pub fn restore_objects(
    live: &Live<'_>,
    (saved, former): (&dyn Read, AccountId),
    account: &Account,
    is_same_person: bool,
    findings: &mut Findings,
) -> Result<u64> {
    let (current, mut restored) = (live.read(account.shard)?, 0);
    let has_dav = model::directory::view::supports(&live.read(GroupId::DIRECTORY)?, Feature::Dav)?;
    let is_plain =
        |kind: Kind| kind != Kind::FIRST_FOLDERS && !kind.is_resource() && (has_dav || kind != Kind::CALENDAR);
    for (kind, name) in Kind::content().filter(|(kind, _)| is_plain(*kind)) {
        // Only one script may be active.
        let is_in_use = kind == Kind::SIEVE_SCRIPT && !object::objects(&current, account.id, kind, None, 1)?.is_empty();
        let before = restored;
        let mut after = None::<Vec<u8>>;
        while let Some((id, row)) = object::objects(saved, former, kind, after.as_deref(), 1)?.pop() {
            after = Some(id.clone());
            let has_vcard = kind == Kind::CONTACT_CARD && object::object(saved, former, Kind::VCARD, &id)?.is_some();
            if (has_vcard && has_dav) || object::object(&current, account.id, kind, &id)?.is_some() {
                continue;
            }
            if is_in_use {
                findings.notes.add(format!("the saved {name} were not restored, because the account has others"));
                break;
            }
            let value = if is_same_person { Some(row.value) } else { for_other_person(kind, &row.value) };
            let Some(value) = value else {
                findings.notes.add(left_out(name));
                break;
            };
            let changes = vec![ObjectChange { id, action: ObjectAction::Create(value) }];
            let changes = ObjectChanges { kind, if_in_state: None, changes };
            match live.change(account, MailboxCommand::Objects { account: account.id, changes })? {
                Reply::Objects { results, .. } if results == [ObjectResult::Done] => restored += 1,
                _ => findings.problems.add(format!("some {name} exceed the account's limits")),
            }
        }
        if kind == Kind::SIEVE_SCRIPT && !is_same_person && restored > before {
            findings.notes.add(SCRIPTS_ARE_INACTIVE.to_owned());
        }
    }
    Ok(restored)
}
