//! Does a message match? From the snapshot alone as far as that goes, and with all facts.

use std::io;

use super::{Key, SearchProgram};
use crate::date::day_of;
use crate::fetch::MessageFacts;
use crate::parser::search::{DateKind, DateOrder};
use crate::types::MessageState;
use model::mailbox::email::{EmailId, Location};
use model::{FolderId, Uid};
use protocols_base::mime::{
    Needle, RawText, ReadAt, TextSearch, WordSearch, envelope_contains, header_contains, read_header,
};
use words::Condition;

/// What the snapshot alone says: `None` when more must be known.
pub fn decide(program: &SearchProgram, state: &MessageState) -> Option<bool> {
    decide_key(&program.key, state, &|_| None)
}

/// What the snapshot and the full-text index say ([`SearchProgram::answers`]).
pub fn decide_email(program: &SearchProgram, state: &MessageState, email: EmailId) -> Option<bool> {
    decide_key(&program.key, state, &|question| program.answers.about(question, email))
}

/// Candidates that the full-text index does not rule out by their places, in their order.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Sifted {
    /// These match.
    pub matched: Vec<Uid>,
    /// [`decide_email`] may decide these.
    pub open: Vec<MessageState>,
    /// These have to be read.
    pub to_read: Vec<MessageState>,
}

/// Compares candidates of `folder`, ascending by UID, with the shortlist of [`SearchProgram::answers`].
pub fn sift(program: &SearchProgram, candidates: &[MessageState], folder: FolderId) -> Sifted {
    let Some(mut listed) = program.answers.shortlist() else {
        return Sifted { open: candidates.to_vec(), ..Sifted::default() };
    };
    let mut sifted = Sifted::default();
    for state in candidates {
        let place = Location { folder, uid: state.uid };
        if listed.first().is_some_and(|first| first.place < place) {
            listed = listed.split_at(listed.partition_point(|entry| entry.place < place)).1;
        }
        let here = || listed.iter().take_while(|entry| entry.place == place);
        let answer = |question| {
            program.answers.to(question)?;
            here().find(|entry| entry.question == question).map_or(Some(false), |entry| entry.answer)
        };
        match decide_key(&program.key, state, &answer) {
            Some(false) => {}
            // Only its row shows that it still exists.
            _ if here().next().is_none() => sifted.open.push(*state),
            Some(true) => sifted.matched.push(state.uid),
            None => sifted.to_read.push(*state),
        }
    }
    sifted
}

fn decide_key(key: &Key, state: &MessageState, indexed: &dyn Fn(usize) -> Option<bool>) -> Option<bool> {
    match key {
        Key::Asked(question, key) => indexed(*question).or_else(|| decide_key(key, state, indexed)),
        Key::Constant(value) => Some(*value),
        Key::Flag(flag) => Some(state.flags.contains(*flag)),
        Key::Uids(uids) => Some(uids.contains(state.uid)),
        Key::ModSeq(modseq) => Some(state.modseq >= *modseq),
        Key::Not(key) => decide_key(key, state, indexed).map(|value| !value),
        Key::And(keys) => {
            let mut known = true;
            for key in keys {
                match decide_key(key, state, indexed) {
                    Some(false) => return Some(false),
                    Some(true) => {}
                    None => known = false,
                }
            }
            known.then_some(true)
        }
        Key::Or(keys) => {
            let mut known = true;
            for key in keys {
                match decide_key(key, state, indexed) {
                    Some(true) => return Some(true),
                    Some(false) => {}
                    None => known = false,
                }
            }
            known.then_some(false)
        }
        _ => None,
    }
}

/// Whether a message matches. `now`: seconds since 1970 UTC. A fact that is not there matches nothing.
///
/// # Errors
/// The reader's.
pub fn matches(
    program: &SearchProgram,
    state: &MessageState,
    facts: &MessageFacts<'_>,
    now: i64,
    body: &mut dyn ReadAt,
) -> io::Result<bool> {
    let email = EmailId::parse(facts.email_id);
    Tester { program, state, facts, now, email, body, header: None, found: None, words: WordSearch::default() }
        .test(&program.key)
}

struct Tester<'a> {
    program: &'a SearchProgram,
    state: &'a MessageState,
    facts: &'a MessageFacts<'a>,
    now: i64,
    /// `None` when its row was not looked up.
    email: Option<EmailId>,
    body: &'a mut dyn ReadAt,
    /// The header section, once a key has asked for it.
    header: Option<Vec<u8>>,
    /// Which of the program's texts are there, once a key has asked.
    found: Option<Vec<bool>>,
    words: WordSearch,
}

