//! Parses the keys of a search program (RFC 9051 section 6.4.4).

use super::cursor::{Cursor, Parsed, exceeded, syntax, utf8};
use super::date::date;
use super::search::{Charset, DateKind, DateOrder, SearchKey};
use super::search_fuzzy::fuzzy;
use super::search_nesting::{Nested, Open, Word};
use super::sequence::{SequenceEnd, SequenceSet, sequence_set};
use crate::limits::imap::SEARCH_DEPTH_MAX;
use crate::types::Flags;

pub(super) struct KeyParser<'a, 'b> {
    pub(super) cursor: &'a mut Cursor<'b>,
    pub(super) charset: Option<Charset>,
    /// `FUZZY` keys that wait for their argument: what is read now is a part of it.
    pub(super) fuzzy_open: usize,
    pub(super) has_fuzzy: bool,
}

impl KeyParser<'_, '_> {
    /// Without recursion: a command of 64 KiB has room for thousands of open keys.
    ///
    /// ```text
    /// search-key = "ALL" / "ANSWERED" / ... / "NOT" SP search-key / "OR" SP search-key SP search-key
    ///            / "FUZZY" SP search-key / sequence-set / "(" search-key *(SP search-key) ")"
    /// ```
    pub(super) fn program(&mut self) -> Parsed<SearchKey> {
        let mut open = vec![Open::List(None)];
        loop {
            if self.cursor.skip(b'(') {
                open.push(Open::List(None));
                continue;
            }
            let key = match self.word()? {
                Word::Key(key) => key,
                Word::Open(key) => {
                    self.cursor.space()?;
                    open.push(key);
                    continue;
                }
            };
            if let Some(program) = self.close(&mut open, Nested::new(key))? {
                return Ok(program.key);
            }
        }
    }

    /// Gives a complete key to what waits for it, up to one that waits for another; the last of all is the program.
    fn close(&mut self, open: &mut Vec<Open>, mut key: Nested) -> Parsed<Option<Nested>> {
        while let Some(waiting) = open.pop() {
            if key.depth > SEARCH_DEPTH_MAX {
                return exceeded(SEARCH_DEPTH_MAX, "levels of nested search keys");
            }
            key = match waiting {
                Open::Not => key.negated(),
                Open::Fuzzy => {
                    self.fuzzy_open -= 1;
                    key
                }
                Open::Or(None) => {
                    self.cursor.space()?;
                    open.push(Open::Or(Some(key)));
                    return Ok(None);
                }
                Open::Or(Some(first)) => first.or(key),
                Open::List(before) => {
                    let all = match before {
                        Some(before) => before.and(key),
                        None => key,
                    };
                    if self.cursor.skip(b' ') {
                        open.push(Open::List(Some(all)));
                        return Ok(None);
                    }
                    if !open.is_empty() {
                        self.cursor.expect(b')', "Missing closing parenthesis")?;
                    }
                    all
                }
            };
        }
        Ok(Some(key))
    }

    fn word(&mut self) -> Parsed<Word> {
        if matches!(self.cursor.peek(), Some(b'0'..=b'9' | b'*' | b'$')) {
            return sequence_set(self.cursor).map(|set| Word::Key(SearchKey::Sequence(set)));
        }
        let name = self.cursor.atom()?.to_ascii_uppercase();
        match name.as_str() {
            "NOT" => Ok(Word::Open(Open::Not)),
            "OR" => Ok(Word::Open(Open::Or(None))),
            "FUZZY" => {
                (self.fuzzy_open, self.has_fuzzy) = (self.fuzzy_open + 1, true);
                Ok(Word::Open(Open::Fuzzy))
            }
            name => self.flag_key(name).map(Word::Key),
        }
    }

    /// Keys without argument.
    fn flag_key(&mut self, name: &str) -> Parsed<SearchKey> {
        let unset = |flag| SearchKey::Not(Box::new(SearchKey::Flag(flag)));
        Ok(match name {
            "ALL" => SearchKey::All,
            "ANSWERED" => SearchKey::Flag(Flags::ANSWERED),
            "DELETED" => SearchKey::Flag(Flags::DELETED),
            "DRAFT" => SearchKey::Flag(Flags::DRAFT),
            "FLAGGED" => SearchKey::Flag(Flags::FLAGGED),
            "SEEN" => SearchKey::Flag(Flags::SEEN),
            "UNANSWERED" => unset(Flags::ANSWERED),
            "UNDELETED" => unset(Flags::DELETED),
            "UNDRAFT" => unset(Flags::DRAFT),
            "UNFLAGGED" => unset(Flags::FLAGGED),
            "UNSEEN" => unset(Flags::SEEN),
            "NEW" | "RECENT" => SearchKey::Recent,
            "OLD" => SearchKey::Not(Box::new(SearchKey::Recent)),
            "SAVEDATESUPPORTED" => SearchKey::SaveDateSupported,
            name => return self.argument_key(name),
        })
    }

