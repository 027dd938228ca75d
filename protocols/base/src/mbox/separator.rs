//! Lines that start with `From `. RFC 4155 appendix A asks for a sender and an `asctime` date; programs write many
//! other dates, or none.

use crate::limits::mbox::SEPARATOR_BYTES_MAX;
use crate::mime::SentDate;

pub const FROM: &[u8] = b"From ";
const PATCH_DATE: &str = " Mon Sep 17 00:00:00 2001";
const DAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
const MONTHS: [&str; 12] = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];

/// What such a line looks like. Whether it starts a message also depends on the lines around it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FromLine {
    /// A sender and a date.
    Dated { utc_seconds: i64, has_zone: bool },
    /// Nothing, `-` or an address, without a readable date.
    Undated,
    /// The first line of `git format-patch`, whose date is a constant.
    Patch,
    /// Anything else.
    Sentence,
}

/// An editor puts a byte-order mark before a file, and `cat` moves it into the middle.
pub fn without_bom(line: &[u8]) -> &[u8] {
    line.strip_prefix(b"\xef\xbb\xbf").unwrap_or(line)
}

impl FromLine {
    /// `None` for a line that does not start with the word, and for the obsolete field syntax `From :`.
    pub fn parse(line: &[u8]) -> Option<FromLine> {
        let rest = without_bom(line).strip_prefix(b"From")?;
        if !matches!(rest, [b' ', ..] | b"\n" | b"\r\n") || rest.trim_ascii_start().starts_with(b":") {
            return None;
        }
        if line.len() >= SEPARATOR_BYTES_MAX {
            return Some(FromLine::Sentence);
        }
        if let Some(SentDate { utc_seconds, .. }) = asctime(rest.trim_ascii_end()) {
            return Some(FromLine::Dated { utc_seconds, has_zone: false });
        }
        let text = String::from_utf8_lossy(rest.trim_ascii());
        let is_hash = |word: &str| word.len() >= 40 && word.bytes().all(|byte| byte.is_ascii_hexdigit());
        if text.strip_suffix(PATCH_DATE).is_some_and(is_hash) {
            return Some(FromLine::Patch);
        }
        // UUCP adds the host, JavaScript the name of the zone.
        let text = text.split(" remote from ").next().unwrap_or_default();
        let text = text.rsplit_once(" (").filter(|_| text.ends_with(')')).map_or(text, |(before, _)| before);
        let words: Vec<&str> = text.split([' ', '\t', ',']).filter(|word| !word.is_empty()).collect();
        let is_sender = |word: &&str| word.contains('@') || ["-", "MAILER-DAEMON"].contains(word);
        let has_sender = words.first().is_none_or(is_sender);
        let is_bare = has_sender && (words.len() <= 1 || words[0] == "-" || words.iter().any(is_time));
        Some(dated(&words, has_sender).unwrap_or(if is_bare { FromLine::Undated } else { FromLine::Sentence }))
    }
}

/// The usual date at the end of a line, read without allocating.
fn asctime(line: &[u8]) -> Option<SentDate> {
    let date: &[u8; 25] = line.last_chunk()?;
    let is_shaped = matches!(date, [b' ', _, _, _, b' ', .., b':', _, _, b':', _, _, b' ', b'1' | b'2', _, _, _]);
    let is_usual = is_shaped && DAYS.iter().any(|day| day.as_bytes().eq_ignore_ascii_case(&date[1..4]));
    (is_usual && date != PATCH_DATE.as_bytes()).then(|| SentDate::parse(&date[5..]))?
}

/// The date starts after the day of the week, or else after the sender, and ends the line.
fn dated(words: &[&str], has_sender: bool) -> Option<FromLine> {
    let is_day = |word: &&str| DAYS.iter().any(|day| word.eq_ignore_ascii_case(day));
    let date = words.get(words.iter().rposition(is_day).or(has_sender.then_some(0))? + 1..)?;
    let is_month = |word: &&str| MONTHS.iter().any(|month| word.eq_ignore_ascii_case(month));
    let is_zone = |word: &&str| !is_month(word) && !word.starts_with(|first: char| first.is_ascii_digit());
    let is_prose = |word: &&str| !is_month(word) && word.contains(char::is_lowercase);
    if !date.iter().any(is_time) || date.iter().any(is_prose) {
        return None;
    }
    let SentDate { utc_seconds, zone_minutes } = SentDate::parse(date.join(" ").as_bytes())?;
    Some(FromLine::Dated { utc_seconds, has_zone: zone_minutes != 0 || date.iter().any(is_zone) })
}

fn is_time(word: &&str) -> bool {
    word.as_bytes().windows(3).any(|three| matches!(three, [b'0'..=b'9', b':', b'0'..=b'9']))
}
