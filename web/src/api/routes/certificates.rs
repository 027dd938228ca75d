//! Certificates and ACME.

use super::shared::Cursor;
use crate::api::prelude::*;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use mail_api::admin::{
    AcmeOptions, AcmeStatus, CertificateItem, CertificateList, ChallengeKind, HmacKey, LocalCertificate,
};

inputs! {
    /// What is left out keeps its stored value.
    struct NewAcme {
        /// The CA's directory URL; by default Let's Encrypt.
        directory: Option<String>,
        contact: Option<String>,
        /// Root certificates of a private CA, each DER in Base64.
        #[serde(default)]
        roots: Vec<String>,
        #[serde(default)]
        challenges: Vec<ChallengeKind>,
        external_account: Option<SharedKey>,
        dns_server: Option<NameServer>,
        dns_key: Option<SharedKey>,
        /// What is left out gets its default instead.
        #[serde(default)]
        reset: bool,
    }
    /// Accepts dynamic updates (RFC 2136).
    struct NameServer { host: String, port: u16 }
    struct SharedKey {
        name: String,
        /// `hmac-sha256` (the default), `hmac-sha384` or `hmac-sha512`.
        algorithm: Option<String>,
        /// In Base64.
        secret: String,
    }
    /// Without `names` and `all`, retries the certificates that are missing or due.
    struct Renewal {
        #[serde(default)]
        names: Vec<String>,
        #[serde(default)]
        all: bool,
        #[serde(default)]
        new_key: bool,
    }
}

#[derive(Serialize, ToSchema)]
struct Certificates {
    acme: Option<AcmeStatus>,
    local: Option<LocalCertificate>,
    items: Vec<CertificateItem>,
    next: Option<String>,
}

pub fn routes() -> Vec<Route> {
    vec![
        get("/certificates", "listCertificates", "List certificates", list),
        post("/certificates/renew", "renewCertificates", "Order certificates now", renew),
        put("/acme", "turnAcmeOn", "Turn ACME on, which accepts the CA's terms of service", turn_on),
        delete("/acme", "turnAcmeOff", "Stop ordering certificates", async |call, _: Nothing| {
            call.done(command::CertificateOff).await
        }),
    ]
}

async fn list(call: Call, cursor: Cursor) -> Result<Certificates, Problem> {
    let command = command::CertificateList { from: cursor.number::<u32>()? as usize };
    let CertificateList { acme, local, certificates, next } = call.run(command).await?;
    Ok(Certificates { acme, local, items: certificates, next: next.map(|next| next.to_string()) })
}

async fn renew(call: Call, Renewal { names, all, new_key }: Renewal) -> Result<Items<String>, Problem> {
    call.run(command::CertificateRenew { names, all, new_key }).await.map(Items::all)
}

async fn turn_on(call: Call, new: NewAcme) -> Result<AcmeStatus, Problem> {
    let NewAcme { directory, contact, roots, challenges, external_account, dns_server, dns_key, reset } = new;
    if !roots.iter().all(|root| STANDARD.decode(root).is_ok_and(|der| !der.is_empty())) {
        return Err(Kind::Refused.because("roots: expected DER in Base64, without the lines of PEM"));
    }
    let (external_account, dns_key) = (external_account.map(key).transpose()?, dns_key.map(key).transpose()?);
    let dns_server = dns_server.map(|server| (server.host, server.port));
    let options = AcmeOptions { directory, roots, contact, external_account, challenges, dns_server, dns_key };
    call.run(command::CertificateOn { options: Box::new(options), reset }).await
}

fn key(SharedKey { name, algorithm, secret }: SharedKey) -> Result<HmacKey, Problem> {
    let algorithm = algorithm.as_deref().unwrap_or(HmacKey::ALGORITHMS[0]);
    HmacKey::parse(&name, algorithm, &secret).map_err(|reason| Kind::Refused.because(reason))
}
