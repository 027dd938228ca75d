//! The actor of one connection: runs the driver that owns the socket, and writes the session's log line.
//! The actor runs the session in its own task until the session ends or hibernates. It takes no messages; killing it drops the driver.

use super::hibernation::Session;
use super::listener::{ListenerMessage, Security, turn_away};
use super::{Connection, Origin, Protocol, SessionContext, SessionEnd, SessionSummary, proxy};
use crate::limits::sessions::{LOGIN_OVERDUE_GRACE, REVOKED_GRACE};
use crate::tls::Tls;
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_core::ids::SessionId;
use mail_core::metrics::Metrics;
use ractor::{Actor, ActorProcessingErr, ActorRef};
use std::any::Any;
use std::io;
use std::net::SocketAddr;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::Instant;
use tokio::net::TcpStream;

/// See the module.
pub struct SessionActor {
    /// Keeps the session while it hibernates.
    pub listener: ActorRef<ListenerMessage>,
}

/// What a session starts from.
pub struct SessionStart {
    /// The accepted socket.
    pub stream: TcpStream,
    /// Whether the peer is a balancer: it must say first for whom it speaks.
    pub relayed: bool,
    /// What is spoken on it.
    pub protocol: Arc<dyn Protocol>,
    /// Whether a handshake comes first.
    pub security: Security,
    /// For the handshake.
    pub tls: Tls,
    /// Counts sessions.
    pub metrics: Arc<Metrics>,
    /// Handed to the driver.
    pub context: SessionContext,
}

/// A session at its end.
struct Ended {
    /// Who it was with: the client, also behind a balancer.
    peer: SocketAddr,
    /// Of no interest in the log: a balancer looked whether the node lives, or an address behind one had too many sessions.
    is_quiet: bool,
    summary: SessionSummary,
}

impl Actor for SessionActor {
    type Msg = ();
    /// Until the actor runs it.
    type State = Option<Session>;
    type Arguments = Session;

    async fn pre_start(&self, _: ActorRef<()>, session: Session) -> Result<Self::State, ActorProcessingErr> {
        Ok(Some(session))
    }

    async fn post_start(&self, myself: ActorRef<()>, state: &mut Self::State) -> Result<(), ActorProcessingErr> {
        if let Some(session) = state.take()
            && let Some(idle) = session.run_until_idle().await
        {
            // Fails only when the listener is gone, and its sessions end with it.
            let _ = self.listener.cast(ListenerMessage::Idle(idle));
        }
        myself.stop(None);
        Ok(())
    }
}

impl SessionStart {
    /// What an actor is to run.
    pub fn into_session(self) -> Session {
        Session::new(Box::new(self).run().boxed())
    }

    /// The whole session, also one that panics, is logged and counted before its permit is free.
    async fn run(self: Box<Self>) {
        let (protocol, context, started) = (self.protocol.name(), self.context.clone(), Instant::now());
        let metrics = Arc::clone(&self.metrics);
        let mut ended = Ended { peer: context.peer, is_quiet: false, summary: SessionSummary::default() };
        let session = AssertUnwindSafe(self.drive(&context, &mut ended));
        ended.summary = session.catch_unwind().await.unwrap_or_else(panicked);
        log(protocol, context.id, started, &ended);
        count(&metrics, &ended.summary);
    }

    /// Learns who the client is, makes the handshake if one comes first, and lets the protocol talk.
    async fn drive(self: Box<Self>, context: &SessionContext, ended: &mut Ended) -> SessionSummary {
        let served = async {
            // Boxed: a session does not keep the room of its handshake.
            match Box::pin(context.stop.run_until_cancelled(self.open(ended))).await {
                Some(Ok(session)) => session.await,
                Some(Err(end)) => SessionSummary { end, ..SessionSummary::default() },
                None => SessionSummary { end: SessionEnd::Stopped, ..SessionSummary::default() },
            }
        };
        tokio::select! {
            summary = served => match context.permit.revocation() {
                Some(reason) => SessionSummary { end: SessionEnd::Revoked(reason), ..summary },
                None => summary,
            },
            end = revoked(context) => SessionSummary { end, user: context.permit.account(), ..SessionSummary::default() },
            () = context.permit.displaced() => refused("evicted to make room for a client from another network"),
            () = overdue(context) => SessionSummary { end: SessionEnd::TimedOut, ..SessionSummary::default() },
        }
    }

