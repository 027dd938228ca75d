//! Hostile HTML, by the classes of past vulnerabilities of webmails, and properties that hold for all HTML.

use super::*;
use crate::message::images::tests::images;
use proptest::prelude::*;
use std::fmt::Write as _;

fn safe(html: &str, shows_remote: bool) -> String {
    sanitize(html, 0, &Arc::new(images(shows_remote))).html
}

/// What must not be in any result: its tags are those of [`elements`], its URLs those that are allowed. Says what is wrong.
fn fault(html: &str) -> Option<String> {
    let attributes: HashSet<&str> = attributes().chain(["rel", "target"]).collect();
    let elements: HashSet<&str> = elements().collect();
    let mut rest = html;
    while let Some((_, behind)) = rest.split_once('<') {
        let mut tag = behind;
        let length = tag.find(|c: char| !c.is_ascii_alphanumeric() && c != '/').unwrap_or(tag.len());
        let name = tag[..length].trim_matches('/');
        if !elements.contains(name) {
            return Some(format!("element {name:?}"));
        }
        tag = &tag[length..];
        // The sanitiser writes attributes as ` name="value"`.
        while let Some(attribute) = tag.strip_prefix(' ') {
            let Some((key, value)) = attribute.split_once("=\"") else { return Some(format!("attribute {attribute}")) };
            let Some((value, next)) = value.split_once('"') else { return Some(format!("value of {key}")) };
            let has = |starts: &[&str]| starts.iter().any(|start| value.starts_with(start));
            let own = ["https://own.example/inline/", "https://own.example/remote/", "data:image/"];
            let is_right = match key {
                "src" | "background" => has(&own),
                "href" => has(&["http://", "https://", "mailto:", "tel:", "sms:", "webcal:", "#"]),
                "style" => {
                    value
                        .split("url(")
                        .skip(1)
                        .all(|url| own.iter().any(|own| url.trim_start_matches("&quot;").starts_with(own)))
                        && !value.contains('\\')
                }
                _ => attributes.contains(key),
            };
            if !is_right {
                return Some(format!("{key}={value}"));
            }
            tag = next;
        }
        match tag.strip_prefix('>') {
            Some(next) => rest = next,
            None => return Some(format!("end of tag: {tag}")),
        }
    }
    None
}

/// With the attributes of each tag in order, since the sanitiser gives them in any, and without line ends, of which parsers drop the one
/// behind `<pre>`.
fn sorted(html: &str) -> String {
    let tag = |tag: &str| {
        let Some((tag, text)) = tag.split_once('>') else { return tag.to_owned() };
        let (name, attributes) = tag.split_once(' ').unwrap_or((tag, ""));
        let mut attributes: Vec<&str> = attributes.trim_end_matches('"').split("\" ").collect();
        attributes.sort_unstable();
        format!("{name} {}>{text}", attributes.join("\" "))
    };
    html.replace('\n', "").split('<').map(tag).collect::<Vec<_>>().join("<")
}

fn check(html: &str) {
    for shows_remote in [false, true] {
        let safe = safe(html, shows_remote);
        assert_eq!(fault(&safe), None, "{html}\n{safe}");
        assert!(shows_remote || !safe.contains("/remote/"), "{html}\n{safe}");
    }
}

#[test]
fn newsletters_keep_their_looks() {
    let html = "<html><head><title>x</title><style>p{}</style></head><body bgcolor='#eee'><table width=600 align=center>\
                <tr><td style='color:red;position:fixed' bgcolor=white><a href='https://a.example/x?a=1&amp;b=2'>link</a>\
                <img src=cid:a@b width=10 alt=logo><font face=Arial>text</font></table>";
    let safe = safe(html, false);
    for kept in [
        "<div style=\"background-color:#eee;\">",
        "width=\"600\"",
        "style=\"color:red;\"",
        "href=\"https://a.example/x?a=1&amp;b=2\"",
        "target=\"_blank\"",
        "rel=\"noopener noreferrer\"",
        "src=\"https://own.example/inline/",
        "<font face=\"Arial\">text</font>",
    ] {
        assert!(safe.contains(kept), "{kept}\n{safe}");
    }
}

#[test]
fn links_within_the_message_and_to_other_programs_are_kept() {
    for href in ["#two", "webcal://a.example/c.ics", "sms:+15550100?body=STOP"] {
        let html = format!("<a href='{href}'>x</a><a name=two></a>");
        check(&html);
        let safe = safe(&html, false);
        assert!(safe.contains(&format!("href=\"{href}\"")) && safe.contains("id=\"two\""), "{safe}");
    }
    let safe = safe("<img src=#x><img src=/logout><img src=sms:1><p href=#x><a href=?x><a href=chart.png>", true);
    assert!(!safe.contains("src") && !safe.contains("href"), "{safe}");
}

#[test]
fn a_relative_url_shows_the_part_with_that_location() {
    let safe = safe("<img src=chart.png><table background=./chart.png style='background:url(chart.png)'>", false);
    assert_eq!(safe.matches("https://own.example/inline/").count(), 3, "{safe}");
}

