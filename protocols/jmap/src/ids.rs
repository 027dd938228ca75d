//! Ids as clients see them. Those of mailboxes, Emails and threads are the object identifiers of IMAP (RFC 8474).

use crate::limits::jmap::BLOB_DEPTH_MAX;
use model::mailbox::email::EmailId;
use model::{AccountId, FolderId, OperationId, hex};

/// An account.
pub fn account(account: AccountId) -> String {
    format!("A{:x}", account.0)
}

/// Reads the id of an account.
pub fn parse_account(text: &str) -> Option<AccountId> {
    let id = AccountId(u64::from_str_radix(text.strip_prefix('A')?, 16).ok()?);
    (account(id) == text).then_some(id)
}

/// A mailbox.
pub fn mailbox(folder: FolderId) -> String {
    format!("F{:x}", folder.0)
}

/// Reads the id of a mailbox.
pub fn parse_mailbox(text: &str) -> Option<FolderId> {
    let folder = FolderId(u64::from_str_radix(text.strip_prefix('F')?, 16).ok()?);
    (mailbox(folder) == text).then_some(folder)
}

/// In [`BlobId::parts`], written as `u`: not a part, but the message with its containers [unpacked](crate::unpack).
pub const UNPACKED: u32 = u32::MAX;

/// Bytes that can be downloaded: a message or an upload, or the decoded content of a part within.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BlobId {
    /// What holds them.
    pub of: BlobOf,
    /// The part's index in the message's structure; then that of a part of this part, when it is a message itself; and so on.
    pub parts: Vec<u32>,
}

/// What holds the bytes of a blob. Who may see it may read them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BlobOf {
    /// An Email.
    Email(EmailId),
    /// Bytes that the client has sent.
    Upload(OperationId),
    /// A Sieve script, by a hash of its text.
    Script([u8; 16]),
}

impl BlobId {
    /// All of an Email.
    pub fn email(id: EmailId) -> BlobId {
        BlobId { of: BlobOf::Email(id), parts: Vec::new() }
    }

    /// All of an upload.
    pub fn upload(id: OperationId) -> BlobId {
        BlobId { of: BlobOf::Upload(id), parts: Vec::new() }
    }

    /// A part within this one.
    pub fn part(&self, index: u32) -> BlobId {
        BlobId { of: self.of, parts: self.parts.iter().copied().chain([index]).collect() }
    }

    /// Reads what `Display` writes.
    pub fn parse(text: &str) -> Option<BlobId> {
        let mut tokens = text.split('-');
        let first = tokens.next()?;
        let (kind, id) = first.split_at_checked(1)?;
        let of = match kind {
            "B" => BlobOf::Email(EmailId::parse(&format!("M{id}"))?),
            "U" => BlobOf::Upload(OperationId::from_hex(id)?),
            "S" => BlobOf::Script(hex::decode(id)?),
            _ => return None,
        };
        let parts = tokens
            .map(|part| if part == "u" { Some(UNPACKED) } else { part.parse().ok() })
            .collect::<Option<Vec<u32>>>()?;
        let blob = BlobId { of, parts };
        (blob.parts.len() <= BLOB_DEPTH_MAX && blob.to_string() == text).then_some(blob)
    }
}

impl std::fmt::Display for BlobId {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self.of {
            BlobOf::Email(email) => write!(out, "B{}", &email.to_string()[1..])?,
            BlobOf::Upload(upload) => write!(out, "U{upload}")?,
            BlobOf::Script(hash) => write!(out, "S{}", hex::encode(&hash))?,
        }
        self.parts
            .iter()
            .try_for_each(|part| if *part == UNPACKED { write!(out, "-u") } else { write!(out, "-{part}") })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_have_one_form() {
        assert_eq!(parse_mailbox("F1f"), Some(FolderId(31)));
        assert_eq!(parse_mailbox("F01f"), None);
        let email = EmailId([0xab; 20]);
        let script = BlobId { of: BlobOf::Script([8; 16]), parts: Vec::new() };
        let whole = [BlobId::email(email), BlobId::upload(OperationId([7; 16])), script];
        for blob in whole.iter().flat_map(|blob| [blob.clone(), blob.part(0), blob.part(12).part(3)]) {
            assert_eq!(BlobId::parse(&blob.to_string()), Some(blob));
        }
        for text in ["", "B", "Bab", "é", &format!("B{}-", "ab".repeat(20)), &format!("B{}-+1", "ab".repeat(20))] {
            assert_eq!(BlobId::parse(text), None, "{text}");
        }
    }
}
