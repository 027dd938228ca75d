//! Style sheets of messages: rules whose declarations are as in `style` attributes ([`super::style`]), alone or in `@media`. Everything
//! is written anew from what was understood; what was not is dropped. A sheet reaches the element of its own part of the message only.

use super::css::{Parsed, parser, push_space, require};
use super::selector::Selector;
use super::style;
use crate::limits::{SELECTOR_BYTES_MAX, SHEET_BYTES_MAX, SHEET_RULES_MAX};
use cssparser::{AtRuleParser, CowRcStr, Parser, ParserState, QualifiedRuleParser, StyleSheetParser, Token};

/// `@media` within `@media`: one is in the sheet, one may be the attribute of its element.
const DEPTH_MAX: usize = 2;
/// What media queries must not ask for: colours are for the page to decide, and the frame is as high as the message, which could change its
/// height without end.
const NOT_ASKED: [&str; 4] = ["prefers-", "height", "aspect-ratio", "orientation"];

/// A style sheet as it is in a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sheet<'a> {
    /// The attribute `media` of its element.
    pub media: &'a str,
    pub text: &'a str,
}

/// Writes the rules of some sheets for the elements within `scope`, which is a selector. `image` gives the address under which a
/// background is loaded, if it is. The result has no `<`.
pub fn filter(sheets: &[Sheet<'_>], scope: &str, mut image: impl FnMut(&str) -> Option<String>) -> String {
    let mut rules = Rules { selectors: 0, depth: 0, scope, image: &mut image };
    let (mut css, mut left) = (String::new(), SHEET_BYTES_MAX);
    for sheet in sheets {
        let Some(rest) = left.checked_sub(sheet.text.len()) else { break };
        left = rest;
        if let Ok(query) = media_query(&mut parser(sheet.media)) {
            css.push_str(&rules.within(&query, &mut parser(sheet.text)));
        }
    }
    css
}

struct Rules<'a> {
    /// How many were read so far.
    selectors: usize,
    /// Open `@media` blocks.
    depth: usize,
    scope: &'a str,
    image: &'a mut dyn FnMut(&str) -> Option<String>,
}

impl Rules<'_> {
    /// The rules that are kept, under a media query unless it is empty.
    fn within(&mut self, query: &str, input: &mut Parser<'_>) -> String {
        let levels = usize::from(!query.is_empty());
        self.depth += levels;
        let css: String = StyleSheetParser::new(input, self).flatten().collect();
        self.depth -= levels;
        if query.is_empty() || css.is_empty() { css } else { format!("@media {query}{{{css}}}") }
    }
}

impl<'i> AtRuleParser<'i> for Rules<'_> {
    type Prelude = String;
    type AtRule = String;
    type Error = ();

    fn parse_prelude(&mut self, name: CowRcStr<'i>, input: &mut Parser<'i>) -> Parsed<String> {
        require(name.eq_ignore_ascii_case("media") && self.depth < DEPTH_MAX)?;
        media_query(input)
    }

    fn parse_block(&mut self, query: String, _: &ParserState, input: &mut Parser<'i>) -> Parsed<String> {
        Ok(self.within(&query, input))
    }
}

impl<'i> QualifiedRuleParser<'i> for Rules<'_> {
    type Prelude = Vec<Selector>;
    type QualifiedRule = String;
    type Error = ();

    fn parse_prelude(&mut self, input: &mut Parser<'i>) -> Parsed<Vec<Selector>> {
        let selectors = input.parse_comma_separated_ignoring_errors(|input| Selector::scoped(input, self.scope));
        self.selectors += selectors.len();
        require(!selectors.is_empty() && self.selectors <= SHEET_RULES_MAX)?;
        Ok(selectors)
    }

    fn parse_block(&mut self, selectors: Vec<Selector>, _: &ParserState, input: &mut Parser<'i>) -> Parsed<String> {
        let loads = !selectors.iter().any(|selector| selector.is_interactive);
        let declarations = style::declarations(input, &mut |url| if loads { (self.image)(url) } else { None });
        require(!declarations.is_empty())?;
        let selectors: Vec<String> = selectors.into_iter().map(|selector| selector.css).collect();
        Ok(format!("{}{{{declarations}}}", selectors.join(",")))
    }
}

