//! Calendars and address books on the replicated rows: runs the planners of `protocols_dav`, and commits their plans.
//! Delivery and administration use it too, so it imports neither. Requests are served by `dav_service`.

mod colleagues;
mod commit;
mod import;
mod people;
mod sharing;
mod store;
pub mod subscriptions;

pub use colleagues::{directory_of, is_colleague};
pub use commit::{Writing, mirror_step};
pub use commit::{catch_up, commit, transact};
pub use import::{ensure_collection, import};
pub use people::{account_at, person};
pub use people::{colleagues, in_directory};
pub use sharing::grant;
pub use sharing::{ensure_hint, grantee};
pub use store::look;
pub use store::read_shard;

use mail_core::delegation::Kinds;
use model::limits::{RESOURCE_BYTES_PER_KIND_MAX, RESOURCES_PER_KIND_MAX};
use protocols_base::store::StoreError;
use protocols_dav::{Error, Name};

pub fn add_kinds(kinds: &mut Kinds) {
    kinds.query::<commit::IsMirrorDue>();
}

/// What a client is told. Whatever may pass is 503, because clients take a 4xx for final.
pub fn refusal(error: StoreError) -> Error {
    match error {
        StoreError::Limit | StoreError::Exceeded(_) => {
            let text = format!(
                "A limit is reached: an account can have {RESOURCES_PER_KIND_MAX} events and {} cards, with {} GiB \
                 of each, and one change must fit into {} KiB.",
                model::limits::OBJECTS_PER_KIND_MAX,
                RESOURCE_BYTES_PER_KIND_MAX >> 30,
                cluster::limits::ENTRY_BYTES_MAX >> 10,
            );
            Error::precondition(507, Name::dav("quota-not-exceeded"), text)
        }
        StoreError::DiskFull => {
            Error::precondition(507, Name::dav("sufficient-disk-space"), "The server's disk is full.")
        }
        // The account is being removed.
        StoreError::NotPermitted => Error::not_found(),
        StoreError::Cannot => Error::Status(409, "This change is not possible.".to_owned()),
        _ => Error::Unavailable,
    }
}
