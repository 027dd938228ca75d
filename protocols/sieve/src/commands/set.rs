//! `set` and its modifiers (RFC 5229 section 4, RFC 5435 section 6, and `:quoteregex` of draft-ietf-sieve-regex).

use crate::compile::{Call, Entry, Template, Variable};
use crate::error::ScriptError;
use crate::extension::Extension;
use crate::run::{Command, Halt, Next, Run};

pub(super) const SET: Entry<dyn Command> = Entry {
    name: "set",
    needs: Some(Extension::Variables),
    compile: |call| {
        let modifiers = modifiers(call)?;
        let at = call.next_position();
        let name = call.constant("the name of a variable")?;
        let variable = call.compiler.variable_to_set(&name, at)?;
        Ok(Box::new(Set { modifiers, variable, value: call.text("a value")? }))
    },
};

#[derive(Debug)]
struct Set {
    /// In the order in which they are applied.
    modifiers: Vec<Modifier>,
    variable: Variable,
    value: Template,
}

/// What happens to a value before it is stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Modifier {
    Lower,
    Upper,
    LowerFirst,
    UpperFirst,
    QuoteWildcard,
    QuoteRegex,
    EncodeUrl,
    Length,
}

/// Takes the modifiers, of each precedence one, the highest first.
pub(super) fn modifiers(call: &mut Call<'_>) -> Result<Vec<Modifier>, ScriptError> {
    let (regex, notify) = (Some(Extension::Regex), Some(Extension::Notify));
    let found = [
        call.one_of(&[("lower", None, Modifier::Lower), ("upper", None, Modifier::Upper)])?,
        call.one_of(&[("lowerfirst", None, Modifier::LowerFirst), ("upperfirst", None, Modifier::UpperFirst)])?,
        call.one_of(&[("quotewildcard", None, Modifier::QuoteWildcard), ("quoteregex", regex, Modifier::QuoteRegex)])?,
        call.one_of(&[("encodeurl", notify, Modifier::EncodeUrl)])?,
        call.one_of(&[("length", None, Modifier::Length)])?,
    ];
    Ok(found.into_iter().flatten().collect())
}

impl Modifier {
    pub(super) fn apply(self, value: &str) -> String {
        let first = |change: fn(&char) -> char| {
            let mut characters = value.chars();
            characters.next().map(|first| change(&first)).into_iter().chain(characters).collect()
        };
        match self {
            Modifier::Lower => value.to_ascii_lowercase(),
            Modifier::Upper => value.to_ascii_uppercase(),
            Modifier::LowerFirst => first(char::to_ascii_lowercase),
            Modifier::UpperFirst => first(char::to_ascii_uppercase),
            Modifier::QuoteWildcard => quote(value, "*?\\"),
            Modifier::QuoteRegex => quote(value, "\\^$.|?*+()[]{}"),
            Modifier::EncodeUrl => value.bytes().map(encode_octet).collect(),
            Modifier::Length => value.chars().count().to_string(),
        }
    }
}

fn quote(value: &str, special: &str) -> String {
    let mut quoted = String::with_capacity(value.len());
    for character in value.chars() {
        if special.contains(character) {
            quoted.push('\\');
        }
        quoted.push(character);
    }
    quoted
}

/// RFC 3986 section 2.3: all but the unreserved characters.
fn encode_octet(octet: u8) -> String {
    let is_plain = octet.is_ascii_alphanumeric() || b"-._~".contains(&octet);
    if is_plain { char::from(octet).to_string() } else { format!("%{octet:02X}") }
}

impl Command for Set {
    fn run(&self, run: &mut Run<'_>) -> Result<Next, Halt> {
        let value = run.text(&self.value)?.into_owned();
        run.spend(value.len() * self.modifiers.len())?;
        let value = self.modifiers.iter().fold(value, |value, modifier| modifier.apply(&value));
        run.set_variable(&self.variable, value)?;
        Ok(Next::Command)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The examples of RFC 5229 section 4.1 and RFC 5435 section 6.
    #[test]
    fn modifiers_change_values() {
        for (modifier, value, changed) in [
            (Modifier::Length, "juMBlEd lETteRS", "15"),
            (Modifier::Length, "é", "1"),
            (Modifier::Lower, "juMBlEd lETteRS", "jumbled letters"),
            (Modifier::UpperFirst, "juMBlEd lETteRS", "JuMBlEd lETteRS"),
            (Modifier::LowerFirst, "ABC", "aBC"),
            (Modifier::UpperFirst, "", ""),
            (Modifier::QuoteWildcard, "Rock*", "Rock\\*"),
            (Modifier::QuoteRegex, "a.b", "a\\.b"),
            (Modifier::EncodeUrl, "Safe body&evil=evilbody", "Safe%20body%26evil%3Devilbody"),
        ] {
            assert_eq!(modifier.apply(value), changed, "{modifier:?}");
        }
    }
}
