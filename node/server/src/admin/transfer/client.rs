//! The command line's side of a transfer. Blocking. Messages are sent without waiting for replies, which come when it settles.

use super::super::client::{Client, ClientError};
use super::super::{AdminError, frame};
use super::{END, GIVEN_UP};
use crate::limits::{CLI_CHANGE_PATIENCE, TRANSFER_PIECE_BYTES_MAX};
use mail_api::admin::{
    CollectionKind, FirstFoldersChunk, FolderItem, ImportFact, Labels, MessageItem, ResourceItem, TransferReply,
    TransferRequest, command,
};
use protocols_dav::import::Item;
use std::io::{self, BufReader, BufWriter, Read, Write};
use std::os::unix::net::UnixStream;
use std::path::Path;

/// A connection that copies mail of one mailbox.
pub struct TransferClient {
    from: BufReader<UnixStream>,
    to: BufWriter<UnixStream>,
    /// The reply to [`TransferRequest::Import`].
    begun: TransferReply,
}

impl TransferClient {
    /// Opens a mailbox on the node of a data directory.
    ///
    /// # Errors
    /// When no node runs there, or it knows no such account.
    pub fn open(data: &Path, address: &str) -> Result<TransferClient, ClientError> {
        let mut client = Client::connect(data)?;
        client.call(command::Transfer { address: address.to_owned() })?;
        let stream = client.into_stream();
        stream.set_read_timeout(Some(CLI_CHANGE_PATIENCE))?;
        stream.set_write_timeout(Some(CLI_CHANGE_PATIENCE))?;
        let to = BufWriter::with_capacity(TRANSFER_PIECE_BYTES_MAX, stream.try_clone()?);
        Ok(TransferClient {
            from: BufReader::with_capacity(TRANSFER_PIECE_BYTES_MAX, stream),
            to,
            begun: TransferReply::Done,
        })
    }

    /// As [`Self::open`], and keeps imports on other nodes out until it is dropped.
    ///
    /// # Errors
    /// Also a refusal while one of those runs.
    pub fn open_for_import(data: &Path, address: &str) -> Result<TransferClient, ClientError> {
        let mut client = TransferClient::open(data, address)?;
        client.begun = client.call(&TransferRequest::Import)?;
        Ok(client)
    }

    /// The next chunk of the import's record of first folders.
    ///
    /// # Errors
    /// As [`Self::call`].
    pub fn first_folders(&mut self, after: Option<Vec<u8>>) -> Result<Option<FirstFoldersChunk>, ClientError> {
        match self.call(&TransferRequest::FirstFolders { after })? {
            TransferReply::FirstFolders(chunk) => Ok(chunk),
            _ => Err(ClientError::unexpected()),
        }
    }

    /// Whether the account keeps a history of imports.
    pub fn has_history(&self) -> bool {
        self.begun == TransferReply::LeasedWithHistory
    }

    /// A chunk of that history.
    ///
    /// # Errors
    /// As [`Self::call`].
    pub fn history(&mut self, number: u32) -> Result<Vec<ImportFact>, ClientError> {
        match self.call(&TransferRequest::History { number })? {
            TransferReply::History(chunk) => Ok(chunk),
            _ => Err(ClientError::unexpected()),
        }
    }

    /// One request that has a reply.
    ///
    /// # Errors
    /// What the node refuses, or that it does not answer.
    pub fn call(&mut self, request: &TransferRequest) -> Result<TransferReply, ClientError> {
        self.begin(request)?;
        self.reply()
    }

    /// Adds events or cards to the collection with this id.
    ///
    /// # Errors
    /// As [`Self::call`].
    pub fn store(&mut self, kind: CollectionKind, id: &str, items: &[Item]) -> Result<TransferReply, ClientError> {
        let announced = items.iter().map(|item| ResourceItem { name: item.name.clone(), size: item.bytes.len() });
        self.begin(&TransferRequest::Store { kind, collection: id.to_owned(), items: announced.collect() })?;
        items.iter().try_for_each(|item| self.to.write_all(&item.bytes))?;
        self.reply()
    }

    fn reply(&mut self) -> Result<TransferReply, ClientError> {
        self.to.flush()?;
        let result: Result<TransferReply, AdminError> = frame::read_blocking(&mut self.from)?;
        Ok(result?)
    }

