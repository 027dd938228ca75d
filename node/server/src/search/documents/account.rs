//! One turn of an account in the index of documents: removes deleted Emails, then extracts documents in the order in
//! which their Emails were created. An account that has more when its time is up queues again behind the others.

use super::parent::{self, Failure};
use super::{Outcome, child};
use crate::limits::documents::{ATTEMPTS_MAX, TURN, TURN_PER_LISTING};
use crate::limits::{INDEXED_EMAILS_AT_ONCE, INDEXED_EMAILS_LISTED};
use crate::search::account::oldest;
use crate::search::feeder::{Feeder, Trouble};
use documents::is_candidate;
use documents::limits::HEAD_BYTES;
use mail_core::optional::Step;
use mail_mailbox::files_of;
use model::mailbox::changes::{self, Since};
use model::mailbox::email::EmailId;
use model::mailbox::lookup::{self, Email};
use model::{AccountId, GroupId, ModSeq};
use protocols_base::mime::{Part, ReadAt, is_lost};
use search::{Field, Progress, Texts};
use std::io;
use std::ops::ControlFlow;
use std::time::Instant;

/// An Email's place in the order of extraction.
type Place = (ModSeq, EmailId);

/// Where an account's next turn continues. After a restart it begins at [`Progress::covered`].
#[derive(Clone, Copy)]
pub struct Cursor {
    place: Place,
    /// The files of that Email that are done.
    files: usize,
    /// Of its next file.
    interruptions: u32,
}

/// What has changed since an account's last turn.
struct Followed {
    state: ModSeq,
    /// Ascending; `None` if there were too many changes.
    created: Option<Vec<Place>>,
}

impl Feeder {
    /// See the module.
    pub(in crate::search) fn index_documents(
        &mut self,
        account: AccountId,
        shard: GroupId,
        before: Progress,
    ) -> Result<(), Trouble> {
        let Some(Followed { state, created }) = self.remove_destroyed(account, shard, before.state)? else {
            // Deletions were forgotten, or the replica was rolled back: it is indexed from the start.
            self.remove(account)?;
            self.shared.news.account(account, shard);
            return Ok(());
        };
        let started = Instant::now();
        let places = match created.filter(|_| before.covered == before.state) {
            Some(created) => created,
            None => {
                self.is_urgent = true;
                oldest(&self.rows(shard)?, account, before.covered + 1..=state)?
            }
        };
        self.count_waiting(account, &places);
        let end = Instant::now() + TURN.max(started.elapsed() * TURN_PER_LISTING);
        let result = match self.extract_emails(account, shard, &places, end) {
            // A failed writer has lost what was not committed, so no progress may follow it.
            Err(Trouble::Index(error)) => return Err(Trouble::Index(error)),
            result => result,
        };
        let covered = match (self.cursors.get(&account), places.last()) {
            // Others that the same change has created may follow.
            (Some(cursor), _) => cursor.place.0.saturating_sub(1).max(before.covered),
            (None, Some((created, _))) if places.len() >= INDEXED_EMAILS_LISTED => *created,
            (None, _) => state,
        };
        self.count_waiting(account, if covered < state { places.as_slice() } else { &[] });
        let progress = Progress { state, covered };
        if self.progress(account)? != Some(progress) || self.is_urgent {
            self.record(account, progress)?;
        }
        if result.is_ok() && covered < state {
            self.shared.news.account(account, shard);
        }
        result
    }

    /// Publishes how many of `places` the account's cursor has not passed.
    fn count_waiting(&self, account: AccountId, places: &[Place]) {
        let passed = self.cursors.get(&account).map_or(0, |left| places.partition_point(|place| *place < left.place));
        let mut waiting = self.shared.waiting.lock();
        if passed < places.len() {
            waiting.insert(account, (places.len() - passed) as u64);
        } else {
            waiting.remove(&account);
        }
    }

    /// `None` if the changes since `state` are not known.
    fn remove_destroyed(
        &mut self,
        account: AccountId,
        shard: GroupId,
        state: ModSeq,
    ) -> Result<Option<Followed>, Trouble> {
        let (mut since, mut are_many) = (Since::state(state), false);
        loop {
            self.check()?;
            let rows = self.rows(shard)?;
            let Some(changes) = changes::emails(&rows, account, &since, INDEXED_EMAILS_AT_ONCE)? else {
                return Ok(None);
            };
            for email in changes.destroyed {
                self.writer.remove(account, email)?;
            }
            since = changes.now;
            if changes.has_more {
                are_many = true;
                continue;
            }
            let mut created = Vec::new();
            for id in changes.created {
                created.extend(lookup::email(&rows, account, id)?.map(|email| (email.created, id)));
            }
            created.sort_unstable();
            return Ok(Some(Followed { state: since.state, created: (!are_many).then_some(created) }));
        }
    }

