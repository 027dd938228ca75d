//! The properties of a mailbox that a client may set (RFC 8621 section 2).

use crate::error::SetError;
use crate::object::Members;
use crate::patch;
use crate::properties::Invalid;

/// Their names, apart from `shareWith`.
pub const SETTABLE: [&str; 5] = ["name", "parentId", "role", "sortOrder", "isSubscribed"];

/// `None` where a property is absent or invalid.
pub struct Given {
    pub name: Option<String>,
    pub parent_id: Option<Option<String>>,
    pub role: Option<Option<String>>,
    pub sort_order: Option<u32>,
    pub is_subscribed: Option<bool>,
}

impl Given {
    /// Reads members that are all within [`SETTABLE`].
    pub fn read(mut members: Members, invalid: &mut Invalid) -> Result<Given, SetError> {
        let given = Given {
            name: invalid.take(&mut members, "name"),
            parent_id: invalid.take(&mut members, "parentId"),
            role: invalid.take(&mut members, "role"),
            // RFC 8620 section 5.3: null sets the default.
            sort_order: invalid.take::<Option<u32>>(&mut members, "sortOrder").map(Option::unwrap_or_default),
            is_subscribed: invalid.take::<Option<bool>>(&mut members, "isSubscribed").flatten(),
        };
        if given.sort_order.is_some_and(|order| i32::try_from(order).is_err()) {
            invalid.add("sortOrder", &format!("sortOrder can be {} at most", i32::MAX));
        }
        patch::refuse_paths(&members)?;
        Ok(given)
    }
}