    /// The folders of the mailbox, by name.
    ///
    /// # Errors
    /// As [`Self::call`].
    pub fn folders(&mut self) -> Result<Vec<FolderItem>, ClientError> {
        match self.call(&TransferRequest::Folders)? {
            TransferReply::Folders(folders) => Ok(folders),
            _ => Err(ClientError::unexpected()),
        }
    }

    /// Hands over all messages of a folder by UID, each with its labels.
    ///
    /// # Errors
    /// As [`Self::call`].
    pub fn messages(&mut self, folder: u64, mut each: impl FnMut(MessageItem, Labels)) -> Result<(), ClientError> {
        let mut after = Some(0);
        while let Some(from) = after {
            let reply = self.call(&TransferRequest::Messages { folder, after: from })?;
            let TransferReply::Messages { items, keywords, next } = reply else {
                return Err(ClientError::unexpected());
            };
            for item in items {
                let labels = labels(item.flags, &keywords);
                each(item, labels);
            }
            after = next;
        }
        Ok(())
    }

    /// Begins to send a message by its [`TransferRequest::Append`].
    ///
    /// # Errors
    /// When the node does not take it.
    pub fn begin(&mut self, append: &TransferRequest) -> Result<(), ClientError> {
        Ok(self.to.write_all(&frame::encode(append)?)?)
    }

    /// Sends the next bytes of the message.
    ///
    /// # Errors
    /// As [`Self::begin`].
    pub fn send(&mut self, bytes: &[u8]) -> Result<(), ClientError> {
        for piece in bytes.chunks(TRANSFER_PIECE_BYTES_MAX) {
            self.to.write_all(&(piece.len() as u32).to_be_bytes())?;
            self.to.write_all(piece)?;
        }
        Ok(())
    }

    /// The message is complete, or given up.
    ///
    /// # Errors
    /// As [`Self::begin`].
    pub fn end(&mut self, is_kept: bool) -> Result<(), ClientError> {
        let end = if is_kept { END } else { GIVEN_UP };
        Ok(self.to.write_all(&end.to_be_bytes())?)
    }

    /// Waits for the messages that were sent: how many of the first ones are stored, and why the others are not.
    ///
    /// # Errors
    /// As [`Self::call`]. Any of them may then be stored.
    pub fn settle(&mut self) -> Result<(u64, Option<AdminError>), ClientError> {
        match self.call(&TransferRequest::Settle)? {
            TransferReply::Settled(stored) => Ok((stored, None)),
            TransferReply::SettledInPart { stored, error } => Ok((stored, Some(error))),
            _ => Err(ClientError::unexpected()),
        }
    }

    /// Reads a message into a writer.
    ///
    /// # Errors
    /// Outer ones are the node's, and may follow some of the bytes. Inner ones are the writer's.
    pub fn read(&mut self, item: &MessageItem, into: &mut dyn Write) -> Result<io::Result<()>, ClientError> {
        self.call(&TransferRequest::Read { hash: item.hash.clone(), size: item.size })?;
        let mut written = Ok(());
        while let Some(piece) = self.piece()? {
            if written.is_ok() {
                written = into.write_all(&piece);
            }
        }
        Ok(written)
    }

    fn piece(&mut self) -> Result<Option<Vec<u8>>, ClientError> {
        let mut length = [0; 4];
        self.from.read_exact(&mut length)?;
        match u32::from_be_bytes(length) {
            END => Ok(None),
            GIVEN_UP => {
                let reason: Result<TransferReply, AdminError> = frame::read_blocking(&mut self.from)?;
                Err(reason.err().map_or_else(ClientError::unexpected, ClientError::Node))
            }
            length if length as usize > TRANSFER_PIECE_BYTES_MAX => Err(ClientError::unexpected()),
            length => {
                let mut piece = vec![0; length as usize];
                self.from.read_exact(&mut piece)?;
                Ok(Some(piece))
            }
        }
    }
}

/// The labels of a message by the bits of its flags.
fn labels(flags: u128, names: &[String]) -> Labels {
    let has = |(at, name): (usize, &String)| (flags >> 8 >> at & 1 == 1).then(|| name.clone());
    Labels { flags: (flags & 0x1f) as u8, keywords: names.iter().enumerate().filter_map(has).collect() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bits_have_the_names_of_the_folder() {
        let names = ["$Work".to_owned(), "later".to_owned()];
        let found = labels(1 << 9 | 0b101, &names);
        assert_eq!(found, Labels { flags: 5, keywords: vec!["later".to_owned()] });
    }
}
