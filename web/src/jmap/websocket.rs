//! JMAP over WebSocket (RFC 8887): one task per connection, which starts requests, pushes state changes and pings. Requests run side
//! by side; their responses are sent in the order in which they are ready.

use super::state_change::Types;
use crate::auth::login::{ListedOrigin, User};
use crate::handler::server;
use crate::limits::{
    PING_INTERVAL_MAX, REQUEST_BYTES_MAX, REQUESTS_PER_SOCKET_MAX, SOCKET_BUFFER_BYTES, SOCKET_MESSAGE_BYTES_MAX,
    SOCKET_SEND_TIMEOUT, SOCKET_SETTINGS_PER_PING_MAX,
};
use axum::Extension;
use axum::extract::ws::{CloseFrame, Message, WebSocket, WebSocketUpgrade, close_code};
use axum::http::request::Parts;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use futures::StreamExt;
use futures::stream::BoxStream;
use mail_api::mail::{MailAccount, SocketMessage, StateChange};
use std::sync::Arc;
use tokio::sync::watch;
use tokio::task::{JoinError, JoinSet};
use tokio::time::{MissedTickBehavior, interval, timeout};

/// The subprotocol (RFC 8887 section 4.2).
const PROTOCOL: &str = "jmap";

/// Its sender is dropped when the node stops.
#[derive(Clone)]
pub struct Stopping(pub watch::Receiver<()>);

/// Opens a WebSocket for a client that has logged in with the handshake.
pub async fn websocket(
    User(account): User,
    Extension(stopping): Extension<Stopping>,
    parts: Parts,
    upgrade: WebSocketUpgrade,
) -> Response {
    // RFC 6455 section 10.2: browsers let pages of any site connect, with the credentials they know for this one.
    let origin = parts.headers.get(header::ORIGIN).filter(|_| parts.extensions.get::<ListedOrigin>().is_none());
    if origin.is_some_and(|origin| server(&parts).is_none_or(|server| origin.as_bytes() != server.as_bytes())) {
        return (StatusCode::FORBIDDEN, "cross-site connection rejected\n").into_response();
    }
    let upgrade = upgrade.protocols([PROTOCOL]);
    if upgrade.selected_protocol().is_none() {
        return (StatusCode::BAD_REQUEST, "the jmap subprotocol is required\n").into_response();
    }
    upgrade
        .read_buffer_size(SOCKET_BUFFER_BYTES)
        .write_buffer_size(0)
        .max_frame_size(SOCKET_MESSAGE_BYTES_MAX)
        .max_message_size(SOCKET_MESSAGE_BYTES_MAX)
        .on_upgrade(|socket| async {
            let ended = account.clone().ended();
            let mut connection = Connection::new(socket, account);
            // Around everything: a send that waits for the client must not delay the end (I18).
            let reason = tokio::select! {
                biased;
                reason = ended => Some((close_code::POLICY, reason)),
                reason = connection.serve(stopping) => reason,
            };
            connection.requests.abort_all();
            if let Some((code, reason)) = reason {
                let frame = CloseFrame { code, reason: reason.into() };
                // A client that is gone needs no farewell.
                let _ = timeout(SOCKET_SEND_TIMEOUT, connection.socket.send(Message::Close(Some(frame)))).await;
            }
        })
}