impl Tester<'_> {
    fn test(&mut self, key: &Key) -> io::Result<bool> {
        match key {
            Key::Not(key) => Ok(!self.test(key)?),
            Key::And(keys) => {
                for key in keys {
                    if !self.test(key)? {
                        return Ok(false);
                    }
                }
                Ok(true)
            }
            Key::Or(keys) => {
                for key in keys {
                    if self.test(key)? {
                        return Ok(true);
                    }
                }
                Ok(false)
            }
            Key::Header(name, needle) => self.header(name, needle),
            Key::Text(at) => self.text(*at),
            Key::Words(condition) => self.has_words(condition),
            Key::Asked(question, key) => {
                let known = self.email.and_then(|email| self.program.answers.about(*question, email));
                known.map_or_else(|| self.test(key), Ok)
            }
            key => Ok(decide_key(key, self.state, &|_| None).unwrap_or_else(|| self.fact(key))),
        }
    }

    /// Keys that need facts but no reading.
    fn fact(&self, key: &Key) -> bool {
        let facts = self.facts;
        let text = |text: Option<&RawText>, needle: &Needle| text.is_some_and(|text| needle.is_in_raw(text));
        match key {
            Key::Larger(size) => facts.size_bytes > *size,
            Key::Smaller(size) => facts.size_bytes < *size,
            Key::Younger(seconds) => facts.internaldate >= self.now.saturating_sub((*seconds).into()),
            Key::Older(seconds) => facts.internaldate <= self.now.saturating_sub((*seconds).into()),
            Key::EmailId(id) => facts.email_id == id,
            Key::ThreadId(id) => facts.thread_id == Some(id),
            Key::Date(kind, order, day) => self.date(*kind).is_some_and(|date| match order {
                DateOrder::Before => date < *day,
                DateOrder::On => date == *day,
                DateOrder::Since => date >= *day,
            }),
            Key::Address(field, needle) => {
                facts.envelope.is_some_and(|envelope| envelope_contains(envelope, *field, needle))
            }
            Key::Subject(needle) => text(facts.envelope.and_then(|envelope| envelope.subject.as_ref()), needle),
            Key::MessageId(needle) => text(facts.envelope.and_then(|envelope| envelope.message_id.as_ref()), needle),
            Key::InReplyTo(needle) => text(facts.envelope.and_then(|envelope| envelope.in_reply_to.as_ref()), needle),
            _ => false,
        }
    }

    fn date(&self, kind: DateKind) -> Option<i64> {
        match kind {
            DateKind::Internal => Some(day_of(self.facts.internaldate)),
            DateKind::Sent => self.facts.sent_date.map(|date| date.local_day()),
            // RFC 8514 section 4.2: without a save date the internal date answers.
            DateKind::Saved => Some(day_of(self.facts.savedate.unwrap_or(self.facts.internaldate))),
        }
    }

    fn header(&mut self, name: &str, needle: &Needle) -> io::Result<bool> {
        let Some(structure) = self.facts.structure else { return Ok(false) };
        let Some(root) = structure.root() else { return Ok(false) };
        let header = match self.header.take() {
            Some(header) => header,
            None => read_header(structure, root, self.body)?,
        };
        let is_found = header_contains(&header, name, needle);
        self.header = Some(header);
        Ok(is_found)
    }

    /// The first key of its kind reads the message for all of them.
    fn text(&mut self, at: usize) -> io::Result<bool> {
        let Some(structure) = self.facts.structure else { return Ok(false) };
        let found = match self.found.take() {
            Some(found) => found,
            None => TextSearch::run(structure, &self.program.texts, self.body)?,
        };
        let is_found = found.get(at).copied().unwrap_or(false);
        self.found = Some(found);
        Ok(is_found)
    }

    fn has_words(&mut self, condition: &Condition) -> io::Result<bool> {
        let Some((envelope, structure)) = self.facts.envelope.zip(self.facts.structure) else { return Ok(false) };
        self.words.has(condition, envelope, structure, self.body)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::imap::SEARCH_QUESTIONS_MAX;
    use crate::parser::cursor::Cursor;
    use crate::parser::search::search;
    use crate::search::{Listed, compile};
    use crate::snapshot::Snapshot;
    use crate::types::{Flags, Rights, Selected};
    use protocols_base::mime::Scanner;
    use protocols_base::store::Indexed;
    use std::sync::Arc;

    const STATE: MessageState = MessageState { uid: 7, modseq: 9, flags: Flags(1 | 1 << 8) };
    const MESSAGE: &[u8] =
        b"From: \"Ann\" (x) <ann@example.org>\r\nSubject: =?utf-8?q?Gr=C3=BC=C3=9Fe?=\r\nX-Odd: yes\r\n\r\nHello World\r\n";

    fn program(text: &str) -> SearchProgram {
        let arguments = search(&mut Cursor::new(text.as_bytes())).unwrap();
        let selected = Selected {
            folder: model::FolderId(1),
            uidvalidity: 1,
            uidnext: 8,
            highest_modseq: 9,
            messages: Arc::new(vec![STATE]),
            keywords: Arc::new(vec!["$Junk".into()]),
            rights: Rights::ALL,
            has_own_seen: false,
            stale: false,
            vanished: None,
        };
        compile(&arguments.key, &Snapshot::new(&selected, false))
    }

    #[test]
    fn the_snapshot_decides_what_it_can() {
        for (text, expected) in [
            ("SEEN KEYWORD $junk", Some(true)),
            ("UNSEEN SUBJECT x", Some(false)),
            ("SEEN SUBJECT x", None),
            ("OR SEEN SUBJECT x", Some(true)),
            ("NOT (OR DELETED BODY x)", None),
            ("UID 1:9 MODSEQ 9 1", Some(true)),
            ("KEYWORD unknown", Some(false)),
            ("NEW", Some(false)),
        ] {
            assert_eq!(decide(&program(text), &STATE), expected, "{text}");
        }
    }

    #[test]
    fn content_is_tested() {
        let mut scanner = Scanner::new();
        scanner.push(MESSAGE);
        let digest = scanner.finish_digest();
        let facts = MessageFacts {
            internaldate: 86_400 * 10 + 5,
            size_bytes: MESSAGE.len() as u64,
            email_id: "M1",
            envelope: Some(&digest.envelope),
            sent_date: digest.sent_date,
            structure: Some(&digest.structure),
            ..MessageFacts::default()
        };
        for (text, expected) in [
            ("FROM ANN", true),
            ("FROM bob", false),
            // As it is written, not as the envelope has it.
            ("HEADER From {11}\r\n\"Ann\" (x) <", true),
            ("FROM {5}\r\n(x) <", false),
            ("HEADER To \"\"", false),
            ("SUBJECT gr\u{fc}\u{df}e", true),
            ("HEADER X-Odd YES", true),
            ("HEADER X-None \"\"", false),
            ("BODY \"hello world\"", true),
            ("TEXT x-odd", true),
            ("BODY x-odd", false),
            ("OR BODY x-odd (TEXT x-odd NOT TEXT nowhere)", true),
            ("OR TEXT nowhere OR BODY neither TEXT none", false),
            ("ON 11-Jan-1970", true),
            ("BEFORE 11-Jan-1970", false),
            ("SENTSINCE 1-Jan-1970", false),
            ("YOUNGER 10", true),
            ("OLDER 10", false),
            ("LARGER 5 SMALLER 5000", true),
            ("NOT EMAILID M1", false),
            ("OR (SEEN NOT SEEN) FROM ann", true),
        ] {
            let mut charset = String::from("CHARSET UTF-8 ");
            charset.push_str(&text.replace("gr\u{fc}\u{df}e", "{7}\r\ngr\u{fc}\u{df}e"));
            let mut body = MESSAGE;
            assert_eq!(
                matches(&program(&charset), &STATE, &facts, facts.internaldate + 5, &mut body).unwrap(),
                expected,
                "{text}"
            );
        }
    }

    #[test]
    fn the_full_text_index_spares_reading() {
        let email = EmailId([7; 20]);
        for (text, answers, expected) in [
            // What cannot have the string is not read, and what may have it is.
            ("TEXT hello", vec![Some(false)], Some(false)),
            ("TEXT hello", vec![None], None),
            ("NOT TEXT hello", vec![Some(false)], Some(true)),
            ("FUZZY TEXT hello", vec![Some(true)], Some(true)),
            ("FUZZY SUBJECT \"one two\"", vec![Some(true), Some(false)], Some(false)),
            ("OR SUBJECT hello HEADER X-Odd \"\"", vec![Some(false), None], None),
            ("BODY it", vec![Some(true)], Some(true)),
            ("HEADER X-Odd yes", vec![Some(false), None], Some(false)),
            ("HEADER X-Odd yes", vec![None, Some(false)], Some(false)),
            ("SUBJECT \"\"", vec![], None),
        ] {
            let program = program(text);
            assert_eq!(program.questions.len(), answers.len(), "{text}");
            assert_eq!((decide(&program, &STATE), program.answers.are_there()), (None, false), "{text}");
            let indexed = |answer: Option<bool>| {
                let indexed: Indexed = Box::new(move |asked| answer.filter(|_| asked == email));
                Some(indexed)
            };
            program.answers.set(answers.into_iter().map(indexed).collect(), None);
            assert_eq!(decide_email(&program, &STATE, email), expected, "{text}");
            assert_eq!(decide_email(&program, &STATE, EmailId([8; 20])), None, "{text}");
        }
        let many = program(&"TEXT hello ".repeat(SEARCH_QUESTIONS_MAX + 5).trim_end().replace("hello", "any"));
        assert_eq!(many.questions.len(), SEARCH_QUESTIONS_MAX);
    }

    #[test]
    fn a_shortlist_rules_out_only_what_needs_a_hit() {
        let (listed, other) = (FolderId(1), FolderId(2));
        for (text, answered, expected) in [
            ("TEXT hello", [true, true], true),
            ("NOT TEXT hello", [true, true], false),
            ("OR TEXT hello LARGER 5", [true, true], false),
            ("OR TEXT hello TEXT world", [true, true], true),
            ("OR TEXT hello TEXT world", [true, false], false),
        ] {
            let program = program(text);
            let answers = answered.map(|is_answered| is_answered.then(|| Box::new(|_| None) as Indexed));
            let place = Location { folder: listed, uid: STATE.uid };
            program.answers.set(answers.into(), Some(vec![Listed { place, question: 0, answer: None }]));
            assert_ne!(sift(&program, &[STATE], listed), Sifted::default(), "{text}");
            assert_eq!(sift(&program, &[STATE], other) == Sifted::default(), expected, "{text}");
        }
    }

    #[test]
    fn only_what_the_shortlist_leaves_undecided_is_read() {
        let states = |uids: &[u32]| uids.iter().map(|uid| MessageState { uid: *uid, ..STATE }).collect::<Vec<_>>();
        let yes = Some(true);
        let answers = [(1, 3, 0, yes), (2, 1, 0, yes), (2, 4, 0, yes), (2, 4, 1, yes), (2, 6, 0, yes), (2, 9, 0, None)];
        for (text, matched, open, to_read) in [
            ("SUBJECT hello", &[4, 6][..], &[][..], &[9][..]),
            ("NOT SUBJECT hello", &[], &[3, 10], &[9]),
            ("SUBJECT hello SUBJECT world", &[4], &[], &[]),
            ("SUBJECT hello LARGER 5", &[], &[], &[4, 6, 9]),
        ] {
            let program = program(text);
            let shortlist = answers.map(|(folder, uid, question, answer)| Listed {
                place: Location { folder: FolderId(folder), uid },
                question,
                answer,
            });
            let indexed = program.questions.iter().map(|_| Some(Box::new(|_| None) as Indexed)).collect();
            program.answers.set(indexed, Some(shortlist.into()));
            let sifted = sift(&program, &states(&[3, 4, 6, 9, 10]), FolderId(2));
            assert_eq!(
                sifted,
                Sifted { matched: matched.to_vec(), open: states(open), to_read: states(to_read) },
                "{text}"
            );
        }
    }

    #[test]
    fn the_index_proves_a_string_only_where_it_knows_the_field_and_the_whole_string() {
        let long = format!("BODY {}", "x".repeat(300));
        for (text, expected) in [
            ("TEXT \"a b\" BODY c FROM d HEADER Message-ID e", &[true; 4][..]),
            ("HEADER X-Odd yes HEADER X-Other \"\"", &[false; 3]),
            (long.as_str(), &[false]),
        ] {
            assert_eq!(Vec::from_iter(program(text).questions.iter().map(words::Question::is_sufficient)), expected);
        }
    }
}
