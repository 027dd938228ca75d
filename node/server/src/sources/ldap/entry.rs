//! An entry of the directory, and the comparison of distinguished names.

use data_encoding::HEXLOWER_PERMISSIVE;

const RANGE: &str = ";range=";

pub struct Entry {
    pub dn: String,
    /// Descriptions in lower case, with their values. Each range of an attribute is an item of its own.
    pub attributes: Vec<(String, Vec<Vec<u8>>)>,
    /// The index of the pool whose server holds the entry.
    pub pool: usize,
}

impl Entry {
    pub fn values<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a [u8]> {
        let named = self.attributes.iter().filter(move |(description, _)| {
            description.split(RANGE).next().is_some_and(|own| own.eq_ignore_ascii_case(name))
        });
        named.flat_map(|(_, values)| values).map(Vec::as_slice)
    }

    /// The values of these attributes that are text and not blank, trimmed.
    pub fn texts<'a>(&'a self, names: &'a [String]) -> impl Iterator<Item = &'a str> {
        names.iter().flat_map(|name| self.values(name)).filter_map(as_text)
    }

    pub fn text<'a>(&'a self, name: &'a str) -> Option<&'a str> {
        self.values(name).find_map(as_text)
    }

    /// What to request for the values that Active Directory has left out: after `member;range=0-1499`, that is
    /// `member;range=1500-*`.
    pub fn next_ranges(&self) -> Vec<String> {
        let next = |description: &str| {
            let (name, range) = description.split_once(RANGE)?;
            let last: u32 = range.split_once('-')?.1.parse().ok()?;
            Some(format!("{name}{RANGE}{}-*", u64::from(last) + 1))
        };
        self.attributes.iter().filter_map(|(description, _)| next(description)).collect()
    }
}

fn as_text(value: &[u8]) -> Option<&str> {
    std::str::from_utf8(value).ok().map(str::trim).filter(|text| !text.is_empty())
}

/// A distinguished name without its differences in case, spacing and escapes (RFC 4514): types and values in turn.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Dn(Vec<String>);

impl Dn {
    pub fn new(text: &str) -> Dn {
        let fold = |part: &[u8]| String::from_utf8_lossy(part).trim().to_lowercase();
        let (mut parts, mut part, mut rest) = (Vec::new(), Vec::new(), text.as_bytes());
        while let Some(&byte) = rest.split_off_first() {
            let separator = if parts.len() % 2 == 0 { b'=' } else { b',' };
            if byte == separator {
                parts.push(fold(&part));
                part.clear();
            } else if byte != b'\\' {
                part.push(byte);
            } else if let Some((pair, after)) = rest.split_at_checked(2)
                && let Ok(decoded) = HEXLOWER_PERMISSIVE.decode(pair)
            {
                part.extend(decoded);
                rest = after;
            } else {
                part.extend(rest.split_off_first());
            }
        }
        parts.push(fold(&part));
        Dn(parts)
    }

    pub fn is_within(&self, base: &Dn) -> bool {
        self.0.ends_with(&base.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spellings_of_a_name_are_equal() {
        let dn = Dn::new(r"CN=Müller\, Ann, OU = People,DC=org");
        assert_eq!(dn, Dn::new(r"cn=m\C3\9Cller\2c ann,ou=people,dc=org"));
        assert!(dn.is_within(&Dn::new("ou=people,dc=org")));
        assert!(!Dn::new(r"cn=a\,ou=people,dc=org").is_within(&Dn::new("ou=people,dc=org")));
    }
}
