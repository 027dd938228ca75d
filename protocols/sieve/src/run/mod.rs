//! Runs a compiled script for one message. The work is counted; an error ends the run with the implicit keep.

mod author;
mod frame;
mod lists;
mod mail;
mod patched;
mod results;
mod rewrite;
mod work;

pub use author::Author;
pub(super) use lists::{check_list, is_list};
pub(super) use mail::HeaderField;
pub(super) use work::Work;

use super::account::{Account, Occasion};
use super::compile::{Block, Script, Template};
use super::error::Conflict;
use super::extension::Extensions;
use super::matching::{Comparison, Found, Regexes};
use super::outcome::{Note, Origin, Outcome};
use super::test_commands::BodyText;
use crate::limits::sieve::{FIELDS_ADDED_MAX, NODE_WORK, NOTES_MAX};
use author::Naming;
use frame::{Frame, Scripts};
use mail::Mail;
use protocols_base::address::Address;
use protocols_base::mime::ReadAt;
use results::Results;
use std::borrow::Cow;
use std::collections::HashMap;
use std::fmt::Debug;
use std::io;
use std::sync::Arc;

/// A command that is ready to run.
pub(super) trait Command: Debug + Send + Sync {
    /// Carries it out.
    fn run(&self, run: &mut Run<'_>) -> Result<Next, Halt>;
}

/// A test that is ready to run.
pub(super) trait Test: Debug + Send + Sync {
    /// Whether it is true.
    fn holds(&self, run: &mut Run<'_>) -> Result<bool, Halt>;
}

/// Where a script goes on behind a command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Next {
    /// With the next command.
    Command,
    /// Behind the loop of this name, or the innermost one (RFC 5703 section 3).
    BehindLoop(Option<String>),
    /// In the script that includes this one (RFC 6609 section 3.3).
    Caller,
    /// Nowhere.
    End,
}

/// Why a run ends early.
#[derive(Debug)]
pub(super) enum Halt {
    /// An error of the script, or of what it is given.
    Error(String),
    /// The message or the account could not be read.
    Unreadable(io::Error),
}

/// A run.
pub(super) struct Run<'a> {
    /// The message as the script has changed it.
    pub(super) mail: Mail<'a>,
    pub(super) account: &'a mut dyn Account,
    pub(super) occasion: &'a Occasion,
    /// The flags for messages that are stored (RFC 5232 section 3).
    pub(super) flags: Vec<String>,
    /// The part that `foreverypart` is at: its place in the structure.
    pub(super) part: Option<usize>,
    frame: Frame,
    /// The script that runs, of those that [`run_all`] is given.
    script: usize,
    scripts: Scripts,
    globals: HashMap<String, String>,
    results: Results,
    /// Header fields that the script has added.
    fields_added: usize,
    /// Bytes by which it has replaced others.
    rewritten_bytes: usize,
    notes: Vec<Note>,
    /// What `body :text` compares, once it was decoded.
    pub(super) body_text: Option<Arc<BodyText>>,
    work: Work,
    regexes: Regexes,
    naming: Naming,
}

/// Runs a script for the message in `source`, which has `size` octets. Blocks on what it reads.
///
/// # Errors
/// Those of the source and of the account. An error of the script is none: see [`Outcome::error`].
pub fn run(
    script: &Script,
    occasion: &Occasion,
    source: (&mut dyn ReadAt, u64),
    account: &mut dyn Account,
) -> io::Result<Outcome> {
    run_all(&[script], occasion, source, account)
}

/// As [`run`], script after script, until one does something else than to keep the message.
///
/// # Errors
/// As [`run`].
pub fn run_all(
    scripts: &[&Script],
    occasion: &Occasion,
    source: (&mut dyn ReadAt, u64),
    account: &mut dyn Account,
) -> io::Result<Outcome> {
    run_with(scripts, occasion, source, account, None).map(|(outcome, _)| outcome)
}

/// As [`run`], for a message that no filter has judged. `None` unless a rule has stored, redirected or flagged the
/// message, or ended the script, because a test of From that names `author` was true.
///
/// # Errors
/// As [`run`].
pub fn run_for_author(
    script: &Script,
    occasion: &Occasion,
    source: (&mut dyn ReadAt, u64),
    account: &mut dyn Account,
    author: Author,
) -> io::Result<Option<Outcome>> {
    let (outcome, has_rule_acted) = run_with(&[script], occasion, source, account, Some(author))?;
    Ok(has_rule_acted.then_some(outcome))
}

/// The outcome, and whether a rule for `author` has acted in a run without an error.
fn run_with(
    scripts: &[&Script],
    occasion: &Occasion,
    (source, size): (&mut dyn ReadAt, u64),
    account: &mut dyn Account,
    author: Option<Author>,
) -> io::Result<(Outcome, bool)> {
    let mut run = Run {
        mail: Mail::open(source, size)?,
        account,
        occasion,
        flags: Vec::new(),
        part: None,
        frame: Frame::new(None, Extensions::default()),
        script: 0,
        scripts: Scripts::default(),
        globals: HashMap::new(),
        results: Results::default(),
        fields_added: 0,
        rewritten_bytes: 0,
        notes: Vec::new(),
        body_text: None,
        work: Work::default(),
        regexes: Regexes::default(),
        naming: Naming { author, ..Naming::default() },
    };
    if run.naming.author.is_some() {
        run.mail.hide_verdicts();
    }
    match run.all(scripts).and_then(|()| run.keep_implicitly()) {
        Ok(()) => Ok((run.results.outcome(run.notes), run.naming.has_rule_acted)),
        Err(Halt::Error(text)) => {
            let error = run.origin().error(text);
            Ok((Outcome { notes: run.notes, ..Outcome::failed(&occasion.mailbox, error) }, false))
        }
        Err(Halt::Unreadable(error)) => Err(error),
    }
}

