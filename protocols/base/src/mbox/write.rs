//! Writes mbox files (RFC 4155) with `mboxrd` quoting: each line of a message that could be taken for the beginning of the next one
//! gets one more `>`, so that readers can restore every message exactly.

use super::separator::FROM;
use serde_json::{Map, Value};

/// Keywords with their letters in `Status` (the first) and `X-Status`.
pub(super) const FLAGS: [(&str, u8); 4] = [("$seen", b'R'), ("$answered", b'A'), ("$flagged", b'F'), ("$draft", b'T')];
/// The last field that the export adds. State fields below it belong to the message.
pub(super) const SIZE_FIELD: &str = "X-Mailnode-Size";
const MONTHS: [&str; 12] = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];
/// 1970-01-01 was a Thursday.
const DAYS: [&str; 7] = ["Thu", "Fri", "Sat", "Sun", "Mon", "Tue", "Wed"];

/// The line before a message. `received` is a UTCDate (RFC 8620 section 1.4).
pub fn separator(sender: &str, received: &str) -> String {
    let is_plain = !sender.is_empty() && sender.chars().all(|letter| letter.is_ascii_graphic());
    let sender = if is_plain { sender } else { "MAILER-DAEMON" };
    format!("From {sender} {}\n", asctime(received).unwrap_or_else(|| "Thu Jan  1 00:00:00 1970".to_owned()))
}

/// The form of the C function `asctime`, in UTC (RFC 4155 appendix A).
fn asctime(date: &str) -> Option<String> {
    let (day, time) = date.split_once('T')?;
    let mut numbers = day.splitn(3, '-').map(str::parse::<i64>);
    let (year, month, day) = (numbers.next()?.ok()?, numbers.next()?.ok()?, numbers.next()?.ok()?);
    let month_name = MONTHS.get(usize::try_from(month - 1).ok()?)?;
    // Years begin in March, so that a leap day is the last of its year.
    let (years, months) = if month > 2 { (year, month - 3) } else { (year - 1, month + 9) };
    let days = 365 * years + years.div_euclid(4) - years.div_euclid(100)
        + years.div_euclid(400)
        + (153 * months + 2) / 5
        + day
        - 719_469;
    let name = DAYS[usize::try_from(days.rem_euclid(7)).ok()?];
    Some(format!("{name} {month_name} {day:2} {} {year}", time.get(..8)?))
}

/// Header fields by which mail programs keep the state of a message in an mbox file.
/// `size` is that of the message in bytes.
pub fn status(keywords: &Map<String, Value>, is_deleted: bool, size: u64) -> String {
    let has = |keyword: &str| keywords.contains_key(keyword);
    let letters = FLAGS[1..].iter().filter(|(keyword, _)| has(keyword)).map(|(_, letter)| char::from(*letter));
    let letters: String = letters.chain(is_deleted.then_some('D')).collect();
    let others = keywords.keys().filter(|keyword| FLAGS.iter().all(|(flag, _)| flag != keyword));
    let others = others.map(String::as_str).collect::<Vec<_>>().join(" ");
    let mut fields = format!("Status: {}\n", if has("$seen") { "RO" } else { "O" });
    for (name, value) in [("X-Status", letters), ("X-Keywords", others)] {
        if !value.is_empty() {
            fields += &format!("{name}: {value}\n");
        }
    }
    format!("{fields}{SIZE_FIELD}: {size}\n")
}

/// Turns the bytes of one message into lines of an mbox file, piece by piece.
pub struct Quoting {
    /// How much of [`FROM`] the line has begun with, behind any `>`; `None` when the line is an ordinary one.
    matched: Option<usize>,
    /// The last byte was a CR, which belongs to the end of a line if LF follows.
    is_return: bool,
    /// The last byte that was written or matched.
    last: u8,
}

/// At the beginning of a message.
impl Default for Quoting {
    fn default() -> Quoting {
        Quoting { matched: Some(0), is_return: false, last: b'\n' }
    }
}

