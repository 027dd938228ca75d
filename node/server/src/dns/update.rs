//! Adds and deletes TXT records by dynamic update (RFC 2136) over TCP, signed with TSIG (RFC 8945).

use super::authoritative::{Authoritative, ask, query};
use super::{name, plain};
use crate::limits::acme::{PROPAGATION_INTERVAL, PROPAGATION_TIMEOUT, UPDATE_TIMEOUT};
use hickory_resolver::proto::op::{Message, ResponseCode, update_message};
use hickory_resolver::proto::rr::rdata::TXT;
use hickory_resolver::proto::rr::rdata::tsig::TsigAlgorithm;
use hickory_resolver::proto::rr::{Name, RData, Record, RecordType, TSigner};
use mail_api::admin::HmacKey;
use std::net::SocketAddr;
use std::time::{Instant, UNIX_EPOCH};
use tokio::io::{AsyncReadExt, AsyncWriteExt};

type Result<T> = std::result::Result<T, Box<dyn std::error::Error + Send + Sync>>;

/// RFC 8945 section 10.
const FUDGE_SECONDS: u16 = 300;
const TTL_SECONDS: u32 = 30;

/// A client of a primary name server. If a name is an alias, its target is updated.
pub struct Updater<'a> {
    /// Finds aliases and the zone's other servers.
    pub dns: &'a Authoritative,
    /// The server's name or address.
    pub host: &'a str,
    /// Its port.
    pub port: u16,
    /// The TSIG key.
    pub key: &'a HmacKey,
}

impl Updater<'_> {
    /// Returns when each server of the zone that answers has the record.
    ///
    /// # Errors
    /// Names the server that refuses or lags.
    pub async fn add_text(&self, at: &str, text: &str) -> Result<()> {
        let (record, zone) = self.locate(at, text).await?;
        self.update(update_message::append(record.clone().into(), zone, false, false)).await?;
        let began = Instant::now();
        for server in self.dns.servers(&record.name).await {
            while ask(server, &record.name, RecordType::TXT).await.is_some_and(|found| !found.contains(&record.data)) {
                if began.elapsed() > PROPAGATION_TIMEOUT {
                    return Err(format!("the update has not reached the name server at {server}").into());
                }
                tokio::time::sleep(PROPAGATION_INTERVAL).await;
            }
        }
        Ok(())
    }

    /// Leaves the name's other records alone.
    ///
    /// # Errors
    /// When the server refuses.
    pub async fn delete_text(&self, at: &str, text: &str) -> Result<()> {
        let (record, zone) = self.locate(at, text).await?;
        self.update(update_message::delete_by_rdata(record.into(), zone, false)).await
    }

    /// The record, and the apex of its zone.
    async fn locate(&self, at: &str, text: &str) -> Result<(Record, Name)> {
        let (owner, _) = self.dns.follow(at, RecordType::CNAME).await?;
        let response = Message::from_vec(&self.exchange(&query(&owner, RecordType::SOA)).await?)?;
        let is_apex = |record: &&Record| record.record_type() == RecordType::SOA && record.name.zone_of(&owner);
        let zone = response.all_sections().find(is_apex).map(|record| record.name.clone());
        let zone = zone.ok_or_else(|| format!("{} has no zone for {}", self.host, plain(&owner)))?;
        Ok((Record::from_rdata(owner, TTL_SECONDS, RData::TXT(TXT::try_from(text.to_owned())?)), zone))
    }

    async fn update(&self, mut request: Message) -> Result<()> {
        let Updater { host, key, .. } = self;
        let algorithm = TsigAlgorithm::from_name(Name::from_ascii(&key.algorithm)?);
        let signer = TSigner::new(key.secret.clone(), algorithm, name(&key.name)?, FUDGE_SECONDS)?;
        let verifier = request.finalize(&signer, UNIX_EPOCH.elapsed()?.as_secs())?;
        let response = self.exchange(&request).await?;
        let code = Message::from_vec(&response)?.response_code;
        if code != ResponseCode::NoError {
            let advice = format!("check the key {}, its permissions and the clocks", key.name);
            return Err(format!("{host} rejects the update ({code}); {advice}").into());
        }
        verifier.map(|mut verifier| verifier.verify(&response)).transpose()?;
        Ok(())
    }

    async fn exchange(&self, request: &Message) -> Result<Vec<u8>> {
        let exchange = async {
            let addresses = self.dns.resolver.addresses_or_literal(self.host).await?;
            let addresses: Vec<_> = addresses.into_iter().map(|address| SocketAddr::new(address, self.port)).collect();
            let (mut stream, request) = (crate::outside::connect(&addresses).await?, request.to_vec()?);
            let frame = [&u16::try_from(request.len())?.to_be_bytes()[..], &request].concat();
            stream.write_all(&frame).await?;
            let mut response = vec![0; stream.read_u16().await?.into()];
            stream.read_exact(&mut response).await?;
            Result::Ok(response)
        };
        let response =
            tokio::time::timeout(UPDATE_TIMEOUT, exchange).await.unwrap_or_else(|_| Err("no response".into()));
        response.map_err(|error| format!("name server {}: {error}", self.host).into())
    }
}
