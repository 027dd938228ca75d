//! Connections for HTTP: those of balancers are given on when their PROXY header has come, under the client's address.
//! A balancer that is slow with its header holds up nobody.

use super::proxy::{self, Origin};
use super::{Balancers, BoundListener};
use crate::limits::PROXY_HEADERS_AWAITED_MAX;
use futures::StreamExt;
use futures::future::BoxFuture;
use futures::stream::FuturesUnordered;
use std::io;
use std::net::SocketAddr;
use tokio::net::TcpStream;

type Opened = (SocketAddr, io::Result<(TcpStream, SocketAddr)>);

/// See the module.
pub struct Incoming {
    bound: BoundListener,
    balancers: Balancers,
    /// Connections whose header has not come yet.
    awaited: FuturesUnordered<BoxFuture<'static, Opened>>,
}

impl Incoming {
    /// Over a bound socket.
    pub fn new(bound: BoundListener, balancers: Balancers) -> Incoming {
        Incoming { bound, balancers, awaited: FuturesUnordered::new() }
    }
}

impl web::Incoming for Incoming {
    async fn accept(&mut self) -> io::Result<(TcpStream, SocketAddr)> {
        loop {
            tokio::select! {
                Some((balancer, opened)) = self.awaited.next() => match opened {
                    Ok(opened) => return Ok(opened),
                    Err(error) => tracing::info!(%balancer, %error, "http: load balancer connection rejected"),
                },
                accepted = self.bound.socket.accept() => {
                    let (stream, peer) = accepted?;
                    if !self.balancers.contains(peer.ip()) {
                        return Ok((stream, peer));
                    }
                    // Others are not held up by balancers that say nothing.
                    if self.awaited.len() >= PROXY_HEADERS_AWAITED_MAX {
                        continue;
                    }
                    self.awaited.push(Box::pin(async move { (peer, open(stream, peer).await) }));
                }
            }
        }
    }

    fn local_address(&self) -> io::Result<SocketAddr> {
        Ok(self.bound.address)
    }
}

async fn open(stream: TcpStream, peer: SocketAddr) -> io::Result<(TcpStream, SocketAddr)> {
    match proxy::read_header(&stream).await? {
        Origin::Client { source, .. } => Ok((stream, source)),
        Origin::Balancer => Ok((stream, peer)),
    }
}

#[cfg(test)]
mod tests {
    use super::super::bind;
    use super::*;
    use tokio::io::AsyncWriteExt;
    use web::Incoming as _;

    #[tokio::test]
    async fn silent_balancers_hold_up_no_client_of_their_own_address_for_ever() {
        let bound = bind("http", "127.0.0.1:0".parse().unwrap()).unwrap().listen().unwrap();
        let address = bound.address;
        // Clients come from another loopback address than the balancers.
        let mut incoming = Incoming::new(bound, Balancers::new(&["127.0.0.2/32".parse().unwrap()]));
        let mut silent = Vec::new();
        for _ in 0..2 * PROXY_HEADERS_AWAITED_MAX {
            let socket = tokio::net::TcpSocket::new_v4().unwrap();
            socket.bind("127.0.0.2:0".parse().unwrap()).unwrap();
            silent.push(socket.connect(address).await.unwrap());
        }
        let client = TcpStream::connect(address).await.unwrap();
        let (_, peer) = incoming.accept().await.unwrap();
        assert_eq!(peer, client.local_addr().unwrap());
    }

    #[tokio::test]
    async fn a_slow_balancer_holds_up_nobody_and_a_wrong_one_is_refused() {
        let bound = bind("http", "127.0.0.1:0".parse().unwrap()).unwrap().listen().unwrap();
        let address = bound.address;
        let mut incoming = Incoming::new(bound, Balancers::new(&["127.0.0.0/8".parse().unwrap()]));
        let _silent = TcpStream::connect(address).await.unwrap();
        let mut wrong = TcpStream::connect(address).await.unwrap();
        wrong.write_all(b"GET / HTTP/1.1\r\n").await.unwrap();
        let mut right = TcpStream::connect(address).await.unwrap();
        right.write_all(b"PROXY TCP4 192.0.2.9 198.51.100.1 4660 80\r\nGET").await.unwrap();
        let (_, client) = incoming.accept().await.unwrap();
        assert_eq!(client, "192.0.2.9:4660".parse().unwrap());
    }
}
