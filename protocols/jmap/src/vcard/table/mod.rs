//! Contacts in the CSV of Google and Outlook: finds the header and the rows. Each row is converted by way of a vCard.

mod columns;
mod row;

use super::date::{self, Order};
use super::{Entry, Remarks, Unreadable, file, parse};
use crate::limits::contacts::{CSV_COLUMNS_MAX, CSV_TITLE_LINES_MAX};
use columns::{Column, Field};
use csv::{ByteRecord, ReaderBuilder};
use model::limits::OBJECTS_PER_KIND_MAX;
use std::ops::Range;

/// The line that names the columns.
pub struct Header {
    delimiter: u8,
    columns: Vec<Column>,
    /// Where it is in the file.
    line: Range<usize>,
}

impl Header {
    /// Of the first lines with a column for a name or mail address, the one with the most known columns.
    pub fn find(file: &[u8]) -> Option<Header> {
        let (mut best, mut most, mut start) = (None, 0, 0);
        for line in file.split_inclusive(|octet| *octet == b'\n').take(CSV_TITLE_LINES_MAX) {
            for delimiter in *b",;\t|" {
                let Some(titles) = cells(line, delimiter) else { continue };
                let columns: Vec<Column> = titles.iter().map(|title| Column::new(title)).collect();
                let known = columns.iter().filter(|column| column.field != Field::Unknown).count();
                // `EMAIL;TYPE=home:…` is a line of a damaged vCard.
                let is_property = known == 1 && line.contains(&b':');
                if known > most && !is_property && columns.iter().any(Column::identifies) {
                    (best, most) = (Some(Header { delimiter, columns, line: start..start + line.len() }), known);
                }
            }
            start += line.len();
        }
        best
    }
}

fn reader(bytes: &[u8], delimiter: u8) -> csv::Reader<&[u8]> {
    ReaderBuilder::new().has_headers(false).flexible(true).delimiter(delimiter).from_reader(bytes)
}

/// The trimmed cells of one row; `None` when it has too many.
fn cells(row: &[u8], delimiter: u8) -> Option<Vec<String>> {
    let record = reader(row, delimiter).into_byte_records().next().and_then(Result::ok).unwrap_or_default();
    (record.len() <= CSV_COLUMNS_MAX).then(|| record.iter().map(|cell| file::decode(cell).trim().to_owned()).collect())
}

/// The contacts below a header; one more at most than an account can have.
pub fn read(file: Vec<u8>, header: Header) -> impl ExactSizeIterator<Item = Entry> {
    let body = without_padding(&file[header.line.end..], header.delimiter);
    let (rows, order) = survey(&body, file[header.line.clone()].trim_ascii(), &header);
    rows.into_iter().map(move |range| {
        let bytes = &body[range];
        let mut remarks = Remarks { is_charset_guessed: str::from_utf8(bytes).is_err(), ..Remarks::default() };
        let cells = cells(bytes, header.delimiter).unwrap_or_default();
        let card = parse(row::vcard(&header.columns, &cells, order, &mut remarks).as_bytes(), &mut remarks);
        let is_unclosed = memchr::memchr_iter(b'"', bytes).count() % 2 == 1 && bytes.trim_ascii().contains(&b'\n');
        let is_too_wide = cells.is_empty() || cells.iter().skip(header.columns.len()).any(|cell| !cell.is_empty());
        Entry { card: if is_unclosed || is_too_wide { Err(Unreadable::BadRow) } else { card }, remarks }
    })
}

/// Removes spaces at the start of cells, after which the csv crate would take a quote for text.
fn without_padding(body: &[u8], delimiter: u8) -> Vec<u8> {
    let (mut is_start, mut began_quoted, mut is_quoted) = (true, false, false);
    let keep = |octet: &u8| {
        if is_start && *octet == b' ' {
            return false;
        }
        began_quoted = if is_start { *octet == b'"' } else { began_quoted };
        is_quoted ^= began_quoted && *octet == b'"';
        is_start = !is_quoted && (*octet == delimiter || *octet == b'\n');
        true
    };
    body.iter().copied().filter(keep).collect()
}

/// Where the rows are, and the order of day and month if their dates show one.
fn survey(body: &[u8], titles: &[u8], header: &Header) -> (Vec<Range<usize>>, Option<Order>) {
    let (mut reader, mut record) = (reader(body, header.delimiter), ByteRecord::new());
    let (mut rows, mut orders, mut start) = (Vec::new(), Vec::new(), 0);
    while rows.len() as u64 <= OBJECTS_PER_KIND_MAX && reader.read_byte_record(&mut record).unwrap_or(false) {
        let range = start..reader.position().byte() as usize;
        start = range.end;
        // Joined files repeat the header.
        let bytes = body[range.clone()].trim_ascii();
        let is_header = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(bytes) == titles;
        if is_header || record.as_slice().iter().all(|octet| octet.is_ascii() && !octet.is_ascii_alphanumeric()) {
            continue;
        }
        let dates = header.columns.iter().zip(&record).filter(|(column, _)| matches!(column.field, Field::Date(_)));
        orders.extend(dates.filter_map(|(_, cell)| date::order_of(&file::decode(cell))));
        rows.push(range);
    }
    (rows, orders.first().copied().filter(|first| orders.iter().all(|order| order == first)))
}
