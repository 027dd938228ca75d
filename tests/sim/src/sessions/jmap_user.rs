//! Somebody who uses a mailbox over JMAP while others use the same one: keeps a copy that follows the changes, uploads letters,
//! marks and files them, destroys some, sends some with a hold and cancels that, or schedules them and destroys them.
//! What is not known to be done is not tried again.

use super::jmap_client::{JmapClient, mailboxes};
use crate::checks::email_changes::{Copy, Must};
use crate::checks::minority::Alone;
use crate::random::Random;
use crate::world::World;
use crate::world::host::true_clock;
use chrono::DateTime;
use cluster::runtime::sleep;
use model::mailbox::email::EmailId;
use model::{AccountId, BodyHash, Reply};
use serde_json::{Map, Value, json};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

/// See the module.
pub struct JmapUser {
    world: Arc<World>,
    number: u64,
    account: AccountId,
    random: Random,
    letters: u64,
    mailboxes: Map<String, Value>,
    copy: Copy,
    /// Emails that this user has brought and nobody else destroys.
    own: BTreeSet<String>,
    /// Submissions that may still be held.
    held: BTreeSet<String>,
}

impl JmapUser {
    /// A user of an account.
    pub fn new(world: &Arc<World>, number: u64, account: AccountId) -> Self {
        let random = world.random.lock().fork();
        JmapUser {
            world: world.clone(),
            number,
            account,
            random,
            letters: 0,
            mailboxes: Map::new(),
            copy: Copy::default(),
            own: BTreeSet::new(),
            held: BTreeSet::new(),
        }
    }

    /// Uses the account for so many steps.
    pub async fn run(mut self, steps: u64) {
        for _ in 0..steps {
            let pause = Duration::from_millis(self.random.range(1, 600));
            sleep(pause).await;
            if self.mailboxes.is_empty() {
                self.find_mailboxes().await;
                continue;
            }
            match self.random.below(100) {
                0..25 => self.synchronise().await,
                25..50 => self.import().await,
                50..62 => self.mark().await,
                62..72 => self.file().await,
                72..78 => self.destroy().await,
                78..90 => self.send().await,
                _ => self.cancel().await,
            }
        }
    }

    /// A client of any machine.
    fn client(&self) -> JmapClient {
        JmapClient { world: self.world.clone(), machine: self.world.any_machine(), account: self.account }
    }

    fn patience(&mut self) -> Duration {
        Duration::from_millis(self.random.range(800, 9_500))
    }

    /// One call on any machine; `None` when its outcome is not known.
    async fn call(&mut self, method: &str, arguments: Value) -> Option<Result<Value, String>> {
        let (client, patience) = (self.client(), self.patience());
        let alone = Alone::now(&self.world, client.machine);
        let answer = client.call(method, arguments, patience).await;
        let answer = answer.filter(|answer| !matches!(answer, Err(error) if error == "serverUnavailable"));
        match &answer {
            None => self.world.book.lock().unknown += 1,
            Some(answer) => {
                self.world.book.lock().commands += 1;
                // A call that changes nothing has written nothing: a leader answers it while its lease lasts.
                let has_done = |answer: &Value| {
                    ["created", "updated", "destroyed"].iter().any(|done| !answer[done].is_null())
                        && answer["oldState"] != answer["newState"]
                };
                if answer.as_ref().is_ok_and(has_done) && method.ends_with("/set") {
                    alone.check_acknowledged(&self.world, &Reply::Done);
                }
            }
        }
        answer
    }

    fn violation(&self, what: &str) {
        self.world.violation(format!("jmap: {what}, in account {}", self.account.0));
    }

    async fn find_mailboxes(&mut self) {
        if let Some(Ok(response)) = self.call("Mailbox/get", json!({ "ids": null })).await {
            self.mailboxes = mailboxes(&response);
        }
    }

    fn mailbox(&self, name: &str) -> String {
        self.mailboxes.get(name).and_then(Value::as_str).unwrap_or_default().to_owned()
    }

