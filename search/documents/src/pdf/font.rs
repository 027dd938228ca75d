//! The characters and widths of a font's codes (ISO 32000-1 sections 9.6 and 9.7).

use crate::limits::STREAM_BYTES_MAX;
use lopdf::{Dictionary, Document, Encoding, Object};
use std::collections::BTreeMap;

/// Glyph space, except in Type 3 fonts.
const UNIT: f64 = 0.001;

pub struct Font<'a> {
    encoding: Option<Encoding<'a>>,
    /// Of a code: two in composite fonts, one in others.
    pub code_bytes: usize,
    /// By the first code of a range: its last code, and their width.
    widths: BTreeMap<u32, (u32, f64)>,
    /// Zero for the standard fonts, which list no widths: any move of the position then separates words.
    default_width: f64,
    unit: f64,
}

impl<'a> Font<'a> {
    pub fn new(document: &'a Document, dictionary: &'a Dictionary) -> Font<'a> {
        let encoding = dictionary.get_font_encoding_with_limit(document, STREAM_BYTES_MAX).ok();
        let unit = array(document, dictionary, b"FontMatrix").first().and_then(|scale| number(document, scale));
        let mut font =
            Font { encoding, code_bytes: 1, widths: BTreeMap::new(), default_width: 0.0, unit: unit.unwrap_or(UNIT) };
        let entry = |dictionary: &Dictionary, key: &[u8]| number(document, dictionary.get(key).ok()?);
        let descendant = array(document, dictionary, b"DescendantFonts").first();
        if let Some(descendant) = descendant.and_then(|font| resolve(document, font).as_dict().ok()) {
            (font.code_bytes, font.default_width) = (2, entry(descendant, b"DW").unwrap_or(1000.0));
            font.add_ranges(document, array(document, descendant, b"W"));
            // The codes are glyph numbers, which say nothing without a map.
            font.encoding = font.encoding.take().filter(|encoding| !matches!(encoding, Encoding::OneByteEncoding(_)));
        } else {
            let first = entry(dictionary, b"FirstChar").unwrap_or(0.0) as u32;
            font.add_widths(document, first, array(document, dictionary, b"Widths"));
        }
        font
    }

    /// Empty if the font does not say what its codes mean.
    pub fn decode(&self, string: &[u8]) -> String {
        self.encoding.as_ref().and_then(|encoding| encoding.bytes_to_string(string).ok()).unwrap_or_default()
    }

    /// As a part of the font size.
    pub fn width(&self, code: &[u8]) -> f64 {
        let code = code.iter().fold(0_u32, |code, byte| (code << 8) | u32::from(*byte));
        let range = self.widths.range(..=code).next_back().map(|(_, range)| *range);
        range.filter(|(last, _)| code <= *last).map_or(self.default_width, |(_, width)| width) * self.unit
    }

    fn add_widths(&mut self, document: &Document, first: u32, widths: &[Object]) {
        for (code, width) in (first..=u32::from(u16::MAX)).zip(widths) {
            self.widths.insert(code, (code, number(document, width).unwrap_or(0.0)));
        }
    }

    /// Each entry is `first [width …]` or `first last width`.
    fn add_ranges(&mut self, document: &Document, entries: &[Object]) {
        let mut entries = entries.iter().map(|entry| resolve(document, entry));
        while let (Some(first), Some(second)) = (entries.next(), entries.next()) {
            let first = number(document, first).unwrap_or(0.0) as u32;
            if let Object::Array(widths) = second {
                self.add_widths(document, first, widths);
            } else {
                let width = entries.next().and_then(|width| number(document, width));
                self.widths.insert(first, (number(document, second).unwrap_or(0.0) as u32, width.unwrap_or(0.0)));
            }
        }
    }
}

fn resolve<'a>(document: &'a Document, object: &'a Object) -> &'a Object {
    document.dereference(object).map_or(object, |(_, object)| object)
}

fn number(document: &Document, object: &Object) -> Option<f64> {
    resolve(document, object).as_float_f64().ok()
}

/// Empty if there is none.
pub fn array<'a>(document: &'a Document, dictionary: &'a Dictionary, key: &[u8]) -> &'a [Object] {
    dictionary.get_deref(key, document).and_then(Object::as_array).map(Vec::as_slice).unwrap_or_default()
}
