//! Debian's Dovecot as the server that people move from, with `dovecot.conf` beside this file: filled by IMAP, and
//! compared with a node message by message.

use crate::cluster::{PATIENCE, wait_until};
use crate::programs::{Program, Server, require_file};
use crate::real_mail::Mail;
use clients::imap::Imap;
use parking_lot::Mutex;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::net::{SocketAddr, TcpListener};
use std::ops::Range;
use std::os::unix::fs::chown;
use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::Command;
use std::sync::LazyLock;
use tempfile::TempDir;

/// Logs in any user name.
pub const PASSWORD: &str = "dovecot-password";

const DOVECOT: &str = "/usr/sbin/dovecot";
const IMAP: &str = "/usr/lib/dovecot/imap";
/// Given to messages in turn. Their number is prime, so that each folder gets all of them.
const FLAGS: [&str; 7] =
    ["", "\\Seen", "\\Seen \\Answered", "\\Flagged", "\\Seen Work $Forwarded", "\\Draft", "\\Seen \\Flagged $label1"];

/// A running Dovecot. Dropping it kills it and removes its mail.
pub struct Dovecot {
    _server: Server,
    directory: TempDir,
    address: SocketAddr,
}

/// A message as an IMAP server serves it.
#[derive(Clone, Debug, PartialEq)]
pub struct Served {
    /// Flags and keywords, without `\Recent`.
    pub flags: BTreeSet<String>,
    /// INTERNALDATE, which both servers write in UTC.
    pub date: String,
    /// `BODY[]`.
    pub bytes: Vec<u8>,
}

/// The messages of each folder that has any, in order. Names are in modified UTF-7, with `/` between levels.
pub type Folders = BTreeMap<String, Vec<Served>>;

impl Dovecot {
    /// Starts it with a `mail_location` such as `maildir:~/Maildir` and further settings.
    ///
    /// # Panics
    /// When it is not installed or does not start.
    pub fn start(mail_location: &str, extra: &str) -> Dovecot {
        Dovecot::start_with(mail_location, extra, &[])
    }

    /// As [`Self::start`], with files (path and text) in its directory, which is `$DIRECTORY` in them and in `extra`.
    ///
    /// # Panics
    /// When it is not installed or does not start.
    pub fn start_with(mail_location: &str, extra: &str, files: &[(&str, &str)]) -> Dovecot {
        require_file("dovecot-core", DOVECOT);
        require_file("dovecot-imapd", IMAP);
        let directory = tempfile::tempdir().expect("a directory");
        let own = directory.path();
        // Dovecot refuses to keep mail as root.
        let user = rustix::process::geteuid().is_root().then_some("nobody");
        let id = |flag: &str| Program::new("id", own).args([flag]).args(user).run().ok().trim().to_owned();
        let [uid, gid] = ["-u", "-g"].map(|flag| id(flag).parse().expect("a number"));
        let address = free_address();
        let configuration = include_str!("dovecot.conf")
            .replace("$EXTRA", extra)
            .replace("$MAIL_LOCATION", mail_location)
            .replace("$USER", &id("-un"))
            .replace("$GROUP", &id("-gn"))
            .replace("$PORT", &address.port().to_string())
            .replace("$PASSWORD", PASSWORD);
        for (name, text) in [files, &[("dovecot.conf", &configuration)]].concat() {
            let path = own.join(name);
            fs::create_dir_all(path.parent().expect("a parent")).expect("a directory");
            fs::write(&path, text.replace("$DIRECTORY", &own.to_string_lossy())).expect("a file");
            for path in path.ancestors().take_while(|path| path.starts_with(own)) {
                chown(path, Some(uid), Some(gid)).expect("the owner can be set");
            }
        }
        let mut command = Command::new(DOVECOT);
        command.args(["-F", "-c"]).arg(own.join("dovecot.conf")).current_dir(own).env("TZ", "UTC").uid(uid).gid(gid);
        let mut server = Server::start(command);
        wait_until("Dovecot listens", PATIENCE, || {
            assert!(server.is_running(), "Dovecot has ended: {:?}", fs::read_to_string(own.join("log")));
            own.join("run/master.pid").exists() && Imap::connect(address).is_ok()
        });
        Dovecot { _server: server, directory, address }
    }

    /// Where it serves IMAP, without TLS.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// What `~` means in `mail_location`.
    pub fn home(&self, user: &str) -> PathBuf {
        self.directory.path().join("home").join(user)
    }

    /// What it has logged.
    pub fn log(&self) -> String {
        fs::read_to_string(self.directory.path().join("log")).unwrap_or_default()
    }

    /// A session of a user.
    ///
    /// # Panics
    /// When the login fails.
    pub fn log_in(&self, user: &str) -> Imap {
        let mut imap = Imap::connect(self.address).expect("Dovecot listens");
        imap.login(user, PASSWORD).unwrap_or_else(|error| panic!("{error}\n{}", self.log()));
        imap
    }

