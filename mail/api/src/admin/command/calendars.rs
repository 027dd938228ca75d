//! Calendars and address books. `name` is a display name or an id.

use super::prelude::*;

commands! { Calendars:
    /// The calendars, and then the address books.
    "calendar/list" CalendarList { address: String } -> "collections" Vec<CollectionItem> {
        text: format!("calendar list {address}"),
        rights: allow(ALL, [address]), effect: Reads, risk: Harmless,
        redact: |all, viewer| {
            all.iter_mut().for_each(|item| item.grants.retain(|grant| !is_hidden(&grant.grantee, viewer)));
        },
    }

    /// Sets the rights of `grantee`; `None` revokes them. It is no subject, since it may be a group, have a role or be
    /// the caller; the execution checks its domain.
    "calendar/share" CalendarShare {
        address: String, kind: CollectionKind, name: String, grantee: String, rights: Option<CollectionRights>,
    } -> "done" () {
        text: format!(
            "calendar {} {address} {name:?} {grantee}{}{}",
            if rights.is_some() { "share" } else { "unshare" }, option("rights", *rights),
            flag("address-book", *kind == CollectionKind::AddressBook),
        ),
        rights: on_users(&[DomainAdmin], [address]), effect: Changes(DirectoryAndShard, Steps),
        risk: if rights.is_some() { Opens(address) } else { Harmless }, redact: nothing,
    }

    /// Gives a calendar a new secret link, which ends its previous one.
    "calendar/publish" CalendarPublish { address: String, name: String } -> "calendar-link" CalendarLink {
        text: format!("calendar publish {address} {name:?}"),
        rights: on_users(&[DomainAdmin], [address]),
        effect: Changes(DirectoryAndShard, Atomic), risk: Opens(address), redact: nothing,
    }

    "calendar/unpublish" CalendarUnpublish { address: String, name: String } -> "done" () {
        text: format!("calendar unpublish {address} {name:?}"),
        rights: on_users(&[DomainAdmin, HelpDesk], [address]),
        effect: Changes(DirectoryAndShard, Atomic), risk: Harmless, redact: nothing,
    }
}
