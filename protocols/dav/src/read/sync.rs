//! `sync-collection` and its tokens (RFC 6578). A token is the collection's identity and a position in its changes.

use super::asked::Asked;
use super::data::Data;
use super::member::{Among, BATCH, Item, Members, identity};
use super::multistatus::{failure, over_limit};
use super::page::{Flow, Page};
use super::query::Since;
use super::target::Scope;
use crate::collection::{Collection, Listing};
use crate::directory::Book;
use crate::error::Error;
use crate::path::{Segment, Service};
use crate::xml::{Element, Name};
use model::hex;
use model::mailbox::dav::{self, MemberChange, SyncPosition};

const PREFIX: &str = "urn:x-mailnode:sync:";

/// The property `DAV:sync-token`.
pub(super) fn current_token(listing: &Listing) -> String {
    let state = listing.collection.state.state;
    token(&identity(listing), &SyncPosition { modseq: state, after: None, removed_since: state })
}

/// A change after the first part may be of a member that was reported, and none may appear twice (RFC 6578 section
/// 3.2). So the response is truncated there with 507, which tells the client that what it lacks is not deleted.
pub(super) fn report(members: &Members<'_>, asked: &Asked, since: &Since, page: &mut Page) -> Result<Flow, Error> {
    if since.limit == Some(0) {
        return Err(over_limit());
    }
    if let Some(book) = members.book {
        return without_history(members, book, asked, since, page);
    }
    let (store, collection) = (members.scope.store, members.collection);
    let mut from = page.after().unwrap_or_else(|| since.token.clone());
    let (until, mut step) = (*page.cursor.until.get_or_insert(collection.state.state), batch(asked));
    loop {
        let position = match from.as_str() {
            "" => None,
            token => Some(position(&members.identity, token).ok_or_else(|| invalid_token(members))?),
        };
        let left = since.limit.map_or(usize::MAX, |limit| limit.saturating_sub(page.cursor.count));
        let count = step.min(left);
        let found =
            dav::changes(store.rows(), store.account(), collection.kind, &collection.id, position.as_ref(), count)?;
        let found = found.ok_or_else(|| invalid_token(members))?;
        if found.position.modseq > until {
            if count == 1 {
                return truncate(members, &from, page);
            }
            step = 1;
            continue;
        }
        page.cursor.count += found.changes.len();
        for change in found.changes {
            if !write(members, asked, change, page) {
                page.cursor.retry_token.get_or_insert_with(|| from.clone());
            }
        }
        from = token(&members.identity, &found.position);
        if !found.has_more {
            // The next sync repeats what was unavailable.
            let last = page.cursor.retry_token.take().unwrap_or(from);
            return Ok(end(&last, page));
        }
        if since.limit.is_some_and(|limit| page.cursor.count >= limit) {
            return truncate(members, &from, page);
        }
        if page.is_full() {
            page.cursor.after = Some(from.into_bytes());
            return Ok(Flow::More);
        }
    }
}

/// A computed book knows only its present token. With any other, the client starts over and so finds the removals.
fn without_history(
    members: &Members<'_>,
    book: &Book,
    asked: &Asked,
    since: &Since,
    page: &mut Page,
) -> Result<Flow, Error> {
    let current = token(&members.identity, &SyncPosition { modseq: 0, after: None, removed_since: 0 });
    if since.token == current {
        return Ok(end(&current, page));
    }
    if !since.token.is_empty() {
        return Err(invalid_token(members));
    }
    // It cannot be truncated (RFC 6578 section 3.7).
    if since.limit.is_some_and(|limit| limit < book.after("").len()) {
        return Err(over_limit());
    }

    let flow = members.each(Among::All, page, &mut |item, page| {
        members.respond(item, asked, page);
        Ok(true)
    })?;
    Ok(if flow == Flow::Done { end(&current, page) } else { flow })
}

/// Fails if a member was unavailable: a token after it would skip its change, and one before it makes clients loop.
fn truncate(members: &Members<'_>, token: &str, page: &mut Page) -> Result<Flow, Error> {
    if page.cursor.retry_token.is_some() {
        return Err(Error::Unavailable);
    }
    failure(&mut page.out, &members.href, &over_limit());
    Ok(end(token, page))
}

fn end(token: &str, page: &mut Page) -> Flow {
    page.out.element(&Element::new(Name::dav("sync-token")).with_text(token));
    Flow::Done
}

/// The changes to fetch at once. A part can end only between two batches, so they are small if their responses are not.
fn batch(asked: &Asked) -> usize {
    let needs_body = |name: &Name| Data::service_of(name).is_some() || name.local == "getcontentlength";
    if asked.names.iter().any(|(name, _)| needs_body(name)) { 1 } else { (BATCH / asked.names.len().max(1)).max(1) }
}

/// Returns false if a later attempt may give more.
fn write(members: &Members<'_>, asked: &Asked, change: MemberChange, page: &mut Page) -> bool {
    match change {
        MemberChange::Removed(name) => {
            failure(&mut page.out, &members.href_of(&name), &Error::not_found());
            true
        }
        MemberChange::Present(member) => {
            let href = members.href_of(&member.name);
            let propstats = members.properties(&mut Item::from(member), asked, page);
            let is_final = propstats.failed.iter().all(|(_, error)| *error != Error::Unavailable);
            propstats.write(&mut page.out, &href, asked.is_minimal);
            is_final
        }
    }
}

/// Positions that mean the same give the same token, because clients compare the report's with the property.
fn token(identity: &str, position: &SyncPosition) -> String {
    let SyncPosition { modseq, after, removed_since } = position;
    match after {
        Some(name) => format!("{PREFIX}{identity}:{modseq}:{removed_since}:{}", hex::encode(name.as_bytes())),
        None => format!("{PREFIX}{identity}:{modseq}:{}", removed_since.max(modseq)),
    }
}

fn position(identity: &str, token: &str) -> Option<SyncPosition> {
    let mut fields = token.strip_prefix(PREFIX)?.strip_prefix(identity)?.strip_prefix(':')?.splitn(3, ':');
    let (modseq, removed_since) = (fields.next()?.parse().ok()?, fields.next()?.parse().ok()?);
    let after = match fields.next() {
        Some(name) => Some(String::from_utf8(hex::decode_vec(name)?).ok()?),
        None => None,
    };
    Some(SyncPosition { modseq, after, removed_since })
}

fn invalid_token(members: &Members<'_>) -> Error {
    let status = if quirk_needs_400(members) { 400 } else { 403 };
    Error::precondition(
        status,
        Name::dav("valid-sync-token"),
        "The sync token is no longer valid. Sync from the start.",
    )
}

/// Thunderbird's address book starts over only after 400. After the RFC's 403, every later sync fails too.
fn quirk_needs_400(members: &Members<'_>) -> bool {
    members.collection.service == Service::AddressBooks && is_thunderbird(members.scope)
}

/// When Thunderbird starts over, it fails to remove a card from a read-only book. Without a token it compares ETags,
/// and then it can.
pub(super) fn quirk_needs_etags(scope: Scope<'_>, collection: &Collection) -> bool {
    collection.segment == Segment::Directory && is_thunderbird(scope)
}

fn is_thunderbird(scope: Scope<'_>) -> bool {
    scope.request.headers.user_agent.as_deref().is_some_and(|agent| agent.contains("Thunderbird"))
}
