//! Executes the admin commands about this machine, for [`mail_operations::admin::Admin`].

use super::{ListenerItem, dns, repair, reports, status, trace, verify, witness};
use crate::context::Services;
use crate::discovery::servers;
use crate::net::Permits;
use crate::search::SearchIndex;
use cluster::limits::{QUESTION_TIMEOUT, STATUS_TIMEOUT};
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_api::admin::VerifyItem;
use mail_api::execute;
use mail_core::health::{Finding, Findings};
use mail_flow::delivery::Delivery;
use mail_logins::auth::passkeys::Passkeys;
use mail_mailbox::Mailboxes;
use mail_operations::admin::people::account_lines::Accounts;
use mail_operations::admin::{Admin, LocalNode};
use std::sync::Arc;
use std::time::Instant;

/// What `status` tells of this process.
pub struct NodeFacts {
    /// When it started.
    pub started: Instant,
    /// Cancelled to restart it.
    pub restart: tokio_util::sync::CancellationToken,
    /// Where it listens.
    pub listeners: Vec<ListenerItem>,
    /// Optional listeners that it runs without.
    pub unavailable_listeners: Vec<mail_api::admin::UnavailableListener>,
    /// Counts sessions.
    pub permits: Permits,
    /// Knows how much is still to be indexed.
    pub search: SearchIndex,
    /// Lists and tests alerts.
    pub alerts: mail_operations::alerts::Alerts,
}

/// The admin commands about this machine.
pub(super) struct NodeAdmin {
    pub(super) services: Services,
    pub(super) facts: NodeFacts,
}

/// All admin commands of this node.
pub fn commands(
    services: &Services,
    facts: NodeFacts,
    passkeys: Passkeys,
    mailboxes: Mailboxes,
    delivery: Delivery,
) -> Admin {
    Admin::new(mail_operations::admin::Services {
        cluster: services.cluster.clone(),
        directory: services.directory.clone(),
        settings: services.settings.clone(),
        passwords: services.passwords.clone(),
        sources: services.sources.clone(),
        spam: services.spam.clone(),
        passkeys,
        mailboxes,
        delivery,
        backup: services.backup.clone(),
        dkim_keys: crate::dkim::key_manager(services),
        acme: services.acme.clone(),
        clock: Arc::clone(&services.clock),
        hostname: services.config.hostname.clone(),
        processors: crate::runtime::processors(),
        stop: services.stop.clone(),
        local_node: Arc::new(NodeAdmin { services: services.clone(), facts }),
    })
}

execute! { node: NodeAdmin, admin: Admin;
    Status => status::report(node, admin).await,
    DnsRecords { domain, check } => {
        let domain = mail_operations::admin::hosting::dkim::local(admin, &domain)?;
        dns::records(node, &domain, check).await
    },
    Trace { about } => trace::show(node, &about).await,
    ReportList { domain } => reports::list(node, domain.as_deref()).await,
    Verify { start } => Ok(verify::verify(node, start, QUESTION_TIMEOUT).await),
    AlertList => node.facts.alerts.list().await,
    AlertTest => node.facts.alerts.test().await,
    Doctor(request) => super::doctor::check(node, admin, request).await,
    ShardRepair { shard, write, skip_entry } => repair::repair(node, shard, write, skip_entry).await,
    NodePromote => witness::promote(node).await,
}

impl LocalNode for NodeAdmin {
    fn findings(&self) -> BoxFuture<'_, Findings> {
        super::findings::of_machine(self).boxed()
    }

    fn damage(&self) -> BoxFuture<'_, Vec<VerifyItem>> {
        verify::damage(self, STATUS_TIMEOUT).boxed()
    }

    fn open_alerts(&self) -> Vec<Finding> {
        self.facts.alerts.for_survey()
    }

    fn parse_accounts(&self, bytes: &[u8]) -> Result<Accounts, String> {
        crate::accounts_file::parse(bytes, None)
    }

    fn setup_host(&self) -> Option<&dyn mail_operations::admin::setup::SetupHost> {
        Some(self)
    }

    fn resolver(&self) -> Option<Box<dyn mail_core::dns::Resolver>> {
        Some(Box::new(crate::dns::Dns::configured(self.services.config.dns).ok()?))
    }

    fn certificate(&self) -> Option<mail_api::admin::LocalCertificate> {
        Some(self.services.tls.local())
    }

    fn webmail_origin(&self) -> Option<String> {
        servers::of(&self.services, &self.facts.listeners).https
    }
}
