//! `setflag`, `addflag` and `removeflag` (RFC 5232 section 3). A variable holds flags as words with spaces between them.

use crate::compile::{Call, Entry, Template, Variable};
use crate::error::ScriptError;
use crate::extension::Extension;
use crate::limits::sieve::{FLAG_BYTES_MAX, FLAGS_MAX};
use crate::run::{Command, Halt, Next, Run};

pub(super) const SET: Entry<dyn Command> =
    Entry { name: "setflag", needs: Some(Extension::Flags), compile: |call| change(call, Change::Set) };
pub(super) const ADD: Entry<dyn Command> =
    Entry { name: "addflag", needs: Some(Extension::Flags), compile: |call| change(call, Change::Add) };
pub(super) const REMOVE: Entry<dyn Command> =
    Entry { name: "removeflag", needs: Some(Extension::Flags), compile: |call| change(call, Change::Remove) };

#[derive(Clone, Copy, Debug)]
enum Change {
    Set,
    Add,
    Remove,
}

#[derive(Debug)]
struct ChangeFlags {
    change: Change,
    /// `None`: the internal variable.
    variable: Option<Variable>,
    flags: Vec<Template>,
}

/// `setflag [<variablename: string>] <list-of-flags: string-list>`
fn change(call: &mut Call<'_>, change: Change) -> Result<Box<dyn Command>, ScriptError> {
    let mut variable = None;
    if call.left() > 1 {
        let at = call.next_position();
        call.compiler.need(Extension::Variables, at, "the name of a variable")?;
        let name = call.constant("the name of a variable")?;
        variable = Some(call.compiler.variable_to_set(&name, at)?);
    }
    Ok(Box::new(ChangeFlags { change, variable, flags: call.list("flags")? }))
}

/// The words of a list of flags, each once and without regard to case.
pub(crate) fn flags_of<'t>(texts: impl IntoIterator<Item = &'t str>) -> Vec<String> {
    let mut flags: Vec<String> = Vec::new();
    for flag in texts.into_iter().flat_map(|text| text.split([' ', '\t', '\r', '\n'])).filter(|flag| is_flag(flag)) {
        if flags.len() < FLAGS_MAX && !flags.iter().any(|known| known.eq_ignore_ascii_case(flag)) {
            flags.push(flag.to_owned());
        }
    }
    flags
}

/// The flags of a `:flags` argument.
pub(super) fn valid_flags(run: &mut Run<'_>, flags: &[Template]) -> Result<Vec<String>, Halt> {
    let texts = run.texts(flags)?;
    run.spend(texts.iter().map(|text| text.len()).sum())?;
    Ok(flags_of(texts.iter().map(AsRef::as_ref)))
}

/// RFC 5232 section 2: what is no flag, and what clients cannot set, is passed over.
fn is_flag(flag: &str) -> bool {
    if let Some(system) = flag.strip_prefix('\\') {
        let settable = ["Answered", "Flagged", "Deleted", "Seen", "Draft"];
        return settable.iter().any(|known| known.eq_ignore_ascii_case(system));
    }
    let is_atom = |octet: u8| octet.is_ascii_graphic() && !b"(){%*\"\\]".contains(&octet);
    !flag.is_empty() && flag.len() <= FLAG_BYTES_MAX && flag.bytes().all(is_atom)
}

impl Command for ChangeFlags {
    fn run(&self, run: &mut Run<'_>) -> Result<Next, Halt> {
        let named = valid_flags(run, &self.flags)?;
        let current = match &self.variable {
            Some(variable) => flags_of([run.variable(variable)]),
            None => run.flags.clone(),
        };
        let is_named = |flag: &String| named.iter().any(|other| other.eq_ignore_ascii_case(flag));
        let flags = match self.change {
            Change::Set => named,
            Change::Add => flags_of(current.iter().chain(&named).map(String::as_str)),
            Change::Remove => current.into_iter().filter(|flag| !is_named(flag)).collect(),
        };
        match &self.variable {
            Some(variable) => run.set_variable(variable, flags.join(" "))?,
            None => run.flags = flags,
        }
        Ok(Next::Command)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn flags_are_words_without_duplicates() {
        let flags = flags_of(["  \\Seen  $Junk ", "", "\\SEEN \\Recent a(b é \\Foo gnus-forward"]);
        assert_eq!(flags, ["\\Seen", "$Junk", "gnus-forward"]);
    }
}
