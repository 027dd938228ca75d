//! Translates POSIX extended regular expressions, with the GNU escapes that Pigeonhole gets from glibc, into the
//! syntax of the regex crate. Escapes and groups that only that crate defines (`\d`, `\p{L}`, `(?i)`) pass through.

/// `\w`: ASCII's word characters and the Unicode blocks of scripts. The exact class takes 50 kB for each repetition.
const WORD: &str = r"0-9A-Za-z_\xC0-\xD6\xD8-\xF6\xF8-\x{1FFF}\x{3040}-\x{D7FF}";
/// Letters that keep their meaning after a backslash, also in brackets.
const ESCAPES: &str = "sSpPxuUnrtfv";
const CLASSES: [&str; 14] = [
    "alnum", "alpha", "ascii", "blank", "cntrl", "digit", "graph", "lower", "print", "punct", "space", "upper", "word",
    "xdigit",
];
const UNCLOSED: &str = "unclosed character class";

/// The error is a reason for the author.
pub(super) fn translate(mut rest: &str) -> Result<String, &'static str> {
    let (mut out, mut open_groups) = (String::new(), 0_usize);
    while let Some(character) = take(&mut rest) {
        match character {
            '\\' => escape(take(&mut rest).ok_or("it ends with a backslash")?, &mut out)?,
            '[' => bracket(&mut rest, &mut out)?,
            '{' if rest.starts_with(',') => out.push_str("{0"),
            ')' if open_groups == 0 => literal(')', &mut out),
            _ => {
                open_groups = open_groups + usize::from(character == '(') - usize::from(character == ')');
                out.push(character);
            }
        }
    }
    Ok(out)
}

fn take(rest: &mut &str) -> Option<char> {
    let mut characters = rest.chars();
    let first = characters.next();
    *rest = characters.as_str();
    first
}

fn literal(character: char, out: &mut String) {
    out.push_str(&regex::escape(character.encode_utf8(&mut [0; 4])));
}

fn shorthand(letter: char) -> Option<String> {
    let negation = if letter.is_ascii_uppercase() { "^" } else { "" };
    match letter {
        'w' | 'W' => Some(format!("[{negation}{WORD}]")),
        'd' | 'D' => Some(format!("[{negation}0-9]")),
        _ => None,
    }
}

fn escape(character: char, out: &mut String) -> Result<(), &'static str> {
    match (character, shorthand(character)) {
        // Folding the case of a large class is slow, and these have both cases.
        (_, Some(class)) => out.extend(["(?-i:", &class, ")"]),
        ('1'..='9', _) => return Err("back references are not supported"),
        _ if ESCAPES.contains(character) || "bB<>Az".contains(character) => out.extend(['\\', character]),
        _ => literal(character, out),
    }
    Ok(())
}

/// A bracket expression (POSIX.1-2017 section 9.3.5) after its `[`.
fn bracket(rest: &mut &str, out: &mut String) -> Result<(), &'static str> {
    out.push('[');
    if rest.starts_with('^') {
        out.extend(take(rest));
    }
    loop {
        element(rest, out, false)?;
        if rest.starts_with('-') && !rest.starts_with("-]") && (!out.ends_with(']') || out.ends_with(r"\]")) {
            out.extend(take(rest));
            element(rest, out, true)?;
        }
        if rest.starts_with(']') {
            out.extend(take(rest));
            return Ok(());
        }
    }
}

fn element(rest: &mut &str, out: &mut String, ends_range: bool) -> Result<(), &'static str> {
    match (take(rest).ok_or(UNCLOSED)?, rest.chars().next().ok_or(UNCLOSED)?) {
        ('[', mark @ (':' | '.' | '=')) => {
            let (name, after) = rest[1..].split_once(&format!("{mark}]")).ok_or(UNCLOSED)?;
            *rest = after;
            match (mark, name.parse::<char>()) {
                (':', _) if CLASSES.contains(&name.trim_start_matches('^')) => out.extend(["[:", name, ":]"]),
                ('.' | '=', Ok(character)) => literal(character, out),
                _ => return Err("unknown character class"),
            }
        }
        ('\\', ']') if !has_stray_bracket(&rest[1..]) => literal('\\', out),
        ('\\', next) => {
            take(rest);
            match shorthand(next) {
                Some(class) => out.push_str(&class),
                None if ESCAPES.contains(next) => out.extend(['\\', next]),
                None if ends_range || next == ']' => literal(next, out),
                // In POSIX the backslash is a member too.
                None => ['\\', next].into_iter().for_each(|member| literal(member, out)),
            }
        }
        // Braces are not special here, except in `\p{L}`.
        (brace @ ('{' | '}'), _) => out.push(brace),
        (character, _) => literal(character, out),
    }
    Ok(())
}

/// Whether a `]` follows that no `[` opens. Then the author meant the `\]` before it as an escape.
fn has_stray_bracket(mut rest: &str) -> bool {
    for _ in 0..crate::limits::sieve::REGEX_LOOKAHEAD_MAX {
        match take(&mut rest) {
            Some(']') => return true,
            Some('[') | None => break,
            Some('\\') => _ = take(&mut rest),
            Some(_) => {}
        }
    }
    false
}
