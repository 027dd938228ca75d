//! Content filters: what they are asked, and what follows from their answers.

use crate::sessions::Node;
use crate::sink::{Script, Sink};
use crate::world::{Plan, until};
use model::queue::row::Progress;
use parking_lot::Mutex;
use std::net::SocketAddr;
use std::sync::Arc;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

/// Steps that a filter has heard: a letter and its data.
type Heard = Arc<Mutex<Vec<String>>>;

/// A filter that answers each step as `answer` says; without an answer it closes the connection.
pub async fn filter(answer: fn(u8, &str) -> Option<Vec<Vec<u8>>>) -> (SocketAddr, Heard) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let (address, heard) = (listener.local_addr().unwrap(), Heard::default());
    let log = heard.clone();
    tokio::spawn(async move {
        while let Ok((mut stream, _)) = listener.accept().await {
            while let Ok((letter, data)) = packet(&mut stream).await {
                let text = String::from_utf8_lossy(&data).replace('\0', "|");
                let answers = match letter {
                    // Every step, with an answer to each.
                    b'O' => vec![[&b"O"[..], &[0, 0, 0, 6], &[0, 0, 0, 0x21], &[0; 4]].concat()],
                    b'D' | b'A' | b'Q' => Vec::new(),
                    _ => match answer(letter, &text) {
                        Some(answers) => answers,
                        None => break,
                    },
                };
                if letter != b'O' {
                    log.lock().push(format!("{}{text}", char::from(letter)));
                }
                for answer in answers {
                    let length = u32::try_from(answer.len()).unwrap().to_be_bytes();
                    stream.write_all(&[&length, answer.as_slice()].concat()).await.unwrap();
                }
            }
        }
    });
    (address, heard)
}

async fn packet(stream: &mut TcpStream) -> std::io::Result<(u8, Vec<u8>)> {
    let length = stream.read_u32().await?;
    let letter = stream.read_u8().await?;
    let mut data = vec![0; length as usize - 1];
    stream.read_exact(&mut data).await?;
    Ok((letter, data))
}

pub fn go_on() -> Option<Vec<Vec<u8>>> {
    Some(vec![b"c".to_vec()])
}

async fn filtered(filters: &[String]) -> Node {
    let nowhere = "127.0.0.1:9".parse().unwrap();
    Node::start(Plan { filters: filters.to_vec(), ..Plan::relay(nowhere) }).await
}

/// Brings a message of this content; the reply to its end.
async fn bring(node: &Node, content: &str) -> String {
    let mut client = node.connect("smtp").await;
    client.expect("EHLO other.example", "250-").await;
    client.expect("MAIL FROM:<bob@example.net>", "250").await;
    client.expect("RCPT TO:<ann@example.org>", "250").await;
    client.expect("DATA", "354").await;
    let reply = client.say(&format!("{content}\r\n.")).await;
    client.expect("QUIT", "221").await;
    reply
}

