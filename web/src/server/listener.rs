//! Accepting HTTP connections: a bounded number, each for a bounded time, and always one more (see [`Places`]).

use super::connection_limiter::{Place, Places};
use super::proxies::Proxies;
use crate::limits::{ACCEPT_FAILURE_PAUSE, Bounds, REQUEST_RATE_MIN};
use axum::extract::connect_info::Connected;
use axum::serve::{IncomingStream, Listener};
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::{Instant, Sleep, sleep, sleep_until};

/// Where connections come from.
pub trait Incoming: Send + 'static {
    /// The next connection and its client, who may be another than the socket's peer.
    ///
    /// # Errors
    /// As the system says; asking again is fine.
    fn accept(&mut self) -> impl Future<Output = io::Result<(TcpStream, SocketAddr)>> + Send;

    /// Where connections are accepted.
    ///
    /// # Errors
    /// As the system says.
    fn local_address(&self) -> io::Result<SocketAddr>;
}

impl Incoming for Arc<TcpListener> {
    async fn accept(&mut self) -> io::Result<(TcpStream, SocketAddr)> {
        TcpListener::accept(self).await
    }

    fn local_address(&self) -> io::Result<SocketAddr> {
        self.local_addr()
    }
}

/// A listener that accepts whoever comes.
pub struct BoundedListener<I> {
    incoming: I,
    places: Places,
    bounds: Bounds,
}

/// A connection with its place and its end.
pub struct BoundedStream {
    stream: TcpStream,
    /// When it ends: at the end of its lifetime, or earlier without a request.
    end: Pin<Box<Sleep>>,
    /// The end of its lifetime, which begins anew when the client sends something.
    last_end: Instant,
    bounds: Bounds,
    place: Place,
    /// It has ended; what still waits is not asked again.
    is_over: bool,
}

/// Who asks.
#[derive(Clone, Copy, Debug)]
pub struct Peer(pub IpAddr);

impl<I: Incoming> BoundedListener<I> {
    /// Over a bound socket.
    pub fn new(incoming: I, bounds: Bounds, proxies: Proxies) -> Self {
        BoundedListener { incoming, places: Places::new(bounds, proxies), bounds }
    }
}

impl<I: Incoming> Listener for BoundedListener<I> {
    type Io = BoundedStream;
    type Addr = SocketAddr;

    async fn accept(&mut self) -> (BoundedStream, SocketAddr) {
        loop {
            match self.incoming.accept().await {
                Ok((stream, peer)) => {
                    // Otherwise the end of a longer response waits 40 ms for the client's delayed acknowledgement.
                    let _ = stream.set_nodelay(true);
                    return (BoundedStream::new(stream, self.places.take(peer.ip()), self.bounds), peer);
                }
                Err(error) => tracing::warn!(%error, "http: accept failed"),
            }
            sleep(ACCEPT_FAILURE_PAUSE).await;
        }
    }

    fn local_addr(&self) -> io::Result<SocketAddr> {
        self.incoming.local_address()
    }
}

impl<I: Incoming> Connected<IncomingStream<'_, BoundedListener<I>>> for Peer {
    fn connect_info(stream: IncomingStream<'_, BoundedListener<I>>) -> Self {
        Peer(stream.remote_addr().ip().to_canonical())
    }
}

impl BoundedStream {
    fn new(stream: TcpStream, place: Place, bounds: Bounds) -> Self {
        let now = Instant::now();
        let end = Box::pin(sleep_until(now + bounds.request_timeout));
        BoundedStream { stream, end, bounds, last_end: now + bounds.lifetime, place, is_over: false }
    }

    fn check(&mut self, context: &mut Context<'_>) -> io::Result<()> {
        self.is_over = self.is_over
            || self.end.as_mut().poll(context).is_ready()
            || pin!(&mut self.place.lost).poll(context).is_ready();
        if self.is_over {
            return Err(io::ErrorKind::TimedOut.into());
        }
        Ok(())
    }

    /// Progress earns time, so that the largest upload can arrive over a slow line.
    fn received(&mut self, bytes: usize) {
        let (now, earned) = (Instant::now(), Duration::from_secs(bytes as u64) / REQUEST_RATE_MIN);
        let end = (self.end.deadline() + earned).min(now + self.bounds.request_timeout);
        self.end.as_mut().reset(end);
        self.last_end = now + self.bounds.lifetime;
    }

    /// A response follows a whole request: the time for the next one begins.
    fn responded(&mut self) {
        let end = (Instant::now() + self.bounds.request_timeout).min(self.last_end);
        self.end.as_mut().reset(end);
    }
}

impl AsyncRead for BoundedStream {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        self.check(context)?;
        let before = buffer.filled().len();
        let read = pin!(&mut self.stream).poll_read(context, buffer);
        if buffer.filled().len() > before {
            self.received(buffer.filled().len() - before);
        }
        read
    }
}

impl AsyncWrite for BoundedStream {
    fn poll_write(mut self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        self.check(context)?;
        let written = pin!(&mut self.stream).poll_write(context, bytes);
        if written.is_ready() {
            self.responded();
        }
        written
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        pin!(&mut self.stream).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        pin!(&mut self.stream).poll_shutdown(context)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::PEOPLE;

    #[tokio::test(start_paused = true)]
    async fn a_slow_upload_outlasts_the_request_timeout_and_a_trickle_does_not() {
        let socket = Arc::new(TcpListener::bind("127.0.0.1:0").await.unwrap());
        let _client = TcpStream::connect(socket.local_addr().unwrap()).await.unwrap();
        let mut listener = BoundedListener::new(socket, PEOPLE, Proxies::default());
        let (mut stream, _) = listener.accept().await;
        for (rate, is_open) in [(REQUEST_RATE_MIN as usize, true), (100, false)] {
            for _ in 0..2 * PEOPLE.request_timeout.as_secs() {
                tokio::time::advance(Duration::from_secs(1)).await;
                stream.received(rate);
            }
            assert_eq!(stream.end.deadline() > Instant::now(), is_open);
        }
    }
}
