//! Progress notices for a command that takes long. They also detect a client that has disconnected.

use crate::limits::{PARTING_NOTICE_INTERVAL, WORKING_NOTICE_INTERVAL};
use crate::net::Transport;
use futures::FutureExt;
use futures::future::BoxFuture;
use std::io;
use tokio::time::{Instant, timeout};

/// For a command that takes long (RFC 9051 section 7.1.1 allows it at any time, RFC 9585 has the code); as Dovecot does while it searches.
pub(super) const WORKING: &[u8] = b"* OK [INPROGRESS] Still working\r\n";

/// Who hears that work goes on.
pub(super) trait Noticed {
    /// Tells it.
    fn notice(&mut self) -> BoxFuture<'_, io::Result<()>>;
    /// Whether it may have hung up.
    fn may_be_gone(&self) -> bool;
}

impl Noticed for Transport {
    fn notice(&mut self) -> BoxFuture<'_, io::Result<()>> {
        self.write_now(WORKING).boxed()
    }

    fn may_be_gone(&self) -> bool {
        self.connection().is_half_closed()
    }
}

/// Whether it is time for a notice, so long after the last one.
pub(super) fn is_due(noticed: Instant, client: &impl Noticed) -> bool {
    let silent = noticed.elapsed();
    silent >= WORKING_NOTICE_INTERVAL || silent >= PARTING_NOTICE_INTERVAL && client.may_be_gone()
}

/// Waits for work and gives a notice now and then. A notice that cannot be given ends the work: its client is gone.
pub(super) async fn with_notices<T>(work: impl Future<Output = T>, client: &mut impl Noticed) -> io::Result<T> {
    let mut work = std::pin::pin!(work);
    let mut noticed = Instant::now();
    loop {
        match timeout(PARTING_NOTICE_INTERVAL, &mut work).await {
            Ok(done) => return Ok(done),
            Err(_) if is_due(noticed, client) => {
                client.notice().await?;
                noticed = Instant::now();
            }
            Err(_) => {}
        }
    }
}

/// As [`with_notices`], but the work goes on when its client is gone. A client that comes back would otherwise find a
/// part of a COPY, and could not know whether that part will stay.
pub(super) async fn to_the_end<T>(work: impl Future<Output = T>, client: &mut impl Noticed) -> io::Result<T> {
    let mut work = std::pin::pin!(work);
    let done = with_notices(&mut work, client).await;
    if done.is_err() {
        work.await;
    }
    done
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::time::sleep_until;
    use tokio_util::sync::CancellationToken;

    /// Hears so many notices, and is gone then.
    struct Client {
        patience: usize,
        parting: bool,
    }

    impl Noticed for Client {
        fn notice(&mut self) -> BoxFuture<'_, io::Result<()>> {
            let left = self.patience.checked_sub(1);
            self.patience = left.unwrap_or_default();
            futures::future::ready(left.map(drop).ok_or_else(|| io::ErrorKind::BrokenPipe.into())).boxed()
        }

        fn may_be_gone(&self) -> bool {
            self.parting
        }
    }

    #[tokio::test(start_paused = true)]
    async fn work_ends_when_its_client_is_gone_and_not_before() {
        let quick = with_notices(async { 7 }, &mut Client { patience: 0, parting: false }).await;
        assert_eq!(quick.unwrap(), 7);
        let mut client = Client { patience: 9, parting: false };
        let slow = with_notices(sleep_until(Instant::now() + 4 * WORKING_NOTICE_INTERVAL), &mut client).await;
        assert!(slow.is_ok() && client.patience < 9);
        let ended = CancellationToken::new();
        let guard = ended.clone().drop_guard();
        let endless = async move {
            let _guard = guard;
            std::future::pending::<()>().await
        };
        let began = Instant::now();
        let gone = with_notices(endless, &mut Client { patience: 2, parting: true }).await;
        assert!(began.elapsed() < WORKING_NOTICE_INTERVAL, "one that may have hung up is asked at once");
        assert_eq!(gone.unwrap_err().kind(), io::ErrorKind::BrokenPipe);
        assert!(ended.is_cancelled());
    }

    #[tokio::test(start_paused = true)]
    async fn a_change_goes_on_when_its_client_is_gone() {
        let mut is_done = false;
        let change = async {
            sleep_until(Instant::now() + 4 * WORKING_NOTICE_INTERVAL).await;
            is_done = true;
        };
        let gone = to_the_end(change, &mut Client { patience: 0, parting: true }).await;
        assert!(gone.is_err() && is_done);
    }
}
