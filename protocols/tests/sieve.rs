//! Runs the scripts in `sieve/*.txt` and compares what they decide. A file has sections:
//!
//! ```text
//! === message NAME         a message; lines end in CRLF
//! === script NAME          a script that others include; `global script NAME` is one for all accounts
//! === tests NAME           lines `TEST => true` or `TEST => false`, with all extensions
//! === a short name         a script, then a line `---`, then what is expected
//! ```
//! The last two may begin with lines that set the scene: `> message NAME`, `> from ADDRESS` (`<>`: the null sender), `> to ADDRESS`,
//! `> now DATE`, `> owns ADDRESS`, `> mailbox NAME`, `> use \ATTRIBUTE`, `> id MAILBOXID`, `> seen` (all messages are duplicates),
//! `> redirects LIMIT`, `> group ADDRESS`, `> contact ADDRESS`, `> annotation MAILBOX NAME VALUE` (`-`: the account).
//! Expected are the actions in order, `discard` for none, or the errors. `has: LINE` and `lacks: LINE` look at new messages and changed
//! ones, `note: TEXT` at the notes.

use protocols_base::address::Address;
use protocols_sieve::limits::sieve::REDIRECTS_DEFAULT;
use protocols_sieve::{Account, Action, Edited, Library, Occasion, Outcome, Piece, Script, compile, extensions, run};
use std::collections::BTreeMap;
use std::io;
use std::path::Path;

/// What sections define for others.
#[derive(Default)]
struct Shelf {
    messages: BTreeMap<String, String>,
    scripts: BTreeMap<(Library, String), String>,
}

/// The account of a test.
struct Scene<'l> {
    library: &'l Shelf,
    message: String,
    occasion: Occasion,
    owned: Vec<Address>,
    groups: Vec<Address>,
    mailboxes: Vec<String>,
    uses: Vec<String>,
    ids: Vec<String>,
    contacts: Vec<String>,
    /// Values by mailbox and name.
    annotations: BTreeMap<(Option<String>, String), String>,
    is_seen: bool,
    redirects_max: usize,
}

impl Account for Scene<'_> {
    fn has_mailbox(&mut self, name: &str) -> io::Result<bool> {
        Ok(name == "INBOX" || self.mailboxes.iter().any(|known| known == name))
    }

    fn has_mailbox_id(&mut self, id: &str) -> io::Result<bool> {
        Ok(self.ids.iter().any(|known| known == id))
    }

    fn has_special_use(&mut self, mailbox: Option<&str>, attribute: &str) -> io::Result<bool> {
        Ok(mailbox.is_none_or(|name| self.mailboxes.iter().any(|known| known == name))
            && self.uses.iter().any(|known| known == attribute))
    }

    fn owns(&mut self, address: &Address) -> io::Result<bool> {
        Ok(self.owned.contains(address))
    }

    fn is_group(&mut self, address: &Address) -> io::Result<bool> {
        Ok(self.groups.contains(address))
    }

    fn is_duplicate(&mut self, _: &[u8; 32], _: u64) -> io::Result<bool> {
        Ok(self.is_seen)
    }

    fn metadata(&mut self, mailbox: Option<&str>, entry: &str) -> io::Result<Option<String>> {
        Ok(self.annotations.get(&(mailbox.map(str::to_owned), entry.to_owned())).cloned())
    }

    fn contacts(&mut self) -> io::Result<Vec<String>> {
        Ok(self.contacts.clone())
    }

    fn redirects_max(&self) -> usize {
        self.redirects_max
    }

    fn script(&mut self, library: Library, name: &str) -> io::Result<Option<Vec<u8>>> {
        Ok(self.library.scripts.get(&(library, name.to_owned())).map(|text| text.clone().into_bytes()))
    }
}

