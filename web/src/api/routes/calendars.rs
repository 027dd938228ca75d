//! The calendars and address books of an account. `{name}` is a display name or an id.

use crate::api::prelude::*;
use mail_api::admin::CollectionKind::{self, AddressBook, Calendar};
use mail_api::admin::{CalendarLink, CollectionItem, CollectionRights};

inputs! {
    struct NewGrant {
        rights: CollectionRights,
    }
}

const CALENDAR_GRANT: &str = "/accounts/{address}/calendars/{name}/grants/{grantee}";
const BOOK_GRANT: &str = "/accounts/{address}/address-books/{name}/grants/{grantee}";
const LINK: &str = "/accounts/{address}/calendars/{name}/link";

pub fn routes() -> Vec<Route> {
    vec![
        get("/accounts/{address}/calendars", "listCalendars", "List calendars and address books", list),
        put(CALENDAR_GRANT, "shareCalendar", "Share a calendar", |call, NewGrant { rights }| {
            share(call, Calendar, Some(rights))
        }),
        delete(CALENDAR_GRANT, "unshareCalendar", "Revoke a grant", |call, _: Nothing| share(call, Calendar, None)),
        put(BOOK_GRANT, "shareAddressBook", "Share an address book", |call, NewGrant { rights }| {
            share(call, AddressBook, Some(rights))
        }),
        delete(BOOK_GRANT, "unshareAddressBook", "Revoke a grant", |call, _: Nothing| share(call, AddressBook, None)),
        post(LINK, "publishCalendar", "Create a secret link, which ends the previous one", publish),
        delete(LINK, "unpublishCalendar", "Revoke the link", async |call, _: Nothing| {
            call.done(command::CalendarUnpublish { address: call.path("address"), name: call.path("name") }).await
        }),
    ]
}

async fn list(call: Call, _: Nothing) -> Result<Items<CollectionItem>, Problem> {
    call.run(command::CalendarList { address: call.path("address") }).await.map(Items::all)
}

async fn share(call: Call, kind: CollectionKind, rights: Option<CollectionRights>) -> Result<(), Problem> {
    let (address, name, grantee) = (call.path("address"), call.path("name"), call.path("grantee"));
    call.done(command::CalendarShare { address, kind, name, grantee, rights }).await
}

async fn publish(call: Call, _: Nothing) -> Result<CalendarLink, Problem> {
    call.run(command::CalendarPublish { address: call.path("address"), name: call.path("name") }).await
}
