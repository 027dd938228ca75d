//! Incoming connections: which of them are accepted, and which part of the handler serves a stream.
//!
//! Nothing that arrives has any effect before the connection is admitted: it needs a certificate of this cluster, for a
//! node that the directory lists, with the key that it pins.

use crate::limits::{FRAME_BYTES_FIRST, FRAME_BYTES_MAX, HANDSHAKE_TIMEOUT, REQUEST_BYTES_MAX};
use crate::runtime::{Instant, timeout};
use crate::transport::error::{AdmissionError, CallError, Code, describe};
use crate::transport::fault::is_tls_alert;
use crate::transport::frame::{Duplex, FrameReceiver, FrameSender};
use crate::transport::protocol::{JOIN_PROTOCOL, VERSION, is_of_members};
use crate::transport::quic::QuicTransport;
use crate::transport::quic::dial::peer_certificate;
use crate::transport::quic::duplicate_process::Instance;
use crate::transport::quic::handshake_limit::{HandshakeDecision, HandshakePermit};
use crate::transport::quic::join_handshake;
use crate::transport::quic::peer_table::Admission;
use crate::transport::service::Service;
use model::NodeId;
use quinn::crypto::rustls::HandshakeData;
use quinn::{Connection, ConnectionError, Incoming, RecvStream, SendStream};
use rustls::pki_types::CertificateDer;
use std::any::Any;
use std::sync::Arc;
use tokio::sync::Semaphore;

/// What a peer must not send.
#[derive(Debug, thiserror::Error)]
enum BadStream {
    #[error("stream with unknown version {version} or service {number}")]
    Head { version: u8, number: u8 },
    #[error("invalid frame for {0:?}: {1}")]
    Frame(Service, CallError),
}

/// Accepts connections until the endpoint is closed.
pub async fn run(quic: Arc<QuicTransport>) {
    while let Some(incoming) = quic.endpoint.accept().await {
        let (from, is_validated) = (incoming.remote_address().ip(), incoming.remote_address_validated());
        match quic.handshake_limits.take(from, is_validated, |address| quic.peer_table.lock().is_peer_address(address))
        {
            HandshakeDecision::Serve(permit) => {
                let serving = quic.clone();
                quic.clone().spawn(async move {
                    if let Some((connection, client)) = greet(&serving, incoming).await {
                        serve(serving, connection, client, permit).await;
                    }
                });
            }
            // RFC 9000 section 8.1.2: a sender with a forged source address never receives the token.
            HandshakeDecision::Retry => {
                if let Err(error) = incoming.retry() {
                    error.into_incoming().ignore();
                }
            }
            HandshakeDecision::Ignore => incoming.ignore(),
        }
    }
}

enum Client {
    Member(NodeId),
    Joining,
}

/// Finishes the handshake and identifies the peer; `None` when the connection is rejected, which was logged.
async fn greet(quic: &QuicTransport, incoming: Incoming) -> Option<(Connection, Client)> {
    let from = incoming.remote_address().ip().to_string();
    let (connection, protocol) = match timeout(HANDSHAKE_TIMEOUT, handshake(quic, incoming)).await {
        Ok(Ok(finished)) => finished,
        Ok(Err(error)) => {
            quic.log_throttle.log(&from, &format!("connection rejected: {}", describe(&error)));
            return None;
        }
        Err(_) => {
            quic.log_throttle.log(&from, "connection handshake timed out");
            return None;
        }
    };
    if protocol.as_deref() == Some(JOIN_PROTOCOL) {
        return Some((connection, Client::Joining));
    }
    let admitted = match peer_certificate(&connection) {
        Some(certificate) if is_of_members(protocol.as_deref()) => admit(quic, &certificate, &connection).await,
        _ => Err(AdmissionError::NoCertificate),
    };
    match admitted {
        Ok(node) => Some((connection, Client::Member(node))),
        Err(reason) => {
            quic.log_throttle.log(&from, &format!("connection rejected: {reason}"));
            connection.close(reason.code().number(), format!("rejected by the peer: {reason}").as_bytes());
            None
        }
    }
}

/// The connection, and the protocol that its client has asked for.
async fn handshake(quic: &QuicTransport, incoming: Incoming) -> Result<(Connection, Option<Vec<u8>>), ConnectionError> {
    let from = incoming.remote_address();
    let mut connecting = incoming.accept()?;
    let protocol_of = |data: Box<dyn Any>| data.downcast::<HandshakeData>().ok()?.protocol;
    let first_protocol = protocol_of(connecting.handshake_data().await?);

    let connected = connecting.await;
    if connected.as_ref().is_err_and(is_tls_alert) && is_of_members(first_protocol.as_deref()) {
        quic.peer_table.lock().foreign_peers.record(from, Instant::now());
    }

    // A client that is asked for another key share has no protocol until its second hello (RFC 8446 section 4.1.4).
    let connection = connected?;
    let protocol = connection.handshake_data().and_then(protocol_of);
    Ok((connection, protocol))
}

