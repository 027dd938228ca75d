//! Postfix's lists, logical lines and lookup tables (postconf(5), postmap(1)).

/// One entry of a table. Its value may be a password.
#[derive(Clone)]
pub struct Entry {
    pub place: String,
    /// In lower case.
    pub key: String,
    pub value: String,
}

/// What `TYPE:NAME` refers to.
#[derive(Debug, PartialEq)]
pub enum Table<'a> {
    /// The path of its text.
    Text(&'a str),
    /// `{ KEY=VALUE, … }`
    Inline(&'a str),
    /// One value for every key.
    Static(&'a str),
    /// The path of a file of regular expressions.
    Patterns(&'a str),
    /// The path of its connection settings.
    Sql(&'a str),
    Ldap(&'a str),
    /// Its type.
    Other(&'a str),
}

impl<'a> Table<'a> {
    pub fn of(word: &'a str) -> Table<'a> {
        let word = word.strip_prefix("proxy:").unwrap_or(word);
        let (kind, name) = word.split_once(':').unwrap_or(("hash", word));
        match kind {
            "hash" | "btree" | "lmdb" | "cdb" | "dbm" | "sdbm" | "texthash" => Table::Text(name),
            "inline" => Table::Inline(name),
            "static" => Table::Static(unbraced(name)),
            "regexp" | "pcre" => Table::Patterns(name),
            "mysql" | "pgsql" | "sqlite" => Table::Sql(name),
            "ldap" => Table::Ldap(name),
            _ => Table::Other(kind),
        }
    }
}

/// Lines without comments, each with its number. One that begins with white space continues the previous one.
pub fn logical_lines(text: &str) -> Vec<(usize, String)> {
    let mut lines: Vec<(usize, String)> = Vec::new();
    for (number, line) in (1..).zip(text.lines()) {
        let content = line.trim();
        if content.is_empty() || content.starts_with('#') {
            continue;
        }
        match lines.last_mut().filter(|_| line.starts_with([' ', '\t'])) {
            Some((_, previous)) => {
                previous.push(' ');
                previous.push_str(content);
            }
            None => lines.push((number, content.to_owned())),
        }
    }
    lines
}

/// Splits at commas and white space, except within braces and quotes.
pub fn words(list: &str) -> Vec<&str> {
    split(list, |letter| letter == ',' || letter.is_whitespace())
}

/// Splits at separators, except within braces and quotes.
pub fn split(list: &str, is_separator: fn(char) -> bool) -> Vec<&str> {
    let (mut depth, mut is_quoted) = (0_usize, false);
    let parts = list.split(|letter: char| {
        match letter {
            '"' => is_quoted = !is_quoted,
            '{' => depth += 1,
            '}' => depth = depth.saturating_sub(1),
            _ => {}
        }
        depth == 0 && !is_quoted && is_separator(letter)
    });
    parts.map(str::trim).filter(|word| !word.is_empty()).collect()
}

pub fn unbraced(word: &str) -> &str {
    word.strip_prefix('{').and_then(|word| word.strip_suffix('}')).map_or(word, str::trim)
}

/// `KEY VALUE` lines. The value is empty where a line has none.
pub fn entries(path: &str, text: &str) -> Vec<Entry> {
    let entry = |(number, line): (usize, String)| {
        let (key, value) = line.split_once(char::is_whitespace).unwrap_or((line.as_str(), ""));
        Entry { place: format!("{path}:{number}"), key: key.to_lowercase(), value: value.trim().to_owned() }
    };
    logical_lines(text).into_iter().map(entry).collect()
}

pub fn inline_entries(place: &str, list: &str) -> Vec<Entry> {
    let entry = |word: &str| {
        let (key, value) = unbraced(word).split_once('=').unwrap_or((word, ""));
        Entry { place: place.to_owned(), key: key.trim().to_lowercase(), value: value.trim().to_owned() }
    };
    words(unbraced(list)).into_iter().map(entry).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(entries: Vec<Entry>) -> Vec<String> {
        entries.iter().map(|entry| format!("{} {}={}", entry.place, entry.key, entry.value)).collect()
    }

    #[test]
    fn lines_continue_across_comments() {
        let text = "# staff\r\nAll@X\ta,\r\n  # left\r\n\r\n\tb\r\nalone\r\n";
        assert_eq!(shown(entries("f", text)), ["f:2 all@x=a, b", "f:6 alone="]);
    }

    #[test]
    fn braces_keep_a_table_together() {
        let tables: Vec<_> = words("proxy:hash:/a,inline:{ a=1, { b = 2, 3 } }").into_iter().map(Table::of).collect();
        assert_eq!(tables, [Table::Text("/a"), Table::Inline("{ a=1, { b = 2, 3 } }")]);
        assert_eq!(shown(inline_entries("p", "{ a=1, { b = 2, 3 } }")), ["p a=1", "p b=2, 3"]);
    }
}
