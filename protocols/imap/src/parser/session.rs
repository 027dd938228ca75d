//! Commands about the session itself: who it is, what it may use.

use super::command::Command;
use super::cursor::{Cursor, Parsed, exceeded, syntax};
use crate::limits::imap::{CLIENT_ID_TOKEN_BYTES_MAX, CLIENT_ID_TYPE_BYTES_MAX, ID_STRINGS_MAX};
use protocols_base::sasl::Password;

/// What follows the name of one of `AUTHENTICATE`, `LOGIN`, `ID`, `CLIENTID`, `ENABLE` and `COMPRESS`.
pub fn session_command(cursor: &mut Cursor<'_>, name: &str) -> Parsed<Command> {
    Ok(match name {
        "AUTHENTICATE" => authenticate(cursor)?,
        "LOGIN" => {
            // quirk_utf8_login: RFC 6855 section 5 has UTF-8 with AUTHENTICATE only.
            let username = cursor.astring_text()?;
            cursor.space()?;
            let password = Password::new(cursor.astring_text()?);
            Command::Login { username, password }
        }
        "ID" => Command::Id(id_parameters(cursor)?),
        "CLIENTID" => Command::ClientId(client_id(cursor)?),
        "ENABLE" => {
            let mut names = vec![cursor.atom()?.to_ascii_uppercase()];
            while cursor.skip(b' ') && !cursor.at_end() {
                names.push(cursor.atom()?.to_ascii_uppercase());
            }
            Command::Enable(names)
        }
        _ => {
            if !cursor.atom()?.eq_ignore_ascii_case("DEFLATE") {
                return syntax("Unknown compression mechanism");
            }
            Command::Compress
        }
    })
}

/// ```text
/// language-cmd = "LANGUAGE" *(SP lang-range-quoted)   ; RFC 5255
/// ```
pub fn languages(cursor: &mut Cursor<'_>) -> Parsed<Vec<String>> {
    let mut ranges = Vec::new();
    while cursor.skip(b' ') {
        ranges.push(cursor.astring_text()?);
    }
    Ok(ranges)
}

/// ```text
/// authenticate = "AUTHENTICATE" SP auth-type [SP initial-resp]
/// initial-resp = (base64 / "=")     ; RFC 4959
/// ```
fn authenticate(cursor: &mut Cursor<'_>) -> Parsed<Command> {
    let mechanism = cursor.atom()?.to_owned();
    let initial = if cursor.skip(b' ') {
        let base64 = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'+' | b'/' | b'=');
        Some(cursor.take_while(base64).to_vec())
    } else {
        None
    };
    Ok(Command::Authenticate { mechanism, initial })
}

/// ```text
/// id-params-list = "(" [string SP nstring *(SP string SP nstring)] ")" / nil   ; RFC 2971
/// ```
fn id_parameters(cursor: &mut Cursor<'_>) -> Parsed<Vec<String>> {
    let mut strings = Vec::new();
    if cursor.skip_word("NIL") {
        return Ok(strings);
    }
    cursor.expect(b'(', "Expected a list")?;
    while !cursor.skip(b')') {
        if strings.len() >= ID_STRINGS_MAX {
            return exceeded(ID_STRINGS_MAX / 2, "ID parameters");
        }
        let value = cursor.nstring()?.unwrap_or_default();
        strings.push(String::from_utf8_lossy(&value).into_owned());
        cursor.skip(b' ');
    }
    Ok(strings)
}

/// ```text
/// client-id       = "CLIENTID" SP client-id-type SP client-id-token   ; draft-yu-imap-client-id
/// client-id-type  = 1*16 (ALPHA / DIGIT / "-")
/// client-id-token = 1*128 VCHAR
/// ```
fn client_id(cursor: &mut Cursor<'_>) -> Parsed<String> {
    let kind =
        String::from_utf8_lossy(cursor.take_while(|byte| byte.is_ascii_alphanumeric() || byte == b'-')).into_owned();
    cursor.space()?;
    let token = String::from_utf8_lossy(cursor.take_while(|byte| byte.is_ascii_graphic()));
    if kind.len() > CLIENT_ID_TYPE_BYTES_MAX {
        return exceeded(CLIENT_ID_TYPE_BYTES_MAX, "bytes in the type of CLIENTID");
    }
    if token.len() > CLIENT_ID_TOKEN_BYTES_MAX {
        return exceeded(CLIENT_ID_TOKEN_BYTES_MAX, "bytes in the token of CLIENTID");
    }
    if kind.is_empty() || token.is_empty() {
        return syntax("Invalid client identity");
    }
    Ok(format!("{kind} {token}"))
}
