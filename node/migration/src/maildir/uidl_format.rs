//! Dovecot's `pop3_uidl_format`, from which it computes the POP3 id of a message that has no saved one. Version 2.3
//! writes `%08Xu%08Xv` (`var_expand_with_funcs`), and 2.4 `%{uid | hex(8)}%{uidvalidity | hex(8)}`.

/// See the module.
#[derive(Clone, Debug)]
pub struct UidlFormat(Vec<Part>);

/// What a format can name.
pub struct Variables<'a> {
    pub uid: u32,
    pub uidvalidity: u32,
    /// Up to its colon.
    pub file_name: &'a str,
    /// In a Maildir it is the file name, unless `dovecot-uidlist` has another.
    pub guid: &'a str,
}

#[derive(Clone, Debug)]
enum Part {
    Text(String),
    Variable(Variable, Vec<Filter>),
}

#[derive(Clone, Copy, Debug)]
enum Variable {
    Uid,
    UidValidity,
    FileName,
    Guid,
}

#[derive(Clone, Copy, Debug)]
enum Filter {
    Hex,
    Lower,
    Upper,
    Reverse,
    Md5,
    /// With zeros in front, to at least this width.
    Pad(u8),
    Skip(u8),
    First(u8),
    Last(u8),
}

impl UidlFormat {
    /// Dovecot's default, which is also the form of a node's own ids.
    pub const DEFAULT: &str = "%08Xu%08Xv";

    /// `None` if the ids cannot be computed, as with `%m`, which Dovecot has only for mbox.
    pub fn parse(mut text: &str) -> Option<UidlFormat> {
        let mut parts = Vec::new();
        while let Some((before, after)) = text.split_once('%') {
            let (part, rest) = match after.strip_prefix('%') {
                Some(rest) => (Part::Text("%".to_owned()), rest),
                None => variable(after)?,
            };
            parts.extend([Part::Text(before.to_owned()), part]);
            text = rest;
        }
        parts.push(Part::Text(text.to_owned()));
        Some(UidlFormat(parts))
    }

    /// The id of one message.
    pub fn id(&self, of: &Variables<'_>) -> String {
        let expand = |part: &Part| match part {
            Part::Text(text) => text.clone(),
            Part::Variable(variable, filters) => {
                let value = match variable {
                    Variable::Uid => of.uid.to_string(),
                    Variable::UidValidity => of.uidvalidity.to_string(),
                    Variable::FileName => of.file_name.to_owned(),
                    Variable::Guid => of.guid.to_owned(),
                };
                filters.iter().fold(value, |value, filter| filter.apply(&value))
            }
        };
        self.0.iter().map(expand).collect()
    }
}

impl Filter {
    fn apply(self, value: &str) -> String {
        match self {
            Filter::Hex => format!("{:x}", value.parse::<u64>().unwrap_or(0)),
            Filter::Lower => value.to_ascii_lowercase(),
            Filter::Upper => value.to_ascii_uppercase(),
            Filter::Reverse => value.chars().rev().collect(),
            Filter::Md5 => data_encoding::HEXLOWER.encode(&<md5::Md5 as md5::Digest>::digest(value)),
            Filter::Pad(width) => format!("{value:0>0$}", usize::from(width)),
            Filter::Skip(count) => value.chars().skip(count.into()).collect(),
            Filter::First(count) => value.chars().take(count.into()).collect(),
            Filter::Last(count) => value.chars().skip(value.len().saturating_sub(count.into())).collect(),
        }
    }
}

/// `[[OFFSET.]WIDTH][MODIFIERS](LETTER | "{" NAME *("|" FILTER) "}")`, and the text after it.
fn variable(text: &str) -> Option<(Part, &str)> {
    let (range, text) = text.split_at(text.find(|it: char| !it.is_ascii_digit() && !"-.".contains(it))?);
    let (modifiers, text) = text.split_at(text.find(|it: char| !it.is_ascii_uppercase())?);
    let braced = text.strip_prefix('{').and_then(|inner| inner.split_once('}'));
    let (pipeline, rest) = braced.or_else(|| text.split_at_checked(1))?;

    let mut words = pipeline.split('|').map(str::trim);
    let variable = match words.next()? {
        "u" | "uid" => Variable::Uid,
        "v" | "uidvalidity" => Variable::UidValidity,
        "f" | "filename" => Variable::FileName,
        "g" | "guid" => Variable::Guid,
        _ => return None,
    };

    let mut filters = Vec::new();
    for name in words.chain(modifiers.split_inclusive(|_| true)) {
        filters.extend(filter(name)?);
    }
    filters.extend(cut(range)?);
    Some((Part::Variable(variable, filters), rest))
}

fn filter(name: &str) -> Option<Vec<Filter>> {
    Some(match name {
        "X" | "hex" => vec![Filter::Hex],
        "L" | "lower" => vec![Filter::Lower],
        "U" | "upper" => vec![Filter::Upper],
        "R" | "reverse" => vec![Filter::Reverse],
        "M" | "md5" => vec![Filter::Md5],
        _ => {
            let width = name.strip_prefix("hex(")?.strip_suffix(')')?.parse().ok().filter(|width| *width > 0)?;
            vec![Filter::Hex, Filter::Pad(width), Filter::Last(width)]
        }
    })
}

/// A width that begins with 0 pads, and any other truncates.
fn cut(range: &str) -> Option<Vec<Filter>> {
    let (offset, width) = range.split_once('.').unwrap_or(("", range));
    let number = |digits: &str| if digits.is_empty() { Some(0) } else { digits.parse::<u8>().ok() };
    let start = match offset.strip_prefix('-') {
        Some(digits) => Filter::Last(number(digits).filter(|count| *count > 0)?),
        None => Filter::Skip(number(offset)?),
    };
    let end = match number(width)? {
        count if count == 0 || width.starts_with('0') => Filter::Pad(count),
        count => Filter::First(count),
    };
    Some(vec![start, end])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_are_those_of_dovecot() {
        let message = Variables { uid: 26, uidvalidity: 1234, file_name: "abc", guid: "G" };
        for (format, expected) in [
            (UidlFormat::DEFAULT, Some("0000001a000004d2")),
            ("%{uid | hex(8)}%{uidvalidity | hex(2)}", Some("0000001ad2")),
            ("UID%u-%v", Some("UID26-1234")),
            ("%{uidvalidity}.%XUu%%", Some("1234.1A%")),
            ("%f %Lg %1.2v %-1.v %02v", Some("abc g 23 4 1234")),
            ("%Mf", Some("900150983cd24fb0d6963f7d28e17f72")),
            ("%m", None),
            ("%Nf", None),
            ("%u%", None),
        ] {
            assert_eq!(UidlFormat::parse(format).map(|it| it.id(&message)).as_deref(), expected, "{format}");
        }
    }
}
