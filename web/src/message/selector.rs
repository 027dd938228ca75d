//! Selectors of a message's style sheet, confined to the element of its own part.

use super::css::{Parsed, is_among, is_inert, push_space, require};
use crate::limits::SELECTOR_BYTES_MAX;
use cssparser::{ParseError, Parser, Token};

/// Pseudo-classes that cost browsers little, and do not depend on the reader.
const STRUCTURAL: &[&str] =
    &["empty", "first-child", "first-of-type", "last-child", "last-of-type", "link", "only-child", "root"];
const INTERACTIVE: &[&str] = &["active", "focus", "hover", "visited"];
const POSITIONAL: &[&str] = &["nth-child", "nth-last-child", "nth-last-of-type", "nth-of-type"];

#[derive(Default)]
pub struct Selector {
    pub css: String,
    /// The reader changes what it matches. Its rule loads no image, which would show the sender what the reader does.
    pub is_interactive: bool,
}

impl Selector {
    /// Reads one selector of a list, and restricts it to the elements within `scope`.
    pub fn scoped(input: &mut Parser<'_>, scope: &str) -> Parsed<Selector> {
        let mut selector = Selector::default();
        selector.read(input)?;
        let css = selector.css.trim_end();
        require(!css.is_empty() && css.len() <= SELECTOR_BYTES_MAX && is_inert(css))?;
        let inside = ["html", ":root", "body"].into_iter().fold(css, without_root);
        // The siblings of the scope are other parts.
        require(!inside.starts_with(['+', '~']))?;
        selector.css = if inside.is_empty() { scope.to_owned() } else { format!("{scope} {inside}") };
        Ok(selector)
    }

    fn read(&mut self, input: &mut Parser<'_>) -> Parsed<()> {
        loop {
            let start = input.position();
            let Ok(token) = input.next_including_whitespace_and_comments().cloned() else { return Ok(()) };
            match token {
                Token::WhiteSpace(_) | Token::Comment(_) => push_space(&mut self.css),
                Token::Ident(_) | Token::IDHash(_) | Token::Delim('.' | '*' | '>' | '+' | '~') => {
                    self.css.push_str(input.slice_from(start));
                }
                Token::SquareBracketBlock => self.css.extend(["[", &input.parse_nested_block(attribute)?, "]"]),
                Token::Colon => self.pseudo_class(input)?,
                _ => return Err(ParseError::unexpected_token()),
            }
        }
    }

    fn pseudo_class(&mut self, input: &mut Parser<'_>) -> Parsed<()> {
        match input.next_including_whitespace()?.clone() {
            Token::Ident(name) if is_among(&name, STRUCTURAL) || is_among(&name, INTERACTIVE) => {
                self.is_interactive |= is_among(&name, INTERACTIVE);
                self.css.extend([":", &*name]);
            }
            Token::Function(name) if is_among(&name, POSITIONAL) => {
                let position = input.parse_nested_block(position)?;
                self.css.extend([":", &*name, "(", &position, ")"]);
            }
            Token::Function(name) if name.eq_ignore_ascii_case("not") => {
                let mut inner = Selector::default();
                input.parse_nested_block(|input| inner.read(input))?;
                // With combinators, each level of negation would multiply the cost of matching.
                require(!inner.css.trim_end().contains([' ', '>', '+', '~']))?;
                self.is_interactive |= inner.is_interactive;
                self.css.extend([":not(", &inner.css, ")"]);
            }
            _ => return Err(ParseError::unexpected_token()),
        }
        Ok(())
    }
}

fn position(input: &mut Parser<'_>) -> Parsed<String> {
    let (step, offset) = cssparser::parse_nth(input)?;
    Ok(format!("{step}n{offset:+}"))
}

/// What is between the brackets of `[name]` or `[name*=value]`.
fn attribute(input: &mut Parser<'_>) -> Parsed<String> {
    let is_name = |c: char| c.is_ascii_alphanumeric() || "-_".contains(c);
    let name = input.expect_ident()?.to_string();
    require(name.chars().all(is_name))?;
    let operator = match input.next() {
        Err(_) => return Ok(name),
        Ok(Token::Delim('=')) => "=",
        Ok(Token::IncludeMatch) => "~=",
        Ok(Token::DashMatch) => "|=",
        Ok(Token::PrefixMatch) => "^=",
        Ok(Token::SuffixMatch) => "$=",
        Ok(Token::SubstringMatch) => "*=",
        Ok(_) => return Err(ParseError::unexpected_token()),
    };
    let value = input.expect_ident_or_string()?;
    require(value.chars().all(|c| is_name(c) || " :;.#%/!".contains(c)))?;
    Ok(format!("{name}{operator}'{value}'"))
}

/// The elements of the document itself are not in the message; its part stands for them.
fn without_root<'a>(selector: &'a str, name: &str) -> &'a str {
    let Some((first, rest)) = selector.split_at_checked(name.len()) else { return selector };
    let is_whole = !rest.starts_with(|c: char| c.is_ascii_alphanumeric() || "-_".contains(c));
    if first.eq_ignore_ascii_case(name) && is_whole { rest.trim_start_matches([' ', '>']) } else { selector }
}
