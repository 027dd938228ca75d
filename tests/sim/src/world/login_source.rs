//! A slow and unreliable login source. In each generation its users pass their addresses on, and one user is replaced.

use cluster::runtime::sleep;
use futures::FutureExt;
use mail_api::admin::Source;
use mail_logins::sources::{Authenticated, Connector, Listing, LoginSource, Pending, Proof, SourceError, Steps, User};
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

/// The domain of its users.
pub const DOMAIN: &str = "staff.example";
const PERMANENT_USERS: u64 = 3;

/// Clones share the generation.
#[derive(Clone, Default)]
pub struct FakeSource(Arc<AtomicU64>);

impl FakeSource {
    /// Begins the next generation.
    pub fn advance(&self) {
        self.0.fetch_add(1, Relaxed);
    }

    /// The newcomer first. Every user's name is the generation.
    pub fn users(&self) -> Vec<User> {
        let generation = self.0.load(Relaxed);
        let user = |id, local: String| User {
            id,
            address: format!("{local}@{DOMAIN}"),
            name: generation.to_string(),
            ..User::default()
        };
        let newcomer = user(format!("temp{generation}"), format!("temp{}", generation % 2));
        let permanent = |number: u64| user(number.to_string(), format!("u{}", (number + generation) % PERMANENT_USERS));
        [newcomer].into_iter().chain((0..PERMANENT_USERS).map(permanent)).collect()
    }
}

impl Connector for FakeSource {
    fn client(&self, _: &Source) -> Result<Arc<dyn LoginSource>, String> {
        Ok(Arc::new(self.clone()))
    }
}

impl LoginSource for FakeSource {
    fn probe<'a>(&'a self, _: &'a Steps) -> Pending<'a, ()> {
        async { Ok(()) }.boxed()
    }

    fn authenticate<'a>(&'a self, _: Proof<'a>, _: &'a Steps) -> Pending<'a, Authenticated> {
        async { Err(SourceError::Rejected("nobody has a password".to_owned())) }.boxed()
    }

    fn list(&self) -> Pending<'_, Listing> {
        let (users, [delay, fate]) = (self.users(), mail_core::ids::random());
        Box::pin(async move {
            sleep(Duration::from_millis(u64::from(delay) * if fate % 2 == 0 { 12 } else { 1 })).await;
            if fate < 25 {
                return Err(SourceError::Unavailable("connection lost".to_owned()));
            }
            Ok(Listing { users, warnings: Vec::new() })
        })
    }
}
