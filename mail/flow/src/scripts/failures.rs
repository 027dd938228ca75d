//! Remembers why a script failed at a delivery, so that its owner learns of it: the latest failure of each script.

use super::compiled::Active;
use crate::limits::{SIEVE_FAILURE_INTERVAL_MS, SIEVE_FAILURE_TEXT_BYTES_MAX};
use mail_core::optional::Step;
use mail_core::trace::TraceEvent;
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges, object, objects};
use model::{AccountId, MessageId, Read, ReadError, UnixMillis};
use protocols_jmap::SieveFailure;
use protocols_jmap::limits::jmap::SIEVE_SCRIPTS_MAX;
use protocols_sieve::RunError;

/// A failure of one script.
#[derive(Clone, Debug, PartialEq)]
pub struct Failure {
    /// The script's id.
    pub script: Vec<u8>,
    /// What happened.
    pub what: SieveFailure,
}

/// The script of an account, among those that ran for a message.
#[derive(Clone, Debug, PartialEq)]
pub struct OwnScript {
    id: Vec<u8>,
    text_id: String,
    /// Counted as in [`RunError::script`].
    position: usize,
}

impl OwnScript {
    pub(super) fn new(own: &Active, position: usize) -> OwnScript {
        OwnScript { id: own.id.clone(), text_id: own.text_id.clone(), position }
    }

    /// An error of the whole run.
    pub fn error(&self, text: &str) -> RunError {
        RunError { script: self.position, line: 1, text: text.to_owned() }
    }

    /// What its owner is shown of an error; `None` when the error is that of another script.
    pub fn failure(&self, error: &RunError, (message, now): (MessageId, UnixMillis)) -> Option<Failure> {
        let description = error.text[..error.text.floor_char_boundary(SIEVE_FAILURE_TEXT_BYTES_MAX)].to_owned();
        let (blob_id, message_id) = (self.text_id.clone(), message.to_string());
        (error.script == self.position).then(|| Failure {
            script: self.id.clone(),
            what: SieveFailure { blob_id, failed_at: now, message_id, line: error.line, description },
        })
    }
}

/// Logs and counts an error of a script. Most are their authors' mistakes, so it is no warning.
pub fn report(message: MessageId, account: AccountId, error: &RunError) {
    Step::Script.count_failure();
    tracing::info!(id = %message, account = account.0, %error, "{}", TraceEvent::ScriptFailed);
}

/// The changes that remember a failure; those of scripts that are gone are forgotten. `None` when the same one was noted a short time
/// ago: a script that fails for every message does not cost an entry for each.
///
/// # Errors
/// When a row cannot be read.
pub fn remember(rows: &dyn Read, account: AccountId, failure: &Failure) -> Result<Option<ObjectChanges>, ReadError> {
    let Failure { script, what } = failure;
    let mut changes = Vec::new();
    let mut action = ObjectAction::Create(what.encode());
    for (id, row) in objects(rows, account, Kind::SIEVE_FAILURE, None, SIEVE_SCRIPTS_MAX + 1)? {
        if id == *script {
            if SieveFailure::decode(&row).is_some_and(|known| is_repeated(&known, what)) {
                return Ok(None);
            }
            action = ObjectAction::Update { value: what.encode(), unchanged_since: None };
        } else if object(rows, account, Kind::SIEVE_SCRIPT, &id)?.is_none() {
            changes.push(ObjectChange { id, action: ObjectAction::Destroy });
        }
    }
    changes.push(ObjectChange { id: script.clone(), action });
    Ok(Some(ObjectChanges { kind: Kind::SIEVE_FAILURE, if_in_state: None, changes }))
}

fn is_repeated(known: &SieveFailure, new: &SieveFailure) -> bool {
    let is_same = (&known.blob_id, known.line, &known.description) == (&new.blob_id, new.line, &new.description);
    is_same && new.failed_at < known.failed_at.saturating_add(SIEVE_FAILURE_INTERVAL_MS)
}

#[cfg(test)]
mod tests {
    use super::*;
    use mail_mailbox::sample::Sample;
    use model::Reply;
    use model::mailbox::object::ObjectResult;
    use model::mailbox::{MailboxCommand, Rules};

    fn failure(script: &str, line: u32, failed_at: UnixMillis) -> Failure {
        let (blob_id, message_id) = ("S1".to_owned(), failed_at.to_string());
        let what = SieveFailure { blob_id, failed_at, message_id, line, description: "no".to_owned() };
        Failure { script: script.as_bytes().to_vec(), what }
    }

    fn change(sample: &mut Sample, changes: ObjectChanges) {
        let reply = sample.apply(MailboxCommand::Objects { account: sample.account, changes });
        let Reply::Objects { results, .. } = reply else { panic!("{reply:?}") };
        assert!(results.iter().all(|result| *result == ObjectResult::Done), "{results:?}");
    }

    fn note(sample: &mut Sample, failure: &Failure) -> bool {
        let changes = remember(sample.rows(), sample.account, failure).unwrap();
        changes.map(|changes| change(sample, changes)).is_some()
    }

    #[test]
    fn the_latest_failure_of_each_script_is_kept_and_repeated_ones_cost_nothing() {
        let mut sample = Sample::by(Rules::Format5);
        let scripts = ["a", "b"].map(|id| ObjectChange {
            id: id.as_bytes().to_vec(),
            action: ObjectAction::Create(r#"{"name":"x","text":""}"#.into()),
        });
        let changes = scripts.to_vec();
        change(&mut sample, ObjectChanges { kind: Kind::SIEVE_SCRIPT, if_in_state: None, changes });
        assert!(note(&mut sample, &failure("a", 1, 1_000)));
        assert!(!note(&mut sample, &failure("a", 1, 2_000)), "the same again");
        assert!(note(&mut sample, &failure("a", 2, 3_000)), "another line");
        assert!(note(&mut sample, &failure("a", 2, 3_000 + SIEVE_FAILURE_INTERVAL_MS)));
        assert!(note(&mut sample, &failure("gone", 1, 4_000)));
        assert!(note(&mut sample, &failure("b", 1, 5_000)));
        let kept = objects(sample.rows(), sample.account, Kind::SIEVE_FAILURE, None, 9).unwrap();
        let kept = kept.into_iter().map(|(id, row)| (id, SieveFailure::decode(&row).unwrap().line));
        assert_eq!(kept.collect::<Vec<_>>(), [(b"a".to_vec(), 2), (b"b".to_vec(), 1)]);
    }
}
