//! Attaches the audit record of an admin command to every entry that its task proposes, in whichever module.

use faults::Fault;
use model::audit::Row;
use model::mailbox::MailboxCommand;
use model::{Command, Refusal, Reply};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;

tokio::task_local! {
    static CURRENT: Arc<AuditScope>;
}

/// One attempt of an admin command.
pub struct AuditScope {
    /// What its entries carry.
    pub row: Row,
    is_recorded: AtomicBool,
    is_duplicate: AtomicBool,
}

impl AuditScope {
    /// Nothing is proposed yet.
    pub fn new(row: Row) -> Arc<AuditScope> {
        Arc::new(AuditScope { row, is_recorded: false.into(), is_duplicate: false.into() })
    }

    /// The scope that the caller runs in. Spawned tasks do not inherit it.
    pub fn current() -> Option<Arc<AuditScope>> {
        CURRENT.try_with(Arc::clone).ok()
    }

    /// Runs `work` in this scope.
    pub fn run<F: Future>(self: &Arc<Self>, work: F) -> impl Future<Output = F::Output> + use<F> {
        CURRENT.scope(self.clone(), work)
    }

    /// Whether an entry has stored the record.
    pub fn is_recorded(&self) -> bool {
        self.is_recorded.load(Relaxed)
    }

    /// Whether an entry was refused because another attempt with the same idempotency key came first.
    pub fn is_duplicate(&self) -> bool {
        self.is_duplicate.load(Relaxed)
    }

    /// The command to propose, and the scope that must hear its reply.
    pub(super) fn attach(command: Command) -> (Command, Option<Arc<AuditScope>>) {
        match Self::current().filter(|_| is_change(&command) && !faults::planted(Fault::AuditAfterChange)) {
            Some(scope) => (Command::audited(scope.row.clone(), Some(command)), Some(scope)),
            None => (command, None),
        }
    }

    pub(super) fn note(&self, reply: &Reply) {
        match reply {
            Reply::Refused(Refusal::Used) => {
                self.is_duplicate.store(self.row.record.idempotency_key.is_some(), Relaxed)
            }
            Reply::Refused(_) => {}
            _ => self.is_recorded.store(true, Relaxed),
        }
    }
}

/// Any access to an account may first have to announce it to its shard.
fn is_change(command: &Command) -> bool {
    use MailboxCommand::CreateAccount;
    !matches!(
        command,
        Command::Mailbox(CreateAccount { .. })
            | Command::MailboxBy(_, CreateAccount { .. })
            | Command::Audited(..)
            | Command::AuditedAbout(..)
    )
}
