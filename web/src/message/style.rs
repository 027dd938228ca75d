//! CSS declarations: those that change how a message looks stay, and those that load something, position something or
//! cannot be read are dropped. Values are written without escapes or comments, so every parser reads the same tokens.

use super::css::{Parsed, is_among, is_inert, parser, push_space, require};
use cssparser::{Delimiter, ParseError, Parser, ToCss as _, Token};

/// Properties, and with `-` at the end all that begin so.
const PROPERTIES: &[&str] = &[
    "align-content",
    "align-items",
    "align-self",
    "aspect-ratio",
    "background",
    "background-clip",
    "background-color",
    "background-image",
    "background-origin",
    "background-position",
    "background-repeat",
    "background-size",
    "border",
    "border-",
    "box-shadow",
    "box-sizing",
    "caption-side",
    "clear",
    "color",
    "column-gap",
    "direction",
    "display",
    "empty-cells",
    "flex",
    "flex-",
    "float",
    "font",
    "font-",
    "gap",
    "grid-column",
    "grid-row",
    "grid-template-columns",
    "height",
    "hyphens",
    "justify-content",
    "letter-spacing",
    "line-height",
    "list-style",
    "list-style-position",
    "list-style-type",
    "margin",
    "margin-",
    "max-height",
    "max-width",
    "min-height",
    "min-width",
    "object-fit",
    "object-position",
    "opacity",
    "order",
    "overflow",
    "overflow-wrap",
    "overflow-x",
    "overflow-y",
    "padding",
    "padding-",
    "row-gap",
    "table-layout",
    "text-align",
    "text-decoration",
    "text-decoration-",
    "text-indent",
    "text-overflow",
    "text-shadow",
    "text-transform",
    "text-wrap",
    "unicode-bidi",
    "vertical-align",
    "visibility",
    "white-space",
    "width",
    "word-break",
    "word-spacing",
    "word-wrap",
];
/// Functions that load nothing.
const FUNCTIONS: &[&str] = &[
    "calc",
    "clamp",
    "hsl",
    "hsla",
    "linear-gradient",
    "max",
    "min",
    "minmax",
    "oklch",
    "radial-gradient",
    "repeat",
    "rgb",
    "rgba",
];
/// None depends on the height of the frame, which follows that of the message: both would grow without end.
const UNITS: &[&str] = &["ch", "cm", "deg", "em", "ex", "fr", "in", "mm", "pc", "pt", "px", "rem", "turn", "vw"];

/// Ends declarations that have lost a colour or a background. The frame keeps the text readable where it applies.
pub const LOST: &str = "--lost:1;";

/// Gives the address under which a background is loaded, if it is.
type Image<'a> = dyn FnMut(&str) -> Option<String> + 'a;

/// What is left of a `style` attribute.
pub fn filter(style: &str, mut image: impl FnMut(&str) -> Option<String>) -> String {
    // Mail programs wrap lines even within the name of a font.
    declarations(&mut parser(&style.replace(['\r', '\n'], " ")), &mut image)
}

/// What is left of a list of declarations.
pub fn declarations(input: &mut Parser<'_>, image: &mut Image<'_>) -> String {
    let (mut kept, mut is_lost) = (String::new(), false);
    while !input.is_exhausted() {
        kept.extend(input.parse_until_after(Delimiter::Semicolon, |input| declaration(input, image, &mut is_lost)));
    }
    if is_lost {
        kept.push_str(LOST);
    }
    kept
}

fn declaration(input: &mut Parser<'_>, image: &mut Image<'_>, is_lost: &mut bool) -> Parsed<String> {
    let name = input.expect_ident()?.to_ascii_lowercase();
    *is_lost |= name == "--lost";
    require(is_known(&name))?;
    input.expect_colon()?;
    let value = value(input, &name, &mut |url: &str| {
        let address = image(url);
        *is_lost |= address.is_none();
        address
    });
    *is_lost |= value.is_err() && is_among(&name, &["color", "background", "background-color", "background-image"]);
    let value = value?;
    require(!value.is_empty() && is_inert(&value))?;
    Ok(format!("{name}:{value};"))
}

fn is_known(name: &str) -> bool {
    PROPERTIES.iter().any(|known| if known.ends_with('-') { name.starts_with(known) } else { name == *known })
        // These take images.
        && !name.starts_with("border-image")
        && name.bytes().all(|octet| octet.is_ascii_lowercase() || octet == b'-')
}

