//! Sessions over real sockets on a real store.

use crate::servers::harness::{Node, PASSWORD, USER};
use protocols_imap::limits::pop3::IDLE_TIMEOUT;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio::time::{Instant, sleep};

/// A client that speaks lines.
struct Client(BufReader<TcpStream>);

impl Client {
    async fn connect(node: &Node) -> Client {
        let mut client = Client(BufReader::new(TcpStream::connect(node.pop3).await.unwrap()));
        assert_eq!(client.line().await, "+OK localhost POP3 ready");
        client
    }

    async fn login(node: &Node) -> Client {
        let mut client = Client::connect(node).await;
        client.ok(&format!("USER {USER}")).await;
        client.ok(&format!("PASS {PASSWORD}")).await;
        client
    }

    async fn line(&mut self) -> String {
        let mut line = Vec::new();
        self.0.read_until(b'\n', &mut line).await.unwrap();
        String::from_utf8(line).unwrap().trim_end().to_owned()
    }

    async fn command(&mut self, line: &str) -> String {
        self.0.get_mut().write_all(format!("{line}\r\n").as_bytes()).await.unwrap();
        self.line().await
    }

    async fn ok(&mut self, line: &str) -> String {
        let said = self.command(line).await;
        assert!(said.starts_with("+OK"), "{line}: {said}");
        said
    }

    /// The other lines of a response, as they are sent.
    async fn rest(&mut self) -> Vec<u8> {
        let mut text = Vec::new();
        loop {
            let start = text.len();
            assert!(self.0.read_until(b'\n', &mut text).await.unwrap() > 0, "closed within a response");
            if text[start..] == *b".\r\n" {
                text.truncate(start);
                return text;
            }
        }
    }

    /// Whether the server has nothing more to say.
    async fn is_closed(&mut self) -> bool {
        let mut rest = Vec::new();
        self.0.read_to_end(&mut rest).await.unwrap();
        rest.is_empty()
    }
}

fn message(subject: &str) -> String {
    format!("Subject: {subject}\r\n\r\n.a dot\r\ntext\r\n")
}

