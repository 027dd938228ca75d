//! From search keys as written to a program for one snapshot.

use super::{Answers, Key, SearchNeeds, SearchProgram};
use crate::limits::imap::SEARCH_QUESTIONS_MAX;
use crate::parser::command::Addressing;
use crate::parser::search::{DateKind, SearchKey};
use crate::parser::sequence::SequenceSet;
use crate::snapshot::Snapshot;
use crate::types::Flags;
use protocols_base::mime::{AddressField, Needle, TextScope};
use words::{Field, Phrase, Question, Scope, Substring};

/// Resolves sets and keywords, prepares needles, and puts what is cheap first.
pub fn compile(key: &SearchKey, snapshot: &Snapshot) -> SearchProgram {
    let mut compiler = Compiler {
        snapshot,
        needs: SearchNeeds::default(),
        asks_modseq: false,
        keys: 0,
        texts: Vec::new(),
        questions: Vec::new(),
    };
    let key = compiler.key(key);
    let Compiler { needs, asks_modseq, keys, texts, questions, .. } = compiler;
    SearchProgram { needs, asks_modseq, keys, key, texts, questions, answers: Answers::default() }
}

struct Compiler<'a> {
    snapshot: &'a Snapshot,
    needs: SearchNeeds,
    asks_modseq: bool,
    keys: usize,
    texts: Vec<(TextScope, Needle)>,
    questions: Vec<Question>,
}

