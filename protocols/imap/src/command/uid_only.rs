//! UIDONLY (RFC 9586): which commands name messages by sequence number, which an enabled client must not do any more.

use crate::parser::command::{Addressing, Command};
use crate::parser::search::SearchKey;
use crate::parser::sequence::SequenceSet;

pub(super) fn has_sequence_numbers(command: &Command) -> bool {
    match command {
        Command::Fetch(_, addressing)
        | Command::Store(_, addressing)
        | Command::Copy(_, _, addressing)
        | Command::Move(_, _, addressing) => *addressing == Addressing::Sequence,
        Command::Search(arguments, addressing) | Command::Order(_, arguments, addressing) => {
            *addressing == Addressing::Sequence || key_has(&arguments.key)
        }
        Command::Esearch(_, arguments) => key_has(&arguments.key),
        Command::Select(arguments) => arguments.qresync.as_ref().is_some_and(|qresync| qresync.matching.is_some()),
        _ => false,
    }
}

/// As deep as keys may nest.
fn key_has(key: &SearchKey) -> bool {
    match key {
        SearchKey::And(keys) | SearchKey::Or(keys) => keys.iter().any(key_has),
        SearchKey::Not(key) => key_has(key),
        SearchKey::Sequence(set) => *set != SequenceSet::Saved,
        _ => false,
    }
}
