//! Delivery of one accepted message as the scripts of its recipients decided: in copies with flags, each account at most once (I7).

use super::deliver::{Record, delivered_before, destination};
use super::email::EmailId;
use super::folder::client_flags;
use super::owner::Owner;
use super::row::{self, MessageRow};
use super::thread::ThreadKeys;
use super::writer::FolderWriter;
use super::{FilingRecipient, Place};
use crate::body::BodyRef;
use crate::flags::Flags;
use crate::ids::{FolderId, MessageId};
use crate::key;
use crate::limits::{FILED_COPIES_MAX, RECIPIENTS_MAX};
use crate::outcome::Outcome;
use crate::reply::{Delivered, Refusal, Reply};
use crate::txn::{ReadError, Txn};

/// Files for every recipient, and answers for each in order; `keys` are those of the bodies, as far as there are any.
pub fn file(
    txn: &mut dyn Txn,
    place: Place,
    message: MessageId,
    (bodies, keys): (&[BodyRef], &[ThreadKeys]),
    recipients: &[FilingRecipient],
    outcome: &mut Outcome,
) -> Result<Reply, ReadError> {
    let is_sound = |recipient: &FilingRecipient| {
        recipient.copies.len() <= FILED_COPIES_MAX
            && recipient.copies.iter().all(|copy| bodies.len() > copy.body.into())
    };
    if recipients.len() > RECIPIENTS_MAX || !recipients.iter().all(is_sound) {
        return Ok(Reply::Refused(Refusal::Limit));
    }
    let mut filing = Filing { place, message, bodies, keys, ordinal: 0 };
    let results: Result<_, ReadError> =
        recipients.iter().map(|recipient| filing.file(txn, recipient, outcome)).collect();
    Ok(Reply::Delivered(results?))
}

struct Filing<'a> {
    place: Place,
    message: MessageId,
    bodies: &'a [BodyRef],
    keys: &'a [ThreadKeys],
    /// Names the files of one entry apart.
    ordinal: u32,
}

impl Filing<'_> {
    fn file(
        &mut self,
        txn: &mut dyn Txn,
        recipient: &FilingRecipient,
        outcome: &mut Outcome,
    ) -> Result<Delivered, ReadError> {
        let account = recipient.account;
        if let Some(before) = delivered_before(txn, self.message, account)? {
            return Ok(before);
        }
        let Some(mut owner) = Owner::open(txn, account)? else { return Ok(Delivered::NoAccount) };
        let mut filed: Vec<(FolderId, u16)> = Vec::new();
        // A message that goes nowhere is remembered like others.
        let (mut first, mut emails) = ((FolderId(0), 0), Vec::new());
        for copy in &recipient.copies {
            let Some(folder) = destination(txn, account, copy.folder.as_deref())? else {
                return Ok(Delivered::NoAccount);
            };
            let Some(body) = self.bodies.get(usize::from(copy.body)).filter(|_| !filed.contains(&(folder, copy.body)))
            else {
                continue;
            };
            let Some(mut writer) = FolderWriter::open(txn, &mut owner, folder)? else {
                return Ok(Delivered::NoAccount);
            };
            if !writer.has_uids(1) {
                return Ok(Delivered::Full);
            }
            let now = row::seconds(self.place.now);
            let message = MessageRow {
                hash: body.hash,
                size: body.size,
                internal_date: now,
                internal_zone: 0,
                saved_at: now,
                file_index: self.place.index,
                file_ordinal: self.ordinal,
            };
            self.ordinal += 1;
            writer.make_room(txn, self.place.rules, &copy.keywords)?;
            let keywords = writer.keyword_bits_of_new(self.place.rules, &copy.keywords).unwrap_or(Flags::NONE);
            let keys = self.keys.get(usize::from(copy.body)).map_or(&[][..], ThreadKeys::as_slice);
            let flags = client_flags(copy.flags) | keywords;
            let uid = writer.add(txn, &mut owner, &message, flags, keys, outcome)?;
            writer.finish(txn, &mut owner, outcome)?;
            if filed.is_empty() {
                first = (folder, uid);
            }
            filed.push((folder, copy.body));
            let email = EmailId::of(&body.hash);
            if !emails.contains(&email) {
                emails.push(email);
            }
        }
        owner.finish(txn)?;
        txn.put(&key::delivered(self.message, account), &Record::encode(self.place.rules, first, &emails));
        Ok(Delivered::In { folder: first.0, uid: first.1 })
    }
}
