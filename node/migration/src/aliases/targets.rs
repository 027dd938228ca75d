//! The right-hand side of an entry of aliases(5), split into its targets.

/// One target, without comments and display name.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Target {
    /// Perhaps without a domain.
    Address(String),
    Include(String),
    Discard,
    Command(String),
    File(String),
}

/// Targets are separated by commas or white space. An error is the reason for skipping the entry.
pub(super) fn parse(text: &str) -> Result<Vec<Target>, String> {
    let mut targets = Vec::new();
    for item in split(&without_comments(text)?, |character| character == ',') {
        let bracketed = item.strip_suffix('>').and_then(|rest| rest.rsplit_once('<'));
        match (classify(item), bracketed) {
            (target @ (Target::Command(_) | Target::Include(_)), _) => targets.push(target),
            (_, Some((_, address))) => targets.push(classify(address.trim())),
            (_, None) => targets.extend(split(item, char::is_whitespace).into_iter().map(classify)),
        }
    }
    Ok(targets)
}

/// The trimmed pieces between the separators that are outside quotes. None is empty.
fn split(text: &str, is_separator: impl Fn(char) -> bool) -> Vec<&str> {
    let mut quotes = Quotes::default();
    let pieces = text.split(|character: char| quotes.is_outside(character) && is_separator(character));
    pieces.map(str::trim).filter(|piece| !piece.is_empty()).collect()
}

/// The name of an entry and what follows its colon.
pub(super) fn split_name(text: &str) -> Option<(&str, &str)> {
    let mut quotes = Quotes::default();
    let (name, rest) = text.split_once(|character: char| quotes.is_outside(character) && character == ':')?;
    (split(name, char::is_whitespace).len() == 1).then_some((name.trim(), rest))
}

/// A line up to a `#` that begins a word.
pub(super) fn before_remark(line: &str) -> &str {
    let (mut quotes, mut previous) = (Quotes::default(), ' ');
    let is_remark = |character: char| {
        let begins_word = std::mem::replace(&mut previous, character).is_whitespace();
        quotes.is_outside(character) && character == '#' && begins_word
    };
    line.split(is_remark).next().unwrap_or_default()
}

/// Removes the comments of RFC 5322 section 3.2.2.
fn without_comments(text: &str) -> Result<String, String> {
    let (mut quotes, mut depth, mut kept) = (Quotes::default(), 0_usize, String::new());
    for character in text.chars() {
        let is_outside = depth > 0 || quotes.is_outside(character);
        match character {
            '(' if is_outside => depth += 1,
            ')' if depth > 0 => depth -= 1,
            _ if depth > 0 => {}
            _ => kept.push(character),
        }
    }
    if quotes.is_open || depth > 0 { Err("a quote or parenthesis is not closed".to_owned()) } else { Ok(kept) }
}

fn classify(written: &str) -> Target {
    let inner = written.strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
    let bare = inner.unwrap_or(written);
    match bare.split_at_checked(":include:".len()) {
        Some((start, path)) if start.eq_ignore_ascii_case(":include:") => {
            Target::Include(path.trim().trim_matches('"').to_owned())
        }
        _ if bare == "/dev/null" => Target::Discard,
        _ if bare.starts_with('|') => Target::Command(written.to_owned()),
        _ if bare.starts_with('/') => Target::File(written.to_owned()),
        // Quotes stay where they belong to a local part. To Postfix `\user` is `user`.
        _ if bare.contains('@') && !bare.contains('"') => Target::Address(bare.trim_start_matches('\\').to_owned()),
        _ => Target::Address(written.trim_start_matches('\\').to_owned()),
    }
}

/// Follows quoted strings through a text.
#[derive(Default)]
struct Quotes {
    is_open: bool,
    is_escaped: bool,
}

impl Quotes {
    /// Takes the next character.
    fn is_outside(&mut self, character: char) -> bool {
        match character {
            _ if self.is_escaped => self.is_escaped = false,
            '\\' if self.is_open => self.is_escaped = true,
            '"' => self.is_open = !self.is_open,
            _ => return !self.is_open,
        }
        false
    }
}
