//! The steps of `mailnode setup` and of the wizard. Each looks at what exists first, so it can be repeated.

mod configure;
mod first_run;
mod host;
mod progress;
mod test_message;

pub use first_run::begin_first_run;
pub use host::{Machine, SetupHost, default_domain, full_hostname};

use super::Admin;
use mail_api::execute;

execute! { admin: Admin;
    SetupStatus => progress::status(admin).await,
    SetupLink => first_run::link(admin).await,
    SetupHost { hostname, public_addresses } => first_run::set_host(admin, &hostname, public_addresses).await,
    SetupDomain { name } => configure::domain(admin, name.as_deref()).await,
    SetupAdministrator { address, password, is_unclaimed } => {
        configure::administrator(admin, &address, password, is_unclaimed).await
    },
    SetupFirstAddress { address } => first_run::set_address(admin, &address).await,
    SetupOutsideChecks { enabled } => configure::outside_checks(admin, enabled).await,
    SetupAcme(options) => configure::acme(admin, *options).await,
    SetupProgress { domain, public_addresses } => progress::check(admin, domain, public_addresses).await,
    SetupTestMessage { to } => test_message::send(admin, &to).await,
    SetupFinish => first_run::finish(admin).await,
}