impl Quoting {
    /// The next bytes of the message.
    pub fn push(&mut self, piece: &[u8]) -> Vec<u8> {
        let mut out = Vec::with_capacity(piece.len() + 8);
        for &octet in piece {
            if std::mem::take(&mut self.is_return) && octet != b'\n' {
                self.write(b'\r', &mut out);
            }
            match octet {
                b'\r' => self.is_return = true,
                octet => self.write(octet, &mut out),
            }
        }
        out
    }

    fn write(&mut self, octet: u8, out: &mut Vec<u8>) {
        // Readers take one CR before LF for a part of the line end.
        if std::mem::replace(&mut self.last, octet) == b'\r' && octet == b'\n' {
            out.push(b'\r');
        }
        match self.matched {
            // Which of them is the new `>` makes no difference.
            Some(0) if octet == b'>' => return out.push(octet),
            Some(matched) if octet == FROM[matched] => {
                let matched = matched + 1;
                self.matched = (matched < FROM.len()).then_some(matched);
                if self.matched.is_none() {
                    out.push(b'>');
                    out.extend(FROM);
                }
                return;
            }
            Some(matched) => out.extend(&FROM[..matched]),
            None => {}
        }
        out.push(octet);
        self.matched = (octet == b'\n').then_some(0);
    }

    /// The rest, and the empty line behind each message.
    pub fn finish(mut self) -> Vec<u8> {
        let mut out = Vec::new();
        if self.is_return {
            self.write(b'\r', &mut out);
        }
        if self.last != b'\n' {
            self.write(b'\n', &mut out);
        }
        out.push(b'\n');
        out
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn quote(message: &str, size: usize) -> String {
        let mut quoting = Quoting::default();
        let mut all: Vec<u8> = message.as_bytes().chunks(size).flat_map(|piece| quoting.push(piece)).collect();
        all.extend(quoting.finish());
        String::from_utf8(all).unwrap()
    }

    #[test]
    fn lines_that_look_like_separators_are_quoted_however_the_pieces_are_cut() {
        let message = "From me\r\n\r\n>From you\r\nFrom\r\nFromage\r\n>>From all\r\n> From\r\na\rb\nFrom ";
        let expected = ">From me\n\n>>From you\nFrom\nFromage\n>>>From all\n> From\na\rb\n>From \n\n";
        for size in [1, 2, 3, 7, 1_000] {
            assert_eq!(quote(message, size), expected, "{size}");
        }
        assert_eq!((quote("a: b\r\n", 9).as_str(), quote("Fro", 9).as_str()), ("a: b\n\n", "Fro\n\n"));
    }

    #[test]
    fn the_separator_has_sender_and_date() {
        for (sender, date, expected) in [
            ("ann@example.org", "2026-12-20T19:01:02Z", "From ann@example.org Sun Dec 20 19:01:02 2026\n"),
            ("a b\n", "2024-02-29T00:00:00Z", "From MAILER-DAEMON Thu Feb 29 00:00:00 2024\n"),
            ("", "1969-07-20T20:17:40Z", "From MAILER-DAEMON Sun Jul 20 20:17:40 1969\n"),
            ("x", "soon", "From x Thu Jan  1 00:00:00 1970\n"),
        ] {
            assert_eq!(separator(sender, date), expected);
        }
    }

    #[test]
    fn the_state_of_a_message_is_in_its_header() {
        let of = |keywords: Value| status(keywords.as_object().unwrap(), false, 7);
        assert_eq!(of(json!({})), "Status: O\nX-Mailnode-Size: 7\n");
        let all = json!({ "$seen": true, "$flagged": true, "$answered": true, "$forwarded": true, "work": true });
        assert_eq!(of(all), "Status: RO\nX-Status: AF\nX-Keywords: $forwarded work\nX-Mailnode-Size: 7\n");
    }
}
