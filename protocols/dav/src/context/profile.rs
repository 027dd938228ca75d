//! What a user has chosen in webmail that also holds for the mail which the server writes for them.

use crate::context::Person;
use model::mailbox::journal::Kind;
use model::mailbox::object;
use model::{AccountId, Read, ReadError};
use serde_json::Value;

/// The name of the account's own identity, or else `listed`, that in the directory. An address is no name.
pub fn name(rows: &dyn Read, account: AccountId, address: &str, listed: &str) -> Result<Option<String>, ReadError> {
    let identity = json(rows, account, Kind::IDENTITY, "own")?;
    let names = identity["name"].as_str().into_iter().chain([listed]);

    let mut names = names.map(|name| name.replace(char::is_control, " ").trim().to_owned());
    Ok(names.find(|name| !name.is_empty() && !name.eq_ignore_ascii_case(address)))
}

/// The owner of `rows` under the [`name`] that their mail has, which may be empty.
pub fn as_sender(rows: &dyn Read, owner: &Person) -> Result<Person, ReadError> {
    let name = name(rows, owner.account, &owner.address, &owner.name)?.unwrap_or_default();
    Ok(Person { name, ..owner.clone() })
}

/// Language tags, the best first: the choice in webmail, those of the request, then that of webmail's last browser.
pub fn languages(rows: &dyn Read, account: AccountId, accepted: Option<&str>) -> Result<Vec<String>, ReadError> {
    let page = json(rows, account, Kind::SETTINGS, "page")?;
    let accepted = accepted.into_iter().flat_map(|field| field.split(','));

    let tags = page["language"].as_str().into_iter().chain(accepted).chain(page["browserLanguage"].as_str());
    Ok(tags.map(|tag| tag.split(';').next().unwrap_or_default().trim().to_ascii_lowercase()).collect())
}

fn json(rows: &dyn Read, account: AccountId, kind: Kind, id: &str) -> Result<Value, ReadError> {
    let row = object::object(rows, account, kind, id.as_bytes())?;
    Ok(row.and_then(|row| serde_json::from_slice(&row.value).ok()).unwrap_or_default())
}
