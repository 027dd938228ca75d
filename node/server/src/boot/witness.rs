//! Wires a witness. It serves the admin socket, health, metrics and its peers' questions, and no client.

use super::protocols::{not_started, resolver};
use super::{BootError, Bound, Running, health, history, jobs, listeners, web_listeners};
use crate::actors::mailbox::MailboxActors;
use crate::admin::{self, NodeFacts, OnWitness, Serving};
use crate::config::Service;
use crate::context::Services;
use crate::gossip::{broadcast, peer_rpc};
use crate::metrics::Page;
use crate::net::{Balancers, Incoming, Permits};
use crate::observe::trace;
use crate::search::SearchIndex;
use crate::spool::Spool;
use mail_core::accounts::Proposer;
use mail_core::body::Pieces;
use mail_flow::delivery::Delivery;
use mail_logins::auth::passkeys::Passkeys;
use mail_mailbox::Mailboxes;
use mail_operations::admin::Admin;
use std::io;
use std::path::Path;
use std::sync::Arc;
use std::time::Instant;
use tokio_util::sync::CancellationToken;

/// Makes `sendmail` fail, because a witness never empties the spool. A machine with mail there does not become one; a
/// member starts all the same, since the cluster needs its vote.
pub(super) async fn close_spool(data: &Path, is_member: bool) -> Result<(), BootError> {
    let data = data.to_owned();
    let close = move || {
        Spool::close(&data)?;
        match Spool::count_for_node(&data)? {
            0 => Ok(()),
            count => Err(io::Error::other(format!(
                "a witness sends no mail, but messages wait in {} ({count}, with any refused files); send or delete \
                 them first",
                Spool::of(&data).directory().display()
            ))),
        }
    };
    match tokio::task::spawn_blocking(close).await.map_err(not_started)? {
        Err(error) if is_member => tracing::error!("sendmail spool: {error}"),
        Err(error) => return Err(BootError::Other(format!("sendmail spool: {error}"))),
        Ok(()) => {}
    }
    Ok(())
}

pub(super) async fn serve(services: &Services, bound: Bound, started: Instant) -> Result<Running, BootError> {
    let (Bound { mut sockets, stage, last }, config) = (bound, &services.config);
    sockets.listen_optional(config);
    let mut web = web_listeners(&sockets)?;
    web.retain(|(service, _)| *service != Service::Https);
    if let Err(error) = trace::start(&config.data) {
        tracing::warn!(%error, "message tracing is unavailable");
    }
    let listeners = listeners::table(None, &web, services.cluster.cluster_address());
    listeners::write(&config.data, &listeners)
        .map_err(|error| BootError::File { path: config.data.join(listeners::FILE), error })?;
    let restart = CancellationToken::new();
    // Only `status` and the metrics look at them.
    let (permits, _) = Permits::for_open_files(u64::MAX);
    let proposer = Proposer { cluster: services.cluster.clone(), clock: Arc::clone(&services.clock) };
    let retry = services.settings.live(|values| values.retry);
    let delivery =
        Delivery::new(services.cluster.clone(), Arc::clone(&services.clock), retry, services.metrics.clone());
    let facts = NodeFacts {
        started,
        restart: restart.clone(),
        listeners: listeners.clone(),
        unavailable_listeners: sockets.unavailable.clone(),
        permits: permits.clone(),
        search: SearchIndex::default(),
        alerts: crate::alerts::new(services, delivery.clone(), resolver(config)?),
    };
    let commands = Arc::new(commands(services, facts, proposer.clone(), delivery).await?);
    history::start(services, Arc::clone(&commands)).await;
    peer_rpc::answer(services, Arc::downgrade(&commands));
    broadcast::hear_backup(services);
    stage.open(Serving { handler: Arc::new(OnWitness(commands.clone())), transfers: None });
    let page = Page::new(services.clone(), permits, started);
    let health = Arc::new(health::NodeHealth { services: services.clone(), page });
    for (service, listener) in web {
        let (balancers, endpoints) = match service {
            Service::Metrics => (&[][..], web::Endpoints::Metrics),
            _ => (&config.proxy_protocol_from[..], web::Endpoints::Health(None)),
        };
        let incoming = Incoming::new(listener, Balancers::new(balancers));
        tokio::spawn(web::serve(incoming, endpoints, health.clone(), None, last.clone().cancelled_owned()));
    }
    mail_flow::jobs::start_on_witness(&services.runner, &proposer);
    jobs::watch_replicas(services);
    let unavailable = sockets.unavailable;
    Ok(Running { mail: None, admin: commands, restart, listeners, unavailable, last, _kinds: Vec::new() })
}

/// [`OnWitness`] keeps commands away from the mailboxes, which [`Admin`] cannot be made without.
async fn commands(
    services: &Services,
    facts: NodeFacts,
    proposer: Proposer,
    delivery: Delivery,
) -> Result<Admin, BootError> {
    let actors = MailboxActors::start(proposer.clone(), None).await.map_err(not_started)?;
    let mailboxes = Mailboxes::start(proposer, Arc::new(actors), Pieces::default(), 1);
    let passkeys = Passkeys::new(services.passwords.clone(), mailboxes.clone());
    Ok(admin::commands(services, facts, passkeys, mailboxes, delivery))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::spool::Envelope;

    #[tokio::test]
    async fn a_witness_leaves_no_mail_in_the_spool() {
        let parent = tempfile::tempdir().unwrap();
        let data = parent.path().join("data");
        std::fs::create_dir(&data).unwrap();
        close_spool(&data, false).await.unwrap();
        let spool = Spool::open_for_node(&data).unwrap();
        let envelope = Envelope {
            sender: None,
            recipients: vec!["ann@example.org".to_owned()],
            full_name: None,
            notify: None,
            ret: None,
            envelope_id: None,
        };
        let mut draft = spool.draft(&envelope).unwrap();
        draft.write(b"Subject: s\r\n").unwrap();
        draft.commit().unwrap();
        assert!(close_spool(&data, false).await.unwrap_err().to_string().contains("messages wait"));
        close_spool(&data, true).await.unwrap();
        assert!(spool.draft(&envelope).is_err());
        spool.reopen();
        std::fs::write(data.join(storage::WITNESS_FILE), "").unwrap();
        assert!(spool.draft(&envelope).is_err_and(|error| error.to_string().contains("on a full node")));
    }
}
