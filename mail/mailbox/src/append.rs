//! APPEND: new messages on their way from a session to the log, until the command that adds them all.

use crate::limits::{APPEND_INLINE_BYTES_MAX, APPEND_KEYWORD_BYTES_MAX, FILES_PER_ENTRY};
use cluster::{Cluster, Push};
use mail_core::body::{BodyWriter, Pieces};
use model::limits::INLINE_BODY_BYTES_MAX;
use model::mailbox::NewMessage;
use model::{FolderId, GroupId};
use protocols_base::store::StoreError;
use protocols_imap::store::FlagNames;
use std::io;

/// Messages of one APPEND or MULTIAPPEND until its commit.
pub struct Appends {
    cluster: Cluster,
    pieces: Pieces,
    shard: GroupId,
    folder: FolderId,
    current: Option<Arriving>,
    complete: Vec<NewMessage>,
    inline_bytes: u64,
    keyword_bytes: usize,
    failed: Option<StoreError>,
}

struct Arriving {
    flags: FlagNames,
    internal_date: Option<i64>,
    body: BodyWriter,
}

impl Appends {
    /// Nothing appended yet to `folder`, which lives in `shard`.
    pub fn new(cluster: Cluster, pieces: Pieces, shard: GroupId, folder: FolderId) -> Self {
        Appends {
            cluster,
            pieces,
            shard,
            folder,
            current: None,
            complete: Vec::new(),
            inline_bytes: 0,
            keyword_bytes: 0,
            failed: None,
        }
    }

    /// Where the messages go: the folder that had the name when the command began, whatever it is called by now, unless the entry
    /// looks the name up ([`super::parts::append_by_name`]).
    pub fn folder(&self) -> FolderId {
        self.folder
    }

    /// Begins a message.
    pub fn start(&mut self, flags: FlagNames, internal_date: Option<i64>) {
        let body = BodyWriter::new(&self.cluster.bodies(), &self.pieces);
        self.current = Some(Arriving { flags, internal_date, body });
    }

    /// Takes bytes of the message begun. Waits while they are written, which holds the client back.
    pub async fn chunk(&mut self, bytes: &[u8]) {
        let Some(arriving) = self.current.as_mut() else { return };
        if let Err(error) = arriving.body.write(bytes, || self.cluster.push(self.shard)).await {
            self.fail(&error);
        }
    }

    /// The message begun is complete.
    pub async fn end(&mut self) {
        let Some(Arriving { flags, internal_date, body }) = self.current.take() else { return };
        self.keyword_bytes += flags.keywords.iter().map(|name| size_of::<String>() + name.len()).sum::<usize>();
        if self.keyword_bytes > APPEND_KEYWORD_BYTES_MAX {
            self.failed.get_or_insert(StoreError::Limit);
        }
        if self.failed.is_some() {
            return;
        }
        let push = || self.cluster.push(self.shard);
        let fits_in_entry = self.inline_bytes + body.size() <= APPEND_INLINE_BYTES_MAX;
        let finished = match (fits_in_entry, body.size() <= INLINE_BODY_BYTES_MAX as u64) {
            (true, _) => body.finish(push).await,
            // Replicas fetch the small bodies of an entry in one request; a push takes a round trip for each.
            (false, true) => body.finish_as_file(|| std::future::ready(Push::empty())).await,
            (false, false) => body.finish_as_file(push).await,
        };
        match finished {
            Ok(body) => {
                self.inline_bytes += body.inline.as_ref().map_or(0, |bytes| bytes.len() as u64);
                let (flags, keywords) = (flags.system, flags.keywords);
                self.complete.push(NewMessage { body, flags, keywords, internal_date, internal_zone: 0 });
            }
            Err(error) => self.fail(&error),
        }
    }

    /// Gives up the message begun and keeps those before it.
    pub fn discard(&mut self) {
        self.current = None;
    }

    /// Whether a message was dropped, and all after it. [`Self::take`] says why.
    pub fn has_failed(&self) -> bool {
        self.failed.is_some()
    }

    /// How many messages are complete.
    pub fn count(&self) -> usize {
        self.complete.len()
    }

    /// Whether another message might make the entry larger than one that others on the shard do not notice.
    pub fn is_full(&self) -> bool {
        let has_no_room = self.inline_bytes + INLINE_BODY_BYTES_MAX as u64 > APPEND_INLINE_BYTES_MAX;
        self.complete.len() >= FILES_PER_ENTRY || has_no_room
    }

    /// Everything complete, for one command; empties this.
    ///
    /// # Errors
    /// When the bytes of one of them could not be kept.
    pub fn take(&mut self) -> Result<Vec<NewMessage>, StoreError> {
        let failed = self.failed.take();
        let complete = std::mem::take(&mut self.complete);
        self.abort();
        failed.map_or(Ok(complete), Err)
    }

    /// Forgets everything since the last commit.
    pub fn abort(&mut self) {
        self.current = None;
        self.complete = Vec::new();
        (self.inline_bytes, self.keyword_bytes) = (0, 0);
        self.failed = None;
    }

    /// The rest of the message is passed over; the commit tells the client.
    fn fail(&mut self, error: &io::Error) {
        tracing::error!(%error, "failed to stage an appended message");
        self.current = None;
        self.failed = Some(StoreError::Unavailable);
    }
}
