//! Lets a JMAP method commit a transaction that changes vCards.

use crate::jmap::compose::{Composition, Piece};
use crate::jmap::error::MethodError;
use crate::jmap::exchange::{Created, Done, Outcome, Step, Work};
use crate::jmap::store::Store;
use bytes::Bytes;
use model::mailbox::MailboxCommand;
use model::mailbox::dav::Transaction;
use protocols_base::store::StoreError;

/// Stages the large bodies, and commits the transactions in order. `then` gets the first failure, if there is one.
pub fn commit(
    store: &dyn Store,
    transactions: Vec<Transaction>,
    large: Vec<Bytes>,
    then: impl FnOnce(&dyn Store, Option<StoreError>, &mut Created) -> Result<Step, MethodError> + Send + 'static,
) -> Step {
    let account = store.account();
    let command = |transaction| MailboxCommand::Dav { account, transaction: Box::new(transaction) };
    let commands = Vec::from_iter(transactions.into_iter().map(command));
    let staged = move |store: &dyn Store, done: Done, names: &mut Created| {
        if let Some(error) = done.bodies().into_iter().find_map(Result::err) {
            return then(store, Some(error), names);
        }
        let committed = move |store: &dyn Store, done: Done, names: &mut Created| {
            then(store, done.changes().into_iter().find_map(Outcome::err), names)
        };
        Ok(Step::Do(Work::Changes(commands), Box::new(committed)))
    };
    let bodies = large.into_iter().map(|bytes| Composition { pieces: vec![Piece::Bytes(bytes.into())] });
    Step::Do(Work::Bodies(bodies.collect()), Box::new(staged))
}
