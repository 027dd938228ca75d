//! SEARCH: its arguments as written, and the parser of return options and charset. `search_keys` parses the keys.

use super::cursor::{Cursor, Parsed, syntax};
use super::fetch::item_list;
use super::partial::PartialRange;
use super::search_keys::KeyParser;
use super::sequence::SequenceSet;
use crate::fetch::FetchItem;
use crate::types::{Flags, ModSeq};
use serde::{Deserialize, Serialize};
use words::{Field, Phrase};

/// Arguments of SEARCH.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SearchArguments {
    /// `None`: no RETURN.
    pub returning: Option<SearchReturn>,
    /// `None`: no CHARSET.
    pub charset: Option<Charset>,
    /// What to find.
    pub key: SearchKey,
    /// `UPDATE (...)`: what to show of new messages that match (RFC 5465 section 7).
    pub update_items: Vec<FetchItem>,
}

/// The charset of the texts to find.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Charset {
    /// US-ASCII or UTF-8.
    Known,
    /// Another one: the texts of the keys are empty.
    Unknown,
}

/// RETURN options (RFC 9051 section 6.4.4, RFC 5182).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SearchReturn {
    /// `MIN`
    pub min: bool,
    /// `MAX`
    pub max: bool,
    /// `ALL`
    pub all: bool,
    /// `COUNT`
    pub count: bool,
    /// `SAVE`
    pub save: bool,
    /// `RELEVANCY` (RFC 6203 section 4)
    pub relevancy: bool,
    /// `PARTIAL` (RFC 9394 section 3.1)
    pub partial: Option<PartialRange>,
    /// `UPDATE` (RFC 5267 section 4.3)
    pub update: bool,
}

/// Which of the three dates a key compares.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DateKind {
    /// INTERNALDATE.
    Internal,
    /// The Date header field.
    Sent,
    /// RFC 8514.
    Saved,
}

/// How a date compares with the given day.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DateOrder {
    /// `BEFORE`
    Before,
    /// `ON`
    On,
    /// `SINCE`
    Since,
}

/// One search key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SearchKey {
    /// `ALL`
    All,
    /// All of these.
    And(Vec<SearchKey>),
    /// One of these, however the client nested them.
    Or(Vec<SearchKey>),
    /// Not that.
    Not(Box<SearchKey>),
    /// By sequence number.
    Sequence(SequenceSet),
    /// By UID.
    Uid(SequenceSet),
    /// System flag.
    Flag(Flags),
    /// Keyword.
    Keyword(String),
    /// `NEW`, `RECENT`: never, because nothing is recent (RFC 9051 appendix A).
    Recent,
    /// `MODSEQ n`: at least.
    ModSeq(ModSeq),
    /// `LARGER n`
    Larger(u64),
    /// `SMALLER n`
    Smaller(u64),
    /// Days since 1970.
    Date(DateKind, DateOrder, i64),
    /// `YOUNGER n` seconds (RFC 5032).
    Younger(u32),
    /// `OLDER n` seconds.
    Older(u32),
    /// `BCC`, `CC`, `FROM`, `SUBJECT`, `TO`: this field of the envelope contains.
    Envelope(String, String),
    /// `HEADER`: the text of such a field contains; an empty text: the field is there.
    Header(String, String),
    /// `BODY`
    Body(String),
    /// `TEXT`
    Text(String),
    /// A text under `FUZZY`: all of these words are in the field, or in any.
    Words(Option<Field>, Vec<Phrase>),
    /// RFC 8474.
    EmailId(String),
    /// RFC 8474.
    ThreadId(String),
    /// `SAVEDATESUPPORTED` (RFC 8514).
    SaveDateSupported,
    /// `FILTER name` (RFC 5466): a stored search, which takes its place before the command begins.
    Filter(String),
}

/// ```text
/// search = "SEARCH" [search-return-opts] SP search-program
/// search-program = ["CHARSET" SP charset SP] search-key *(SP search-key)
/// ```
pub fn search(cursor: &mut Cursor<'_>) -> Parsed<SearchArguments> {
    let returning = returning(cursor)?;
    program(cursor, returning)
}

/// `search-program` behind its return options.
pub(super) fn program(cursor: &mut Cursor<'_>, returning: Option<Returning>) -> Parsed<SearchArguments> {
    let charset = if cursor.skip_word("CHARSET ") { Some(charset(cursor)?) } else { None };
    keys(cursor, returning, charset, false)
}

