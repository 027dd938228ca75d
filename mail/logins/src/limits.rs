//! The bounds of this crate (I9), each with its reason, together with those of the crates below it.

pub mod logins;
pub mod sources;
pub mod sync;

pub use mail_mailbox::limits::*;

use std::time::Duration;

/// How long a verified password is taken again without hashing it: clients reconnect often, and a hash costs 20 ms.
pub const VERIFIED_PASSWORD_LIFETIME: Duration = Duration::from_secs(60);
/// Verified passwords remembered before the memory is emptied.
pub const VERIFIED_PASSWORDS_MAX: usize = 10_000;
/// How long a page stays logged in: people who open it once a month do not have to again.
pub const SESSION_LIFETIME: Duration = Duration::from_secs(30 * 24 * 3600);
/// How often the use of a session or an app password is noted: an owner wants to know the day.
pub const ACCESS_USE_NOTED_AFTER: Duration = Duration::from_secs(24 * 3600);
/// Passkeys of an account: one for each device or key ring of its owner.
pub const PASSKEYS_PER_ACCOUNT_MAX: usize = 64;
/// Temporary passwords of a node (`account access`) that are valid at a time: 100 bytes each.
pub const TEMPORARY_PASSWORDS_MAX: usize = 100_000;
/// Argon2id memory in KiB, passes and lanes: one of the settings OWASP holds equal, with less memory per check.
pub const ARGON2_MEMORY_KIB: u32 = 12 * 1024;
/// See [`ARGON2_MEMORY_KIB`].
pub const ARGON2_PASSES: u32 = 3;
/// See [`ARGON2_MEMORY_KIB`].
pub const ARGON2_LANES: u32 = 1;
/// Argon2 memory in KiB of an imported hash: a check may not take more than a small machine has to spare.
pub const FOREIGN_ARGON2_MEMORY_KIB_MAX: u32 = 256 * 1024;
/// Argon2 passes of an imported hash: with [`FOREIGN_ARGON2_MEMORY_KIB_MAX`] about two seconds.
pub const FOREIGN_ARGON2_PASSES_MAX: u32 = 10;
/// Argon2 lanes of an imported hash: they are computed one after another.
pub const FOREIGN_ARGON2_LANES_MAX: u32 = 16;
/// bcrypt cost of an imported hash, the logarithm of its rounds: about two seconds.
pub const FOREIGN_BCRYPT_COST_MAX: u32 = 15;
/// Rounds of an imported hash of SHA-1-crypt, SHA-256-crypt or SHA-512-crypt: about a second.
pub const FOREIGN_SHA_CRYPT_ROUNDS_MAX: u32 = 1_000_000;
/// Memory in KiB of an imported hash of yescrypt or scrypt, summed over its lanes: a table of 256 MiB and its buffers.
pub const FOREIGN_SCRYPT_KIB_MAX: u32 = 257 * 1024;
/// Rounds of an imported hash of BSDi's DES: under a second.
pub const FOREIGN_DES_ROUNDS_MAX: u32 = 1_000_000;
/// Rounds of an imported hash of PBKDF2, SCRAM or OTP: about a second.
pub const FOREIGN_PBKDF2_ROUNDS_MAX: u32 = 1_000_000;
