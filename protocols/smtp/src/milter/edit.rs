//! Applies what filters ask to change to a header section.

use super::answer::Change;
use super::header::end_of_field;
use memchr::memchr;

/// Beginnings of the names of fields that hold a filter's verdict.
const VERDICTS: [&str; 2] = ["x-spam", "x-virus"];

struct Field {
    bytes: Vec<u8>,
    /// It goes above the Received field of this host, where a sender cannot write.
    is_added: bool,
}

/// The header fields that are added, each with its CRLF, and the section with the changes. A change counts the fields
/// that were added before it, after those of the section. A verdict that replaces a field of the sender counts as added.
pub fn edit(section: &[u8], changes: &[Change]) -> (String, Vec<u8>) {
    let (mut added, mut changed) = (Vec::new(), Vec::with_capacity(section.len()));
    for field in changed_fields(section, changes) {
        let target = if field.is_added { &mut added } else { &mut changed };
        target.extend(field.bytes);
    }
    (String::from_utf8_lossy(&added).into_owned(), changed)
}

/// The changed section for the next filter, with the fields in the order in which its changes count them.
pub fn as_counted(section: &[u8], changes: &[Change]) -> Vec<u8> {
    changed_fields(section, changes).into_iter().flat_map(|field| field.bytes).collect()
}

fn changed_fields(section: &[u8], changes: &[Change]) -> Vec<Field> {
    let mut fields = Vec::new();
    let mut rest = section;
    while !rest.is_empty() {
        let (field, behind) = rest.split_at(end_of_field(rest));
        fields.push(Field { bytes: field.to_vec(), is_added: false });
        rest = behind;
    }
    for change in changes {
        let (name, value, at) = match change {
            Change::AddField { name, value } => (name, value, None),
            Change::ChangeField { place, name, value } => {
                let mut named = fields.iter().enumerate().filter(|(_, field)| is_named(&field.bytes, name));
                let at = named.nth(place.saturating_sub(1)).map(|(at, _)| at);
                if value.is_empty() {
                    at.into_iter().for_each(|at| drop(fields.remove(at)));
                    continue;
                }
                (name, value, at)
            }
            Change::Quarantine(_) | Change::Envelope(_) => continue,
        };
        let bytes = format!("{name}: {value}\r\n").into_bytes();
        match at.and_then(|at| fields.get_mut(at)) {
            Some(field) => *field = Field { bytes, is_added: field.is_added || is_verdict(name) },
            None => fields.push(Field { bytes, is_added: true }),
        }
    }
    fields
}

fn is_verdict(name: &str) -> bool {
    VERDICTS.iter().any(|start| name.get(..start.len()).is_some_and(|found| found.eq_ignore_ascii_case(start)))
}

fn is_named(field: &[u8], name: &str) -> bool {
    let end = memchr(b':', field).unwrap_or_default();
    field.get(..end).is_some_and(|found| found.trim_ascii_end().eq_ignore_ascii_case(name.as_bytes()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn change(place: usize, name: &str, value: &str) -> Change {
        Change::ChangeField { place, name: name.into(), value: value.into() }
    }

    #[test]
    fn a_verdict_replaces_the_senders_and_stands_with_the_added_fields() {
        let changes = [change(1, "X-Spam", "Yes")];
        assert_eq!(edit(b"A: 1\r\nX-Spam: No\r\n", &changes), ("X-Spam: Yes\r\n".into(), b"A: 1\r\n".to_vec()));
        let changes = [Change::AddField { name: "B".into(), value: "1".into() }, change(1, "B", "2")];
        assert_eq!(edit(b"", &changes), ("B: 2\r\n".into(), Vec::new()));
    }

    #[test]
    fn fields_are_changed_deleted_and_added() {
        let section = b"A: 1\r\nb : 2\r\n\tmore\r\nA: 3\r\nodd\r\n";
        let changes = [
            change(2, "a", "three"),
            change(1, "B", ""),
            change(1, "New", "x"),
            change(9, "None", ""),
            Change::AddField { name: "Top".into(), value: "y".into() },
        ];
        let (added, section) = edit(section, &changes);
        assert_eq!(added, "New: x\r\nTop: y\r\n");
        assert_eq!(String::from_utf8(section).unwrap(), "A: 1\r\na: three\r\nodd\r\n");
        assert_eq!(edit(b"A: 1\r\n", &[]), (String::new(), b"A: 1\r\n".to_vec()));
    }
}