/// `search-criteria` as a filter has them (RFC 5466 section 3.2).
pub fn stored_search(value: &[u8]) -> Parsed<SearchKey> {
    let mut cursor = Cursor::new(value);
    let arguments = keys(&mut cursor, None, None, false)?;
    cursor.end()?;
    Ok(arguments.key)
}

impl SearchReturn {
    /// RFC 9051 section 6.4.4: without a result option ALL is assumed. UPDATE and CONTEXT do not count as one, since
    /// they have no effect on the others (RFC 5267 section 4.3).
    fn or_all(self) -> Self {
        let has_none = self == Self { update: self.update, ..Self::default() };
        Self { all: self.all || has_none, ..self }
    }
}

/// RETURN options and the items of `UPDATE`.
pub(super) type Returning = (SearchReturn, Vec<FetchItem>);

/// `[search-return-opts]` and the space behind them.
pub(super) fn returning(cursor: &mut Cursor<'_>) -> Parsed<Option<Returning>> {
    if !cursor.skip_word("RETURN ") {
        return Ok(None);
    }
    let options = return_options(cursor)?;
    cursor.space()?;
    Ok(Some(options))
}

/// `charset SP`
pub(super) fn charset(cursor: &mut Cursor<'_>) -> Parsed<Charset> {
    let name = cursor.astring_text()?;
    cursor.space()?;
    let is_known = ["UTF-8", "US-ASCII"].iter().any(|known| known.eq_ignore_ascii_case(&name));
    Ok(if is_known { Charset::Known } else { Charset::Unknown })
}

/// The search keys. `by_relevancy`: the messages are also to be sorted by it.
pub(super) fn keys(
    cursor: &mut Cursor<'_>,
    returning: Option<Returning>,
    charset: Option<Charset>,
    by_relevancy: bool,
) -> Parsed<SearchArguments> {
    let (returning, update_items) = returning.map_or((None, Vec::new()), |(options, items)| (Some(options), items));
    let mut keys = KeyParser { cursor, charset, fuzzy_open: 0, has_fuzzy: false };
    let key = keys.program()?;
    if (by_relevancy || returning.is_some_and(|returning| returning.relevancy)) && !keys.has_fuzzy {
        // RFC 6203 sections 4 and 6.
        return syntax("RELEVANCY requires a FUZZY search");
    }
    Ok(SearchArguments { returning, charset, key, update_items })
}

