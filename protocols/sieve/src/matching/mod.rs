//! Comparisons of texts of a message with the keys of a test: match types and comparators (RFC 5228 section 2.7, RFC 5231).

mod comparator;
mod glob;
mod posix;
mod regexes;

pub(super) use regexes::Regexes;

use super::compile::{Call, Template};
use super::error::{ScriptError, quoted};
use super::extension::Extension;
use super::run::{Halt, Work};
use crate::limits::sieve::MATCH_VARIABLES_MAX;
use comparator::Comparator;
use memchr::memmem;
use protocols_base::casemap::fold_character;
use std::borrow::Cow;
use std::cmp::Ordering;
use unicode_normalization::UnicodeNormalization;

/// Tests that take `:list` (RFC 6134 section 2.2).
const LISTING: [&str; 4] = ["address", "envelope", "header", "string"];

/// How a test compares.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Comparison {
    kind: Kind,
    comparator: Comparator,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Kind {
    #[default]
    Is,
    Contains,
    Matches,
    Regex,
    Count(Relation),
    Value(Relation),
    /// Keys are names of lists (RFC 6134 section 2.2).
    List,
}

/// `relational-match` of RFC 5231 section 4.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Relation {
    Greater,
    GreaterOrEqual,
    Less,
    LessOrEqual,
    Equal,
    NotEqual,
}

/// The result of a comparison.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Found {
    No,
    Yes,
    /// What `${0}`, `${1}` and so on become (RFC 5229 section 3.2).
    With(Vec<String>),
}

impl Relation {
    fn named(name: &str) -> Option<Relation> {
        match name.to_ascii_lowercase().as_str() {
            "gt" => Some(Relation::Greater),
            "ge" => Some(Relation::GreaterOrEqual),
            "lt" => Some(Relation::Less),
            "le" => Some(Relation::LessOrEqual),
            "eq" => Some(Relation::Equal),
            "ne" => Some(Relation::NotEqual),
            _ => None,
        }
    }

    fn holds(self, order: Ordering) -> bool {
        match self {
            Relation::Greater => order.is_gt(),
            Relation::GreaterOrEqual => order.is_ge(),
            Relation::Less => order.is_lt(),
            Relation::LessOrEqual => order.is_le(),
            Relation::Equal => order.is_eq(),
            Relation::NotEqual => order.is_ne(),
        }
    }
}

impl Comparison {
    /// Takes the match type and the comparator of a test.
    pub(super) fn of(call: &mut Call<'_>) -> Result<Comparison, ScriptError> {
        let name = call.tagged_constant("comparator", None)?;
        if LISTING.contains(&call.name.as_str()) && call.flag("list", Some(Extension::ExternalLists))? {
            if name.is_some() {
                return Err(ScriptError::new(call.at, ":list cannot be used with a comparator"));
            }
            return Ok(Comparison { kind: Kind::List, comparator: Comparator::default() });
        }
        let comparator = match name {
            None => Comparator::default(),
            Some(name) => {
                let Some((comparator, needs)) = Comparator::named(&name) else {
                    return Err(ScriptError::missing(call.at, format!("unknown comparator {}", quoted(&name))));
                };
                if let Some(extension) = needs {
                    call.compiler.need(extension, call.at, &format!("the comparator {name}"))?;
                }
                comparator
            }
        };
        let kinds = [
            ("is", None, Kind::Is),
            ("contains", None, Kind::Contains),
            ("matches", None, Kind::Matches),
            ("regex", Some(Extension::Regex), Kind::Regex),
        ];
        let kind = call.one_of(&kinds)?;
        let count = relation(call, "count")?.map(Kind::Count);
        let value = relation(call, "value")?.map(Kind::Value);
        let mut kinds = [kind, count, value].into_iter().flatten();
        let kind = kinds.next().unwrap_or_default();
        if kinds.next().is_some() {
            return Err(ScriptError::new(call.at, format!("{} has more than one match type", call.name)));
        }
        if comparator == Comparator::AsciiNumeric && matches!(kind, Kind::Contains | Kind::Matches | Kind::Regex) {
            let text = "i;ascii-numeric can only be used with :is, :value and :count";
            return Err(ScriptError::new(call.at, text));
        }
        Ok(Comparison { kind, comparator })
    }

    /// Takes the keys of a test, its next argument.
    pub(super) fn keys(&self, call: &mut Call<'_>) -> Result<Vec<Template>, ScriptError> {
        let at = call.next_position();
        let keys = call.list("strings to compare with")?;
        if self.is_list() {
            keys.iter().for_each(|name| call.compiler.check_list(at, name));
        }
        if self.kind == Kind::Regex {
            for key in &keys {
                call.compiler.count_regex(at)?;
                if let Some(pattern) = key.as_constant() {
                    let weight = regexes::check(pattern).map_err(|error| ScriptError::new(at, error))?;
                    (1..weight).try_for_each(|_| call.compiler.count_regex(at))?;
                }
            }
        }
        Ok(keys)
    }

    /// For `i;ascii-casemap`: the equivalent comparison of values and keys that are in upper case already.
    pub(super) fn of_upper_case(self) -> Option<Comparison> {
        (self.comparator == Comparator::AsciiCasemap && self.kind != Kind::Regex)
            .then_some(Comparison { comparator: Comparator::Octet, ..self })
    }

    /// Whether it is true for values that are like a key.
    pub(super) fn is_positive(&self) -> bool {
        matches!(self.kind, Kind::Is | Kind::Contains | Kind::Matches | Kind::Regex | Kind::Value(Relation::Equal))
    }

