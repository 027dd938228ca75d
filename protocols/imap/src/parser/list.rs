//! LIST with its extensions, and STATUS items.

use super::cursor::{Cursor, Parsed, exceeded, syntax};
use super::metadata::entries;
use crate::limits::imap::LIST_PATTERNS_MAX;
use crate::mailbox_name;

/// Arguments of LIST.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ListArguments {
    /// Which mailboxes (RFC 5258 section 3).
    pub select: ListSelect,
    /// Decoded reference name; `None`: octets that are no name, so nothing matches.
    pub reference: Option<String>,
    /// Decoded patterns; one, unless the extended form was used. `None` as for the reference.
    pub patterns: Vec<Option<String>>,
    /// What to say of each.
    pub returning: ListReturn,
    /// The extended form was used: selection options, several patterns or RETURN.
    pub extended: bool,
}

/// LIST selection options.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ListSelect {
    /// `SUBSCRIBED`
    pub subscribed: bool,
    /// `REMOTE`: there are none.
    pub remote: bool,
    /// `RECURSIVEMATCH`
    pub recursive_match: bool,
    /// `SPECIAL-USE` (RFC 6154)
    pub special_use: bool,
}

/// LIST return options.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ListReturn {
    /// `SUBSCRIBED`
    pub subscribed: bool,
    /// `CHILDREN`
    pub children: bool,
    /// `SPECIAL-USE`
    pub special_use: bool,
    /// `STATUS (...)` (RFC 5819)
    pub status: Vec<StatusItem>,
    /// `METADATA (...)` (RFC 9590): names of entries, in lower case
    pub metadata: Vec<String>,
    /// `MYRIGHTS` (RFC 8440)
    pub my_rights: bool,
}

/// STATUS data items.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StatusItem {
    /// `MESSAGES`
    Messages,
    /// `RECENT`
    Recent,
    /// `UIDNEXT`
    UidNext,
    /// `UIDVALIDITY`
    UidValidity,
    /// `UNSEEN`
    Unseen,
    /// `APPENDLIMIT` (RFC 7889)
    AppendLimit,
    /// `DELETED` (RFC 9051)
    Deleted,
    /// `DELETED-STORAGE` (RFC 9208)
    DeletedStorage,
    /// `SIZE` (RFC 8438)
    Size,
    /// `HIGHESTMODSEQ` (RFC 7162)
    HighestModSeq,
    /// `MAILBOXID` (RFC 8474)
    MailboxId,
}

/// ```text
/// list = "LIST" [SP list-select-opts] SP mailbox SP mbox-or-pat [SP list-return-opts]
/// list-select-opts = "(" [list-select-opt *(SP list-select-opt)] ")"
/// mbox-or-pat = list-mailbox / "(" list-mailbox *(SP list-mailbox) ")"
/// list-return-opts = "RETURN" SP "(" [return-option *(SP return-option)] ")"
/// ```
pub fn list(cursor: &mut Cursor<'_>, utf8: bool) -> Parsed<ListArguments> {
    let mut arguments = ListArguments::default();
    if cursor.peek() == Some(b'(') {
        arguments.extended = true;
        each_word(cursor, |cursor, word| select_option(cursor, word, &mut arguments.select))?;
        cursor.space()?;
    }
    let select = arguments.select;
    if select.recursive_match && !(select.subscribed || select.special_use) {
        // RFC 5258 section 3: RECURSIVEMATCH needs another selection option.
        return syntax("RECURSIVEMATCH requires another option");
    }
    arguments.reference = reference(cursor, utf8)?;
    cursor.space()?;
    if cursor.skip(b'(') {
        arguments.extended = true;
        loop {
            arguments.patterns.push(pattern(cursor, utf8)?);
            if cursor.skip(b')') {
                break;
            }
            if arguments.patterns.len() >= LIST_PATTERNS_MAX {
                return exceeded(LIST_PATTERNS_MAX, "patterns in LIST");
            }
            cursor.space()?;
        }
    } else {
        arguments.patterns.push(pattern(cursor, utf8)?);
    }
    if cursor.skip(b' ') {
        if !cursor.skip_word("RETURN ") {
            return syntax("Expected RETURN");
        }
        arguments.extended = true;
        each_word(cursor, |cursor, word| return_option(cursor, word, &mut arguments.returning))?;
    }
    Ok(arguments)
}

/// `mailbox`, as the first argument of LIST and LSUB.
pub fn reference(cursor: &mut Cursor<'_>, utf8: bool) -> Parsed<Option<String>> {
    Ok(mailbox_name::decode(&cursor.astring()?, utf8))
}

