//! What the messages of a JMAP WebSocket (RFC 8887) ask of an account. `web` carries them.

use super::UserMail;
use super::answers::{details, status_of};
use super::revocation::UNAUTHORIZED;
use futures::FutureExt;
use mail_api::mail::SocketMessage;
use protocols_jmap::websocket::{self, Message};
use std::sync::Arc;

/// Parses a message; a request in it is carried out when its future is polled.
pub(super) fn message(account: Arc<UserMail>, text: &str) -> SocketMessage {
    let (id, request) = match Message::parse(text) {
        Message::Request { id, request } => (id, request),
        Message::PushEnable { types, since } => return SocketMessage::PushEnable { types, since },
        Message::PushDisable => return SocketMessage::PushDisable,
    };
    let answer = async move {
        if let Some(reason) = account.revocation() {
            return websocket::error(details(UNAUTHORIZED, "about:blank", reason.text()), id);
        }
        let request = match request {
            Ok(request) => request,
            Err(error) => return websocket::error(error.to_problem(), id),
        };
        match account.carry_out(request).await {
            Ok(response) => websocket::response(response, id),
            Err(error) => websocket::error(details(status_of(error), "about:blank", &error.to_string()), id),
        }
    };
    SocketMessage::Request(answer.boxed())
}
