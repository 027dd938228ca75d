//! What the browser says of a ceremony, and which site it is for (WebAuthn section 5.8.1).

use super::Refusal;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde::Deserialize;

/// A site as browsers name it: passkeys belong to one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Site {
    origin: String,
    id: String,
}

impl Site {
    /// The site at an address such as `https://mail.example.org:8443`; `None` when it has no host name. Passkeys are not for IP
    /// addresses.
    pub fn new(server: &str) -> Option<Site> {
        let server = server.to_ascii_lowercase();
        let authority = server.strip_prefix("https://")?;
        // Browsers leave the usual port out.
        let authority = authority.strip_suffix(":443").unwrap_or(authority);
        let host = authority.split(':').next().filter(|host| !host.is_empty() && !host.starts_with('['))?;
        let is_address = host.rsplit('.').next().is_none_or(|last| last.bytes().all(|octet| octet.is_ascii_digit()));
        (!is_address).then(|| Site { origin: format!("https://{authority}"), id: host.to_owned() })
    }

    /// The relying party identifier: the host name.
    pub fn id(&self) -> &str {
        &self.id
    }
}

/// What is done with a passkey.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ceremony {
    /// One is created.
    Create,
    /// Somebody logs in with it.
    Get,
}

/// `CollectedClientData`.
#[derive(Debug)]
pub struct ClientData {
    /// What the browser got from the server.
    pub challenge: Vec<u8>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Collected {
    #[serde(rename = "type")]
    kind: String,
    challenge: String,
    origin: String,
    #[serde(default)]
    cross_origin: bool,
}

impl ClientData {
    /// Parses it and checks that the page of this site has asked for this ceremony (sections 7.1 and 7.2).
    ///
    /// # Errors
    /// `Malformed` or `Site`.
    pub fn parse(json: &[u8], site: &Site, ceremony: Ceremony) -> Result<ClientData, Refusal> {
        let data: Collected = serde_json::from_slice(json).map_err(|_| Refusal::Malformed)?;
        let kind = match ceremony {
            Ceremony::Create => "webauthn.create",
            Ceremony::Get => "webauthn.get",
        };
        if data.kind != kind || data.origin != site.origin || data.cross_origin {
            return Err(Refusal::Site);
        }
        let challenge = URL_SAFE_NO_PAD.decode(data.challenge).map_err(|_| Refusal::Malformed)?;
        Ok(ClientData { challenge })
    }
}
