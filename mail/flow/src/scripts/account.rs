//! The Sieve scripts of one account, as ManageSieve sessions read and change them.

use super::edits::{Edit, Kept};
use cluster::runtime::blocking;
use mail_core::accounts::Account;
use mail_core::delegation::{Kinds, Query};
use mail_core::ids;
use mail_mailbox::Mailboxes;
use model::mailbox::MailboxCommand;
use model::mailbox::object::ObjectResult;
use model::{AccountId, Read, ReadError, Reply, hex};
use protocols_base::store::StoreError;
use protocols_imap::managesieve::{Script, ScriptError, Scripts};
use protocols_jmap::limits::jmap::TRIES_MAX;
use protocols_sieve::compile_new;
use serde::{Deserialize, Serialize};

/// See the module.
pub struct AccountScripts {
    mailboxes: Mailboxes,
    owner: Account,
}

impl AccountScripts {
    /// Those of this account.
    pub fn new(mailboxes: Mailboxes, owner: Account) -> AccountScripts {
        AccountScripts { mailboxes, owner }
    }

    async fn kept(&self) -> Result<Kept, ScriptError> {
        let account = self.owner.id;
        self.mailboxes.delegator.query(&self.owner, ReadKept { account }).await.map_err(refused)
    }

    /// Carries out a change, again in the new state when another session made one meanwhile.
    async fn change(&self, edit: Edit) -> Result<(), ScriptError> {
        let id = hex::encode(&ids::random::<10>());
        for _ in 0..TRIES_MAX {
            let changes = self.kept().await?.plan(&edit, id.as_bytes())?;
            if changes.changes.is_empty() {
                return Ok(());
            }
            let command = MailboxCommand::Objects { account: self.owner.id, changes };
            match self.mailboxes.change(&self.owner, command).await {
                Ok(Reply::Objects { results, .. }) => return results.into_iter().try_for_each(done),
                Ok(_) => return Err(ScriptError::Unavailable),
                Err(StoreError::Stale) => {}
                Err(error) => return Err(refused(error)),
            }
        }
        Err(ScriptError::Unavailable)
    }
}

impl Scripts for AccountScripts {
    async fn list(&self) -> Result<Vec<Script>, ScriptError> {
        let scripts = self.kept().await?.scripts.into_iter();
        let mut list: Vec<Script> =
            scripts.map(|(_, script)| Script { name: script.name, is_active: script.is_active }).collect();
        list.sort_by(|one, two| one.name.cmp(&two.name));
        Ok(list)
    }

    async fn get(&self, name: &str) -> Result<Vec<u8>, ScriptError> {
        let kept = self.kept().await?;
        kept.find(name).map(|(_, script)| script.text.clone().into_bytes()).ok_or(ScriptError::NonExistent)
    }

    async fn has_space(&self, name: &str, _size_bytes: u64) -> Result<(), ScriptError> {
        self.kept().await?.has_place(name)
    }

    async fn put(&self, name: &str, text: Vec<u8>) -> Result<(), ScriptError> {
        let text = String::from_utf8(text).map_err(|error| ScriptError::Invalid(error.to_string()))?;
        self.change(Edit::Put { name: name.to_owned(), text }).await
    }

    async fn activate(&self, name: Option<&str>) -> Result<(), ScriptError> {
        self.change(Edit::Activate(name.map(str::to_owned))).await
    }

    async fn rename(&self, from: &str, to: &str) -> Result<(), ScriptError> {
        self.change(Edit::Rename { from: from.to_owned(), to: to.to_owned() }).await
    }

    async fn delete(&self, name: &str) -> Result<(), ScriptError> {
        self.change(Edit::Delete(name.to_owned())).await
    }

    async fn check(&self, text: &[u8]) -> Result<String, ScriptError> {
        let (text, redirects_max) = (text.to_vec(), self.mailboxes.redirects_max());
        // A large script takes some milliseconds.
        match blocking(move || compile_new(&text, redirects_max).map(|script| script.warnings())).await {
            Ok(Ok(warnings)) => Ok(warnings.join("\r\n")),
            Ok(Err(errors)) => {
                let errors: Vec<String> = errors.iter().map(ToString::to_string).collect();
                Err(ScriptError::Invalid(errors.join("\r\n")))
            }
            Err(_) => Err(ScriptError::Unavailable),
        }
    }
}

#[derive(Serialize, Deserialize)]
struct ReadKept {
    account: AccountId,
}

impl Query for ReadKept {
    const KIND: &'static str = "scripts.kept";
    type Answer = Kept;

    fn read(self, from: &dyn Read) -> Result<Self::Answer, ReadError> {
        Kept::read(from, self.account)
    }
}

pub fn add_kinds(kinds: &mut Kinds) {
    kinds.query::<ReadKept>();
}

fn done(result: ObjectResult) -> Result<(), ScriptError> {
    match result {
        ObjectResult::Done => Ok(()),
        ObjectResult::TooLarge => Err(ScriptError::TooLarge),
        ObjectResult::OverQuota | ObjectResult::RateLimited => Err(ScriptError::TooMany),
        _ => Err(ScriptError::Unavailable),
    }
}

fn refused(error: StoreError) -> ScriptError {
    match error {
        StoreError::Exceeded(limit) => ScriptError::Invalid(limit.to_string()),
        StoreError::Limit => ScriptError::TooLarge,
        StoreError::Unknown => ScriptError::Unknown,
        _ => ScriptError::Unavailable,
    }
}
