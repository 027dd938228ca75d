//! Streams an account's contacts as vCard text, some cards at a time, so that pictures do not fill the memory.

use crate::accounts::Account;
use crate::delegation::{Out, Work};
use crate::mailbox::Mailboxes;
use protocols::imap::store::StoreError;
use protocols::jmap::contacts::export::{self, Part};
use serde::{Deserialize, Serialize};

/// See the module.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct ExportContacts {
    pub owner: Account,
    pub is_version_4: bool,
    /// The id of the last card that the client has.
    pub after: Option<Vec<u8>>,
}

impl Work for ExportContacts {
    const KIND: &'static str = "jmap.export-contacts";
    type Context = Mailboxes;
    type Answer = Part;

    fn advance(&mut self, answer: &Part) {
        self.after = Some(answer.last.clone());
    }

    async fn run(self, mailboxes: Mailboxes, out: Out<Part>) -> Result<(), StoreError> {
        let ExportContacts { owner: Account { id, shard, .. }, is_version_4, mut after } = self;
        loop {
            let read = mailboxes.read(shard, move |rows| export::part(rows, id, after.as_deref(), is_version_4));
            let Some(part) = read.await? else { return Ok(()) };
            after = Some(part.last.clone());
            out.send(part).await;
        }
    }
}
