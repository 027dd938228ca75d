//! A message with a fixed text that takes the way of all outgoing mail: queue, signature, relay or MX.

use super::{host, progress};
use crate::admin::Admin;
use crate::limits::admin::TEST_MESSAGE_LIFETIME_MS;
use mail::delivery::OwnMail;
use mail::recipients::Policy;
use mail::trace::TraceEvent;
use mail::{TRACE, ids};
use mail_api::admin::{AdminError, TestMessage};
use protocols::address::Address;
use protocols::mime::automatic::notice_header;

pub(super) async fn send(admin: &Admin, typed: &str) -> Result<TestMessage, AdminError> {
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
    queued.map_err(|error| AdminError::unavailable(error.to_string()))?;
    Ok(TestMessage { id: id.to_string() })
}
