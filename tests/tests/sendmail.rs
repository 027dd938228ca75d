//! `sendmail`, `mailq` and `newaliases`, called as real programs call them.

use clients::imap::Imap;
use serde_json::Value;
use std::fs::{self, Permissions};
use std::io::Write;
use std::os::unix::fs::{MetadataExt, PermissionsExt, symlink};
use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::{Command, Output, Stdio};
use tempfile::TempDir;
use tests::cluster::{PASSWORD, PATIENCE, wait_until};
use tests::node::{self, Node};
use tests::programs::require_root;

const ANN: &str = "ann@example.org";
const OTHER_UID: u32 = 61_234;

const CALLERS: [(&str, &str); 10] = [
    ("cron", "sendmail -FCronDaemon -i -B8BITMIME -oem root"),
    ("cronie", "sendmail -FCronDaemon -i -odi -oem -oi -t -f root"),
    ("anacron", "sendmail -FAnacron -odi root"),
    ("bsd-mailx", "send-mail -i -t -f ann@example.org"),
    ("s-nail", "sendmail -i -- root"),
    ("php", "sendmail -t -i -fann@example.org"),
    ("git", "sendmail -f ann@example.org -i ann@example.org"),
    ("mdadm", "sendmail -t"),
    ("fail2ban", "sendmail -f root@mail.example.org root@localhost"),
    ("subcommand", "mailnode sendmail -oi -t"),
];

/// A machine whose users can reach the spool, but not the data directory.
struct Host(TempDir);

impl Host {
    fn start() -> (Host, Node) {
        let host = Host(tempfile::tempdir().unwrap());
        fs::set_permissions(host.0.path(), Permissions::from_mode(0o755)).unwrap();
        let node = Node::start(&host.path("data")).unwrap();
        node.add_account(ANN, PASSWORD);
        (host, node)
    }

    fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    /// The first word of `line` is the program's name. Like cron, it passes hardly any environment.
    fn run_with(&self, mut command: Command, line: &str, input: &str) -> Output {
        let mut words = line.split(' ');
        let given =
            Vec::from_iter(command.get_envs().filter_map(|(name, value)| Some((name.to_owned(), value?.to_owned()))));
        command.arg0(words.next().unwrap()).args(words).env_clear().envs(given).env("MAILNODE_DATA", self.path("data"));
        command.current_dir(self.0.path()).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut child = command.spawn().unwrap();
        // A command that reads nothing may be gone already.
        let _ = child.stdin.take().unwrap().write_all(input.as_bytes());
        child.wait_with_output().unwrap()
    }

    fn run(&self, line: &str, input: &str) -> Output {
        self.run_with(node::command(), line, input)
    }

    /// Returns the warnings.
    fn newaliases(&self, content: &str) -> String {
        fs::write(self.path("aliases"), content).unwrap();
        let output = self.run("newaliases -oA aliases", "");
        assert!(output.status.success() && output.stdout.is_empty(), "{output:?}");
        String::from_utf8(output.stderr).unwrap()
    }
}

fn assert_silent(output: &Output) {
    assert!(output.status.success() && output.stdout.is_empty() && output.stderr.is_empty(), "{output:?}");
}

fn printed(output: &Output) -> String {
    String::from_utf8_lossy(&output.stdout).into_owned()
}

/// Ann's messages, once there are `count`.
fn inbox(node: &Node, count: usize) -> String {
    let mut imap = Imap::connect(node.address("imap")).unwrap();
    imap.login(ANN, PASSWORD).unwrap();
    wait_until("the mail arrives", PATIENCE, || imap.ok("SELECT INBOX").unwrap().exists() == Some(count as u64));
    imap.ok("FETCH 1:* BODY.PEEK[]").unwrap().text()
}

#[test]
fn the_mail_of_every_caller_waits_for_a_stopped_node_and_arrives() {
    let (host, node) = Host::start();
    assert_eq!(host.newaliases("root: ann\n"), "");
    assert_eq!(printed(&host.run("mailq", "")), "Mail queue is empty\n");
    node.stop();

    for (caller, line) in CALLERS {
        assert_silent(&host.run(line, &format!("To: root\r\nSubject: from {caller}\n\ntext")));
    }
    let session =
        "EHLO [127.0.0.1]\r\nMAIL FROM:<app>\r\nRCPT TO:<root>\r\nDATA\r\nSubject: from laravel\r\n\r\n.\r\nQUIT\r\n";
    assert!(printed(&host.run("sendmail -bs -i", session)).contains("queued as"));
    assert_eq!(host.run("sendmail -t", "Subject: nobody\n").status.code(), Some(64));
    fs::write(host.path("aliases"), "root: bob\n").unwrap();
    assert_eq!(host.run("newaliases -oA aliases", "").status.code(), Some(75));
    let mut by_dpkg = node::command();
    by_dpkg.env("DPKG_MAINTSCRIPT_PACKAGE", "logcheck");
    let output = host.run_with(by_dpkg, "newaliases -oA aliases", "");
    assert!(output.status.success() && String::from_utf8_lossy(&output.stderr).contains("was not applied"));

    let (spool, secret) = (host.path("data.spool"), host.path("secret"));
    fs::write(&secret, "Subject: secret\r\n").unwrap();
    symlink(&secret, spool.join("a".repeat(32))).unwrap();
    fs::hard_link(&secret, spool.join("b".repeat(32))).unwrap();
    let (kind, mode) = (rustix::fs::FileType::Fifo, rustix::fs::Mode::from_raw_mode(0o640));
    rustix::fs::mknodat(rustix::fs::CWD, spool.join("c".repeat(32)), kind, mode, 0).unwrap();
    let listed = host.run("mailq", "");
    assert!(listed.status.code() == Some(69) && printed(&listed).ends_with(" in 11 Requests.\n"), "{listed:?}");

    let node = Node::start(&host.path("data")).unwrap();
    let mail = inbox(&node, CALLERS.len() + 1);
    for caller in CALLERS.map(|(caller, _)| caller).into_iter().chain(["laravel"]) {
        assert!(mail.contains(&format!("Subject: from {caller}\r\n")), "{caller}: {mail}");
    }
    assert!(mail.contains("CronDaemon") && !mail.contains("secret"), "{mail}");
    wait_until("the queue is empty", PATIENCE, || printed(&host.run("mailq", "")) == "Mail queue is empty\n");

    assert_silent(&host.run("sendmail bob@example.net", "Subject: away\n"));
    wait_until("the queue shows why it waits", PATIENCE, || printed(&host.run("sendmail -bp", "")).contains(")\n"));
    assert_silent(&host.run("sendmail -q", ""));
    assert!(printed(&host.run("sendmail -bv root", "")).contains(ANN));
    assert_eq!(host.run("sendmail -bv nobody-here", "").status.code(), Some(67));
}

