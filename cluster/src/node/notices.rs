//! Notices between nodes: small, best-effort messages that need no consensus. Sent once to every reachable member,
//! never retried, in no order.

use std::sync::{Arc, OnceLock};

/// Handles the notices of other nodes. Must not block.
pub type NoticeHandler = Arc<dyn Fn(&[u8]) + Send + Sync>;

/// The handler of notices on this node.
#[derive(Default)]
pub struct Notices(OnceLock<NoticeHandler>);

impl Notices {
    /// Sets the handler; only the first call counts.
    pub fn set_handler(&self, handler: NoticeHandler) {
        // A second handler would be a defect of the caller and is ignored.
        let _ = self.0.set(handler);
    }

    /// Handles a notice of another node; without a handler it is dropped.
    pub fn handle(&self, notice: &[u8]) {
        if let Some(handler) = self.0.get() {
            handler(notice);
        }
    }
}
