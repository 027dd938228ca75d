//! Regular expressions (draft-ietf-sieve-regex). They run in linear time, and their size is bounded; what one may cost is counted by its
//! size.

use super::posix;
use crate::error::quoted;
use crate::limits::sieve::{MATCH_VARIABLES_MAX, REGEX_BYTES_MAX, REGEX_USUAL_BYTES_MAX, REGEX_WORK, REGEXES_KEPT_MAX};
use crate::run::{Halt, Work};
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

impl Measured {
    /// As how many expressions it counts in the limits.
    fn weight(&self) -> usize {
        (self.steps * BYTES_PER_STEP).div_ceil(REGEX_USUAL_BYTES_MAX)
    }
}

/// Expressions that were compiled during a run.
#[derive(Debug, Default)]
pub(crate) struct Regexes(HashMap<(String, bool), Measured>);

/// Compiles an expression; the error is a sentence for its author.
fn build(pattern: &str, ignores_case: bool) -> Result<Measured, String> {
    let invalid = |reason: &str| format!("{} is not a valid regular expression: {reason}", quoted(pattern));
    let translated = posix::translate(pattern).map_err(invalid)?;
    // The size is not reported, but a bound on it is obeyed.
    let mut bytes = REGEX_USUAL_BYTES_MAX / 16;
    loop {
        let mut builder = RegexBuilder::new(&translated);
        builder.dot_matches_new_line(true);
        builder.case_insensitive(ignores_case).size_limit(bytes).dfa_size_limit(REGEX_USUAL_BYTES_MAX);
        match builder.build() {
            Ok(regex) => return Ok(Measured { regex, steps: bytes / BYTES_PER_STEP }),
            Err(regex::Error::CompiledTooBig(_)) if bytes < REGEX_BYTES_MAX => bytes *= 4,
            Err(regex::Error::CompiledTooBig(_)) => {
                return Err(format!("a compiled regular expression is limited to {REGEX_BYTES_MAX} bytes"));
            }
            Err(error) => {
                // The last line says what is wrong, those before show where.
                let text = error.to_string();
                let reason = text.lines().last().unwrap_or_default().trim_start_matches("error: ");
                return Err(invalid(reason));
            }
        }
    }
}

/// Checks an expression, and returns as how many it counts.
pub(super) fn check(pattern: &str) -> Result<usize, String> {
    build(pattern, true).map(|built| built.weight())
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
            let built = build(pattern, ignores_case).map_err(Halt::error)?;
            work.spend(REGEX_WORK * built.weight())?;
            if self.0.values().chain([&built]).map(Measured::weight).sum::<usize>() > REGEXES_KEPT_MAX {
                self.0.clear();
            }
            self.0.insert(key.clone(), built);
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

    fn assert_matches((pattern, value, expected): (&str, &str, &str)) {
        let found = Regexes::default().find(value, (pattern, true), &mut Work::default()).expect(pattern);
        assert_eq!(found.expect(pattern)[0], expected, "{pattern}");
    }

    /// The matches are those of `sieve-test` of Dovecot 2.3.19 on Debian.
    #[test]
    fn expressions_match_as_in_pigeonhole() {
        let cases = [
            (r"\w+@\w+\.\w{2,4}", "to ann@example.org now", "ann@example.org"),
            ("[[]SPAM[]]", "a [spam] b", "[spam]"),
            (r"\w{10}", "abcdefghi abcdefghijk", "abcdefghij"),
            (r"^\w{1,64}@\w{1,255}$", "a@b", "a@b"),
            (r"[\]+", r"a\b", r"\"),
            (r"[a\.]+", r"b\.a", r"\.a"),
            ("[]a]+", "x]a]", "]a]"),
            ("[^]a]+", "]xy]", "xy"),
            ("[a&&b]+", "xa&b", "a&b"),
            ("[a~~b]+", "xa~b", "a~b"),
            ("[+--]+", "a+,-", "+,-"),
            ("[a-]+", "b-a", "-a"),
            ("[[:digit:][:space:]]+", "a1 2b", "1 2"),
            ("[[:upper:]]+", "1aB", "aB"),
            ("[[:alpha:]]+", "Zürich", "Z"),
            ("[[.-.]a]+", "b-a", "-a"),
            ("[[=a=]]+", "baa", "aa"),
            (r"\<cat\>", "a cat b", "cat"),
            (r"\bcat\b", "a cat", "cat"),
            ("a{,2}b", "aaab", "aab"),
            ("a)", "a)", "a)"),
            ("a}", "a}", "a}"),
            ("a]", "a]", "a]"),
            (r"\@\-\/\_\ \:\!", "@-/_ :!", "@-/_ :!"),
            (r"\ü", "ü", "ü"),
            (r"\E\Y", "EY", "EY"),
            ("a**", "aa", "aa"),
            ("(|a)b", "ab", "ab"),
            ("()a", "a", "a"),
            (r"\s+\S\W", "a b!", " b!"),
            (r"\*{3}SPAM\*{3}", "***SPAM*** x", "***SPAM***"),
            ("[:alpha:]+", "x:al", ":al"),
            ("[a-z0-9._%+-]+@", "< a.b-c@x", "a.b-c@"),
            (r"[a-z\-]+", "1a-b", "a-b"),
            ("^[^@]{1,255}$", "abc", "abc"),
            ("[a^]+", "^a", "^a"),
        ];
        cases.into_iter().for_each(assert_matches);
        for invalid in ["*a", "a{", "[a", "[[:foo:]]", "[z-a]"] {
            assert!(check(invalid).is_err(), "{invalid}");
        }
    }

    #[test]
    fn escapes_of_perl_keep_their_meaning() {
        let cases = [
            (r"[\w-.]+", " a-b.ü", "a-b.ü"),
            (r"\d+", "d12", "12"),
            (r"\`it\'s", "`it's", "`it's"),
            (r"\[[^\]]+\]", "[abc]", "[abc]"),
            (r"[a-z\-\_]+", "1a-b", "a-b"),
            (r"(?-i)[\p{Lu}]\x41", "aAÄA", "ÄA"),
        ];
        cases.into_iter().for_each(assert_matches);
    }

    #[test]
    fn hostile_expressions_are_refused_or_given_up() {
        assert_eq!(
            check("((a{0,100}){0,100}){0,100}"),
            Err("a compiled regular expression is limited to 1048576 bytes".into())
        );
        assert_eq!(check("(a"), Err("\"(a\" is not a valid regular expression: unclosed group".into()));
        assert!(check(&"(".repeat(100_000)).is_err());
        let (mut regexes, mut work) = (Regexes::default(), Work::default());
        let value = "a".repeat(200_000);
        let tries = (0..100_000).find(|_| regexes.find(&value, ("(a?){50}(a*)*b", true), &mut work).is_err());
        assert!(tries.is_some_and(|tries| tries < 1000));
    }
}