#[test]
fn what_form_controls_show_becomes_text() {
    let html = "<input type=checkbox CHECKED>a<input type=Checkbox>b<input type=radio checked><input type=radio>\
                <input value='<b>Ann'><input type=hidden value=x><input type=password value=x>";
    let text = safe(html, false).replace("<span>", "").replace("</span>", "");
    assert_eq!(text, "☑a☐b◉○&lt;b&gt;Ann");
    let hidden = safe("<input type=checkbox style='display:none' src=cid:a@b>", false);
    assert_eq!(hidden, "<span style=\"display:none;\">☐</span>");
}

#[test]
fn a_lost_colour_or_background_is_marked() {
    for html in [
        "<p style='background:var(--b);color:#fff'>",
        "<p style='color:color-mix(in srgb,red,blue)'>",
        "<table background=https://a.example/x>",
        "<table background=https://a.example/x style='color:#fff'>",
    ] {
        assert!(safe(html, false).contains("--lost:1;\""), "{html}");
    }
    assert_eq!(safe("<p style='--lost:url(https://a.example)'>", true), "<p style=\"--lost:1;\"></p>");
}

#[test]
fn no_vector_graphics_and_no_animation_of_them() {
    for html in [
        "<svg onload=alert(1)><a><animate attributeName=href values='javascript:alert(1)'/><text>x</text></a></svg>",
        "<svg><use href='data:image/svg+xml,<svg id=x onload=alert(1)>#x'/></svg>",
        "<svg><set attributeName=onmouseover to=alert(1)></svg>y",
        "<svg><foreignObject><iframe srcdoc='<script>alert(1)</script>'></foreignObject>",
        "<svg><feImage href='https://a.example/x'/></svg>",
        "<image href=https://a.example/x><svg/><img src=x onerror=alert(1)>",
    ] {
        check(html);
    }
}

#[test]
fn no_change_of_meaning_between_two_parsers() {
    for html in [
        "<math><mtext><table><mglyph><style><!--</style><img title=\"--&gt;&lt;img src=1 onerror=alert(1)&gt;\">",
        "<svg></p><style><a id=\"</style><img src=1 onerror=alert(1)>\">",
        "<math><annotation-xml encoding=text/html><style><img src=x onerror=alert(1)></style></annotation-xml></math>",
        "<form><math><mtext></form><form><mglyph><svg><mtext><textarea><path id=\"</textarea><img onerror=alert(1) src=1>\">",
        "<noscript><p title=\"</noscript><img src=x onerror=alert(1)>\">",
        "<p title=\"`><img src=x onerror=alert(1)>\">x</p>",
        "<select><template><style><!--</style><a rel=\"--></style></template></select><img id=x src onerror=alert(1)>\">",
        "<title><a title='</title><img src=x onerror=alert(1)>'>",
        "<!--><img src=x onerror=alert(1)>--><!-- --!><img src=y onerror=alert(2)>",
        "<a href='x'><table><a href='javascript:alert(1)'>",
        "<scr\0ipt>alert(1)</script><<script>alert(1)//<</script>",
    ] {
        check(html);
    }
}

#[test]
fn nothing_is_loaded_by_styles_or_by_attributes() {
    for html in [
        "<style>@import 'https://a.example/x';*{background:url(//a.example)}</style><link rel=stylesheet href=//a.example>",
        "<p style=\"background:url(&quot;https://a.example/&quot;)\">x",
        "<p style=\"background:var(--x);--x:url(https://a.example)\">x",
        "<p style='background:u\\72l(https://a.example)'>x",
        "<body background=https://a.example/x><table background=//a.example/y><td background='https:a.example'>",
        "<img srcset='https://a.example/x 1x' src=//a.example/z lowsrc=https://a.example dynsrc=https://a.example>",
        "<picture><source srcset=https://a.example/x></picture><video poster=https://a.example><source src=https://a.example></video>",
        "<input type=image src=https://a.example><audio src=https://a.example><embed src=https://a.example>",
        "<bgsound src=https://a.example><frameset><frame src=https://a.example></frameset><object data=https://a.example>",
        "<a ping=https://a.example href=https://b.example>x</a><blockquote cite=https://a.example>",
        "<meta http-equiv=refresh content='0;url=https://a.example'><base href=https://a.example><img src=x>",
        "<img src=' https://a.example/x'><img src='ht\ntps://a.example/x'><img src=\\\\a.example\\x><img src=/\\a.example>",
    ] {
        check(html);
        let safe = safe(html, false);
        assert!(!safe.contains("a.example"), "{html}\n{safe}");
    }
}

