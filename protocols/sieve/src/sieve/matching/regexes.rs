//! Regular expressions (draft-ietf-sieve-regex). They run in linear time, and their size is bounded; what one may cost is counted by its
//! size.

use crate::limits::sieve::{MATCH_VARIABLES_MAX, REGEX_BYTES_MAX, REGEX_WORK, REGEXES_KEPT_MAX};
use crate::sieve::error::quoted;
use crate::sieve::run::{Halt, Work};
use regex::{Regex, RegexBuilder};
use std::collections::HashMap;

/// Bytes of a compiled expression for each step that it can take per character.
const BYTES_PER_STEP: usize = 32;

/// An expression and the steps that it may take for one octet.
#[derive(Debug)]
struct Measured {
    regex: Regex,
    steps: usize,
}

/// Expressions that were compiled during a run.
#[derive(Debug, Default)]
pub(in crate::sieve) struct Regexes(HashMap<(String, bool), Measured>);

/// Compiles an expression; the error is a sentence for its author.
fn build(pattern: &str, ignores_case: bool) -> Result<Measured, String> {
    // The size is not reported, but a bound on it is obeyed.
    let mut bytes = REGEX_BYTES_MAX / 16;
    loop {
        let mut builder = RegexBuilder::new(pattern);
        builder.case_insensitive(ignores_case).size_limit(bytes).dfa_size_limit(REGEX_BYTES_MAX);
        match builder.build() {
            Ok(regex) => return Ok(Measured { regex, steps: bytes / BYTES_PER_STEP }),
            Err(regex::Error::CompiledTooBig(_)) if bytes < REGEX_BYTES_MAX => bytes *= 4,
            Err(regex::Error::CompiledTooBig(_)) => return Err("this regular expression is too large".to_owned()),
            Err(error) => {
                // The last line says what is wrong, those before show where.
                let text = error.to_string();
                let reason = text.lines().last().unwrap_or_default().trim_start_matches("error: ");
                return Err(format!("{} is not a valid regular expression: {reason}", quoted(pattern)));
            }
        }
    }
}

/// Checks an expression.
pub(super) fn check(pattern: &str) -> Result<(), String> {
    build(pattern, true).map(drop)
}

impl Regexes {
    /// Whether an expression matches a part of the value: that part, and what its groups matched.
    pub(super) fn find(
        &mut self,
        value: &str,
        (pattern, ignores_case): (&str, bool),
        work: &mut Work,
    ) -> Result<Option<Vec<String>>, Halt> {
        let key = (pattern.to_owned(), ignores_case);
        if !self.0.contains_key(&key) {
            work.spend(REGEX_WORK)?;
            if self.0.len() >= REGEXES_KEPT_MAX {
                self.0.clear();
            }
            self.0.insert(key.clone(), build(pattern, ignores_case).map_err(Halt::error)?);
        }
        let Some(Measured { regex, steps }) = self.0.get(&key) else { return Ok(None) };
        work.spend(value.len().saturating_mul(*steps))?;
        let text = |group: Option<regex::Match<'_>>| group.map_or_else(String::new, |group| group.as_str().to_owned());
        Ok(regex.captures(value).map(|groups| groups.iter().take(MATCH_VARIABLES_MAX).map(text).collect()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn groups_are_returned_and_case_is_ignored_on_request() {
        let (mut regexes, mut work) = (Regexes::default(), Work::default());
        let mut find = |value, pattern, ignores_case| regexes.find(value, (pattern, ignores_case), &mut work).unwrap();
        assert_eq!(find("a Ticket 12!", "ticket ([0-9]+)(x)?", true).unwrap(), ["Ticket 12", "12", ""]);
        assert_eq!(find("a Ticket 12!", "ticket ([0-9]+)", false), None);
        assert!(find("Zürich", "^[[:alpha:]]+$", true).is_none() && find("Zürich", "^\\w+$", true).is_some());
    }

    #[test]
    fn hostile_expressions_are_refused_or_given_up() {
        assert_eq!(check("((a{0,100}){0,100}){0,100}"), Err("this regular expression is too large".into()));
        assert_eq!(check("(a"), Err("\"(a\" is not a valid regular expression: unclosed group".into()));
        assert!(check(&"(".repeat(100_000)).is_err());
        let (mut regexes, mut work) = (Regexes::default(), Work::default());
        let value = "a".repeat(200_000);
        let tries = (0..100_000).find(|_| regexes.find(&value, ("(a?){50}(a*)*b", true), &mut work).is_err());
        assert!(tries.is_some_and(|tries| tries < 1000));
    }
}
