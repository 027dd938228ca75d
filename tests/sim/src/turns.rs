//! One mailbox, driven by IMAP and JMAP in random turns on one machine without faults. After each turn both show the same mail.

use super::executor::Executor;
use super::network::Machine;
use super::random::Random;
use super::run::form;
use super::sessions::imap_client::ImapClient;
use super::sessions::jmap_client::{JmapClient, mailboxes};
use super::world::World;
use crate::audits::same_mail::{Emails, FOLDERS, compare};
use crate::world::application::accounts;
use serde_json::{Map, Value, json};
use std::sync::Arc;
use std::time::Duration;

const MACHINE: Machine = 1;
const PATIENCE: Duration = Duration::from_secs(30);
/// UIDs and letters are drawn below this, so that many turns meet.
const FEW: u64 = 8;

/// Takes so many turns; the ones that were taken, and what is wrong after the last.
pub fn take_turns(seed: u64, count: u64) -> (Vec<String>, Option<String>) {
    let executor = Executor::new(seed);
    let done = executor.run(async move {
        let mut random = Random::new(seed);
        let world = World::new(random.fork());
        let (mut taken, mut wrong) = (Vec::new(), None);
        let has_sessions = || world.life(MACHINE).is_some_and(|life| life.mailboxes.lock().is_some());
        if !form(&world, MACHINE, model::FORMAT).await || !world.until(PATIENCE, has_sessions).await {
            return (taken, Some("the cluster does not form".to_owned()));
        }
        let mut turns = Turns { world: world.clone(), random, emails: Emails::new(), mailboxes: Map::new() };
        while taken.len() < count as usize && wrong.is_none() {
            let is_jmap = !turns.mailboxes.is_empty() && turns.random.chance(50);
            taken.push(if is_jmap { turns.by_jmap().await } else { turns.by_imap().await });
            wrong = turns.look().await.err();
        }
        world.crash(MACHINE);
        (taken, wrong.or_else(|| world.violations().into_iter().next()))
    });
    let (taken, wrong) = done.unwrap_or_else(|stuck| (Vec::new(), Some(format!("{stuck:?}"))));
    (taken, wrong.or_else(|| executor.panics().into_iter().next()))
}

struct Turns {
    world: Arc<World>,
    random: Random,
    /// As both protocols showed them last.
    emails: Emails,
    /// Ids by name.
    mailboxes: Map<String, Value>,
}

impl Turns {
    async fn look(&mut self) -> Result<(), String> {
        let [account, _] = accounts();
        self.emails = compare(&self.world, MACHINE, account).await?;
        if self.mailboxes.is_empty() {
            let found = self.client().call("Mailbox/get", json!({ "ids": null }), PATIENCE).await;
            self.mailboxes = mailboxes(&found.and_then(Result::ok).unwrap_or_default());
        }
        Ok(())
    }

    fn client(&self) -> JmapClient {
        let [account, _] = accounts();
        JmapClient { world: self.world.clone(), machine: MACHINE, account }
    }

    fn folder(&mut self) -> (&'static str, &'static str) {
        self.random.pick(&FOLDERS).copied().unwrap_or(FOLDERS[0])
    }

    /// One of a few letters: the same bytes come more than once.
    fn letter(&mut self) -> Vec<u8> {
        let number = self.random.below(FEW);
        format!("From: w@example.org\r\nSubject: letter {number}\r\n\r\ntext\r\n").into_bytes()
    }

    async fn by_imap(&mut self) -> String {
        let [account, _] = accounts();
        let ((folder, _), (other, _), uid) = (self.folder(), self.folder(), 1 + self.random.below(FEW));
        let flags = ["\\Seen", "\\Flagged", "\\Answered", "\\Draft", "\\Deleted", "Work", "$Junk"];
        let flag = self.random.pick(&flags).copied().unwrap_or_default();
        let letter = self.letter();
        let (text, literal) = match self.random.below(10) {
            0..3 => (format!("APPEND {folder} ({flag})"), Some((letter.as_slice(), false))),
            3..5 => (format!("UID STORE {uid} +FLAGS ({flag})"), None),
            5 => (format!("UID STORE 1:* -FLAGS ({flag})"), None),
            6 => (format!("UID STORE {uid} FLAGS ({flag})"), None),
            7 => (format!("UID COPY {uid} {other}"), None),
            8 => (format!("UID MOVE {uid} {other}"), None),
            _ => ("EXPUNGE".to_owned(), None),
        };
        let Some(mut client) = ImapClient::log_in(&self.world, MACHINE, account, PATIENCE).await else {
            return "IMAP: no login".into();
        };
        client.exchange(&format!("SELECT {folder}"), None).await;
        let status = client.exchange(&text, literal).await.map(|answer| answer.status);
        format!("IMAP {folder}: {text} {status:?}")
    }

    async fn by_jmap(&mut self) -> String {
        let ((_, name), (_, other)) = (self.folder(), self.folder());
        let [name, other] = [name, other].map(|name| self.mailboxes[name].as_str().unwrap_or_default().to_owned());
        let ids: Vec<String> = self.emails.keys().cloned().collect();
        let id = self.random.pick(&ids).cloned().unwrap_or_default();
        let keywords = ["$seen", "$flagged", "$answered", "$draft", "work", "$junk"];
        let keyword = self.random.pick(&keywords).copied().unwrap_or_default();
        let is_on = if self.random.chance(60) { json!(true) } else { Value::Null };
        let arguments = match self.random.below(10) {
            0..3 => json!({ "update": { id: { format!("keywords/{keyword}"): is_on } } }),
            3 => json!({ "update": { id: { "keywords": { keyword: true } } } }),
            4..6 => json!({ "update": { id: { format!("mailboxIds/{name}"): is_on } } }),
            6 => json!({ "update": { id: { "mailboxIds": { name: true, other: true }, "keywords/work": is_on } } }),
            7 => json!({ "destroy": [id] }),
            _ => {
                let letter = self.letter();
                let Some(blob) = self.client().upload(letter, PATIENCE).await else { return "JMAP: no upload".into() };
                let email = json!({ "blobId": blob, "mailboxIds": { name: true }, "keywords": { keyword: true } });
                let arguments = json!({ "emails": { "e": email } });
                let answer = self.client().call("Email/import", arguments.clone(), PATIENCE).await;
                return format!("JMAP Email/import {arguments} {answer:?}");
            }
        };
        let answer = self.client().call("Email/set", arguments.clone(), PATIENCE).await;
        format!("JMAP Email/set {arguments} {answer:?}")
    }
}