    /// Creates the folders and appends the messages to them in turn, with various flags and dates.
    ///
    /// # Panics
    /// When Dovecot refuses one.
    pub fn fill(&self, user: &str, folders: &[&str], mail: &[Mail]) {
        let mut imap = self.log_in(user);
        for folder in folders.iter().filter(|folder| **folder != "INBOX") {
            imap.ok(&format!("CREATE \"{folder}\"")).expect("a new folder");
        }
        for (at, Mail { name, bytes }) in mail.iter().enumerate() {
            let (folder, flags) = (folders[at % folders.len()], FLAGS[at % FLAGS.len()]);
            let date = format!("{:02}-Mar-{} 10:{:02}:{:02} +0100", 1 + at % 28, 2002 + at % 19, at / 60 % 60, at % 60);
            let command = format!("APPEND \"{folder}\" ({flags}) \"{date}\" {{{}+}}", bytes.len());
            let tag = imap.start(&command).expect("a connection");
            imap.send(&[bytes.as_slice(), b"\r\n"].concat()).expect("a connection");
            let status = imap.finish_with(&tag, drop).expect("a response");
            assert!(status.starts_with("OK"), "{name}: {status}\n{}", self.log());
        }
    }

    /// Compares a user's mail with what a session on a node sees; the number of messages.
    ///
    /// # Panics
    /// As [`assert_same`].
    pub fn assert_same(&self, user: &str, node: &mut Imap) -> usize {
        assert_same(&served(&mut self.log_in(user)), &served(node))
    }
}

/// Below the ports that the kernel gives to connections, which could take it before Dovecot does. So could another
/// test's Dovecot, which is why no port is offered twice.
fn free_address() -> SocketAddr {
    static PORTS: LazyLock<Mutex<Range<u16>>> = LazyLock::new(|| Mutex::new(fastrand::u16(12_000..19_000)..u16::MAX));

    let bind = |port| TcpListener::bind(("127.0.0.1", port)).ok()?.local_addr().ok();
    PORTS.lock().find_map(bind).expect("a free port")
}

/// All mail of a session's account.
///
/// # Panics
/// When the server refuses a command.
pub fn served(imap: &mut Imap) -> Folders {
    let mut folders = Folders::new();
    let listed = imap.ok("LIST \"\" \"*\"").expect("a list").text();
    for line in listed.lines().filter(|line| line.starts_with("* LIST") && !line.contains("\\Noselect")) {
        let (_, name) = line.split_once(" \"/\" ").expect("a name");
        if imap.ok(&format!("EXAMINE {name}")).expect("a folder").exists() != Some(0) {
            let fetched = imap.ok("FETCH 1:* (FLAGS INTERNALDATE BODY.PEEK[])").expect("messages").untagged;
            folders.insert(name.trim_matches('"').to_owned(), fetched.iter().filter_map(|it| message(it)).collect());
        }
    }
    folders
}

fn message(response: &[u8]) -> Option<Served> {
    let (head, rest) = response.split_at(response.iter().position(|byte| *byte == b'\n')? + 1);
    let head = String::from_utf8_lossy(head);
    let between = |start, end| head.split_once(start).and_then(|(_, rest)| rest.split(end).next()).expect(start);
    let flags = between("FLAGS (", ')').split_whitespace().filter(|flag| *flag != "\\Recent");
    Some(Served {
        flags: flags.map(str::to_owned).collect(),
        date: format!("{:0>26}", between("INTERNALDATE \"", '"').trim_start()),
        bytes: rest[..between("BODY[] {", '}').parse().expect("a length")].to_vec(),
    })
}

/// The number of messages.
///
/// # Panics
/// At the first difference in folder, order, flags, date or bytes, and when there is no message.
pub fn assert_same(expected: &Folders, found: &Folders) -> usize {
    let counts = |all: &Folders| all.iter().map(|(name, mail)| (name.clone(), mail.len())).collect::<Vec<_>>();
    assert!(!expected.is_empty(), "no mail to compare");
    assert_eq!(counts(expected), counts(found), "messages in each folder");
    for (name, messages) in expected {
        for (at, (expected, found)) in messages.iter().zip(&found[name]).enumerate() {
            let place = format!("{name}, message {}", at + 1);
            let same = expected.bytes.iter().zip(&found.bytes).take_while(|(one, other)| one == other).count();
            let near =
                |bytes: &[u8]| bytes[same.saturating_sub(60)..bytes.len().min(same + 60)].escape_ascii().to_string();
            assert_eq!(near(&expected.bytes), near(&found.bytes), "{place}, byte {same}");
            assert_eq!((&expected.flags, &expected.date), (&found.flags, &found.date), "{place}");
        }
    }
    expected.values().map(Vec::len).sum()
}
