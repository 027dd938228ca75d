//! The flags of Postfix's sendmail(1), read as getopt(3) does. Flags may also follow recipients.

use protocols_smtp::limits::smtp::ENVELOPE_ID_BYTES_MAX;
use protocols_smtp::{Notify, Return, xtext};
use std::ffi::{OsStr, OsString};
use std::os::unix::ffi::OsStrExt;
use std::path::PathBuf;

const WITH_VALUE: &[u8] = b"ABCFLNORVXbefhopr";

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Mode {
    #[default]
    Submit,
    Smtp,
    Verify,
    ListQueue,
    Flush(Flush),
    NewAliases,
    Nothing,
}

/// Which queued messages are retried.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Flush {
    All,
    Domain(String),
    Id(String),
}

#[derive(Debug, Default, PartialEq, Eq)]
pub struct Flags {
    pub mode: Mode,
    /// Each is a list of addresses.
    pub recipients: Vec<Vec<u8>>,
    pub reads_recipients: bool,
    pub ignores_dot: bool,
    pub sender: Option<Vec<u8>>,
    pub full_name: Option<Vec<u8>>,
    pub notify: Option<String>,
    pub ret: Option<String>,
    /// As xtext.
    pub envelope_id: Option<String>,
    pub aliases: Option<PathBuf>,
    /// Warnings about values that are not worth losing the message for.
    pub ignored: Vec<String>,
}

impl Flags {
    /// `mode` is that of the program's name.
    pub fn parse(mode: Mode, words: &[OsString]) -> Result<Flags, String> {
        let mut flags = Flags { mode, ..Flags::default() };
        let mut words = words.iter().map(|word| word.as_bytes());
        while let Some(word) = words.next() {
            match word {
                b"--" => flags.recipients.extend(words.by_ref().map(<[u8]>::to_vec)),
                [b'-', b'-', ..] => return Err(format!("unknown option {}", String::from_utf8_lossy(word))),
                [b'-', letters @ ..] if !letters.is_empty() => flags.take_letters(letters, &mut words)?,
                _ => flags.recipients.push(word.to_vec()),
            }
        }
        if flags.reads_recipients && flags.mode != Mode::Submit {
            return Err("-t is only for sending a message".to_owned());
        }
        match (matches!(flags.mode, Mode::Submit | Mode::Verify), flags.recipients.is_empty()) {
            (true, true) if !flags.reads_recipients => Err("name the recipients as arguments, or use -t".to_owned()),
            (false, false) => Err("this mode takes no recipients".to_owned()),
            _ => Ok(flags),
        }
    }

