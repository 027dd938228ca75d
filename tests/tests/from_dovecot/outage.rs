//! Dovecot behind a proxy that cuts connections, or accepts none for minutes.

use super::*;
use std::time::{Duration, Instant};
use tests::fault_proxy::{Fault, FaultProxy};

const MESSAGES: usize = 20;
const DOWNLOAD: &str = "BODY.PEEK[]";

/// Imports with these faults, compares all mail, and checks that a rerun downloads nothing. Returns what the first run
/// has said.
fn import_with(faults: impl FnMut(&str) -> Fault + Send + 'static) -> String {
    let dovecot = Dovecot::start("maildir:~/Maildir", "");
    let (to, proxy) = (Destination::start(&[ANN]), FaultProxy::start(dovecot.address()));
    let text = "A line of text.\r\n".repeat(10_000);
    let mail = |at: usize| Mail { name: at.to_string(), bytes: format!("Subject: {at}\r\n\r\n{text}").into_bytes() };
    dovecot.fill("ann", &FOLDERS, &(0..MESSAGES).map(mail).collect::<Vec<_>>());
    let (server, password) = (proxy.address.to_string(), to.file("password", PASSWORD));
    let import = ["imap", ANN, &server, "--user", "ann", "--password-file", &password, "--tls", "none"];

    proxy.set(faults);
    let (report, said) = to.import(&import, 0);
    assert_eq!(report["copied"], MESSAGES, "{said}");
    assert_eq!(dovecot.assert_same("ann", &mut to.log_in(ANN)), MESSAGES);

    proxy.set(|piece| if piece.contains(DOWNLOAD) { Fault::Close } else { Fault::None });
    let (report, _) = to.import(&import, 0);
    assert_eq!(report["already_there"], MESSAGES, "{report}");
    said
}

#[test]
#[ignore = "long: .ci/full processes"]
fn connections_cut_in_a_listing_and_in_messages_lose_and_double_nothing() {
    // The last cut comes when a part of the message has gone to the node.
    let mut cuts = vec![("UID FETCH 1:*", 150), (DOWNLOAD, 500), (DOWNLOAD, 160_000)];
    let faults = move |piece: &str| match cuts.iter().position(|(command, _)| piece.contains(*command)) {
        Some(at) => Fault::CutAfter(cuts.remove(at).1),
        None => Fault::None,
    };
    let said = import_with(faults);
    assert_eq!(said.matches("reconnecting in").count(), 3, "{said}");
}

#[test]
#[ignore = "takes over five minutes"]
fn an_import_outlasts_five_minutes_of_outage() {
    let (outage, began) = (Duration::from_secs(5 * 60 + 10), Instant::now());
    let (mut downloads, mut back_at) = (0, None::<Instant>);
    let faults = move |piece: &str| {
        downloads += piece.matches(DOWNLOAD).count();
        let is_down = downloads > MESSAGES / 2 && Instant::now() < *back_at.get_or_insert(Instant::now() + outage);
        if is_down { Fault::Close } else { Fault::None }
    };
    let said = import_with(faults);
    assert!(began.elapsed() > outage, "{said}");
}
