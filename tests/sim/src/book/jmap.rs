//! What JMAP clients were told about their Emails and submissions.

use model::AccountId;
use std::collections::{BTreeMap, BTreeSet};

/// What clients know for sure of Emails, by account.
#[derive(Default)]
pub struct Emails {
    /// Emails that were acknowledged, with keywords that no client removes.
    pub known: BTreeMap<(AccountId, String), BTreeSet<&'static str>>,
    /// Emails that a client was about to destroy.
    pub doomed: BTreeSet<(AccountId, String)>,
    pub gone: BTreeSet<(AccountId, String)>,
    /// States in which a change with `ifInState` was made.
    pub won: BTreeSet<(AccountId, String)>,
}

impl Emails {
    /// A new Email was acknowledged.
    pub fn acknowledge(&mut self, account: AccountId, id: &str) {
        self.known.entry((account, id.to_owned())).or_default();
    }

    /// A keyword was acknowledged that no client removes.
    pub fn keep(&mut self, account: AccountId, id: &str, keyword: &'static str) {
        self.known.entry((account, id.to_owned())).or_default().insert(keyword);
    }

    /// A client is about to destroy an Email.
    pub fn doom(&mut self, account: AccountId, id: &str) {
        self.doomed.insert((account, id.to_owned()));
    }

    /// That was acknowledged.
    pub fn destroyed(&mut self, account: AccountId, id: &str) {
        self.gone.insert((account, id.to_owned()));
    }

    /// A change that was to be made only in this state was made; false when another one was as well.
    pub fn won(&mut self, account: AccountId, state: &str) -> bool {
        self.won.insert((account, state.to_owned()))
    }
}

/// Submissions that were acknowledged; whether their cancellation was as well.
#[derive(Default)]
pub struct Submissions(pub BTreeMap<(AccountId, String), bool>);

impl Submissions {
    /// A submission was acknowledged.
    pub fn sent(&mut self, account: AccountId, id: &str) {
        self.0.insert((account, id.to_owned()), false);
    }

    /// Its cancellation was.
    pub fn cancelled(&mut self, account: AccountId, id: &str) {
        self.0.insert((account, id.to_owned()), true);
    }
}
