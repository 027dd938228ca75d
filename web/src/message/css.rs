//! What the filters of declarations, selectors and style sheets share. They read CSS with `cssparser`, as a browser
//! does, and write only tokens that they know.

use crate::limits::CSS_DEPTH_MAX;
use cssparser::{ParseError, Parser};

/// An error drops the declaration, selector or rule in which it occurs.
pub type Parsed<T> = Result<T, ParseError<()>>;

pub fn parser(css: &str) -> Parser<'_> {
    let mut parser = Parser::new(css);
    parser.set_nested_block_limit(CSS_DEPTH_MAX);
    parser
}

pub fn require(condition: bool) -> Parsed<()> {
    if condition { Ok(()) } else { Err(ParseError::unexpected_token()) }
}

pub fn is_among(name: &str, known: &[&str]) -> bool {
    known.iter().any(|known| known.eq_ignore_ascii_case(name))
}

/// Stands for white space, comments and dropped tokens, whose neighbours must not join into another token.
pub fn push_space(css: &mut String) {
    if !css.is_empty() && !css.ends_with(' ') {
        css.push(' ');
    }
}

/// Has nothing that starts an escape, a comment, a rule or a tag, not even within a string.
pub fn is_inert(css: &str) -> bool {
    !css.contains(|c: char| c.is_control() || matches!(c, '\\' | '@' | '{' | '}' | '<')) && !css.contains("/*")
}
