//! Flags and mailbox names as arguments.

use super::cursor::{Cursor, ParseError, Parsed, exceeded, syntax};
use crate::attributes::system_flag;
use crate::limits::imap::{KEYWORD_BYTES_MAX, KEYWORDS_MAX};
use crate::mailbox_name;
use crate::types::{FlagNames, StoreMode};
use protocols_base::store::Limit;

/// ```text
/// mailbox = "INBOX" / astring
/// ```
pub fn mailbox(cursor: &mut Cursor<'_>, utf8: bool) -> Parsed<String> {
    mailbox_name::decode(&cursor.astring()?, utf8).ok_or(ParseError::BadMailboxName)
}

/// ```text
/// flag-list = "(" [flag *(SP flag)] ")"
/// ```
pub fn flag_list(cursor: &mut Cursor<'_>) -> Parsed<FlagNames> {
    list(cursor, StoreMode::Add)
}

fn list(cursor: &mut Cursor<'_>, action: StoreMode) -> Parsed<FlagNames> {
    cursor.expect(b'(', "Expected a flag list")?;
    let mut flags = FlagNames::default();
    if cursor.skip(b')') {
        return Ok(flags);
    }
    loop {
        flag(cursor, action, &mut flags)?;
        if cursor.skip(b')') {
            return Ok(flags);
        }
        cursor.space()?;
    }
}

/// ```text
/// store-att-flags = flag-list / (flag *(SP flag))
/// ```
pub fn store_flags(cursor: &mut Cursor<'_>, action: StoreMode) -> Parsed<FlagNames> {
    if cursor.peek() == Some(b'(') {
        return list(cursor, action);
    }
    let mut flags = FlagNames::default();
    flag(cursor, action, &mut flags)?;
    while cursor.skip(b' ') {
        flag(cursor, action, &mut flags)?;
    }
    Ok(flags)
}

/// ```text
/// flag = "\Answered" / "\Flagged" / "\Deleted" / "\Seen" / "\Draft" / flag-keyword / flag-extension
/// ```
/// `\Recent` cannot be set by clients (RFC 3501 section 2.3.2); it is passed over.
fn flag(cursor: &mut Cursor<'_>, action: StoreMode, flags: &mut FlagNames) -> Parsed<()> {
    if cursor.skip(b'\\') {
        let name = cursor.atom()?;
        match system_flag(name) {
            Some(flag) => flags.system |= flag,
            None if name.eq_ignore_ascii_case("Recent") => {}
            None => return syntax("Unknown system flag"),
        }
        return Ok(());
    }
    let keyword = cursor.atom()?;
    if keyword.len() > KEYWORD_BYTES_MAX {
        return match action {
            // No message has it.
            StoreMode::Remove => Ok(()),
            _ => Err(ParseError::Unstorable(Limit::new(KEYWORD_BYTES_MAX, "bytes in a keyword"))),
        };
    }
    let known = flags.keywords.iter().any(|known| known.eq_ignore_ascii_case(keyword));
    if !known {
        if flags.keywords.len() >= KEYWORDS_MAX {
            return exceeded(KEYWORDS_MAX, "keywords in a command");
        }
        flags.keywords.push(keyword.to_owned());
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::types::Flags;

    #[test]
    fn flags_are_split_into_system_and_keywords() {
        let flags = flag_list(&mut Cursor::new(b"(\\seen $Junk \\Deleted $JUNK a \\Recent)")).unwrap();
        assert_eq!(flags.system, Flags::SEEN | Flags::DELETED);
        assert_eq!(flags.keywords, ["$Junk", "a"]);
        assert!(flag_list(&mut Cursor::new(b"(\\Foo)")).is_err());
        assert!(flag_list(&mut Cursor::new(b"(a")).is_err());
    }
}
