//! Takes a request to the data. Its calls run where the shard of their account is, as one batch if they name one
//! account. Calls that create stay on the client's node, which alone can retry under the same operation id (I8).

use super::request::drive;
use super::sharing::{await_accounts, target};
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_core::accounts::Account;
use mail_core::delegation::{Call, is_delegate};
use mail_core::replication::audit::AuditScope;
use mail_flow::outbox::Outbox;
use mail_mailbox::Mailboxes;
use protocols_base::store::StoreError;
use protocols_jmap::{Batch, Effect, Exchange, Needs, Progress, Request};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// Carries out a batch for a user who has logged in on the client's node.
#[derive(Serialize, Deserialize)]
pub(super) struct RunBatch {
    user: Account,
    credential: Option<String>,
    batch: AsJson<Batch>,
}

/// Travels as JSON text, because bincode cannot decode JSON values.
pub(super) struct AsJson<T>(T);

/// Carries out a request for an account, of a client that has logged in with the named credential. Its calls are
/// independent: what one changed stays when a later one fails.
///
/// # Errors
/// When the account's rows cannot be read, or a node was lost while it made changes: the client cannot know what
/// was carried out.
pub fn exchange<'a>(
    mailboxes: &'a Mailboxes,
    user: &'a Account,
    credential: Option<&'a str>,
    outbox: &'a Outbox,
    request: Request,
) -> BoxFuture<'a, Result<Exchange, StoreError>> {
    Box::pin(async move {
        let mut exchange = Exchange::new(request);
        let stays_here = exchange.needs(user.id).into_iter().all(|needs| stays_here(mailboxes, user, outbox, needs));
        // An audit scope does not travel.
        if stays_here || AuditScope::current().is_some() {
            return drive(mailboxes, user, user.id, credential, outbox, exchange).await;
        }
        let context = (mailboxes.clone(), outbox.clone());
        let mut has_changed = false;
        while let Some(batch) = exchange.next_batch(user.id) {
            let (needs, call_ids) = (batch.needs, batch.call_ids());
            let call = RunBatch { user: user.clone(), credential: credential.map(str::to_owned), batch: AsJson(batch) };
            let running = if needs.effect == Effect::Creates {
                call.run(context.clone()).boxed()
            } else {
                mailboxes.delegator.call(target(&outbox.directory, user, needs.account), call, &context)
            };
            match running.await {
                Ok(AsJson(progress)) => exchange.absorb(progress),
                // A client that does not hear that its message was sent would send it again.
                Err(_) if has_changed => exchange.abandon(call_ids, needs.effect),
                Err(error) => return Err(error),
            }
            has_changed |= needs.effect != Effect::Reads;
        }
        Ok(exchange)
    })
}

fn stays_here(mailboxes: &Mailboxes, user: &Account, outbox: &Outbox, needs: Needs) -> bool {
    needs.effect == Effect::Creates
        || (!needs.searches_text && mailboxes.delegator.runs_here(target(&outbox.directory, user, needs.account).shard))
}

impl Call for RunBatch {
    const KIND: &'static str = "jmap.batch";
    type Context = (Mailboxes, Outbox);
    type Answer = AsJson<Progress>;

    fn searches_text(&self) -> bool {
        self.batch.0.needs.searches_text
    }

    fn is_repeatable(&self) -> bool {
        self.batch.0.needs.effect == Effect::Reads
    }

    async fn run(self, context: (Mailboxes, Outbox)) -> Result<AsJson<Progress>, StoreError> {
        let (mailboxes, outbox) = context;
        let RunBatch { user, credential, batch: AsJson(batch) } = self;
        await_accounts(&outbox.directory, [user.id, batch.needs.account]).await?;
        // A delegate has the shard of the named account, but perhaps not that of a guest.
        let first = if is_delegate() { batch.needs.account } else { user.id };
        let running = drive(&mailboxes, &user, first, credential.as_deref(), &outbox, Exchange::of_batch(batch));
        Ok(AsJson(running.boxed().await?.into_progress()))
    }
}

impl<T: Serialize> Serialize for AsJson<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let text = serde_json::to_string(&self.0).map_err(<S::Error as serde::ser::Error>::custom)?;
        serializer.serialize_str(&text)
    }
}

impl<'de, T: DeserializeOwned> Deserialize<'de> for AsJson<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        serde_json::from_str::<T>(&text).map(AsJson).map_err(<D::Error as serde::de::Error>::custom)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::codec;
    use serde_json::{Value, json};

    #[test]
    fn json_values_survive_the_codec() {
        let value = json!({ "list": [null, true, -1, "é"], "empty": {} });
        let decoded: AsJson<Value> = codec::decode(&codec::encode(&AsJson(value.clone()))).unwrap();
        assert_eq!(decoded.0, value);
    }
}
