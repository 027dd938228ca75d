//! Handles the requests of other nodes about groups.

use crate::routing::Router;
use crate::routing::message::{ProposeResponse, ReadIndexResponse, encode};
use crate::transport::ServeError;
use crate::transport::{Duplex, Service};
use bytes::Bytes;
use model::NodeId;
use model::codec::decode;
use std::sync::Arc;

impl Router {
    /// Whether requests for `service` are handled here.
    pub fn serves(service: Service) -> bool {
        matches!(service, Service::Propose | Service::ReadIndex | Service::View | Service::Watch)
    }

    /// Handles a call; an error is the reason why it is rejected.
    pub async fn handle(&self, from: NodeId, service: Service, request: Bytes) -> Result<Bytes, ServeError> {
        match service {
            Service::Propose => {
                let proposed = self.handle_propose(from, decode(&request)?).await;
                Ok(encode(&ProposeResponse::from(proposed)))
            }
            Service::ReadIndex => {
                let index = self.handle_read_index(from, decode(&request)?).await;
                Ok(encode(&ReadIndexResponse::from(index)))
            }
            _ => Err(ServeError::Unsupported(service)),
        }
    }

    /// Serves a stream until it ends.
    pub async fn serve(self: &Arc<Self>, from: NodeId, service: Service, head: Bytes, duplex: Duplex) {
        let served = match service {
            Service::View => self.serve_view(&head, duplex).await,
            Service::Watch => self.serve_watch(&head, duplex).await,
            _ => Err(ServeError::Unsupported(service)),
        };
        if let Err(error) = served {
            tracing::debug!(from = from.0, ?service, %error, "stream to a peer aborted");
        }
    }
}