    async fn open(self: Box<Self>, ended: &mut Ended) -> Result<BoxFuture<'static, SessionSummary>, SessionEnd> {
        let broken = |error: io::Error| SessionEnd::Broken(error.to_string());
        let SessionStart { stream, relayed, protocol, security, tls, context, .. } = *self;
        let connection = if relayed {
            let origin = proxy::read_header(&stream).await.map_err(broken)?;
            ended.is_quiet = origin == Origin::Balancer;
            if let Origin::Client { source, .. } = origin {
                ended.peer = source;
                if !protocol.speaks_for_many(source.ip())
                    && let Err(reason) = context.permit.count(source.ip())
                {
                    ended.is_quiet = true;
                    protocol.turned_away(source.ip(), reason);
                    turn_away(&stream, security, &*protocol, reason, context.permit.limit(reason));
                    return Err(SessionEnd::Refused("too many sessions from this address"));
                }
            }
            Connection::accept_relayed(stream, origin)
        } else {
            Connection::accept(stream)
        };
        let mut connection = connection.map_err(broken)?;
        if security == Security::Implicit {
            connection = connection.start_tls(&tls).await.map_err(broken)?;
        }
        Ok(protocol.serve(connection, SessionContext { peer: ended.peer, ..context }))
    }
}

/// Waits until a session should long have logged in, and has not: a driver that waits for its client to take output does not
/// look at the clock.
async fn overdue(context: &SessionContext) {
    match context.login_by {
        Some(login_by) => tokio::time::sleep_until(login_by + LOGIN_OVERDUE_GRACE).await,
        None => std::future::pending().await,
    }
    if context.permit.is_logged_in() {
        std::future::pending::<()>().await;
    }
}

/// Stops the driver when its login is revoked, and returns when it has had its time to say so: one that waits for a slow client, or
/// is in the middle of a long response, is cut off (I18).
async fn revoked(context: &SessionContext) -> SessionEnd {
    let reason = context.permit.revoked().await;
    context.stop.cancel();
    tokio::time::sleep(REVOKED_GRACE).await;
    SessionEnd::Revoked(reason)
}

fn refused(reason: &'static str) -> SessionSummary {
    SessionSummary { end: SessionEnd::Refused(reason), ..SessionSummary::default() }
}

fn panicked(payload: Box<dyn Any + Send>) -> SessionSummary {
    let text = payload.downcast_ref::<&str>().map(|text| (*text).to_owned());
    let text = text.or_else(|| payload.downcast_ref::<String>().cloned());
    let end = SessionEnd::Panicked(text.unwrap_or_else(|| "no message".to_owned()));
    SessionSummary { end, ..SessionSummary::default() }
}

fn count(metrics: &Metrics, summary: &SessionSummary) {
    metrics.sessions.increment();
    metrics.session_messages.add(summary.messages);
    metrics.session_bytes_in.add(summary.traffic.bytes_in);
    metrics.session_bytes_out.add(summary.traffic.bytes_out);
    if matches!(summary.end, SessionEnd::Panicked(_)) {
        metrics.sessions_panicked.increment();
    }
}

/// The one line per session.
fn log(protocol: &str, session: SessionId, started: Instant, Ended { peer, is_quiet, summary }: &Ended) {
    let tls = summary.tls.map_or("", |tls| tls.version);
    let user = summary.user.as_deref().unwrap_or("");
    let duration_ms = u64::try_from(started.elapsed().as_millis()).unwrap_or(u64::MAX);
    let (bytes_in, bytes_out) = (summary.traffic.bytes_in, summary.traffic.bytes_out);
    let (commands, messages, end) = (summary.commands, summary.messages, &summary.end);
    if matches!(end, SessionEnd::Panicked(_)) {
        tracing::error!(protocol, %session, %peer, %end, "session");
    } else if *is_quiet {
        tracing::debug!(protocol, %session, %peer, commands, duration_ms, %end, "a session of no interest");
    } else {
        tracing::info!(
            protocol, %session, %peer, user, tls, bytes_in, bytes_out, commands, messages, duration_ms, %end, "session"
        );
    }
}
