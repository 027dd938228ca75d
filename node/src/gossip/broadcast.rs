//! Hands notices of other nodes to those they are for, by their format: news of logins, of greylisted hosts, of what users send, and MTA-STS
//! policies. A node of an earlier release knows news of logins only and ignores the others.

use crate::context::Services;
use crate::outbound::queue::sts::{self, Policies};
use mail::auth::logins::News;
use mail::inbound::greylist;
use mail::sending_rate;
use model::Feature;
use std::sync::Arc;

/// Sends a notice to the other nodes, once: those that are out of reach do without it.
pub async fn tell(services: &Services, notice: Vec<u8>) {
    if services.cluster.supports(Feature::Notices).await {
        services.cluster.notify_members(notice.into()).await;
    }
}

/// From now on notices are heard.
pub fn hear(services: &Services, policies: Policies) {
    let logins = services.passwords.logins().clone();
    let sending = services.sending.clone();
    let (greylist, clock) = (services.greylist.clone(), Arc::clone(&services.clock));
    services.cluster.set_notice_handler(Arc::new(move |notice: &[u8]| {
        let heard = match notice.first() {
            Some(&sts::FORMAT) => policies.hear(notice),
            Some(&sending_rate::NEWS_FORMAT) => sending.hear(notice, clock.now()),
            Some(&greylist::NEWS_FORMAT) => {
                greylist.as_ref().map_or(Ok(()), |greylist| greylist.hear(notice, clock.now()))
            }
            _ => model::codec::decode::<News>(notice).map(|news| logins.hear(&news)),
        };
        if let Err(error) = heard {
            tracing::debug!(%error, "a notice of another node cannot be read");
        }
    }));
}
