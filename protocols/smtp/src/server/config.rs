//! What a server machine is told at its start.

use super::super::envelope::TlsInfo;
use hmac::{Hmac, KeyInit as _, Mac as _};
use protocols_base::limits::sasl::SCRAM_ITERATIONS;
use protocols_base::sasl::{ChannelBinding, Material, Mechanism};
use sha2::Sha256;

/// Which service the port offers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Service {
    /// Mail from other hosts, port 25. After AUTH the session is one of submission.
    Mx,
    /// Mail from users, ports 587 and 465 (RFC 6409): AUTH needed before MAIL, unless the peer is trusted.
    Submission,
    /// Mail from a local agent (RFC 2033): LHLO, one reply per recipient.
    Lmtp,
}

/// The TLS layer at the start of a session.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Tls {
    /// There is none and none is offered.
    Absent,
    /// STARTTLS is offered.
    Offered,
    /// The connection began with TLS, as on port 465, or STARTTLS was done.
    Active(TlsInfo),
}

/// What AUTH needs and the machine may not make itself.
#[derive(Clone)]
pub struct AuthMaterial {
    /// Fresh random bytes for this session.
    pub session_random: [u8; 32],
    /// The node's secret behind the made-up salts of unknown users.
    pub fake_salt_key: [u8; 32],
    /// The SCRAM iteration count of this cluster's accounts.
    pub iterations: u32,
}

impl AuthMaterial {
    /// With the default iteration count.
    pub fn new(session_random: [u8; 32], fake_salt_key: [u8; 32]) -> AuthMaterial {
        AuthMaterial { session_random, fake_salt_key, iterations: SCRAM_ITERATIONS }
    }

    /// The material of exchange number `exchange` of this session; each has its own nonce.
    pub(super) fn exchange(&self, exchange: u32) -> Material {
        let mut nonce = [0; 18];
        // HMAC takes a key of any length, so there is always a digest.
        if let Ok(mut mac) = Hmac::<Sha256>::new_from_slice(&self.session_random) {
            mac.update(&exchange.to_be_bytes());
            for (to, from) in nonce.iter_mut().zip(mac.finalize().into_bytes()) {
                *to = from;
            }
        }
        Material::new(&nonce, self.fake_salt_key).with_fake_iterations(self.iterations)
    }
}

impl std::fmt::Debug for AuthMaterial {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str("AuthMaterial(..)")
    }
}

/// Configuration of one session.
#[derive(Debug, Clone)]
pub struct Config {
    /// The name of this host in greeting, EHLO reply and `<Postmaster>`.
    pub hostname: String,
    /// Which service.
    pub service: Service,
    /// Most bytes of a message, announced by SIZE (RFC 1870).
    pub message_bytes_max: u64,
    /// The TLS layer at the start.
    pub tls: Tls,
    /// SCRAM is offered.
    pub scram: bool,
    /// That of the TLS layer, where SCRAM-SHA-256-PLUS is offered.
    pub channel_binding: Option<ChannelBinding>,
    /// Whether the peer is this machine, so that readable passwords are safe without TLS.
    pub peer_is_loopback: bool,
    /// Whether the peer is not a host on the Internet, but perhaps a printer or a script.
    pub peer_is_private: bool,
    /// Whether the peer submits mail without a login.
    pub peer_is_trusted: bool,
    /// Whether `Mx` offers AUTH to other machines, under TLS. This machine always gets it.
    pub mx_offers_auth: bool,
    /// Needed for AUTH; without it AUTH is not offered.
    pub auth: Option<AuthMaterial>,
}

impl Config {
    /// Whether the client is one of the site's own. A public host must name itself, and its addresses need a domain.
    pub(super) fn is_own_client(&self) -> bool {
        self.service != Service::Mx || self.peer_is_private
    }

    /// Whether this client can log in, if only after STARTTLS.
    pub(super) fn has_auth(&self) -> bool {
        let is_offered = match self.service {
            Service::Mx => self.peer_is_loopback || self.mx_offers_auth,
            Service::Submission => true,
            Service::Lmtp => false,
        };
        is_offered && self.auth.is_some()
    }

    /// The mechanisms to offer under the given TLS state: readable passwords only under TLS or on loopback.
    pub(super) fn mechanisms(&self, tls_active: bool) -> impl Iterator<Item = Mechanism> {
        let safe = tls_active || self.peer_is_loopback;
        let offered = self.has_auth() && (safe || self.service == Service::Submission);
        Mechanism::supported(self.channel_binding, self.scram)
            .filter(move |mechanism| offered && (safe || !mechanism.reveals_password()))
    }
}
