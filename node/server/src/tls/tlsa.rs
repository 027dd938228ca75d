//! The TLSA records of all nodes. A node may serve a certificate from its own disk, so each one is asked.

use super::Tls;
use bytes::Bytes;
use cluster::Cluster;
use mail_core::peer_messages::Query;
use mail_operations::acme;
use model::codec;
use std::collections::BTreeSet;

/// This node's answer: its host name and the value of its record.
///
/// # Errors
/// When its certificate cannot be parsed.
pub fn answer(hostname: &str, tls: &Tls) -> Result<Bytes, String> {
    let record = tls.tlsa(hostname).ok_or("the certificate cannot be parsed")?;
    Ok(codec::encode(&(hostname.to_ascii_lowercase(), record.to_string())).into())
}

/// Host names with the values of their records; nodes may share a name. Includes the keys that ACME will use.
///
/// # Errors
/// The node that gave no answer. An incomplete set of records would make others refuse its certificate.
pub async fn of_all_nodes(cluster: &Cluster, hostname: &str, tls: &Tls) -> Result<BTreeSet<(String, String)>, String> {
    let mut answers = cluster.ask_members(Bytes::copy_from_slice(&[Query::Tlsa.tag()])).await;
    answers.push((hostname.to_owned(), Ok(answer(hostname, tls).map_err(|_| hostname)?)));
    let mut records: BTreeSet<(String, String)> = answers
        .into_iter()
        .map(|(node, answer)| answer.ok().and_then(|answer| codec::decode(&answer).ok()).ok_or(node))
        .collect::<Result<_, _>>()?;
    let Some(replicated) = tls.selection.replicated.get() else { return Ok(records) };
    for (host, _) in records.clone() {
        let keys = replicated.acme.directory.with_rows(|rows| acme::keys(rows, &host)).map_err(|_| hostname)?;
        records.extend([keys.current, keys.next].into_iter().flatten().map(|key| (host.clone(), key.tlsa)));
    }
    Ok(records)
}
