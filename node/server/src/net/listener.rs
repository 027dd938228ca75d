//! The actor of one listening socket: an accept task takes permits and hands sockets to it, it starts session actors.
//! It also keeps the sessions that hibernate.
//! Sessions that fail are reported and change nothing else; an accept task that fails is started again after a pause,
//! and the sessions go on.

use super::hibernation::Session;
use super::session_actor::{SessionActor, SessionStart};
use super::{Balancers, BoundListener, BoundSocket, Gate, Permit, Permits, Protocol, Refused, SessionContext};
use crate::limits::ACCEPT_FAILURE_PAUSE;
use crate::limits::sessions::{LOGIN_TIME_MAX, REFUSALS_LOG_INTERVAL};
use crate::tls::Tls;
use futures::FutureExt;
use mail_core::ids::SessionId;
use mail_core::metrics::Metrics;
use protocols_base::store::Limit;
use ractor::{Actor, ActorProcessingErr, ActorRef, SupervisionEvent};
use std::net::SocketAddr;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use tokio::net::TcpStream;
use tokio::task::JoinSet;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use tokio_util::task::AbortOnDropHandle;

/// A protocol and where it is to be spoken.
#[derive(Clone)]
pub struct ListenerSpec {
    /// The name in the table of listeners, such as `submissions`.
    pub name: &'static str,
    /// Where, bound already.
    pub sockets: Vec<BoundSocket>,
    /// How it is protected.
    pub security: Security,
    /// What is spoken.
    pub protocol: Arc<dyn Protocol>,
    /// Peers that speak for others and say for whom.
    pub balancers: Balancers,
}

/// How connections of a listener are protected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Security {
    /// Not at all.
    Plain,
    /// Plain at first; the protocol can upgrade.
    StartTls,
    /// TLS from the first byte (RFC 8314).
    Implicit,
}

/// See the module.
pub struct ListenerActor;

/// What a listener starts from; kept by the supervisor to start it again.
#[derive(Clone)]
pub struct ListenerStart {
    /// What and how.
    pub spec: ListenerSpec,
    /// The bound socket.
    pub bound: BoundListener,
    /// Shared with all listeners.
    pub permits: Permits,
    /// For handshakes.
    pub tls: Tls,
    /// Counts sessions.
    pub metrics: Arc<Metrics>,
    /// Whether sessions are taken.
    pub gate: Gate,
    /// The next session's number, shared with all listeners.
    pub next_session: Arc<AtomicU64>,
}

/// The right to be a session.
pub struct Admission {
    permit: Permit,
    /// Cancelled when the session is to end.
    stop: CancellationToken,
}

/// Messages from the accept task and the sessions.
pub enum ListenerMessage {
    /// A connection with the right to exist.
    Accepted(TcpStream, SocketAddr, Admission),
    /// The accept task ended although the node is not stopping.
    AcceptFailed,
    /// The pause after that is over.
    AcceptAgain,
    /// A session has given up its actor.
    Idle(Session),
    /// A session that hibernated needs an actor again.
    Woken(Session),
}

/// What the actor remembers.
pub struct ListenerState {
    start: ListenerStart,
    /// Dropping it stops accepting.
    accepting: AbortOnDropHandle<()>,
    /// Dropping it ends the sessions that have no actor.
    hibernating: JoinSet<()>,
}

impl Actor for ListenerActor {
    type Msg = ListenerMessage;
    type State = ListenerState;
    type Arguments = ListenerStart;

    async fn pre_start(
        &self,
        myself: ActorRef<ListenerMessage>,
        start: ListenerStart,
    ) -> Result<ListenerState, ActorProcessingErr> {
        let accepting = accept_in_task(&myself, &start);
        Ok(ListenerState { start, accepting, hibernating: JoinSet::new() })
    }

    async fn handle(
        &self,
        myself: ActorRef<ListenerMessage>,
        message: ListenerMessage,
        state: &mut ListenerState,
    ) -> Result<(), ActorProcessingErr> {
        match message {
            ListenerMessage::Accepted(stream, peer, admission) => {
                start_actor(&myself, &state.start, new_session(&state.start, stream, peer, admission)).await;
            }
            ListenerMessage::Idle(session) => {
                state.hibernating.spawn(session.hibernate().map(move |session| {
                    // Fails only when the listener is gone, and its sessions end with it.
                    let _ = myself.cast(ListenerMessage::Woken(session));
                }));
            }
            ListenerMessage::Woken(session) => {
                start_actor(&myself, &state.start, session).await;
                while state.hibernating.try_join_next().is_some() {}
            }
            ListenerMessage::AcceptFailed => {
                tracing::error!(listener = state.start.spec.name, "accept task failed, restarting");
                // The timer lives no longer than this actor: a message to a stopped one goes nowhere.
                drop(myself.send_after(ACCEPT_FAILURE_PAUSE, || ListenerMessage::AcceptAgain));
            }
            ListenerMessage::AcceptAgain => state.accepting = accept_in_task(&myself, &state.start),
        }
        Ok(())
    }

