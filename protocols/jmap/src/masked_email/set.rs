//! MaskedEmail/set. Destroying a mask sets its state to `deleted`, since its address stays reserved.

use super::{Change, Listing, Patch, Refusal, find, id, last_message, outcome, show, state, with_listing};
use crate::arguments::read_for;
use crate::error::{MethodError, SetError};
use crate::exchange::{Created, Done, Step, Work};
use crate::limits::jmap::{MASK_PENDING_MS, MASK_TEXT_BYTES_MAX, MASKS_EXPIRED_AT_ONCE_MAX};
use crate::object::{Members, Of, SetAnswer, SetArguments, not_found};
use crate::properties::Invalid;
use crate::store::Store;
use model::ReadError;
use model::directory::masks::{RANDOM_CHARACTERS, State};
use model::limits::{LOCAL_PART_BYTES_MAX, MASKS_PER_ACCOUNT_MAX};
use model::mailbox::object::ObjectResult;
use serde_json::{Map, Value};

/// An update ignores `emailPrefix`.
const SETTABLE: &[&str] = &["state", "forDomain", "description", "url", "emailPrefix"];

pub fn set(store: &dyn Store, arguments: Map<String, Value>, _: &Created) -> Result<Step, MethodError> {
    let arguments: SetArguments = read_for(store, arguments)?;
    Ok(with_listing(move |store, listing| plan(store, arguments, &listing)))
}

fn plan(store: &dyn Store, arguments: SetArguments, listing: &Listing) -> Result<Step, MethodError> {
    let (revision, old_state) = (listing.revision, state(store, listing.revision)?);
    arguments.check(store, old_state)?;
    let SetArguments { account_id, create, update, destroy, .. } = arguments;
    let mut wanted = Vec::new();
    for (name, members) in create.unwrap_or_default() {
        wanted.push((Of::Create(name, String::new(), Value::Null), creation(members).map(Some)));
    }
    let mut changes = expired(store, listing, lacking_room(listing, wanted.len()))?;
    let expiries = changes.len();
    for (asked, members) in update.unwrap_or_default() {
        let change = change(store, listing, &asked, members);
        wanted.push((Of::Update(asked, Value::Null), change));
    }
    for asked in destroy.unwrap_or_default() {
        let deletion = Members::from_iter([("state".to_owned(), Value::from(State::Deleted.name()))]);
        let change = change(store, listing, &asked, deletion);
        wanted.push((Of::Destroy(asked), change));
    }
    let (mut answer, mut sent) = (SetAnswer { account_id, old_state, ..SetAnswer::default() }, Vec::new());
    let mut unchanged = Vec::new();
    for (of, change) in wanted {
        match change {
            Ok(None) => unchanged.push(of),
            Ok(Some(change)) => {
                changes.push(change);
                sent.push(of);
            }
            Err(error) => answer.refuse(of, &error),
        }
    }
    let finish = move |store: &dyn Store, done: Done, names: &mut Created| -> Result<Step, MethodError> {
        let (outcome, mut made) = (outcome(done), Vec::new());
        for (of, result) in sent.into_iter().zip(outcome.results.into_iter().skip(expiries)) {
            match (of, result) {
                (of, Err(refusal)) => answer.refuse(of, &error(refusal)),
                (Of::Create(name, ..), Ok((mask, note))) => {
                    made.push(Of::Create(name, id(&mask).to_owned(), show(store, &mask, &note)?));
                }
                (of, Ok(_)) => made.push(of),
            }
        }
        let revision = outcome.listing.map_or(revision + made.len() as u64, |listing| listing.revision);
        made.extend(unchanged);
        let results = vec![ObjectResult::Done; made.len()];
        Ok(Step::Answer(answer.finish(state(store, revision)?, made, &results, names)))
    };
    Ok(Step::Do(Work::Masks(changes), Box::new(finish)))
}

/// How many masks must go so that there can be `new` more.
fn lacking_room(listing: &Listing, new: usize) -> usize {
    let kept = listing.masks.iter().filter(|(mask, _)| mask.state != State::Deleted).count();
    if new == 0 || listing.limit == 0 { 0 } else { (kept + new).saturating_sub(listing.limit) }
}

/// Password managers make a pending mask for each form that they see. The oldest that were never used make room, and no
/// more than `count`: a site may have one and not have written yet, and the clocks may be wrong.
fn expired(store: &dyn Store, listing: &Listing, count: usize) -> Result<Vec<Change>, ReadError> {
    let mut changes = Vec::new();
    let mut by_age = Vec::from_iter(listing.masks.iter().map(|(mask, _)| mask));
    by_age.sort_by_key(|mask| mask.created_at);
    for mask in by_age {
        if mask.state == State::Pending
            && store.now().saturating_sub(mask.created_at) > MASK_PENDING_MS
            && changes.len() < count.min(MASKS_EXPIRED_AT_ONCE_MAX)
            && last_message(store, mask)?.is_none()
        {
            changes.push(Change::Expire(mask.address.clone()));
        }
    }
    Ok(changes)
}