    /// Whether keys are names of lists.
    pub(super) fn is_list(&self) -> bool {
        self.kind == Kind::List
    }

    /// Whether values are counted and not compared. Then the caller leaves out those that do not count.
    pub(super) fn is_count(&self) -> bool {
        matches!(self.kind, Kind::Count(_))
    }

    /// Whether any value matches any key.
    pub(super) fn find<V: AsRef<str>>(
        &self,
        values: &[V],
        keys: &[Cow<'_, str>],
        (work, regexes): (&mut Work, &mut Regexes),
    ) -> Result<Found, Halt> {
        let yes = |is_found| if is_found { Found::Yes } else { Found::No };
        let values = || values.iter().map(AsRef::as_ref);
        match self.kind {
            Kind::Count(relation) => {
                // RFC 5231 section 4.2: only numbers make sense here, whatever the comparator.
                let count = values().count().to_string();
                let holds = |key: &Cow<'_, str>| relation.holds(Comparator::AsciiNumeric.order(&count, key));
                Ok(yes(keys.iter().any(holds)))
            }
            // Lists belong to the account: see `Run::compare_texts`.
            Kind::List => Ok(Found::No),
            Kind::Is => any_pair(values(), keys, work, |value, key| self.comparator.is_equal(value, key)).map(yes),
            Kind::Value(relation) => {
                let holds = |value: &str, key: &str| relation.holds(self.comparator.order(value, key));
                any_pair(values(), keys, work, holds).map(yes)
            }
            Kind::Contains => self.contains(values(), keys, work).map(yes),
            Kind::Matches => first(values(), keys, |value, key| self.glob(value, key, work)),
            Kind::Regex => {
                let ignores_case = self.comparator != Comparator::Octet;
                first(values(), keys, |value, key| regexes.find(value, (key, ignores_case), work))
            }
        }
    }

    fn contains<'v>(
        &self,
        values: impl Iterator<Item = &'v str>,
        keys: &[Cow<'_, str>],
        work: &mut Work,
    ) -> Result<bool, Halt> {
        let values: Vec<Cow<'v, str>> = values.map(|value| self.comparator.fold(value)).collect();
        work.spend(values.iter().filter(|value| matches!(value, Cow::Owned(_))).map(|value| value.len()).sum())?;
        for key in keys {
            let key = self.comparator.fold(key);
            work.spend(key.len())?;
            for value in &values {
                work.spend(value.len() / 4 + 1)?;
                if memmem::find(value.as_bytes(), key.as_bytes()).is_some() {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }

    /// A character is an octet, but for a comparator of Unicode (RFC 5228 section 2.7.1).
    fn glob(&self, value: &str, pattern: &str, work: &mut Work) -> Result<Option<Vec<String>>, Halt> {
        work.spend(value.len() + pattern.len())?;
        if self.comparator == Comparator::UnicodeCasemap {
            let characters: Vec<char> = value.nfc().collect();
            let same = |left: char, right: char| fold_character(left) == fold_character(right);
            let found = glob::find(&characters, &glob::parse(pattern.nfc()), same, work)?;
            let text = |range| characters.get::<std::ops::Range<usize>>(range).unwrap_or_default().iter().collect();
            return Ok(found.map(|ranges| with_whole(value, ranges.into_iter().map(text))));
        }
        let same = |left: u8, right: u8| match self.comparator {
            Comparator::Octet => left == right,
            _ => left.eq_ignore_ascii_case(&right),
        };
        let octets = value.as_bytes();
        let found = glob::find(octets, &glob::parse(pattern.bytes()), same, work)?;
        let text = |range| {
            String::from_utf8_lossy(octets.get::<std::ops::Range<usize>>(range).unwrap_or_default()).into_owned()
        };
        Ok(found.map(|ranges| with_whole(value, ranges.into_iter().map(text))))
    }
}

/// Match variables: the whole value and what the wildcards stand for.
fn with_whole(value: &str, wildcards: impl Iterator<Item = String>) -> Vec<String> {
    std::iter::once(value.to_owned()).chain(wildcards).take(MATCH_VARIABLES_MAX).collect()
}

fn any_pair<'v>(
    values: impl Iterator<Item = &'v str>,
    keys: &[Cow<'_, str>],
    work: &mut Work,
    holds: impl Fn(&str, &str) -> bool,
) -> Result<bool, Halt> {
    for value in values {
        for key in keys {
            work.spend(value.len().min(key.len()) + 1)?;
            if holds(value, key) {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

/// The first pair that matches.
fn first<'v>(
    values: impl Iterator<Item = &'v str>,
    keys: &[Cow<'_, str>],
    mut find: impl FnMut(&str, &str) -> Result<Option<Vec<String>>, Halt>,
) -> Result<Found, Halt> {
    for value in values {
        for key in keys {
            if let Some(found) = find(value, key)? {
                return Ok(Found::With(found));
            }
        }
    }
    Ok(Found::No)
}

/// `COUNT = ":count" relational-match`, `VALUE = ":value" relational-match`
fn relation(call: &mut Call<'_>, tag: &str) -> Result<Option<Relation>, ScriptError> {
    let Some(name) = call.tagged_constant(tag, Some(Extension::Relational))? else { return Ok(None) };
    match Relation::named(&name) {
        Some(relation) => Ok(Some(relation)),
        None => Err(ScriptError::new(
            call.at,
            format!(":{tag} must be followed by \"gt\", \"ge\", \"lt\", \"le\", \"eq\" or \"ne\""),
        )),
    }
}
