//! The open transfers of each account. The node goes on storing what a killed import had sent, so a new transfer waits
//! for that: a rerun would not find those messages, and send them again.

use model::AccountId;
use parking_lot::Mutex;
use rustix::net::{SendFlags, send};
use std::os::fd::OwnedFd;
use std::sync::{Arc, Weak};
use tokio_util::sync::CancellationToken;

/// See the module.
#[derive(Clone, Default)]
pub struct Connections(Arc<Mutex<Vec<Weak<Connection>>>>);

/// Is dropped when its transfer changes nothing any more.
pub(super) struct Connection {
    account: AccountId,
    socket: OwnedFd,
    ended: CancellationToken,
}

impl Connections {
    /// Adds a connection, once those of the account whose client is gone have ended.
    pub(super) async fn enter(&self, account: AccountId, socket: OwnedFd) -> Arc<Connection> {
        for ended in self.abandoned(account) {
            ended.cancelled().await;
        }
        let connection = Arc::new(Connection { account, socket, ended: CancellationToken::new() });
        self.0.lock().push(Arc::downgrade(&connection));
        connection
    }

    fn abandoned(&self, account: AccountId) -> Vec<CancellationToken> {
        let mut all = self.0.lock();
        all.retain(|it| it.strong_count() > 0);
        let own = all.iter().filter_map(Weak::upgrade).filter(|it| it.account == account);
        own.filter(|it| it.is_abandoned()).map(|it| it.ended.clone()).collect()
    }
}

impl Connection {
    /// Sending nothing fails as soon as the client has closed, while reading would first return all that it had sent.
    fn is_abandoned(&self) -> bool {
        send(&self.socket, &[], SendFlags::NOSIGNAL | SendFlags::DONTWAIT) == Err(rustix::io::Errno::PIPE)
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        self.ended.cancel();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::os::unix::net::UnixStream;

    #[tokio::test]
    async fn only_a_connection_of_the_account_without_a_client_is_waited_for() {
        let (connections, account) = (Connections::default(), AccountId(7));
        let (socket, client) = UnixStream::pair().unwrap();
        let first = connections.enter(account, socket.into()).await;
        assert!(connections.abandoned(account).is_empty());
        client.shutdown(std::net::Shutdown::Both).unwrap();
        assert!(connections.abandoned(AccountId(8)).is_empty());
        let ended = connections.abandoned(account).pop().unwrap();
        assert!(!ended.is_cancelled());
        drop(first);
        assert!(ended.is_cancelled() && connections.abandoned(account).is_empty());
    }
}
