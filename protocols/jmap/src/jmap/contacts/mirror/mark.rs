//! How far the mirror has compared cards with their vCards: a position in the journal of each kind. The journal of
//! vCards is followed too, because a restore may put older bytes beside a card that does not change.

use model::mailbox::changes::{self, Since};
use model::mailbox::journal::{self, Kind};
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges, object, objects};
use model::{AccountId, ModSeq, Read, ReadError};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// In [`Kind::DAV_STATE`].
const ID: &[u8] = b"mirror";

#[derive(Serialize, Deserialize)]
pub struct Mark {
    /// As [`Since`] writes them.
    cards: String,
    vcards: String,
    /// While all cards are read, before the journals: the id after which that continues.
    scan: Option<Vec<u8>>,
    /// Ids that it has passed although their vCards could not be read. Each step tries them again.
    pub unread: BTreeSet<Vec<u8>>,
    /// Of its row.
    #[serde(skip)]
    changed: Option<ModSeq>,
}

/// Ids to compare.
type Page = Vec<Vec<u8>>;

impl Mark {
    pub fn read(rows: &dyn Read, account: AccountId) -> Result<Mark, ReadError> {
        let row = object(rows, account, Kind::DAV_STATE, ID)?;
        let changed = row.as_ref().map(|row| row.changed);
        match row.and_then(|row| serde_json::from_slice::<Mark>(&row.value).ok()) {
            Some(mark) => Ok(Mark { changed, ..mark }),
            None => Mark::before_scan(rows, account, changed),
        }
    }

    fn before_scan(rows: &dyn Read, account: AccountId, changed: Option<ModSeq>) -> Result<Mark, ReadError> {
        let state = |kind| journal::kind(rows, account, kind).map(|row| Since::state(row.state).to_string());
        let (cards, vcards) = (state(Kind::CONTACT_CARD)?, state(Kind::VCARD)?);
        Ok(Mark { cards, vcards, scan: Some(Vec::new()), unread: BTreeSet::new(), changed })
    }

    /// Moves past at most `count` ids; `None` at the end.
    pub fn advance(&mut self, rows: &dyn Read, account: AccountId, count: usize) -> Result<Option<Page>, ReadError> {
        if let Some(after) = self.scan.take() {
            let mut ids = BTreeSet::new();
            for kind in [Kind::CONTACT_CARD, Kind::VCARD] {
                ids.extend(objects(rows, account, kind, Some(&after), count)?.into_iter().map(|(id, _)| id));
            }
            let changed = Vec::from_iter(ids.into_iter().take(count));
            self.scan = changed.last().filter(|_| changed.len() == count).cloned();
            return Ok(Some(changed));
        }
        let is_behind = |kind, position: &str| {
            journal::kind(rows, account, kind).map(|row| Since::parse(position) != Some(Since::state(row.state)))
        };
        let (kind, position) = if is_behind(Kind::CONTACT_CARD, &self.cards)? {
            (Kind::CONTACT_CARD, &mut self.cards)
        } else if is_behind(Kind::VCARD, &self.vcards)? {
            (Kind::VCARD, &mut self.vcards)
        } else {
            return Ok(None);
        };
        let found = Since::parse(position).map(|since| changes::objects(rows, account, kind, &since, count));
        let Some(found) = found.transpose()?.flatten() else {
            let again = Mark::before_scan(rows, account, self.changed)?;
            *self = Mark { unread: std::mem::take(&mut self.unread), ..again };
            return Ok(Some(Vec::new()));
        };
        *position = found.now.to_string();
        // A card and its vCard are destroyed together.
        Ok(Some([found.created, found.updated].concat()))
    }

    /// Stores it, unless another proposer has done so since it was read.
    pub fn change(&self) -> ObjectChanges {
        let value = serde_json::to_vec(self).unwrap_or_default().into();
        let action = match self.changed {
            Some(_) => ObjectAction::Update { value, unchanged_since: self.changed },
            None => ObjectAction::Create(value),
        };
        let changes = vec![ObjectChange { id: ID.to_vec(), action }];
        ObjectChanges { kind: Kind::DAV_STATE, if_in_state: None, changes }
    }
}
