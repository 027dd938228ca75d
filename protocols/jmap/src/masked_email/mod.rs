//! MaskedEmail, Fastmail's extension for masked addresses. They are rows of the directory, so reading them is work for
//! the driver too. Only the time of a mask's last message is in the account's shard.

mod set;

pub(super) use set::set;

use super::arguments::{check_account, read};
use super::email::header::utc_date;
use super::error::MethodError;
use super::exchange::{Created, Done, Step, Work};
use super::standard::{self, Get, Wanted};
use super::store::Store;
use model::directory::masks::{Mask, Note, RANDOM_CHARACTERS, State};
use model::mailbox::MailboxCommand;
use model::mailbox::journal::{self, Kind};
use model::mailbox::object::{self, ObjectAction, ObjectChange, ObjectChanges};
use model::mailbox::row::seconds;
use model::{AccountId, ReadError, UnixMillis};
use serde_json::{Map, Value, json};

const PROPERTIES: &[&str] = &[
    "id",
    "email",
    "state",
    "forDomain",
    "description",
    "url",
    "lastMessageAt",
    "createdAt",
    "createdBy",
    "emailPrefix",
];

/// The properties that a client sets; `None` leaves one as it is.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Patch {
    pub state: Option<State>,
    pub for_domain: Option<String>,
    pub description: Option<String>,
    pub url: Option<String>,
}

/// A change of one mask.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// Makes one whose address begins with this prefix, unless that is empty.
    Create(String, Patch),
    /// Changes the one with this address.
    Update(String, Patch),
    /// Deletes the one with this address, if it is still pending.
    Expire(String),
}

/// Why a change was not made.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    NotFound,
    /// The setting `masked-addresses` allows this many.
    Limit(usize),
    /// See [`model::limits::MASKS_PER_ACCOUNT_MAX`].
    Exhausted,
    /// A forwarding or a route takes the account's mail elsewhere.
    Diverted,
    /// Its domain is no longer the account's to use.
    NotServed,
    /// The change may or may not have been made.
    Unavailable,
}

/// The masks of an account. One that is no longer served is deleted here.
#[derive(Clone, Debug, Default)]
pub struct Listing {
    pub masks: Vec<(Mask, Note)>,
    /// See [`model::directory::masks::revision`].
    pub revision: u64,
    /// How many the account may have, apart from deleted ones.
    pub limit: usize,
}

/// What became of [`Work::Masks`].
#[derive(Debug, Default)]
pub struct Outcome {
    /// For each change, the mask as it is stored.
    pub results: Vec<Result<(Mask, Note), Refusal>>,
    /// With all that any node had acknowledged; `None` when that cannot be known.
    pub listing: Option<Listing>,
}

impl Patch {
    /// Sets the properties that it has.
    pub fn apply(&self, mask: &mut Mask, note: &mut Note) {
        mask.state = self.state.unwrap_or(mask.state);
        let Note { for_domain, description, url, .. } = note;
        for (old, new) in [(for_domain, &self.for_domain), (description, &self.description), (url, &self.url)] {
            if let Some(new) = new {
                old.clone_from(new);
            }
        }
    }
}

/// The random part of its address.
fn id(mask: &Mask) -> &str {
    let local = mask.address.split('@').next().unwrap_or_default();
    local.get(local.len().saturating_sub(RANDOM_CHARACTERS)..).unwrap_or(local)
}

/// The command that records a message for a mask. It creates or else updates the object.
pub fn record_message(account: AccountId, mask: &Mask, now: UnixMillis) -> MailboxCommand {
    let value = bytes::Bytes::from(now.to_be_bytes().to_vec());
    let actions = [ObjectAction::Update { value: value.clone(), unchanged_since: None }, ObjectAction::Create(value)];
    let changes = actions.map(|action| ObjectChange { id: id(mask).as_bytes().to_vec(), action }).into();
    MailboxCommand::Objects { account, changes: ObjectChanges { kind: Kind::MASK_USE, if_in_state: None, changes } }
}

fn last_message(store: &dyn Store, mask: &Mask) -> Result<Option<UnixMillis>, ReadError> {
    let row = object::object(store.rows(), store.account(), Kind::MASK_USE, id(mask).as_bytes())?;
    Ok(row.and_then(|row| model::key::number_at(&row.value, 0)))
}

fn state(store: &dyn Store, revision: u64) -> Result<u64, ReadError> {
    Ok(revision + journal::kind(store.rows(), store.account(), Kind::MASK_USE)?.state)
}

fn show(store: &dyn Store, mask: &Mask, note: &Note) -> Result<Value, ReadError> {
    let last = last_message(store, mask)?;
    let state = if mask.state == State::Pending && last.is_some() { State::Enabled } else { mask.state };
    Ok(json!({
        "id": id(mask),
        "email": mask.address,
        "state": state.name(),
        "forDomain": note.for_domain,
        "description": note.description,
        "url": Some(&note.url).filter(|url| !url.is_empty()),
        "lastMessageAt": last.map(|at| utc_date(seconds(at))),
        "createdAt": utc_date(seconds(mask.created_at)),
        "createdBy": note.created_by,
    }))
}

fn outcome(done: Done) -> Outcome {
    if let Done::Masks(outcome) = done { outcome } else { Outcome::default() }
}

/// Goes on with the account's masks.
fn with_listing(next: impl FnOnce(&dyn Store, Listing) -> Result<Step, MethodError> + Send + 'static) -> Step {
    let listed = move |store: &dyn Store, done: Done, _: &mut Created| {
        let unavailable = || MethodError::new("serverUnavailable", "cannot read the masked addresses right now");
        next(store, outcome(done).listing.ok_or_else(unavailable)?)
    };
    Step::Do(Work::Masks(Vec::new()), Box::new(listed))
}

/// The response also has `limit`: see [`Listing::limit`].
pub(super) fn get(store: &dyn Store, arguments: Map<String, Value>, _: &Created) -> Result<Step, MethodError> {
    let Get { account_id, ids, properties } = read(arguments)?;
    check_account(store, &account_id)?;
    let (wanted, ids) = (Wanted::new(properties, PROPERTIES)?, ids.map(standard::ids).transpose()?);
    Ok(with_listing(move |store, listing| {
        let mut list = Vec::new();
        for (mask, note) in &listing.masks {
            if ids.as_ref().is_none_or(|ids| ids.iter().any(|asked| asked == id(mask))) {
                list.push(wanted.of(show(store, mask, note)?));
            }
        }
        let not_found = ids.into_iter().flatten().filter(|asked| find(&listing, asked).is_none()).collect();
        let mut answer = standard::got(&account_id, &state(store, listing.revision)?.to_string(), list, not_found);
        answer["limit"] = json!(listing.limit);
        Ok(Step::Answer(answer))
    }))
}

fn find<'a>(listing: &'a Listing, asked: &str) -> Option<&'a (Mask, Note)> {
    listing.masks.iter().find(|(mask, _)| id(mask) == asked)
}
