//! From a whole command, literals in place, to its arguments (RFC 5804 section 4).

use super::scripts::Request;
use crate::parser::cursor::{Cursor, ParseError, Parsed, syntax};
use protocols_base::script_name::script_name;

/// A command with its arguments.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Command {
    Authenticate { mechanism: String, initial: Option<Vec<u8>> },
    StartTls,
    Logout,
    Capability,
    Noop(Option<Vec<u8>>),
    Unauthenticate,
    Scripts(Request),
}

/// Parses a command without its CRLF.
///
/// # Errors
/// Says what is wrong, for the client.
pub(super) fn parse(bytes: &[u8]) -> Result<Command, String> {
    command(&mut Cursor::new(bytes)).map_err(|error| match error {
        ParseError::Syntax(text) => text.to_owned(),
        ParseError::Exceeded(limit) | ParseError::Unstorable(limit) => limit.to_string(),
        ParseError::BadMailboxName | ParseError::BadSpecialUse => "Invalid argument".to_owned(),
    })
}

fn command(cursor: &mut Cursor<'_>) -> Parsed<Command> {
    let keyword = cursor.atom()?.to_ascii_uppercase();
    let command = match keyword.as_str() {
        "AUTHENTICATE" => Command::Authenticate { mechanism: text(cursor)?, initial: optional(cursor)? },
        "STARTTLS" => Command::StartTls,
        "LOGOUT" => Command::Logout,
        "CAPABILITY" => Command::Capability,
        "NOOP" => Command::Noop(optional(cursor)?),
        "UNAUTHENTICATE" => Command::Unauthenticate,
        "LISTSCRIPTS" => Command::Scripts(Request::List),
        "GETSCRIPT" => Command::Scripts(Request::Get(name(cursor)?)),
        "DELETESCRIPT" => Command::Scripts(Request::Delete(name(cursor)?)),
        "SETACTIVE" => {
            // RFC 5804 section 2.8: the empty name disables the active script.
            let wanted = text(cursor)?;
            let wanted = if wanted.is_empty() { None } else { Some(valid(wanted)?) };
            Command::Scripts(Request::Activate(wanted))
        }
        "RENAMESCRIPT" => Command::Scripts(Request::Rename(name(cursor)?, name(cursor)?)),
        "HAVESPACE" => {
            let name = name(cursor)?;
            cursor.space()?;
            Command::Scripts(Request::HaveSpace(name, u64::from(cursor.number()?)))
        }
        "PUTSCRIPT" => Command::Scripts(Request::Put(name(cursor)?, script(cursor)?)),
        "CHECKSCRIPT" => Command::Scripts(Request::Check(script(cursor)?)),
        _ => return syntax("Unknown command"),
    };
    cursor.end()?;
    Ok(command)
}

fn string(cursor: &mut Cursor<'_>) -> Parsed<Vec<u8>> {
    cursor.space()?;
    Ok(cursor.string()?.into_owned())
}

fn optional(cursor: &mut Cursor<'_>) -> Parsed<Option<Vec<u8>>> {
    if cursor.at_end() { Ok(None) } else { string(cursor).map(Some) }
}

fn text(cursor: &mut Cursor<'_>) -> Parsed<String> {
    String::from_utf8(string(cursor)?).or_else(|_| syntax("Invalid UTF-8"))
}

fn name(cursor: &mut Cursor<'_>) -> Parsed<String> {
    text(cursor).and_then(valid)
}

fn valid(name: String) -> Parsed<String> {
    script_name(name).or_else(syntax)
}

fn script(cursor: &mut Cursor<'_>) -> Parsed<Vec<u8>> {
    let script = string(cursor)?;
    // RFC 5804 section 2.6.
    if script.is_empty() { syntax("The script is empty") } else { Ok(script) }
}
