//! Conversations with the ManageSieve machine in `tests/managesieve/*.txt` (see `transcript/mod.rs`).
//!
//! The account `ann` has the password `secret`. The compiler takes every script but those with the word `error`, and warns of the word
//! `odd`; an account has three scripts at most. Directives: `! stranger` and `! tls` begin another session from afar or on TLS, `! alone`
//! takes the store's quorum away, `! script NAME SIZE` puts a script of so many bytes, `! shutdown` and `! timeout` are events. What the
//! driver does stands in brackets.

use crate::transcript::{Conversation, check_folder};
use bytes::BytesMut;
use proptest::prelude::*;
use protocols_base::sasl::exchange::{Answer, Question};
use protocols_base::sasl::{Material, Password, PasswordVerdict, ScramKeys, ScramVerdict};
use protocols_imap::managesieve::{Config, Event, Refusal, Script, ScriptError, Scripts, Session, carry_out};
use std::collections::BTreeMap;
use std::pin::pin;
use std::sync::Mutex;
use std::task::{Context, Poll, Waker};

/// Scripts in memory.
#[derive(Default)]
struct Memory {
    scripts: Mutex<BTreeMap<String, Vec<u8>>>,
    active: Mutex<Option<String>>,
    alone: bool,
}

impl Memory {
    fn known(&self, name: &str) -> Result<(), ScriptError> {
        self.scripts.lock().unwrap().get(name).map(drop).ok_or(ScriptError::NonExistent)
    }

    fn is_active(&self, name: &str) -> bool {
        self.active.lock().unwrap().as_deref() == Some(name)
    }
}

impl Scripts for Memory {
    async fn list(&self) -> Result<Vec<Script>, ScriptError> {
        if self.alone {
            return Err(ScriptError::Unavailable);
        }
        let scripts = self.scripts.lock().unwrap();
        Ok(scripts.keys().map(|name| Script { name: name.clone(), is_active: self.is_active(name) }).collect())
    }

    async fn get(&self, name: &str) -> Result<Vec<u8>, ScriptError> {
        self.scripts.lock().unwrap().get(name).cloned().ok_or(ScriptError::NonExistent)
    }

    async fn has_space(&self, name: &str, _: u64) -> Result<(), ScriptError> {
        let scripts = self.scripts.lock().unwrap();
        if scripts.len() < 3 || scripts.contains_key(name) { Ok(()) } else { Err(ScriptError::TooMany) }
    }

    async fn put(&self, name: &str, text: Vec<u8>) -> Result<(), ScriptError> {
        self.has_space(name, 0).await?;
        self.scripts.lock().unwrap().insert(name.into(), text);
        if self.alone { Err(ScriptError::Unknown) } else { Ok(()) }
    }

    async fn activate(&self, name: Option<&str>) -> Result<(), ScriptError> {
        name.map_or(Ok(()), |name| self.known(name))?;
        *self.active.lock().unwrap() = name.map(str::to_owned);
        Ok(())
    }

    async fn rename(&self, from: &str, to: &str) -> Result<(), ScriptError> {
        self.known(from)?;
        if self.known(to).is_ok() {
            return Err(ScriptError::AlreadyExists);
        }
        let mut scripts = self.scripts.lock().unwrap();
        let text = scripts.remove(from).unwrap();
        scripts.insert(to.into(), text);
        if self.is_active(from) {
            *self.active.lock().unwrap() = Some(to.into());
        }
        Ok(())
    }

    async fn delete(&self, name: &str) -> Result<(), ScriptError> {
        self.known(name)?;
        if self.is_active(name) {
            return Err(ScriptError::Active);
        }
        self.scripts.lock().unwrap().remove(name);
        Ok(())
    }

    async fn check(&self, text: &[u8]) -> Result<String, ScriptError> {
        let text = String::from_utf8_lossy(text);
        if text.contains("error") {
            return Err(ScriptError::Invalid("line 1: error\r\nline 2: unknown command".into()));
        }
        Ok(if text.contains("odd") { "line 1: this is odd".into() } else { String::new() })
    }
}

struct Driver {
    session: Session,
    scripts: Memory,
    input: BytesMut,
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
        extensions: "fileinto vacation".into(),
        redirects_max: 4,
    }
}

