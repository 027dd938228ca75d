//! Sends broadcasts to the other nodes, and dispatches theirs by kind.

use crate::context::Services;
use crate::outbound::queue::sts::Policies;
use mail_core::peer_messages::Broadcast;
use mail_logins::auth::logins::News;
use model::ReadError;
use model::codec::decode_as;
use std::sync::Arc;

/// Sends a notice to the other nodes, once: those that are out of reach do without it.
pub async fn tell(services: &Services, notice: Vec<u8>) {
    services.cluster.notify_members(notice.into()).await;
}

/// From now on notices are heard.
pub fn hear(services: &Services, policies: Policies) {
    let logins = services.passwords.logins().clone();
    let (sending, backup) = (services.sending.clone(), services.backup.clone());
    let (greylist, clock) = (services.greylist.clone(), Arc::clone(&services.clock));
    let tallies = services.spam.holds.tallies().clone();
    services.cluster.set_notice_handler(Arc::new(move |notice: &[u8]| {
        let heard = match Broadcast::of(notice) {
            Some(Broadcast::Logins) => decode_as(Broadcast::Logins.tag(), notice).map(|news: News| logins.hear(&news)),
            Some(Broadcast::MtaStsPolicies) => policies.hear(notice),
            Some(Broadcast::Greylist) => greylist.hear(notice, clock.now()),
            Some(Broadcast::SendingRate) => sending.hear(notice, clock.now()),
            Some(Broadcast::Backup) => backup.hear(notice),
            Some(Broadcast::OutgoingSpam) => tallies.hear(notice, clock.now()),
            None => Err(ReadError("unknown kind of broadcast".into())),
        };
        if let Err(error) = heard {
            tracing::debug!(%error, "a notice of another node cannot be read");
        }
    }));
}

/// As [`hear`], on a witness: its `status` shows the backup, and the other notices are about clients.
pub fn hear_backup(services: &Services) {
    let backup = services.backup.clone();
    services.cluster.set_notice_handler(Arc::new(move |notice: &[u8]| {
        if Broadcast::of(notice) == Some(Broadcast::Backup)
            && let Err(error) = backup.hear(notice)
        {
            tracing::debug!(%error, "a notice of another node cannot be read");
        }
    }));
}
