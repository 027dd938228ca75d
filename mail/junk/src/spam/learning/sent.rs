//! Records the recipients of stored sent mail as correspondents. Parses only the beginning of each message.

use super::{LearnError, newest};
use crate::limits::spam::learning::{
    BATCH_MAX, HEAD_BYTES_MAX, SENT_BYTES_MAX, SENT_MESSAGES_MAX, SENT_RECIPIENTS_MAX,
};
use crate::spam::sender::normalised;
use crate::spam::{Learner, address_hash};
use cluster::runtime::blocking;
use mail_core::automatic::is_automatic;
use mail_core::body::beginning;
use mail_core::delegation::Call;
use mail_mailbox::on_blocking_thread;
use model::directory::spam::{AddressHash, is_correspondent};
use model::limits::{SENDER_BUCKETS, SENDERS_PER_BUCKET_MAX};
use model::mailbox::view::FolderView;
use model::{AccountId, BodyHash, Flags, Read, ReadError};
use protocols_base::mime::{addresses, fields};
use protocols_base::store::StoreError;
use protocols_smtp::received::{RECIPIENT_FIELDS, is_from_owner};
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// The hashes and sizes of the newest messages in these folders, the newest first.
pub(super) fn newest_sent(
    from: &dyn Read,
    account: AccountId,
    folders: &[FolderView],
) -> Result<Vec<(BodyHash, u64)>, ReadError> {
    let mut rows = Vec::new();
    for folder in folders {
        let found = newest(from, account, folder, SENT_MESSAGES_MAX, i64::MIN)?.into_iter();
        rows.extend(found.filter(|(_, flags)| !flags.intersects(Flags::DRAFT | Flags::DELETED)).map(|(row, _)| row));
        rows.sort_by_key(|row| Reverse(row.internal_date));
        rows.truncate(SENT_MESSAGES_MAX);
    }
    let mut bytes = 0;
    rows.retain(|row| {
        bytes += row.size;
        bytes <= SENT_BYTES_MAX
    });
    Ok(rows.into_iter().map(|row| (row.hash, row.size)).collect())
}

#[derive(Serialize, Deserialize)]
pub(super) struct ReadRecipients {
    account: AccountId,
    bodies: Vec<(BodyHash, u64)>,
}

impl Call for ReadRecipients {
    const KIND: &'static str = "spam.recipients";
    type Context = Learner;
    type Answer = Vec<AddressHash>;

    async fn run(self, learner: Learner) -> Result<Self::Answer, StoreError> {
        let ReadRecipients { account, bodies } = self;
        let read = move || Vec::from_iter(bodies.into_iter().flat_map(|body| learner.read_recipients(account, body)));
        on_blocking_thread(move || Ok(read())).await
    }
}

impl Learner {
    /// Takes messages with the newest first. Returns how many correspondents are new.
    pub(super) async fn learn_sent(&self, account: AccountId, sent: &[(BodyHash, u64)]) -> Result<u64, LearnError> {
        let mut latest = Latest::default();
        for batch in sent.chunks(BATCH_MAX) {
            let read = self.near_mail_of(account, ReadRecipients { account, bodies: batch.to_vec() }).await?;
            read.into_iter().for_each(|address| latest.add(address));
        }
        let directory = self.node.directory.clone();
        let changes = blocking(move || directory.with_rows(|rows| latest.changes(rows, account))).await?;
        let (new, addresses) = changes.map_err(|_| LearnError::Unavailable)?;
        self.samples.add_correspondents(account, addresses).await?;
        Ok(new)
    }

    /// Blocks.
    fn read_recipients(&self, account: AccountId, (hash, size): (BodyHash, u64)) -> Vec<AddressHash> {
        match self.node.cluster.bodies().open_whole(&hash, size).and_then(|body| beginning(&body, HEAD_BYTES_MAX)) {
            Ok(head) => {
                let found = recipients(&head, |address| self.leads_only_to(address, account));
                found.iter().map(|address| address_hash(address)).collect()
            }
            Err(error) => {
                tracing::info!(%error, hash = hash.to_hex(), "failed to read a sent message for its recipients");
                Vec::new()
            }
        }
    }
}

/// The addresses that an account has room for, by the directory's buckets, the newest first.
#[derive(Default)]
struct Latest(BTreeMap<u64, Vec<AddressHash>>);

