//! The tenant and the cap of a domain. Plain data; a field is only ever added with a default.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The tenant of a domain, its cap, and how much of the cap is taken.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Tenancy {
    pub domain: String,
    /// Its accounts share folders only within this tenant; `None`: with all domains that have no tenant.
    pub tenant: Option<String>,
    /// Whether its users neither see their colleagues' names and busy times, nor are seen.
    pub directory_off: bool,
    /// How many accounts it has.
    pub accounts: u64,
    /// The most accounts; `None`: no limit.
    pub accounts_max: Option<u64>,
    /// The sum of its accounts' quotas; `None`: one of them has no limit.
    pub bytes: Option<u64>,
    /// The most that these quotas may add up to; `None`: no limit.
    pub bytes_max: Option<u64>,
    /// Why the cap does not hold, or lets no account be added.
    pub warnings: Vec<String>,
}
