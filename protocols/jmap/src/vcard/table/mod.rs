//! Contacts in the CSV of Google, Outlook and Thunderbird: finds the header and the rows. Each row is converted by way
//! of a vCard.

mod addresses;
mod columns;
mod further;
mod meaning;
mod row;

use super::date::{self, Order};
use super::properties::CodePages;
use super::{Entry, Remarks, Unreadable, parse, tidy};
use crate::limits::contacts::{CSV_COLUMNS_MAX, CSV_TITLE_LINES_MAX};
use columns::{Column, Field};
use csv::{ByteRecord, ReaderBuilder};
use encoding_rs::{Encoding, WINDOWS_1252};
use model::limits::OBJECTS_PER_KIND_MAX;
use protocols_base::text::{guess, western};
use std::ops::Range;

const DELIMITERS: [u8; 4] = *b",;\t|";

/// The line that names the columns.
pub struct Header {
    delimiter: u8,
    /// Of what is not UTF-8.
    encoding: &'static Encoding,
    columns: Vec<Column>,
    /// Where it is in the file.
    line: Range<usize>,
}

impl Header {
    /// Of the first lines with a column for a name or mail address, the one with the most known columns.
    pub fn find(file: &[u8], encoding: &'static Encoding) -> Option<Header> {
        let (mut best, mut most, mut start) = (None, 0, 0);
        for line in first_lines(file) {
            // With another delimiter, such a line would pass for one title.
            let fits = !is_too_wide(line);
            for delimiter in DELIMITERS.into_iter().filter(|_| fits) {
                let Some(titles) = cells(line, delimiter, encoding) else { continue };
                let columns: Vec<Column> = titles.iter().map(|title| further::column(title)).collect();
                let header = Header { delimiter, encoding, columns, line: start..start + line.len() };
                let known = header.known();
                // `EMAIL;TYPE=home:…` is a line of a damaged vCard.
                let is_property = known == 1 && line.contains(&b':');
                if known > most && !is_property && header.columns.iter().any(Column::identifies) {
                    (best, most) = (Some(header), known);
                }
            }
            start += line.len();
        }
        best
    }

    fn known(&self) -> usize {
        self.columns.iter().filter(|column| column.field != Field::Unknown).count()
    }

    /// For titles in an unknown language: the first line with as many cells as a later one that has a mail address.
    pub fn above_addresses(file: &[u8], encoding: &'static Encoding) -> Option<Header> {
        let find = |delimiter: u8| {
            let rows: Vec<_> =
                first_lines(file).map(|line| cells(line, delimiter, encoding).unwrap_or_default()).collect();
            let below = rows.iter().position(|row| row.iter().any(|cell| addresses::is_filled_with(cell)))?;
            let width = rows[below].len();
            let is_header = |row: &[String]| row.len() == width && row.iter().filter(|it| !it.is_empty()).count() > 1;
            let at = rows[..below].iter().position(|row| is_header(row.as_slice()))?;
            let start: usize = first_lines(file).take(at).map(<[u8]>::len).sum();
            let columns = rows[at].iter().map(|title| further::column(title)).collect();
            Some(Header { delimiter, encoding, columns, line: start..start + first_lines(file).nth(at)?.len() })
        };
        DELIMITERS.into_iter().filter_map(find).max_by_key(|header| header.columns.len())
    }
}

/// Of the lines that are not UTF-8. Joined files may have others.
pub fn code_page(file: &[u8]) -> &'static Encoding {
    let lines = file.split_inclusive(|octet| *octet == b'\n').filter(|line| str::from_utf8(line).is_err());
    guess(&Vec::from_iter(lines).concat())
}

/// Those that may be the header.
fn first_lines(file: &[u8]) -> impl Iterator<Item = &[u8]> {
    file.split_inclusive(|octet| *octet == b'\n').take(CSV_TITLE_LINES_MAX)
}

