//! Tables with a header line, as spreadsheets save them and people type them. Finds the header and the delimiter, and
//! gives cells by column name. What the cells mean is up to the caller. Errors never show a cell.

mod records;

use crate::limits::TABLE_TITLE_LINES_MAX;
use crate::text_file::Text;
use records::Record;

const DELIMITERS: [u8; 4] = *b",;\t|";

/// The wanted columns, each with the names that it may have, best first. The first name identifies the column, and
/// the first column is required. Only the letters and digits of a name count, in any case, and a remark
/// in brackets after it does not, as in Google's `Password [Required]`.
pub type Columns = &'static [&'static [&'static str]];

/// The rows below the header.
#[derive(Default)]
pub struct Table {
    /// The cells of the header.
    pub names: Vec<String>,
    /// The wanted columns that are there.
    pub found: Vec<&'static str>,
    /// The names of the other columns that have nothing but words for true and false.
    pub skipped_flags: Vec<String>,
    /// Without empty rows, comments and repetitions of the header.
    pub rows: Vec<Row>,
    /// What was skipped or guessed, for the user. Quotes column names, so make it printable.
    pub notes: Vec<String>,
}

/// One row.
pub struct Row {
    /// Where it begins, from 1.
    pub line: usize,
    /// Its cells, or why they cannot be read. A bad row spoils no other.
    pub cells: Result<Cells, String>,
}

/// The cells of a row in the wanted columns.
pub struct Cells(Vec<Cell>);

struct Cell {
    column: &'static str,
    text: String,
    /// It had blanks around it, unlike the header and the rest of its row.
    is_padded_alone: bool,
}

impl Cells {
    /// Without the blanks outside quotes. Empty if the table has no such column.
    pub fn get(&self, column: &str) -> &str {
        self.0.iter().find(|cell| cell.column == column).map_or("", |cell| &cell.text)
    }

    /// As [`Self::get`], for a password.
    ///
    /// # Errors
    /// When it is unclear whether the blanks around it belong to it.
    pub fn secret(&self, column: &str) -> Result<&str, String> {
        if self.0.iter().any(|cell| cell.column == column && cell.is_padded_alone && !cell.text.is_empty()) {
            return Err(format!("the {column} begins or ends with a space; remove it, or put the {column} in quotes"));
        }
        Ok(self.get(column))
    }
}

/// Reads a table.
///
/// # Errors
/// When no header names the first of `columns`, or it names a column twice.
pub fn parse(text: &Text, columns: Columns) -> Result<Table, String> {
    let required = columns.first().copied().unwrap_or_default();
    let (header, delimiter) = find_header(text.as_str(), columns, required)?;
    let names: Vec<&str> = header.cells.iter().collect();
    let places = assign(&names, columns).map_err(|reason| format!("line {}: {reason}", header.line))?;
    let is_key_first = names.first().is_some_and(|name| is_among(name, required));
    let mut table = Table { names: names.iter().map(|name| (*name).to_owned()).collect(), ..Table::default() };
    let mut body = text.as_str();
    table.notes.extend(encoding_note(text));
    for line in 1..=header.line {
        let (skipped, rest) = body.split_once('\n').unwrap_or_default();
        if line < header.line && skipped.contains(char::is_alphanumeric) {
            table.notes.push(format!("line {line} is above the header and was skipped"));
        }
        body = rest;
    }
    let mut is_filled = vec![false; names.iter().rposition(|name| !name.is_empty()).map_or(0, |last| last + 1)];
    let (mut other_header, mut first_short, mut is_flag) = (None, None, vec![true; is_filled.len()]);
    for record in records::read(body, delimiter, header.line + 1) {
        let line = record.line;
        if record.begins_with_number_sign && is_key_first {
            table.notes.push(format!("line {line} is a comment and was skipped"));
        } else if let Some(fault) = record.fault {
            table.rows.push(Row { line, cells: Err(fault.to_owned()) });
        } else if let Some(names) = as_header(&record, columns) {
            other_header = (assign(&names, columns).as_ref() != Ok(&places)).then_some(line);
        } else if let Some(other) = other_header.filter(|_| !record.cells.as_slice().is_empty()) {
            let reason = format!("the header on line {other} has other columns; import that table separately");
            table.rows.push(Row { line, cells: Err(reason) });
        } else if record.cells.iter().skip(is_filled.len()).any(|cell| !cell.is_empty()) {
            let (found, named, delimiter) = (record.cells.len(), is_filled.len(), char::from(delimiter));
            let reason = format!("found {found} fields, but the header has {named}; quote a field with {delimiter:?}");
            table.rows.push(Row { line, cells: Err(reason) });
        } else if !record.cells.as_slice().is_empty() && record.cells != header.cells {
            first_short = first_short.or((record.cells.len() < is_filled.len()).then_some(line));
            is_filled.iter_mut().zip(&record.cells).for_each(|(is_filled, cell)| *is_filled |= !cell.is_empty());
            for (is_flag, cell) in is_flag.iter_mut().zip(&record.cells).filter(|(_, cell)| !cell.is_empty()) {
                *is_flag = *is_flag && cell.len() > 1 && truth(cell).is_some();
            }
            table.rows.push(Row { line, cells: Ok(cells(&record, &header, &places)) });
        }
    }
    let short_note = |line| format!("rows with too few fields were filled with empty ones, first on line {line}");
    table.notes.extend(first_short.map(short_note));
    let unused = (0_usize..).zip(is_filled).filter(|(at, _)| places.iter().all(|(_, place)| place != at));
    for (at, is_filled) in unused {
        table.notes.extend(skipped_column_note(&names, at, is_filled, columns));
        let name = names.get(at).filter(|_| is_filled && is_flag.get(at) == Some(&true));
        table.skipped_flags.extend(name.map(|name| (*name).to_owned()));
    }
    table.found = places.iter().map(|(column, _)| *column).collect();
    Ok(table)
}

/// What a cell says, if it says true or false.
pub fn truth(cell: &str) -> Option<bool> {
    match cell.to_lowercase().as_str() {
        // PostgreSQL writes the initials.
        "true" | "t" | "yes" | "y" | "1" | "1.0" | "x" => Some(true),
        "false" | "f" | "no" | "n" | "0" | "0.0" => Some(false),
        // Excel translates what it saves.
        "wahr" | "ja" | "vrai" | "oui" | "verdadero" | "sí" | "vero" | "sì" | "verdadeiro" | "waar" => Some(true),
        "falsch" | "nein" | "faux" | "non" | "falso" | "onwaar" | "nee" => Some(false),
        _ => None,
    }
}

fn skipped_column_note(names: &[&str], at: usize, is_filled: bool, columns: Columns) -> Option<String> {
    let name = names.get(at)?;
    let synonyms = columns.iter().copied().find(|column| is_among(name, column)).unwrap_or_default();
    match synonyms.iter().find(|synonym| is_among(synonym, names)) {
        Some(used) => Some(format!("column {name:?} was skipped in favour of {used:?}")),
        None if name.is_empty() => is_filled.then(|| format!("column {} has no name and was skipped", at + 1)),
        None => Some(format!("unknown column {name:?} was skipped")),
    }
}

/// The names in a further header, as joined files have one. A row of data has an address.
fn as_header(record: &Record, columns: Columns) -> Option<Vec<&str>> {
    let has = |column: &&[&str]| record.cells.iter().any(|name| is_among(name, column));
    let (required, others) = columns.split_first()?;
    let is_header = !record.cells.as_slice().contains('@') && has(required) && others.iter().any(has);
    is_header.then(|| record.cells.iter().collect())
}

/// Says that the encoding was guessed, if it was.
pub fn encoding_note(text: &Text) -> Option<String> {
    let doubt = text.doubt()?;
    let replaced = (1..).zip(text.as_str().lines()).find(|(_, line)| line.contains(char::REPLACEMENT_CHARACTER));
    let first = replaced.map(|(number, _)| number).or_else(|| text.guessed_lines().next())?;
    Some(format!("{doubt}; check line {first}"))
}

/// The index in `names` of each wanted column that is there.
///
/// # Errors
/// When a column is there twice under the same name.
pub fn assign(names: &[&str], columns: Columns) -> Result<Vec<(&'static str, usize)>, String> {
    let mut places = Vec::new();
    for column in columns {
        let Some(best) = column.iter().find(|name| is_among(name, names)) else { continue };
        let mut found = names.iter().enumerate().filter(|(_, name)| is_among(name, &[best])).map(|(at, _)| at);
        places.extend(column.first().copied().zip(found.next()));
        if found.next().is_some() {
            return Err(format!("duplicate column name {best}"));
        }
    }
    Ok(places)
}

/// Compares as [`Columns`] says.
pub(crate) fn is_among(name: &str, names: &[&str]) -> bool {
    fn letters(name: &str) -> impl Iterator<Item = char> {
        let name = name.split('[').find(|part| !part.is_empty()).unwrap_or_default();
        name.chars().filter(|letter| letter.is_alphanumeric()).flat_map(char::to_lowercase)
    }
    names.iter().any(|other| letters(other).eq(letters(name)))
}

/// The first line that names the required column and another one, else the first that names the required one.
fn find_header(text: &str, columns: Columns, required: &[&str]) -> Result<(Record, u8), String> {
    if text.trim().is_empty() {
        return Err("the file is empty".to_owned());
    }
    let mut found = None;
    for (number, line) in (1..).zip(text.lines()).filter(|(_, line)| !line.is_empty()).take(TABLE_TITLE_LINES_MAX) {
        for delimiter in DELIMITERS {
            let Some(record) = records::read(line, delimiter, number).next() else { continue };
            let has = |column: &[&str]| record.cells.iter().any(|name| is_among(name, column));
            if has(required) && columns.iter().skip(1).any(|column| has(column)) {
                return Ok((record, delimiter));
            } else if has(required) && found.is_none() {
                found = Some((record, delimiter));
            }
        }
    }
    let names: Vec<&str> = columns.iter().filter_map(|column| column.first().copied()).collect();
    let first = names.first().copied().unwrap_or_default();
    found.ok_or_else(|| format!("no header line names the column {first}; valid columns are {}", names.join(", ")))
}

fn cells(record: &Record, header: &Record, places: &[(&'static str, usize)]) -> Cells {
    let cell = |(column, at): &(&'static str, usize)| Cell {
        column,
        text: record.cells.get(*at).unwrap_or_default().to_owned(),
        is_padded_alone: header.padded.is_empty() && record.padded == [*at],
    };
    Cells(places.iter().map(cell).collect())
}
