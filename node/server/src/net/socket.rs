//! Binding sockets, with errors that say what to do. A socket is bound early, while the process has the right to, and
//! listens late: until a node is ready, connections to it are refused and go to another one.

use super::NetworkError;
use crate::limits::LISTEN_BACKLOG;
use rustix::net::{AddressFamily, SocketFlags, SocketType, sockopt};
use std::io;
use std::net::SocketAddr;
use std::os::fd::OwnedFd;
use std::sync::Arc;
use tokio::net::TcpListener;

/// A TCP socket that has its address and does not listen yet. Clones are handles of the same one.
#[derive(Clone)]
pub struct BoundSocket {
    name: &'static str,
    /// Its real address, also when port 0 was asked for.
    pub address: SocketAddr,
    descriptor: Arc<OwnedFd>,
}

/// A listening socket; kept by the supervisor, so that a restarted listener loses no waiting connection.
#[derive(Clone)]
pub struct BoundListener {
    /// The socket.
    pub socket: Arc<TcpListener>,
    /// Its real address, also when port 0 was asked for.
    pub address: SocketAddr,
}

/// Binds; `name` is for the error. Needs no runtime.
///
/// # Errors
/// Says what to do where something can be done.
pub fn bind(name: &'static str, address: SocketAddr) -> Result<BoundSocket, NetworkError> {
    let bound = bound(address).map_err(|error| NetworkError::Bind { name, address, error });
    let (descriptor, address) = bound?;
    Ok(BoundSocket { name, address, descriptor: Arc::new(descriptor) })
}

/// At first as a socket that shares its address with none: another program cannot take it before this one listens. That
/// fails where connections of a former process linger, and then it is shared with those (`SO_REUSEADDR`, socket(7)).
fn bound(address: SocketAddr) -> io::Result<(OwnedFd, SocketAddr)> {
    let family = if address.is_ipv4() { AddressFamily::INET } else { AddressFamily::INET6 };
    let flags = SocketFlags::CLOEXEC | SocketFlags::NONBLOCK;
    let socket = rustix::net::socket_with(family, SocketType::STREAM, flags, None)?;
    if rustix::net::bind(&socket, &address).is_err() {
        sockopt::set_socket_reuseaddr(&socket, true)?;
        rustix::net::bind(&socket, &address)?;
    }
    let address = SocketAddr::try_from(rustix::net::getsockname(&socket)?)?;
    Ok((socket, address))
}

impl BoundSocket {
    /// Listens from now on.
    ///
    /// # Errors
    /// As [`bind`].
    pub fn listen(&self) -> Result<BoundListener, NetworkError> {
        let failed = |error| NetworkError::Bind { name: self.name, address: self.address, error };
        let socket = self.start_listening().map_err(failed)?;
        Ok(BoundListener { socket: Arc::new(socket), address: self.address })
    }

    fn start_listening(&self) -> io::Result<TcpListener> {
        // Accepted connections inherit it: what lingers of them must not hold up the next start.
        sockopt::set_socket_reuseaddr(&self.descriptor, true)?;
        rustix::net::listen(&self.descriptor, i32::try_from(LISTEN_BACKLOG).unwrap_or(i32::MAX))?;
        TcpListener::from_std(self.descriptor.try_clone()?.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::net::TcpStream;

    #[tokio::test]
    async fn a_bound_socket_holds_its_address_and_refuses_connections_until_it_listens() {
        let first = bind("one", "127.0.0.1:0".parse().unwrap()).unwrap();
        let error = bind("two", first.address).err().unwrap().to_string();
        assert!(error.contains("another program is using the port"), "{error}");
        assert!(std::net::TcpListener::bind(first.address).is_err(), "not even one that shares");
        assert_eq!(TcpStream::connect(first.address).unwrap_err().kind(), io::ErrorKind::ConnectionRefused);
        let listening = first.listen().unwrap();
        assert_eq!(listening.address, first.address);
        let (client, accepted) = (TcpStream::connect(first.address).unwrap(), listening.socket.accept().await.unwrap());
        // The server closes first, so its end lingers; the next process binds all the same.
        drop(accepted);
        drop(client);
        let address = first.address;
        drop((first, listening));
        bind("again", address).unwrap().listen().unwrap();
    }
}
