//! Builds the services behind the HTTPS port, and adapts the node's keys and HTTP client to their traits.

use super::{BootError, push};
use crate::context::Services;
use crate::discovery::Documents;
use crate::http_client::Foreign;
use crate::outbound::push::PushKey;
use crate::tls::Tls;
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_access::dav_service::{DavBackend, DavServer};
use mail_access::jmap::{HostKeys, JmapOptions, JmapService};
use mail_api::AdminAccess;
use mail_api::mail::{Content, RemoteContent};
use mail_flow::outbox::Outbox;
use mail_logins::auth::passkeys::Passkeys;
use mail_logins::auth::{Gate, SingleSignOn};
use mail_mailbox::Mailboxes;
use std::sync::Arc;
use web::{ApiServices, MailServices};

/// Also starts Web Push, whose key the JMAP session announces.
pub fn start(
    services: &Services,
    mailboxes: Mailboxes,
    outbox: Outbox,
    documents: Documents,
    admin: Arc<dyn AdminAccess>,
) -> Result<MailServices, BootError> {
    let gate = Arc::new(Gate {
        admin: admin.clone(),
        passwords: services.passwords.clone(),
        passkeys: Passkeys::new(services.passwords.clone(), mailboxes.clone()),
        settings: services.settings.clone(),
        directory: services.directory.clone(),
        cluster: services.cluster.clone(),
    });
    let api = ApiServices { admin, gate };
    let keys = Box::new(NodeKeys { tls: services.tls.clone(), push: push::start(services, &mailboxes)? });
    let lenient_using = services.settings.live(|values| values.jmap_lenient_using);
    let cors_origins = services.settings.live(|values| values.cors_origins.clone());
    let links = Arc::new(Passkeys::new(services.passwords.clone(), mailboxes.clone()));
    let backend = DavBackend { mailboxes: mailboxes.clone(), outbox: outbox.clone() };
    let dav = Arc::new(DavServer::new(backend, services.passwords.clone(), services.metrics.clone()));
    let jmap = JmapService::new(JmapOptions {
        passwords: services.passwords.clone(),
        mailboxes,
        outbox,
        dav: dav.clone(),
        keys,
        lenient_using,
        cors_origins,
    });
    let remote = Remote(push::foreign(services)?);
    let sign_on = Arc::new(SingleSignOn {
        passwords: services.passwords.clone(),
        sources: services.sources.clone(),
        directory: services.directory.clone(),
    });
    Ok(MailServices {
        mail: Arc::new(jmap),
        dav,
        discovery: Arc::new(documents),
        remote: Arc::new(remote),
        links,
        sign_on,
        api,
    })
}

struct NodeKeys {
    tls: Tls,
    push: PushKey,
}

impl HostKeys for NodeKeys {
    fn has_certificate_for(&self, host: &str) -> bool {
        self.tls.is_for(host)
    }

    fn push_key(&self) -> Option<String> {
        self.push.public()
    }
}

struct Remote(Foreign);

impl RemoteContent for Remote {
    fn fetch_image<'a>(&'a self, url: &'a str) -> BoxFuture<'a, Result<Content, String>> {
        async move { self.0.image(url).await.map_err(|error| error.to_string()) }.boxed()
    }

    fn unsubscribe<'a>(&'a self, url: &'a str) -> BoxFuture<'a, Result<(), String>> {
        async move { self.0.unsubscribe(url).await.map_err(|error| error.to_string()) }.boxed()
    }

    fn owned_domain<'h>(&self, host: &'h str) -> &'h str {
        mail_junk::spam::owned_domain(host)
    }
}