impl<'l> Scene<'l> {
    /// Takes the lines that set the scene off a section.
    fn take(library: &'l Shelf, section: &'l str) -> (Self, &'l str) {
        let address = |text: &str| Address::parse(text).unwrap_or_else(|error| panic!("{text}: {error}"));
        let occasion = Occasion {
            sender: Some(address("coyote@desert.example.org")),
            recipient: address("roadrunner@acme.example.com"),
            owner: address("roadrunner@acme.example.com"),
            mailbox: "INBOX".into(),
            now: 1_800_000_000,
            zone_minutes: 0,
            hostname: "mail.example.com".into(),
            id: "id".into(),
        };
        let (owned, mailboxes, uses, ids) = (Vec::new(), Vec::new(), Vec::new(), Vec::new());
        let message = library.messages["a"].clone();
        let (contacts, annotations) = (Vec::new(), BTreeMap::new());
        let mut scene = Scene {
            library,
            message,
            occasion,
            owned,
            groups: Vec::new(),
            mailboxes,
            uses,
            ids,
            contacts,
            annotations,
            is_seen: false,
            redirects_max: REDIRECTS_DEFAULT,
        };
        let mut rest = section;
        while let Some(line) = rest.strip_prefix("> ") {
            let (line, behind) = line.split_once('\n').unwrap_or((line, ""));
            let (what, value) = line.split_once(' ').unwrap_or((line, ""));
            match what {
                "message" => scene.message = library.messages[value].clone(),
                "from" => scene.occasion.sender = (value != "<>").then(|| address(value)),
                "to" => scene.occasion.recipient = address(value),
                "now" => scene.occasion.now = chrono::DateTime::parse_from_rfc3339(value).unwrap().timestamp(),
                "owns" => scene.owned.push(address(value)),
                "group" => scene.groups.push(address(value)),
                "mailbox" => scene.mailboxes.push(value.to_owned()),
                "use" => scene.uses.push(value.to_owned()),
                "id" => scene.ids.push(value.to_owned()),
                "contact" => scene.contacts.push(value.to_owned()),
                "annotation" => {
                    let mut words = value.splitn(3, ' ').map(str::to_owned);
                    let mailbox = words.next().filter(|mailbox| mailbox != "-");
                    scene.annotations.insert((mailbox, words.next().unwrap()), words.next().unwrap());
                }
                "redirects" => scene.redirects_max = value.parse().unwrap(),
                "seen" => scene.is_seen = true,
                other => panic!("no line {other}"),
            }
            rest = behind;
        }
        let own = scene.occasion.recipient.clone();
        scene.owned.push(own);
        (scene, rest)
    }

    fn run(&mut self, script: &Script) -> Outcome {
        let (message, occasion) = (std::mem::take(&mut self.message), self.occasion.clone());
        let outcome = run(script, &occasion, (&mut message.as_bytes(), message.len() as u64), self).unwrap();
        self.message = message;
        outcome
    }
}

/// What a script has put into a message.
fn new_octets(edited: &Edited) -> Vec<u8> {
    let mut octets = edited.header.clone();
    for piece in &edited.body {
        match piece {
            Piece::New(new) => octets.extend_from_slice(new),
            Piece::Original(_) => octets.extend_from_slice(b"\r\n[...]\r\n"),
        }
    }
    octets
}

/// New messages and changed ones.
fn written(outcome: &Outcome) -> Vec<String> {
    let octets = outcome.actions.iter().filter_map(|action| match action {
        Action::Store(store) => store.edited.as_deref().map(new_octets),
        Action::Redirect(redirect) => redirect.edited.as_deref().map(new_octets),
        Action::Send(mail) => Some(mail.content.clone()),
        Action::Reject(rejection) => rejection.notice.as_ref().map(|notice| notice.content.clone()),
    });
    octets
        .flat_map(|octets| String::from_utf8(octets).unwrap().split("\r\n").map(str::to_owned).collect::<Vec<_>>())
        .collect()
}

/// What is wrong with a script's decision.
fn check(library: &Shelf, section: &str) -> Option<String> {
    let (mut scene, rest) = Scene::take(library, section);
    let (script, expected) = rest.split_once("\n---\n").unwrap_or_else(|| panic!("nothing is expected of {section}"));
    let outcome = match compile(script.as_bytes()) {
        Ok(script) => scene.run(&script),
        Err(errors) => {
            let seen: Vec<String> = errors.iter().map(ToString::to_string).collect();
            return differs(&expected.trim_end().lines().collect::<Vec<_>>(), &seen);
        }
    };
    let mut seen: Vec<String> = outcome.actions.iter().map(ToString::to_string).collect();
    if seen.is_empty() {
        seen.push("discard".into());
    }
    seen.extend(outcome.error.iter().map(|error| format!("error: {error}")));
    let written = written(&outcome);
    let mut actions = Vec::new();
    for line in expected.trim_end().lines() {
        let has = |wanted: &str| written.iter().any(|line| line == wanted);
        if let Some(wanted) = line.strip_prefix("has: ") {
            if !has(wanted) {
                return Some(format!("  missing {wanted}\n  written {written:#?}"));
            }
        } else if let Some(unwanted) = line.strip_prefix("lacks: ") {
            if has(unwanted) {
                return Some(format!("  not expected {unwanted}"));
            }
        } else if let Some(text) = line.strip_prefix("note: ") {
            if !outcome.notes.iter().any(|note| note.text == text) {
                return Some(format!("  no note {text}\n  notes {:#?}", outcome.notes));
            }
        } else {
            actions.push(line);
        }
    }
    differs(&actions, &seen)
}

