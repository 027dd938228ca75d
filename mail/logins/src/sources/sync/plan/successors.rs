//! Keeps a new system user from a predecessor's account (I23). After `userdel kim` and `useradd kim` the id is the
//! same, and the person is not. But users also vanish and return in an outage of NSS, with the same uid and hash.

use super::Context;
use super::attributes::is_same_person;
use crate::sources::sync::users::Users;
use crate::sources::sync::warnings::Topic;
use model::directory::links::Standing;
use model::{Read, ReadError};
use std::borrow::Cow;

/// The listing without those who have a vanished user's id and may be somebody else. The accounts stay disabled.
pub(super) fn without_successors<'a>(
    rows: &dyn Read,
    context: &Context,
    listed: &'a Users,
) -> Result<Cow<'a, Users>, ReadError> {
    let mut users = Cow::Borrowed(listed);
    for user in listed.by_id.values().filter(|user| user.uid.is_some()) {
        let Some(linked) = context.linked(rows, &user.id)? else { continue };
        if linked.link.standing != Standing::Vanished || is_same_person(&context.source, user, &linked.row) {
            continue;
        }

        let (new, old) = (&user.address, &linked.row.address);
        let warning = format!(
            "{new}: the user of the account {old} has vanished, and this one has another uid or password; for a new \
             person, remove that account; only if it is this user's: mailnode auth link {new}"
        );
        let users = users.to_mut();
        users.by_id.remove(&user.id);
        users.warnings.insert((Topic::SkippedUser, warning));
    }
    Ok(users)
}
