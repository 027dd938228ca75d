//! Names of files in an archive. Senders choose the names of attachments, and programs unpack them into folders: a name here is one
//! plain file on any system, and no two are the same.

use crate::limits::FILE_NAME_BYTES_MAX;
use std::collections::HashMap;

/// Devices of Windows, whatever comes behind the first dot.
const DEVICES: [&str; 6] = ["con", "prn", "aux", "nul", "conin$", "conout$"];

/// Gives each file a name of its own.
#[derive(Default)]
pub struct Names {
    /// Names in small letters, each with the number that was tried last.
    given: HashMap<String, u32>,
}

impl Names {
    /// A name like this one.
    pub fn give(&mut self, wanted: &str) -> String {
        let safe = safe(wanted);
        let (stem, ending) = match safe.rfind('.').filter(|at| *at > 0) {
            Some(at) => safe.split_at(at),
            None => (safe.as_str(), ""),
        };
        // Some systems take large and small letters for the same.
        let first = safe.to_lowercase();
        let Some(mut number) = self.given.get(&first).copied() else {
            self.given.insert(first, 1);
            return safe;
        };
        loop {
            number += 1;
            let name = format!("{stem} ({number}){ending}");
            if !self.given.contains_key(&name.to_lowercase()) {
                self.given.insert(first, number);
                self.given.insert(name.to_lowercase(), 1);
                return name;
            }
        }
    }
}

fn safe(wanted: &str) -> String {
    // Marks that turn the direction of text make `exe.jpg` of `gpj.exe`.
    let is_odd = |c: char| {
        c.is_control()
            || matches!(c, '/' | '\\' | ':' | '*' | '?' | '"' | '<' | '>' | '|')
            || matches!(c, '\u{200b}'..='\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{feff}')
    };
    let plain: String = wanted.chars().map(|c| if is_odd(c) { '_' } else { c }).collect();
    let plain = plain.trim_matches(|c: char| c.is_whitespace() || c == '.');
    let short = shortened(plain);
    let first = short.split('.').next().unwrap_or_default().trim().to_lowercase();
    let port = ["com", "lpt"].iter().find_map(|port| first.strip_prefix(port));
    let is_device = DEVICES.contains(&first.as_str()) || port.is_some_and(|number| number.chars().count() == 1);
    match short.as_str() {
        "" => "attachment".to_owned(),
        _ if is_device => format!("_{short}"),
        _ => short,
    }
}

/// Keeps the ending, which says what the file is.
fn shortened(name: &str) -> String {
    if name.len() <= FILE_NAME_BYTES_MAX {
        return name.to_owned();
    }
    let ending = name.rfind('.').and_then(|at| name.get(at..)).filter(|ending| ending.len() <= 16).unwrap_or_default();
    let stem = name.floor_char_boundary(FILE_NAME_BYTES_MAX - ending.len());
    name.get(..stem).unwrap_or_default().trim_end().to_owned() + ending
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_safe_on_any_system() {
        for (wanted, expected) in [
            ("report.pdf", "report.pdf"),
            ("Grüße 2026.txt", "Grüße 2026.txt"),
            ("../../etc/passwd", "_.._etc_passwd"),
            ("C:\\x\\y.exe", "C__x_y.exe"),
            ("..", "attachment"),
            (" .bashrc", "bashrc"),
            ("", "attachment"),
            ("a\r\nb\0", "a__b_"),
            ("photo\u{202e}gpj.exe", "photo_gpj.exe"),
            ("nul.txt", "_nul.txt"),
            ("Com1", "_Com1"),
            ("comet.txt", "comet.txt"),
        ] {
            assert_eq!(safe(wanted), expected, "{wanted:?}");
        }
        let long = safe(&("ü".repeat(1_000) + ".jpeg"));
        assert!(long.len() <= FILE_NAME_BYTES_MAX && long.ends_with("ü.jpeg"), "{long}");
    }

    #[test]
    fn no_two_files_have_one_name() {
        let mut names = Names::default();
        let given = ["a.txt", "A.txt", "a (2).txt", "a.txt", "b"].map(|wanted| names.give(wanted));
        assert_eq!(given, ["a.txt", "A (2).txt", "a (2) (2).txt", "a (3).txt", "b"]);
    }
}
