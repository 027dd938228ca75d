//! Command lines (RFC 1939 section 3): a keyword in any case and its arguments.

/// A command with its arguments.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Command<'l> {
    Capa,
    User(&'l str),
    Pass(&'l str),
    Auth {
        mechanism: &'l str,
        initial: Option<&'l str>,
    },
    /// AUTH without a mechanism asks for a list of them.
    AuthList,
    Stls,
    Utf8,
    Lang(Option<&'l str>),
    Stat,
    /// One message or all.
    List(Option<u32>),
    /// One message or all.
    Uidl(Option<u32>),
    Retr(u32),
    Top {
        number: u32,
        lines: u64,
    },
    Dele(u32),
    Noop,
    Rset,
    Quit,
}

/// Parses a line without its line end.
///
/// # Errors
/// Says what is wrong, for the client.
pub(super) fn parse(line: &[u8]) -> Result<Command<'_>, &'static str> {
    // RFC 6856 section 2.2: what is not UTF-8 must be rejected.
    let line = std::str::from_utf8(line).map_err(|_| "Commands must be valid UTF-8")?;
    let (keyword, rest) = line.split_once(' ').unwrap_or((line, ""));
    let mut arguments = rest.split(' ').filter(|argument| !argument.is_empty());
    let mut next = || arguments.next();
    let command = match keyword.to_ascii_uppercase().as_str() {
        "CAPA" => Command::Capa,
        // RFC 1939 section 7: PASS has one argument, so spaces belong to the password.
        "PASS" => return Ok(Command::Pass(rest)),
        "USER" if rest.is_empty() => return Err("Missing name"),
        "USER" => return Ok(Command::User(rest)),
        "AUTH" => match next() {
            Some(mechanism) => Command::Auth { mechanism, initial: next() },
            None => Command::AuthList,
        },
        "STLS" => Command::Stls,
        "UTF8" => Command::Utf8,
        "LANG" => Command::Lang(next()),
        "STAT" => Command::Stat,
        "LIST" => Command::List(next().map(number).transpose()?),
        "UIDL" => Command::Uidl(next().map(number).transpose()?),
        "RETR" => Command::Retr(needed(next())?),
        "TOP" => Command::Top { number: needed(next())?, lines: needed(next())? },
        "DELE" => Command::Dele(needed(next())?),
        "NOOP" => Command::Noop,
        "RSET" => Command::Rset,
        "QUIT" => Command::Quit,
        _ => return Err("Unknown command"),
    };
    if arguments.next().is_some() { Err("Too many arguments") } else { Ok(command) }
}

fn needed<N: std::str::FromStr>(argument: Option<&str>) -> Result<N, &'static str> {
    number(argument.ok_or("Missing number")?)
}

fn number<N: std::str::FromStr>(argument: &str) -> Result<N, &'static str> {
    let is_number = argument.bytes().all(|byte| byte.is_ascii_digit());
    argument.parse().ok().filter(|_| is_number).ok_or("Invalid number")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commands_are_read_and_others_refused_with_the_reason() {
        for (line, command) in [
            ("retr 7", Ok(Command::Retr(7))),
            ("TOP  7 10 ", Ok(Command::Top { number: 7, lines: 10 })),
            ("LIST", Ok(Command::List(None))),
            ("USER odd name@example.org", Ok(Command::User("odd name@example.org"))),
            ("pass  two spaces ", Ok(Command::Pass(" two spaces "))),
            ("AUTH PLAIN =", Ok(Command::Auth { mechanism: "PLAIN", initial: Some("=") })),
            ("AUTH", Ok(Command::AuthList)),
            ("RETR", Err("Missing number")),
            ("RETR +1", Err("Invalid number")),
            ("RETR 4294967296", Err("Invalid number")),
            ("DELE 1 2", Err("Too many arguments")),
            ("NOOP x", Err("Too many arguments")),
            ("USER", Err("Missing name")),
            ("APOP ann c4c9334bac560ecc979e58001b3e22fb", Err("Unknown command")),
            ("", Err("Unknown command")),
        ] {
            assert_eq!(parse(line.as_bytes()), command, "{line}");
        }
        assert_eq!(parse(b"USER \xff"), Err("Commands must be valid UTF-8"));
    }
}