/// UIDs and flags as another session sees them.
async fn flags(node: &Node) -> Vec<String> {
    let mut imap = node.login().await;
    imap.ok("SELECT INBOX").await;
    let fetched = imap.ok("UID FETCH 1:* (FLAGS)").await;
    let shown = fetched.iter().filter_map(|line| line.split_once("FETCH (").map(|(_, rest)| rest.to_owned()));
    shown.collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn messages_are_fetched_deleted_by_quit_and_marked_as_seen() {
    let node = Node::start().await;
    let mut imap = node.login().await;
    for number in 1..=40 {
        imap.append("INBOX", "", &message(&number.to_string())).await;
    }
    let mut client = Client::login(&node).await;
    assert_eq!(client.ok("STAT").await, format!("+OK 40 {}", 9 * 28 + 31 * 29));
    for number in 1..=40 {
        assert_eq!(client.ok(&format!("RETR {number}")).await, format!("+OK {} octets", 27 + number.to_string().len()));
        let text = format!("Subject: {number}\r\n\r\n..a dot\r\ntext\r\n");
        assert_eq!(String::from_utf8(client.rest().await).unwrap(), text);
    }
    for number in 1..=38 {
        client.ok(&format!("DELE {number}")).await;
    }
    assert_eq!(flags(&node).await.len(), 40, "nothing is deleted before QUIT");
    client.ok("QUIT").await;
    assert!(client.is_closed().await);
    assert_eq!(flags(&node).await, ["UID 39 FLAGS (\\Seen))", "UID 40 FLAGS (\\Seen))"]);
    node.shut_down().await;
}

/// More than are read at once, with a large one and one that is gone.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn messages_that_were_read_ahead_are_those_that_are_asked_for() {
    let node = Node::start().await;
    let mut imap = node.login().await;
    let large = "text\r\n".repeat(50_000);
    for number in 1..=140 {
        let text = if number == 70 { &large } else { "" };
        imap.append("INBOX", "", &format!("Subject: {number}\r\n\r\n{text}")).await;
    }
    let mut client = Client::login(&node).await;
    imap.ok("SELECT INBOX").await;
    imap.ok("STORE 110 +FLAGS (\\Deleted)").await;
    imap.ok("EXPUNGE").await;
    for number in (1..=140).chain([139, 3, 4, 5]) {
        let said = client.command(&format!("RETR {number}")).await;
        if number == 110 {
            assert!(said.starts_with("-ERR This message was deleted"), "{said}");
            continue;
        }
        let text = String::from_utf8(client.rest().await).unwrap();
        assert!(text.starts_with(&format!("Subject: {number}\r\n")), "{number}: {}", text.lines().next().unwrap());
        assert_eq!(text.len() > large.len(), number == 70);
    }
    client.ok("QUIT").await;
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn without_quit_nothing_is_deleted() {
    let node = Node::start().await;
    let mut imap = node.login().await;
    imap.append("INBOX", "", &message("one")).await;
    imap.append("INBOX", "", &message("two")).await;
    let mut client = Client::login(&node).await;
    client.ok("RETR 1").await;
    client.rest().await;
    client.ok("DELE 1").await;
    client.ok("DELE 2").await;
    drop(client);
    // The flag comes at the end of the session.
    while flags(&node).await != ["UID 1 FLAGS (\\Seen))", "UID 2 FLAGS ())"] {
        tokio::task::yield_now().await;
    }
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_octet_of_a_large_message_comes_and_top_reads_its_beginning() {
    let node = Node::start().await;
    let mut imap = node.login().await;
    let lines: String = (0..60_000).map(|number| format!(".{number}\0\r\n")).collect();
    let text = format!("Subject: large\r\n\r\n{lines}");
    imap.append("INBOX", "", &text).await;
    let mut client = Client::login(&node).await;
    assert_eq!(client.ok("LIST 1").await, format!("+OK 1 {}", text.len()));
    client.ok("RETR 1").await;
    let sent = client.rest().await;
    assert!(sent == text.replace("\r\n.", "\r\n..").as_bytes(), "{} bytes", sent.len());
    client.ok("TOP 1 2").await;
    assert_eq!(client.rest().await, b"Subject: large\r\n\r\n..0\0\r\n..1\0\r\n");
    client.ok("QUIT").await;
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_message_that_another_session_expunged_is_gone_and_the_others_stay() {
    let node = Node::start().await;
    let mut imap = node.login().await;
    for subject in ["one", "two", "three"] {
        imap.append("INBOX", "", &message(subject)).await;
    }
    let mut client = Client::login(&node).await;
    imap.ok("SELECT INBOX").await;
    imap.ok("STORE 2 +FLAGS (\\Deleted)").await;
    imap.ok("EXPUNGE").await;
    let refused = client.command("RETR 2").await;
    assert!(refused.starts_with("-ERR This message was deleted"), "{refused}");
    client.ok("RETR 3").await;
    assert!(client.rest().await.starts_with(b"Subject: three"));
    client.ok("DELE 2").await;
    client.ok("DELE 3").await;
    client.ok("QUIT").await;
    assert_eq!(flags(&node).await.len(), 1);
    node.shut_down().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn without_a_quorum_quit_says_that_nothing_is_deleted_and_nobody_logs_in_i10() {
    let node = Node::start().await;
    node.login().await.append("INBOX", "", &message("one")).await;
    let mut client = Client::login(&node).await;
    client.ok("DELE 1").await;
    node.lose_the_others().await;
    let refused = client.command("QUIT").await;
    assert!(refused.starts_with("-ERR [SYS/TEMP]"), "{refused}");
    let mut client = Client::connect(&node).await;
    client.ok(&format!("USER {USER}")).await;
    let refused = client.command(&format!("PASS {PASSWORD}")).await;
    assert!(refused.starts_with("-ERR [SYS/TEMP]"), "{refused}");
    node.shut_down().await;
}

#[tokio::test]
async fn a_silent_client_is_cut_after_ten_minutes_and_one_that_sends_no_whole_command_too() {
    let node = Node::start().await;
    for letters in [false, true] {
        let client = Client::login(&node).await;
        let (reader, mut writer) = client.0.into_inner().into_split();
        tokio::time::pause();
        let since = Instant::now();
        let dribbling = tokio::spawn(async move {
            while !letters || writer.write_all(b"x").await.is_ok() {
                sleep(IDLE_TIMEOUT / 5).await;
            }
        });
        let mut said = Vec::new();
        // A reset is an end too: letters were on their way.
        let _ = BufReader::new(reader).read_to_end(&mut said).await;
        assert!(said.is_empty(), "RFC 1939 section 3: without a response");
        assert!(since.elapsed().as_secs() >= 600);
        dribbling.abort();
        tokio::time::resume();
    }
    node.shut_down().await;
}
