//! Principals, from this node's copy of the directory. Everything but [`in_directory`] blocks.

use super::colleagues::{domains, each_account};
use crate::limits::dav::{ADDRESSES_MAX, PRINCIPALS_MAX};
use cluster::runtime::blocking;
use mail_core::accounts::Account;
use mail_core::directory::{Directory, normalise_address};
use model::directory::row::AccountRow;
use model::directory::view;
use model::limits::ALIAS_DEPTH_MAX;
use model::{AccountId, ReadError};
use protocols_dav::{Error, Person};
use std::ops::ControlFlow;

/// Runs `look` on a blocking thread.
pub async fn in_directory<T: Send + 'static>(
    directory: &Directory,
    look: impl FnOnce(&Directory) -> Result<T, Error> + Send + 'static,
) -> Result<T, Error> {
    let directory = directory.clone();
    blocking(move || look(&directory)).await.unwrap_or(Err(Error::Unavailable))
}

/// An account with its name and its own addresses. Blocks.
///
/// # Errors
/// `Unavailable` when the directory cannot be read.
pub fn person(directory: &Directory, account: &Account) -> Result<Person, Error> {
    let name = directory.account_by_id(account.id)?.map(|row| row.name).unwrap_or_default();
    Ok(named(directory, account.id, &account.address, name)?)
}

fn named(directory: &Directory, account: AccountId, address: &str, name: String) -> Result<Person, ReadError> {
    let addresses = directory.own_addresses(address, ADDRESSES_MAX)?;
    let name = if name.is_empty() { address.to_owned() } else { name };
    Ok(Person { account, name, address: address.to_owned(), addresses })
}

/// The account that has this address as its own: never one behind a list or a catch-all.
///
/// # Errors
/// `Unavailable` when the directory cannot be read.
pub fn account_at(directory: &Directory, address: &str) -> Result<Option<(AccountId, AccountRow)>, Error> {
    if let Some(found) = directory.account(address)? {
        return Ok(Some(found));
    }
    let Some(last) = follow(directory, address)? else { return Ok(None) };
    Ok(directory.account(&last)?)
}

/// Where an address leads through aliases with one target each.
pub(super) fn follow(directory: &Directory, address: &str) -> Result<Option<String>, Error> {
    let Ok(mut address) = normalise_address(address) else { return Ok(None) };
    Ok(directory.with_rows(|rows| {
        for _ in 0..=ALIAS_DEPTH_MAX {
            let Some((name, _)) = view::named_by(rows, &address)? else { return Ok(Some(address)) };
            let Some(alias) = view::alias(rows, &name)? else { return Ok(Some(name)) };
            let Ok([target]) = <[String; 1]>::try_from(alias.targets) else { break };
            address = target;
        }
        Ok(None)
    })?)
}

/// The enabled colleagues of a user, by domain and address. With `terms`, in lower case, those whose name or an
/// address contains one of them.
pub fn colleagues(directory: &Directory, user: &Account, terms: &[String]) -> Result<Vec<Person>, Error> {
    let has_term = |text: &str| terms.is_empty() || terms.iter().any(|term| text.contains(term.as_str()));
    let mut found = Vec::new();
    let mut visit = |id: AccountId, row: AccountRow| {
        let person = named(directory, id, &row.address, row.name)?;
        let is_wanted = has_term(&person.name.to_lowercase()) || person.addresses.iter().any(|it| has_term(it));
        if is_wanted && id != user.id {
            found.push(person);
        }
        Ok(if found.len() == PRINCIPALS_MAX { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
    };
    directory.with_rows(|rows| each_account(rows, &domains(rows, &user.address)?, &mut visit))?;
    Ok(found)
}
