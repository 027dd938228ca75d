//! The suggested DNS lists, served by a real rbldnsd on loopback with the codes that their operators publish.

use super::{ANN, PUBLIC, SENDER, Site, message};
use std::fs::{self, Permissions};
use std::net::{SocketAddr, UdpSocket};
use std::os::unix::fs::PermissionsExt;
use std::process::Command;
use tempfile::TempDir;
use tests::cluster::{PATIENCE, wait_until};
use tests::programs::{Server, free_address, unpacked};

const KEY: &str = "abcdefghijklmnopqrstuvwxyz";
const ZOMBIE: &str = "11.0.0.2";
const TRUSTED: &str = "11.0.0.3";

struct Rbldnsd {
    address: SocketAddr,
    folder: TempDir,
    _server: Server,
}

impl Rbldnsd {
    /// Spamhaus refuses this resolver in its public zones, and serves it with [`KEY`].
    fn start() -> Rbldnsd {
        let mut command = Command::new(unpacked("rbldnsd", "usr/sbin/rbldnsd"));
        let (address, folder) = (free_address(), tempfile::tempdir().unwrap());
        fs::set_permissions(&folder, Permissions::from_mode(0o777)).unwrap();
        if rustix::process::geteuid().is_root() {
            command.args(["-u", "nobody"]);
        }
        command.args(["-n", "-l", "+queries", "-b", &format!("{}/{}", address.ip(), address.port())]);
        command.arg("-w").arg(folder.path());

        let [zen, dbl] = ["zen", "dbl"].map(|list| format!("{KEY}.{list}.dq.spamhaus.net"));
        let datasets = [
            ("zen.spamhaus.org", "ip4trie", "0.0.0.0/0 :127.255.255.254:".to_owned()),
            ("dbl.spamhaus.org", "dnset", ":127.255.255.254:\ntest\ninvalid".to_owned()),
            (&zen, "ip4set", format!("127.0.0.2 :2:\n{ZOMBIE} :4:")),
            (&zen, "ip4set", format!("{ZOMBIE} :11:")),
            (&dbl, "dnset", ":127.0.1.2:\ntest\nspam.example\nshort.example :127.0.1.103:".to_owned()),
            ("multi.surbl.org", "dnset", "2.0.0.127 :254:\nspam.example :72:\ncracked.example :128:".to_owned()),
            ("list.dnswl.org", "ip4set", format!("127.0.0.2 :127.0.10.0:\n{TRUSTED} :127.0.5.3:")),
            ("example", "generic", "sender TXT \"v=spf1 ip4:11.0.0.0/24 -all\"".to_owned()),
            // No host has a name.
            ("in-addr.arpa", "generic", String::new()),
        ];
        for (number, (zone, kind, entries)) in datasets.iter().enumerate() {
            fs::write(folder.path().join(number.to_string()), format!("{entries}\n")).unwrap();
            command.arg(format!("{zone}:{kind}:{number}"));
        }

        let server = Server::start(command);
        wait_until("rbldnsd has loaded its zones", PATIENCE, || folder.path().join("queries").exists());
        assert!(UdpSocket::bind(address).is_err());
        Rbldnsd { address, folder, _server: server }
    }

    fn was_asked(&self, list: &str) -> bool {
        fs::read_to_string(self.folder.path().join("queries")).unwrap().contains(list)
    }
}

#[test]
#[ignore = "long: .ci/full processes"]
fn chosen_lists_give_points_and_no_other_is_asked() {
    let lists = Rbldnsd::start();
    let site = Site::start_asking(Some(lists.address), &[]);
    let mut shown = String::new();
    let mut run = |line: &str, code| {
        let output = site.node.cli(&line.split(' ').collect::<Vec<_>>());
        let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert!(code < 0 || output.status.code() == Some(code), "{line}: {text}");
        shown += &text;
        text
    };
    let mut number = 0;
    // What the lists add to the two points of a host without a name.
    let mut listings = |source: &str, fields: &str, text: &str| {
        number += 1;
        let subject = format!("case{number:02}");
        site.send(source, SENDER, &[ANN], &format!("{fields}{}", message(SENDER, &subject, text)));
        let filed = site.filed(ANN, &subject);
        assert!(!filed.text.contains(KEY));
        let field = filed.field();
        let reasons = field
            .split_once(';')
            .unwrap()
            .1
            .split(' ')
            .filter(|reason| reason.contains(".org=") || reason.contains(".net="));
        format!("{}: {}", filed.folder, Vec::from_iter(reasons).join(" "))
    };
    let any_code = -1;

    assert_eq!(listings(ZOMBIE, "", "https://spam.example/"), "INBOX: ");
    assert!(run("doctor", any_code).contains("skipped  dns-lists"));
    assert!(run("spam dns-lists show", 0).contains("free below 1,000 users"));
    assert!(run("spam dns-lists test", 0).contains("no DNS list is in use"));
    assert!(["spamhaus", "surbl", "dnswl"].iter().all(|list| !lists.was_asked(list)));

    let refused = run("spam dns-lists on zen dbl", 0);
    assert_eq!(refused.matches("spamhaus.org is ignored: it refuses queries").count(), 2, "{refused}");
    run("spam dns-lists test", 1);
    assert_eq!(listings(ZOMBIE, "", "https://spam.example/"), "INBOX: ");
    assert!(lists.was_asked("spamhaus") && !lists.was_asked("surbl") && !lists.was_asked("dnswl"));

    run(&format!("spam dns-lists on --spamhaus-key {KEY}"), 2);
    run(&format!("spam dns-lists on --spamhaus-key {}", site.file("key", format!("{KEY}\n"))), 0);
    assert!(!lists.was_asked("surbl"), "a new key has switched further lists on");
    run("spam dns-lists on", 0);
    assert_eq!(run("spam dns-lists test", 0).matches(" answers\n").count(), 4);
    assert!(!run("doctor", any_code).contains("dns-lists"));

    let of_spam = "Junk: uribl:dbl.dq.spamhaus.net=4 uribl:multi.surbl.org=3";
    assert_eq!(listings(ZOMBIE, "", "Hello"), "Junk: zen.dq.spamhaus.net=4");
    assert_eq!(listings(PUBLIC, "", "https://www.spam.example/"), of_spam);
    assert_eq!(listings(PUBLIC, "Reply-To: boss@spam.example\r\n", "Hello"), of_spam);
    assert_eq!(listings(PUBLIC, "", "https://short.example/"), "INBOX: ");
    assert_eq!(listings(TRUSTED, "", "https://cracked.example/"), "INBOX: list.dnswl.org=-2 uribl:multi.surbl.org=2");

    run("settings set reject-score 9", 0);
    assert!(run("spam dns-lists show", 0).contains("reject-score is 9"));
    for line in
        ["settings list", "settings history", "settings export", "audit", "status", "spam dns-lists show --json"]
    {
        run(line, any_code);
    }

    run("spam dns-lists off", 0);
    assert_eq!(listings(ZOMBIE, "", "https://spam.example/"), "INBOX: ");
    assert!(shown.contains("--spamhaus-key (secret)"), "{shown}");
    assert!(!(shown + &site.node.log()).contains(KEY));
}
