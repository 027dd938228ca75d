//! Bounds of stored Sieve scripts, the same in ManageSieve and JMAP.

/// Bytes of a script: what an object of an account may have, but for its name.
pub const SCRIPT_BYTES_MAX: usize = model::limits::OBJECT_BYTES_MAX - 2 * 1024;

/// Bytes of the object in which a script is stored when its text or name is set. One is left, so that it can always be deactivated:
/// `false` is longer than `true`.
pub const SCRIPT_OBJECT_BYTES_MAX: usize = model::limits::OBJECT_BYTES_MAX - 1;

/// Characters of a script's name: as many as RFC 5804 section 1.6 demands.
pub const NAME_CHARACTERS_MAX: usize = 128;
