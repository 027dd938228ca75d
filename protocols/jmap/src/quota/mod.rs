//! Quotas (RFC 9425): limits of an account and what it uses of them. The size and the number of its Emails have one where an
//! administrator set it.

pub mod query;

use super::arguments::read_for;
use super::capability::Capability;
use super::error::MethodError;
use super::standard::{self, Get, GetChanges, Wanted};
use super::store::Store;
use model::limits::{FOLDERS_PER_ACCOUNT_MAX, OBJECTS_PER_KIND_MAX};
use model::mailbox::journal::{self, Kind};
use model::mailbox::{dav, row};
use model::{AccountId, Read, ReadError};
use serde_json::{Map, Value, json};

/// A limit, and what is used of it.
struct Quota {
    id: &'static str,
    /// The type of what is limited. Without its capability in `using`, the client does not know it.
    of: &'static str,
    capability: Capability,
    resource_type: &'static str,
    limit: u64,
    used: u64,
    /// The part of the state that changes with it.
    part: usize,
}

const PROPERTIES: [&str; 10] =
    ["id", "resourceType", "used", "hardLimit", "scope", "name", "types", "warnLimit", "softLimit", "description"];

/// Bits of each number in [`Usage::state`]: folders, submissions, identities, and MiB of Emails.
const BITS: [u32; 4] = [14, 15, 15, 20];

/// What an account uses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Usage {
    folders: u64,
    submissions: u64,
    identities: u64,
    emails: model::directory::quota::Usage,
}

impl Usage {
    /// Reads the counters of an account.
    ///
    /// # Errors
    /// When rows cannot be read.
    pub fn read(from: &dyn Read, account: AccountId) -> Result<Usage, ReadError> {
        let (folders, mut emails): (u64, model::directory::quota::Usage) =
            row::account(from, account)?.map_or_else(Default::default, |row| (row.folders, row.usage()));
        // Events and cards share the storage quota.
        emails.bytes = emails.bytes.saturating_add(dav::used_bytes(from, account)?);
        let submissions = journal::kind(from, account, Kind::SUBMISSION)?.count;
        Ok(Usage { folders, submissions, identities: journal::kind(from, account, Kind::IDENTITY)?.count, emails })
    }

    /// The state of the type. It contains the numbers, so that changes since any state can be calculated. The size of the Emails is in
    /// it roughly: otherwise each message would be a change that clients are told of.
    pub fn state(self) -> u64 {
        self.parts().into_iter().zip(BITS).fold(0, |state, (part, bits)| (state << bits) | part)
    }

    fn parts(self) -> [u64; 4] {
        let parts = [self.folders, self.submissions, self.identities, self.emails.bytes >> 20];
        std::array::from_fn(|at| parts[at].min((1 << BITS[at]) - 1))
    }
}

/// The numbers in a state that a client names.
fn parts_of(state: &str) -> Option<[u64; 4]> {
    let mut rest: u64 = state.parse().ok()?;
    let mut parts = [0; 4];
    for (part, bits) in parts.iter_mut().zip(BITS).rev() {
        *part = rest & ((1 << bits) - 1);
        rest >>= bits;
    }
    Some(parts)
}

/// The quotas that a client knows.
fn known(store: &dyn Store, usage: Usage, using: &[Capability]) -> Vec<Quota> {
    use Capability::{Mail, Submission};
    let quota = |id, of, capability, limit, used, part| Quota {
        id,
        of,
        capability,
        resource_type: if id == "storage" { "octets" } else { "count" },
        limit,
        used,
        part,
    };
    let limits = store.owner().quota;
    let all = [
        Some(quota("mailboxes", "Mailbox", Mail, FOLDERS_PER_ACCOUNT_MAX, usage.folders, 0)),
        Some(quota("submissions", "EmailSubmission", Submission, OBJECTS_PER_KIND_MAX, usage.submissions, 1)),
        Some(quota("identities", "Identity", Submission, OBJECTS_PER_KIND_MAX, usage.identities, 2)),
        limits.bytes.map(|limit| quota("storage", "Email", Mail, limit, usage.emails.bytes, 3)),
        limits.messages.map(|limit| quota("messages", "Email", Mail, limit, usage.emails.messages, 3)),
    ];
    all.into_iter().flatten().filter(|quota| using.contains(&quota.capability)).collect()
}