    /// Leaves a cursor for the account unless all `places` are done, whatever the result.
    fn extract_emails(
        &mut self,
        account: AccountId,
        shard: GroupId,
        places: &[Place],
        end: Instant,
    ) -> Result<(), Trouble> {
        let left = self.cursors.remove(&account);
        for &place in places.iter().filter(|place| left.is_none_or(|left| **place >= left.place)) {
            let begun = left.filter(|left| left.place == place);
            let mut cursor = begun.unwrap_or(Cursor { place, files: 0, interruptions: 0 });
            let flow = self.extract_email(account, shard, &mut cursor, end);
            if !matches!(flow, Ok(ControlFlow::Continue(()))) {
                self.cursors.insert(account, cursor);
                return flow.map(drop);
            }
        }
        Ok(())
    }

    /// Breaks if the turn has ended before its last file.
    fn extract_email(
        &mut self,
        account: AccountId,
        shard: GroupId,
        cursor: &mut Cursor,
        end: Instant,
    ) -> Result<ControlFlow<()>, Trouble> {
        self.check()?;
        if Instant::now() >= end {
            return Ok(ControlFlow::Break(()));
        }
        // One that is gone meanwhile is among the changes that follow.
        let email = lookup::email(&self.rows(shard)?, account, cursor.place.1)?;
        let Some(email) = email else { return Ok(ControlFlow::Continue(())) };
        let (bodies, done) = (self.cluster.bodies(), cursor.files);
        let (mut seen, mut flow) = (0, Ok(ControlFlow::Continue(())));
        let mut visit = |index: Option<u32>, part: &Part, content: &mut dyn ReadAt| -> io::Result<ControlFlow<()>> {
            seen += 1;
            // Each turn does at least one file, however long the message takes to read.
            if seen > done + 1 && Instant::now() >= end {
                flow = Ok(ControlFlow::Break(()));
            } else if seen > done {
                let text = self.extract_file(&email, cursor, part, content)?;
                flow = text.and_then(|text| self.add_text(account, cursor, index, &text)).map(ControlFlow::Continue);
            }
            Ok(*flow.as_ref().unwrap_or(&ControlFlow::Break(())))
        };
        match Step::Index.run(email.id, || files_of(&bodies, &email, &mut visit)) {
            Some(Err(error)) if !is_lost(&error) => Err(Trouble::Account(error.to_string())),
            // The index of messages reports a lost one.
            _ => flow,
        }
    }

    /// The text of a file. The outer error is that of reading the message.
    fn extract_file(
        &self,
        email: &Email,
        cursor: &mut Cursor,
        part: &Part,
        content: &mut dyn ReadAt,
    ) -> io::Result<Result<String, Trouble>> {
        let mut head = [0; HEAD_BYTES];
        let length = content.read_at(0, &mut head)?;
        if !is_candidate(&head[..length], &part.file_name().unwrap_or_default()) {
            return Ok(Ok(String::new()));
        }
        let defer = |reason: String| {
            Outcome::Deferred.record();
            Trouble::Extraction(reason)
        };
        let is_last = cursor.interruptions + 1 >= ATTEMPTS_MAX;
        let (outcome, text) = match parent::attempt(&child::command, content, is_last, &|| self.shared.news.is_over()) {
            Ok(extracted) => extracted,
            Err(Failure::Unreadable(error)) => return Err(error),
            Err(Failure::Stopping) => return Ok(Err(Trouble::Over)),
            Err(Failure::NotStarted(error)) => return Ok(Err(defer(format!("cannot start text extraction: {error}")))),
            Err(Failure::Interrupted) => {
                cursor.interruptions += 1;
                return Ok(Err(defer("text extraction was interrupted".to_owned())));
            }
            Err(Failure::Broken) => {
                cursor.interruptions = 0;
                return Ok(Err(defer("text extraction crashes, hangs or is killed for every document".to_owned())));
            }
        };
        outcome.record();
        if !matches!(outcome, Outcome::Extracted | Outcome::Unsupported) {
            tracing::debug!(id = %email.id, result = outcome.name(), "a document is not fully searchable");
        }
        Ok(Ok(text))
    }

    /// Indexes the text of the file at the cursor, and advances it.
    fn add_text(
        &mut self,
        account: AccountId,
        cursor: &mut Cursor,
        part: Option<u32>,
        text: &str,
    ) -> Result<(), Trouble> {
        let email = cursor.place.1;
        if cursor.files == 0 {
            // What was committed of it before a restart.
            self.writer.remove(account, email)?;
        }
        if !text.is_empty() {
            let mut texts = Texts::default();
            texts.add(Field::Body, text);
            self.writer.add_part(account, email, part, &texts)?;
        }
        (cursor.files, cursor.interruptions, self.is_urgent) = (cursor.files + 1, 0, true);
        Ok(())
    }
}
