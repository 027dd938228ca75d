//! Bounds of stored Sieve scripts, the same in ManageSieve and JMAP.

/// Bytes of a script. Its object has room for the name, and for JSON escapes of three characters in ten.
pub const SCRIPT_BYTES_MAX: usize = 768 * 1024;

/// Sieve scripts of an account: more than anybody can keep apart.
pub const SIEVE_SCRIPTS_MAX: usize = 100;

/// Bytes of the object in which a script is stored when its text or name is set. One is left, so that it can always be deactivated:
/// `false` is longer than `true`.
pub const SCRIPT_OBJECT_BYTES_MAX: usize = model::limits::LARGE_SCRIPT_BYTES_MAX - 1;

/// Bytes of a script's name: any 128 characters fit (RFC 5804 section 1.6).
pub const SCRIPT_NAME_BYTES_MAX: usize = 512;

/// Why a script is refused for its size.
pub fn size_refusal() -> String {
    format!("A script is limited to {SCRIPT_BYTES_MAX} bytes, and to {SCRIPT_OBJECT_BYTES_MAX} when encoded as JSON")
}