impl Run<'_> {
    fn all(&mut self, scripts: &[&Script]) -> Result<(), Halt> {
        for (at, script) in scripts.iter().enumerate() {
            self.script = at;
            self.frame = Frame::new(None, script.extensions);
            script.block.run(self)?;
            if self.results.is_keep_cancelled() {
                break;
            }
        }
        Ok(())
    }
}

impl Block {
    pub(super) fn run(&self, run: &mut Run<'_>) -> Result<Next, Halt> {
        for step in &self.0 {
            run.frame.line = step.line;
            run.work.spend(NODE_WORK)?;
            match step.command.run(run)? {
                Next::Command => {}
                elsewhere => return Ok(elsewhere),
            }
        }
        Ok(Next::Command)
    }
}

impl Halt {
    pub(super) fn error(text: impl Into<String>) -> Halt {
        Halt::Error(text.into())
    }
}

impl From<Conflict> for Halt {
    fn from(conflict: Conflict) -> Halt {
        Halt::Error(conflict.to_string())
    }
}

impl From<io::Error> for Halt {
    fn from(error: io::Error) -> Halt {
        Halt::Unreadable(error)
    }
}

impl Run<'_> {
    /// Evaluates a test.
    pub(super) fn holds(&mut self, test: &dyn Test) -> Result<bool, Halt> {
        self.work.spend(NODE_WORK)?;
        let was_matched = self.naming.is_matched;
        let holds = test.holds(self)?;
        if !holds {
            self.naming.is_matched = was_matched;
        }
        Ok(holds)
    }

    /// Goes on at another line of the same command.
    pub(super) fn at_line(&mut self, line: u32) {
        self.frame.line = line;
    }

    /// The command that is running.
    pub(super) fn origin(&self) -> Origin {
        Origin { script: self.script, line: self.frame.line }
    }

    /// Whether mail to this address reaches the account and no other recipient.
    pub(super) fn is_personal(&mut self, address: &Address) -> io::Result<bool> {
        Ok(self.account.owns(address)? && !self.account.is_group(address)?)
    }

    /// The address by which the message came if it is personal, else the account's own.
    pub(super) fn personal_address(&mut self) -> io::Result<Address> {
        let Occasion { recipient, owner, .. } = self.occasion;
        Ok(if self.is_personal(recipient)? { recipient } else { owner }.clone())
    }

    /// Counts work that a command does itself.
    pub(super) fn spend(&mut self, units: usize) -> Result<(), Halt> {
        self.work.spend(units)
    }

    /// Extensions that may be used now.
    pub(super) fn extensions(&self) -> Extensions {
        self.frame.extensions
    }

    /// Enables extensions that `ihave` found.
    pub(super) fn enable(&mut self, extensions: Extensions) {
        self.frame.extensions.join(extensions);
    }

    /// Counts a header field that the script adds.
    pub(super) fn count_added_field(&mut self) -> Result<(), Halt> {
        self.fields_added += 1;
        if self.fields_added > FIELDS_ADDED_MAX {
            return Err(Conflict::Fields.into());
        }
        Ok(())
    }

    /// Leaves a note for the owner.
    pub(super) fn note(&mut self, text: impl Into<Cow<'static, str>>) {
        if self.notes.len() < NOTES_MAX {
            let Frame { name, line, .. } = &self.frame;
            self.notes.push(Note { script: name.clone(), line: *line, text: text.into() });
        }
    }

    /// The texts of strings.
    pub(super) fn texts<'t>(&mut self, templates: &'t [Template]) -> Result<Vec<Cow<'t, str>>, Halt> {
        templates.iter().map(|template| self.text(template)).collect()
    }

    /// Whether any value matches any key; match variables are set.
    pub(super) fn compare<V: AsRef<str>>(
        &mut self,
        comparison: &Comparison,
        values: &[V],
        keys: &[Template],
    ) -> Result<bool, Halt> {
        let keys = self.texts(keys)?;
        self.compare_texts(comparison, values, &keys)
    }

    /// As [`Self::compare`], for keys that are known.
    pub(super) fn compare_texts<V: AsRef<str>>(
        &mut self,
        comparison: &Comparison,
        values: &[V],
        keys: &[Cow<'_, str>],
    ) -> Result<bool, Halt> {
        if comparison.is_list() {
            let Some(member) = self.is_in_lists(values, keys)? else { return Ok(false) };
            self.frame.set_matches(vec![member]);
            return Ok(true);
        }
        match comparison.find(values, keys, (&mut self.work, &mut self.regexes))? {
            Found::No => Ok(false),
            Found::Yes => Ok(true),
            Found::With(found) => {
                self.frame.set_matches(found);
                Ok(true)
            }
        }
    }

    /// As [`Self::compare_texts`] without setting match variables.
    pub(super) fn compare_silently<V: AsRef<str>>(
        &mut self,
        comparison: &Comparison,
        values: &[V],
        keys: &[Cow<'_, str>],
    ) -> Result<bool, Halt> {
        Ok(comparison.find(values, keys, (&mut self.work, &mut self.regexes))? != Found::No)
    }
}