    /// Follows the changes and compares the copy with everything there is.
    async fn synchronise(&mut self) {
        let (client, patience) = (self.client(), self.patience());
        let must = Must::now(&self.world, self.account);
        let responses = client.request(&self.copy.calls(), patience).await;
        let is_unavailable = |(name, error): &(String, Value)| name == "error" && error["type"] == "serverUnavailable";
        let Some(responses) = responses.filter(|responses| !responses.iter().any(is_unavailable)) else {
            self.world.book.lock().unknown += 1;
            return;
        };
        self.world.book.lock().reads += 1;
        let mut wrong = self.copy.take(&responses);
        wrong.extend(must.check(&self.world, self.copy.emails()));
        for wrong in wrong {
            self.violation(&format!("machine {}: {wrong}", client.machine));
        }
    }

    /// Brings a letter: its bytes go to one machine, and another may make an Email of them.
    async fn import(&mut self) {
        self.letters += 1;
        let (letter, number) = (self.letters, self.number);
        let lines = if self.random.chance(10) { 1_700 } else { 1 };
        let text = "and so on\r\n".repeat(lines);
        let from = format!("w{}@example.org", self.account.0);
        let bytes = format!("From: {from}\r\nSubject: note {letter} of {number}\r\n\r\n{text}").into_bytes();
        let id = EmailId::of(&BodyHash(*blake3::hash(&bytes).as_bytes())).to_string();
        let (client, patience) = (self.client(), self.patience());
        let Some(blob) = client.upload(bytes, patience).await else { return };
        let email = json!({ "blobId": blob, "mailboxIds": { self.mailbox("Archive"): true } });
        let Some(answer) = self.call("Email/import", json!({ "emails": { "e": email } })).await else { return };
        let has_disk_filled = self.world.book.lock().faults.contains_key("full disk");
        match answer {
            Ok(answer) if answer["created"]["e"]["id"] == json!(id) => {
                self.world.book.lock().emails.acknowledge(self.account, &id);
                self.own.insert(id);
            }
            Ok(answer) if answer["notCreated"]["e"]["type"] == "serverUnavailable" => {}
            // A full disk refuses new mail, also that of a witness which a quorum needs.
            Ok(answer) if answer["notCreated"]["e"]["type"] == "overQuota" && has_disk_filled => {}
            other => self.violation(&format!("letter {id} was uploaded as {blob}, and its import gave {other:?}")),
        }
    }

    /// One of the Emails of the copy.
    fn pick(&mut self) -> Option<String> {
        let ids: Vec<String> = self.copy.emails().keys().cloned().collect();
        self.random.pick(&ids).cloned()
    }

    fn pick_own(&mut self) -> Option<String> {
        let ids: Vec<String> = self.own.iter().cloned().collect();
        self.random.pick(&ids).cloned()
    }

    /// Adds a keyword that nobody takes away, or turns one over if no Email has changed.
    async fn mark(&mut self) {
        if self.random.chance(50) {
            let Some(id) = self.pick_own() else { return };
            let keyword = self.random.pick(&["$seen", "$answered", "work"]).copied().unwrap_or("work");
            let patch = json!({ format!("keywords/{keyword}"): true });
            let Some(Ok(answer)) = self.call("Email/set", json!({ "update": { &id: patch } })).await else { return };
            if answer["updated"].get(&id).is_some() {
                self.world.book.lock().emails.keep(self.account, &id, keyword);
            } else {
                self.violation(&format!("{id} is there and cannot be marked: {answer}"));
            }
            return;
        }
        let (Some(id), Some(state)) = (self.pick(), self.copy.state().map(str::to_owned)) else { return };
        let is_flagged = self.copy.emails().get(&id).is_some_and(|email| email["keywords"].get("$flagged").is_some());
        let patch = json!({ "keywords/$flagged": if is_flagged { Value::Null } else { json!(true) } });
        let arguments = json!({ "ifInState": state, "update": { &id: patch } });
        let Some(Ok(answer)) = self.call("Email/set", arguments).await else { return };
        let is_updated = answer["updated"].get(&id).is_some();
        if answer["oldState"] != json!(state) || is_updated != (answer["newState"] != answer["oldState"]) {
            self.violation(&format!("compare and set: {id} was to be changed in state {state}: {answer}"));
        }
        if is_updated && !self.world.book.lock().emails.won(self.account, &state) {
            self.violation(&format!("compare and set: two changes won in state {state}"));
        }
    }

