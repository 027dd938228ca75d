//! Removing an account: first the aliases that lead to it alone, then the account, then its mail, which takes a while.

use super::aliases::removed_with_account;
use super::arguments::address;
use super::errors::{about, blocking, unreadable};
use super::paging::fitting;
use super::routing::mentions;
use super::{Admin, references};
use mail::jobs::remove_mailboxes;
use mail::limits::admin::LEFT_COUNTED_MAX;
use mail::replication::format::active_format;
use mail::replication::rules::retains;
use mail_api::admin::{AdminError, ErrorCode, Note, RemovedAccount};
use mail_api::execute;
use model::directory::links::Standing;
use model::directory::rename::Referrer;
use model::directory::{DirectoryCommand, view};
use model::mailbox::row;
use model::txn::scan_prefix;
use model::{AccountId, Feature, FolderId, GroupId, Read, ReadError, key};
use std::ops::ControlFlow;
use std::sync::Arc;

execute! { admin: Admin;
    AccountRemove { address } => remove(admin, &address).await,
    AccountLeft { account, shard } => left(admin, account, shard).await,
}

async fn remove(admin: &Admin, name: &str) -> Result<RemovedAccount, AdminError> {
    let address = address(admin, name)?;
    let found = admin.services.directory.account(&address).map_err(unreadable)?;
    let missing = || AdminError::not_found("no such account").code(ErrorCode::NoAccount).about(name);
    let (account, found) = found.ok_or_else(missing)?;
    // `ann@` and `"ann"@` can be two accounts: a repeated removal of the first must not remove the second.
    if found.address.starts_with('"') && !name.trim_start().starts_with('"') {
        return Err(missing().remedy(format!("did you mean '{}'?", found.address)));
    }
    let (address, shard) = (found.address, found.shard);
    let account_address = address.clone();
    let (aliases, mut still_there) = admin.read_directory(move |rows| leading_to(rows, &account_address)).await?;
    let rules = mentions::references(admin, &[std::slice::from_ref(&address), aliases.as_slice()].concat())?;
    still_there = fitting(rules.into_iter().chain(still_there));
    if let Some(link) =
        super::auth::links::to_passwords(admin, account)?.filter(|link| link.standing != Standing::Vanished)
    {
        let text = format!("the login source {} (its user gets a new, empty account)", link.source);
        still_there.insert(0, Note::new(text, &[&link.source]));
    }
    // Before the account: what is cut short here is finished when the command is repeated.
    for alias in &aliases {
        let tombstone =
            DirectoryCommand::SetSetting { name: removed_with_account(alias), value: Some("yes".to_owned().into()) };
        admin.change_directory(tombstone).await?;
        admin.change_directory(DirectoryCommand::RemoveAlias { address: alias.clone() }).await.map_err(about(alias))?;
    }
    let services = &admin.services;
    let format = active_format(&services.cluster, Feature::Undelete.since()).await;
    let command = if retains(&services.cluster, format.map_err(|error| super::errors::unavailable(&error))?) {
        DirectoryCommand::RetireAccount { address }
    } else {
        DirectoryCommand::RemoveAccount { address }
    };
    admin.change_directory(command).await.map_err(about(name))?;
    let (cluster, clock) = (services.cluster.clone(), Arc::clone(&services.clock));
    let removing = async move {
        if let Err(error) = remove_mailboxes(&cluster, &*clock, shard, account).await {
            tracing::warn!(?account, %error, "failed to delete the mail of a removed account, will retry within an hour");
        }
    };
    cluster::runtime::spawn(services.stop.clone().run_until_cancelled_owned(removing));
    if found.admin && matches!(admin.read_directory(view::first_admin).await, Ok(None)) {
        let text = "postmaster (needs an alias or a new administrator: mailnode account add --admin)";
        still_there.insert(0, Note::new(text, &[]));
    }
    Ok(RemovedAccount { id: account.0, shard: shard.0, aliases, still_there })
}

/// Counts the messages that are left.
async fn left(admin: &Admin, account: u64, shard: u32) -> Result<Option<u64>, AdminError> {
    if !admin.services.cluster.shards().any(|known| known == GroupId(shard)) {
        return Err(AdminError::not_found(format!("{shard}: no such shard")).see("mailnode shard list"));
    }
    let rows = admin.services.cluster.read(GroupId(shard)).await;
    let rows = rows.map_err(|error| AdminError::unavailable(error.to_string()))?;
    blocking(move || count(&rows, AccountId(account))).await
}

fn count(rows: &dyn Read, account: AccountId) -> Result<Option<u64>, ReadError> {
    if row::account(rows, account)?.is_none() {
        return Ok(None);
    }
    let first = key::in_folder(b'M', account, FolderId(0));
    // The table's letter and the account's number.
    let all = first.get(..9).unwrap_or(&first);
    let mut messages = 0;
    scan_prefix(rows, all, &mut |_, _| {
        messages += 1;
        if messages < LEFT_COUNTED_MAX { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    })?;
    Ok(Some(messages as u64))
}

/// Aliases that lead to an account alone, and everything else that names it. A restricted list stays, or a
/// catch-all would take its address.
fn leading_to(rows: &dyn Read, address: &str) -> Result<(Vec<String>, Vec<Note>), ReadError> {
    let (mut alone, mut others) = (Vec::new(), Vec::new());
    for reference in references::to(rows, address)? {
        match reference.referrer {
            Referrer::Alias(alias)
                if reference.is_sole && model::directory::aliases::senders(rows, &alias)?.is_none() =>
            {
                alone.push(alias)
            }
            _ => others.push(reference.name),
        }
    }
    others.extend(references::grants_for(rows, address)?);
    Ok((alone, fitting(others)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::directory::apply;
    use model::memory::MemoryTxn;
    use model::{Outcome, Reply};

    #[test]
    fn aliases_that_lead_to_the_account_alone_are_told_from_the_others() {
        let mut rows = MemoryTxn::new();
        let mut run = |command| {
            assert!(!matches!(apply(&mut rows, 1, &command, &mut Outcome::default()).unwrap(), Reply::Refused(_)));
        };
        run(DirectoryCommand::AddDomain { name: "example.org".into() });
        let (address, credentials) =
            ("ann@example.org".into(), model::directory::row::Credentials::foreign(String::new()));
        run(DirectoryCommand::AddAccount { address, shard: GroupId(1), credentials, admin: false });
        for (alias, targets) in [
            ("all", &["ann@example.org", "bob@example.org"][..]),
            ("sales", &["ann@example.org"]),
            ("work", &["ann+Work@example.org", "ann@example.org"]),
            ("bobby", &["bob@example.org"]),
            ("joann", &["joann@example.net"]),
        ] {
            let targets = targets.iter().map(|target| target.to_string()).collect();
            run(DirectoryCommand::SetAlias { address: format!("{alias}@example.org"), targets });
        }
        run(DirectoryCommand::SetCatchAll { domain: "example.org".into(), target: Some("ann@example.org".into()) });
        let (alone, others) = leading_to(&rows, "ann@example.org").unwrap();
        assert_eq!(alone, ["sales@example.org", "work@example.org"]);
        let catch_all = Note::new("the catch-all address of example.org", &["example.org"]);
        assert_eq!(others, [Note::new("all@example.org", &["all@example.org"]), catch_all]);
    }
}
