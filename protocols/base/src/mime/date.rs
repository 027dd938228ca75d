//! The Date field of a message as a moment and the zone it was written in. No clock here.
//! Reads what mail has had in this field since RFC 822, and the forms of asctime and ISO 8601.

use chrono::NaiveDate;
use serde::{Deserialize, Serialize};

use super::header::unfold;
use super::structured::comment_length;

const SECONDS_PER_DAY: i64 = 86_400;

/// When the sender says the message was written (RFC 5322 section 3.6.1).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SentDate {
    /// UTC seconds since 1970-01-01. A leap second is the second before it, so that it belongs to its own day.
    pub utc_seconds: i64,
    /// The zone's offset from UTC in minutes, east positive.
    pub zone_minutes: i16,
}

impl SentDate {
    /// Reads a Date field value, obsolete forms too. Day, month and year must be there; a missing time is midnight, a
    /// missing or unknown zone is UTC.
    ///
    /// ```abnf
    /// date-time = [ day-of-week "," ] date time [CFWS]               ; RFC 5322 section 3.3
    /// time      = time-of-day ( FWS ( "+" / "-" ) 4DIGIT / obs-zone )
    /// ```
    pub fn parse(value: &[u8]) -> Option<Self> {
        let value = unfold(value);
        let mut found = Found::default();
        let mut rest = &*value;
        while let Some(&first) = rest.first() {
            let length = match first {
                b'(' => comment_length(rest).unwrap_or(rest.len()),
                b'0'..=b'9' => run(rest, is_digit_or_colon),
                b'+' | b'-' if found.time.is_some() => 1 + run(&rest[1..], is_digit_or_colon),
                _ if first.is_ascii_alphabetic() => run(rest, u8::is_ascii_alphabetic),
                _ => 1,
            };
            let (word, behind) = rest.split_at(length);
            found.take(word);
            rest = behind;
        }
        found.date()
    }

    /// Days since 1970-01-01 of the date as it was written, disregarding time and zone:
    /// what SENTON, SENTBEFORE and SENTSINCE compare (RFC 9051 section 6.4.4).
    pub fn local_day(&self) -> i64 {
        (self.utc_seconds + i64::from(self.zone_minutes) * 60).div_euclid(SECONDS_PER_DAY)
    }
}

/// Octets at the start of a text that belong to one kind.
fn run(text: &[u8], belongs: impl Fn(&u8) -> bool) -> usize {
    text.iter().position(|octet| !belongs(octet)).unwrap_or(text.len())
}

fn is_digit_or_colon(octet: &u8) -> bool {
    octet.is_ascii_digit() || *octet == b':'
}

/// The pieces of a date, in whatever order they come.
#[derive(Default)]
struct Found {
    day: Option<u32>,
    month: Option<u32>,
    year: Option<i32>,
    /// Hour, minute, second.
    time: Option<[u32; 3]>,
    zone_minutes: Option<i16>,
}

impl Found {
    fn take(&mut self, word: &[u8]) {
        match word.first() {
            Some(b'0'..=b'9') if word.contains(&b':') => self.take_time(word),
            Some(b'0'..=b'9') => self.take_number(word),
            Some(sign @ (b'+' | b'-')) => self.take_zone(*sign == b'-', &word[1..]),
            Some(first) if first.is_ascii_alphabetic() => self.take_name(word),
            _ => {}
        }
    }

    /// `hour ":" minute [ ":" second ]`. What is beyond the day's end, a leap second above all, is its last moment.
    fn take_time(&mut self, word: &[u8]) {
        let mut time = [0; 3];
        for (place, (digits, last)) in time.iter_mut().zip(word.split(|&octet| octet == b':').zip([23, 59, 59])) {
            *place = number(digits).unwrap_or(0).min(last);
        }
        self.time.get_or_insert(time);
    }

    /// A year has four digits, or two or three and stands behind the day (RFC 5322 section 4.3).
    fn take_number(&mut self, digits: &[u8]) {
        let Some(value) = number(digits) else { return };
        let year = i32::try_from(value).unwrap_or(0);
        match (digits.len(), self.year, self.day, self.month) {
            (4, None, ..) => self.year = Some(year),
            (1 | 2, Some(_), None, None) => self.month = Some(value),
            (1 | 2, _, None, _) => self.day = Some(value),
            (2, None, ..) if year < 50 => self.year = Some(2000 + year),
            (2 | 3, None, ..) => self.year = Some(1900 + year),
            _ => {}
        }
    }

    /// `hhmm`, and `hh` and `hh:mm` of ISO 8601.
    fn take_zone(&mut self, is_west: bool, word: &[u8]) {
        let digits: Vec<u8> = word.iter().copied().filter(u8::is_ascii_digit).collect();
        let Some(value) = number(&digits) else { return };
        let (hours, minutes) = if digits.len() < 3 { (value, 0) } else { (value / 100, value % 100) };
        let minutes = i16::try_from(hours * 60 + minutes).ok().filter(|_| minutes < 60);
        self.zone_minutes = minutes.map(|minutes| if is_west { -minutes } else { minutes });
    }

