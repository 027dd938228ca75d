//! What an account gets of a removed one that may have been another person's: nothing that acts on its own mail.

use super::DeletedMail;
use super::filter::Found;
use crate::scripts::stored;
use bytes::Bytes;
use mail_core::accounts::Account;
use model::Reply;
use model::mailbox::MailboxCommand;
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges, ObjectResult};
use model::mailbox::retained::Item;
use protocols_base::store::StoreError;
use protocols_jmap::limits::jmap::SIEVE_SCRIPTS_MAX;
use serde_json::{Map, Value};
use std::collections::BTreeSet;

/// Says that scripts have come, and what to do about them.
pub const SCRIPTS_ARE_INACTIVE: &str = "the Sieve scripts are inactive, since the account may be another person's; \
    its user can activate one by ManageSieve or JMAP; see: mailnode sieve list";

/// The value with which an object comes to another person, if it does. A kind that is not named here does not.
pub fn for_other_person(kind: Kind, value: &Bytes) -> Option<Bytes> {
    match kind {
        Kind::ADDRESS_BOOK | Kind::CONTACT_CARD | Kind::CALENDAR | Kind::FIRST_FOLDERS => Some(value.clone()),
        // "Never" is 0 days. A limit would also remove the other person's mail.
        Kind::RETENTION => value.iter().all(|byte| *byte == 0).then(|| value.clone()),
        Kind::SIEVE_SCRIPT => {
            let mut script: Map<String, Value> = serde_json::from_slice(value).ok()?;
            script.insert("isActive".to_owned(), false.into());
            Some(Value::Object(script).to_string().into())
        }
        _ => None,
    }
}

/// Says that `what` has not come to another person.
pub fn left_out(what: &str) -> String {
    format!("left out, since the account may be another person's: {what}")
}

impl DeletedMail {
    /// Takes out of a page what must not come as it is, adds its scripts, and returns notes. The rest stays retained.
    pub(super) async fn sift(&self, found: &mut Found, into: &Account) -> Result<Vec<String>, StoreError> {
        let mut notes = BTreeSet::new();
        for (id, retained) in std::mem::take(&mut found.items) {
            let Item::Object { kind, id: object, value } = &retained.item else {
                found.items.push((id, retained));
                continue;
            };
            match for_other_person(*kind, value) {
                Some(value) if *kind == Kind::SIEVE_SCRIPT => {
                    if self.add_script(into, object.clone(), value).await? {
                        let purge = MailboxCommand::PurgeRetained { account: self.account, ids: vec![id] };
                        self.proposer.propose(self.shard, purge).await?;
                        notes.insert(SCRIPTS_ARE_INACTIVE.to_owned());
                    } else {
                        notes.insert("left out: Sieve scripts whose names are taken, or that do not fit".to_owned());
                    }
                }
                Some(_) => found.items.push((id, retained)),
                None => {
                    let plural = Kind::content().find(|(known, _)| known == kind).map(|(_, plural)| plural);
                    notes.insert(left_out(plural.unwrap_or("the expiry of folders")));
                }
            }
        }
        Ok(notes.into_iter().collect())
    }

    /// Returns whether the account had room for the script and its name.
    async fn add_script(&self, into: &Account, id: Vec<u8>, value: Bytes) -> Result<bool, StoreError> {
        let account = into.id;
        let present = self.read(move |rows| stored::scripts(rows, account)).await?;
        let new: Value = serde_json::from_slice(&value).unwrap_or_default();
        let name = new.get("name").and_then(Value::as_str);
        if present.len() >= SIEVE_SCRIPTS_MAX || present.iter().any(|(_, script)| Some(script.name.as_str()) == name) {
            return Ok(false);
        }
        let changes = vec![ObjectChange { id, action: ObjectAction::Create(value) }];
        let changes = ObjectChanges { kind: Kind::SIEVE_SCRIPT, if_in_state: None, changes };
        let command = MailboxCommand::Objects { account, changes };
        let reply = self.proposer.carry_out(into, self.proposer.operation(), command).await?;
        Ok(matches!(reply, Reply::Objects { results, .. } if results == [ObjectResult::Done]))
    }
}
