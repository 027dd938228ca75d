//! HTTP endpoints of a node: health and metrics, and mail over HTTPS. Speaks to the node through the traits of `mail-api`; it must not know the
//! cluster, storage or consensus.
#![forbid(unsafe_code)]

mod account;
mod archive;
mod compress;
mod contacts;
mod download;
mod events;
mod export;
mod image;
mod limits;
mod links;
mod listener;
mod login;
mod mail;
mod media_type;
mod message;
mod page;
mod passkey;
mod places;
mod proxies;
mod routes;
mod server;
mod state_change;
mod unread;
mod websocket;

pub use export::mbox;
pub use listener::Incoming;
pub use proxies::Proxies;
pub use routes::{Endpoints, router};
pub use server::SPOKEN;

use axum::{Extension, middleware};
use futures::FutureExt;
use limits::{CHECKS, PEOPLE};
use listener::BoundedListener;
use mail_api::Health;
use mail_api::mail::MailService;
use std::io;
use std::sync::Arc;
use tokio::sync::watch;
use tokio_rustls::TlsAcceptor;
use websocket::Stopping;

/// Serves until `stop`; requests on their way are answered.
///
/// # Errors
/// When the socket fails for good.
pub async fn serve(
    incoming: impl Incoming,
    endpoints: Endpoints,
    health: Arc<dyn Health>,
    stop: impl Future<Output = ()> + Send + 'static,
) -> io::Result<()> {
    let service = router(endpoints, health).into_make_service_with_connect_info::<listener::Peer>();
    axum::serve(BoundedListener::new(incoming, CHECKS, Proxies::default()), service).with_graceful_shutdown(stop).await
}

/// Serves mail over HTTPS until `stop`; requests on their way are answered. `proxies` are asked by clients, whose addresses they name.
pub async fn serve_mail(
    incoming: impl Incoming,
    acceptor: TlsAcceptor,
    mail: Arc<dyn MailService>,
    proxies: Proxies,
    stop: impl Future<Output = ()> + Send + 'static,
) {
    let listener = BoundedListener::new(incoming, PEOPLE, proxies.clone());
    let (stopping, is_stopping) = watch::channel(());
    tokio::spawn(stop.map(|()| drop(stopping)));
    let router = mail::router(mail)
        .layer(Extension(Stopping(is_stopping.clone())))
        .layer(middleware::from_fn_with_state(proxies, proxies::find_client));
    server::serve(listener, acceptor, router, is_stopping).await;
}
