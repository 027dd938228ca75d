//! Macros in SPF records (RFC 7208 section 7).
//!
//! ```abnf
//! domain-spec   = macro-string domain-end
//! domain-end    = ( "." toplabel [ "." ] ) / macro-expand
//! macro-string  = *( macro-expand / macro-literal )
//! macro-expand  = ( "%{" macro-letter transformers *delimiter "}" ) / "%%" / "%_" / "%-"
//! transformers  = *DIGIT [ "r" ]
//! delimiter     = "." / "-" / "+" / "," / "/" / "_" / "="
//! ```

use super::Sender;
use std::fmt::Write as _;
use std::net::IpAddr;

/// A text with macros.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct MacroString {
    parts: Vec<Part>,
}

#[derive(Debug, PartialEq, Eq)]
enum Part {
    Literal(String),
    Macro(Macro),
}

#[derive(Debug, PartialEq, Eq)]
struct Macro {
    /// In lower case.
    letter: char,
    is_escaped: bool,
    /// Right-hand parts that stay; 0: all.
    parts: usize,
    is_reversed: bool,
    delimiters: String,
}

/// Longest name in characters (RFC 7208 section 7.3).
const NAME_BYTES_MAX: usize = 253;

impl MacroString {
    /// A `domain-spec`; `None` when it breaks the grammar.
    pub(super) fn domain(text: &str) -> Option<MacroString> {
        let parsed = Self::parse(text)?;
        let ends_well = match parsed.parts.last()? {
            Part::Macro(_) => true,
            Part::Literal(literal) => {
                let literal = literal.strip_suffix('.').unwrap_or(literal);
                literal.rsplit_once('.').is_some_and(|(_, last)| is_top_label(last))
            }
        };
        ends_well.then_some(parsed)
    }

    /// A `macro-string`.
    pub(super) fn parse(text: &str) -> Option<MacroString> {
        let (mut parts, mut literal) = (Vec::new(), String::new());
        let mut rest = text;
        while let Some(first) = rest.chars().next() {
            if !matches!(first, '\x21'..='\x7e') {
                return None;
            }
            if first != '%' {
                literal.push(first);
                rest = &rest[1..];
                continue;
            }
            let (kind, behind) = (rest.get(1..2)?, rest.get(2..)?);
            rest = behind;
            match kind {
                "%" => literal.push('%'),
                "_" => literal.push(' '),
                "-" => literal.push_str("%20"),
                "{" => {
                    let (inside, behind) = behind.split_once('}')?;
                    if !literal.is_empty() {
                        parts.push(Part::Literal(std::mem::take(&mut literal)));
                    }
                    parts.push(Part::Macro(Macro::parse(inside)?));
                    rest = behind;
                }
                _ => return None,
            }
        }
        if !literal.is_empty() {
            parts.push(Part::Literal(literal));
        }
        Some(MacroString { parts })
    }

    /// Whether the macro `p` is in it, which needs the names of the client.
    pub(super) fn needs_pointer(&self) -> bool {
        self.parts.iter().any(|part| matches!(part, Part::Macro(Macro { letter: 'p', .. })))
    }

    /// The text; from a name that is too long labels are taken away on the left.
    pub(super) fn expand(&self, sender: &Sender<'_>, domain: &str, pointer: &str) -> String {
        let mut text = String::new();
        for part in &self.parts {
            match part {
                Part::Literal(literal) => text.push_str(literal),
                Part::Macro(one) => text.push_str(&one.expand(sender, domain, pointer)),
            }
        }
        let mut name = text.strip_suffix('.').unwrap_or(&text);
        while name.len() > NAME_BYTES_MAX
            && let Some((_, shorter)) = name.split_once('.')
        {
            name = shorter;
        }
        name.to_owned()
    }
}

impl Macro {
    fn parse(inside: &str) -> Option<Macro> {
        let letter = inside.chars().next().filter(char::is_ascii_alphabetic)?;
        let rest = &inside[1..];
        let digits = rest.find(|character: char| !character.is_ascii_digit()).unwrap_or(rest.len());
        let (digits, rest) = rest.split_at(digits);
        let parts = match digits {
            "" => 0,
            digits => digits.parse().ok().filter(|parts| *parts > 0)?,
        };
        let (is_reversed, delimiters) = match rest.strip_prefix(['r', 'R']) {
            Some(rest) => (true, rest),
            None => (false, rest),
        };
        // `c`, `r` and `t` are for explanations only.
        let is_known = "slodiphv".contains(letter.to_ascii_lowercase());
        let valid = is_known && delimiters.chars().all(|delimiter| ".-+,/_=".contains(delimiter));
        valid.then(|| Macro {
            letter: letter.to_ascii_lowercase(),
            is_escaped: letter.is_ascii_uppercase(),
            parts,
            is_reversed,
            delimiters: if delimiters.is_empty() { ".".to_owned() } else { delimiters.to_owned() },
        })
    }

    fn expand(&self, sender: &Sender<'_>, domain: &str, pointer: &str) -> String {
        let value = match self.letter {
            's' => format!("{}@{}", sender.local_part, sender.domain),
            'l' => sender.local_part.to_owned(),
            'o' => sender.domain.to_owned(),
            'd' => domain.to_owned(),
            'i' => dotted(sender.address),
            'p' => pointer.to_owned(),
            'h' => sender.helo.to_owned(),
            _ => (if sender.address.is_ipv6() { "ip6" } else { "in-addr" }).to_owned(),
        };
        let mut parts: Vec<&str> = value.split(|character| self.delimiters.contains(character)).collect();
        if self.is_reversed {
            parts.reverse();
        }
        let kept = if self.parts == 0 { 0 } else { parts.len().saturating_sub(self.parts) };
        let text = parts.get(kept..).unwrap_or_default().join(".");
        if self.is_escaped { escaped(&text) } else { text }
    }
}

/// Not all digits, and no hyphen at either end.
fn is_top_label(label: &str) -> bool {
    let allowed = |octet: u8| octet.is_ascii_alphanumeric() || octet == b'-';
    let is_number = label.bytes().all(|octet| octet.is_ascii_digit());
    !is_number && label.bytes().all(allowed) && !label.starts_with('-') && !label.ends_with('-')
}

/// An IPv6 address as its hexadecimal digits with dots between them.
fn dotted(address: IpAddr) -> String {
    match address {
        IpAddr::V4(address) => address.to_string(),
        IpAddr::V6(address) => {
            let digits: Vec<String> = address
                .octets()
                .iter()
                .flat_map(|octet| [octet >> 4, octet & 15])
                .map(|digit| format!("{digit:x}"))
                .collect();
            digits.join(".")
        }
    }
}

/// RFC 3986 section 2.3: all but letters, digits and `-._~`.
fn escaped(text: &str) -> String {
    let mut escaped = String::new();
    for octet in text.bytes() {
        if octet.is_ascii_alphanumeric() || b"-._~".contains(&octet) {
            escaped.push(octet.into());
        } else {
            let _ = write!(escaped, "%{octet:02X}");
        }
    }
    escaped
}
