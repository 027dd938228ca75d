//! Which mailboxes NOTIFY watches and ESEARCH searches (RFC 5465 section 6, RFC 7377 section 2.2).

use super::cursor::{Cursor, Parsed, exceeded, syntax};
use super::flags::mailbox;
use super::search::{SearchArguments, program, returning};
use crate::limits::imap::FILTER_NAMES_MAX;
use crate::mailbox_name::{DELIMITER, OTHER_USERS, SHARED, is_below, of_other_user};
use crate::store::MailboxInfo;

/// One specifier.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MailboxFilter {
    /// `SELECTED`
    Selected,
    /// `SELECTED-DELAYED`: it hears of expunges only while a command allows it.
    SelectedDelayed,
    /// `PERSONAL`, and `INBOXES`: scripts may file mail anywhere.
    Personal,
    /// `SUBSCRIBED`
    Subscribed,
    /// `SUBTREE`: these and all below them.
    Subtree(Vec<String>),
    /// `SUBTREE-ONE`: these and their children.
    SubtreeOne(Vec<String>),
    /// `MAILBOXES`: these.
    Mailboxes(Vec<String>),
}

impl MailboxFilter {
    /// Whether it can name mailboxes of other accounts.
    pub fn reaches_shared(&self) -> bool {
        let is_shared = |name: &String| [OTHER_USERS, SHARED].iter().any(|top| format!("{name}/").starts_with(top));
        match self {
            Self::Selected | Self::SelectedDelayed | Self::Personal => false,
            Self::Subscribed => true,
            Self::Subtree(names) | Self::SubtreeOne(names) | Self::Mailboxes(names) => names.iter().any(is_shared),
        }
    }

    /// Whether it may name a mailbox that `info` stands for because its owner cannot be read now.
    pub fn reaches_unavailable(&self, info: &MailboxInfo) -> bool {
        let names_one_below = match self {
            Self::Selected | Self::SelectedDelayed | Self::Personal | Self::Subscribed => false,
            Self::Subtree(names) | Self::SubtreeOne(names) | Self::Mailboxes(names) => {
                names.iter().any(|name| is_below(name, &info.name))
            }
        };
        info.is_unavailable() && self.reaches_shared() && (names_one_below || self.has(info))
    }

    /// Whether it names a mailbox, or one that was or will be. The selected one is not named by its name.
    pub fn has(&self, info: &MailboxInfo) -> bool {
        let name = info.name.as_str();
        let is_child = |parent: &String| {
            is_below(name, parent) && name.get(parent.len() + 1..).is_some_and(|rest| !rest.contains(DELIMITER))
        };
        match self {
            MailboxFilter::Selected | MailboxFilter::SelectedDelayed => false,
            MailboxFilter::Personal => of_other_user(name).is_none(),
            MailboxFilter::Subscribed => info.subscribed,
            MailboxFilter::Subtree(names) => names.iter().any(|top| name == top || is_below(name, top)),
            MailboxFilter::SubtreeOne(names) => names.iter().any(|top| name == top || is_child(top)),
            MailboxFilter::Mailboxes(names) => names.iter().any(|one| name == one),
        }
    }
}

/// ```text
/// filter-mailboxes = "selected" / "selected-delayed" / "inboxes" / "personal" / "subscribed"
///                  / ("subtree" / "subtree-one" / "mailboxes") SP one-or-more-mailbox
/// one-or-more-mailbox = mailbox / "(" mailbox *(SP mailbox) ")"
/// ```
pub fn mailbox_filter(cursor: &mut Cursor<'_>, utf8: bool) -> Parsed<MailboxFilter> {
    Ok(match cursor.atom()?.to_ascii_uppercase().as_str() {
        "SELECTED" => MailboxFilter::Selected,
        "SELECTED-DELAYED" => MailboxFilter::SelectedDelayed,
        "INBOXES" | "PERSONAL" => MailboxFilter::Personal,
        "SUBSCRIBED" => MailboxFilter::Subscribed,
        "SUBTREE" => MailboxFilter::Subtree(names(cursor, utf8)?),
        "SUBTREE-ONE" => MailboxFilter::SubtreeOne(names(cursor, utf8)?),
        "MAILBOXES" => MailboxFilter::Mailboxes(names(cursor, utf8)?),
        _ => return syntax("Unknown mailbox specifier"),
    })
}

fn names(cursor: &mut Cursor<'_>, utf8: bool) -> Parsed<Vec<String>> {
    cursor.space()?;
    if !cursor.skip(b'(') {
        return Ok(vec![mailbox(cursor, utf8)?]);
    }
    let mut names = Vec::new();
    loop {
        names.push(mailbox(cursor, utf8)?);
        if cursor.skip(b')') {
            return Ok(names);
        }
        if names.len() >= FILTER_NAMES_MAX {
            return exceeded(FILTER_NAMES_MAX, "names in a mailbox specifier");
        }
        cursor.space()?;
    }
}

/// ```text
/// esearch = "ESEARCH" [SP "IN" SP "(" filter-mailboxes *(SP filter-mailboxes) [SP "(" scope-options ")"] ")"]
///           [SP search-return-opts] SP search-program
/// ```
/// No scope options are defined.
pub fn esearch(cursor: &mut Cursor<'_>, utf8: bool) -> Parsed<(Vec<MailboxFilter>, SearchArguments)> {
    let mut sources = Vec::new();
    if cursor.skip_word("IN (") {
        loop {
            match mailbox_filter(cursor, utf8)? {
                MailboxFilter::SelectedDelayed => return syntax("Unknown mailbox specifier"),
                source => sources.push(source),
            }
            if cursor.skip(b')') {
                break;
            }
            cursor.space()?;
        }
        cursor.space()?;
    } else {
        sources.push(MailboxFilter::Selected);
    }
    let returning = returning(cursor)?;
    Ok((sources, program(cursor, returning)?))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::Rights;

    fn names(text: &str) -> Parsed<Vec<&'static str>> {
        let filter = mailbox_filter(&mut Cursor::new(text.as_bytes()), false)?;
        let info = |name: &str| MailboxInfo {
            name: name.into(),
            folder: None,
            subscribed: name == "a/b",
            no_select: false,
            special_use: None,
            rights: Rights::ALL,
        };
        Ok(["INBOX", "a", "a/b", "a/b/c", "ab"].into_iter().filter(|name| filter.has(&info(name))).collect())
    }

    #[test]
    fn filters_name_mailboxes() {
        for (text, expected) in [
            ("personal", &["INBOX", "a", "a/b", "a/b/c", "ab"][..]),
            ("subscribed", &["a/b"]),
            ("subtree a", &["a", "a/b", "a/b/c"]),
            ("subtree-one a", &["a", "a/b"]),
            ("mailboxes (inbox ab \"*\")", &["INBOX", "ab"]),
            ("Selected", &[]),
        ] {
            assert_eq!(names(text).unwrap(), expected, "{text}");
        }
        assert!(names("subtree").is_err() && names("foo").is_err());
    }
}
