//! The SMTP client as filters see it: its host name, and the macros of each step, with the names and values that Postfix
//! gives them (`MILTER_README`, "Sendmail macro emulation").

use mail_flow::inbound::HostName;
use mail_flow::inbound::sendmail::HELO;
use std::net::{Ipv4Addr, SocketAddr};

/// The value of a macro for a name that was not found.
const UNKNOWN: &str = "unknown";

/// Names and values.
pub(super) type Macros = Vec<(&'static str, String)>;

/// Who sends.
#[derive(Clone, Debug)]
pub struct Client {
    /// Its address.
    pub peer: SocketAddr,
    /// The reverse name of that address.
    pub name: HostName,
    /// The address that it has connected to.
    pub local: SocketAddr,
    /// What it calls itself.
    pub helo: String,
    /// This host's name.
    pub hostname: String,
    /// The user who has logged in, and the SASL mechanism.
    pub login: Option<(String, &'static str)>,
    /// Version and cipher of TLS.
    pub tls: Option<(String, String)>,
}

impl Client {
    /// A client without a connection of its own. As with Postfix, it is `localhost`.
    pub fn local(hostname: &str, login: Option<(String, &'static str)>) -> Client {
        let here = SocketAddr::from((Ipv4Addr::LOCALHOST, 0));
        let (name, helo) = (HostName::Confirmed(HELO.to_owned()), HELO.to_owned());
        Client { peer: here, name, local: here, helo, hostname: hostname.to_owned(), login, tls: None }
    }

    /// Its confirmed reverse name.
    pub(super) fn confirmed_name(&self) -> Option<&str> {
        if let HostName::Confirmed(name) = &self.name { Some(name) } else { None }
    }

    pub(super) fn connect_macros(&self) -> Macros {
        let (address, name) = (self.peer.ip(), self.confirmed_name().unwrap_or(UNKNOWN));
        let (pointer, remark) = match &self.name {
            HostName::Unconfirmed(pointer) => (pointer.as_str(), " (may be forged)"),
            _ => (name, ""),
        };
        // The name that Postfix's `master.cf` gives to submission, and that OpenDKIM and Amavis look for.
        let daemon = if self.login.is_some() { "ORIGINATING" } else { &self.hostname };
        vec![
            ("j", self.hostname.clone()),
            ("v", "mailnode".to_owned()),
            ("_", format!("{pointer} [{address}]{remark}")),
            ("{daemon_name}", daemon.to_owned()),
            ("{daemon_addr}", self.local.ip().to_string()),
            ("{daemon_port}", self.local.port().to_string()),
            ("{client_addr}", address.to_string()),
            ("{client_port}", self.peer.port().to_string()),
            ("{client_name}", name.to_owned()),
            ("{client_ptr}", pointer.to_owned()),
        ]
    }

    pub(super) fn helo_macros(&self) -> Macros {
        let Some((version, cipher)) = &self.tls else { return Vec::new() };
        let bits = if cipher.contains("AES_128") { "128" } else { "256" };
        vec![("{tls_version}", version.clone()), ("{cipher}", cipher.clone()), ("{cipher_bits}", bits.to_owned())]
    }

    pub(super) fn mail_macros(&self, sender: &str) -> Macros {
        let mut macros = vec![("{mail_addr}", sender.to_owned())];
        if let Some((user, mechanism)) = &self.login {
            macros.extend([("{auth_type}", (*mechanism).to_owned()), ("{auth_authen}", user.clone())]);
        }
        macros
    }
}
