//! What the machines of a seed with an administrator share.

use super::{internet, reports};
use crate::book::History;
use mail_api::admin::SettingsOutcome;
use mail_core::directory::Directory;
use mail_logins::auth::passwords::Passwords;
use parking_lot::Mutex;
use std::collections::BTreeSet;
use std::sync::Arc;

/// The domain of all accounts. Reports are sent in its name.
pub const DOMAIN: &str = "example.org";

/// The name and value of each record whose key a node has listed as signing.
pub type SeenKeys = BTreeSet<(String, String)>;

/// The state of such a seed outside of the cluster.
pub struct Administration {
    /// Issues certificates.
    pub ca: super::ca::Ca,
    /// The users of one domain.
    pub login_source: super::login_source::FakeSource,
    /// DNS records, and the reports that were received.
    pub internet: Arc<internet::Internet>,
    /// The counts of each machine, and the time of day for reports.
    pub reports: Arc<reports::Yesterday>,
    /// Problems, and the webhook that hears of them.
    pub incidents: Arc<super::alerts::Incidents>,
    /// What the administrator has done to each account.
    pub accounts: Mutex<Vec<History>>,
    /// The acknowledged changes of settings.
    pub settings: Mutex<Vec<SettingsOutcome>>,
    /// The signing keys that the administrator has seen.
    pub signing_keys: Mutex<SeenKeys>,
    /// Shared by all nodes: creating one costs a password hash, and nobody logs in.
    pub(super) passwords: Passwords,
}

impl Administration {
    /// Must run inside the simulation, which provides the randomness.
    pub fn new() -> Arc<Self> {
        let passwords =
            Passwords::new(Directory::new(super::queue::NobodyHere), [0; 32], 1).expect("argon2 takes its parameters");
        Arc::new(Administration {
            ca: Default::default(),
            login_source: Default::default(),
            internet: Arc::default(),
            reports: Arc::default(),
            incidents: Arc::default(),
            accounts: Mutex::default(),
            settings: Mutex::default(),
            signing_keys: Mutex::default(),
            passwords,
        })
    }
}