#[tokio::test(flavor = "multi_thread")]
async fn a_filter_hears_the_whole_message_and_adds_fields_or_sends_it_to_junk() {
    let (address, heard) = filter(|letter, _| match letter {
        b'E' => {
            Some(vec![b"hX-Seen\0by\n\ttwo lines\0".to_vec(), b"m\0\0\0\x01Subject\0changed\0".to_vec(), b"c".to_vec()])
        }
        _ => go_on(),
    })
    .await;
    let (spam, _) = filter(|letter, text| match letter {
        b'B' if text.contains("pills") => Some(vec![b"s".to_vec()]),
        b'E' => Some(vec![b"i\0\0\0\0X-Spam\0Yes\0".to_vec(), b"c".to_vec()]),
        _ => go_on(),
    })
    .await;
    let node = filtered(&[address.to_string()]).await;
    assert!(bring(&node, "Subject: a\r\n b\r\n\r\nhello").await.starts_with("250"));
    until("the filter hears the end", || heard.lock().last().is_some_and(|step| step.starts_with('Q'))).await;
    let said: Vec<String> = heard.lock().iter().filter(|step| !step.starts_with('D')).cloned().collect();
    assert!(said[0].starts_with("Clocalhost|4") && said[0].ends_with("127.0.0.1|"), "{said:?}");
    let rest = [
        "Hother.example|",
        "M<bob@example.net>|",
        "R<ann@example.org>|",
        "T",
        "LSubject|a\n b|",
        "N",
        "Bhello\r\n",
        "E",
        "A",
        "Q",
    ];
    assert_eq!(said[1..], rest);
    let large = format!("Subject: large\r\n\r\n{}end", "0123456789abcdef\r\n".repeat(5_000));
    assert!(bring(&node, &large).await.starts_with("250"));
    let inbox = node.world.inbox(0);
    let top = "Return-Path: <bob@example.net>\r\nDelivered-To: ann@example.org\r\nX-Original-To: ann@example.org\r\n\
               X-Seen: by\r\n\ttwo lines\r\nReceived: from other.example";
    let ends = ["hello\r\n", "0123456789abcdef\r\nend\r\n"];
    assert_eq!(inbox.len(), 2);
    for (message, end) in inbox.iter().zip(ends) {
        assert!(message.starts_with(top) && message.ends_with(end), "{}", &message[..500]);
        assert!(message.contains("+0000\r\nSubject: changed\r\n\r\n"), "{}", &message[..500]);
    }
    assert!(inbox[1].len() > 90_000);
    node.stop().await;

    let node = filtered(&[spam.to_string()]).await;
    assert!(bring(&node, "Subject: x\r\n\r\npills").await.starts_with("250"));
    until("it is in Junk", || node.world.folder(0, "Junk").len() == 1).await;
    assert!(node.world.inbox(0).is_empty());
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_filter_refuses_recipients_and_messages_with_its_own_words_and_quarantines() {
    let (address, _) = filter(|letter, text| match letter {
        b'R' if text.contains("ben") => Some(vec![b"y451 4.7.1 Greylisted\0".to_vec()]),
        b'B' if text.contains("virus") => Some(vec![b"y550 5.7.1 Eicar found\0".to_vec()]),
        b'B' if text.contains("vanish") => Some(vec![b"d".to_vec()]),
        b'E' => Some(vec![b"qa worm\0".to_vec(), b"c".to_vec()]),
        _ => go_on(),
    })
    .await;
    let node = filtered(&[address.to_string()]).await;
    let mut client = node.connect("smtp").await;
    client.expect("EHLO other.example", "250-").await;
    for (body, reply) in [("virus", "550 5.7.1 Eicar found"), ("vanish", "250 2.0.0"), ("crawl", "250 2.0.0")] {
        client.expect("MAIL FROM:<>", "250").await;
        client.expect("RCPT TO:<ben@example.org>", "451 4.7.1 Greylisted").await;
        client.expect("RCPT TO:<ann@example.org>", "250").await;
        client.expect("DATA", "354").await;
        client.expect(&format!("Subject: x\r\n\r\n{body}\r\n."), reply).await;
        // One that is given up does not disturb the next.
        client.expect("MAIL FROM:<>", "250").await;
        client.expect("RSET", "250").await;
    }
    let inbox = node.world.inbox(0);
    assert!(inbox.is_empty(), "{inbox:?}");
    // The last one waits for an operator.
    let recipients = node.world.recipients();
    let pending = Progress::PendingFor(model::AccountId(1));
    assert_eq!(recipients["ann@example.org"], (pending, "quarantined: a worm".to_owned()));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn without_a_filter_mail_waits_or_passes_as_configured() {
    // Closes the connection at the end of a message, as one that crashes.
    let (dying, _) = filter(|letter, _| if letter == b'E' { None } else { go_on() }).await;
    let (odd, _) = filter(|_, _| Some(vec![b"?".to_vec()])).await;
    let nowhere = "127.0.0.1:9";
    for filter in [dying.to_string(), odd.to_string(), nowhere.to_owned()] {
        let node = filtered(&[format!("optional:{filter}")]).await;
        assert!(bring(&node, "Subject: x\r\n\r\nhello").await.starts_with("250"), "{filter}");
        assert_eq!(node.world.inbox(0).len(), 1);
        node.stop().await;
    }
    let node = filtered(&[dying.to_string()]).await;
    assert!(bring(&node, "Subject: x\r\n\r\nhello").await.starts_with("451 4.7.1 The content filter"));
    assert!(node.world.inbox(0).is_empty());
    node.stop().await;
    // A failure at one recipient must not let the message pass unfiltered for the next.
    let (early, _) = filter(|letter, _| if letter == b'R' { None } else { go_on() }).await;
    let node = filtered(&[early.to_string()]).await;
    let mut client = node.connect("smtp").await;
    client.expect("EHLO other.example", "250-").await;
    client.expect("MAIL FROM:<bob@example.net>", "250").await;
    client.expect("RCPT TO:<ben@example.org>", "451 4.7.1").await;
    client.expect("RCPT TO:<ann@example.org>", "451 4.7.1").await;
    node.stop().await;
    let node = filtered(&[nowhere.to_owned()]).await;
    let mut client = node.connect("smtp").await;
    client.expect("EHLO other.example", "250-").await;
    client.expect("MAIL FROM:<bob@example.net>", "451 4.7.1").await;
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_filter_that_greets_and_fails_on_every_message_is_a_finding_until_one_passes() {
    let (address, _) = filter(|_, text| if text.contains("poison") { None } else { go_on() }).await;
    let node = filtered(&[address.to_string()]).await;
    for _ in 0..mail_core::limits::health::STREAK_FAILURES_MIN {
        assert!(node.smtp.streaks.findings("one").is_empty());
        assert!(bring(&node, "Subject: x\r\n\r\npoison").await.starts_with("451"));
    }
    assert!(node.smtp.streaks.findings("one")[0].text.starts_with(&format!("the milter {address} has failed")));
    assert!(bring(&node, "Subject: x\r\n\r\nhello").await.starts_with("250"));
    assert!(node.smtp.streaks.findings("one").is_empty());
    node.stop().await;
}

/// Answers to the end of a message, and then "continue".
fn at_end(letter: u8, answers: &[&[u8]]) -> Option<Vec<Vec<u8>>> {
    let answers = answers.iter().filter(|_| letter == b'E').map(|answer| answer.to_vec());
    Some(answers.chain([b"c".to_vec()]).collect())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_new_body_and_envelope_apply_and_the_next_filter_sees_that_body() {
    let (cleaner, _) = filter(|letter, _| {
        let large = [b"b".as_slice(), &b"0123456789\n".repeat(5_000)].concat();
        let envelope: [&[u8]; 4] = [
            b"-<ANN@example.org>\0",
            b"+ben@example.org\0",
            b"2<z@far.example>\0NOTIFY=NEVER\0",
            b"e<new@example.org>\0",
        ];
        at_end(letter, &[&[&b"hX-Cleaned\0yes\0"[..], b"bclean\r", b"b\n", &large, &large], &envelope[..]].concat())
    })
    .await;
    let (scanner, heard) =
        filter(|_, text| if text.contains("virus") { Some(vec![b"r".to_vec()]) } else { go_on() }).await;
    let sink = Sink::start(Script::default()).await;
    let node =
        Node::start(Plan { filters: vec![cleaner.to_string(), scanner.to_string()], ..Plan::relay(sink.address) })
            .await;

    assert!(bring(&node, "Subject: x\r\n\r\nvirus").await.starts_with("250"));
    node.world.drained().await;
    assert!(node.world.inbox(0).is_empty());
    let (local, sent) = (node.world.inbox(1).remove(0), sink.taken.lock().pop().unwrap());
    assert!(local.starts_with("Return-Path: <new@example.org>\r\nDelivered-To: ben@example.org\r\n"));
    assert!(sent.sender.contains("new@example.org") && sent.recipients.concat().contains("z@far.example"));
    let body = format!("Subject: x\r\n\r\nclean\r\n{}", "0123456789\r\n".repeat(10_000));
    for copy in [local, sent.data] {
        assert!(copy.contains("X-Cleaned: yes\r\n") && copy.ends_with(&body), "{}", &copy[..500]);
    }
    assert!(heard.lock().iter().any(|step| step == "LX-Cleaned|yes|"));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_envelope_without_recipients_is_discarded_and_one_that_cannot_be_made_is_deferred() {
    let (emptier, _) = filter(|letter, _| at_end(letter, &[b"-<ann@example.org>\0"])).await;
    let (garbler, _) = filter(|letter, _| at_end(letter, &[b"+<no address@@>\0"])).await;
    let (guesser, _) = filter(|letter, _| at_end(letter, &[b"+<nobody@example.org>\0"])).await;
    for (address, reply, stored, bounces) in
        [(emptier, "250", 0, 0), (garbler, "451 4.3.5", 0, 0), (guesser, "250", 1, 1)]
    {
        let sink = Sink::start(Script::default()).await;
        let node = Node::start(Plan { filters: vec![address.to_string()], ..Plan::relay(sink.address) }).await;
        assert!(bring(&node, "Subject: x\r\n\r\nhello").await.starts_with(reply), "{reply}");
        until("the bounce has left", || sink.taken.lock().len() == bounces).await;
        node.world.drained().await;
        assert_eq!((node.world.inbox(0).len(), sink.taken.lock().len()), (stored, bounces));
        assert!(sink.taken.lock().iter().all(|bounce| bounce.data.contains("Status: 5.1.1")));
        node.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn half_a_body_of_an_optional_filter_is_dropped() {
    let (broken, _) = filter(|letter, _| at_end(letter, &[b"bhalf", b"?"])).await;
    let node = filtered(&[format!("optional:{broken}")]).await;
    assert!(bring(&node, "Subject: x\r\n\r\nwhole").await.starts_with("250"));
    assert!(node.world.inbox(0)[0].ends_with("\r\n\r\nwhole\r\n"));
    node.stop().await;
}