impl Latest {
    fn add(&mut self, older: AddressHash) {
        let bucket = self.0.entry(older.0 % SENDER_BUCKETS).or_default();
        if bucket.len() < SENDERS_PER_BUCKET_MAX && !bucket.contains(&older) {
            bucket.push(older);
        }
    }

    /// How many are new, and what to record. A bucket with a new address is recorded whole and from its oldest, so that
    /// the new address does not evict a newer one.
    fn changes(&self, rows: &dyn Read, account: AccountId) -> Result<(u64, Vec<AddressHash>), ReadError> {
        let (mut new, mut addresses) = (0, Vec::new());
        for bucket in self.0.values() {
            let before = new;
            for address in bucket {
                new += u64::from(!is_correspondent(rows, account, *address)?);
            }
            if new > before {
                addresses.extend(bucket.iter().rev().copied());
            }
        }
        Ok((new, addresses))
    }
}

/// The normalised addresses that the owner has written to in this message.
fn recipients(head: &[u8], is_own: impl Fn(&str) -> bool) -> Vec<String> {
    let has = |name: &str| fields(head).any(|field| field.is(name));
    let authors = addresses_in(head, &["From"]);
    // A rule or a detail address can file anybody's mail in Sent, with any From. Some servers keep their trace fields
    // in the copy that they save at submission, but that names no recipient.
    let names_recipient = RECIPIENT_FIELDS.into_iter().any(has);
    let was_delivered = has("Received") && (has("Return-Path") || names_recipient);
    let is_own_copy = is_from_owner(head) && (!names_recipient || authors.iter().any(|author| is_own(author.as_str())));
    // A program answers spammers too.
    if is_automatic(head) || (was_delivered && !is_own_copy) {
        return Vec::new();
    }
    let mut found = addresses_in(head, &["To", "Cc", "Bcc"]);
    // From may be the owner's address at a former provider.
    found.retain(|address| !authors.contains(address) && !is_own(address.as_str()));
    found
}

fn addresses_in(head: &[u8], names: &[&str]) -> Vec<String> {
    let named = fields(head).filter(|field| names.iter().any(|name| field.is(name)));
    let mailboxes = named.flat_map(|field| addresses(field.value));
    mailboxes.filter_map(|mailbox| normalised(&mailbox.address()?)).take(SENT_RECIPIENTS_MAX).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::memory::MemoryTxn;

    fn found(top: &str, from: &str) -> Vec<String> {
        let head = format!(
            "{top}From: {from}\r\nTo: Joe <Joe@example.net>, ann@example.org, {from}\r\n\
             Cc: team: sue@example.net;\r\nBcc: tom@example.net\r\n\r\nTo: body@example.net\r\n"
        );
        recipients(head.as_bytes(), |address| address == "ann@example.org")
    }

    #[test]
    fn only_mail_that_the_owner_wrote_has_correspondents() {
        let trace = |recipient: &str, with: &str| {
            format!("Return-Path: <a@b.example>\r\n{recipient}Received: by mx.example.org with {with} id 1;\r\n")
        };
        let delivered = "Delivered-To: ann@example.org\r\n";
        for (top, from, is_written) in [
            (String::new(), "ann@example.org", true),
            ("Auto-Submitted: no\r\n".to_owned(), "ann@former.example", true),
            (trace("", "ESMTPSA"), "ann@former.example", true),
            (trace(delivered, "ESMTPSA"), "ann@example.org", true),
            (trace(delivered, "ESMTPSA"), "bob@example.org", false),
            (trace(delivered, "ESMTPS"), "ann@example.org", false),
            (trace("", "ESMTPS"), "ann@example.org", false),
            ("Auto-Submitted: auto-replied\r\n".to_owned(), "ann@example.org", false),
            ("Content-Type: Multipart/Report; boundary=b\r\n".to_owned(), "ann@example.org", false),
        ] {
            let all = ["joe@example.net", "sue@example.net", "tom@example.net"];
            assert_eq!(found(&top, from), &all[..if is_written { 3 } else { 0 }], "{top}{from}");
        }
    }

    #[test]
    fn the_newest_that_fit_are_recorded_last() {
        let (mut latest, address) = (Latest::default(), |age: u64| AddressHash(age * SENDER_BUCKETS));
        (0..100).chain(0..100).for_each(|age| latest.add(address(age)));
        let expected = Vec::from_iter((0..SENDERS_PER_BUCKET_MAX as u64).rev().map(address));
        assert_eq!(latest.changes(&MemoryTxn::new(), AccountId(1)).unwrap(), (expected.len() as u64, expected));
    }
}
