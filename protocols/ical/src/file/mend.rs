//! Some programs write line breaks into a value without escaping them, as iCloud has done:
//!
//! ```text
//! X-APPLE-STRUCTURED-LOCATION;VALUE=URI;X-TITLE=1 High St
//! Springfield 3103
//! Australia:geo:-37.8,145.0
//! ```
//!
//! That must not cost the event. Only texts and extensions are mended: a guess at a time would show what is not so.

use crate::content::{Property, lines};
use crate::limits::ical::PARAMETER_VALUES_MAX;

const TEXTS: [&str; 4] = ["DESCRIPTION", "LOCATION", "SUMMARY", "COMMENT"];

/// Joins the pieces of a broken text, and leaves a broken extension out. `None` if there is nothing of that kind.
pub fn mended(text: &str) -> Option<String> {
    let mut whole: Vec<String> = Vec::new();
    for line in lines(text) {
        match whole.last_mut() {
            Some(last) if name_of(line).is_none() && is_open(last) => {
                last.truncate(last.trim_end_matches(['\r', '\n']).len());
                last.extend(["\\n", line]);
            }
            _ => whole.push(line.to_owned()),
        }
    }

    whole.retain(|line| !line.starts_with("X-") || is_readable(line));
    Some(whole.concat()).filter(|mended| lines(mended).count() != lines(text).count())
}

/// Programs write names in capitals, which tells a property from the `Australia:` above.
fn name_of(line: &str) -> Option<&str> {
    let name = line.get(..line.find([';', ':'])?)?;
    let is_name = name.bytes().all(|byte| matches!(byte, b'A'..=b'Z' | b'0'..=b'9' | b'-'));
    (is_name && name.starts_with(char::is_alphabetic)).then_some(name)
}

/// Whether the next line may be a piece of this one.
fn is_open(line: &str) -> bool {
    name_of(line).is_some_and(|name| name.starts_with("X-") || TEXTS.contains(&name))
}

fn is_readable(line: &str) -> bool {
    matches!(Property::read(line, &mut { PARAMETER_VALUES_MAX }), Ok(Some(_)))
}

#[cfg(test)]
mod tests {
    use crate::file::read;

    fn event(lines: &str) -> String {
        format!("BEGIN:VCALENDAR\r\nBEGIN:VEVENT\r\nUID:a\r\n{lines}\r\nDTSTART:20270104T100000Z\r\nEND:VEVENT\r\n")
    }

    #[test]
    fn a_raw_line_break_in_a_text_or_an_extension_does_not_cost_the_event() {
        let place = "X-APPLE-STRUCTURED-LOCATION;VALUE=URI;X-TITLE=1 High St\r\nSpringfield 3103";
        for (lines, location) in [
            (format!("{place}\r\nAustralia:geo:-37.8,145.0\r\nLOCATION:Shop"), "Shop"),
            (format!("{place}\r\nLOCATION:Shop"), "Shop"),
            ("LOCATION:Shop\r\n1 High St".to_owned(), "Shop\n1 High St"),
        ] {
            let mut contents = read(event(&lines).as_bytes());
            let object = contents.next().unwrap().unwrap();
            let event = object.master().unwrap();
            assert_eq!((contents.mended, event.property("LOCATION").unwrap().text_value().as_str()), (1, location));
            assert!(event.property("DTSTART").is_some() && event.property("AUSTRALIA").is_none());
        }
    }

    #[test]
    fn a_broken_rule_is_not_guessed() {
        assert!(read(event("RRULE:FREQ=DAILY;\r\nCOUNT=3").as_bytes()).next().unwrap().is_err());
    }
}
