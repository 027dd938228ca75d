//! Questions between nodes: what one node knows and no group replicates. Asked once, of every member, and never retried.

use crate::transport::{AnyError, ServeError};
use bytes::Bytes;
use futures::future::BoxFuture;
use std::sync::{Arc, OnceLock};

/// Answers the questions of other nodes, or says why not.
pub type QuestionHandler = Arc<dyn Fn(Bytes) -> BoxFuture<'static, Result<Bytes, AnyError>> + Send + Sync>;

/// The handler of questions on this node.
#[derive(Default)]
pub struct Questions(OnceLock<QuestionHandler>);

impl Questions {
    /// Sets the handler; only the first call counts.
    pub fn set_handler(&self, handler: QuestionHandler) {
        // A second handler would be a defect of the caller and is ignored.
        let _ = self.0.set(handler);
    }

    /// Answers a question of another node.
    pub async fn answer(&self, question: Bytes) -> Result<Bytes, ServeError> {
        match self.0.get() {
            Some(handler) => handler(question).await.map_err(ServeError::Failed),
            None => Err(ServeError::NotRunning),
        }
    }
}