    /// A month, short or in full, or one of the zones with a known meaning (RFC 5322 section 4.3). Others are UTC.
    fn take_name(&mut self, word: &[u8]) {
        const MONTHS: [&[u8]; 12] = [
            b"january",
            b"february",
            b"march",
            b"april",
            b"may",
            b"june",
            b"july",
            b"august",
            b"september",
            b"october",
            b"november",
            b"december",
        ];
        let is_month = |month: &&[u8]| {
            word.len() >= 3 && month.get(..word.len()).is_some_and(|month| month.eq_ignore_ascii_case(word))
        };
        if let (None, Some(month)) = (self.month, (1..).zip(MONTHS).find(|(_, month)| is_month(month))) {
            self.month = Some(month.0);
            return;
        }
        let hours = match word.to_ascii_uppercase().as_slice() {
            b"EDT" => -4,
            b"EST" | b"CDT" => -5,
            b"CST" | b"MDT" => -6,
            b"MST" | b"PDT" => -7,
            b"PST" => -8,
            _ => return,
        };
        if self.time.is_some() {
            self.zone_minutes.get_or_insert(hours * 60);
        }
    }

    fn date(&self) -> Option<SentDate> {
        let day = NaiveDate::from_ymd_opt(self.year?, self.month?, self.day?)?;
        let [hour, minute, second] = self.time.unwrap_or_default();
        let local = day.and_hms_opt(hour, minute, second)?.and_utc().timestamp();
        let zone_minutes = self.zone_minutes.unwrap_or(0);
        Some(SentDate { utc_seconds: local - i64::from(zone_minutes) * 60, zone_minutes })
    }
}

/// At most four digits.
fn number(digits: &[u8]) -> Option<u32> {
    std::str::from_utf8(digits).ok().filter(|digits| digits.len() <= 4)?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(value: &str) -> Option<(i64, i16)> {
        SentDate::parse(value.as_bytes()).map(|date| (date.utc_seconds, date.zone_minutes))
    }

    #[test]
    fn dates_are_read_with_their_zone() {
        assert_eq!(parse(" Fri, 21 Nov 1997 09:55:06 -0600"), Some((880_127_706, -360)));
        assert_eq!(parse("Thu, 1 Jan 1970 00:00:00 +0000"), Some((0, 0)));
        assert_eq!(parse("Thu,\r\n 1 Jan 1970\r\n 05:30:00 +0530 (IST)"), Some((0, 330)));
        assert_eq!(parse("Thu, 1 Jan 1970 00:00:00 GMT"), Some((0, 0)));
    }

    /// All of them are the moment of the first one.
    #[test]
    fn obsolete_and_odd_forms_are_read() {
        for value in [
            "Fri, 21 Nov 1997 09:55:06 -0600",
            "21 November 1997 09:55:06 CST",
            "Friday, 21-Nov-97 15:55:06 GMT",
            "Fri Nov 21 15:55:06 1997",
            "Fri Nov 21 09:55:06 CST 1997",
            "1997-11-21T16:55:06.123+01:00",
            "Fri, 21 Nov 97 15:55:06",
            "Fri, 21 Nov 097 15:55:06 Z",
            "Fri, 21 Nov 1997 9:55:6 -0600 (CST)",
            "Fri (a\\)) , 21 (b (c)) Nov(d)1997(e)09:55:06 -0600",
            "Fri, 21 Nov 1997 17:55:06 GMT+0200",
            "Fri,21Nov1997 07:55:06 -0800 PST",
            "Fri, 21 Nov 1997 15:55:06 XYZ",
        ] {
            assert_eq!(parse(value).map(|(moment, _)| moment), Some(880_127_706), "{value}");
        }
        assert_eq!(parse("1 Jan 49 00:00"), parse("1 Jan 2049 00:00:00 +0000"));
        assert_eq!(parse("1 Jan 50 00:00"), parse("1 Jan 1950 00:00:00 +0000"));
    }

    #[test]
    fn the_local_day_is_the_one_that_was_written() {
        for (value, day) in [
            ("Fri, 2 Jan 1970 23:30:00 -0800", 1),
            ("Fri, 2 Jan 1970 00:30:00 +1400", 1),
            ("Fri, 2 Jan 1970 23:59:60 +0000", 1),
            ("Fri, 2 Jan 1970 24:00:00 +0100", 1),
            ("Fri, 2 Jan 1970", 1),
            ("Thu, 18 Jul 2002 04:21:55", 11_886),
            ("Sat, 31 Dec 2016 23:59:60 +0000", 17_166),
            ("Sat, 31 Dec 2016 15:59:60 -0800", 17_166),
        ] {
            assert_eq!(SentDate::parse(value.as_bytes()).map(|date| date.local_day()), Some(day), "{value}");
        }
    }

    #[test]
    fn what_is_no_date_gives_none() {
        for value in
            ["", "yesterday", "32 Foo 2000 25:61:61 +9999", "1 Jan", "\0\0", "31 Feb 2000 00:00:00 +0000", "1/2/97"]
        {
            assert_eq!(parse(value), None, "{value:?}");
        }
    }
}