fn value(input: &mut Parser<'_>, property: &str, image: &mut Image<'_>) -> Parsed<String> {
    let takes_image = matches!(property, "background" | "background-image");
    let mut css = String::new();
    loop {
        let start = input.position();
        let Ok(token) = input.next_including_whitespace_and_comments().cloned() else { break };
        let source = input.slice_from(start);
        match &token {
            Token::WhiteSpace(_) | Token::Comment(_) => push_space(&mut css),
            Token::Ident(_) => css.push_str(&token.to_css_string()),
            Token::QuotedString(_) if property.starts_with("font") => css.push_str(&token.to_css_string()),
            // Numbers keep their digits: rounded widths of columns may add up to more than the row.
            Token::Dimension { unit, .. } if is_among(unit, UNITS) => css.push_str(source),
            Token::Number { .. }
            | Token::Percentage { .. }
            | Token::Hash(_)
            | Token::IDHash(_)
            | Token::Comma
            | Token::Delim('!' | '/' | '*' | '+' | '-') => css.push_str(source),
            Token::UnquotedUrl(url) if takes_image => push_url(&mut css, image(url)),
            Token::Function(name) if takes_image && name.eq_ignore_ascii_case("url") => {
                let url: Parsed<_> = input.parse_nested_block(|input| Ok(input.expect_string_cloned()?));
                push_url(&mut css, image(&url?));
            }
            Token::Function(name) if is_among(name, FUNCTIONS) => {
                css.extend([&**name, "(", &input.parse_nested_block(|input| value(input, property, image))?, ")"]);
            }
            Token::ParenthesisBlock => {
                push_space(&mut css);
                css.extend(["(", &input.parse_nested_block(|input| value(input, property, image))?, ")"]);
            }
            _ => return Err(ParseError::unexpected_token()),
        }
    }
    Ok(css.trim_end().to_owned())
}

fn push_url(css: &mut String, url: Option<String>) {
    push_space(css);
    if let Some(url) = url.filter(|url| is_plain(url)) {
        css.extend(["url(\"", &url, "\")"]);
    }
}

/// Nothing that ends a URL or begins an escape.
fn is_plain(url: &str) -> bool {
    url.bytes().all(|octet| octet.is_ascii_graphic() && !b"\"'()\\<>{}@".contains(&octet))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn blocked(style: &str) -> String {
        filter(style, |_| None)
    }

    #[test]
    fn looks_are_kept() {
        for (style, expected) in [
            ("Color : red ; mso-line-height:1", "color:red;"),
            (
                "font-family:\"A; b\", 'c';margin:0 auto !important",
                "font-family:\"A; b\", \"c\";margin:0 auto !important;",
            ),
            ("color:rgba(1,2,3,.5);width:calc(100% - (2px))", "color:rgba(1,2,3,.5);width:calc(100% - (2px));"),
            ("font:1px\n'a\nb';color:red", "font:1px \"a b\";color:red;"),
            ("max-height:0;overflow:hidden;visibility:hidden", "max-height:0;overflow:hidden;visibility:hidden;"),
            ("/* a; */color:red/* b */;;width:16.666666%", "color:red;width:16.666666%;"),
            ("font-family:\\5B8B\\4F53,'Calibri (Body)'", "font-family:宋体,\"Calibri (Body)\";"),
            ("height:9cqh;height:9\\76h;height:\\39vh;font-family:'\\3c/style>'", ""),
            ("width:calc(100% - 2px)", "width:calc(100% - 2px);"),
            (
                "height:100vh;min-height:calc(100DVH - 1px);width:50vw;height:1vmax;margin:1.5em",
                "width:50vw;margin:1.5em;",
            ),
            ("background:#fff url(https://a.example/x.png) no-repeat", "background:#fff no-repeat;--lost:1;"),
        ] {
            assert_eq!(blocked(style), expected, "{style}");
        }
    }

    /// Classes of WEBMAIL's table: loading by CSS, and overlays (`position: fixed !important`).
    #[test]
    fn nothing_is_loaded_or_covered() {
        for style in [
            "position:fixed !important;z-index:9;top:0;inset:0",
            "background:u\\rl(https://a.example)",
            "background:\\75 rl(https://a.example)",
            "background:url(https://a.example",
            "background:image-set('https://a.example' 1x)",
            "background:-webkit-image-set(url(https://a.example) 1x)",
            "background:var(--x)",
            "--x:url(https://a.example)",
            "list-style:url(https://a.example)",
            "list-style-image:url(https://a.example)",
            "border-image:url(https://a.example)",
            "border-image-source:url(https://a.example)",
            "cursor:url(https://a.example),auto",
            "content:url(https://a.example)",
            "filter:url(https://a.example#x)",
            "behavior:url(https://a.example)",
            "width:expression(alert(1))",
            "-moz-binding:url(https://a.example)",
            "@import 'https://a.example'",
            "color:red}body{background:url(https://a.example)",
            "background/**/:url(https://a.example)",
            "background:/**/url(https://a.example)",
            "background:URL('https://a.example')",
            "src:local(x)",
            "color:redposition:fixed",
            "color:redposition:fixed rgb(0, 0, 0)",
        ] {
            let kept = blocked(style);
            assert!(!kept.contains("a.example") && !kept.contains('(') && !kept.contains("fixed"), "{style}: {kept}");
        }
    }

    #[test]
    fn tokens_do_not_join_and_nesting_is_bounded() {
        assert_eq!(blocked("background:url/**/(x);height:9/**/vh"), "background:url (x);height:9 vh;");
        assert_eq!(blocked(&format!("color:red;width:{}", "calc(".repeat(100_000))), "color:red;");
    }

    #[test]
    fn an_image_is_loaded_from_the_address_that_is_given() {
        let mut asked = Vec::new();
        let style = "background-image:url( 'https://a.example/a b(1).png' );color:red";
        let kept = filter(style, |url| {
            asked.push(url.to_owned());
            Some("https://own.example/x".to_owned())
        });
        assert_eq!(kept, "background-image:url(\"https://own.example/x\");color:red;");
        assert_eq!(asked, ["https://a.example/a b(1).png"]);
        assert_eq!(filter("background:url(x)", |_| Some("a\")".to_owned())), "");
    }
}