impl Compiler<'_> {
    fn key(&mut self, key: &SearchKey) -> Key {
        self.keys += 1;
        match key {
            SearchKey::All => Key::Constant(true),
            // Filters are searches by now.
            SearchKey::Recent | SearchKey::Filter(_) => Key::Constant(false),
            SearchKey::SaveDateSupported => Key::Constant(true),
            SearchKey::And(keys) => Key::And(self.by_cost(keys)),
            SearchKey::Or(keys) => Key::Or(self.by_cost(keys)),
            SearchKey::Not(key) => Key::Not(Box::new(self.key(key))),
            SearchKey::Sequence(set) => self.set(set, Addressing::Sequence),
            SearchKey::Uid(set) => self.set(set, Addressing::Uid),
            SearchKey::Flag(flag) => Key::Flag(*flag),
            SearchKey::Keyword(name) => self.keyword(name),
            SearchKey::ModSeq(modseq) => {
                self.asks_modseq = true;
                Key::ModSeq(*modseq)
            }
            key => self.content(key),
        }
    }

    fn by_cost(&mut self, keys: &[SearchKey]) -> Vec<Key> {
        let mut keys: Vec<Key> = keys.iter().map(|key| self.key(key)).collect();
        keys.sort_by_cached_key(cost);
        keys
    }

    fn set(&self, set: &SequenceSet, addressing: Addressing) -> Key {
        let selection = self.snapshot.select_existing(set, addressing);
        Key::Uids(self.snapshot.uids(&selection))
    }

    /// A keyword the folder does not have is on no message.
    fn keyword(&self, name: &str) -> Key {
        let index = self.snapshot.keywords.iter().position(|known| known.eq_ignore_ascii_case(name));
        match index.map(Flags::keyword) {
            Some(flag) => Key::Flag(flag),
            None => Key::Constant(false),
        }
    }

    /// Keys that the snapshot cannot answer.
    fn content(&mut self, key: &SearchKey) -> Key {
        match key {
            SearchKey::Date(DateKind::Sent, ..) => self.needs.envelope = true,
            SearchKey::Header(..) | SearchKey::Envelope(..) => {}
            SearchKey::Body(_) | SearchKey::Text(_) | SearchKey::Words(..) => {
                (self.needs.structure, self.needs.body) = (true, true);
            }
            SearchKey::ThreadId(_) => self.needs.thread = true,
            _ => self.needs.record = true,
        }
        match key {
            SearchKey::Larger(size) => Key::Larger(*size),
            SearchKey::Smaller(size) => Key::Smaller(*size),
            SearchKey::Date(kind, order, day) => Key::Date(*kind, *order, *day),
            SearchKey::Younger(seconds) => Key::Younger(*seconds),
            SearchKey::Older(seconds) => Key::Older(*seconds),
            SearchKey::EmailId(id) => Key::EmailId(id.clone()),
            SearchKey::ThreadId(id) => Key::ThreadId(id.clone()),
            SearchKey::Envelope(name, text) => self.envelope(name, &Needle::new(text)),
            SearchKey::Header(name, text) => self.header(name, &Needle::new(text)),
            SearchKey::Body(text) => self.text(TextScope::Body, text),
            SearchKey::Text(text) => self.text(TextScope::Whole, text),
            SearchKey::Words(field, phrases) => {
                Key::And(phrases.iter().map(|phrase| self.words(*field, phrase)).collect())
            }
            // Answered by `key`.
            _ => Key::Constant(false),
        }
    }

    fn text(&mut self, scope: TextScope, text: &str) -> Key {
        let needle = Needle::new(text);
        self.texts.push((scope, needle.clone()));
        let key = Key::Text(self.texts.len() - 1);
        if scope == TextScope::Body {
            return self.string(&needle, &[Scope::Body], key);
        }
        // A subject that has the string spares reading the message.
        self.needs.envelope = true;
        let key = Key::Or(vec![Key::Subject(needle.clone()), key]);
        self.string(&needle, &[Scope::Subject, Scope::Headers, Scope::Body], key)
    }

    /// A key that looks for a string in exactly these scopes.
    fn string(&mut self, needle: &Needle, scopes: &[Scope], key: Key) -> Key {
        self.asked(needle.substring(scopes).map(Question::String), key)
    }

    /// A key that only a message with this string in some header field matches.
    fn in_some_field(&mut self, needle: &Needle, key: Key) -> Key {
        let string = needle.substring(&[Scope::Headers, Scope::Values]);
        self.asked(string.map(|string| Question::String(Substring { is_sufficient: false, ..string })), key)
    }

    fn words(&mut self, field: Option<Field>, phrase: &Phrase) -> Key {
        self.keys += 1;
        let condition = words::Condition { field, phrase: phrase.clone() };
        self.asked(Some(Question::Words(condition.clone())), Key::Words(condition))
    }

    fn asked(&mut self, question: Option<Question>, key: Key) -> Key {
        let Some(question) = question.filter(|_| self.questions.len() < SEARCH_QUESTIONS_MAX) else { return key };
        self.questions.push(question);
        Key::Asked(self.questions.len() - 1, Box::new(key))
    }

    fn envelope(&mut self, name: &str, needle: &Needle) -> Key {
        self.needs.envelope = true;
        let address = |field| Key::Address(field, needle.clone());
        let (scope, key) = match name {
            "FROM" => (Scope::From, address(AddressField::From)),
            "TO" => (Scope::To, address(AddressField::To)),
            "CC" => (Scope::Cc, address(AddressField::Cc)),
            "BCC" => (Scope::Bcc, address(AddressField::Bcc)),
            _ => (Scope::Subject, Key::Subject(needle.clone())),
        };
        self.string(needle, &[scope], key)
    }

    /// HEADER looks at the text of the field. The envelope has that of some fields, which spares reading the message.
    fn header(&mut self, name: &str, needle: &Needle) -> Key {
        let (scope, key) = match name.to_ascii_uppercase().as_str() {
            "SUBJECT" => (Scope::Subject, Key::Subject(needle.clone())),
            "MESSAGE-ID" => (Scope::MessageId, Key::MessageId(needle.clone())),
            "IN-REPLY-TO" => (Scope::InReplyTo, Key::InReplyTo(needle.clone())),
            _ => {
                (self.needs.structure, self.needs.body) = (true, true);
                let key = self.in_some_field(needle, Key::Header(name.to_owned(), needle.clone()));
                // Decoding leaves such a name as it is.
                let is_plain = name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
                return if is_plain { self.in_some_field(&Needle::new(name), key) } else { key };
            }
        };
        self.needs.envelope = true;
        self.string(needle, &[scope], key)
    }
}

/// Rank of what a key reads: snapshot, record, envelope, header, body.
fn cost(key: &Key) -> u8 {
    match key {
        Key::Constant(_) | Key::Uids(_) | Key::Flag(_) | Key::ModSeq(_) => 0,
        Key::And(keys) | Key::Or(keys) => keys.iter().map(cost).max().unwrap_or(0),
        Key::Not(key) | Key::Asked(_, key) => cost(key),
        Key::Date(DateKind::Sent, ..) | Key::Address(..) | Key::Subject(_) | Key::MessageId(_) | Key::InReplyTo(_) => 2,
        Key::Header(..) => 3,
        Key::Text(_) | Key::Words(_) => 4,
        _ => 1,
    }
}
