//! The header fields that a signature covers, in canonical form (RFC 6376 sections 3.4.1, 3.4.2, 3.7 and 5.4.2).

use super::Canonicalization;
use protocols_base::mime::{Field, fields};
use std::collections::HashMap;
use std::ops::Range;

/// The octets that are signed: the fields that `names` selects, then the signature's own field without its value. `own` is the whole
/// field, `value` the place of the value of `b=` in it.
pub(super) fn signed_octets(
    section: &[u8],
    names: &[String],
    canonicalization: Canonicalization,
    own: &[u8],
    value: &Range<usize>,
) -> Vec<u8> {
    let mut octets = Vec::new();
    for field in select(section, names) {
        append(&field, canonicalization, &mut octets);
    }
    let before = own.get(..value.start).unwrap_or_default();
    let after = own.get(value.end..).unwrap_or_default();
    let emptied = [before, after].concat();
    fields(&emptied).take(1).for_each(|field| append(&field, canonicalization, &mut octets));
    // RFC 6376 section 3.7: without the CRLF at the end.
    if octets.ends_with(b"\r\n") {
        octets.truncate(octets.len() - 2);
    }
    octets
}

/// RFC 6376 section 5.4.2: of several fields with one name the last comes first; a name without a field left selects nothing.
fn select<'a>(section: &'a [u8], names: &[String]) -> Vec<Field<'a>> {
    let mut present: HashMap<String, Vec<Field<'a>>> =
        names.iter().map(|name| (name.to_ascii_lowercase(), Vec::new())).collect();
    for field in fields(section) {
        let name = std::str::from_utf8(field.name).map(str::to_ascii_lowercase);
        if let Some(found) = name.ok().and_then(|name| present.get_mut(&name)) {
            found.push(field);
        }
    }
    names.iter().filter_map(|name| present.get_mut(&name.to_ascii_lowercase())?.pop()).collect()
}

/// The field in canonical form, with its CRLF.
pub(super) fn append(field: &Field<'_>, canonicalization: Canonicalization, into: &mut Vec<u8>) {
    match canonicalization {
        Canonicalization::Simple => {
            into.extend_from_slice(field.whole);
            if !field.whole.ends_with(b"\r\n") {
                into.extend_from_slice(b"\r\n");
            }
        }
        Canonicalization::Relaxed => {
            into.extend(field.name.iter().map(u8::to_ascii_lowercase));
            into.push(b':');
            let unfolded: Vec<u8> =
                field.value.iter().copied().filter(|octet| !matches!(octet, b'\r' | b'\n')).collect();
            let words = unfolded.split(|octet| matches!(octet, b' ' | b'\t')).filter(|word| !word.is_empty());
            for (place, word) in words.enumerate() {
                if place > 0 {
                    into.push(b' ');
                }
                into.extend_from_slice(word);
            }
            into.extend_from_slice(b"\r\n");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn signed(canonicalization: Canonicalization, names: &[&str]) -> String {
        let section = b"A: X\r\nB : Y\t\r\n\tZ  \r\na: second\r\nC:\r\n";
        let own = b"DKIM-Signature: v=1; b=\r\n abc ; h=a\r\n";
        let names: Vec<String> = names.iter().map(|name| (*name).to_owned()).collect();
        String::from_utf8(signed_octets(section, &names, canonicalization, own, &(23..30))).unwrap()
    }

    #[test]
    fn the_example_of_section_3_4_5() {
        let expected = "a:second\r\na:X\r\nb:Y Z\r\nc:\r\ndkim-signature:v=1; b=; h=a";
        assert_eq!(signed(Canonicalization::Relaxed, &["A", "a", "a", "absent", "B", "C"]), expected);
        let expected = "B : Y\t\r\n\tZ  \r\na: second\r\nDKIM-Signature: v=1; b=; h=a";
        assert_eq!(signed(Canonicalization::Simple, &["b", "A"]), expected);
    }
}
