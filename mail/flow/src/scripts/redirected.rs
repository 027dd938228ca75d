//! Whether an account's script passes a message on instead of keeping it. Blocks on what it reads.

use super::decision::Filters;
use super::stored::scripts;
use crate::recipients::LocalTarget;
use model::{AccountId, MessageId, Read, ReadError, UnixMillis};
use protocols_base::mime::ReadAt;
use protocols_sieve::{Action, Library, Reach, Redirect, compile, run_all};
use protocols_smtp::Mail;
use std::collections::BTreeSet;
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

/// Finds the text of a script that another includes.
type TextOf<'a> = &'a dyn Fn(Library, &str) -> Result<Option<String>, ReadError>;

/// Whether these scripts and those that they include may redirect a message.
pub(super) fn diverts(mut open: Vec<Reach>, text_of: TextOf<'_>) -> Result<bool, ReadError> {
    let (mut seen, mut has_redirect) = (BTreeSet::new(), false);
    while let Some(reach) = open.pop() {
        has_redirect |= reach.has_redirect;
        let personal = reach.includes.into_iter().map(|name| (Library::Personal, name));
        for (library, name) in personal.chain(reach.global_includes.into_iter().map(|name| (Library::Global, name))) {
            if seen.insert((library, name.clone())) {
                let script = text_of(library, &name)?.and_then(|text| compile(text.as_bytes()).ok());
                open.extend(script.map(|script| script.reach().clone()));
            }
        }
    }
    Ok(has_redirect)
}

impl Filters {
    /// Whether the account has an active script that does the same with every message.
    pub(crate) fn treats_all_alike(rows: &dyn Read, account: AccountId) -> Result<bool, ReadError> {
        Ok(scripts(rows, account)?.iter().any(|(_, script)| script.is_active && is_unconditional(&script.text)))
    }

    /// The redirects of the account's own script for good mail; none if it also stores the message, unless
    /// `may_store`. Changes nothing.
    ///
    /// # Errors
    /// When the message or a row cannot be read.
    pub fn redirects(
        &self,
        rows: &dyn Read,
        message: (MessageId, &Mail),
        source: (&mut dyn ReadAt, u64),
        (target, may_store): (&LocalTarget, bool),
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
                Action::Store(_) if may_store => {}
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
    fn any_redirect_diverts_mail() {
        let text_of = |library: Library, name: &str| -> Result<Option<String>, ReadError> {
            let text = match (library, name) {
                (Library::Global, "away") => r#"redirect "a@example.net";"#,
                (Library::Personal, "nested") => r#"require "include"; include :global "away";"#,
                (Library::Personal, "loop") => r#"require "include"; include :once "loop"; discard;"#,
                _ => return Ok(None),
            };
            Ok(Some(text.to_owned()))
        };
        for (text, expected) in [
            (r#"if size :over 1 { fileinto "Big"; } else { discard; }"#, false),
            (r#"vacation "Away";"#, false),
            (r#"redirect :copy "a@example.net";"#, true),
            (r#"include "loop"; include :optional "away";"#, false),
            (r#"if size :over 1 { redirect "a@example.net"; }"#, true),
            (r#"redirect :copy "a@example.net"; include "loop";"#, true),
            (r#"include "nested";"#, true),
        ] {
            let source = format!(r#"require ["fileinto", "vacation", "copy", "include"]; {text}"#);
            let reach = compile(source.as_bytes()).unwrap().reach().clone();
            assert_eq!(diverts(vec![reach], &text_of).unwrap(), expected, "{text}");
        }
    }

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
