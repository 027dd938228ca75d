//! The commands of the routing table. It is the list setting `route`, so changes go through [`super::settings`].

mod edit;
mod expansion;
mod explain;
mod list;
pub(super) mod mentions;

use super::{Admin, settings};
use mail_api::execute;

execute! { admin: Admin;
    RouteList => list::table(admin).await,
    RouteAdd { rules, replace, confirmed } => {
        settings::change_by(admin, confirmed, move |old| edit::add(old, &rules, replace)).await
    },
    RouteRemove { rules, confirmed } => {
        settings::change_by(admin, confirmed, move |old| edit::remove(old, &rules)).await
    },
    RouteExplain { address, from } => explain::explain(admin.refreshed().await, &address, from.as_deref()).await,
}
