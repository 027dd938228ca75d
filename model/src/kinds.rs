//! The table of object kinds: each one's number, and what undelete, account restore and JMAP push do with it.

use crate::format::Feature;
use serde::{Deserialize, Serialize};

/// A type of objects. Numbers are stored: a type keeps its number, a new type takes a new one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Kind(pub(crate) u16);

#[derive(Clone, Copy)]
enum Lifetime {
    /// What a user wrote, with its plural. It is retained when its account is removed, and restored from backups.
    ///
    /// Retaining is part of apply (I3), so such objects are proposed only once every node has the feature.
    Content(&'static str, Feature),
    /// Ends with its account: credentials and rights (I18), and whatever refers to folders or messages.
    State,
}

#[derive(Clone, Copy)]
enum Push {
    /// As the JMAP type of this name (RFC 8620 section 7.1).
    Pushed(&'static str),
    Silent,
}

macro_rules! kinds {
    ($($(#[$doc:meta])* $name:ident = $number:literal, $lifetime:expr, $push:expr;)+) => {
        impl Kind {
            $($(#[$doc])* pub const $name: Kind = Kind($number);)+
        }

        const TABLE: &[(Kind, Lifetime, Push)] = {
            use {Feature::*, Lifetime::*, Push::*};
            &[$((Kind::$name, $lifetime, $push)),+]
        };
    };
}

kinds! {
    IDENTITY = 16, Content("identities", AccountIndex), Pushed("Identity");
    SIEVE_SCRIPT = 17, Content("filters", AccountIndex), Pushed("SieveScript");
    VACATION = 18, Content("vacation responses", AccountIndex), Pushed("VacationResponse");
    SUBMISSION = 19, State, Pushed("EmailSubmission");
    PUSH_SUBSCRIPTION = 20, State, Silent;
    SEARCH = 21, Content("saved searches", AccountIndex), Silent;
    SETTINGS = 22, Content("webmail settings", AccountIndex), Silent;
    ADDRESS_BOOK = 23, Content("address books", AccountIndex), Pushed("AddressBook");
    CONTACT_CARD = 24, Content("contacts", AccountIndex), Pushed("ContactCard");
    /// Times at which snoozed Emails return, by the Email's id.
    SNOOZE = 25, State, Silent;
    PASSKEY = 26, State, Silent;
    /// What Sieve scripts remember: messages seen and senders answered.
    SIEVE_MEMORY = 27, State, Silent;
    /// What clients note about mailboxes (RFC 5464).
    METADATA = 28, State, Silent;
    /// Access control lists of mailboxes (RFC 4314).
    ACL = 29, State, Silent;
    /// Other accounts that share mailboxes with this one.
    SHARED_BY = 30, State, Silent;
    /// The latest error of each Sieve script, by the script's id.
    SIEVE_FAILURE = 40, State, Silent;
    /// Keys of mailboxes for URLs that others may use (RFC 4467), by the folder's id.
    URL_KEY = 41, State, Silent;
    /// Unique ids that imported messages had for POP3 on another server.
    POP3_IDS = 42, State, Silent;
    /// Private metadata of other users on this account's mailboxes, by the ids of the folder and the user.
    GUEST_METADATA = 47, State, Silent;
    /// The last warning that the mailbox is full.
    QUOTA_WARNING = 48, State, Silent;
    /// Which messages in Junk the digest has examined and listed.
    JUNK_DIGEST = 50, State, Silent;
    /// The days for which the owner wants a folder to keep its mail, by the folder's id. It is retained with that
    /// folder, as part of apply (I3), so it is proposed only once every node has [`Feature::FolderRetention`].
    RETENTION = 60, State, Silent;
    /// Since when a folder's retention applies, by the folder's id.
    RETENTION_START = 61, State, Silent;
    /// The folder in which imports first saw each message, in chunks. It follows the mail, so it is content.
    FIRST_FOLDERS = 62, Content("records of imports", ImportLeases), Silent;
    /// What imports have brought, also if it is gone, in numbered chunks. Without it, a rerun only copies too much.
    IMPORT_HISTORY = 63, State, Silent;
    CALENDAR = 70, Content("calendars", Dav), Silent;
    /// Any resource of a calendar. This and the next two are [`Kind::is_resource`].
    EVENT = 71, Content("events", Dav), Silent;
    /// A card as CardDAV serves it, by the id of its `CONTACT_CARD`.
    VCARD = 72, Content("vCards", Dav), Silent;
    /// Messages in the scheduling inbox (RFC 6638).
    ITIP = 73, State, Silent;
    /// The access control list and secret link of one calendar or address book.
    DAV_SHARING = 74, State, Silent;
    /// A guest's own properties of one of this account's collections.
    DAV_GUEST = 75, State, Silent;
    /// Other accounts that share collections with this one.
    DAV_SHARED_BY = 76, State, Silent;
    /// Dead properties of the homes and the principal, and how far vCards mirror the cards.
    DAV_STATE = 77, State, Silent;
    /// When mail last came for a masked address, by the random part of that address.
    MASK_USE = 90, State, Silent;
    /// The first of 256 types for what users have read in mailboxes of others ([`crate::mailbox::seen`]).
    FIRST_SEEN = 256, State, Silent;
}

impl Kind {
    /// Folders. Their rows record changes of counters.
    pub const MAILBOX: Kind = Kind(1);
    /// The first number of a type that [`crate::mailbox::object`] stores.
    pub const FIRST_OBJECT: Kind = Kind(16);

    pub fn number(self) -> u16 {
        self.0
    }

    /// Whether its objects are resources, which only [`crate::mailbox::dav`] reads and writes.
    pub fn is_resource(self) -> bool {
        matches!(self, Kind::EVENT | Kind::VCARD | Kind::ITIP)
    }

    /// The kinds that undelete and account restore bring back, with their plurals.
    pub fn content() -> impl Iterator<Item = (Kind, &'static str)> {
        TABLE.iter().filter_map(|&(kind, lifetime, _)| match lifetime {
            Lifetime::Content(plural, _) => Some((kind, plural)),
            Lifetime::State => None,
        })
    }

    #[cfg(test)]
    pub(crate) fn all() -> impl Iterator<Item = Kind> {
        TABLE.iter().map(|&(kind, ..)| kind)
    }

    /// The kinds whose states are pushed, with their JMAP names.
    pub fn pushed() -> impl Iterator<Item = (Kind, &'static str)> {
        TABLE.iter().filter_map(|&(kind, _, push)| match push {
            Push::Pushed(name) => Some((kind, name)),
            Push::Silent => None,
        })
    }

    /// What the active format must have before objects of this kind are proposed.
    pub(crate) fn feature(self) -> Feature {
        match TABLE.iter().find(|(kind, ..)| *kind == self) {
            Some((_, Lifetime::Content(_, feature), _)) => *feature,
            // Earlier releases would apply these differently.
            Some((Kind::ITIP | Kind::DAV_SHARING, ..)) => Feature::Dav,
            Some((_, Lifetime::State, _)) | None => Feature::AccountIndex,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kinds_have_distinct_numbers_below_those_of_seen_state() {
        assert!(TABLE.is_sorted_by(|one, next| one.0 < next.0));
        assert_eq!((TABLE[0].0, TABLE[TABLE.len() - 1].0), (Kind::FIRST_OBJECT, Kind::FIRST_SEEN));
    }

    /// Nodes of two releases must retain the same rows, so any other kind needs a later feature.
    #[test]
    fn the_kinds_that_released_formats_retain_never_change() {
        let released = Kind::content().filter(|(kind, _)| kind.feature().is_in(18));
        let numbers = Vec::from_iter(released.map(|(kind, _)| kind.0));
        assert_eq!(numbers, [16, 17, 18, 21, 22, 23, 24]);
    }

    #[test]
    fn pushed_kinds_have_their_jmap_names() {
        let pushed = Vec::from_iter(Kind::pushed().map(|(kind, name)| format!("{} {name}", kind.0)));
        assert_eq!(
            pushed.join(", "),
            "16 Identity, 17 SieveScript, 18 VacationResponse, 19 EmailSubmission, 23 AddressBook, 24 ContactCard"
        );
    }
}
