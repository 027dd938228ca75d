//! Somebody who speaks JMAP: requests and uploads go to the application layer of a machine, as `mail/access/src/jmap/service/` gives them.
//! There is no HTTP.

use crate::checks::email_changes::Responses;
use crate::executor;
use crate::network::Machine;
use crate::world::World;
use crate::world::application::{outbox, owner};
use cluster::runtime::timeout;
use futures::future::BoxFuture;
use mail_core::accounts::Account;
use mail_mailbox::Mailboxes;
use model::AccountId;
use protocols_jmap::Request;
use protocols_jmap::ids::{self, BlobId};
use serde_json::{Map, Value, json};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;

/// An account on one machine.
#[derive(Clone)]
pub struct JmapClient {
    /// The world.
    pub world: Arc<World>,
    /// The machine.
    pub machine: Machine,
    /// The account.
    pub account: AccountId,
}

impl JmapClient {
    /// Carries out calls, each with a name and arguments; `accountId` is optional. Their ids are `0`, `1` and so on. `None` when no
    /// response came in time: what became of the calls is not known.
    pub async fn request(&self, calls: &[(&str, Value)], patience: Duration) -> Option<Responses> {
        let account = ids::account(self.account);
        let call = |(id, (method, arguments)): (usize, &(&str, Value))| {
            let mut arguments = arguments.as_object().cloned().unwrap_or_default();
            arguments.entry("accountId").or_insert(json!(account));
            json!([method, arguments, id.to_string()])
        };
        let has_cards = calls.iter().any(|(method, _)| method.starts_with("ContactCard/"));
        let has_calendars = calls.iter().any(|(method, _)| method.starts_with("Calendar"));
        let calls: Vec<Value> = calls.iter().enumerate().map(call).collect();
        let names = ["core", "mail", "submission"].into_iter().chain(has_cards.then_some("contacts"));
        let names = names.chain(has_calendars.then_some("calendars"));
        let using = Vec::from_iter(names.map(|name| format!("urn:ietf:params:jmap:{name}")));
        let request = json!({ "using": using, "methodCalls": calls }).to_string();
        let response = self.ask(patience, |mailboxes, owner| {
            Box::pin(async move {
                let outbox = outbox(mailboxes.proposer());
                let request = Request::parse(request.as_bytes()).ok()?;
                Some(mail_access::jmap::exchange(&mailboxes, &owner, None, &outbox, request).await.ok()?.response("0"))
            })
        });
        let mut response = response.await?;
        let Value::Array(responses) = response["methodResponses"].take() else { return None };
        let read = |mut response: Value| (response[0].as_str().unwrap_or_default().to_owned(), response[1].take());
        Some(responses.into_iter().map(read).collect())
    }

    /// One call; `Err` has the type of a method's error.
    pub async fn call(&self, method: &str, arguments: Value, patience: Duration) -> Option<Result<Value, String>> {
        let (name, value) = self.request(&[(method, arguments)], patience).await?.into_iter().next()?;
        Some(if name == "error" { Err(value["type"].as_str().unwrap_or_default().to_owned()) } else { Ok(value) })
    }

    /// Sends bytes ahead; the id of the blob.
    pub async fn upload(&self, bytes: Vec<u8>, patience: Duration) -> Option<String> {
        self.ask(patience, |mailboxes, owner| {
            Box::pin(async move {
                let mut upload = mail_access::jmap::upload(&mailboxes, &owner);
                upload.write(&bytes).await.ok()?;
                let (id, _) = upload.finish().await.ok()?;
                Some(BlobId::upload(id).to_string())
            })
        })
        .await
    }

    /// Runs a task of the machine, which ends when nobody waits for its result any more.
    pub(super) async fn ask<T: Send + 'static>(
        &self,
        patience: Duration,
        task: impl FnOnce(Mailboxes, Account) -> BoxFuture<'static, Option<T>>,
    ) -> Option<T> {
        self.world.cluster(self.machine)?;
        let life = self.world.life(self.machine)?;
        let mailboxes = life.mailboxes.lock().clone()?;
        let (mut result, done) = oneshot::channel();
        let task = task(mailboxes, owner(self.account));
        let task = async move {
            tokio::select! {
                biased;
                () = result.closed() => {}
                found = task => drop(result.send(found)),
            }
        };
        executor::current().spawn_for(life.owner, Box::pin(task));
        timeout(patience, done).await.ok()?.ok()?
    }
}

/// The ids of mailboxes by their names, as `Mailbox/get` lists them.
pub fn mailboxes(response: &Value) -> Map<String, Value> {
    let list = response["list"].as_array().into_iter().flatten();
    list.filter_map(|mailbox| Some((mailbox["name"].as_str()?.to_owned(), mailbox["id"].clone()))).collect()
}