/// Whether a line that may be the header has more than [`CSV_COLUMNS_MAX`] cells.
pub fn is_too_wide(file: &[u8]) -> bool {
    first_lines(file).any(|line| DELIMITERS.into_iter().any(|delimiter| cells(line, delimiter, WINDOWS_1252).is_none()))
}

fn reader(bytes: &[u8], delimiter: u8) -> csv::Reader<&[u8]> {
    ReaderBuilder::new().has_headers(false).flexible(true).delimiter(delimiter).from_reader(bytes)
}

/// The trimmed cells of one row; `None` when it has too many.
fn cells(row: &[u8], delimiter: u8, encoding: &'static Encoding) -> Option<Vec<String>> {
    let record = reader(row, delimiter).into_byte_records().next().and_then(Result::ok).unwrap_or_default();
    // A short cell in a code page of two octets can be valid UTF-8 by chance.
    let is_wide = !encoding.is_single_byte() && str::from_utf8(row).is_err();
    let decode = |cell: &[u8]| match str::from_utf8(cell) {
        Ok(text) if !is_wide => text.trim().to_owned(),
        _ => encoding.decode_without_bom_handling(cell).0.trim().to_owned(),
    };
    (record.len() <= CSV_COLUMNS_MAX).then(|| record.iter().map(decode).collect())
}

/// The contacts below a header; one more at most than an account can have.
pub fn read(file: Vec<u8>, mut header: Header) -> impl ExactSizeIterator<Item = Entry> {
    let body = without_padding(&file[header.line.end..], header.delimiter);
    let (delimiter, encoding, titles) = (header.delimiter, header.encoding, &file[header.line.clone()]);
    // A `uid` comes from the basic titles and Windows-1252, so that it stays when a file is understood better.
    let basic = cells(titles, delimiter, WINDOWS_1252).unwrap_or_default();
    let basic: Vec<Column> = basic.iter().map(|title| Column::basic(title)).collect();
    let (_, basic_order) = survey(&body, titles.trim_ascii(), delimiter, &basic);
    let (rows, order) = survey(&body, titles.trim_ascii(), delimiter, &header.columns);
    meaning::by_neighbours(&mut header.columns);
    let all_cells = rows.iter().filter_map(|range| cells(&body[range.clone()], delimiter, encoding));
    meaning::by_content(&mut header.columns, all_cells);
    rows.into_iter().map(move |range| {
        let bytes = &body[range];
        let code_page = str::from_utf8(bytes).is_err().then(|| encoding.name());
        let mut remarks = Remarks { code_page, ..Remarks::default() };
        let [cells, western_cells] = [encoding, WINDOWS_1252].map(|it| cells(bytes, delimiter, it).unwrap_or_default());
        let vcard = row::vcard(&header.columns, &cells, order, &mut remarks);
        let mut card = parse(vcard.as_bytes(), CodePages::default(), &mut remarks);
        if let Ok(card) = &mut card {
            let text = row::identity(&basic, &western_cells, basic_order);
            card.insert("uid".to_owned(), tidy::uid(&tidy::text(&text)).into());
        }
        let is_unclosed = memchr::memchr_iter(b'"', bytes).count() % 2 == 1 && bytes.trim_ascii().contains(&b'\n');
        let is_too_wide = cells.is_empty() || cells.iter().skip(header.columns.len()).any(|cell| !cell.is_empty());
        Entry { card: if is_unclosed || is_too_wide { Err(Unreadable::BadRow) } else { card }, resource: None, remarks }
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
fn survey(body: &[u8], titles: &[u8], delimiter: u8, columns: &[Column]) -> (Vec<Range<usize>>, Option<Order>) {
    let (mut reader, mut record) = (reader(body, delimiter), ByteRecord::new());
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
        let dates = columns.iter().zip(&record).filter(|(column, _)| matches!(column.field, Field::Date(_)));
        orders.extend(dates.filter_map(|(_, cell)| date::order_of(&western(cell))));
        rows.push(range);
    }
    (rows, orders.first().copied().filter(|first| orders.iter().all(|order| order == first)))
}
