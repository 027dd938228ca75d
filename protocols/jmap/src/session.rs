//! The session resource: what the server offers, and where (RFC 8620 section 2).

use super::capability::{Capability, offered, permitted};
use super::guest::fingerprint;
use super::ids;
use model::AccountId;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// An account that shares folders or calendars with the user.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SharedAccount {
    /// The owner's.
    pub id: AccountId,
    /// The owner's.
    pub address: String,
    /// The user can change nothing, not even `$seen`.
    pub is_read_only: bool,
}

/// The accounts that share something with the user, by id. One may be in both lists.
#[derive(Clone, Debug, Default)]
pub struct Shared {
    /// Those that share folders.
    pub mail: Vec<SharedAccount>,
    /// Those that share calendars.
    pub calendars: Vec<SharedAccount>,
}

/// The limits that follow settings and the format.
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    /// `message-size`.
    pub message_bytes_max: u64,
    /// `sieve-redirects`.
    pub redirects_max: usize,
}

/// The resource for the owner of an account. `server` is where the client reaches this server, `push_key` the public key with which it
/// signs push messages, in base64url.
pub fn resource(
    server: &str,
    account: AccountId,
    address: &str,
    shared: &Shared,
    push_key: Option<&str>,
    limits: Limits,
) -> Value {
    let id = ids::account(account);
    let offers = |capability: Capability| Some((capability.uri(), offered(capability, server, push_key, limits)?));
    let of_server: BTreeMap<_, _> = Capability::ALL.into_iter().filter_map(offers).collect();
    let of_account: BTreeMap<_, _> = Capability::ALL
        .into_iter()
        .filter_map(|capability| Some((capability.uri(), permitted(capability, limits)?)))
        .collect();
    let primary: BTreeMap<_, _> = of_account.keys().map(|name| (*name, id.as_str())).collect();
    let of_shared = Capability::ALL.into_iter().filter(|capability| capability.is_shared()).map(Capability::uri);
    let mut of_shared: Value = of_shared.filter_map(|uri| Some((uri, of_account.get(uri)?.clone()))).collect();
    of_shared[Capability::Mail.uri()]["mayCreateTopLevelMailbox"] = json!(false);
    let mut accounts = json!({ id.as_str(): {
        "name": address, "isPersonal": true, "isReadOnly": false, "accountCapabilities": of_account,
    } });
    for SharedAccount { id, address, is_read_only } in &shared.mail {
        accounts[ids::account(*id)] = json!({
            "name": address, "isPersonal": false, "isReadOnly": is_read_only, "accountCapabilities": of_shared,
        });
    }
    let mut of_calendars = permitted(Capability::Calendars, limits).unwrap_or_default();
    of_calendars["mayCreateCalendar"] = json!(false);
    for SharedAccount { id, address, is_read_only } in &shared.calendars {
        let account = &mut accounts[ids::account(*id)];
        if account.is_null() {
            let core = json!({ Capability::Core.uri(): {} });
            *account = json!({ "name": address, "isPersonal": false, "isReadOnly": true, "accountCapabilities": core });
        }
        account["accountCapabilities"][Capability::Calendars.uri()] = of_calendars.clone();
        if !is_read_only {
            account["isReadOnly"] = json!(false);
        }
    }
    json!({
        "capabilities": of_server,
        "accounts": accounts,
        "primaryAccounts": primary,
        "username": address,
        "apiUrl": format!("{server}/jmap/api"),
        "downloadUrl": format!("{server}/jmap/download/{{accountId}}/{{blobId}}/{{name}}?type={{type}}"),
        "uploadUrl": format!("{server}/jmap/upload/{{accountId}}"),
        "eventSourceUrl": format!("{server}/jmap/events?types={{types}}&closeafter={{closeafter}}&ping={{ping}}"),
        "state": state(account, shared, push_key, limits),
    })
}

/// The state of the resource. It changes with the shared accounts, the limits and the key (RFC 9749 section 5).
pub fn state(account: AccountId, shared: &Shared, push_key: Option<&str>, limits: Limits) -> String {
    let Limits { message_bytes_max, redirects_max } = limits;
    // The first octet says that the point is uncompressed, and so the first character is the same in all keys.
    let key: String = push_key.unwrap_or_default().chars().skip(1).take(8).collect();
    let line = |one: &SharedAccount| format!("{} {} {}", one.id.0, one.is_read_only, one.address);
    let calendars = shared.calendars.iter().map(|one| format!("calendars {}", line(one)));
    let shared: Vec<_> = shared.mail.iter().map(line).chain(calendars).collect();
    format!(
        "{}-8{key}-{message_bytes_max:x}-{redirects_max:x}-books-{:x}",
        ids::account(account),
        fingerprint(&shared.join("\n"))
    )
}
