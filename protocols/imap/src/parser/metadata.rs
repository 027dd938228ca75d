//! GETMETADATA and SETMETADATA (RFC 5464 section 5).

use super::cursor::{Cursor, Parsed, exceeded, syntax};
use super::flags::mailbox;
use crate::limits::imap::METADATA_ENTRIES_MAX;

/// `GETMETADATA`
#[derive(Debug, PartialEq, Eq)]
pub struct GetMetadata {
    /// `None`: the server.
    pub mailbox: Option<String>,
    /// Names in lower case.
    pub entries: Vec<String>,
    /// Which entries below those are wanted too.
    pub depth: Depth,
    /// Longer values are left out.
    pub bytes_max: Option<u64>,
}

/// `DEPTH`
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Depth {
    /// `0`
    None,
    /// `1`
    Children,
    /// `infinity`
    All,
}

/// `SETMETADATA`
#[derive(Debug, PartialEq, Eq)]
pub struct SetMetadata {
    /// `None`: the server.
    pub mailbox: Option<String>,
    /// Names in lower case, with `None` to remove an entry.
    pub entries: Vec<(String, Option<Vec<u8>>)>,
}

/// ```text
/// getmetadata = "GETMETADATA" [SP getmetadata-options] SP mailbox SP entries
/// ```
/// The examples of the RFC have the options behind the mailbox, and clients follow them: both are accepted.
pub fn get_metadata(cursor: &mut Cursor<'_>, utf8: bool) -> Parsed<GetMetadata> {
    let mut wanted = GetMetadata { mailbox: None, entries: Vec::new(), depth: Depth::None, bytes_max: None };
    if cursor.peek() == Some(b'(') {
        options(cursor, &mut wanted)?;
        cursor.space()?;
    }
    wanted.mailbox = subject(cursor, utf8)?;
    cursor.space()?;
    if [&b"(DEPTH "[..], b"(MAXSIZE "].iter().any(|option| starts_with(cursor, option)) {
        options(cursor, &mut wanted)?;
        cursor.space()?;
    }
    wanted.entries = list_of(cursor, if wanted.depth == Depth::None { entry } else { entry_or_scope })?;
    Ok(wanted)
}

/// ```text
/// entries = entry / "(" entry *(SP entry) ")"
/// ```
pub fn entries(cursor: &mut Cursor<'_>) -> Parsed<Vec<String>> {
    list_of(cursor, entry)
}

fn list_of(cursor: &mut Cursor<'_>, entry: fn(&mut Cursor<'_>) -> Parsed<String>) -> Parsed<Vec<String>> {
    if !cursor.skip(b'(') {
        return Ok(vec![entry(cursor)?]);
    }
    let mut entries = Vec::new();
    loop {
        entries.push(entry(cursor)?);
        if entries.len() > METADATA_ENTRIES_MAX {
            return exceeded(METADATA_ENTRIES_MAX, "metadata entries in a command");
        }
        if cursor.skip(b')') {
            return Ok(entries);
        }
        cursor.space()?;
    }
}

/// ```text
/// setmetadata = "SETMETADATA" SP mailbox SP "(" entry SP value *(SP entry SP value) ")"
/// value = nstring / literal8
/// ```
pub fn set_metadata(cursor: &mut Cursor<'_>, utf8: bool) -> Parsed<SetMetadata> {
    let mut set = SetMetadata { mailbox: subject(cursor, utf8)?, entries: Vec::new() };
    cursor.space()?;
    cursor.expect(b'(', "Expected a list of entries")?;
    loop {
        let name = entry(cursor)?;
        cursor.space()?;
        set.entries.push((name, cursor.nstring()?.map(|value| value.into_owned())));
        if set.entries.len() > METADATA_ENTRIES_MAX {
            return exceeded(METADATA_ENTRIES_MAX, "metadata entries in a command");
        }
        if cursor.skip(b')') {
            return Ok(set);
        }
        cursor.space()?;
    }
}

fn starts_with(cursor: &Cursor<'_>, word: &[u8]) -> bool {
    cursor.rest().get(..word.len()).is_some_and(|next| next.eq_ignore_ascii_case(word))
}

/// The empty string stands for the server.
fn subject(cursor: &mut Cursor<'_>, utf8: bool) -> Parsed<Option<String>> {
    if cursor.skip_word("\"\"") { Ok(None) } else { mailbox(cursor, utf8).map(Some) }
}

fn options(cursor: &mut Cursor<'_>, wanted: &mut GetMetadata) -> Parsed<()> {
    cursor.expect(b'(', "Expected options")?;
    loop {
        if cursor.skip_word("MAXSIZE ") {
            wanted.bytes_max = Some(cursor.number64()?);
        } else if cursor.skip_word("DEPTH ") {
            wanted.depth = match cursor.atom()?.to_ascii_lowercase().as_str() {
                "0" => Depth::None,
                "1" => Depth::Children,
                "infinity" => Depth::All,
                _ => return syntax("Unknown depth"),
            };
        } else {
            return syntax("Unknown option");
        }
        if cursor.skip(b')') {
            return Ok(());
        }
        cursor.space()?;
    }
}

/// RFC 5464 section 3.2: components separated by `/`, of which the first says who sees the entry.
fn entry(cursor: &mut Cursor<'_>) -> Parsed<String> {
    let name = entry_or_scope(cursor)?;
    if is_scope(&name) { syntax("Invalid entry name") } else { Ok(name) }
}

/// Whether the name is only the first component of entries.
pub fn is_scope(name: &str) -> bool {
    matches!(name, "/private" | "/shared")
}

/// `quirk_metadata_scope`: clients ask for all entries by the first component and a depth.
fn entry_or_scope(cursor: &mut Cursor<'_>) -> Parsed<String> {
    let name = cursor.astring_text()?.to_ascii_lowercase();
    let components: Vec<&str> = name.split('/').collect();
    let is_usual = |character: char| character.is_ascii() && !character.is_ascii_control() && !"*%".contains(character);
    match components.as_slice() {
        ["", "private" | "shared", rest @ ..] if !rest.contains(&"") && name.chars().all(is_usual) => Ok(name),
        _ => syntax("Invalid entry name"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn get(text: &str) -> Parsed<GetMetadata> {
        let mut cursor = Cursor::new(text.as_bytes());
        let arguments = get_metadata(&mut cursor, false)?;
        cursor.end()?;
        Ok(arguments)
    }

    #[test]
    fn options_may_be_on_either_side() {
        let expected = GetMetadata {
            mailbox: Some("INBOX".into()),
            entries: vec!["/shared/comment".into(), "/private/comment".into()],
            depth: Depth::All,
            bytes_max: Some(10),
        };
        for text in [
            "(MAXSIZE 10 DEPTH infinity) inbox (/shared/comment /Private/comment)",
            "INBOX (depth infinity maxsize 10) (/shared/comment \"/private/comment\")",
        ] {
            assert_eq!(get(text).unwrap(), expected);
        }
        assert_eq!(get("\"\" /shared/admin").unwrap().mailbox, None);
    }

    #[test]
    fn bad_names() {
        for bad in [
            "/comment",
            "/shared",
            "/shared/",
            "/shared//x",
            "shared/x",
            "/private/x*",
            "/private/%",
            "\"/private/\u{fc}\"",
        ] {
            assert!(get(&format!("INBOX {bad}")).is_err(), "{bad}");
        }
    }
}
