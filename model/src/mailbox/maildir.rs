//! Names on disk as a function of the rows alone (I3): the Maildir++ tree any Maildir reader understands.
//!
//! The rows are the truth (I4); these names are their projection.

use super::name::{INBOX, SEPARATOR};
use super::row;
use crate::body::BodyHash;
use crate::flags::Flags;
use crate::ids::{AccountId, FolderId, Uid};
use crate::key;
use crate::txn::{Read, ReadError};
use std::fmt::Write;

/// A file name on the file systems of Linux, in bytes (NAME_MAX).
const FILE_NAME_BYTES_MAX: usize = 255;

/// A message's file in its folder's `cur`: named `{base}:2,{flags}`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MessageFile {
    /// Unique and fixed for the life of the message in this folder.
    pub base: String,
    /// Maildir flag letters, ascending.
    pub flags: String,
    /// The body it links to.
    pub hash: BodyHash,
    /// The body's size in bytes.
    pub size: u64,
}

/// An account's directory relative to `mail/`; `None` when the account is gone. It exists for every address: a name that
/// does not fit a file name is cut.
pub fn account_directory(from: &dyn Read, account: AccountId) -> Result<Option<String>, ReadError> {
    let Some(row) = row::account(from, account)? else { return Ok(None) };
    Ok(Some(directory_of(&row.address, account)))
}

/// Domains that are cut alike share a directory; accounts never do, for each ends with its id.
fn directory_of(address: &str, account: AccountId) -> String {
    let (local, domain) = address.rsplit_once('@').unwrap_or((address, "local"));
    let mut above = escape(if domain.is_empty() { "local" } else { domain }, false);
    if above.len() > FILE_NAME_BYTES_MAX {
        cut(&mut above, "~");
    }
    let (mut own, suffix) = (escape(local, false), format!("~{:x}", account.0));
    cut(&mut own, &suffix);
    format!("{above}/{own}")
}

/// A folder's directory relative to its account's: empty for INBOX; `None` when the folder is gone.
///
/// A folder that waits to be reaped gets a name no folder can have, so that its old name is free.
pub fn folder_directory(from: &dyn Read, account: AccountId, folder: FolderId) -> Result<Option<String>, ReadError> {
    let Some(row) = row::folder(from, account, folder)? else { return Ok(None) };
    if row.name == INBOX {
        return Ok(Some(String::new()));
    }
    if from.get(&key::garbage(account, folder))?.is_some() {
        return Ok(Some(format!(".%removed~{:x}", folder.0)));
    }
    let mut path = String::new();
    for level in row.name.split(SEPARATOR) {
        path.push('.');
        path.push_str(&escape(level, true));
    }
    Ok(Some(bounded(path, folder)))
}

/// A message's file; `None` when the message is gone.
pub fn message_file(
    from: &dyn Read,
    account: AccountId,
    folder: FolderId,
    uid: Uid,
) -> Result<Option<MessageFile>, ReadError> {
    let Some(message) = row::message(from, account, folder, uid)? else { return Ok(None) };
    let state = row::state(from, account, folder, uid)?;
    Ok(Some(MessageFile {
        base: format!(
            "{}.M{}P{}V{:x}F{:x}U{uid},S={}",
            message.saved_at.max(0),
            message.file_index,
            message.file_ordinal,
            account.0,
            folder.0,
            message.size
        ),
        flags: flag_letters(state.map_or(Flags::NONE, |state| state.flags)),
        hash: message.hash,
        size: message.size,
    }))
}

/// The message that a file name of [`message_file`] stands for.
pub fn message_of_file(name: &str) -> Option<(AccountId, FolderId, Uid)> {
    let (account, rest) = name.split_once('V')?.1.split_once('F')?;
    let (folder, rest) = rest.split_once('U')?;
    let number = |hex| u64::from_str_radix(hex, 16).ok();
    Some((AccountId(number(account)?), FolderId(number(folder)?), rest.split_once(',')?.0.parse().ok()?))
}

