//! NOTIFY (RFC 5465): which events of which mailboxes the client wants to hear of.

use super::cursor::{Cursor, Parsed, exceeded, syntax};
use super::fetch::item_list;
use super::mailboxes::{MailboxFilter, mailbox_filter};
use crate::fetch::FetchItem;
use crate::limits::imap::EVENT_GROUPS_MAX;

/// Events of some mailboxes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Events {
    /// `MessageNew` and `MessageExpunge`, which go together.
    pub messages: bool,
    /// `FlagChange`
    pub flags: bool,
    /// `MailboxName`
    pub names: bool,
    /// `SubscriptionChange`
    pub subscriptions: bool,
    /// `MailboxMetadataChange`
    pub metadata: bool,
    /// `ServerMetadataChange`, whatever the mailboxes
    pub server_metadata: bool,
}

impl Events {
    /// Whether there are some that the selected mailbox cannot have (RFC 5465 section 6.1).
    fn has_others(self) -> bool {
        self.names || self.subscriptions || self.metadata || self.server_metadata
    }
}

/// Events of the selected mailbox.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SelectedEvents {
    /// Expunges wait for a command that allows them.
    pub delayed: bool,
    /// `FlagChange`
    pub flags: bool,
    /// What is shown of new messages.
    pub items: Vec<FetchItem>,
}

/// Arguments of NOTIFY SET; those of NOTIFY NONE are the default.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NotifyArguments {
    /// `SET`
    pub is_set: bool,
    /// `STATUS`: also say how the mailboxes are now.
    pub status: bool,
    /// `None`: no events of the selected mailbox are wanted.
    pub selected: Option<SelectedEvents>,
    /// Events of the others; all that fit a mailbox apply.
    pub others: Vec<(MailboxFilter, Events)>,
    /// An event was named that is not supported.
    pub has_unknown: bool,
}

/// ```text
/// notify = "NOTIFY" SP ("SET" [SP "STATUS"] SP event-group *(SP event-group) / "NONE")
/// event-group = "(" filter-mailboxes SP events ")"
/// ```
pub fn notify(cursor: &mut Cursor<'_>, utf8: bool) -> Parsed<NotifyArguments> {
    let mut arguments = NotifyArguments::default();
    if cursor.skip_word("NONE") {
        return Ok(arguments);
    }
    if !cursor.skip_word("SET ") {
        return syntax("Expected SET or NONE");
    }
    arguments.is_set = true;
    arguments.status = cursor.skip_word("STATUS ");
    let (mut groups, mut has_selected) = (0, false);
    loop {
        cursor.expect(b'(', "Expected events")?;
        let filter = mailbox_filter(cursor, utf8)?;
        cursor.space()?;
        let (events, items) = events(cursor, &mut arguments.has_unknown)?;
        cursor.expect(b')', "Expected end of event list")?;
        let is_selected = matches!(filter, MailboxFilter::Selected | MailboxFilter::SelectedDelayed);
        match (filter, items) {
            (MailboxFilter::SubtreeOne(_), _) => return syntax("Unknown mailbox specifier"),
            // RFC 5465 section 6.1.
            _ if is_selected && (has_selected || events.has_others()) => {
                return syntax("Invalid events for the selected mailbox");
            }
            (filter, items) if is_selected => {
                has_selected = true;
                let (delayed, items) = (filter == MailboxFilter::SelectedDelayed, items.unwrap_or_default());
                let selected = SelectedEvents { delayed, flags: events.flags, items };
                arguments.selected = events.messages.then_some(selected);
            }
            (_, Some(_)) => return syntax("Fetch attributes apply only to the selected mailbox"),
            (filter, None) => arguments.others.push((filter, events)),
        }
        groups += 1;
        if cursor.at_end() {
            return Ok(arguments);
        }
        if groups >= EVENT_GROUPS_MAX {
            return exceeded(EVENT_GROUPS_MAX, "event groups in NOTIFY");
        }
        cursor.space()?;
    }
}

/// ```text
/// events = "(" event *(SP event) ")" / "NONE"
/// event = "MessageNew" [SP "(" fetch-att *(SP fetch-att) ")"] / "MessageExpunge" / "FlagChange" / "MailboxName"
///       / "SubscriptionChange" / "MailboxMetadataChange" / "ServerMetadataChange" / atom
/// ```
fn events(cursor: &mut Cursor<'_>, has_unknown: &mut bool) -> Parsed<(Events, Option<Vec<FetchItem>>)> {
    let (mut events, mut items, mut expunges) = (Events::default(), None, false);
    if cursor.skip_word("NONE") {
        return Ok((events, items));
    }
    cursor.expect(b'(', "Expected events")?;
    loop {
        match cursor.atom()?.to_ascii_uppercase().as_str() {
            "MESSAGENEW" => {
                events.messages = true;
                if cursor.skip_word(" (") {
                    items = Some(item_list(cursor)?);
                }
            }
            "MESSAGEEXPUNGE" => expunges = true,
            "FLAGCHANGE" => events.flags = true,
            "MAILBOXNAME" => events.names = true,
            "SUBSCRIPTIONCHANGE" => events.subscriptions = true,
            "MAILBOXMETADATACHANGE" => events.metadata = true,
            "SERVERMETADATACHANGE" => events.server_metadata = true,
            _ => *has_unknown = true,
        }
        if cursor.skip(b')') {
            break;
        }
        cursor.space()?;
    }
    // RFC 5465 section 5.
    if events.messages != expunges || events.flags && !expunges {
        return syntax("MessageNew and MessageExpunge must be used together, and FlagChange requires both");
    }
    Ok((events, items))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> Parsed<NotifyArguments> {
        notify(&mut Cursor::new(text.as_bytes()), false)
    }

    #[test]
    fn groups_name_events_of_mailboxes() {
        assert_eq!(parse("NONE"), Ok(NotifyArguments::default()));
        let arguments = parse(
            "set status (selected-delayed (MessageNew (uid) MessageExpunge)) (subtree a (MailboxName FooBar)) \
             (personal NONE)",
        );
        let selected = SelectedEvents { delayed: true, flags: false, items: vec![FetchItem::Uid] };
        let names = Events { names: true, ..Events::default() };
        let expected = NotifyArguments {
            is_set: true,
            status: true,
            selected: Some(selected),
            others: vec![
                (MailboxFilter::Subtree(vec!["a".into()]), names),
                (MailboxFilter::Personal, Events::default()),
            ],
            has_unknown: true,
        };
        assert_eq!(arguments, Ok(expected));
    }

    #[test]
    fn bad_groups() {
        for bad in [
            "",
            "SET",
            "SET (selected)",
            "SET (selected (MessageNew))",
            "SET (selected (MailboxName))",
            "SET (personal (FlagChange))",
            "SET (personal (MessageNew (uid) MessageExpunge))",
            "SET (selected NONE) (selected-delayed NONE)",
            "SET (subtree-one a (MailboxName))",
            "SET (personal NONE",
        ] {
            assert!(parse(bad).is_err(), "{bad}");
        }
    }
}
