//! POP3 by curl, Python's poplib, fetchmail and mpop: each fetches what was sent, some leave it on the server.

use super::world::{PASSWORD, USER, World, listing};
use clients::smtp::Smtp;
use tests::cluster::{PATIENCE, wait_until};

fn message(subject: &str) -> String {
    format!("From: <{USER}>\r\nTo: <{USER}>\r\nSubject: {subject}\r\n\r\n.a dot\r\n.\r\nand text of {subject}\r\n")
}

/// Puts messages into the inbox.
fn fill(world: &World, subjects: &[&str]) {
    let mut imap = world.imap();
    for subject in subjects {
        imap.append("INBOX", "", message(subject).as_bytes()).unwrap();
    }
}

/// With a lock file of its own: root's default is one for the whole machine.
fn fetchmail(world: &World) -> tests::programs::Program {
    world.program("fetchmail").args(["--pidfile"]).args([world.home().join("fetchmail.pid")])
}

#[test]
#[ignore = "long: .ci/full processes"]
fn curl_lists_and_fetches_by_pop3() {
    let world = World::start(&["curl"]);
    fill(&world, &["one", "two"]);
    let (certificate, login) = (world.certificate(), format!("{USER}:{PASSWORD}"));
    let curl = |scheme: &str, path: &str, more: &[&str]| {
        let url = format!("{scheme}://localhost:{}{path}", world.port(scheme));
        let options = ["-sS", "--ssl-reqd", "--max-time", "90", "--cacert", certificate.to_str().unwrap()];
        world.program("curl").args(options).args(["--user", &login, &url]).args(more.iter().copied()).run().ok()
    };
    let size = message("one").len();
    for scheme in ["pop3", "pop3s"] {
        assert_eq!(curl(scheme, "/", &[]), format!("1 {size}\r\n2 {size}\r\n"));
        assert_eq!(curl(scheme, "/2", &[]), message("two"));
    }
    let ids = curl("pop3s", "/", &["-X", "UIDL"]);
    assert!(ids.starts_with("1 00000001") && ids.lines().count() == 2, "{ids}");
    curl("pop3s", "/1", &["-X", "DELE", "--head"]);
    assert_eq!(listing(&world.finish(), "INBOX"), ["two S"]);
}

#[test]
#[ignore = "needs python3"]
fn poplib_speaks_all_of_pop3() {
    let world = World::start(&[]);
    fill(&world, &["one", "two", "three"]);
    let said = world.python("pop3.py").run().ok();
    assert!(said.ends_with("done\n"), "{said}");
    assert_eq!(listing(&world.finish(), "INBOX"), ["three ", "two S"]);
}

#[test]
#[ignore = "needs fetchmail and python3"]
fn fetchmail_takes_new_messages_only_and_deletes_when_it_is_asked_to() {
    let world = World::start(&["fetchmail"]);
    fill(&world, &["one", "two"]);
    let (port, certificate) = (world.port("pop3s"), world.certificate());
    let configuration = format!(
        "poll localhost protocol pop3 service {port} uidl user \"{USER}\" password \"{PASSWORD}\"\n\
         ssl sslcertck sslcertfile \"{}\" mda \"cat >> fetched\"\n",
        certificate.display()
    );
    let file = world.write("fetchmailrc", configuration);
    // fetchmail refuses a file with a password that others can read.
    world.program("chmod").args(["600", file.to_str().unwrap()]).run().ok();
    let fetch = |more: &str| fetchmail(&world).args(["-v", "-f", "fetchmailrc", more]).run();
    fetch("--keep").ok();
    fill(&world, &["three"]);
    fetch("--keep").ok();
    let fetched = || std::fs::read_to_string(world.home().join("fetched")).unwrap();
    for subject in ["one", "two", "three"] {
        assert_eq!(fetched().matches(&format!("Subject: {subject}\n")).count(), 1, "{}", fetched());
    }
    assert!(fetched().contains("\n.a dot\n.\nand text of one\n"), "{}", fetched());
    assert_eq!(
        listing(&world.by_imap(), "INBOX"),
        ["one ", "three ", "two "],
        "it fetches by TOP what it leaves there"
    );
    fetch("--fetchall").ok();
    assert!(listing(&world.finish(), "INBOX").is_empty());
}

#[test]
#[ignore = "long: .ci/full processes"]
fn fetchmail_sorts_a_shared_mailbox_by_delivered_to() {
    let world = World::start(&["fetchmail"]);
    world.add_account("ben@example.org");
    let mut smtp = Smtp::connect(world.address("smtp")).unwrap();
    smtp.command("EHLO mx.sender.example").unwrap().expect(250).unwrap();
    for (name, others) in [("sales", &[][..]), ("support", &["ben@example.org"])] {
        let alias = format!("{name}@example.org");
        world.cli(&["alias", "add", &alias, USER]);
        let blind =
            format!("From: <bob@sender.example>\r\nTo: undisclosed-recipients:;\r\nSubject: for {name}\r\n\r\ntext");
        smtp.deliver("bob@sender.example", &[&[alias.as_str()], others].concat(), blind.as_bytes())
            .unwrap()
            .expect(250)
            .unwrap();
    }
    wait_until("both are delivered", PATIENCE, || world.ask(&["STATUS INBOX (MESSAGES)"]).contains("MESSAGES 2"));
    let configuration = format!(
        "poll localhost protocol pop3 service {} no dns aka example.org envelope Delivered-To user \"{USER}\" password \"{PASSWORD}\"\n\
         is sales support here ssl sslcertck sslcertfile \"{}\" mda \"cat >> %T\"\n",
        world.port("pop3s"),
        world.certificate().display()
    );
    let file = world.write("fetchmailrc", configuration);
    world.program("chmod").args(["600", file.to_str().unwrap()]).run().ok();
    fetchmail(&world).args(["-f", "fetchmailrc"]).run().ok();
    for name in ["sales", "support"] {
        let fetched = std::fs::read_to_string(world.home().join(name)).unwrap();
        assert!(
            fetched.contains(&format!("Subject: for {name}\n")) && fetched.matches("Subject:").count() == 1,
            "{fetched}"
        );
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn mpop_fetches_by_pipelining() {
    let world = World::start(&["mpop"]);
    fill(&world, &["one", "two", "three"]);
    let (port, certificate) = (world.port("pop3"), world.certificate());
    let configuration = format!(
        "defaults\ntls on\ntls_starttls on\ntls_trust_file {}\n\naccount node\nhost localhost\nport {port}\nuser {USER}\n\
         password \"{PASSWORD}\"\npipelining on\nkeep off\ndelivery mbox {}\n\naccount default : node\n",
        certificate.display(),
        world.home().join("inbox.mbox").display()
    );
    let file = world.write("mpoprc", configuration);
    world.program("chmod").args(["600", file.to_str().unwrap()]).run().ok();
    world.program("mpop").args(["--file=mpoprc", "--debug"]).run().ok();
    let fetched = std::fs::read_to_string(world.home().join("inbox.mbox")).unwrap();
    for subject in ["one", "two", "three"] {
        assert!(fetched.contains(&format!("Subject: {subject}\n")), "{fetched}");
    }
    assert!(listing(&world.finish(), "INBOX").is_empty());
}