    /// Puts an Email into a further mailbox, or takes it out again.
    async fn file(&mut self) {
        let Some(id) = self.pick() else { return };
        let is_in = if self.random.chance(60) { json!(true) } else { Value::Null };
        let name = self.random.pick(&["Sent", "Trash"]).copied().unwrap_or("Trash");
        let patch = json!({ format!("mailboxIds/{}", self.mailbox(name)): is_in });
        self.call("Email/set", json!({ "update": { id: patch } })).await;
    }

    async fn destroy(&mut self) {
        let Some(id) = self.pick_own() else { return };
        self.destroy_own(id).await;
    }

    async fn destroy_own(&mut self, id: String) {
        self.own.remove(&id);
        self.world.book.lock().emails.doom(self.account, &id);
        let Some(Ok(answer)) = self.call("Email/set", json!({ "destroy": [id] })).await else { return };
        if answer["destroyed"] == json!([id]) {
            self.world.book.lock().emails.destroyed(self.account, &id);
        } else {
            self.violation(&format!("{id} is there and cannot be destroyed: {answer}"));
        }
    }

    /// Sends a letter of its own, held for some seconds or not.
    async fn send(&mut self) {
        let Some(id) = self.pick_own() else { return };
        let seconds = self.random.below(6);
        let from = format!("w{}@example.org", self.account.0);
        let now = true_clock().now();
        let until = DateTime::from_timestamp_millis((now + 1_000 * seconds).cast_signed()).unwrap_or_default();
        let is_scheduled = self.random.chance(50);
        let hold = match is_scheduled {
            true => json!({ "HOLDUNTIL": until.format("%Y-%m-%dT%H:%M:%SZ").to_string() }),
            false => json!({ "HOLDFOR": seconds.to_string() }),
        };
        let envelope = json!({
            "mailFrom": { "email": from, "parameters": hold },
            "rcptTo": [{ "email": "somebody@example.net" }, { "email": "another@example.com" }],
        });
        let submission = json!({ "emailId": id, "identityId": "own", "envelope": envelope });
        let answer = self.call("EmailSubmission/set", json!({ "create": { "s": submission } })).await;
        let Some(Ok(answer)) = answer else { return };
        match answer["created"]["s"]["id"].as_str() {
            Some(submission) => {
                self.world.book.lock().submissions.sent(self.account, submission);
                self.held.insert(submission.to_owned());
                if is_scheduled && self.random.chance(50) {
                    self.destroy_own(id).await;
                }
            }
            None if answer["notCreated"]["s"]["type"] == "serverUnavailable" => {}
            None => self.violation(&format!("{id} cannot be sent: {answer}")),
        }
    }

    /// Takes a submission back, if it is still held.
    async fn cancel(&mut self) {
        let Some(id) = self.held.pop_last() else { return };
        let arguments = json!({ "update": { &id: { "undoStatus": "canceled" } } });
        let Some(Ok(answer)) = self.call("EmailSubmission/set", arguments).await else { return };
        if answer["updated"].get(&id).is_some() {
            self.world.book.lock().submissions.cancelled(self.account, &id);
            self.world.happened("cancelled submission");
        } else if answer["notUpdated"][&id]["type"] != "cannotUnsend" {
            self.violation(&format!("submission {id} was to be cancelled: {answer}"));
        }
    }
}