fn differs(expected: &[&str], seen: &[String]) -> Option<String> {
    (expected != seen)
        .then(|| format!("  expected {}\n  seen     {}", expected.join("\n           "), seen.join("\n           ")))
}

/// The lines of a section of tests that are not as expected, and how many there are.
fn check_tests(library: &Shelf, section: &str) -> (Vec<String>, usize) {
    let (mut scene, rest) = Scene::take(library, section);
    let (mut wrong, mut count) = (Vec::new(), 0);
    let all: Vec<String> = extensions().map(|name| format!("\"{name}\"")).collect();
    for line in rest.lines().filter(|line| !line.is_empty()) {
        let (test, expected) = line.rsplit_once(" => ").unwrap_or_else(|| panic!("no result in {line}"));
        let source = format!("require [{}]; if {test} {{ discard; }}", all.join(", "));
        let seen = match compile(source.as_bytes()) {
            Ok(script) => {
                let outcome = scene.run(&script);
                outcome.error.map_or_else(|| outcome.actions.is_empty().to_string(), |error| error.to_string())
            }
            Err(errors) => errors[0].text.clone(),
        };
        if seen != expected {
            wrong.push(format!("  {test}\n    expected {expected}\n    seen     {seen}"));
        }
        count += 1;
    }
    (wrong, count)
}

#[test]
fn scripts_decide_as_expected() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/sieve");
    let mut files: Vec<(String, String)> = Vec::new();
    for entry in std::fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        let text = std::fs::read_to_string(&path).unwrap();
        files.push((path.file_name().unwrap().to_string_lossy().into_owned(), format!("\n{text}")));
    }
    files.sort();
    let sections = || {
        files.iter().flat_map(|(file, text)| {
            text.split("\n=== ").skip(1).map(move |section| (file, section.split_once('\n').unwrap()))
        })
    };
    let mut library = Shelf::default();
    for (_, (title, text)) in sections() {
        if let Some(name) = title.strip_prefix("message ") {
            library.messages.insert(name.to_owned(), format!("{}\n", text.trim_end()).replace('\n', "\r\n"));
        } else if let Some(name) = title.strip_prefix("script ") {
            library.scripts.insert((Library::Personal, name.to_owned()), text.to_owned());
        } else if let Some(name) = title.strip_prefix("global script ") {
            library.scripts.insert((Library::Global, name.to_owned()), text.to_owned());
        }
    }
    let (mut wrong, mut count) = (Vec::new(), 0);
    for (file, (title, text)) in sections() {
        let found = match title.split_once(' ') {
            Some(("message" | "script", _)) => continue,
            Some(("global", rest)) if rest.starts_with("script ") => continue,
            Some(("tests", _)) => {
                let (found, tests) = check_tests(&library, text);
                count += tests;
                found
            }
            _ => {
                count += 1;
                check(&library, text).into_iter().collect()
            }
        };
        if !found.is_empty() {
            wrong.push(format!("{file}: {title}\n{}", found.join("\n")));
        }
    }
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
    assert!(count >= 300, "{count} scripts and tests");
}

#[test]
fn a_script_with_cr_line_ends_is_read_as_with_lf() {
    for end in ["\n", "\r\n", "\r"] {
        let script = "# rules\nredirect \"a@example.org\";\n".replace('\n', end);
        let new = protocols_sieve::compile_new(script.as_bytes(), 1).unwrap();
        assert_eq!(new.reach().addresses.len(), 1, "{end:?}");
        assert_eq!(compile(script.as_bytes()).unwrap().reach(), new.reach());
    }
}
