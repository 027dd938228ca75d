//! Content for hosts that do not take it as it is: 8-bit content without 8BITMIME, and SMTPUTF8 that was named for nothing.

use crate::sink::{Script, Sink};
use crate::world::{Plan, World};
use protocols_smtp::{Body, Mail};

const BOB: &str = "bob@example.net";

fn eight_bit() -> Mail {
    Mail { body: Body::EightBit, ..Mail::default() }
}

/// What a host with these offers got, and the reports that the sender got.
async fn sent(offers: Vec<&'static str>, mail: Mail, content: &str) -> (Vec<(String, String)>, Vec<String>) {
    let sink = Sink::start(Script { offers, ..Script::default() }).await;
    let world = World::start(Plan::relay(sink.address)).await;
    world.send_mail(mail, &[BOB], content.as_bytes()).await;
    world.drained().await;
    let taken = sink.taken.lock().iter().map(|taken| (taken.sender.clone(), taken.data.clone())).collect();
    let inbox = world.inbox(0);
    world.stop().await;
    (taken, inbox)
}

#[tokio::test(flavor = "multi_thread")]
async fn eight_bit_content_is_converted_for_a_host_that_does_not_take_it() {
    let content = "Subject: s\r\nMIME-Version: 1.0\r\nContent-Type: text/plain; charset=utf-8\r\n\
                   Content-Transfer-Encoding: 8bit\r\n\r\ngrüße\r\n.x\r\n";
    let (taken, _) = sent(vec!["8BITMIME"], eight_bit(), content).await;
    assert_eq!(taken, [("MAIL FROM:<ann@example.org> BODY=8BITMIME".to_owned(), content.to_owned())]);
    let (taken, _) = sent(vec!["SIZE"], eight_bit(), content).await;
    let converted = "Subject: s\r\nMIME-Version: 1.0\r\nContent-Type: text/plain; charset=utf-8\r\n\
                     Content-Transfer-Encoding: quoted-printable\r\n\r\ngr=C3=BC=C3=9Fe\r\n.x\r\n";
    let sender = format!("MAIL FROM:<ann@example.org> SIZE={}", converted.len());
    assert_eq!(taken, [(sender, converted.to_owned())]);
    // Large, in many pieces, and not named by the client.
    let large = format!("Subject: s\r\n\r\n{}", "é und weiter\r\n".repeat(40_000));
    let (taken, _) = sent(vec![], Mail::default(), &large).await;
    assert!(taken[0].1.is_ascii());
    assert_eq!(taken[0].1.matches("=C3=A9 und weiter\r\n").count(), 40_000);
}

#[tokio::test(flavor = "multi_thread")]
async fn signed_content_that_must_not_be_converted_is_returned() {
    let signed = |text: &str| {
        format!(
            "Content-Type: multipart/signed; boundary=b; protocol=\"x/y\"\r\n\r\n--b\r\n\r\n{text}\r\n--b\r\n\
             Content-Type: x/y\r\n\r\nsignature\r\n--b--\r\n"
        )
    };
    let (taken, inbox) = sent(vec![], eight_bit(), &signed("é")).await;
    assert!(taken.is_empty());
    assert!(inbox[0].contains("Status: 5.6.3\r\n") && !inbox[0].contains("Remote-MTA"), "{}", inbox[0]);
    let (taken, inbox) = sent(vec![], eight_bit(), &signed("e")).await;
    assert_eq!((taken[0].1.as_str(), inbox.len()), (signed("e").as_str(), 0));
    assert_eq!(sent(vec!["8BITMIME"], eight_bit(), &signed("é")).await.0.len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn smtputf8_that_was_named_for_nothing_is_left_out() {
    let named = || Mail { smtputf8: true, ..eight_bit() };
    let (taken, inbox) = sent(vec!["8BITMIME"], named(), "Subject: s\r\n\r\né\r\n").await;
    assert_eq!((taken[0].0.as_str(), inbox.len()), ("MAIL FROM:<ann@example.org> BODY=8BITMIME", 0));
    let (taken, inbox) = sent(vec!["8BITMIME"], named(), "Subject: é\r\n\r\nx\r\n").await;
    assert_eq!((taken[0].0.as_str(), inbox.len()), ("MAIL FROM:<ann@example.org> BODY=8BITMIME", 0));
    let (taken, _) = sent(vec!["8BITMIME", "SMTPUTF8"], named(), "Subject: é\r\n\r\nx\r\n").await;
    assert!(taken[0].0.ends_with(" SMTPUTF8"), "{}", taken[0].0);
}

#[tokio::test(flavor = "multi_thread")]
async fn no_host_gets_a_line_over_998_octets() {
    // In one piece, and in many.
    for count in [500, 100_000] {
        let content = format!("Subject:{}\r\n\r\n{}\r\n", " word".repeat(400), "é word".repeat(count));
        for offers in [vec!["SIZE", "8BITMIME"], vec!["SIZE"]] {
            let (taken, _) = sent(offers, eight_bit(), &content).await;
            let (sender, data) = &taken[0];
            assert!(data.lines().all(|line| line.len() <= 998) && sender.contains(&format!("SIZE={}", data.len())));
            assert_eq!(data.replace("=\r\n", "").matches("=C3=A9 word").count(), count);
        }
    }
}
