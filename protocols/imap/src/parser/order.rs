//! SORT and THREAD: what comes before their search keys.

use super::cursor::{Cursor, Parsed, syntax};
use super::search::{SearchArguments, charset, keys, returning};
use crate::order::{Algorithm, Criterion, Order, SortKey};

/// ```text
/// sort = "SORT" [search-return-opts] SP "(" sort-criterion *(SP sort-criterion) ")" SP charset 1*(SP search-key)
/// ```
pub fn sort(cursor: &mut Cursor<'_>) -> Parsed<(Order, SearchArguments)> {
    let returning = returning(cursor)?;
    let criteria = criteria(cursor)?;
    let by_relevancy = criteria.iter().any(|criterion| criterion.key == SortKey::Relevancy);
    cursor.space()?;
    let charset = charset(cursor)?;
    Ok((Order::Sort(criteria), keys(cursor, returning, Some(charset), by_relevancy)?))
}

/// ```text
/// thread = "THREAD" SP ("ORDEREDSUBJECT" / "REFERENCES" / "REFS") SP charset 1*(SP search-key)
/// ```
pub fn thread(cursor: &mut Cursor<'_>) -> Parsed<(Order, SearchArguments)> {
    let algorithm = match cursor.atom()?.to_ascii_uppercase().as_str() {
        "ORDEREDSUBJECT" => Algorithm::OrderedSubject,
        "REFERENCES" => Algorithm::References,
        "REFS" => Algorithm::Refs,
        _ => return syntax("Unknown threading algorithm"),
    };
    cursor.space()?;
    let charset = charset(cursor)?;
    Ok((Order::Thread(algorithm), keys(cursor, None, Some(charset), false)?))
}

/// ```text
/// sort-criterion = ["REVERSE" SP] sort-key
/// sort-key = "ARRIVAL" / "CC" / "DATE" / "FROM" / "SIZE" / "SUBJECT" / "TO"
///          / "DISPLAYFROM" / "DISPLAYTO"    ; RFC 5957
///          / "RELEVANCY"                    ; RFC 6203
/// ```
fn criteria(cursor: &mut Cursor<'_>) -> Parsed<Vec<Criterion>> {
    cursor.expect(b'(', "Expected sort criteria")?;
    let mut criteria: Vec<Criterion> = Vec::new();
    loop {
        let reverse = cursor.skip_word("REVERSE ");
        let key = match cursor.atom()?.to_ascii_uppercase().as_str() {
            "ARRIVAL" => SortKey::Arrival,
            "CC" => SortKey::Cc,
            "DATE" => SortKey::Date,
            "DISPLAYFROM" => SortKey::DisplayFrom,
            "DISPLAYTO" => SortKey::DisplayTo,
            "FROM" => SortKey::From,
            "RELEVANCY" => SortKey::Relevancy,
            "SIZE" => SortKey::Size,
            "SUBJECT" => SortKey::Subject,
            "TO" => SortKey::To,
            _ => return syntax("Unknown sort criterion"),
        };
        // Messages that are equal by a key are so the second time.
        if criteria.iter().all(|criterion| criterion.key != key) {
            criteria.push(Criterion { key, reverse });
        }
        if cursor.skip(b')') {
            return Ok(criteria);
        }
        cursor.space()?;
    }
}
