//! Whether an account's script passes a message on instead of keeping it. Blocks on what it reads.

use super::decision::Filters;
use super::stored::scripts;
use crate::recipients::LocalTarget;
use model::{AccountId, MessageId, Read, ReadError, UnixMillis};
use protocols::mime::ReadAt;
use protocols::sieve::{Action, Redirect, compile, run_all};
use protocols::smtp::Mail;
use std::io;

/// The commands through which a message can influence what a script does. `elsif` and `else` need an `if`.
const BRANCHING: [&str; 3] = ["if", "foreverypart", "include"];

/// Misspells the branching commands, except `if true`. The script still compiles if they were in strings or comments.
fn is_unconditional(text: &str) -> bool {
    let is_separator = |it: char| !it.is_ascii_alphanumeric() && it != '_';
    let (mut changed, mut rest) = (String::new(), text);
    for piece in text.split_inclusive(is_separator) {
        let word = piece.trim_end_matches(is_separator);
        let test = rest.get(word.len()..).unwrap_or_default().trim_start();
        let is_always = test.strip_prefix("true").is_some_and(|block| block.trim_start().starts_with('{'));
        if !is_always && BRANCHING.iter().any(|command| word.eq_ignore_ascii_case(command)) {
            changed.push('x');
        }
        changed.push_str(piece);
        rest = rest.get(piece.len()..).unwrap_or_default();
    }
    compile(changed.as_bytes()).is_ok()
}

impl Filters {
    /// Whether the account has an active script that does the same with every message.
    pub(crate) fn treats_all_alike(rows: &dyn Read, account: AccountId) -> Result<bool, ReadError> {
        Ok(scripts(rows, account)?.iter().any(|(_, script)| script.is_active && is_unconditional(&script.text)))
    }

    /// The redirects of the account's own script for good mail; none if it also stores the message. Changes nothing.
    ///
    /// # Errors
    /// When the message or a row cannot be read.
    pub fn redirects_without_copy(
        &self,
        rows: &dyn Read,
        message: (MessageId, &Mail),
        source: (&mut dyn ReadAt, u64),
        target: &LocalTarget,
        now: UnixMillis,
    ) -> io::Result<Vec<Redirect>> {
        let own = self.compiled.active(rows, target.account).map_err(io::Error::other)?;
        let Some(script) = own.as_ref().and_then(|own| own.script.as_ref().ok()) else { return Ok(Vec::new()) };
        let (mut owner, occasion) = self.surroundings(rows, message, target, now);
        owner.own_script = Some(0);
        let mut redirects = Vec::new();
        for action in run_all(&[&**script], &occasion, source, &mut owner)?.actions {
            match action {
                Action::Redirect(redirect) => redirects.push(redirect),
                Action::Store(_) | Action::Reject(_) => return Ok(Vec::new()),
                Action::Send(_) => {}
            }
        }
        Ok(redirects)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_script_without_conditions_treats_all_mail_alike() {
        for (text, expected) in [
            (r#"redirect "a@example.net";"#, true),
            ("# if away\nif true { redirect \"if@example.net\"; }", true),
            (r#"require "body"; if body :contains "invoice" {redirect "a@example.net";}"#, false),
            (r#"IF/**/not exists "x" {redirect "a@example.net";}"#, false),
            (r#"if exists "x" {keep; stop;} redirect "a@example.net";"#, false),
            (r#"require "include"; include "other";"#, false),
        ] {
            assert!(compile(text.as_bytes()).is_ok(), "{text}");
            assert_eq!(is_unconditional(text), expected, "{text}");
        }
    }
}
