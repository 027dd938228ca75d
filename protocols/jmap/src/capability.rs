//! The capabilities: their names, and what the session resource announces for each (RFC 8620 section 2).

use super::blob_methods::lookup::TYPES;
use super::session::Limits;
use crate::limits::jmap::{
    CALLS_IN_REQUEST_MAX, DATA_SOURCES_MAX, HOLD_SECONDS_MAX, OBJECTS_IN_GET_MAX, OBJECTS_IN_SET_MAX,
    REQUEST_BYTES_MAX, REQUESTS_AT_ONCE_MAX, SIEVE_SCRIPTS_MAX, TEXT_RESERVE_BYTES, UPLOADS_AT_ONCE_MAX,
};
use model::limits::FOLDER_LEVEL_CHARACTERS_MAX;
use protocols_base::limits::scripts::{SCRIPT_BYTES_MAX, SCRIPT_NAME_BYTES_MAX};
use protocols_ical::limits::ical::ATTENDEES_PER_INSTANCE_MAX;
use protocols_sieve::extensions;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// What a client may use.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Capability {
    /// RFC 8620.
    Core,
    /// RFC 8621 section 1.3.1.
    Mail,
    /// RFC 8621 section 1.3.2.
    Submission,
    /// RFC 8621 section 1.3.3.
    Vacation,
    /// RFC 8887 section 3.
    WebSocket,
    /// RFC 9425 section 2.1.
    Quota,
    /// RFC 9749 section 3.
    WebPushVapid,
    /// RFC 9610 section 1.4.
    Contacts,
    /// RFC 9661 section 1.2.1.
    Sieve,
    /// RFC 9404 section 3.1.
    Blob,
    /// A subset of draft-ietf-jmap-calendars.
    Calendars,
    /// Fastmail's extension for masked addresses.
    MaskedEmail,
}

impl Capability {
    /// All that are offered.
    pub const ALL: [Capability; 12] = [
        Capability::Core,
        Capability::Mail,
        Capability::Submission,
        Capability::Vacation,
        Capability::WebSocket,
        Capability::Quota,
        Capability::WebPushVapid,
        Capability::Contacts,
        Capability::Sieve,
        Capability::Blob,
        Capability::Calendars,
        Capability::MaskedEmail,
    ];

    /// Whether an account that shares folders has it. Such guests get at mail only, as in IMAP.
    pub fn is_shared(self) -> bool {
        matches!(self, Capability::Core | Capability::Mail | Capability::Blob)
    }

    /// Its name.
    pub fn uri(self) -> &'static str {
        match self {
            Capability::Core => "urn:ietf:params:jmap:core",
            Capability::Mail => "urn:ietf:params:jmap:mail",
            Capability::Submission => "urn:ietf:params:jmap:submission",
            Capability::Vacation => "urn:ietf:params:jmap:vacationresponse",
            Capability::WebSocket => "urn:ietf:params:jmap:websocket",
            Capability::Quota => "urn:ietf:params:jmap:quota",
            Capability::WebPushVapid => "urn:ietf:params:jmap:webpush-vapid",
            Capability::Contacts => "urn:ietf:params:jmap:contacts",
            Capability::Sieve => "urn:ietf:params:jmap:sieve",
            Capability::Blob => "urn:ietf:params:jmap:blob",
            Capability::Calendars => "urn:ietf:params:jmap:calendars",
            Capability::MaskedEmail => "https://www.fastmail.com/dev/maskedemail",
        }
    }
}

/// What the server says of a capability; `None` when it does not have it.
pub(super) fn offered(capability: Capability, server: &str, push_key: Option<&str>, limits: Limits) -> Option<Value> {
    let Limits { message_bytes_max, .. } = limits;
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
        Capability::Calendars => json!({}),
        Capability::Mail
        | Capability::Submission
        | Capability::Vacation
        | Capability::Quota
        | Capability::Contacts
        | Capability::MaskedEmail
        | Capability::Blob => {
            json!({})
        }
    })
}

/// What a capability allows with the account; `None` when it has no methods.
pub(super) fn permitted(capability: Capability, limits: Limits) -> Option<Value> {
    let Limits { message_bytes_max, redirects_max } = limits;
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
        Capability::Contacts => json!({ "maxAddressBooksPerCard": 1, "mayCreateAddressBook": true }),
        Capability::Sieve => json!({
            "maxSizeScriptName": SCRIPT_NAME_BYTES_MAX,
            // A script arrives as an upload.
            "maxSizeScript": message_bytes_max.min(SCRIPT_BYTES_MAX as u64),
            "maxNumberScripts": SIEVE_SCRIPTS_MAX,
            "maxNumberRedirects": redirects_max,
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
        Capability::MaskedEmail => json!({}),
        Capability::Calendars => json!({
            "maxCalendarsPerEvent": 1,
            "maxParticipantsPerEvent": ATTENDEES_PER_INSTANCE_MAX,
            "mayCreateCalendar": true,
        }),
        Capability::WebSocket | Capability::WebPushVapid => return None,
    })
}

fn attachment_bytes_max(message_bytes_max: u64) -> u64 {
    // Base64 writes 57 bytes as a line of 78.
    (message_bytes_max - TEXT_RESERVE_BYTES.min(message_bytes_max / 8)) / 78 * 57
}