#[test]
#[ignore = "needs root"]
fn another_user_sends_under_its_own_uid_and_reaches_nothing_else() {
    require_root();
    let (host, node) = Host::start();
    node.stop();
    // The build directory may be closed to others. A process of its own copies, so that no fork keeps the file busy.
    let binary = host.path("mailnode");
    assert!(Command::new("install").arg(node::binary()).arg(&binary).status().unwrap().success());
    let as_user = |uid: u32, program: &std::path::Path, line: &str, input: &str| {
        let mut command = Command::new(program);
        command.uid(uid).gid(uid);
        host.run_with(command, line, input)
    };
    assert_silent(&as_user(OTHER_UID, &binary, "sendmail -f root ann", "Subject: of a user\n"));
    let mut entries = fs::read_dir(host.path("data.spool")).unwrap().map(|entry| entry.unwrap().path());
    let file = entries.find(|path| path.is_file()).unwrap();
    assert_eq!(fs::metadata(&file).map(|found| (found.uid(), found.mode() & 0o7777)).unwrap(), (OTHER_UID, 0o640));
    for (program, path) in [("ls", host.path("data.spool")), ("cat", file.clone()), ("unlink", file)] {
        let line = format!("{program} {}", path.display());
        assert!(
            !as_user(OTHER_UID + 1, &PathBuf::from("/usr/bin").join(program), &line, "").status.success(),
            "{line}"
        );
    }
    let node = Node::start(&host.path("data")).unwrap();
    assert!(inbox(&node, 1).contains(&OTHER_UID.to_string()));
    for line in ["mailq", "sendmail -q", "newaliases -oA /dev/null"] {
        assert_eq!(as_user(OTHER_UID, &binary, line, "").status.code(), Some(77), "{line}");
    }
}

#[test]
fn newaliases_follows_the_file_and_leaves_other_aliases_alone() {
    let (host, node) = Host::start();
    let json =
        |words: &[&str]| serde_json::from_slice::<Value>(&node.cli(&[words, &["--json"]].concat()).stdout).unwrap();
    let targets = |name: &str| {
        let all = json(&["alias", "list"]);
        let found = all.as_array().unwrap().iter().find(|item| item["address"] == format!("{name}@example.org"));
        found.map(|item| item["targets"][0].as_str().unwrap().to_owned())
    };
    let discards = || printed(&node.cli(&["route", "list"])).contains("void@example.org=discard");
    let forward = || json(&["account", "show", ANN])["forward"].clone();
    assert!(node.cli(&["alias", "add", "sales@example.org", ANN]).status.success());

    let file = "sales: bob@example.net\nrt: |/bin/rt\nwww: ann\nftp: ann\nvoid: /dev/null\nann: \\ann, a@example.net\n";
    assert!(host.newaliases(file).contains("no record"));
    let warnings = host.newaliases(file);
    assert!(warnings.lines().count() == 2 && warnings.contains("line 1") && warnings.contains("line 2"), "{warnings}");
    assert!(targets("www").as_deref() == Some(ANN) && discards());
    assert_eq!(forward()["keeps_copy"], true);

    assert!(node.cli(&["alias", "add", "ftp@example.org", "c@example.net", "--replace"]).status.success());
    assert_eq!(host.newaliases("void: ann\n"), "");
    let expected = [Some(ANN), None, Some("c@example.net"), Some(ANN)].map(|target| target.map(str::to_owned));
    assert_eq!(["sales", "www", "ftp", "void"].map(targets), expected);
    assert!(!discards() && forward().is_null());
    assert_eq!(host.run("newaliases -oA missing", "").status.code(), Some(66));

    assert_eq!(host.newaliases("www: ann, b@example.net\nann: ann, a@example.net\n"), "");
    assert!(node.cli(&["account", "rename", ANN, "anna@example.org"]).status.success());
    assert_eq!(host.newaliases("www: ann\n"), "");
    assert!(!printed(&node.cli(&["alias", "list"])).contains("b@example.net"));
    assert!(json(&["account", "show", "anna@example.org"])["forward"].is_null());

    fs::remove_file(host.path("data/newaliases.json")).unwrap();
    assert!(host.newaliases("www: ann\n").contains("no record"));
    assert!(host.newaliases("root: gone\n").contains("gone@example.org leads to no account"));
    assert_eq!(targets("www"), None);
}
