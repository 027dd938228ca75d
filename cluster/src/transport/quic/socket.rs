//! The UDP socket of the cluster port: its buffers, and the size of its datagrams.

use crate::limits::{DATAGRAM_BYTES_ETHERNET, DATAGRAM_BYTES_MAX, SOCKET_BUFFER_BYTES};
use quinn::udp::{RecvMeta, Transmit};
use quinn::{AsyncUdpSocket, Runtime, TokioRuntime, UdpPoller};
use rustix::net::sockopt;
use std::io::{self, IoSliceMut};
use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

/// The headers of IPv6 and UDP.
const HEADER_BYTES: u32 = 48;

/// The UDP payload up to which the path to `peer` is probed (RFC 8899). Probes beyond the route's MTU would all be lost.
pub fn datagram_bytes_max(peer: SocketAddr) -> u16 {
    route_mtu(peer).map_or(DATAGRAM_BYTES_ETHERNET, probed_within)
}

fn probed_within(mtu: u32) -> u16 {
    let payload = u16::try_from(mtu.saturating_sub(HEADER_BYTES)).unwrap_or(u16::MAX);
    payload.clamp(DATAGRAM_BYTES_ETHERNET, DATAGRAM_BYTES_MAX)
}

/// Connecting a UDP socket only looks up the route: it neither sends nor blocks.
fn route_mtu(peer: SocketAddr) -> io::Result<u32> {
    let any = if peer.is_ipv4() { Ipv4Addr::UNSPECIFIED.into() } else { Ipv6Addr::UNSPECIFIED.into() };
    let socket = UdpSocket::bind(SocketAddr::new(any, 0))?;
    socket.connect(peer)?;
    Ok(if peer.is_ipv4() { sockopt::ip_mtu(&socket)? } else { sockopt::ipv6_mtu(&socket)? })
}

/// Prepares a bound socket for quinn.
pub fn wrap(socket: UdpSocket) -> io::Result<Arc<dyn AsyncUdpSocket>> {
    if sockopt::socket_recv_buffer_size(&socket).is_ok_and(|bytes| bytes < SOCKET_BUFFER_BYTES)
        && let Err(error) = sockopt::set_socket_recv_buffer_size(&socket, SOCKET_BUFFER_BYTES)
    {
        tracing::debug!(%error, "the cluster port keeps the default receive buffer");
    }
    Ok(Arc::new(Socket(TokioRuntime.wrap_udp_socket(socket)?)))
}

/// tokio's socket, but for the memory that quinn allocates to read from it.
#[derive(Debug)]
struct Socket(Arc<dyn AsyncUdpSocket>);

impl AsyncUdpSocket for Socket {
    /// quinn would allocate 13 MB, for 64 of the largest datagrams in each read. The kernel coalesces at most 64 KiB.
    fn max_receive_segments(&self) -> usize {
        self.0.max_receive_segments().min(u16::MAX.div_ceil(DATAGRAM_BYTES_MAX).into())
    }

    fn max_transmit_segments(&self) -> usize {
        self.0.max_transmit_segments().min((u16::MAX / DATAGRAM_BYTES_MAX).into())
    }

    fn create_io_poller(self: Arc<Self>) -> Pin<Box<dyn UdpPoller>> {
        self.0.clone().create_io_poller()
    }

    fn try_send(&self, transmit: &Transmit<'_>) -> io::Result<()> {
        self.0.try_send(transmit)
    }

    fn poll_recv(
        &self,
        context: &mut Context<'_>,
        buffers: &mut [IoSliceMut<'_>],
        meta: &mut [RecvMeta],
    ) -> Poll<io::Result<usize>> {
        self.0.poll_recv(context, buffers, meta)
    }

    fn local_addr(&self) -> io::Result<SocketAddr> {
        self.0.local_addr()
    }

    fn may_fragment(&self) -> bool {
        self.0.may_fragment()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_route_with_jumbo_frames_is_probed_beyond_ethernet() {
        assert_eq!([0, 1_280, 1_500].map(probed_within), [DATAGRAM_BYTES_ETHERNET; 3]);
        assert_eq!(probed_within(4_000), 3_952);
        assert_eq!([9_000, 100_000].map(probed_within), [DATAGRAM_BYTES_MAX; 2]);
    }

    #[tokio::test]
    async fn the_cluster_port_has_a_larger_receive_buffer() {
        let socket = UdpSocket::bind("127.0.0.1:0").unwrap();
        sockopt::set_socket_recv_buffer_size(&socket, 10_000).unwrap();
        wrap(socket.try_clone().unwrap()).unwrap();
        assert!(sockopt::socket_recv_buffer_size(&socket).unwrap() > 100_000);
    }
}
