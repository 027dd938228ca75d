//! Dispatches the requests of other nodes to the modules that handle them.

use crate::members;
use crate::node::context::NodeContext;
use crate::raft::{PeerClient, RaftService};
use crate::replicas::LocalReplicas;
use crate::routing::Router;
use crate::transport::ServeError;
use crate::transport::{Duplex, Handler, Service};
use bytes::Bytes;
use futures::future::BoxFuture;
use model::{NodeId, codec};
use std::sync::{Arc, OnceLock, Weak};
use storage::Bodies;

/// Handles the requests of other nodes.
pub(crate) struct RpcHandler {
    raft_service: RaftService,
    router: Arc<Router>,
    /// Set once this node has started. Weak: the context holds the transport, which holds this.
    context: OnceLock<Weak<NodeContext>>,
}

impl RpcHandler {
    /// Serves the replicas in `replicas` at once, and the rest of the node after [`Self::open`].
    pub fn new(
        replicas: Arc<LocalReplicas>,
        router: Arc<Router>,
        peer_client: Arc<PeerClient>,
        bodies: Arc<Bodies>,
    ) -> Arc<Self> {
        let raft_service = RaftService::new(peer_client, bodies, replicas);
        Arc::new(RpcHandler { raft_service, router, context: OnceLock::new() })
    }

    /// The node has started.
    pub fn open(&self, context: &Arc<NodeContext>) {
        // Called once; a second call would pass the same context.
        let _ = self.context.set(Arc::downgrade(context));
    }

    fn context(&self) -> Result<Arc<NodeContext>, ServeError> {
        let context = self.context.get().and_then(Weak::upgrade);
        context.ok_or(ServeError::NotRunning)
    }
}

impl Handler for RpcHandler {
    fn call(&self, from: NodeId, service: Service, request: Bytes) -> BoxFuture<'_, Result<Bytes, ServeError>> {
        Box::pin(async move {
            if RaftService::serves(service) {
                return self.raft_service.call(from, service, request).await;
            }
            if Router::serves(service) {
                return self.router.handle(from, service, request).await;
            }
            let context = self.context()?;
            match service {
                Service::Status => Ok(codec::encode(&members::local_status(&context)).into()),
                Service::DeferredNames => Ok(codec::encode(&members::deferred_names(&context)).into()),
                Service::Clock => Ok(codec::encode(&context.clock.reading()).into()),
                Service::Health => members::answer_health(&context, from, &request),
                Service::Links => members::answer_links(&context, from, &request),
                Service::Usage => members::answer_usage(&context).await,
                Service::Configure => members::released_replicas(&context, &request).await,
                Service::Handover => members::take_over_bodies(&context, &request).await,
                Service::Confirm => crate::node::release::confirm(&context, &request),
                Service::Placement => crate::node::release::placement(&context, from, &request).await,
                Service::Members => members::known_members(&context).await,
                Service::Notice => {
                    context.notices.handle(&request);
                    Ok(Bytes::new())
                }
                Service::Scrub => crate::repair::scrub::handle(&context, from, &request).await,
                Service::Abandoned => crate::repair::sick::abandoned_exchange::handle(&context, &request).await,
                Service::Question => context.questions.answer(request).await,
                _ => Err(ServeError::Unsupported(service)),
            }
        })
    }

    fn stream(&self, from: NodeId, service: Service, head: Bytes, duplex: Duplex) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            if RaftService::serves(service) {
                self.raft_service.stream(from, service, head, duplex).await;
            } else if Router::serves(service) {
                self.router.serve(from, service, head, duplex).await;
            } else if service == Service::Delegate {
                crate::node::delegation::serve(self.context().ok(), from, &head, duplex).await;
            } else if let (Service::Detour | Service::BulkDetour, Ok(context)) = (service, self.context()) {
                context.transport.serve_detour(self, &head, duplex).await;
            }
        })
    }

    fn join(&self, binding: [u8; 32], request: Bytes) -> BoxFuture<'_, Result<Bytes, ServeError>> {
        Box::pin(async move {
            let context = self.context()?;
            members::admit(&context, binding, &request).await
        })
    }
}
