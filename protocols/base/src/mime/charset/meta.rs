//! The charset that HTML declares in a `<meta>` element, for parts whose Content-Type names none.

use memchr::memchr_iter;

/// The name of the charset in the beginning of a document. `None` too when its octets look like UTF-8: programs that convert
/// a text leave the element as it was.
pub(super) fn declared(html: &[u8]) -> Option<&[u8]> {
    let name = memchr_iter(b'<', html).find_map(|start| in_tag(&html[start + 1..]))?;
    let (mut characters, mut strays) = (0, 0);
    for chunk in html.utf8_chunks() {
        characters += chunk.valid().chars().filter(|character| !character.is_ascii()).count();
        strays += usize::from(!chunk.invalid().is_empty());
    }
    (strays >= characters).then_some(name)
}

/// `meta charset="big5">` or `meta http-equiv=Content-Type content="text/html; charset=big5">`
fn in_tag(tag: &[u8]) -> Option<&[u8]> {
    let (_, rest) = tag.split_at_checked(4).filter(|(name, _)| name.eq_ignore_ascii_case(b"meta"))?;
    let attributes = rest.split(|octet| matches!(octet, b'<' | b'>')).next()?;
    let at = attributes.windows(7).position(|word| word.eq_ignore_ascii_case(b"charset"))?;
    let value = attributes[at + 7..].trim_ascii_start().strip_prefix(b"=")?;
    value.split(|octet| octet.is_ascii_whitespace() || b"\"';/".contains(octet)).find(|name| !name.is_empty())
}