#[test]
fn no_scripts_forms_or_odd_schemes() {
    for html in [
        "<a href='javascript:alert(1)'>x</a><a href=' java\tscript:alert(1)'>x</a><a href='&#106;avascript:alert(1)'>x</a>",
        "<a href='data:text/html,<script>alert(1)</script>'>x</a><a href='vbscript:x'>x</a><a href='cid:x'>y</a>",
        "<a href=//a.example>x</a><a href=/logout>x</a><a href=#x>y</a>",
        "<form action=https://a.example><input name=password><button formaction=x>ok</button></form>",
        "<div onclick=alert(1) onmouseover=alert(1) id=x class=y name=z contenteditable autofocus tabindex=1>x</div>",
        "<iframe src=https://a.example srcdoc='<script>'></iframe><dialog open>x</dialog>",
        "<p is=x slot=y is='</p><script>alert(1)</script>'>x</p>",
    ] {
        check(html);
    }
    let safe = safe("<a href=//a.example>x</a><a href=/logout>x</a><a href='cid:a@b'>y</a><form>z</form>", true);
    assert!(!safe.contains("href") && safe.contains('z'), "{safe}");
}

/// An overlay that looks like the page around it (`position: fixed !important`).
#[test]
fn nothing_covers_anything() {
    let safe =
        safe("<div style='position:fixed!important;inset:0;z-index:99;transform:scale(9);width:9px'>x</div>", true);
    assert_eq!(safe, "<div style=\"width:9px;\">x</div>");
}

#[test]
fn hosts_that_look_like_others_are_shown_in_ascii() {
    let safe = safe("<a href='https://аpple.example/ü'>x</a>", true);
    assert!(safe.contains("href=\"https://xn--pple-43d.example/%C3%BC\""), "{safe}");
}

#[test]
fn hostile_sizes_take_bounded_time() {
    let repeated = |piece: &str, count: usize| piece.repeat(count);
    for html in [
        repeated("<table><tr><td>", 100) + "x",
        repeated("<table><tr><td>", 5_000) + "x",
        repeated("<p><b title=1>x</p>", 5_000),
        repeated("<a href=https://a.example><i><u>", 5_000),
        "x".repeat(1 << 20),
        "<p ".to_owned()
            + &(0..50_000).fold(String::new(), |mut all, number| {
                let _ = write!(all, "a{number}=1 ");
                all
            }),
    ] {
        let result = sanitize(&html, 0, &Arc::new(images(false)));
        assert_eq!(fault(&result.html), None);
    }
    let huge = sanitize(&"<p>".repeat(2_000_000), 0, &Arc::new(images(false)));
    assert!(huge.is_cut);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 2_000, failure_persistence: None, ..ProptestConfig::default() })]

    /// Whatever stands in a message, the result has only what is allowed, and sanitising it again changes nothing: no second parser
    /// sees something else in it.
    #[test]
    fn any_html_becomes_safe_and_stays_as_it_is(pieces in prop::collection::vec(piece(), 0..24)) {
        let html = pieces.concat();
        let images = Arc::new(images(false));
        let once = sanitize(&html, 0, &images).html;
        prop_assert_eq!(fault(&once), None, "{}\n{}", html, once);
        prop_assert_eq!(sorted(&clean(&once, &images)), sorted(&once), "{}", html);
    }
}

fn piece() -> impl Strategy<Value = String> {
    const NAMES: &[&str] = &[
        "a",
        "b",
        "p",
        "div",
        "table",
        "tr",
        "td",
        "th",
        "tbody",
        "caption",
        "li",
        "ul",
        "font",
        "span",
        "img",
        "br",
        "svg",
        "math",
        "mtext",
        "mglyph",
        "style",
        "script",
        "title",
        "textarea",
        "select",
        "option",
        "template",
        "noscript",
        "iframe",
        "form",
        "foreignObject",
        "annotation-xml",
        "h1",
        "pre",
        "hr",
        "colgroup",
        "col",
        "object",
        "button",
        "body",
        "dd",
        "dt",
        "xmp",
        "plaintext",
        "wbr",
        "input",
    ];
    const TEXTS: &[&str] =
        &["x", "<!--", "-->", "<![CDATA[", "]]>", "&lt;script&gt;", "&", "\"", "'", ">", "<", "\n", "\0", " "];
    const ATTRIBUTES: &[&str] = &[
        "",
        " title=\"</style><img src=x onerror=y>\"",
        " href=javascript:x",
        " href='https://a.example'",
        " src=https://a.example",
        " style='color:red;background:url(x)'",
        " onclick=x",
        " href=#x",
        " src=#x",
        " name=x",
        " type=checkbox",
        " value='<img src=x onerror=y>'",
        " id=x",
        " encoding=text/html",
        " background=//a.example",
        " title='--><script>'",
        " title=`",
        " /",
    ];
    let name = prop::sample::select(NAMES);
    prop_oneof![
        4 => (name.clone(), prop::sample::select(ATTRIBUTES)).prop_map(|(name, more)| format!("<{name}{more}>")),
        3 => name.prop_map(|name| format!("</{name}>")),
        2 => prop::sample::select(TEXTS).prop_map(str::to_owned),
    ]
}
