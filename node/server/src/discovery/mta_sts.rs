//! The MTA-STS policy of the domains here (RFC 8461 section 3): what other servers find at `mta-sts.DOMAIN`, and its record. It says
//! that the hosts of this cluster take mail under TLS alone, so it is shown only where that holds.

use crate::tls::Tls;
use mail_core::directory::Directory;
use model::directory::view;
use model::{ReadError, hex};
use ring::digest::{SHA256, digest};
use rustls::RootCertStore;
use std::sync::Arc;

/// How long others keep it, in seconds: long enough that nobody can wait for its end, short enough for a change of hosts.
const MAX_AGE: u64 = 7 * 24 * 3600;

/// Where a policy is asked for, and with what certificates the hosts are known.
pub struct OwnPolicy {
    /// The domains and nodes.
    pub directory: Directory,
    /// This node's certificate.
    pub tls: Tls,
    /// This node's name.
    pub hostname: String,
    /// The authorities that others trust, as far as this system knows.
    pub authorities: Arc<RootCertStore>,
}

impl OwnPolicy {
    /// The policy at this host name; `None` when it is not the policy host of a domain here, or when others would refuse this node's
    /// certificate: they would send no mail then.
    pub fn at(&self, host: &str) -> Option<String> {
        let domain = host.to_ascii_lowercase().strip_prefix("mta-sts.")?.to_owned();
        let domain = idna::domain_to_unicode(&domain).0;
        if !self.directory.is_local_domain(&domain).ok()? || !self.tls.is_trusted(&self.hostname, &self.authorities) {
            return None;
        }
        let hosts = host_names(&self.directory).ok().filter(|hosts| !hosts.is_empty())?;
        Some(text(&hosts))
    }
}

/// The names of the hosts that take mail: those of the full nodes, each once.
pub fn host_names(directory: &Directory) -> Result<Vec<String>, ReadError> {
    let nodes = directory.with_rows(|rows| view::full_nodes(rows))?;
    let members = nodes.into_values().filter(|row| row.is_member());
    let mut names: Vec<String> = members.map(|row| row.facts.hostname.to_ascii_lowercase()).collect();
    names.retain(|name| name.contains('.'));
    names.sort_unstable();
    names.dedup();
    Ok(names)
}

/// The policy for these hosts.
fn text(hosts: &[String]) -> String {
    let hosts: String = hosts.iter().map(|host| format!("mx: {host}\r\n")).collect();
    format!("version: STSv1\r\nmode: enforce\r\n{hosts}max_age: {MAX_AGE}\r\n")
}

/// The record of `_mta-sts.DOMAIN`; it changes with the hosts.
pub fn record(hosts: &[String]) -> String {
    let hash = digest(&SHA256, text(hosts).as_bytes());
    let id = hex::encode(&hash.as_ref()[..8]);
    format!("v=STSv1; id={id}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use protocols_auth::mta_sts::{Mode, Policy, record_id};

    #[test]
    fn others_can_read_the_policy_and_its_record() {
        let hosts = ["a.example.org".to_owned(), "b.example.org".to_owned()];
        let policy = Policy::parse(text(&hosts).as_bytes()).unwrap();
        assert_eq!((policy.mode, policy.max_age), (Mode::Enforce, MAX_AGE));
        assert!(hosts.iter().all(|host| policy.allows(host)) && !policy.allows("c.example.org"));
        let id = |hosts| record_id(&[record(hosts).into_bytes()]).unwrap();
        assert_ne!(id(&hosts), id(&hosts[..1]));
    }
}
