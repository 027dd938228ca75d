//! The session resource: what the server offers, and where (RFC 8620 section 2).

use super::blob_methods::lookup::TYPES;
use super::guest::fingerprint;
use super::ids;
use super::request::Capability;
use crate::limits::jmap::{
    CALLS_IN_REQUEST_MAX, DATA_SOURCES_MAX, HOLD_SECONDS_MAX, OBJECTS_IN_GET_MAX, OBJECTS_IN_SET_MAX,
    REQUEST_BYTES_MAX, REQUESTS_AT_ONCE_MAX, SIEVE_SCRIPTS_MAX, TEXT_RESERVE_BYTES, UPLOADS_AT_ONCE_MAX,
};
use model::AccountId;
use model::limits::FOLDER_LEVEL_CHARACTERS_MAX;
use protocols_base::limits::scripts::{SCRIPT_BYTES_MAX, SCRIPT_NAME_BYTES_MAX};
use protocols_sieve::limits::sieve::REDIRECTS_MAX;
use protocols_sieve::sieve::extensions;
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// An account that shares folders with the user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SharedAccount {
    /// The owner's.
    pub id: AccountId,
    /// The owner's.
    pub address: String,
    /// The user can change nothing, not even `$seen`.
    pub is_read_only: bool,
}

/// The resource for the owner of an account. `server` is where the client reaches this server, `push_key` the public key with which it
/// signs push messages, in base64url.
pub fn resource(
    server: &str,
    account: AccountId,
    address: &str,
    shared: &[SharedAccount],
    push_key: Option<&str>,
    message_bytes_max: u64,
) -> Value {
    let id = ids::account(account);
    let offers =
        |capability: Capability| Some((capability.uri(), offered(capability, server, push_key, message_bytes_max)?));
    let of_server: BTreeMap<_, _> = Capability::ALL.into_iter().filter_map(offers).collect();
    let of_account: BTreeMap<_, _> = Capability::ALL
        .into_iter()
        .filter_map(|capability| Some((capability.uri(), permitted(capability, message_bytes_max)?)))
        .collect();
    let primary: BTreeMap<_, _> = of_account.keys().map(|name| (*name, id.as_str())).collect();
    let of_shared = Capability::ALL.into_iter().filter(|capability| capability.is_shared()).map(Capability::uri);
    let mut of_shared: Value = of_shared.filter_map(|uri| Some((uri, of_account.get(uri)?.clone()))).collect();
    of_shared[Capability::Mail.uri()]["mayCreateTopLevelMailbox"] = json!(false);
    let mut accounts = json!({ id.as_str(): {
        "name": address, "isPersonal": true, "isReadOnly": false, "accountCapabilities": of_account,
    } });
    for SharedAccount { id, address, is_read_only } in shared {
        accounts[ids::account(*id)] = json!({
            "name": address, "isPersonal": false, "isReadOnly": is_read_only, "accountCapabilities": of_shared,
        });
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
        "state": state(account, shared, push_key, message_bytes_max),
    })
}

/// What the server says of a capability; `None` when it does not have it.
fn offered(capability: Capability, server: &str, push_key: Option<&str>, message_bytes_max: u64) -> Option<Value> {
    Some(match capability {
        Capability::Core => json!({
            "maxSizeUpload": message_bytes_max,
            "maxConcurrentUpload": UPLOADS_AT_ONCE_MAX,
            "maxSizeRequest": REQUEST_BYTES_MAX,
            "maxConcurrentRequests": REQUESTS_AT_ONCE_MAX,
            "maxCallsInRequest": CALLS_IN_REQUEST_MAX,
            "maxObjectsInGet": OBJECTS_IN_GET_MAX,
            "maxObjectsInSet": OBJECTS_IN_SET_MAX,
            "collationAlgorithms": ["i;ascii-casemap", "i;octet", "i;unicode-casemap"],
        }),
        Capability::WebSocket => {
            let authority = server.strip_prefix("https://").unwrap_or(server);
            json!({ "url": format!("wss://{authority}/jmap/ws"), "supportsPush": true })
        }
        Capability::WebPushVapid => json!({ "applicationServerKey": push_key? }),
        Capability::Sieve => json!({ "implementation": "mailnode" }),
        Capability::Mail
        | Capability::Submission
        | Capability::Vacation
        | Capability::Quota
        | Capability::Contacts
        | Capability::Blob => {
            json!({})
        }
    })
}

/// What a capability allows with the account; `None` when it has no methods.
fn permitted(capability: Capability, message_bytes_max: u64) -> Option<Value> {
    Some(match capability {
        Capability::Mail => json!({
            "maxMailboxesPerEmail": null,
            "maxMailboxDepth": null,
            "maxSizeMailboxName": FOLDER_LEVEL_CHARACTERS_MAX,
            "maxSizeAttachmentsPerEmail": attachment_bytes_max(message_bytes_max),
            "emailQuerySortOptions": [
                "receivedAt", "size", "from", "to", "subject", "sentAt", "hasKeyword", "allInThreadHaveKeyword",
                "someInThreadHaveKeyword",
            ],
            "mayCreateTopLevelMailbox": true,
        }),
        Capability::Submission => json!({
            "maxDelayedSend": HOLD_SECONDS_MAX,
            "submissionExtensions": {
                "FUTURERELEASE": [], "DSN": [], "SIZE": [message_bytes_max.to_string()], "8BITMIME": [], "SMTPUTF8": [],
            },
        }),
        // There is one address book.
        Capability::Contacts => json!({ "maxAddressBooksPerCard": 1, "mayCreateAddressBook": false }),
        Capability::Sieve => json!({
            "maxSizeScriptName": SCRIPT_NAME_BYTES_MAX,
            // A script arrives as an upload.
            "maxSizeScript": message_bytes_max.min(SCRIPT_BYTES_MAX as u64),
            "maxNumberScripts": SIEVE_SCRIPTS_MAX,
            "maxNumberRedirects": REDIRECTS_MAX,
            "sieveExtensions": extensions().collect::<Vec<_>>(),
            "notificationMethods": ["mailto"],
            "externalLists": ["urn"],
        }),
        Capability::Blob => json!({
            "maxSizeBlobSet": message_bytes_max,
            "maxDataSources": DATA_SOURCES_MAX,
            "supportedTypeNames": TYPES,
            "supportedDigestAlgorithms": ["sha-256", "sha"],
        }),
        Capability::Core | Capability::Vacation | Capability::Quota => json!({}),
        Capability::WebSocket | Capability::WebPushVapid => return None,
    })
}

fn attachment_bytes_max(message_bytes_max: u64) -> u64 {
    // Base64 writes 57 bytes as a line of 78.
    (message_bytes_max - TEXT_RESERVE_BYTES.min(message_bytes_max / 8)) / 78 * 57
}

/// The state of the resource. It changes with the shared accounts, the size limit and the key (RFC 9749 section 5).
pub fn state(account: AccountId, shared: &[SharedAccount], push_key: Option<&str>, message_bytes_max: u64) -> String {
    // The first octet says that the point is uncompressed, and so the first character is the same in all keys.
    let key: String = push_key.unwrap_or_default().chars().skip(1).take(8).collect();
    let shared: Vec<_> =
        shared.iter().map(|one| format!("{} {} {}", one.id.0, one.is_read_only, one.address)).collect();
    format!("{}-8{key}-{message_bytes_max:x}-{:x}", ids::account(account), fingerprint(&shared.join("\n")))
}
