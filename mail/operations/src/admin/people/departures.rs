//! Takes a removed account out of what names it, and puts an undeleted one back. Each tie is recorded before it
//! changes, so a command that is repeated after an interruption loses none.

use super::withheld;
use crate::admin::Admin;
use crate::admin::inventory::describe;
use mail_api::admin::{AdminError, Caller, Note};
use model::directory::inventory::ties::{self, Leaving, Tie};
use model::directory::inventory::{Removal, Return, departure};
use model::directory::{DirectoryCommand, domain_aliases, domain_of, holders, registry};
use model::{AccountId, Read, ReadError, Reply, UnixMillis};

/// What has become of an account's ties.
#[derive(Default)]
pub(in crate::admin) struct Departure {
    /// Removed.
    pub aliases: Vec<String>,
    pub left: Vec<Note>,
    pub staying: Vec<Note>,
}

/// With `keeps_references`, the rows of other domains go on naming the address, which is to live on another server.
pub(in crate::admin) async fn leave(
    admin: &Admin,
    (account, address): (AccountId, &str),
    is_retained: bool,
    keeps_references: bool,
) -> Result<Departure, AdminError> {
    let aliases = withheld::remove_aliases(admin, account).await?;
    let domain = domain_of(address);
    let (address, mut done) = (address.to_owned(), Departure { aliases, ..Departure::default() });
    for tie in admin.read_directory(move |rows| ties::of(rows, account, &address)).await? {
        let read = |rows: &dyn Read| Ok((describe(rows, &tie)?, tie.leaving(rows)?));
        let (note, leaving) = admin.with_rows(read)?;
        let is_kept = keeps_references && admin.with_rows(|rows| is_foreign(rows, &tie, domain))?;
        if is_kept || leaving == Leaving::Stays || tie.holding().decisions().removal != Removal::Leaves {
            done.staying.push(note);
            continue;
        }
        apply_all(admin, departure::record(account, &tie, is_retained)).await?;
        if let Tie::Alias { alias, .. } = &tie {
            let (name, value) =
                (crate::admin::addresses::aliases::removed_with_account(alias), Some("yes".to_owned().into()));
            admin.set_setting(name, value).await?;
        }
        // A list that refuses the change must not keep the account from being removed.
        if !has_left(admin, &tie, leaving).await? {
            done.staying.push(note);
        } else if let Tie::Alias { alias, .. } = tie {
            done.aliases.push(alias);
        } else {
            done.left.push(note);
        }
    }
    Ok(done)
}

/// Whether a tie is a row of another domain than `domain` and its aliases.
fn is_foreign(rows: &dyn Read, tie: &Tie, domain: &str) -> Result<bool, ReadError> {
    let Some(home) = tie.home(rows)? else { return Ok(false) };
    let home = home.rsplit('@').next().unwrap_or_default();
    Ok(home != domain && domain_aliases::target(rows, home)?.as_deref() != Some(domain))
}

/// Decides once more after a refusal: another removal may just have made this account a list's last member.
async fn has_left(admin: &Admin, tie: &Tie, leaving: Leaving) -> Result<bool, AdminError> {
    let Leaving::By(command) = leaving else { return Ok(true) };
    if is_applied(admin, *command).await? {
        return Ok(true);
    }
    admin.catch_up().await?;
    let again = admin.with_rows(|rows| tie.leaving(rows))?;
    let Leaving::By(command) = again else { return Ok(false) };
    is_applied(admin, *command).await
}

/// Gives `new`, which has the address of the removed account `old`, its ties. A domain's administrator brings back only
/// those within their domains. What does not return stays recorded, for [`not_returned`].
pub(in crate::admin) async fn come_back(
    admin: &Admin,
    caller: &Caller,
    (old, new): (AccountId, AccountId),
    address: &str,
) -> Result<(), AdminError> {
    let is_callers = |home: Option<String>| {
        let domain = home.as_deref().and_then(|home| home.rsplit('@').next());
        caller.domains().is_none_or(|own| own.iter().any(|name| Some(name.as_str()) == domain))
    };
    for tie in admin.read_directory(move |rows| departure::recorded(rows, old)).await? {
        admin.catch_up().await?;
        if let Tie::Alias { alias, .. } = &tie
            && withheld::remedy(admin, alias)?.is_some()
        {
            continue;
        }
        let read = |rows: &dyn Read| Ok((tie.home(rows)?, tie.returning(rows, (old, new), address)?));
        let (home, command) = admin.with_rows(read)?;
        let may_return = tie.holding().decisions().undelete == Return::Returns && is_callers(home);
        let Some(command) = command.filter(|_| may_return) else { continue };
        if is_applied(admin, command).await? {
            apply_all(admin, departure::forget(old, &tie)).await?;
        }
    }
    Ok(())
}

/// A sentence for each tie that the removed accounts had which `account` continues.
pub(in crate::admin) fn not_returned(
    rows: &dyn Read,
    account: AccountId,
    address: &str,
) -> Result<Vec<Note>, ReadError> {
    let mut notes = Vec::new();
    for old in holders::former(rows, address, &(0..UnixMillis::MAX))? {
        if old == account || holders::living(rows, old)?.is_none_or(|(id, _)| id != account) {
            continue;
        }
        for tie in departure::recorded(rows, old)? {
            let note = describe(rows, &tie)?;
            notes.push(Note { text: format!("not back since the account's removal: {}", note.text), ..note });
        }
    }
    Ok(notes)
}

/// Whether all `entries` have left a list, or the grants of the account with the id `place`, with their accounts.
pub(in crate::admin) fn have_left(admin: &Admin, place: &str, entries: &[String]) -> Result<bool, AdminError> {
    let detached = admin.with_rows(|rows| departure::detached(rows, place))?;
    Ok(entries.iter().all(|entry| detached.contains(entry)))
}

/// A list was replaced or removed: its former members do not return to what has its address now.
pub(in crate::admin) async fn forget_members(admin: &Admin, list: &str) -> Result<(), AdminError> {
    let detached = admin.with_rows(|rows| departure::detached(rows, list))?;
    unmark(admin, list, &Vec::from_iter(detached)).await
}

/// The entries count as removed by hand from now on, so no undelete brings them back.
pub(in crate::admin) async fn unmark(admin: &Admin, place: &str, entries: &[String]) -> Result<(), AdminError> {
    for entry in entries {
        let name = registry::detached_from(place).of(entry);
        admin.set_setting(name, None).await?;
    }
    Ok(())
}

async fn is_applied(admin: &Admin, command: DirectoryCommand) -> Result<bool, AdminError> {
    Ok(!matches!(admin.try_to_change_directory(command).await?, Reply::Refused(_)))
}

async fn apply_all(admin: &Admin, commands: Vec<DirectoryCommand>) -> Result<(), AdminError> {
    for command in commands {
        admin.change_directory(command).await?;
    }
    Ok(())
}
