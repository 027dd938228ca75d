//! In which mailboxes an Email is and which keywords it has, out of its places in folders.
//!
//! IMAP gives each place flags of its own. JMAP's Email has one set: `$seen` when all places have it, others when any has.
//! A place with `\Deleted` does not exist here (RFC 8621 section 4.1.1).

use crate::error::MethodError;
use crate::guest::Guest;
use crate::store::Store;
use model::mailbox::email::{EmailId, Location};
use model::mailbox::{lookup, row};
use model::{AccountId, Flags, FolderId, Read, ReadError};
use std::collections::BTreeSet;

/// Mailboxes and keywords of an Email.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Facts {
    /// Ascending, at least one.
    pub mailboxes: Vec<FolderId>,
    /// In lower case.
    pub keywords: BTreeSet<String>,
}

/// System flags that are keywords here.
const SYSTEM: [(Flags, &str); 4] =
    [(Flags::SEEN, "$seen"), (Flags::ANSWERED, "$answered"), (Flags::FLAGGED, "$flagged"), (Flags::DRAFT, "$draft")];

/// The keywords of a message in a folder with this table.
pub fn keywords(flags: Flags, table: &[String]) -> BTreeSet<String> {
    let system = SYSTEM.iter().filter(|(flag, _)| flags.contains(*flag)).map(|(_, name)| (*name).to_owned());
    let others = table.iter().enumerate().filter(|(at, name)| !name.is_empty() && flags.has_keyword(*at));
    system.chain(others.map(|(_, name)| name.to_ascii_lowercase())).collect()
}

impl Facts {
    /// Adds a place; the first one decides over `$seen`, each further one may take it away.
    pub fn add(&mut self, folder: FolderId, keywords: BTreeSet<String>) {
        let is_seen = keywords.contains("$seen") && (self.mailboxes.is_empty() || self.keywords.contains("$seen"));
        self.keywords.extend(keywords);
        if !is_seen {
            self.keywords.remove("$seen");
        }
        if let Err(at) = self.mailboxes.binary_search(&folder) {
            self.mailboxes.insert(at, folder);
        }
    }

    /// Whether it counts as unread (RFC 8621 section 2, `unreadEmails`).
    pub fn is_unread(&self) -> bool {
        !self.keywords.contains("$seen") && !self.keywords.contains("$draft")
    }
}

/// An Email that clients can see.
pub fn find(store: &dyn Store, id: EmailId) -> Result<Option<(lookup::Email, Facts)>, MethodError> {
    Ok(read(store.rows(), store.account(), store.guest(), id)?)
}

/// The flags of a message for the user; `None` when the user cannot see it.
pub fn visible_flags(guest: Option<&Guest>, at: &Location, flags: Flags) -> Option<Flags> {
    guest.map_or(Some(flags), |guest| guest.flags(at, flags)).filter(|flags| !flags.contains(Flags::DELETED))
}

/// As [`find`]. The Email has only the places that the user can see.
pub fn read(
    rows: &dyn Read,
    account: AccountId,
    guest: Option<&Guest>,
    id: EmailId,
) -> Result<Option<(lookup::Email, Facts)>, ReadError> {
    let Some(mut email) = lookup::email(rows, account, id)? else { return Ok(None) };
    let mut facts = Facts::default();
    for at in std::mem::take(&mut email.locations) {
        let state = row::state(rows, account, at.folder, at.uid)?;
        let Some(flags) = state.and_then(|state| visible_flags(guest, &at, state.flags)) else { continue };
        email.locations.push(at);
        let table = match flags.intersects(Flags::KEYWORDS) {
            true => row::folder(rows, account, at.folder)?.map(|row| row.keywords).unwrap_or_default(),
            false => Vec::new(),
        };
        facts.add(at.folder, keywords(flags, &table));
    }
    Ok((!facts.mailboxes.is_empty()).then_some((email, facts)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_email_is_seen_when_all_its_places_are() {
        let (seen, flagged) = (Flags::SEEN, Flags::SEEN | Flags::FLAGGED | Flags::keyword(1));
        let table = ["".to_owned(), "Work".to_owned()];
        let mut facts = Facts::default();
        facts.add(FolderId(2), keywords(flagged, &table));
        facts.add(FolderId(1), keywords(seen, &table));
        assert_eq!(facts.keywords.iter().collect::<Vec<_>>(), ["$flagged", "$seen", "work"]);
        facts.add(FolderId(3), keywords(Flags::NONE, &table));
        facts.add(FolderId(1), keywords(seen, &table));
        assert!(facts.is_unread());
        assert_eq!(facts.mailboxes, [FolderId(1), FolderId(2), FolderId(3)]);
    }
}
