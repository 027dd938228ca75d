//! A TCP balancer in front of a cluster, as haproxy in `docker/haproxy`: round robin, without nodes that accept no connection, and
//! without sticky sessions. TLS ends at the nodes.

use crate::cluster::PATIENCE;
use std::io::{self, Write};
use std::net::{Shutdown, SocketAddr, TcpListener, TcpStream};
use std::thread;
use tokio::net::TcpSocket;
use tokio::runtime::Builder;

/// For `--proxy-protocol-from`: where [`connect_as`] connects from. Other clients connect directly.
pub const PROXY: &str = "127.0.0.2/32";

/// Where clients connect. Its threads end with their connections, the one that accepts them with the process.
pub struct Balancer {
    address: SocketAddr,
}

impl Balancer {
    /// In front of these addresses, on a free port of 127.0.0.1.
    ///
    /// # Errors
    /// When there is no port.
    pub fn start(nodes: Vec<SocketAddr>) -> io::Result<Balancer> {
        let listener = TcpListener::bind("127.0.0.1:0")?;
        let address = listener.local_addr()?;
        thread::spawn(move || {
            for (turn, client) in listener.incoming().flatten().enumerate() {
                let order = nodes.iter().cycle().skip(turn % nodes.len()).take(nodes.len());
                // A node that was killed refuses at once.
                let Some(node) = order.filter_map(|node| TcpStream::connect(node).ok()).next() else { continue };
                if let (Ok(to_client), Ok(to_node)) = (client.try_clone(), node.try_clone()) {
                    thread::spawn(move || forward(client, to_node));
                    thread::spawn(move || forward(node, to_client));
                }
            }
        });
        Ok(Balancer { address })
    }

    /// Its port on `localhost`.
    pub fn port(&self) -> u16 {
        self.address.port()
    }
}

/// A connection on loopback whose PROXY header says that the client has the IPv4 address `source`.
///
/// # Errors
/// When there is no connection.
pub fn connect_as(source: &str, to: SocketAddr) -> io::Result<TcpStream> {
    // The standard library cannot choose a source address.
    let connect = async {
        let socket = TcpSocket::new_v4()?;
        socket.bind(([127, 0, 0, 2], 0).into())?;
        socket.connect(to).await?.into_std()
    };
    let mut stream = Builder::new_current_thread().enable_io().build()?.block_on(connect)?;
    stream.set_nonblocking(false)?;
    stream.set_read_timeout(Some(PATIENCE))?;
    stream.set_nodelay(true)?;
    stream.write_all(format!("PROXY TCP4 {source} 127.0.0.1 40000 25\r\n").as_bytes())?;
    Ok(stream)
}

/// Passes bytes on until either side ends the connection, which ends it for both.
fn forward(mut from: TcpStream, mut to: TcpStream) {
    let _ = io::copy(&mut from, &mut to);
    let _ = (from.shutdown(Shutdown::Both), to.shutdown(Shutdown::Both));
}
