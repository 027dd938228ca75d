//! Conversations with the POP3 machine in `tests/pop3/*.txt` (see `transcript/mod.rs`).
//!
//! Accounts: `ann` with the password `secret`, `disabled` and `factor`, which may not log in so, and `busy`, whose maildrop cannot be
//! opened. Directives: `! long N` sends a line of so many bytes, `! message UID TEXT` puts a message into the maildrop before the login, `! expunge UID` removes it from the
//! store, `! alone` takes the store's quorum away, `! tls` and `! stranger` begin another session on TLS or from afar, `! shutdown`,
//! `! timeout` and `! eof` are events. What the driver does stands in brackets.

use crate::transcript::{Conversation, check_folder, unescape};
use proptest::prelude::*;
use protocols_base::sasl::exchange::{Answer, Question};
use protocols_base::sasl::{Denial, Material, Password, PasswordVerdict, ScramKeys, ScramVerdict};
use protocols_imap::pop3::{Config, Event, Maildrop, Message, Refusal, Retrieval, Session};
use std::collections::BTreeMap;
use std::sync::Arc;

/// A session and a store of messages.
struct Driver {
    session: Session,
    store: BTreeMap<u32, Vec<u8>>,
    alone: bool,
    written: Vec<u8>,
    answers: Vec<String>,
    tls_begins: bool,
}

fn config() -> Config {
    Config {
        hostname: "mail.example.org".into(),
        tls: false,
        starttls: true,
        insecure_login: true,
        scram: true,
        channel_binding: None,
    }
}

impl Driver {
    fn new() -> Driver {
        let (session, store) = (Session::new(config()), BTreeMap::new());
        let mut driver =
            Driver { session, store, alone: false, written: Vec::new(), answers: Vec::new(), tls_begins: false };
        driver.pump();
        driver
    }

    fn pump(&mut self) {
        while let Some(event) = self.session.poll() {
            self.handle(event);
        }
    }

    /// Adds what the machine wrote to the answers.
    fn collect(&mut self) {
        let text = String::from_utf8_lossy(&self.written).replace("\r\n", "\r").replace('\n', "\\l");
        self.answers.extend(text.split_terminator('\r').map(str::to_owned));
        self.written.clear();
    }

    fn did(&mut self, what: String) {
        self.collect();
        self.answers.push(format!("[{what}]"));
    }

    fn handle(&mut self, event: Event) {
        match event {
            Event::Write(bytes) => {
                assert!(!bytes.is_empty() && bytes.len() < 64 * 1024, "{} bytes at once", bytes.len());
                self.written.extend(bytes);
            }
            Event::StartTls => self.tls_begins = true,
            Event::Login(question) => {
                let answer = self.login(question);
                self.session.answer_login(answer);
            }
            Event::OpenMaildrop { username } => self.session.open_maildrop(match username.as_str() {
                "busy" => Err(Refusal::Unavailable),
                _ => Ok(self.maildrop()),
            }),
            Event::Retrieve(retrieval) => self.retrieve(retrieval),
            Event::Update { deleted, retrieved } => {
                self.did(format!("delete {:?}, seen {:?}", deleted.ranges(), retrieved.ranges()));
                self.session.answer_update(if self.alone { Err(Refusal::Unavailable) } else { Ok(()) });
            }
            Event::Close(reason) => self.did(format!("close {reason:?}")),
        }
    }

    fn login(&mut self, question: Question) -> Answer {
        let denial = |username: &str| match username {
            "disabled" => Some(Denial::Disabled),
            "factor" => Some(Denial::AppPassword),
            _ => None,
        };
        let is_known = |username: &str| ["ann", "busy", "disabled", "factor"].contains(&username);
        match question {
            Question::Material => Answer::Material(Material::new(&[7; 18], [1; 32])),
            Question::Password { username, password, .. } => {
                let correct = password == Password::new("secret".into()) && is_known(&username);
                Answer::Password(match denial(&username) {
                    Some(denial) if correct => PasswordVerdict::Denied(denial),
                    _ if correct => PasswordVerdict::Correct,
                    _ => PasswordVerdict::Wrong,
                })
            }
            Question::Scram { username } => {
                let keys = ScramKeys::derive(&Password::new("secret".into()), &[3; 16], 4096).unwrap();
                Answer::Scram(match denial(&username) {
                    Some(denial) => ScramVerdict::Denied(keys, denial),
                    None if is_known(&username) => ScramVerdict::Keys(keys),
                    None => ScramVerdict::Unknown,
                })
            }
            Question::Failure { username, failure, .. } => {
                self.did(format!("login failed: {} {failure}", username.unwrap_or_default()));
                Answer::Noted
            }
            Question::Denied => Answer::Noted,
        }
    }