/// Admits a member, unless another process of it is connected and alive.
async fn admit(
    quic: &QuicTransport,
    certificate: &CertificateDer<'_>,
    connection: &Connection,
) -> Result<NodeId, AdmissionError> {
    let heard = timeout(HANDSHAKE_TIMEOUT, Instance::receive_hello(connection)).await;
    let instance = heard.map_err(|_| AdmissionError::NoHello)??;
    loop {
        let admission = quic.peer_table.lock().admit(certificate, connection, instance)?;
        match admission {
            Admission::Member(node) => return Ok(node),
            Admission::Conflicting(node, conflicting) => quic.replace_dead(node, &conflicting).await?,
        }
    }
}

/// A member releases its permit; a joining node keeps it, so that one address cannot use up those of all joining nodes.
async fn serve(quic: Arc<QuicTransport>, connection: Connection, client: Client, permit: HandshakePermit) {
    match client {
        Client::Joining => join_handshake::serve(&quic, connection).await,
        Client::Member(node) => {
            drop(permit);
            if quic.instance.send_hello(&connection).await.is_err() {
                return;
            }
            let room = Arc::new(Semaphore::new(REQUEST_BYTES_MAX));
            while let Ok((send, receive)) = connection.accept_bi().await {
                let (serving, room) = (quic.clone(), room.clone());
                quic.clone().spawn(async move {
                    if let Err(reason) = serve_stream(&serving, node, &room, send, receive).await {
                        serving.log_throttle.log(&format!("node {}", node.0), &reason.to_string());
                    }
                });
            }
            let end = connection.closed().await;
            quic.rejections.ended(node, &end);
            if let Some(outgoing) =
                quic.peer_table.lock().outgoing(node).filter(|_| Code::LargePacketsLost.has_closed(&end))
            {
                outgoing.record_large_packets_lost();
            }
        }
    }
}

/// Serves one stream; an error is a violation of the protocol, not a lost connection.
async fn serve_stream(
    quic: &QuicTransport,
    from: NodeId,
    room: &Semaphore,
    send: SendStream,
    mut receive: RecvStream,
) -> Result<(), BadStream> {
    let mut head = [0; 2];
    if !matches!(timeout(HANDSHAKE_TIMEOUT, receive.read_exact(&mut head)).await, Ok(Ok(()))) {
        return Ok(());
    }
    let [version, number] = head;
    let mut duplex = Duplex { sender: FrameSender::new(send), receiver: FrameReceiver::new(receive, FRAME_BYTES_MAX) };
    let service = Service::of_number(number).filter(|_| version == VERSION);
    let Some(service) = service else {
        duplex.sender.reset(Code::BadHead);
        duplex.receiver.stop(Code::BadHead);
        return Err(BadStream::Head { version, number });
    };
    duplex.sender.set_priority(service);
    let read = match service.is_stream() {
        true => stream(quic, from, service, duplex).await,
        false => call(quic, from, service, room, duplex).await,
    };
    read.map_err(|error| BadStream::Frame(service, error))
}

async fn stream(quic: &QuicTransport, from: NodeId, service: Service, mut duplex: Duplex) -> Result<(), CallError> {
    match duplex.receiver.next().await {
        Ok(Some(head)) => {
            quic.handler.stream(from, service, head, duplex).await;
            Ok(())
        }
        other => duplex.give_up(other.err()),
    }
}

async fn call(
    quic: &QuicTransport,
    from: NodeId,
    service: Service,
    room: &Semaphore,
    mut duplex: Duplex,
) -> Result<(), CallError> {
    let bytes = match duplex.receiver.length().await {
        Ok(Some(bytes)) => bytes,
        other => return duplex.give_up(other.err()),
    };
    // Small requests never wait: votes and heartbeats are among them, on which the larger ones depend.
    let wanted = if bytes <= FRAME_BYTES_FIRST { 0 } else { u32::try_from(bytes).unwrap_or(u32::MAX) };
    let Ok(permit) = room.acquire_many(wanted).await else { return Ok(()) };
    match duplex.receiver.next().await {
        Ok(Some(request)) => {
            let answer = quic.handler.call(from, service, request).await;
            duplex.receiver.read_end();
            // The caller may be gone.
            let _ = duplex.sender.answer(answer).await;
            drop(permit);
            Ok(())
        }
        other => duplex.give_up(other.err()),
    }
}

impl Duplex {
    /// Ends a stream whose frames cannot be read; an error when its sender violated the protocol.
    fn give_up(mut self, error: Option<CallError>) -> Result<(), CallError> {
        match error {
            Some(error @ CallError::Refused(_)) => {
                self.sender.reset(Code::BadFrame);
                Err(error)
            }
            _ => Ok(()),
        }
    }
}
