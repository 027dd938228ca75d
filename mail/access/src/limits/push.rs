//! Bounds of push subscriptions at work. Those of a subscription itself are in `protocols`.

use std::time::Duration;

/// Subscriptions that a node serves: each is a task of some kilobytes.
pub const PUSH_SUBSCRIPTIONS_SERVED_MAX: usize = 50_000;
/// Accounts that are looked at together when a shard's subscriptions are read.
pub const PUSH_ACCOUNTS_AT_ONCE: usize = 1_000;
/// The pause after all accounts of a shard were looked at, and after something failed.
pub const PUSH_LOOK_AGAIN_WAIT: Duration = Duration::from_secs(5);
/// How long further changes are waited for before a message is sent.
pub const PUSH_GATHER: Duration = Duration::from_secs(1);
/// The least time between two messages for a subscription: each wakes up a device.
pub const PUSH_INTERVAL: Duration = Duration::from_secs(5);
/// The wait after a first failure, doubled with each further one.
pub const PUSH_RETRY_FIRST: Duration = Duration::from_secs(30);
/// The longest such wait, also when the push service wishes more.
pub const PUSH_RETRY_LONGEST: Duration = Duration::from_secs(3600);
/// Requests with a verification code while none is accepted: a client that waits for one gives up after some minutes.
pub const VERIFICATION_TRIES_MAX: u32 = 4;
/// How often it is looked whether the credential of a subscription was revoked. No message is sent after that in any case.
pub const PUSH_CREDENTIAL_LOOK_INTERVAL: Duration = Duration::from_secs(60);
