//! SETQUOTA (RFC 9208 section 4.1.3).

use super::cursor::{Cursor, Parsed, exceeded};

/// Resources that one command names: more than there are.
const RESOURCES_MAX: usize = 16;

/// `SETQUOTA`
#[derive(Debug, PartialEq, Eq)]
pub struct SetQuota {
    /// The quota root.
    pub root: String,
    /// Resources in capitals, with their new limits.
    pub limits: Vec<(String, u64)>,
}

/// ```text
/// setquota = "SETQUOTA" SP quota-root-name SP setquota-list
/// setquota-list = "(" [setquota-resource *(SP setquota-resource)] ")"
/// setquota-resource = resource-name SP resource-limit
/// ```
pub fn set_quota(cursor: &mut Cursor<'_>) -> Parsed<SetQuota> {
    let mut set = SetQuota { root: cursor.astring_text()?, limits: Vec::new() };
    cursor.space()?;
    cursor.expect(b'(', "Expected a list of limits")?;
    while !cursor.skip(b')') {
        if !set.limits.is_empty() {
            cursor.space()?;
        }
        let name = cursor.atom()?.to_ascii_uppercase();
        cursor.space()?;
        set.limits.push((name, cursor.number64()?));
        if set.limits.len() > RESOURCES_MAX {
            return exceeded(RESOURCES_MAX, "resources in SETQUOTA");
        }
    }
    Ok(set)
}
