//! Finds a page of the retained items that a selection means.

use crate::limits::undelete::LISTED_MAX;
use mail_api::undelete::Selection;
use model::limits::RETAINED_PER_ENTRY_MAX;
use model::mailbox::name;
use model::mailbox::retained::{self, Cause, Retained, first_id_at};
use model::{AccountId, MessageId, OperationId, Read, ReadError};
use protocols::imap::store::StoreError;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeSet, VecDeque};
use std::ops::ControlFlow;

/// A parsed [`Selection`].
#[derive(Serialize, Deserialize)]
pub struct Filter {
    account: AccountId,
    folder: Option<String>,
    first: MessageId,
    ids: Option<BTreeSet<MessageId>>,
    cursor: Option<MessageId>,
    /// Superseded drafts count only when they or their folder are named.
    with_superseded: bool,
}

/// A page of items.
#[derive(Serialize, Deserialize)]
pub struct Found {
    pub items: Vec<(MessageId, Retained)>,
    /// The first item of the next page.
    pub next: Option<MessageId>,
}

impl Found {
    pub fn cursor(&self) -> Option<String> {
        self.next.map(|id| id.to_hex())
    }
}

impl Filter {
    pub fn new(account: AccountId, selection: &Selection) -> Result<Filter, StoreError> {
        let id = |text: &String| OperationId::from_hex(text).ok_or(StoreError::Cannot);
        let folder = selection.folder.as_ref().map(|name| name::canonical(name).ok_or(StoreError::Cannot));
        Ok(Filter {
            account,
            folder: folder.transpose()?,
            first: first_id_at(selection.since.unwrap_or(0)),
            ids: selection.ids.as_ref().map(|ids| ids.iter().map(id).collect()).transpose()?,
            cursor: selection.cursor.as_ref().map(id).transpose()?,
            with_superseded: selection.folder.is_some() || selection.ids.is_some(),
        })
    }

    pub fn with_superseded(self) -> Filter {
        Filter { with_superseded: true, ..self }
    }

    /// Where [`Self::oldest`] starts.
    pub fn start(&self) -> MessageId {
        self.cursor.map_or(self.first, |cursor| cursor.max(self.first))
    }

    pub fn is_at_first_page(&self) -> bool {
        self.start() == self.first
    }

    fn matches(&self, id: MessageId, item: &Retained) -> bool {
        let is_in = |folder: &String| item.origin.as_ref().is_some_and(|origin| name::is_within(&origin.name, folder));
        (self.with_superseded || item.cause != Cause::Superseded)
            && self.folder.as_ref().is_none_or(is_in)
            && self.ids.as_ref().is_none_or(|ids| ids.contains(&id))
    }

    /// As many items as one entry takes, the oldest first.
    pub fn oldest(&self, rows: &dyn Read) -> Result<Found, ReadError> {
        let mut found = Found { items: Vec::new(), next: None };
        retained::visit(rows, self.account, self.start(), &mut |id, item| {
            if found.items.len() == RETAINED_PER_ENTRY_MAX {
                found.next = Some(id);
                return ControlFlow::Break(());
            }
            if self.matches(id, &item) {
                found.items.push((id, item));
            }
            ControlFlow::Continue(())
        })?;
        Ok(found)
    }

    /// A page of messages, the latest first, and the number of messages in all pages.
    pub fn latest(&self, rows: &dyn Read) -> Result<(Found, u64), ReadError> {
        let (mut items, mut next, mut count) = (VecDeque::new(), None, 0);
        retained::visit(rows, self.account, self.first, &mut |id, item| {
            if item.message().is_some() && self.matches(id, &item) {
                count += 1;
                if self.cursor.is_none_or(|cursor| id <= cursor) {
                    items.push_front((id, item));
                }
            }
            if items.len() > LISTED_MAX {
                next = items.pop_back().map(|(id, _)| id);
            }
            ControlFlow::Continue(())
        })?;
        Ok((Found { items: items.into(), next }, count))
    }
}