    /// Keys with arguments.
    fn argument_key(&mut self, name: &str) -> Parsed<SearchKey> {
        if let Some((kind, order)) = date_key(name) {
            self.cursor.space()?;
            return Ok(SearchKey::Date(kind, order, date(self.cursor)?));
        }
        if !ARGUMENT_KEYS.contains(&name) {
            return syntax("Unknown search key");
        }
        self.cursor.space()?;
        let key = match name {
            "BCC" | "CC" | "FROM" | "SUBJECT" | "TO" => SearchKey::Envelope(name.to_owned(), self.text()?),
            "BODY" => SearchKey::Body(self.text()?),
            "TEXT" => SearchKey::Text(self.text()?),
            "HEADER" => {
                let field = self.cursor.astring_text()?;
                self.cursor.space()?;
                SearchKey::Header(field, self.text()?)
            }
            "KEYWORD" => SearchKey::Keyword(self.cursor.atom()?.to_owned()),
            "UNKEYWORD" => SearchKey::Not(Box::new(SearchKey::Keyword(self.cursor.atom()?.to_owned()))),
            "LARGER" => SearchKey::Larger(self.cursor.number64()?),
            "SMALLER" => SearchKey::Smaller(self.cursor.number64()?),
            "UID" => SearchKey::Uid(sequence_set(self.cursor)?),
            // RFC 9738 section 3.2. Unlike `UID n:*` they never name the last message alone.
            "UIDAFTER" => uids_between(self.cursor.nonzero()?.checked_add(1), Some(u32::MAX)),
            "UIDBEFORE" => uids_between(Some(1), self.cursor.nonzero()?.checked_sub(1).filter(|last| *last > 0)),
            "OLDER" => SearchKey::Older(self.cursor.nonzero()?),
            "YOUNGER" => SearchKey::Younger(self.cursor.nonzero()?),
            "MODSEQ" => self.modseq()?,
            "FILTER" => SearchKey::Filter(self.cursor.atom()?.to_owned()),
            "EMAILID" => SearchKey::EmailId(self.cursor.astring_text()?),
            _ => SearchKey::ThreadId(self.cursor.astring_text()?),
        };
        Ok(if self.fuzzy_open > 0 { fuzzy(key) } else { key })
    }

    /// ```text
    /// search-modsequence = "MODSEQ" [SP entry-flag-name SP entry-type-req] SP mod-sequence-valzer
    /// ```
    /// Per-flag modseqs are not kept: the message's own answers for all of them (RFC 7162 section 3.1.5).
    fn modseq(&mut self) -> Parsed<SearchKey> {
        if self.cursor.peek() == Some(b'"') {
            self.cursor.string()?;
            self.cursor.space()?;
            self.cursor.atom()?;
            self.cursor.space()?;
        }
        self.cursor.number64().map(SearchKey::ModSeq)
    }

    fn text(&mut self) -> Parsed<String> {
        let bytes = self.cursor.astring()?;
        if self.charset == Some(Charset::Unknown) { Ok(String::new()) } else { utf8(bytes) }
    }
}

/// No messages when an end is missing.
fn uids_between(first: Option<u32>, last: Option<u32>) -> SearchKey {
    let range = first.zip(last).map(|(first, last)| (SequenceEnd::Number(first), SequenceEnd::Number(last)));
    SearchKey::Uid(SequenceSet::Ranges(range.into_iter().collect()))
}

const ARGUMENT_KEYS: [&str; 21] = [
    "BCC",
    "BODY",
    "CC",
    "EMAILID",
    "FILTER",
    "FROM",
    "HEADER",
    "KEYWORD",
    "LARGER",
    "MODSEQ",
    "OLDER",
    "SMALLER",
    "SUBJECT",
    "TEXT",
    "THREADID",
    "TO",
    "UID",
    "UIDAFTER",
    "UIDBEFORE",
    "UNKEYWORD",
    "YOUNGER",
];

fn date_key(name: &str) -> Option<(DateKind, DateOrder)> {
    let (kind, order) = match name {
        "SAVEDBEFORE" | "SAVEDON" | "SAVEDSINCE" => (DateKind::Saved, name.get(5..)?),
        "SENTBEFORE" | "SENTON" | "SENTSINCE" => (DateKind::Sent, name.get(4..)?),
        _ => (DateKind::Internal, name),
    };
    match order {
        "BEFORE" => Some((kind, DateOrder::Before)),
        "ON" => Some((kind, DateOrder::On)),
        "SINCE" => Some((kind, DateOrder::Since)),
        _ => None,
    }
}
