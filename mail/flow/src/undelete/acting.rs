//! Finds the retained objects of a removed account that would act on new mail again, for a dry run.

use super::filter::Filter;
use super::{DeletedMail, has_active_script, is_active};
use bytes::Bytes;
use futures::future::BoxFuture;
use mail_api::undelete::Selection;
use mail_core::delegation::Query;
use model::mailbox::journal::Kind;
use model::mailbox::retained::Item;
use model::{AccountId, Read, ReadError};
use protocols_base::store::StoreError;
use serde::{Deserialize, Serialize};
use std::ops::ControlFlow;

/// A Sieve script or a vacation response.
#[derive(Serialize, Deserialize)]
pub struct ActingObject {
    /// Which of the two.
    pub kind: Kind,
    /// Its id.
    pub id: Vec<u8>,
    /// Its stored value.
    pub value: Bytes,
}

impl ActingObject {
    /// `None` for another kind.
    pub fn new(kind: Kind, id: Vec<u8>, value: Bytes) -> Option<ActingObject> {
        matches!(kind, Kind::SIEVE_SCRIPT | Kind::VACATION).then_some(ActingObject { kind, id, value })
    }
}

#[derive(Serialize, Deserialize)]
pub(super) struct FindActing {
    filter: Filter,
    into: AccountId,
}

impl Query for FindActing {
    const KIND: &'static str = "undelete.acting";
    type Answer = Vec<ActingObject>;

    fn read(self, rows: &dyn Read) -> Result<Self::Answer, ReadError> {
        let mut found = Vec::new();
        self.filter.visit_all(rows, |_, retained| {
            if let Item::Object { kind, id, value } = retained.item {
                found.extend(ActingObject::new(kind, id, value));
            }
            ControlFlow::Continue(())
        })?;

        if has_active_script(rows, self.into)? {
            found.retain(|object| object.kind != Kind::SIEVE_SCRIPT || !is_active(&object.value));
        }
        Ok(found)
    }
}

impl DeletedMail {
    /// Those that a restore of all pages of the selection would give to the same person's account `into`.
    pub fn acting<'a>(
        &'a self,
        selection: &'a Selection,
        into: AccountId,
    ) -> BoxFuture<'a, Result<Vec<ActingObject>, StoreError>> {
        Box::pin(async move {
            let filter = self.to_restore(selection)?;
            while !self.settle().await? {}
            self.query(FindActing { filter, into }).await
        })
    }
}
