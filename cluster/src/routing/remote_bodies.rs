//! Bodies of groups without a local replica, and bodies that a disk has lost or damaged: fetched from peers when they
//! are read (I2, I15).

use crate::body_transfer::{self, BodyRepair, FetchError, connected_first};
use crate::limits::REMOTE_BODIES_MAX;
use crate::routing::Router;
use crate::runtime::Waiter;
use model::BodyHash;
use std::io;
use std::sync::{Arc, Weak};
use storage::Lender;
use tokio::sync::Semaphore;

impl Router {
    /// From now on a local reader of a missing body gets it from the peers, or else from `repair`.
    pub fn fetch_missing_bodies(self: &Arc<Self>, repair: Weak<BodyRepair>) {
        let (router, waiter) = (Arc::downgrade(self), Waiter::here());
        self.bodies.borrow_from(Box::new(Peers { router, repair, waiter, turns: Semaphore::new(REMOTE_BODIES_MAX) }));
    }

    /// Stages a body from any peer that has it; `false` when none has.
    async fn fetch_body(&self, hash: BodyHash) -> io::Result<bool> {
        let Ok(transport) = self.peer_client.transport() else { return Ok(false) };
        match body_transfer::fetch(&transport, connected_first(&transport), &self.bodies, vec![hash]).await {
            Ok(()) => Ok(true),
            Err(FetchError::Absent(_)) => Ok(false),
            Err(error) => Err(io::Error::other(error)),
        }
    }
}

struct Peers {
    /// Weak: the store outlives the cluster that uses it.
    router: Weak<Router>,
    repair: Weak<BodyRepair>,
    waiter: Waiter,
    turns: Semaphore,
}

impl Lender for Peers {
    fn lend(&self, hash: &BodyHash) -> io::Result<bool> {
        let Some(router) = self.router.upgrade() else { return Ok(false) };
        let lent = self.waiter.wait(async {
            let turn = self.turns.acquire().await.map_err(io::Error::other)?;
            let fetched = router.fetch_body(*hash).await;
            // A slow backup must not hold up reads from peers.
            drop(turn);
            match self.repair.upgrade().filter(|_| !matches!(fetched, Ok(true))) {
                Some(repair) if repair.stage_without_peers(*hash).await? => Ok(true),
                _ => fetched,
            }
        });
        lent.flatten()
    }
}