    fn take_letters<'a>(
        &mut self,
        mut word: &'a [u8],
        next: &mut impl Iterator<Item = &'a [u8]>,
    ) -> Result<(), String> {
        while let Some((&letter, rest)) = word.split_first() {
            let missing = || format!("-{} needs a value", char::from(letter));
            match letter {
                b'i' => self.ignores_dot = true,
                b't' => self.reads_recipients = true,
                b'I' => self.mode = Mode::NewAliases,
                b'G' | b'U' | b'c' | b'm' | b'n' | b'v' | b'x' => {}
                b'q' => return self.take_flush(&String::from_utf8_lossy(rest)),
                b'o' if rest == b"A" => return self.take_aliases(next.next().ok_or("-oA needs a file")?),
                _ if WITH_VALUE.contains(&letter) => {
                    let value = if rest.is_empty() { next.next().ok_or_else(missing)? } else { rest };
                    return self.take_value(letter, value);
                }
                _ => return Err(format!("unknown option -{}", letter.escape_ascii())),
            }
            word = rest;
        }
        Ok(())
    }

    fn take_value(&mut self, letter: u8, value: &[u8]) -> Result<(), String> {
        let text = String::from_utf8_lossy(value);
        match (letter, value) {
            (b'f' | b'r', _) => self.sender = Some(value.to_vec()),
            (b'F', _) => self.full_name = Some(value.to_vec()),
            (b'N', _) => {
                let notify = Notify::parse(&text.replace(' ', "")).map(|notify| notify.to_string());
                self.notify = self.or_warn(notify, "-N takes never, or a list of success, failure and delay");
            }
            (b'R', _) => {
                let ret = Return::parse(&text).map(|ret| ret.keyword().to_owned());
                self.ret = self.or_warn(ret, "-R takes full or hdrs");
            }
            (b'V', _) => {
                let is_printable = value.iter().all(|byte| (b' '..=b'~').contains(byte));
                let id = Some(xtext::encode(&text));
                let id = id.filter(|id| is_printable && (1..=ENVELOPE_ID_BYTES_MAX).contains(&id.len()));
                self.envelope_id = self.or_warn(id, &format!("-V takes ASCII (limit: {ENVELOPE_ID_BYTES_MAX} bytes)"));
            }
            (b'o', [b'i', ..]) => self.ignores_dot = true,
            (b'o', [b'A', path @ ..]) => return self.take_aliases(path),
            (b'b', b"m") => self.mode = Mode::Submit,
            (b'b', b"s") => self.mode = Mode::Smtp,
            (b'b', b"v") => self.mode = Mode::Verify,
            (b'b', b"p") => self.mode = Mode::ListQueue,
            (b'b', b"i") => self.mode = Mode::NewAliases,
            (b'b', b"h" | b"H") => self.mode = Mode::Nothing,
            (b'b', b"d" | b"l") => return Err("to start the node, run: systemctl start mailnode".to_owned()),
            (b'b', _) => return Err(format!("-b{text} is not supported")),
            // A list manager would not recognise its bounces.
            (b'X', [b'V', ..]) => return Err("-XV (VERP) is not supported".to_owned()),
            _ => {}
        }
        Ok(())
    }

    fn take_flush(&mut self, value: &str) -> Result<(), String> {
        self.mode = match value.split_at_checked(1) {
            None if value.is_empty() => Mode::Flush(Flush::All),
            Some(("R", domain)) if !domain.is_empty() => Mode::Flush(Flush::Domain(domain.to_owned())),
            Some(("I", id)) if !id.is_empty() => Mode::Flush(Flush::Id(id.to_owned())),
            // An interval: the node has its own schedule.
            _ if value.starts_with(|first: char| first.is_ascii_digit()) => Mode::Nothing,
            _ => return Err(format!("-q{value} is not supported; use -q, -qRDOMAIN or -qIID")),
        };
        Ok(())
    }

    /// Postfix names a table as `hash:/etc/aliases`.
    fn take_aliases(&mut self, table: &[u8]) -> Result<(), String> {
        let kinds = ["hash:", "btree:", "lmdb:", "cdb:", "dbm:"];
        let path = kinds.iter().find_map(|kind| table.strip_prefix(kind.as_bytes())).unwrap_or(table);
        if path.is_empty() {
            return Err("-oA needs a file".to_owned());
        }
        self.aliases = Some(OsStr::from_bytes(path).into());
        Ok(())
    }

    fn or_warn(&mut self, value: Option<String>, expected: &str) -> Option<String> {
        if value.is_none() {
            self.ignored.push(format!("{expected}; ignored"));
        }
        value
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(line: &str) -> Result<Flags, String> {
        Flags::parse(Mode::Submit, &Vec::from_iter(line.split_whitespace().map(OsString::from)))
    }

    #[test]
    fn values_are_attached_or_separate_and_flags_may_follow_recipients() {
        let flags = parse("-FCronDaemon -B 8BITMIME -oem ann -tif root -h 5 -X log -- -bob").unwrap();
        assert_eq!(flags.recipients, [b"ann".to_vec(), b"-bob".to_vec()]);
        assert_eq!((flags.sender, flags.full_name), (Some(b"root".to_vec()), Some(b"CronDaemon".to_vec())));
        assert!(flags.reads_recipients && flags.ignores_dot);
        assert!(parse("-oi a").unwrap().ignores_dot && !parse("-odi a").unwrap().ignores_dot);
    }

    #[test]
    fn wishes_for_reports_get_the_syntax_of_smtp_or_a_warning() {
        let flags = parse("-N delay,success -R hdrs -V a+b ann").unwrap();
        let values = [flags.notify, flags.ret, flags.envelope_id].map(Option::unwrap);
        assert_eq!(values, ["SUCCESS,DELAY", "HDRS", "a+2Bb"]);
        assert_eq!(parse("-N often -R some -V é ann").unwrap().ignored.len(), 3);
    }

    #[test]
    fn modes_and_wrong_lines() {
        for (line, mode) in [
            ("-bs -i", Mode::Smtp),
            ("-bp", Mode::ListQueue),
            ("-I", Mode::NewAliases),
            ("-q -v", Mode::Flush(Flush::All)),
            ("-qRa.test", Mode::Flush(Flush::Domain("a.test".into()))),
            ("-q30m", Mode::Nothing),
        ] {
            assert_eq!(parse(line).unwrap().mode, mode);
        }
        for line in ["-bi -oA /a", "-bi -oAhash:/a"] {
            assert_eq!(parse(line).unwrap().aliases, Some("/a".into()));
        }
        for line in ["", "-i", "a -f", "-Z a", "--data=/d a", "-bp a", "-bs -t", "-bd", "-XV a", "-qS", "-bi -oA"] {
            assert!(parse(line).is_err(), "{line}");
        }
    }
}
