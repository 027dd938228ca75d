//! Names of messages in a Maildir: `TIME.UNIQUE,S=SIZE,W=SIZE:2,FLAGS`. `W` is the size with CRLF at the ends of lines.

use super::super::folder_labels::FolderLabels;
use super::super::labels;
use super::listing::Keywords;
use model::Flags;
use node_server::admin::Labels;
use node_server::limits::{MAILDIR_DELIVERY_SECONDS_MAX, MAILDIR_NAME_TIME_MIN};

/// The colon, and what replaces it where Windows forbids it: in mbsync, OfflineIMAP, archivers, WinSCP, Cygwin and WSL,
/// SMB mounts, and rclone.
pub const SEPARATORS: [&str; 9] = [":", ";", "!", "_", "-", "%3A", "\u{f03a}", "\u{f022}", "\u{ff1a}"];

/// See the module.
pub struct FileName<'a> {
    /// What stays the same while flags change.
    pub unique: &'a [u8],
    /// Its exact size in bytes, if it is there.
    pub size: Option<u64>,
    /// The number that it begins with, or 0. Usually the time of delivery, UTC seconds.
    pub delivered: u64,
    flags: &'a [u8],
}

impl FileName<'_> {
    /// Reads a name. Any can be one.
    pub fn parse(name: &[u8]) -> FileName<'_> {
        let without_flags = || (name.split(|byte| *byte == b':').next().unwrap_or(name), &[][..]);
        let (unique, flags) = (0..name.len()).rev().find_map(|at| split_flags(name, at)).unwrap_or_else(without_flags);
        let number = |digits: &[u8]| std::str::from_utf8(digits).ok().and_then(|digits| digits.parse().ok());
        let size = unique.split(|byte| *byte == b',').find_map(|field| number(field.strip_prefix(b"W=")?));
        let delivered = unique.split(|byte| !byte.is_ascii_digit()).next().and_then(number).unwrap_or_default();
        // KMail writes milliseconds.
        let delivered = if u64::checked_ilog10(delivered) == Some(12) { delivered / 1000 } else { delivered };
        FileName { unique, size, delivered, flags }
    }

    /// When the message arrived, UTC seconds. Servers keep that as the file's time, which a plain copy sets to now.
    pub fn received(&self, modified: i64) -> i64 {
        let earlier = MAILDIR_NAME_TIME_MIN..modified.saturating_sub(MAILDIR_DELIVERY_SECONDS_MAX);
        i64::try_from(self.delivered).ok().filter(|time| earlier.contains(time)).unwrap_or(modified)
    }

    /// The flags in the name, and the message's keywords.
    pub fn labels(&self, keywords: &Keywords, folder: &mut FolderLabels) -> Labels {
        let mut found = Labels::default();
        for letter in self.flags.iter().copied().map(char::from) {
            match letter {
                'S' => labels::set(&mut found, Flags::SEEN),
                'R' => labels::set(&mut found, Flags::ANSWERED),
                'F' => labels::set(&mut found, Flags::FLAGGED),
                'T' => labels::set(&mut found, Flags::DELETED),
                'D' => labels::set(&mut found, Flags::DRAFT),
                'P' => folder.add(&mut found, "$Forwarded"),
                // Scripts for Dovecot mark the files that they have compressed.
                'Z' => {}
                'a'..='z' => match keywords.of_letter(letter) {
                    Some(name) => folder.add(&mut found, name),
                    None => folder.lose(format!("the keyword letter {letter} has no name in dovecot-keywords")),
                },
                _ => folder.lose(format!("the flag letter {letter} is unknown")),
            }
        }
        keywords.of_message(self.unique).for_each(|name| folder.add(&mut found, name));
        found
    }
}

/// The unique part and the flags, if `2,` is at this index.
fn split_flags(name: &[u8], at: usize) -> Option<(&[u8], &[u8])> {
    let (before, info) = name.split_at(at);
    let info = info.strip_prefix(b"2,")?;
    let unique = SEPARATORS.iter().find_map(|separator| before.strip_suffix(separator.as_bytes()))?;
    let (flags, rest) = info.split_at(info.iter().take_while(|byte| byte.is_ascii_alphabetic()).count());
    // `host_2,S=1355` is a host name and a size.
    (!rest.starts_with(b"=")).then_some((unique, flags))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn flags_follow_any_separator() {
        for (name, unique, flags) in [
            ("1.h;2,S", "1.h", "S"),
            ("1.h,U=2!2,FS", "1.h,U=2", "FS"),
            ("1.h_2,S=12,W=14_2,Ra", "1.h_2,S=12,W=14", "Ra"),
            ("1.h_2,S=12", "1.h_2,S=12", ""),
            ("1.h-2,S", "1.h", "S"),
            ("1.h-2,U=3", "1.h-2,U=3", ""),
            ("1.h%3A2,S", "1.h", "S"),
            ("1.h\u{f03a}2,S", "1.h", "S"),
            ("1.h:2,S.eml", "1.h", "S"),
            ("1.h:2,F,S=12", "1.h", "F"),
            ("1.h:1,S", "1.h", ""),
        ] {
            let parsed = FileName::parse(name.as_bytes());
            assert_eq!((parsed.unique, parsed.flags), (unique.as_bytes(), flags.as_bytes()), "{name}");
        }
    }

    #[test]
    fn the_time_in_the_name_counts_when_the_file_is_later() {
        let (named, now) = (1_551_780_000, 1_790_000_000);
        for (name, modified, expected) in [
            ("1551780000.M1P1.h:2,S", now, named),
            ("1551780000_3.57912.h,U=244:2,", now, named),
            ("1551780000.appended", named - 9, named - 9),
            ("1551780000.slow", named + 2, named + 2),
            ("1551780000123.R1.h:2,S", now, named),
            ("20190305.eml", now, now),
            ("1551780000123456", now, now),
        ] {
            assert_eq!(FileName::parse(name.as_bytes()).received(modified), expected, "{name}");
        }
    }
}
