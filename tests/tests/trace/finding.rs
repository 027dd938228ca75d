//! Mail is found by what operators have at hand.

use super::{ANN, PRIVATE, PUBLIC, SENDER, Site, lines_with, traced};
use std::fs;

#[test]
fn mail_is_found_by_its_headers_and_by_pasted_host_names() {
    let site = Site::start(&[]);
    let mut smtp = site.session("smtp", PUBLIC);
    for (domain, code, outcome) in [("shop.example", 250, "accepted"), ("strict.example", 550, "refused at DATA")] {
        let (from, id) = (format!("news@{domain}"), format!("<Ab+{code}@[10.0.0.1]>"));
        let message = format!("From: \"News, daily\"\r\n <{from}>\r\nMessage-Id:\r\n {id} (added)\r\n\r\ntext");
        smtp.deliver(SENDER, &[ANN], message.as_bytes()).unwrap().expect(code).unwrap();
        for about in [from.as_str(), &id, "mx.sender.example.", &format!("[{PUBLIC}]")] {
            traced(&site.node, about, &[outcome, SENDER, &from, &id]);
        }
    }
    smtp.command(&format!("MAIL FROM:<{SENDER}>")).unwrap();
    smtp.command("RCPT TO:<nobody@example.org>").unwrap();
    let trace = traced(&site.node, "nobody@example.org", &["refused at RCPT"]);
    assert_eq!(lines_with(&trace, &["news@"]), 0, "the previous message's headers");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn tracing_goes_on_after_its_folder_is_deleted() {
    let site = Site::start(&[]);
    assert!(site.send(PRIVATE, SENDER, ANN, "before"));
    traced(&site.node, ANN, &["message accepted"]);
    fs::remove_dir_all(site.data.path().join("trace")).unwrap();
    traced(&site.node, ANN, &["no matching events"]);
    assert!(site.send(PRIVATE, SENDER, ANN, "after"));
    traced(&site.node, ANN, &["message accepted"]);
}
