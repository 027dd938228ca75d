//! The steps of `mailnode setup` and of the wizard. Each looks at what exists first, so it can be repeated.
//!
//! The test message has a fixed text, and takes the way of all outgoing mail: queue, signature, relay or MX.

mod configure;
mod first_run;
mod host;
mod progress;

pub use first_run::begin_first_run;
pub use host::{Machine, SetupHost, default_domain, full_hostname};

use super::Admin;
use crate::admin::errors::transient;
use crate::limits::admin::TEST_MESSAGE_LIFETIME_MS;
use mail_api::admin::{AdminError, TestMessage};
use mail_api::execute;
use mail_core::trace::TraceEvent;
use mail_core::{TRACE, ids};
use mail_flow::delivery::OwnMail;
use mail_flow::recipients::Policy;
use protocols_base::address::Address;
use protocols_base::mime::automatic::notice_header;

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
    SetupTestMessage { to } => send_test_message(admin, &to).await,
    SetupFinish => first_run::finish(admin).await,
}

async fn send_test_message(admin: &Admin, typed: &str) -> Result<TestMessage, AdminError> {
    let refused = |reason: &str| AdminError::refused(format!("{typed:?}: {reason}"));
    let to = Address::parse(typed.trim()).map_err(|_| refused("expected an address such as ann@example.net"))?;
    let (hostname, now) = (&admin.services.hostname, admin.services.clock.now());
    let policy = Policy { directory: &admin.services.directory, hostname, now };
    if policy.targets_of_own_mail(&to).is_ok_and(|targets| targets.is_empty()) {
        return Err(refused("no such local address"));
    }
    let domain = idna::domain_to_ascii(&progress::status(admin).await?.domain).unwrap_or_else(|_| hostname.clone());
    let id = ids::operation(now);
    let header = notice_header(&domain, Some(&to), &format!("Test message from {hostname}"), id, now);
    let text = format!(
        "{header}\r\n\
        An administrator of {hostname} has sent this message as a test.\r\n\
        Reply to it to test incoming mail.\r\n"
    );
    tracing::debug!(target: TRACE, %id, %to, "{}", TraceEvent::TestMessageCreated);
    let mail = OwnMail { id, to, text, lifetime_ms: TEST_MESSAGE_LIFETIME_MS };
    let queued = host::of(admin)?.delivery().queue_own(policy, mail).await;
    queued.map_err(transient)?;
    Ok(TestMessage { id: id.to_string() })
}
