//! Records of delimited text. The `csv` crate takes a quote after a blank for text, and lets an unclosed quote swallow
//! the rows below. So a first pass removes padding and takes out the lines that break RFC 4180.

use crate::limits::{IMPORT_LINE_BYTES_MAX, IMPORT_LINE_TOO_LONG};
use csv::{ReaderBuilder, StringRecord, Terminator};
use std::io::Cursor;

#[derive(Default)]
pub struct Record {
    pub line: usize,
    /// Empty if there is a fault.
    pub cells: StringRecord,
    /// Indexes of the unquoted cells that had blanks around them.
    pub padded: Vec<usize>,
    pub begins_with_number_sign: bool,
    pub fault: Option<&'static str>,
}

/// The records of a text whose first line has the number `line`.
pub fn read(mut text: &str, delimiter: u8, mut line: usize) -> impl Iterator<Item = Record> {
    let (mut strict, mut records) = (String::with_capacity(text.len()), Vec::new());
    while !text.is_empty() {
        let start = strict.len();
        let (rest, padded) = match copy_record(text, char::from(delimiter), &mut strict) {
            Ok((rest, padded)) => (rest, Ok(padded)),
            Err(fault) => {
                strict.truncate(start);
                (text.split_once('\n').unwrap_or_default().1, Err(fault))
            }
        };
        if strict.len() > start || padded.is_err() {
            strict.push('\n');
            records.push((line, text.starts_with('#'), padded));
        }
        line += text.split_at(text.len() - rest.len()).0.matches('\n').count();
        text = rest;
    }
    let mut builder = ReaderBuilder::new();
    builder.delimiter(delimiter).terminator(Terminator::Any(b'\n')).has_headers(false).flexible(true);
    let mut reader = builder.from_reader(Cursor::new(strict));
    records.into_iter().map(move |(line, begins_with_number_sign, padded)| {
        let mut record = Record { line, begins_with_number_sign, ..Record::default() };
        match padded {
            Ok(padded) if reader.read_record(&mut record.cells).unwrap_or(false) => record.padded = padded,
            Ok(_) => record.fault = Some("the line is not valid CSV"),
            Err(fault) => record.fault = Some(fault),
        }
        record
    })
}

/// Appends the first record without its padding. Returns the text after it, and the indexes of its padded cells.
fn copy_record<'a>(text: &'a str, delimiter: char, out: &mut String) -> Result<(&'a str, Vec<usize>), &'static str> {
    let is_blank = |c: char| (c.is_whitespace() || c == '\u{feff}') && c != delimiter && c != '\n';
    let (mut rest, mut padded, mut index) = (text, Vec::new(), 0);
    loop {
        let start = rest.trim_start_matches(is_blank);
        let (field, after) = if start.starts_with('"') {
            start.split_at(quoted_length(start).ok_or("unterminated quoted field")?)
        } else {
            rest.split_at(rest.find([delimiter, '\n']).unwrap_or(rest.len()))
        };
        let trimmed = field.trim_matches(is_blank);
        padded.extend((trimmed != field).then_some(index));
        out.push_str(trimmed);
        let mut after = after.trim_start_matches(is_blank).chars();
        match after.next() {
            Some(next) if next != delimiter && next != '\n' => {
                return Err("a quoted field is unterminated, or has characters after its closing quote");
            }
            _ if text.len() - after.as_str().len() > IMPORT_LINE_BYTES_MAX => return Err(IMPORT_LINE_TOO_LONG),
            None | Some('\n') => return Ok((after.as_str(), padded)),
            Some(_) => out.push(delimiter),
        }
        (rest, index) = (after.as_str(), index + 1);
    }
}

/// Bytes of the quoted field that `text` begins with, quotes included.
fn quoted_length(text: &str) -> Option<usize> {
    let mut rest = text;
    while let Some(inside) = rest.strip_prefix('"') {
        rest = inside.split_once('"')?.1;
    }
    Some(text.len() - rest.len())
}