fn media_query(input: &mut Parser<'_>) -> Parsed<String> {
    let mut query = String::new();
    loop {
        let start = input.position();
        match input.next_including_whitespace_and_comments().cloned() {
            Err(_) => break,
            Ok(Token::WhiteSpace(_) | Token::Comment(_)) => push_space(&mut query),
            Ok(Token::ParenthesisBlock) => query.extend(["(", &input.parse_nested_block(media_query)?, ")"]),
            Ok(_) => {
                let token = input.slice_from(start);
                require(token.chars().all(|c| c.is_ascii_alphanumeric() || ":,.-/>=".contains(c)))?;
                query.push_str(&token.to_ascii_lowercase());
            }
        }
    }
    require(query.len() <= SELECTOR_BYTES_MAX && !NOT_ASKED.iter().any(|word| query.contains(word)))?;
    Ok(query.trim_end().to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn blocked(text: &str) -> String {
        filter(&[Sheet { media: "", text }], ".m", |_| None)
    }

    #[test]
    fn rules_of_newsletters_are_kept_within_their_part() {
        for (css, expected) in [
            ("body, table ,td{ color : red }", ".m,.m table,.m td{color:red;}"),
            ("<!-- html body{margin:0} -->", ".m{margin:0;}"),
            ("body>p{margin:0}body.x .y{margin:0}", ".m p{margin:0;}.m .x .y{margin:0;}"),
            ("tr:nth-child(even):not(.a){color:red}", ".m tr:nth-child(2n+0):not(.a){color:red;}"),
            ("body ~ div,+ div,p:not(a b),p:nth-child(1 of a){color:red}", ""),
            ("@media screen\nand (max-width:9px){p{margin:0}}", "@media screen and (max-width:9px){.m p{margin:0;}}"),
            ("bodyx{margin:0}:root{margin:0}", ".m bodyx{margin:0;}.m{margin:0;}"),
            (
                "#outlook a{padding:0}/* } */.a.b > .c~p{padding:0}",
                ".m #outlook a{padding:0;}.m .a.b > .c~p{padding:0;}",
            ),
            ("a:hover, p::before, :has(x) {color:red}", ".m a:hover{color:red;}"),
            (
                "@media only screen and (max-width:600px){ .w{width:100%!important} @font-face{src:url(x)} } b{margin:0}",
                "@media only screen and (max-width:600px){.m .w{width:100%!important;}}.m b{margin:0;}",
            ),
            (
                "div[style*='margin: 16px 0;']{margin:0!important}",
                ".m div[style*='margin: 16px 0;']{margin:0!important;}",
            ),
            ("a[x-apple-data-detectors]{color:inherit", ".m a[x-apple-data-detectors]{color:inherit;}"),
            ("@import url(x);@charset 'x';p{color:red;position:fixed}", ".m p{color:red;}"),
            ("@media (min-height:9px){p{height:1px}}@media screen and (orientation:portrait){p{height:1px}}", ""),
            ("@media (prefers-color-scheme:dark){p{color:#fff}}@supports (x:y){p{color:red}}", ""),
            (".a{font-family:'}';color:red}", ".m .a{color:red;}"),
        ] {
            assert_eq!(blocked(css), expected, "{css}");
        }
        let sheets = [Sheet { media: "screen", text: "p{margin:0}" }, Sheet { media: "x{}", text: "p{margin:1px}" }];
        assert_eq!(filter(&sheets, ".m", |_| None), "@media screen{.m p{margin:0;}}");
    }

    #[test]
    fn nothing_is_loaded_but_images_and_not_by_what_readers_do() {
        for css in [
            "@import 'https://a.example';@import url(https://a.example);",
            "@font-face{font-family:x;src:url(https://a.example)}",
            "p{background:u\\rl(https://a.example)}",
            "p{background:u/**/rl(https://a.example)}",
            "p{background:image-set('https://a.example' 1x)}",
            "p{--x:url(https://a.example);background:var(--x)}",
            "p{content:url(https://a.example);cursor:url(https://a.example),auto;list-style:url(https://a.example)}",
            "@media x{}}@import 'https://a.example';",
            "@\\69mport 'https://a.example';",
            "@namespace url(https://a.example);@document url(https://a.example){p{color:red}}",
            "p{background:url(https://a.example)}",
            "a[href='https://a.example/\\'\"]{color:red}",
        ] {
            let kept = blocked(css);
            assert!(!kept.contains("a.example") && !kept.contains("@import"), "{css}: {kept}");
        }
        let own = |css: &str| filter(&[Sheet { media: "", text: css }], ".m", |_| Some("https://own.example/x".into()));
        assert_eq!(own("p{background:url(cid:x)}"), ".m p{background:url(\"https://own.example/x\");}");
        assert_eq!(own("p:not(:hover){background:url(cid:x)}"), ".m p:not(:hover){--lost:1;}");
        assert_eq!(own("p,a:hover{background:url(cid:x) red}"), ".m p,.m a:hover{background:red;--lost:1;}");
    }

    #[test]
    fn hostile_sizes_take_bounded_time() {
        for piece in [
            "p{",
            "}",
            "@media x{",
            "@media{",
            ":not(",
            "/*",
            "'",
            "p,",
            "a{color:red}",
            "(",
            "[",
            "\\",
            "@import x;",
            "p{color:red;",
        ] {
            let css = blocked(&piece.repeat(SHEET_BYTES_MAX / piece.len()));
            assert!(css.len() < 2 * SHEET_BYTES_MAX, "{piece}: {}", css.len());
        }
        assert_eq!(blocked(&" ".repeat(SHEET_BYTES_MAX + 1)), "");
    }

    proptest! {
        #![proptest_config(ProptestConfig { cases: 2_000, failure_persistence: None, ..ProptestConfig::default() })]

        /// The text cannot end its element, loads nothing, covers nothing, and is understood in the same way again.
        #[test]
        fn any_sheet_becomes_safe(pieces in prop::collection::vec(prop::sample::select(PIECES), 0..24)) {
            let css = pieces.concat();
            let once = blocked(&css);
            for never in ["<", "\\", "url", "@import", "@font", "fixed", "/*"] {
                prop_assert!(!once.contains(never), "{never}: {css}\n{once}");
            }
            prop_assert_eq!(once.matches('{').count(), once.matches('}').count(), "{}\n{}", css, once);
            let preludes = once.match_indices('{').filter_map(|(at, _)| once[..at].rsplit(['{', '}']).next());
            for selector in preludes.filter(|it| !it.starts_with("@media")).flat_map(|it| it.split(',')) {
                prop_assert!(selector.starts_with(".m"), "{css}\n{once}");
            }
        }
    }

    const PIECES: &[&str] = &[
        "p",
        ".a",
        "#b",
        "*",
        "html",
        "body",
        " ",
        ",",
        ">",
        "{",
        "}",
        "{",
        "}",
        ";",
        ":",
        "color:red",
        "color:red;",
        "[a='",
        "']",
        "'",
        "\"",
        "(",
        ")",
        "/*",
        "*/",
        "<!--",
        "-->",
        "</style><img src=x onerror=y>",
        "<",
        "\\",
        "\n",
        "@media screen",
        "@media (x:y)",
        "@import 'x';",
        "@font-face",
        "background:",
        "url(",
        "https://a.example",
        "position:fixed;",
        ":hover",
        "::before",
        "content:'x'",
        "!important",
        "width:100%",
        "\0",
        "ü",
    ];
}
