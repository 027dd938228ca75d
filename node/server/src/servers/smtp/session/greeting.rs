//! Before the greeting: a host that does not wait for it (RFC 5321 section 3.1) reads no replies and is no mail server.

use super::{CLOSE_TIMEOUT, Session};
use crate::net::{SessionEnd, SessionSummary};
use mail_core::metrics::{Counter, Refusal};
use protocols_smtp::{EnhancedCode, Reply, server};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::time::timeout;

impl Session {
    /// Holds the greeting back for the configured time, which may be none. Whether a host of others has said something
    /// by then.
    pub(super) async fn is_interrupted(&mut self, buffer: &mut [u8]) -> bool {
        let Some(delay) = self.inbound.greeting_delay() else { return false };
        let read = timeout(delay, self.connection.read(buffer));
        match self.context.stop.run_until_cancelled(read).await {
            Some(Ok(Ok(0))) => {
                self.machine.handle_end_of_input();
                false
            }
            Some(Ok(Ok(_))) => true,
            // Silence, as it must be. A broken connection shows when it is written to.
            _ => false,
        }
    }

    /// Says 554 in place of the greeting.
    pub(super) async fn refuse_interruption(mut self: Box<Self>) -> SessionSummary {
        self.shared.inbound.metrics.refused_by(Refusal::Greeting).into_iter().for_each(Counter::increment);
        let reply = Reply::new(554, EnhancedCode::new(5, 5, 1), "Protocol error: command sent before the greeting");
        let mut line = Vec::new();
        reply.encode(&mut line);
        self.inbound.log_refusal(None, None, &server::Refusal::of_connection(reply));
        // The session ends whether or not the client hears why.
        let _ = self.write(&line).await;
        let _ = timeout(CLOSE_TIMEOUT, self.connection.shutdown()).await;
        self.summary(SessionEnd::Refused("sent data before the greeting"))
    }
}
