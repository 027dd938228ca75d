//! Plain text among the parts of a message that is HTML elsewhere: escaped, with links. What comes out goes through the sanitiser too.

use crate::limits::LINK_BYTES_MAX;

/// Characters that end a sentence and no address.
const MARKS: &[char] = &['.', ',', ';', ':', '!', '?', '\'', '"', ')', ']', '}', '*', '_'];

/// The text as HTML.
pub fn to_html(text: &str) -> String {
    let mut html = String::from("<div style=\"white-space:pre-wrap;unicode-bidi:plaintext\">");
    let mut rest = text;
    while let Some((at, length)) = next_link(rest) {
        let (before, link) = rest.split_at(at);
        let (link, behind) = link.split_at(length);
        escape(before, &mut html);
        html.push_str("<a href=\"");
        escape(link, &mut html);
        html.push_str("\">");
        escape(link, &mut html);
        html.push_str("</a>");
        rest = behind;
    }
    escape(rest, &mut html);
    html + "</div>"
}

/// Where the next address begins, and its length.
fn next_link(text: &str) -> Option<(usize, usize)> {
    let mut from = 0;
    while let Some(found) = text.get(from..)?.find("://") {
        let colon = from + found;
        from = colon + 3;
        let before = text.get(..colon)?;
        let Some(scheme) = ["https", "http"].into_iter().find(|scheme| ends_with(before, scheme)) else { continue };
        let start = colon - scheme.len();
        let behind = text.get(start..)?;
        let behind = behind.get(..behind.floor_char_boundary(LINK_BYTES_MAX))?;
        let link = behind.get(..length(behind))?;
        let trimmed = trim(link);
        if trimmed.len() > scheme.len() + 3 && link.len() < LINK_BYTES_MAX {
            return Some((start, trimmed.len()));
        }
        from = from.max(start + link.len());
    }
    None
}

/// Bytes of the address at the start of a text. In Japanese and Chinese the sentence goes on without a space.
/// `web/ui/src/mail/plainText.ts` has the same rules.
fn length(text: &str) -> usize {
    let mut previous = ' ';
    for (at, c) in text.char_indices() {
        let is_particle = previous.is_ascii_alphanumeric() && matches!(c, '\u{3041}'..='\u{309f}');
        let starts_words = previous.is_ascii_alphabetic() && matches!(c, '\u{3041}'..='\u{d7af}');
        if is_end(c) || is_particle || starts_words && is_end_of_host(text, at) {
            return at;
        }
        previous = c;
    }
    text.len()
}

fn is_end(c: char) -> bool {
    c.is_whitespace()
        || c.is_control()
        || "<>\"`«»،؛؟‘“”…".contains(c)
        || matches!(c, '\u{3001}'..='\u{3004}' | '\u{3008}'..='\u{301b}' | '\u{301d}'..='\u{301f}')
        || matches!(c, '！'..='／' | '：'..='＠' | '［'..='｀' | '｛'..='､')
}

/// Whether a whole host is before this offset of an address, and no further label behind it.
fn is_end_of_host(url: &str, at: usize) -> bool {
    let (before, behind) = url.split_at(at);
    let host = before.split_once("://").unwrap_or_default().1;
    // RFC 1035 section 2.3.4
    host.len() <= 255
        && host.bytes().all(|octet| octet.is_ascii_alphanumeric() || b".-_".contains(&octet))
        && host.contains('.')
        && behind.chars().find(|c| is_end(*c) || matches!(c, '/' | '.')) != Some('.')
}

/// A whole word, in any case.
fn ends_with(text: &str, word: &str) -> bool {
    let at = text.len().checked_sub(word.len());
    let Some((before, end)) = at.and_then(|at| text.split_at_checked(at)) else { return false };
    end.eq_ignore_ascii_case(word) && !before.ends_with(|c: char| c.is_ascii_alphanumeric())
}

/// Without the marks that end the sentence; a bracket stays when it was opened within the address.
fn trim(link: &str) -> &str {
    let mut link = link;
    let mut unopened = link.matches(')').count().saturating_sub(link.matches('(').count());
    while let Some(shorter) = link.strip_suffix(MARKS) {
        if link.ends_with(')') {
            let Some(left) = unopened.checked_sub(1) else { break };
            unopened = left;
        }
        link = shorter;
    }
    link
}

fn escape(text: &str, html: &mut String) {
    for c in text.chars() {
        match c {
            '<' => html.push_str("&lt;"),
            '>' => html.push_str("&gt;"),
            '&' => html.push_str("&amp;"),
            '"' => html.push_str("&quot;"),
            '\'' => html.push_str("&#39;"),
            c => html.push(c),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn links(text: &str) -> Vec<String> {
        let html = to_html(text);
        html.split("<a href=\"").skip(1).map(|rest| rest.split('"').next().unwrap().to_owned()).collect()
    }

    #[test]
    fn addresses_become_links() {
        for (text, expected) in [
            ("see https://a.example/x.", vec!["https://a.example/x"]),
            ("(http://a.example/b_(c))", vec!["http://a.example/b_(c)"]),
            ("<HTTPS://a.example>,http://b", vec!["HTTPS://a.example", "http://b"]),
            ("xhttps://a.example ftp://b javascript://c https://", vec![]),
            (
                "詳細はhttps://a.example/a。次の文（http://b.example/b）",
                vec!["https://a.example/a", "http://b.example/b"],
            ),
            ("https://a.example/aをご覧 请看http://b.example谢谢", vec!["https://a.example/a", "http://b.example"]),
            ("https://www.abc商店.example/JR東日本の駅", vec!["https://www.abc商店.example/JR東日本の駅"]),
            ("https://a.example/?a=1&b='", vec!["https://a.example/?a=1&amp;b="]),
        ] {
            assert_eq!(links(text), expected, "{text}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::default() })]

        #[test]
        fn text_stays_text(text in "(https?://|[<>\"'&a ;=/)(:.\u{202e}é\n]){0,40}") {
            let html = to_html(&text);
            let mut plain = String::new();
            for piece in html.split_inclusive('>') {
                let (text, tag) = piece.split_once('<').unwrap_or((piece, ""));
                let known = tag.is_empty() || tag.starts_with("a href=\"http") || tag.starts_with("a href=\"HTTP") || matches!(tag, "/a>" | "/div>") || tag.starts_with("div style=");
                prop_assert!(known, "{tag}");
                plain.push_str(text);
            }
            let plain = plain.replace("&lt;", "<").replace("&gt;", ">").replace("&quot;", "\"").replace("&#39;", "'").replace("&amp;", "&");
            prop_assert_eq!(plain, text);
        }
    }
}
