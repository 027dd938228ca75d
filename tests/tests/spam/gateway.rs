//! Unsigned good mail that comes through a backup MX.

use super::{ANN, BOB, PUBLIC, SENDER, Site, message};
use tests::cluster::{PATIENCE, wait_until};

const BACKUP: &str = "11.0.0.7";

#[test]
fn relayed_good_mail_is_no_spam_and_a_listed_gateway_keeps_it_authenticated() {
    let site = Site::start(&[]);
    site.dns.host("backup.example", BACKUP.parse().unwrap());
    site.dns.reverse(BACKUP.parse().unwrap(), "backup.example");
    site.run(&["spam", "allow", SENDER]);
    // With two recipients, delivery judges the stored copy.
    let relay = |subject: &str| {
        let top = format!("Received: from mx.sender.example ([{PUBLIC}])\r\n\tby backup.example with ESMTP; date\r\n");
        site.send(BACKUP, SENDER, &[ANN, BOB], &(top + &message(SENDER, subject, "At noon?")));
        site.filed(BOB, subject)
    };
    let filed = relay("unlisted");
    assert_eq!(filed.field(), "no, 2 of 5; spf-fail=2 dmarc-fail=0 unauthenticated=0 allow-skipped=0");
    assert_eq!(filed.folder, "INBOX");

    site.run(&["settings", "set", "gateway-network", BACKUP]);
    assert_eq!(relay("gateway").field(), "no, -100 of 5; allowed=-100");
    wait_until("the trace names the host", PATIENCE, || {
        let trace = site.node.cli(&["trace", SENDER]).stdout;
        String::from_utf8_lossy(&trace).contains(&format!("the host before the gateway is {PUBLIC}"))
    });

    // A stranger cannot post in a member's name.
    let team = "team@example.org";
    site.run(&["alias", "add", team, BOB, SENDER]);
    site.run(&["alias", "senders", team, "members"]);
    for hop in ["[11.0.0.9]".to_owned(), format!("[{PUBLIC}] [11.0.0.9]"), format!("[{PUBLIC}]")] {
        let top = format!("Received: from mx.sender.example ({hop}) by backup.example with ESMTP; date\r\n");
        site.send(BACKUP, SENDER, &[team], &(top + &message(SENDER, "post", &hop)));
    }
    assert!(!site.filed(BOB, "post").text.contains("11.0.0.9"));
    let queue = site.run(&["queue", "list", "--json"]);
    assert!(queue.contains("senders that fail SPF") && queue.contains("cannot be checked"), "{queue}");
}