/// ```text
/// list-mailbox = 1*list-char / string
/// list-char    = ATOM-CHAR / list-wildcards / resp-specials
/// ```
pub fn pattern(cursor: &mut Cursor<'_>, utf8: bool) -> Parsed<Option<String>> {
    match cursor.peek() {
        Some(b'"' | b'{') => Ok(mailbox_name::decode(&cursor.string()?, utf8)),
        _ => {
            let run = cursor.take_while(|byte| super::cursor::is_astring_char(byte) || matches!(byte, b'%' | b'*'));
            if run.is_empty() {
                return syntax("Expected a mailbox pattern");
            }
            Ok(mailbox_name::decode(run, utf8))
        }
    }
}

/// Reads `"(" [word *(SP word)] ")"`; `option` may take arguments of its word.
fn each_word(cursor: &mut Cursor<'_>, mut option: impl FnMut(&mut Cursor<'_>, &str) -> Parsed<()>) -> Parsed<()> {
    cursor.expect(b'(', "Expected a list")?;
    if cursor.skip(b')') {
        return Ok(());
    }
    loop {
        let word = cursor.atom()?.to_ascii_uppercase();
        option(cursor, &word)?;
        if cursor.skip(b')') {
            return Ok(());
        }
        cursor.space()?;
    }
}

fn select_option(_: &mut Cursor<'_>, word: &str, select: &mut ListSelect) -> Parsed<()> {
    match word {
        "SUBSCRIBED" => select.subscribed = true,
        "REMOTE" => select.remote = true,
        "RECURSIVEMATCH" => select.recursive_match = true,
        "SPECIAL-USE" => select.special_use = true,
        _ => return syntax("Unknown LIST selection option"),
    }
    Ok(())
}

fn return_option(cursor: &mut Cursor<'_>, word: &str, returning: &mut ListReturn) -> Parsed<()> {
    match word {
        "SUBSCRIBED" => returning.subscribed = true,
        "CHILDREN" => returning.children = true,
        "SPECIAL-USE" => returning.special_use = true,
        "MYRIGHTS" => returning.my_rights = true,
        "STATUS" => {
            cursor.space()?;
            returning.status = status_items(cursor)?;
        }
        "METADATA" => {
            cursor.space()?;
            returning.metadata = entries(cursor)?;
        }
        _ => return syntax("Unknown LIST return option"),
    }
    Ok(())
}

/// ```text
/// status-att = "MESSAGES" / "UIDNEXT" / "UIDVALIDITY" / "UNSEEN" / "DELETED" / "SIZE" / "RECENT" / "HIGHESTMODSEQ" / "MAILBOXID"
/// ```
pub fn status_items(cursor: &mut Cursor<'_>) -> Parsed<Vec<StatusItem>> {
    let mut items = Vec::new();
    each_word(cursor, |_, word| {
        let item = match word {
            "APPENDLIMIT" => StatusItem::AppendLimit,
            "MESSAGES" => StatusItem::Messages,
            "RECENT" => StatusItem::Recent,
            "UIDNEXT" => StatusItem::UidNext,
            "UIDVALIDITY" => StatusItem::UidValidity,
            "UNSEEN" => StatusItem::Unseen,
            "DELETED" => StatusItem::Deleted,
            "DELETED-STORAGE" => StatusItem::DeletedStorage,
            "SIZE" => StatusItem::Size,
            "HIGHESTMODSEQ" => StatusItem::HighestModSeq,
            "MAILBOXID" => StatusItem::MailboxId,
            _ => return syntax("Unknown STATUS item"),
        };
        if !items.contains(&item) {
            items.push(item);
        }
        Ok(())
    })?;
    if items.is_empty() {
        return syntax("Missing STATUS item");
    }
    Ok(items)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> Parsed<ListArguments> {
        let mut cursor = Cursor::new(text.as_bytes());
        let arguments = list(&mut cursor, false)?;
        cursor.end()?;
        Ok(arguments)
    }

    #[test]
    fn plain_and_extended() {
        let plain = parse("\"\" %").unwrap();
        assert!(!plain.extended && plain.patterns == [Some("%".into())]);
        let extended =
            parse("(SUBSCRIBED RECURSIVEMATCH) \"a/\" (\"x*\" y%) RETURN (CHILDREN STATUS (UNSEEN SIZE))").unwrap();
        assert!(extended.extended && extended.select.subscribed && extended.returning.children);
        assert_eq!(extended.patterns, [Some("x*".into()), Some("y%".into())]);
        assert_eq!(parse("\"\" \"R&D\"").unwrap().patterns, [None]);
        assert_eq!(extended.returning.status, [StatusItem::Unseen, StatusItem::Size]);
    }

    #[test]
    fn bad_lists() {
        for bad in [
            "",
            "\"\"",
            "(FOO) \"\" *",
            "(RECURSIVEMATCH) \"\" *",
            "\"\" * RETURN (FOO)",
            "\"\" * RETURN (STATUS)",
            "\"\" ()",
        ] {
            assert!(parse(bad).is_err(), "{bad}");
        }
    }
}
