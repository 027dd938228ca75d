//! The replies with which delivery defers a message. They name no cause that a sender could use; the log does.

use cluster::runtime::blocking;
use protocols::smtp::{EnhancedCode, Reply};
use std::fmt::Display;

/// I10: a minority acknowledges nothing.
pub fn no_quorum() -> Reply {
    let text = "Other cluster nodes are unreachable, try again later";
    Reply::new(451, EnhancedCode::new(4, 4, 0), text)
}

/// I10: nothing is acknowledged that is not certain.
pub fn unavailable() -> Reply {
    Reply::new(451, EnhancedCode::new(4, 4, 0), "The message cannot be stored now, try again later")
}

/// The reply when a script cannot be run, or what it wrote cannot be kept.
pub fn unread(error: impl Display) -> Reply {
    tracing::error!(%error, "failed to filter a message");
    unavailable()
}

/// Runs `work` on a blocking thread. Its failure or panic is logged, and defers the message.
pub async fn try_blocking<T: Send + 'static, E: Display + Send + 'static>(
    work: impl FnOnce() -> Result<T, E> + Send + 'static,
) -> Result<T, Reply> {
    blocking(work).await.map_err(unread)?.map_err(unread)
}