impl Driver {
    fn new() -> Driver {
        let (session, scripts, input) = (Session::new(config()), Memory::default(), BytesMut::new());
        Driver { session, scripts, input, written: Vec::new(), answers: Vec::new(), tls_begins: false }
    }

    fn pump(&mut self) {
        loop {
            while let Some(event) = self.session.poll() {
                self.handle(event);
            }
            if !self.session.handle_input(&mut self.input) {
                return;
            }
        }
    }

    fn collect(&mut self) {
        let text = String::from_utf8_lossy(&self.written).into_owned();
        self.answers.extend(text.split_terminator("\r\n").map(str::to_owned));
        self.written.clear();
    }

    fn did(&mut self, what: String) {
        self.collect();
        self.answers.push(format!("[{what}]"));
    }

    fn handle(&mut self, event: Event) {
        match event {
            Event::Write(bytes) => self.written.extend(bytes),
            Event::StartTls => self.tls_begins = true,
            Event::Login(question) => {
                let answer = self.login(question);
                self.session.answer_login(answer);
            }
            Event::OpenAccount { username } => {
                self.session.open_account(if username == "ann" { Ok(()) } else { Err(Refusal::Unavailable) });
            }
            Event::Call(request) => {
                let mut done = pin!(carry_out(&self.scripts, request));
                let Poll::Ready(reply) = done.as_mut().poll(&mut Context::from_waker(Waker::noop())) else {
                    panic!("memory does not wait");
                };
                self.session.reply(reply);
            }
            Event::LeaveAccount => self.did("leave the account".into()),
            Event::Close(reason) => self.did(format!("close {reason:?}")),
        }
    }

    fn login(&mut self, question: Question) -> Answer {
        let secret = Password::new("secret".into());
        match question {
            Question::Material => Answer::Material(Material::new(&[7; 18], [1; 32])),
            Question::Password { password, .. } if password == secret => Answer::Password(PasswordVerdict::Correct),
            Question::Password { .. } => Answer::Password(PasswordVerdict::Wrong),
            Question::Scram { .. } => {
                Answer::Scram(ScramVerdict::Keys(ScramKeys::derive(&secret, &[3; 16], 4096).unwrap()))
            }
            Question::Failure { username, failure, .. } => {
                self.did(format!("login failed: {} {failure}", username.unwrap_or_default()));
                Answer::Noted
            }
            Question::Denied => Answer::Noted,
        }
    }
}

impl Conversation for Driver {
    fn feed(&mut self, bytes: &[u8]) {
        self.input.extend_from_slice(bytes);
        self.pump();
    }

    fn direct(&mut self, word: &str, rest: &str) {
        match word {
            "tls" => self.session = Session::new(Config { tls: true, ..config() }),
            "stranger" => self.session = Session::new(Config { insecure_login: false, ..config() }),
            "alone" => self.scripts.alone = true,
            "script" => {
                let (name, size) = rest.split_once(' ').expect("name and size");
                let size = size.parse().expect("a number");
                let head = format!("PUTSCRIPT \"{name}\" {{{size}+}}\r\n").into_bytes();
                self.feed(&[head, vec![b'#'; size], b"\r\n".to_vec()].concat());
            }
            "shutdown" => self.session.shutdown(),
            "timeout" => self.session.timeout(),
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
    check_folder("managesieve", Driver::new);
}

proptest! {
    #[test]
    fn whatever_a_client_sends_the_session_takes_it_and_stays_bounded(
        words in prop::collection::vec(prop::sample::select(vec![
            "AUTHENTICATE \"PLAIN\" \"AGFubgBzZWNyZXQ=\"\r\n", "PUTSCRIPT ", "GETSCRIPT", "LISTSCRIPTS\r\n", "SETACTIVE ", "NOOP",
            "\"a\"", "{3+}\r\n", "{70000+}\r\n", "{99999999999+}", "\"", "\\", " ", "\r\n", "\n", "abc", "\u{e9}", "UNAUTHENTICATE\r\n",
        ]), 0..60),
        size in 1..50_usize,
    ) {
        let mut driver = Driver::new();
        words.concat().as_bytes().chunks(size).for_each(|piece| driver.feed(piece));
        prop_assert!(driver.input.is_empty(), "{} bytes were left", driver.input.len());
    }
}
