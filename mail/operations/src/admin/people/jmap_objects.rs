//! Reads and edits JMAP objects that the account's owner may be editing too: identities and the vacation reply.

use crate::admin::Admin;
use crate::admin::errors::interrupted;
use mail_api::admin::AdminError;
use mail_core::accounts::Account;
use model::mailbox::journal::Kind;
use model::mailbox::object::{self, ObjectAction, ObjectChange, ObjectRow};
use protocols_base::store::StoreError;
use protocols_jmap::limits::jmap::TRIES_MAX;
use serde_json::{Map, Value};

/// The stored properties. JMAP supplies defaults for those that are missing.
pub(in crate::admin) type Properties = Map<String, Value>;

/// One object of an account.
pub(in crate::admin) struct Object<'a> {
    pub admin: &'a Admin,
    pub owner: Account,
    pub kind: Kind,
    pub id: &'static str,
}

impl Object<'_> {
    pub async fn get(&self) -> Result<Properties, AdminError> {
        Ok(properties(self.row().await?.as_ref()))
    }

    /// Always writes, so that clients see a new state.
    pub async fn edit(&self, edit: impl Fn(&mut Properties)) -> Result<Properties, AdminError> {
        let mailboxes = &self.admin.services.mailboxes;
        mailboxes.know(&self.owner).await.map_err(interrupted)?;
        for _ in 0..TRIES_MAX {
            let row = self.row().await?;
            let mut edited = properties(row.as_ref());
            edit(&mut edited);
            let value = Value::Object(edited.clone()).to_string().into();
            let action = match row {
                Some(row) => ObjectAction::Update { value, unchanged_since: Some(row.changed) },
                None => ObjectAction::Create(value),
            };
            let changes = vec![ObjectChange { id: self.id.into(), action }];
            if mailboxes.change_objects(&self.owner, self.kind, changes).await.map_err(interrupted)? {
                return Ok(edited);
            }
        }
        Err(interrupted(StoreError::Stale))
    }

    async fn row(&self) -> Result<Option<ObjectRow>, AdminError> {
        let (account, kind, id) = (self.owner.id, self.kind, self.id.as_bytes());
        let mailboxes = &self.admin.services.mailboxes;
        mailboxes.read(self.owner.shard, move |rows| object::object(rows, account, kind, id)).await.map_err(interrupted)
    }
}

fn properties(row: Option<&ObjectRow>) -> Properties {
    row.and_then(|row| serde_json::from_slice(&row.value).ok()).unwrap_or_default()
}