/// The letters of Maildir's `:2,` suffix, in ASCII order.
pub fn flag_letters(flags: Flags) -> String {
    let letters =
        [(Flags::DRAFT, 'D'), (Flags::FLAGGED, 'F'), (Flags::ANSWERED, 'R'), (Flags::SEEN, 'S'), (Flags::DELETED, 'T')];
    letters.iter().filter(|(bit, _)| flags.contains(*bit)).map(|(_, letter)| letter).collect()
}

/// Bytes that a file name may not hold, or that mean something in one, as `%XX`; one-to-one.
fn escape(text: &str, dots: bool) -> String {
    let mut escaped = String::with_capacity(text.len());
    for (at, character) in text.char_indices() {
        let special = matches!(character, '/' | '%' | '\0' | '\\' | ':' | '~') || character.is_control();
        if special || character == '.' && (dots || at == 0) {
            let mut bytes = [0; 4];
            for byte in character.encode_utf8(&mut bytes).bytes() {
                let _ = write!(escaped, "%{byte:02X}");
            }
        } else {
            escaped.push(character);
        }
    }
    escaped
}

/// Escaping may triple a name; one that no longer fits a file name is cut and ended with the folder's id.
fn bounded(mut path: String, folder: FolderId) -> String {
    let suffix = format!("~{:x}", folder.0);
    if path.len() + suffix.len() > FILE_NAME_BYTES_MAX {
        cut(&mut path, &suffix);
    }
    path
}

/// Ends a name with `suffix`, without the bytes for which there is no room.
fn cut(name: &mut String, suffix: &str) {
    let mut end = name.len().min(FILE_NAME_BYTES_MAX.saturating_sub(suffix.len()));
    while !name.is_char_boundary(end) {
        end -= 1;
    }
    name.truncate(end);
    name.push_str(suffix);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn escaping_is_one_to_one_and_safe() {
        assert_eq!(escape("a.b/c%", true), "a%2Eb%2Fc%25");
        assert_eq!(escape("..", false), "%2E.");
        assert_eq!(escape("Entwürfe", true), "Entwürfe");
        assert_ne!(escape("a%2Eb", true), escape("a.b", true));
    }

    #[test]
    fn long_names_fit_a_file_name_and_stay_apart() {
        let long = ".%".repeat(200);
        let (one, two) = (bounded(long.clone(), FolderId(1)), bounded(long, FolderId(2)));
        assert!(one.len() <= 255 && one != two);
    }

    #[test]
    fn every_address_has_a_directory_and_usual_names_stay_as_they_were() {
        let account = AccountId(0xab);
        assert_eq!(directory_of("ann@example.org", account), "example.org/ann~ab");
        assert_eq!(directory_of("a/b@.x", account), "%2Ex/a%2Fb~ab");
        assert_eq!(directory_of("ann@", account), "local/ann~ab");
        let longest = AccountId(u64::MAX);
        for local in ["l".repeat(254), "%".repeat(85), "/".repeat(320), "ü".repeat(160), String::new()] {
            for domain in ["d".repeat(264), "%".repeat(100), "ü.".repeat(100), "d".repeat(255)] {
                let (one, two) = (format!("{local}@{domain}"), format!("{local}x@{domain}"));
                let paths = [directory_of(&one, longest), directory_of(&two, AccountId(1))];
                assert!(
                    paths.iter().all(|path| path.split('/').all(|name| (1..=255).contains(&name.len()))),
                    "{paths:?}"
                );
                assert!(paths.iter().all(|path| path.split('/').count() == 2) && paths[0] != paths[1]);
            }
        }
    }

    #[test]
    fn flags_become_letters_in_order() {
        assert_eq!(flag_letters(Flags::SYSTEM), "DFRST");
        assert_eq!(flag_letters(Flags::KEYWORDS), "");
    }
}