    /// One for one: a session that ends or fails concerns nobody else.
    async fn handle_supervisor_evt(
        &self,
        _: ActorRef<ListenerMessage>,
        event: SupervisionEvent,
        state: &mut ListenerState,
    ) -> Result<(), ActorProcessingErr> {
        if let SupervisionEvent::ActorFailed(_, error) = event {
            tracing::error!(listener = state.start.spec.name, %error, "session actor failed");
        }
        Ok(())
    }
}

fn new_session(start: &ListenerStart, stream: TcpStream, peer: SocketAddr, admission: Admission) -> Session {
    let id = SessionId(start.next_session.fetch_add(1, Ordering::Relaxed));
    let stop = admission.stop.child_token();
    let permit = Arc::new(admission.permit);
    let login_by = permit.pool().has_login().then(|| Instant::now() + LOGIN_TIME_MAX);
    let session = SessionStart {
        stream,
        relayed: start.spec.balancers.contains(peer.ip()),
        protocol: Arc::clone(&start.spec.protocol),
        security: start.spec.security,
        tls: start.tls.clone(),
        metrics: Arc::clone(&start.metrics),
        context: SessionContext { id, peer, stop, login_by, permit },
    };
    session.into_session()
}

async fn start_actor(listener: &ActorRef<ListenerMessage>, start: &ListenerStart, session: Session) {
    let actor = SessionActor { listener: listener.clone() };
    if let Err(error) = SessionActor::spawn_linked(None, actor, session, listener.get_cell()).await {
        tracing::error!(listener = start.spec.name, %error, "failed to start a session");
    }
}

/// Accepts in a task of its own, since a handler must not wait; a panic there is told to the actor.
fn accept_in_task(listener: &ActorRef<ListenerMessage>, start: &ListenerStart) -> AbortOnDropHandle<()> {
    let (listener, start) = (listener.clone(), start.clone());
    AbortOnDropHandle::new(tokio::spawn(async move {
        let accepting = AssertUnwindSafe(accept_loop(listener.clone(), start));
        if accepting.catch_unwind().await.is_err() {
            // Fails only when the actor is gone.
            let _ = listener.cast(ListenerMessage::AcceptFailed);
        }
    }))
}

async fn accept_loop(listener: ActorRef<ListenerMessage>, start: ListenerStart) {
    let mut refusals = Refusals::default();
    loop {
        let accepted = tokio::select! {
            () = start.gate.stop().cancelled() => return,
            accepted = start.bound.socket.accept() => accepted,
        };
        let (stream, peer) = match accepted {
            Ok((stream, peer)) => (stream, SocketAddr::new(peer.ip().to_canonical(), peer.port())),
            Err(error) => {
                tracing::warn!(listener = start.spec.name, %error, "accept failed");
                tokio::time::sleep(ACCEPT_FAILURE_PAUSE).await;
                continue;
            }
        };
        match admit(&start, peer) {
            Ok(admission) => {
                if listener.cast(ListenerMessage::Accepted(stream, peer, admission)).is_err() {
                    return;
                }
            }
            Err(reason) => {
                match reason {
                    // Expected while an operator drains the node.
                    Refused::Closed => tracing::debug!(listener = start.spec.name, %peer, "sent elsewhere"),
                    _ => refusals.log(start.spec.name, peer, reason),
                }
                start.spec.protocol.turned_away(peer.ip(), reason);
                let limit = start.permits.limit(start.spec.protocol.pool(), reason);
                turn_away(&stream, start.spec.security, &*start.spec.protocol, reason, limit);
            }
        }
    }
}

/// Connections refused since the last line about them: a flood writes few lines.
#[derive(Default)]
struct Refusals {
    count: u64,
    logged: Option<Instant>,
}

impl Refusals {
    fn log(&mut self, listener: &'static str, peer: SocketAddr, reason: Refused) {
        self.count += 1;
        if self.logged.is_none_or(|at| at.elapsed() >= REFUSALS_LOG_INTERVAL) {
            tracing::warn!(listener, %peer, ?reason, connections = self.count, "connections rejected, most recently from this peer");
            (self.count, self.logged) = (0, Some(Instant::now()));
        }
    }
}

fn admit(start: &ListenerStart, peer: SocketAddr) -> Result<Admission, Refused> {
    let stop = start.gate.enter().ok_or(Refused::Closed)?;
    let is_shared = start.spec.balancers.contains(peer.ip()) || start.spec.protocol.speaks_for_many(peer.ip());
    let pool = start.spec.protocol.pool();
    let permit = if is_shared { start.permits.take_uncounted(pool) } else { start.permits.take(pool, peer.ip()) };
    Ok(Admission { permit: permit?, stop })
}

/// Says the protocol's word for "come back later" into the fresh socket's empty buffer, never waiting for the peer.
pub(super) fn turn_away(
    stream: &TcpStream,
    security: Security,
    protocol: &dyn Protocol,
    reason: Refused,
    limit: Limit,
) {
    if security != Security::Implicit {
        let line =
            if reason == Refused::Closed { protocol.closed_line().to_owned() } else { protocol.busy_line(limit) };
        // A peer that cannot even take one line learns it from the closed connection.
        let _ = stream.try_write(line.as_bytes());
    }
}
