//! The listings of a transfer, as work for a node that has the account's shard.

use super::{calendars, history, personal, rows};
use mail_api::admin::TransferReply;
use mail_core::delegation::Query;
use model::{AccountId, FolderId, Read, ReadError};
use serde::{Deserialize, Serialize};

#[derive(Serialize, Deserialize)]
pub(super) struct Listing(pub AccountId, pub Of);

#[derive(Serialize, Deserialize)]
pub(super) enum Of {
    Folders,
    Messages { folder: FolderId, after: u32 },
    Contacts { book: Option<String>, after: Option<Vec<u8>> },
    FirstFolders { after: Option<Vec<u8>> },
    Events { calendar: String, after: Option<String> },
    History { number: u32 },
}

impl Query for Listing {
    const KIND: &'static str = "transfer.list";
    type Answer = TransferReply;

    fn read(self, from: &dyn Read) -> Result<TransferReply, ReadError> {
        let Listing(account, of) = self;
        match of {
            Of::Folders => rows::folders(from, account).map(TransferReply::Folders),
            Of::Messages { folder, after } => rows::messages(from, account, folder, after),
            Of::Contacts { book, after } => personal::contacts(from, account, book.as_deref(), after),
            Of::Events { calendar, after } => calendars::events(from, account, &calendar, after.as_deref()),
            Of::FirstFolders { after } => rows::first_folders(from, account, after.as_deref()),
            Of::History { number } => history::read(from, account, number).map(TransferReply::History),
        }
    }
}
