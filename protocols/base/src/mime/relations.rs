//! By what messages belong to one thread: the message ids in a header, and its subject without what replies add to it.

use super::encoded_word::decode_text;
use super::header::{fields, unfold};
use super::header_charset::is_legacy;
use super::scanner::Scanner;
use super::thread_subject::thread_subject;
use crate::limits::mime::{FIELD_VALUE_BYTES_MAX, RELATED_IDS_MAX};

/// What a header says of its message's relations (RFC 8621 section 3).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Relations {
    /// See [`thread_subject`].
    pub subject: String,
    /// Message ids without brackets, the closest relation first: that of the message, those of In-Reply-To, those of References
    /// from the last to the first. The first [`RELATED_IDS_MAX`].
    pub message_ids: Vec<Vec<u8>>,
}

impl Relations {
    /// Reads a header section, or its beginning. Of a repeated field the first counts.
    pub fn parse(header: &[u8]) -> Self {
        let (mut own, mut answered, mut references, mut subject) = (None, None, None, None);
        for field in fields(header) {
            let slot = match field.name.len() {
                7 if field.is("Subject") => &mut subject,
                10 if field.is("Message-ID") => &mut own,
                10 if field.is("References") => &mut references,
                11 if field.is("In-Reply-To") => &mut answered,
                _ => continue,
            };
            slot.get_or_insert_with(|| unfold(field.value));
        }
        let own = own.unwrap_or_default();
        let mut message_ids: Vec<Vec<u8>> = ids(&own).collect();
        if message_ids.is_empty() && !own.is_empty() {
            // Some programs leave the brackets away.
            message_ids.push(own.to_vec());
        }
        message_ids.truncate(1);
        message_ids.extend(ids(&answered.unwrap_or_default()));
        let references = references.unwrap_or_default();
        let mut referred: Vec<Vec<u8>> = ids(&references).collect();
        referred.reverse();
        message_ids.extend(referred);
        message_ids.truncate(RELATED_IDS_MAX);
        let subject = subject.unwrap_or_default();
        let subject = if is_legacy(&subject) {
            // In the charset of the text, as a reply repeats it.
            let mut scanner = Scanner::new();
            scanner.push(header);
            scanner.finish_digest().envelope.decoded_subject().unwrap_or_default()
        } else {
            decode_text(&subject[..subject.len().min(FIELD_VALUE_BYTES_MAX)])
        };
        Relations { subject: thread_subject(&subject), message_ids }
    }
}

/// What stands in angle brackets, without white space.
pub(super) fn ids(value: &[u8]) -> impl Iterator<Item = Vec<u8>> {
    value.split(|octet| *octet == b'<').skip(1).filter_map(|rest| {
        let end = rest.iter().position(|octet| *octet == b'>')?;
        let id: Vec<u8> = rest[..end].iter().copied().filter(|octet| !octet.is_ascii_whitespace()).collect();
        (!id.is_empty()).then_some(id)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn related(header: &str) -> Vec<String> {
        let relations = Relations::parse(header.as_bytes());
        relations.message_ids.iter().map(|id| String::from_utf8_lossy(id).into_owned()).collect()
    }

    #[test]
    fn the_closest_relation_comes_first() {
        let header = "Message-Id: <c@x>\r\nSubject: Re: a\r\nReferences: <1@x>\r\n <2@x> <3@x>\r\n\
                      In-Reply-To: Your mail of yesterday <3@x>\r\n\r\nMessage-ID: <body@x>\r\n";
        assert_eq!(related(header), ["c@x", "3@x", "3@x", "2@x", "1@x"]);
        assert_eq!(Relations::parse(header.as_bytes()).subject, "a");
    }

    #[test]
    fn a_raw_subject_is_that_of_its_encoded_reply() {
        let raw = Relations::parse(b"Subject: \xc4\xe0\r\nContent-Type: text/plain; charset=windows-1251\r\n\r\n");
        assert_eq!(raw.subject, Relations::parse(b"Subject: Re: =?utf-8?b?0JTQsA==?=\r\n").subject);
    }

    #[test]
    fn odd_ids_are_taken_as_they_are() {
        assert_eq!(related("Message-ID: 1@x\r\nMessage-ID: <2@x>\r\n"), ["1@x"]);
        assert_eq!(related("Message-ID: <a\r\n b@x> (comment)\r\nReferences: <> <open\r\n"), ["ab@x"]);
        assert!(related("In-Reply-To: nobody@x\r\n").is_empty());
        assert_eq!(Relations::parse(b""), Relations::default());
        let many = format!("References: {}\r\n", "<a@x>".repeat(RELATED_IDS_MAX + 1));
        assert_eq!(related(&many).len(), RELATED_IDS_MAX);
    }
}