    fn maildrop(&self) -> Maildrop {
        let messages = self.store.iter().map(|(uid, text)| Message { uid: *uid, size_bytes: text.len() as u32 });
        Maildrop::new(0x5eed, Arc::new(messages.collect()))
    }

    fn retrieve(&mut self, retrieval: Retrieval) {
        match self.store.get(&retrieval.uid).cloned() {
            _ if self.alone => self.session.refuse_message(Refusal::Unavailable),
            None => self.session.refuse_message(Refusal::Gone),
            Some(text) => {
                for piece in text.chunks(10_000) {
                    let is_more_wanted = self.session.send_message(piece);
                    while let Some(event) = self.session.poll() {
                        let Event::Write(bytes) = event else { panic!("{event:?} within a message") };
                        self.written.extend(bytes);
                    }
                    if !is_more_wanted {
                        break;
                    }
                }
                self.session.end_message();
            }
        }
    }
}

impl Conversation for Driver {
    fn feed(&mut self, mut bytes: &[u8]) {
        while !bytes.is_empty() {
            let taken = self.session.handle_input(bytes);
            assert!(taken > 0 || !self.session.wants_input());
            bytes = &bytes[taken..];
            self.pump();
        }
    }

    fn direct(&mut self, word: &str, rest: &str) {
        match word {
            "message" => {
                let (uid, text) = rest.split_once(' ').expect("UID and text");
                self.store.insert(uid.parse().expect("a UID"), unescape(text));
            }
            "messages" => {
                let messages = (1..=rest.parse().expect("a number")).map(|uid| (uid, vec![b'x'; uid as usize % 100]));
                self.store.extend(messages);
            }
            "expunge" => drop(self.store.remove(&rest.parse().expect("a UID"))),
            "long" => self.feed(&[vec![b'a'; rest.parse().expect("a number")], b"\r\n".to_vec()].concat()),
            "alone" => self.alone = true,
            "tls" => self.session = Session::new(Config { tls: true, ..config() }),
            "stranger" => self.session = Session::new(Config { insecure_login: false, ..config() }),
            "shutdown" => self.session.shutdown(),
            "timeout" => self.session.timeout(),
            "eof" => self.session.handle_end_of_input(),
            _ => panic!("unknown directive {word}"),
        }
        self.pump();
    }

    fn take_answers(&mut self) -> Vec<String> {
        if std::mem::take(&mut self.tls_begins) {
            self.did("TLS begins".into());
            self.session.tls_started(None);
            self.pump();
        }
        self.collect();
        std::mem::take(&mut self.answers)
    }
}

#[test]
fn every_transcript_holds() {
    check_folder("pop3", Driver::new);
}

#[test]
fn a_hundred_thousand_messages_are_listed_in_bounded_pieces() {
    let mut driver = Driver::new();
    driver.direct("messages", "100000");
    driver.feed(b"USER ann\r\nPASS secret\r\nUIDL\r\nLIST\r\nSTAT\r\n");
    let answers = driver.take_answers();
    assert_eq!(answers.len(), 200_000 + 8);
    assert_eq!(answers[3 + 100_000], "100000 000186a000005eed");
    assert_eq!(answers.last().unwrap(), "+OK 100000 4950000");
}

#[test]
fn messages_that_were_sent_are_known_when_the_client_goes_without_quit() {
    let mut driver = Driver::new();
    driver.direct("messages", "5");
    driver.feed(b"USER ann\r\nPASS secret\r\nRETR 2\r\nTOP 3 0\r\nRETR 4\r\nDELE 4\r\n");
    driver.direct("eof", "");
    assert_eq!(driver.session.retrieved().iter().collect::<Vec<_>>(), [2, 4]);
    assert!(!driver.take_answers().iter().any(|answer| answer.starts_with("[delete")));
}

proptest! {
    #[test]
    fn whatever_a_client_sends_the_session_waits_for_more_or_is_over(
        words in prop::collection::vec(prop::sample::select(vec![
            "USER ann\r\n", "PASS secret\r\n", "RETR ", "TOP ", "LIST", "UIDL", "DELE 1\r\n", "AUTH PLAIN", "AUTH LOGIN\r\n", "RSET\r\n",
            "STLS\r\n", "QUIT", "1", "2", " ", "\r\n", "\n", "\r", "=", "\u{e9}", "*",
        ]), 0..60),
        size in 1..50_usize,
    ) {
        let mut driver = Driver::new();
        driver.direct("messages", "2");
        words.concat().as_bytes().chunks(size).for_each(|piece| driver.feed(piece));
        let answers = driver.take_answers();
        let is_over = answers.iter().any(|answer| answer.starts_with("[close"));
        prop_assert!(is_over != driver.session.wants_input(), "{answers:?}");
    }
}