fn show(quota: &Quota) -> Value {
    json!({
        "id": quota.id,
        "resourceType": quota.resource_type,
        "used": quota.used,
        "hardLimit": quota.limit,
        "scope": "account",
        "name": quota.id,
        "types": [quota.of],
        "warnLimit": null,
        "softLimit": null,
        "description": null,
    })
}

/// Quota/get (RFC 9425 section 4.2).
pub fn get(store: &dyn Store, arguments: Map<String, Value>, using: &[Capability]) -> Result<Value, MethodError> {
    let arguments: Get = read_for(store, arguments)?;
    let wanted = Wanted::new(arguments.properties, &PROPERTIES)?;
    let usage = Usage::read(store.rows(), store.account())?;
    let known = known(store, usage, using);
    let (mut list, mut not_found) = (Vec::new(), Vec::new());
    let all = || known.iter().map(|quota| quota.id.to_owned()).collect();
    for id in arguments.ids.map_or_else(|| Ok(all()), standard::ids)? {
        match known.iter().find(|quota| quota.id == id) {
            Some(quota) => list.push(wanted.of(show(quota))),
            None => not_found.push(id),
        }
    }
    Ok(standard::got(&arguments.account_id, &usage.state().to_string(), list, not_found))
}

/// Quota/changes (RFC 9425 section 4.3).
pub fn changes(store: &dyn Store, arguments: Map<String, Value>, using: &[Capability]) -> Result<Value, MethodError> {
    let arguments: GetChanges = read_for(store, arguments)?;
    if arguments.max_changes == Some(0) {
        return Err(MethodError::invalid_arguments("maxChanges must be greater than 0"));
    }
    let since = parts_of(&arguments.since_state).ok_or_else(unknown_state)?;
    let usage = Usage::read(store.rows(), store.account())?;
    let changed = changed(&known(store, usage, using), since, usage);
    if arguments.max_changes.is_some_and(|most| most < changed.len() as u64) {
        // The few quotas are read again as fast.
        return Err(MethodError::new("cannotCalculateChanges", "more quotas have changed than maxChanges"));
    }
    Ok(json!({
        "accountId": arguments.account_id,
        "oldState": arguments.since_state,
        "newState": usage.state().to_string(),
        "hasMoreChanges": false,
        "updatedProperties": ["used"],
        "created": [],
        "updated": changed,
        "destroyed": [],
    }))
}

fn unknown_state() -> MethodError {
    MethodError::new("cannotCalculateChanges", "unknown state")
}

/// Ids of the quotas of which more or less is used than in an earlier state.
fn changed(known: &[Quota], since: [u64; 4], now: Usage) -> Vec<&'static str> {
    let now = now.parts();
    known.iter().filter(|quota| since.get(quota.part) != now.get(quota.part)).map(|quota| quota.id).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_state_contains_the_numbers() {
        let emails = model::directory::quota::Usage { bytes: 5 << 20, messages: 3 };
        let usage =
            Usage { folders: FOLDERS_PER_ACCOUNT_MAX, submissions: 0, identities: OBJECTS_PER_KIND_MAX, emails };
        assert_eq!(parts_of(&usage.state().to_string()), Some([FOLDERS_PER_ACCOUNT_MAX, 0, OBJECTS_PER_KIND_MAX, 5]));
        let full = Usage { emails: model::directory::quota::Usage { bytes: u64::MAX, messages: 3 }, ..usage };
        assert_eq!(
            parts_of(&full.state().to_string()),
            Some([FOLDERS_PER_ACCOUNT_MAX, 0, OBJECTS_PER_KIND_MAX, (1 << 20) - 1])
        );
        assert_eq!(["", "-1", "x"].map(parts_of), [None; 3]);
    }
}
