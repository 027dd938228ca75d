//! Finds the messages that a client retrieves, on a node that has them. Small ones are read at once, several together.

use bytes::Bytes;
use cluster::{Bodies, ReadView};
use mail_core::delegation::{Call, Target};
use mail_mailbox::{Mailboxes, on_blocking_thread, unread};
use model::mailbox::view;
use model::{AccountId, BodyHash, FolderId, GroupId, Uid, UidSet};
use protocols_base::store::StoreError;
use serde::{Deserialize, Serialize};
use std::io;

/// Reads messages until one cannot be read; the first must be there.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Retrieve {
    pub shard: GroupId,
    pub account: AccountId,
    pub folder: FolderId,
    /// Places in the maildrop with their UIDs, ascending.
    pub wanted: Vec<(usize, Uid)>,
}

/// What became of the first message.
#[derive(Serialize, Deserialize)]
pub(super) enum Found {
    Messages(Vec<(usize, Content)>),
    NoRow,
    NoBody,
}

#[derive(Serialize, Deserialize)]
pub(super) enum Content {
    Whole(Bytes),
    /// Hash and size of a body that has to be streamed.
    Large(BodyHash, u64),
}

impl Call for Retrieve {
    const KIND: &'static str = "pop3.retrieve";
    type Context = Mailboxes;
    type Answer = Found;

    async fn run(self, mailboxes: Mailboxes) -> Result<Found, StoreError> {
        let view = mailboxes.view(self.shard).await?;
        self.in_view(view, &mailboxes).await
    }
}

impl Retrieve {
    /// Tries the rows that are here first: what a UID names never changes, so rows that are behind are as good, and no
    /// leader is asked.
    pub async fn anywhere(self, mailboxes: Mailboxes) -> Result<Found, StoreError> {
        if let Ok(view) = mailboxes.proposer.cluster.read_stale(self.shard)
            && let found @ Found::Messages(_) = self.clone().in_view(view, &mailboxes).await?
        {
            return Ok(found);
        }
        let target = Target { shard: self.shard, account: self.account };
        mailboxes.delegator.call(target, self, &mailboxes).await
    }

    async fn in_view(self, view: ReadView, mailboxes: &Mailboxes) -> Result<Found, StoreError> {
        let (turn, bodies) = (mailboxes.turns.take(self.account).await, mailboxes.proposer.cluster.bodies());
        on_blocking_thread(move || {
            let _turn = turn;
            self.read(&view, &bodies)
        })
        .await
    }

    fn read(&self, view: &ReadView, bodies: &Bodies) -> Result<Found, StoreError> {
        let (uids, mut rows): (UidSet, _) = (self.wanted.iter().map(|(_, uid)| *uid).collect(), Vec::new());
        let looked = view::messages_of(view, self.account, self.folder, &uids, &mut |uid, row| {
            rows.push((uid, row.hash, row.size));
            Ok(())
        });
        looked.map_err(|error| unread(view, &error))?;
        let mut found = Vec::with_capacity(self.wanted.len());
        for &(index, uid) in &self.wanted {
            let opened = match rows.iter().find(|row| row.0 == uid) {
                Some(&(_, hash, size)) => content(bodies, hash, size),
                None if found.is_empty() => return Ok(Found::NoRow),
                None => continue,
            };
            match opened {
                Ok(content) => found.push((index, content)),
                Err(error) if found.is_empty() && error.kind() == io::ErrorKind::NotFound => return Ok(Found::NoBody),
                Err(error) if found.is_empty() => {
                    tracing::warn!(uid, %error, "failed to read a message body");
                    return Err(StoreError::Unavailable);
                }
                // The client is told when it asks for this one.
                Err(_) => break,
            }
        }
        Ok(Found::Messages(found))
    }
}

fn content(bodies: &Bodies, hash: BodyHash, size: u64) -> io::Result<Content> {
    let body = bodies.open_whole(&hash, size)?;
    Ok(body.into_memory().map_or(Content::Large(hash, size), |octets| Content::Whole(octets.into())))
}
