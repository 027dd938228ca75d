//! Cuts a header section into fields as filters want them: each name, and its value without the space behind the colon.

/// The fields of a header section, in order. What is no field is passed over.
pub struct HeaderFields<'a>(pub &'a [u8]);

impl<'a> Iterator for HeaderFields<'a> {
    type Item = (&'a [u8], Vec<u8>);

    fn next(&mut self) -> Option<Self::Item> {
        while !self.0.is_empty() {
            let (field, rest) = self.0.split_at(end_of_field(self.0));
            self.0 = rest;
            if let Some(colon) = memchr::memchr(b':', field) {
                let (name, value) = field.split_at(colon);
                let value = value.get(1..).unwrap_or_default();
                // Filters expect lines that end in LF.
                let mut value: Vec<u8> = value.iter().copied().filter(|byte| !matches!(byte, b'\r' | 0)).collect();
                value.truncate(value.trim_ascii_end().len());
                if value.first() == Some(&b' ') {
                    value.remove(0);
                }
                return Some((name.trim_ascii_end(), value));
            }
        }
        None
    }
}

/// Behind the first line end that no white space follows.
pub(super) fn end_of_field(bytes: &[u8]) -> usize {
    memchr::memchr_iter(b'\n', bytes)
        .map(|end| end + 1)
        .find(|next| !matches!(bytes.get(*next), Some(b' ' | b'\t')))
        .unwrap_or(bytes.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn folded_and_odd_fields_are_cut() {
        let section = b"From: a@x\r\nSubject:  two\r\n\tlines \r\nno field\r\nX-Empty:\r\nOdd : x";
        let fields: Vec<_> = HeaderFields(section).collect();
        let expected: [(&[u8], &[u8]); 4] =
            [(b"From", b"a@x"), (b"Subject", b" two\n\tlines"), (b"X-Empty", b""), (b"Odd", b"x")];
        assert_eq!(fields.len(), expected.len());
        for ((name, value), (expected_name, expected_value)) in fields.iter().zip(expected) {
            assert_eq!((*name, value.as_slice()), (expected_name, expected_value));
        }
    }
}