/// ```text
/// search-return-opts = SP "RETURN" SP "(" [search-return-opt *(SP search-return-opt)] ")"
/// search-return-opt  = "MIN" / "MAX" / "ALL" / "COUNT" / "SAVE" / "RELEVANCY" / "PARTIAL" SP partial-range
///                    / "CONTEXT" / "UPDATE" [SP "(" fetch-att *(SP fetch-att) ")"]    ; RFC 5267, RFC 5465
/// ```
fn return_options(cursor: &mut Cursor<'_>) -> Parsed<Returning> {
    cursor.expect(b'(', "Expected RETURN options")?;
    let (mut options, mut update_items) = (SearchReturn::default(), Vec::new());
    if cursor.skip(b')') {
        return Ok((options.or_all(), update_items));
    }
    loop {
        match cursor.atom()?.to_ascii_uppercase().as_str() {
            "MIN" => options.min = true,
            "MAX" => options.max = true,
            "ALL" => options.all = true,
            "COUNT" => options.count = true,
            "SAVE" => options.save = true,
            "RELEVANCY" => options.relevancy = true,
            "PARTIAL" if options.partial.is_none() => {
                cursor.space()?;
                options.partial = Some(PartialRange::parse(cursor)?);
            }
            // RFC 5267 section 4.2: a hint that more searches of this kind will follow. Nothing is kept for them.
            "CONTEXT" => {}
            "UPDATE" => {
                options.update = true;
                if cursor.skip_word(" (") {
                    update_items = item_list(cursor)?;
                }
            }
            _ => return syntax("Unknown RETURN option"),
        }
        if options.all && options.partial.is_some() {
            // RFC 9394 section 3.1.
            return syntax("PARTIAL and ALL are mutually exclusive");
        }
        if cursor.skip(b')') {
            return Ok((options.or_all(), update_items));
        }
        cursor.space()?;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::imap::{COMMAND_BYTES_MAX, SEARCH_DEPTH_MAX};
    use crate::parser::cursor::{ParseError, exceeded};

    fn parse(text: &str) -> Parsed<SearchArguments> {
        let mut cursor = Cursor::new(text.as_bytes());
        let arguments = search(&mut cursor)?;
        cursor.end()?;
        Ok(arguments)
    }

    #[test]
    fn keys_nest() {
        let arguments = parse("RETURN (MIN SAVE) CHARSET utf-8 OR FROM ann (NOT SEEN 1:5) SENTON 2-Jan-1970").unwrap();
        let returning = SearchReturn { min: true, save: true, ..SearchReturn::default() };
        assert_eq!(arguments.returning, Some(returning));
        let SearchKey::And(keys) = arguments.key else { panic!() };
        assert_eq!(keys[1], SearchKey::Date(DateKind::Sent, DateOrder::On, 1));
        assert!(matches!(&keys[0], SearchKey::Or(either)
            if either[0] == SearchKey::Envelope("FROM".into(), "ann".into()) && matches!(&either[1], SearchKey::And(both) if both.len() == 2)));
    }

    #[test]
    fn chains_and_parentheses_may_fill_a_command() {
        let count = COMMAND_BYTES_MAX / 5;
        let either = |text: String| match parse(&text).unwrap().key {
            SearchKey::Or(keys) => keys.len(),
            key => panic!("{key:?}"),
        };
        assert_eq!(either(format!("{}2", "OR 1 ".repeat(count))), count + 1);
        assert_eq!(either(format!("{}2{}", "OR ".repeat(count), " 1".repeat(count))), count + 1);
        assert_eq!(parse(&format!("{}ALL", "NOT ".repeat(count * 2))).unwrap().key, SearchKey::All);
        let (opened, closed) = ("(".repeat(count * 2), ")".repeat(count * 2));
        assert_eq!(parse(&format!("{opened}ALL{closed}")).unwrap().key, SearchKey::All);
        assert!(parse(&format!("{opened}ALL")).is_err());
        let all = parse(&vec!["ALL"; count].join(" ")).unwrap().key;
        assert!(matches!(all, SearchKey::And(keys) if keys.len() == count));
    }

    #[test]
    fn what_nests_is_bounded() {
        let nested = |depth: usize| parse(&format!("{}SEEN{}", "OR 1 (2 ".repeat(depth), ")".repeat(depth)));
        assert!(nested(SEARCH_DEPTH_MAX / 2 - 1).is_ok());
        assert_eq!(nested(SEARCH_DEPTH_MAX), exceeded(SEARCH_DEPTH_MAX, "levels of nested search keys"));
        assert_eq!(nested(5_000), exceeded(SEARCH_DEPTH_MAX, "levels of nested search keys"));
    }

    #[test]
    fn fuzzy_is_for_its_argument_alone() {
        let keys = |text: &str| match parse(text).unwrap().key {
            SearchKey::And(keys) => keys,
            key => vec![key],
        };
        let words = |field, text: &str| SearchKey::Words(field, Phrase::parse(text));
        assert_eq!(
            keys("FUZZY (SUBJECT \"IMAP break\" SEEN) FROM ann"),
            [
                words(Some(Field::Subject), "IMAP break"),
                SearchKey::Flag(Flags::SEEN),
                SearchKey::Envelope("FROM".into(), "ann".into())
            ]
        );
        assert_eq!(keys("FUZZY TEXT a BODY b"), [words(None, "a"), SearchKey::Body("b".into())]);
        // Without words, and in other header fields, the string is looked for.
        assert_eq!(keys("FUZZY FUZZY TEXT \"?!\""), [SearchKey::Text("?!".into())]);
        assert_eq!(keys("FUZZY HEADER X-Odd yes"), [SearchKey::Header("X-Odd".into(), "yes".into())]);
        assert!(parse("RETURN (RELEVANCY) NOT FUZZY TEXT a").is_ok());
        assert!(parse("RETURN (RELEVANCY) TEXT a").is_err());
        assert!(parse("FUZZY").is_err());
    }

    #[test]
    fn an_unknown_charset_is_no_syntax_error() {
        assert_eq!(parse("CHARSET KOI8-R TEXT {2}\r\n\u{414}").unwrap().charset, Some(Charset::Unknown));
        assert!(matches!(parse("CHARSET KOI8-R TEXT"), Err(ParseError::Syntax(_))));
    }

    #[test]
    fn bad_programs() {
        for bad in ["", "FOO", "FROM", "OR ALL", "(ALL", "ALL)", "YOUNGER 0", "RETURN (FOO) ALL", "RETURN () "] {
            assert!(parse(bad).is_err(), "{bad}");
        }
    }
}
