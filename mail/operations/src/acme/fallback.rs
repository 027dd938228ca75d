//! Nodes behind one host name must show one self-signed certificate: a browser that has accepted that of one node
//! rejects those of the others. So each node offers its own, and the cluster keeps the first for each name.

use super::Acme;
use super::rows::{Row, StoreError};
use mail_api::admin::AdminError;
use model::directory::registry;
use serde::{Deserialize, Serialize};

/// A self-signed certificate and its key, both in PEM.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct Fallback {
    /// What clients see.
    pub certificate: String,
    /// Secret (I14).
    pub key: String,
}

impl Acme {
    /// The certificate of a host name, as far as this node's rows show it. Needs no quorum.
    ///
    /// # Errors
    /// When the row cannot be read.
    pub async fn fallback(&self, hostname: &str) -> Result<Option<Fallback>, AdminError> {
        Ok(Option::clone(&*self.fallback_row(hostname).await?))
    }

    /// Stores `own` if the name has no certificate or `own` `replaces` it, and returns the one that the name has then.
    /// `None` if it has to be offered again.
    ///
    /// # Errors
    /// Without a quorum.
    pub async fn offer_fallback(
        &self,
        hostname: &str,
        own: Fallback,
        replaces: bool,
    ) -> Result<Option<Fallback>, AdminError> {
        let mut row = self.fallback_row(hostname).await?;
        if row.is_none() || replaces {
            match self.commit(vec![row.set(Some(own))]).await {
                Err(StoreError::Stale) if replaces => return Ok(None),
                // Stale: another node was first.
                Ok(()) | Err(StoreError::Stale) => self.barrier().await?,
                Err(error) => return Err(error.into()),
            }
        }
        self.fallback(hostname).await
    }

    async fn fallback_row(&self, hostname: &str) -> Result<Row<Option<Fallback>>, StoreError> {
        let name = registry::FALLBACK_CERTIFICATE.of(&hostname.to_ascii_lowercase());
        self.read(move |rows| Row::read(rows, name)).await
    }
}
