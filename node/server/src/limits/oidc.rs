//! Bounds of the OpenID Connect client.

use std::time::Duration;

/// The largest response is a key set with certificate chains, of some tens of kilobytes.
pub const RESPONSE_BYTES_MAX: usize = 256 * 1024;
/// OpenID Connect Core section 2.
pub const SUBJECT_BYTES_MAX: usize = 255;
/// A label has to fit on a button.
pub const LABEL_CHARS_MAX: usize = 40;
/// Of a provider's or a token's text in an error.
pub const QUOTED_CHARS_MAX: usize = 200;
/// How far the provider's clock may be from ours.
pub const CLOCK_SKEW_SECONDS: u64 = 60;
/// The age of a login at the provider that still shows the user's presence.
pub const FRESH_LOGIN_SECONDS: u64 = 120;
/// A key that the provider has withdrawn is trusted for this long.
pub const KEYS_LIFETIME: Duration = Duration::from_secs(10 * 60);
/// The same while the provider cannot be reached.
pub const KEYS_LIFETIME_IN_OUTAGE: Duration = Duration::from_secs(24 * 3600);
/// During an outage, only one login in this time waits for newer keys.
pub const OUTAGE_RETRY: Duration = Duration::from_secs(60);
/// Between fetches of the keys, which anybody can cause with a made-up token. Logins wait this out.
pub const REFETCH_INTERVAL: Duration = Duration::from_secs(1);