fn creation(mut members: Members) -> Result<Change, SetError> {
    let mut invalid = Invalid::of_create(&mut members, SETTABLE);
    let prefix = invalid.take::<Option<String>>(&mut members, "emailPrefix").flatten().unwrap_or_default();
    let bytes_max = LOCAL_PART_BYTES_MAX - RANDOM_CHARACTERS - 1;
    if prefix.len() > bytes_max || !prefix.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'_')) {
        invalid.add("emailPrefix", &format!("must be at most {bytes_max} of a-z, 0-9 and _"));
    }
    let patch = patch(&mut members, &mut invalid);
    if patch.state == Some(State::Deleted) {
        invalid.add("state", "a new address cannot be deleted");
    }
    invalid.finish().map(|()| Change::Create(prefix, patch))
}

/// `None` if the mask is like that already.
fn change(store: &dyn Store, listing: &Listing, asked: &str, mut members: Members) -> Result<Option<Change>, SetError> {
    let (mask, note) = find(listing, asked).ok_or_else(not_found)?;
    let shown = show(store, mask, note).map_err(MethodError::from)?;
    if let Some(path) = members.keys().find(|path| path.contains('/')) {
        return Err(SetError::new("invalidPatch", format!("{path} does not exist")));
    }
    // A mask in a domain that is not served only looks deleted.
    members.retain(|name, value| shown.get(name) != Some(&*value) || *value == State::Deleted.name());
    if members.is_empty() {
        return Ok(None);
    }
    let is_pending = shown["state"] == State::Pending.name();
    let mut invalid = Invalid::of_update(&mut members, SETTABLE, |_| Ok(shown))?;
    members.remove("emailPrefix");
    let mut patch = patch(&mut members, &mut invalid);
    if patch.state.take_if(|state| *state == State::Pending).is_some() && !is_pending {
        invalid.add("state", "an address cannot become pending again");
    }
    invalid.finish().map(|()| Some(Change::Update(mask.address.clone(), patch)))
}

fn patch(members: &mut Members, invalid: &mut Invalid) -> Patch {
    let [for_domain, description, url] = ["forDomain", "description", "url"].map(|name| {
        let text = invalid.take::<Option<String>>(members, name)?.unwrap_or_default();
        if text.len() > MASK_TEXT_BYTES_MAX {
            invalid.add(name, &format!("is limited to {MASK_TEXT_BYTES_MAX} octets"));
        } else if name != "description" && text.contains(char::is_control) {
            invalid.add(name, "must be one line");
        }
        Some(text)
    });
    let state = invalid.take::<Option<String>>(members, "state").flatten().map(|name| State::parse(&name));
    if state == Some(None) {
        invalid.add("state", "must be pending, enabled, disabled or deleted");
    }
    members.keys().for_each(|path| invalid.add(path, "unknown property"));
    Patch { state: state.flatten(), for_domain, description, url }
}

fn error(refusal: Refusal) -> SetError {
    let (kind, text) = match refusal {
        Refusal::NotFound => return not_found(),
        Refusal::Limit(0) => ("forbidden", "the administrator does not allow masked addresses".to_owned()),
        Refusal::Limit(limit) => ("overQuota", format!("this account is limited to {limit} masked addresses")),
        Refusal::Exhausted => {
            ("overQuota", format!("an account can make {MASKS_PER_ACCOUNT_MAX} masked addresses in all"))
        }
        Refusal::Diverted => {
            ("forbidden", "this account's mail goes elsewhere, and that of masked addresses would not".to_owned())
        }
        Refusal::NotServed => ("forbidden", "this account can no longer use the domain of this address".to_owned()),
        Refusal::Unavailable => ("serverUnavailable", "the outcome is unknown: check before retrying".to_owned()),
    };
    SetError::new(kind, text)
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::AccountId;
    use model::directory::masks::{Mask, Note};

    #[test]
    fn pending_masks_expire_only_to_make_room() {
        let mask =
            |state| (Mask { address: String::new(), creator: AccountId(1), state, created_at: 0 }, Note::default());
        let masks = Vec::from([State::Pending, State::Pending, State::Deleted].map(mask));
        let lacking = |(limit, new)| lacking_room(&Listing { masks: masks.clone(), revision: 0, limit }, new);
        assert_eq!([(3, 1), (2, 1), (1, 1), (1, 0), (0, 1)].map(lacking), [0, 1, 2, 0, 0]);
    }
}
