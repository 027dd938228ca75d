//! GETACL, SETACL, DELETEACL, LISTRIGHTS and MYRIGHTS (RFC 4314 section 3).

use super::cursor::{Cursor, Parsed, syntax};
use super::flags::mailbox;
use crate::rights;
use crate::store::{AclAction, Rights, StoreMode};

/// The mailbox and what is asked about it.
///
/// ```text
/// setacl = "SETACL" SP mailbox SP identifier SP mod-rights
/// deleteacl = "DELETEACL" SP mailbox SP identifier
/// listrights = "LISTRIGHTS" SP mailbox SP identifier
/// mod-rights = astring   ; +rights to add, -rights to remove, rights to replace
/// ```
pub fn acl(cursor: &mut Cursor<'_>, command: &str, utf8: bool) -> Parsed<(String, AclAction)> {
    let mailbox = mailbox(cursor, utf8)?;
    let action = match command {
        "GETACL" => AclAction::Get,
        "MYRIGHTS" => AclAction::Mine,
        "LISTRIGHTS" => AclAction::Required(identifier(cursor)?),
        "DELETEACL" => {
            AclAction::Set { identifier: identifier(cursor)?, mode: StoreMode::Replace, rights: Rights::NONE }
        }
        _ => {
            let identifier = identifier(cursor)?;
            cursor.space()?;
            let (mode, rights) = modification(&cursor.astring_text()?)?;
            AclAction::Set { identifier, mode, rights }
        }
    };
    Ok((mailbox, action))
}

fn identifier(cursor: &mut Cursor<'_>) -> Parsed<String> {
    cursor.space()?;
    let identifier = cursor.astring_text()?;
    if identifier.trim_start_matches('-').is_empty() || identifier.chars().any(char::is_control) {
        return syntax("Invalid identifier");
    }
    Ok(identifier)
}

fn modification(text: &str) -> Parsed<(StoreMode, Rights)> {
    let (mode, letters) = match text.split_at_checked(1) {
        Some(("+", letters)) => (StoreMode::Add, letters),
        Some(("-", letters)) => (StoreMode::Remove, letters),
        _ => (StoreMode::Replace, text),
    };
    match rights::parse(letters) {
        Some(rights) => Ok((mode, rights)),
        None => syntax("Unknown right"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn set(text: &str) -> Parsed<(String, AclAction)> {
        let mut cursor = Cursor::new(text.as_bytes());
        let arguments = acl(&mut cursor, "SETACL", false)?;
        cursor.end()?;
        Ok(arguments)
    }

    #[test]
    fn rights_are_replaced_added_or_removed() {
        let identifier = || "bob@example.org".to_owned();
        for (text, mode, letters) in [
            ("lr", StoreMode::Replace, "lr"),
            ("+d", StoreMode::Add, "te"),
            ("-w", StoreMode::Remove, "w"),
            ("\"\"", StoreMode::Replace, ""),
        ] {
            let expected = AclAction::Set { identifier: identifier(), mode, rights: rights::parse(letters).unwrap() };
            assert_eq!(set(&format!("inbox bob@example.org {text}")).unwrap(), ("INBOX".into(), expected));
        }
        for bad in ["INBOX", "INBOX bob", "INBOX bob lQ", "INBOX bob +-l", "INBOX \"\" l", "INBOX - l", "INBOX bob l x"]
        {
            assert!(set(bad).is_err(), "{bad}");
        }
    }
}