struct Connection {
    socket: WebSocket,
    account: Arc<dyn MailAccount>,
    /// Requests under way: the length of each, and its response.
    requests: JoinSet<(usize, String)>,
    /// Bytes of the requests under way.
    request_bytes: usize,
    push: Option<(Types, BoxStream<'static, StateChange>)>,
    /// Messages since the last ping that were no requests.
    settings: usize,
    /// Whether the client has sent anything since the last ping.
    is_alive: bool,
}

/// Why the server closes the connection; `None` when the client did or is gone.
type Closed = Option<(u16, &'static str)>;

impl Connection {
    fn new(socket: WebSocket, account: Arc<dyn MailAccount>) -> Connection {
        let requests = JoinSet::new();
        Connection { socket, account, requests, request_bytes: 0, push: None, settings: 0, is_alive: true }
    }

    /// Returns when the connection is to end.
    async fn serve(&mut self, Stopping(mut stopping): Stopping) -> Closed {
        let mut pings = interval(PING_INTERVAL_MAX);
        pings.set_missed_tick_behavior(MissedTickBehavior::Delay);
        pings.reset();
        loop {
            // Nothing is read while there is no room: the client's writes wait.
            let has_room = self.requests.len() < REQUESTS_PER_SOCKET_MAX && self.request_bytes < REQUEST_BYTES_MAX;
            let goes_on = tokio::select! {
                _ = stopping.changed() => Err(Some((close_code::AWAY, "server shutting down"))),
                Some(done) = self.requests.join_next() => self.respond(done).await,
                change = next(&mut self.push) => self.push(change).await,
                _ = pings.tick() => self.ping().await,
                received = self.socket.recv(), if has_room => match received {
                    Some(Ok(message)) => self.receive(message),
                    // Gone, or it breaks the protocol.
                    Some(Err(_)) | None => Err(None),
                },
            };
            if let Err(closed) = goes_on {
                return closed;
            }
        }
    }

    fn receive(&mut self, message: Message) -> Result<(), Closed> {
        self.is_alive = true;
        let asked = match message {
            Message::Text(text) => Some((text.len(), self.account.clone().message(&text))),
            // RFC 8887 section 4.3.1.
            Message::Binary(_) => return Err(Some((close_code::UNSUPPORTED, "only text messages are supported"))),
            // The library answers pings.
            Message::Ping(_) | Message::Pong(_) => None,
            Message::Close(_) => return Err(None),
        };
        if let Some((length, SocketMessage::Request(request))) = asked {
            self.request_bytes += length;
            self.requests.spawn(async move { (length, request.await) });
            return Ok(());
        }
        match asked {
            Some((_, SocketMessage::PushEnable { types, since })) => {
                self.push = Some((Types(types), self.account.clone().events(since)));
            }
            Some((_, SocketMessage::PushDisable)) => self.push = None,
            _ => {}
        }
        self.settings += 1;
        if self.settings > SOCKET_SETTINGS_PER_PING_MAX {
            return Err(Some((close_code::POLICY, "too many invalid messages")));
        }
        Ok(())
    }

    async fn respond(&mut self, done: Result<(usize, String), JoinError>) -> Result<(), Closed> {
        let Ok((length, response)) = done else { return Err(Some((close_code::ERROR, "a request failed"))) };
        self.request_bytes -= length;
        self.send(Message::text(response)).await
    }

    async fn push(&mut self, change: Option<StateChange>) -> Result<(), Closed> {
        let Some(change) = change else {
            self.push = None;
            return Ok(());
        };
        let message = self.push.as_ref().and_then(|(types, _)| types.message(change));
        if let Some(message) = message { self.send(Message::text(message)).await } else { Ok(()) }
    }

    /// RFC 6455 section 5.5.2. Balancers and this server's own port end silent connections.
    async fn ping(&mut self) -> Result<(), Closed> {
        // While requests fill their bound, answers to pings are not read.
        if !self.is_alive && self.requests.is_empty() {
            return Err(None);
        }
        (self.is_alive, self.settings) = (false, 0);
        self.send(Message::Ping(Default::default())).await
    }

    async fn send(&mut self, message: Message) -> Result<(), Closed> {
        match timeout(SOCKET_SEND_TIMEOUT, self.socket.send(message)).await {
            Ok(Ok(())) => Ok(()),
            Ok(Err(_)) | Err(_) => Err(None),
        }
    }
}

/// The next state change; pending while none are pushed.
async fn next(push: &mut Option<(Types, BoxStream<'static, StateChange>)>) -> Option<StateChange> {
    match push {
        Some((_, changes)) => changes.next().await,
        None => std::future::pending().await,
    }
}

#[cfg(test)]
mod tests;
