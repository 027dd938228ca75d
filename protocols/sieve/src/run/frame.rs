//! What belongs to one script of a run: its variables (RFC 5229) and its place, and which scripts include each other (RFC 6609).

use super::{Halt, Next, Run};
use crate::account::Library;
use crate::compile::{Piece, Template, Variable, compile};
use crate::error::quoted;
use crate::extension::Extensions;
use crate::limits::sieve::{INCLUDE_DEPTH_MAX, INCLUDES_MAX, SCRIPT_BYTES_MAX, VARIABLE_BYTES_MAX, VARIABLES_MAX};
use protocols_base::address::Address;
use std::borrow::Cow;
use std::collections::{BTreeSet, HashMap};

/// The script that runs.
#[derive(Debug)]
pub(super) struct Frame {
    /// `None` for the first one.
    pub(super) name: Option<String>,
    pub(super) line: u32,
    pub(super) extensions: Extensions,
    variables: HashMap<String, String>,
    /// The match variables, `${0}` first.
    matches: Vec<String>,
}

/// Scripts by which others were included.
#[derive(Debug, Default)]
pub(super) struct Scripts {
    /// Those that run now, the first one aside.
    running: Vec<(Library, String)>,
    /// All that ran.
    included: BTreeSet<(Library, String)>,
    count: usize,
}

impl Frame {
    pub(super) fn new(name: Option<String>, extensions: Extensions) -> Frame {
        Frame { name, line: 1, extensions, variables: HashMap::new(), matches: Vec::new() }
    }

    pub(super) fn set_matches(&mut self, mut found: Vec<String>) {
        found.iter_mut().for_each(shorten);
        self.matches = found;
    }
}

/// RFC 5229 section 6: a value that is too long is cut.
fn shorten(value: &mut String) {
    value.truncate(value.floor_char_boundary(VARIABLE_BYTES_MAX));
}

impl Run<'_> {
    /// The text of a string with the variables as they are now.
    pub(crate) fn text<'t>(&mut self, template: &'t Template) -> Result<Cow<'t, str>, Halt> {
        let pieces = match template {
            Template::Constant(text) => return Ok(Cow::Borrowed(text)),
            Template::Pieces(pieces) => pieces,
        };
        let mut text = String::new();
        for piece in pieces {
            text.push_str(match piece {
                Piece::Text(text) => text,
                Piece::Variable(variable) => self.variable(variable),
                Piece::Match(number) => self.frame.matches.get(*number).map_or("", String::as_str),
            });
            if text.len() > SCRIPT_BYTES_MAX {
                return Err(Halt::error(format!("a string has more than {SCRIPT_BYTES_MAX} bytes")));
            }
        }
        self.spend(text.len())?;
        Ok(Cow::Owned(text))
    }

    /// The value of a variable; one that was not set is empty.
    pub(crate) fn variable(&self, variable: &Variable) -> &str {
        let variables = if variable.is_global { &self.globals } else { &self.frame.variables };
        variables.get(&variable.name).map_or("", String::as_str)
    }

    pub(crate) fn set_variable(&mut self, variable: &Variable, mut value: String) -> Result<(), Halt> {
        shorten(&mut value);
        let variables = if variable.is_global { &mut self.globals } else { &mut self.frame.variables };
        // Each script of a run may name others.
        if variables.len() >= VARIABLES_MAX && !variables.contains_key(&variable.name) {
            return Err(Halt::error(format!("there are more than {VARIABLES_MAX} global variables")));
        }
        variables.insert(variable.name.clone(), value);
        Ok(())
    }

    /// Whether the running script must not send to this address now; without one, whether it must not reject.
    pub(crate) fn is_suspended(&mut self, to: Option<&Address>) -> Result<bool, Halt> {
        let is_personal = self.scripts.running.iter().any(|(library, _)| *library == Library::Personal);
        let is_suspended = self.account.is_suspended(to, self.script, is_personal)?;
        if is_suspended {
            let skipped = to.map_or_else(|| "nothing is rejected".to_owned(), |to| format!("nothing is sent to {to}"));
            self.note(format!("{skipped}: the account is disabled"));
        }
        Ok(is_suspended)
    }

    /// Runs another script, unless it ran before and is to run `once`.
    pub(crate) fn include(
        &mut self,
        (library, name): (Library, &str),
        once: bool,
        is_optional: bool,
    ) -> Result<Next, Halt> {
        let key = (library, name.to_owned());
        if once && self.scripts.included.contains(&key) {
            return Ok(Next::Command);
        }
        if self.scripts.running.contains(&key) {
            return Err(Halt::error(format!("the script {} includes itself", quoted(name))));
        }
        self.scripts.count += 1;
        if self.scripts.running.len() + 1 >= INCLUDE_DEPTH_MAX || self.scripts.count > INCLUDES_MAX {
            return Err(Halt::error(format!(
                "include is limited to {INCLUDES_MAX} scripts and {INCLUDE_DEPTH_MAX} levels"
            )));
        }
        let Some(source) = self.account.script(library, name)? else {
            if is_optional {
                return Ok(Next::Command);
            }
            return Err(Halt::error(format!("no such script {}", quoted(name))));
        };
        self.spend(source.len().saturating_mul(10))?;
        let script = match compile(&source) {
            Ok(script) => script,
            Err(errors) => {
                let first = errors.first().map(ToString::to_string).unwrap_or_default();
                return Err(Halt::error(format!("the script {} cannot be compiled: {first}", quoted(name))));
            }
        };
        self.scripts.included.insert(key.clone());
        self.scripts.running.push(key);
        let caller = std::mem::replace(&mut self.frame, Frame::new(Some(name.to_owned()), script.extensions));
        let next = script.block.run(self);
        let included = std::mem::replace(&mut self.frame, caller);
        self.scripts.running.pop();
        match next {
            Ok(Next::End) => Ok(Next::End),
            Ok(_) => Ok(Next::Command),
            Err(Halt::Error(text)) => {
                Err(Halt::Error(format!("script {}, line {}: {text}", quoted(name), included.line)))
            }
            Err(unreadable) => Err(unreadable),
        }
    }
}
