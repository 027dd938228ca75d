//! `certificate on`, `off` and `renew`, on any node. They only change rows, which the leader acts on.

use super::Acme;
use super::rows::{Keys, Progress, Row, StoreError, unavailable};
use super::snapshot::{Common, Role, Snapshot, ascii};
use crate::limits::acme::COMMAND_TRIES_MAX;
use mail_api::admin::{AcmeOptions, AcmeStatus, AdminError};
use model::directory::registry;

impl From<StoreError> for AdminError {
    fn from(error: StoreError) -> AdminError {
        match error {
            StoreError::TooLarge => {
                AdminError::refused("the options are too large").remedy("give only the CA's own root")
            }
            error => AdminError::unavailable(error.to_string()),
        }
    }
}

impl Acme {
    /// With `reset`, options that are left out get their defaults instead of their stored values.
    ///
    /// # Errors
    /// `Refused` for wrong options; `Unavailable` without a quorum.
    pub async fn turn_on(&self, options: AcmeOptions, reset: bool) -> Result<AcmeStatus, AdminError> {
        self.barrier().await?;
        let mut common = self.read(Common::read).await?;
        let configuration = common.configuration.turned_on(options, reset).map_err(AdminError::refused)?;
        self.commit(vec![common.configuration.set(configuration)]).await?;
        self.barrier().await?;
        Ok(common.configured())
    }

    pub(crate) async fn turn_off(&self) -> Result<(), AdminError> {
        let mut configuration = self.read(Common::read).await?.configuration;
        let swap = configuration.update(|stored| stored.revision += u64::from(std::mem::take(&mut stored.enabled)));
        self.commit(vec![swap]).await?;
        self.barrier().await?;
        Ok(())
    }

    pub(crate) async fn renew(&self, typed: &[String], all: bool, new_key: bool) -> Result<Vec<String>, AdminError> {
        let Snapshot { mut common, mut names } = self.snapshot().await?;
        if !common.configuration.enabled {
            return Err(AdminError::refused("ACME is off").remedy("turn it on with: mailnode certificate on"));
        }
        names.retain(|_, (role, _)| *role != Role::Removed);
        let known = |name: &String| {
            let unknown =
                || AdminError::refused(format!("{name}: not a name of this cluster")).see("mailnode certificate list");
            ascii(name).filter(|name| names.contains_key(name)).ok_or_else(unknown)
        };
        let named = typed.iter().map(known).collect::<Result<Vec<_>, _>>()?;
        let (forced, now) = (all || !named.is_empty(), self.clock.now());
        names.retain(
            |name, (_, row)| if forced { all || named.contains(name) } else { row.is_due(&common.configuration, now) },
        );
        match self.commit(vec![common.outage.update(|outage| outage.until = 0)]).await {
            // The leader has just tried.
            Ok(()) | Err(StoreError::Stale) => {}
            Err(error) => return Err(error.into()),
        }
        for name in names.keys() {
            self.request(name, forced, forced && new_key).await?;
        }
        Ok(names.into_keys().collect())
    }

    async fn request(&self, name: &str, forced: bool, new_key: bool) -> Result<(), StoreError> {
        for _ in 0..COMMAND_TRIES_MAX {
            let [progress, keys] = [registry::ACME_PROGRESS, registry::ACME_KEYS].map(|family| family.of(name));
            let read =
                self.read(move |rows| Ok((Row::<Progress>::read(rows, progress)?, Row::<Keys>::read(rows, keys)?)));
            let (mut progress, mut keys) = read.await?;
            let mut swaps = vec![progress.update(|progress| {
                progress.requests += 1;
                progress.forced |= forced;
                progress.backoff.until = 0;
                // An open order may be finalized with the old key. Under no revision, the leader gives it up.
                progress.order.iter_mut().filter(|_| new_key).for_each(|order| order.revision = 0);
            })];
            if new_key {
                let key = self.authority.generate_key().map_err(unavailable)?;
                swaps.push(keys.update(|keys| keys.next = Some(key)));
            }
            let committed = self.commit(swaps).await;
            self.barrier().await?;
            if !matches!(committed, Err(StoreError::Stale)) {
                return committed;
            }
        }
        Err(StoreError::Stale)
    }
}
