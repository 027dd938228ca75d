//! The node's side of importing into calendars and address books, and of exporting them.

use crate::limits::TRANSFER_EVENT_BYTES_MAX;
use bytes::Bytes;
use futures::FutureExt;
use mail_api::admin::{
    AddressBookItem, AdminError, CalendarFile, CollectionKind, EventItem, ResourceItem, ResourceOutcome, TransferReply,
};
use mail_core::accounts::Account;
use mail_flow::dav;
use mail_mailbox::Mailboxes;
use mail_operations::admin::{dav_service, from_dav};
use model::limits::RESOURCES_PER_ENTRY_MAX;
use model::mailbox::dav::{members, resource};
use model::mailbox::journal::Kind;
use model::{AccountId, Read, ReadError};
use protocols_dav::import::{self, Batch, Ensured, Imported, Item, Wanted};
use protocols_dav::{Collection, Element, Service, collection};
use protocols_ical::content::as_text;
use std::io;
use tokio::io::{AsyncRead, AsyncReadExt};

pub async fn ensure_collection(
    (mailboxes, owner): (&Mailboxes, &Account),
    kind: CollectionKind,
    (name, segment): (Option<String>, Option<String>),
    properties: &[String],
) -> Result<TransferReply, AdminError> {
    let properties: Result<Vec<_>, _> = properties.iter().map(|xml| Element::parse(xml.as_bytes())).collect();
    let wanted = Wanted { name, segment, properties: properties.map_err(from_dav)? };
    let ensured = dav::ensure_collection(mailboxes, owner, dav_service(kind), wanted).boxed().await;
    let Ensured { id, name, is_new, refused } = ensured.map_err(from_dav)?;
    Ok(TransferReply::Collection { id, name, is_new, refused })
}

/// Reads the bytes that follow the request.
pub async fn receive(from: &mut (impl AsyncRead + Unpin), announced: Vec<ResourceItem>) -> io::Result<Vec<Item>> {
    let (mut items, mut room) = (Vec::new(), Batch::BYTES_MAX);
    for ResourceItem { name, size } in announced {
        let too_large = || io::Error::new(io::ErrorKind::InvalidData, "the resources exceed the size limit");
        room = room.checked_sub(size).ok_or_else(too_large)?;
        let mut bytes = vec![0; size];
        from.read_exact(&mut bytes).await?;
        items.push(Item { name, bytes: Bytes::from(bytes) });
    }
    Ok(items)
}

pub async fn store(
    (mailboxes, owner): (&Mailboxes, &Account),
    kind: CollectionKind,
    collection: &str,
    items: Vec<Item>,
) -> TransferReply {
    let (results, stopped) = dav::import(mailboxes, owner, (dav_service(kind), collection), items).boxed().await;
    let outcome = |result: Imported| match (result.why_left_out(), result) {
        (Some(reason), _) => ResourceOutcome::LeftOut(reason),
        (None, Imported::Refused(reason)) => ResourceOutcome::Refused(reason),
        (None, Imported::Created) => ResourceOutcome::Created,
        (None, _) => ResourceOutcome::Unchanged,
    };
    TransferReply::Stored { outcomes: results.into_iter().map(outcome).collect(), stopped: stopped.map(from_dav) }
}

pub async fn list(mailboxes: &Mailboxes, owner: &Account) -> Result<TransferReply, AdminError> {
    let all = dav::look(mailboxes, owner, |store| collection::own(store, Service::Calendars)).boxed().await;
    let is_used = |calendar: &Collection| calendar.state.count > 0 || calendar.changed.is_some();
    let file = |calendar: Collection| CalendarFile {
        head: String::from_utf8_lossy(&import::header(&calendar).write()).into_owned(),
        omitted: omitted(&calendar),
        id: calendar.id,
        name: calendar.name,
    };
    Ok(TransferReply::Calendars(all.map_err(from_dav)?.into_iter().filter(is_used).map(file).collect()))
}

pub async fn address_books(mailboxes: &Mailboxes, owner: &Account) -> Result<TransferReply, AdminError> {
    let all = dav::look(mailboxes, owner, |store| collection::own(store, Service::AddressBooks)).boxed().await;
    let item = |book: Collection| AddressBookItem {
        path: import::header(&book).path.unwrap_or_default(),
        id: book.id,
        name: book.name,
        description: book.description,
    };
    Ok(TransferReply::AddressBooks(all.map_err(from_dav)?.into_iter().map(item).collect()))
}

fn omitted(calendar: &Collection) -> Vec<String> {
    let settings = [
        (calendar.timezone.is_some(), "its time zone for floating times"),
        (calendar.is_transparent, "that its events do not count as busy"),
        (calendar.is_subscribed, "the URL that it follows"),
    ];
    settings.into_iter().filter(|(is_set, _)| *is_set).map(|(_, words)| words.to_owned()).collect()
}

pub fn events(
    from: &dyn Read,
    account: AccountId,
    calendar: &str,
    after: Option<&str>,
) -> Result<TransferReply, ReadError> {
    let (mut items, mut bytes) = (Vec::new(), 0);
    for member in members(from, account, Kind::EVENT, calendar, after, RESOURCES_PER_ENTRY_MAX)? {
        let inline = resource(from, account, Kind::EVENT, &member.id)?.and_then(|it| it.resource.body.inline);
        let text = inline.map(|inline| as_text(&inline).into_owned());
        bytes += text.as_ref().map_or(0, String::len);
        items.push(EventItem { name: member.name, hash: member.hash.to_hex(), size: member.size, text });
        if bytes >= TRANSFER_EVENT_BYTES_MAX {
            break;
        }
    }
    Ok(TransferReply::Events(items))
}
