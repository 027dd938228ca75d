//! Finds a page of the retained items that a selection means.

use super::resources::{Collections, is_resource, kind_of};
use crate::limits::undelete::LISTED_MAX;
use mail_api::undelete::{DeletedKind, Selection};
use model::limits::RETAINED_PER_ENTRY_MAX;
use model::mailbox::name;
use model::mailbox::retained::{self, Cause, Retained, first_id_at};
use model::{AccountId, MessageId, OperationId, Read, ReadError};
use protocols_base::store::StoreError;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeSet, VecDeque};
use std::ops::{ControlFlow, RangeInclusive};

/// Above the id of every item.
const LAST: MessageId = OperationId([0xff; 16]);

/// A parsed [`Selection`].
#[derive(Serialize, Deserialize)]
pub struct Filter {
    pub account: AccountId,
    /// `None` for all.
    kind: Option<DeletedKind>,
    folder: Option<String>,
    first: MessageId,
    ids: Option<BTreeSet<MessageId>>,
    cursor: Option<MessageId>,
    /// Superseded drafts count only when they or their folder are named.
    with_superseded: bool,
    is_newest_first: bool,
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
        let folder = selection.folder.as_ref().map(|name| match selection.is_of_resources() {
            true => Ok(name.clone()),
            false => name::canonical(name).ok_or(StoreError::Cannot),
        });
        Ok(Filter {
            account,
            kind: selection.kind,
            folder: folder.transpose()?,
            first: first_id_at(selection.since.unwrap_or(0)),
            ids: selection.ids.as_ref().map(|ids| ids.iter().map(id).collect()).transpose()?,
            cursor: selection.cursor.as_ref().map(id).transpose()?,
            with_superseded: selection.folder.is_some() || selection.ids.is_some(),
            is_newest_first: false,
        })
    }

    pub fn with_superseded(self) -> Filter {
        Filter { with_superseded: true, ..self }
    }

    /// Leaves out events and contacts, unless the selection names their kind.
    pub fn or_mail(self) -> Filter {
        Filter { kind: self.kind.or(Some(DeletedKind::Mail)), ..self }
    }

    /// Makes pages go back in time: of several versions of an event or a contact, only the first can return.
    pub fn newest_first(self) -> Filter {
        Filter { is_newest_first: true, ..self }
    }

    /// Where [`Self::page`] starts.
    pub fn start(&self) -> MessageId {
        if self.is_newest_first {
            return self.cursor.unwrap_or(LAST);
        }
        self.cursor.map_or(self.first, |cursor| cursor.max(self.first))
    }

    pub fn is_at_first_page(&self) -> bool {
        self.start() == self.first
    }

    fn matches(&self, id: MessageId, item: &Retained, collections: &mut Collections<'_>) -> Result<bool, ReadError> {
        let kind = kind_of(&item.item);
        let is_wanted = (self.with_superseded || item.cause != Cause::Superseded)
            && self.kind.is_none_or(|wanted| wanted == kind)
            && self.ids.as_ref().is_none_or(|ids| ids.contains(&id));
        Ok(match &self.folder {
            Some(folder) if is_wanted && kind == DeletedKind::Mail => {
                item.origin.as_ref().is_some_and(|origin| name::is_within(&origin.name, folder))
            }
            Some(wanted) if is_wanted && self.kind.is_some() => {
                collections.of(&item.item)?.is_some_and(|(id, name)| id == *wanted || name == *wanted)
            }
            Some(_) => false,
            None => is_wanted,
        })
    }

    /// Visits the matching items among `ids`, the oldest first.
    fn visit(
        &self,
        rows: &dyn Read,
        ids: RangeInclusive<MessageId>,
        mut visit: impl FnMut(MessageId, Retained) -> ControlFlow<()>,
    ) -> Result<(), ReadError> {
        let (mut collections, mut failed) = (Collections::new(rows, self.account), None);
        retained::visit(rows, self.account, *ids.start(), &mut |id, item| {
            if id > *ids.end() {
                return ControlFlow::Break(());
            }
            match self.matches(id, &item, &mut collections) {
                Ok(true) => visit(id, item),
                Ok(false) => ControlFlow::Continue(()),
                Err(error) => {
                    failed = Some(error);
                    ControlFlow::Break(())
                }
            }
        })?;
        failed.map_or(Ok(()), Err)
    }

    /// Visits the matching items of all pages, the oldest first.
    pub fn visit_all(
        &self,
        rows: &dyn Read,
        visit: impl FnMut(MessageId, Retained) -> ControlFlow<()>,
    ) -> Result<(), ReadError> {
        self.visit(rows, self.first..=LAST, visit)
    }

    /// As many items as one entry takes, the oldest first unless [`Self::newest_first`].
    pub fn page(&self, rows: &dyn Read) -> Result<Found, ReadError> {
        if self.is_newest_first {
            return self.newest(rows);
        }
        let mut found = Found { items: Vec::new(), next: None };
        self.visit(rows, self.start()..=LAST, |id, item| {
            if found.items.len() == RETAINED_PER_ENTRY_MAX {
                found.next = Some(id);
                return ControlFlow::Break(());
            }
            found.items.push((id, item));
            ControlFlow::Continue(())
        })?;
        Ok(found)
    }

    /// Rows are read only forwards, so it looks at ever longer times before the cursor until the page is full.
    fn newest(&self, rows: &dyn Read) -> Result<Found, ReadError> {
        let (last, mut window_ms) = (self.start(), 1_u64);
        loop {
            let first = first_id_at(last.millis().saturating_sub(window_ms)).max(self.first);
            let (mut items, mut next) = (VecDeque::new(), None);
            self.visit(rows, first..=last, |id, item| {
                items.push_front((id, item));
                if items.len() > RETAINED_PER_ENTRY_MAX {
                    next = items.pop_back().map(|(id, _)| id);
                }
                ControlFlow::Continue(())
            })?;
            if next.is_some() || first == self.first {
                return Ok(Found { items: items.into(), next });
            }
            window_ms = window_ms.saturating_mul(4);
        }
    }

    /// A page of messages, events or contacts, the latest first, and their number in all pages.
    pub fn latest(&self, rows: &dyn Read) -> Result<(Found, u64), ReadError> {
        let (mut items, mut next, mut count) = (VecDeque::new(), None, 0);
        self.visit_all(rows, |id, item| {
            if item.message().is_some() || is_resource(&item.item) {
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
