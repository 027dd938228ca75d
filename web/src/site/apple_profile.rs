//! The configuration profile that sets up mail, calendars and contacts on iOS and macOS. It has no password, and the
//! address is repeated but never looked up.

use axum::extract::{Query, State};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use mail_api::mail::Discovery;
use mail_api::servers::{Port, Servers};
use protocols_base::address::Address;
use quick_xml::escape::escape;
use ring::digest::{SHA256, digest};
use serde::Deserialize;
use std::sync::Arc;

/// Named as in autoconfig.
#[derive(Deserialize)]
pub struct Parameters {
    #[serde(default)]
    emailaddress: String,
}

pub async fn download(State(discovery): State<Arc<dyn Discovery>>, Query(query): Query<Parameters>) -> Response {
    let address = query.emailaddress.trim();
    if Address::parse(address).is_err() {
        return (StatusCode::BAD_REQUEST, "expected a mail address, as in ?emailaddress=ann@example.org\n")
            .into_response();
    }
    let Some(profile) = profile(&discovery.servers(), &escape(address)) else {
        return (StatusCode::NOT_FOUND, "this server has no ports for mail programs\n").into_response();
    };
    let headers = [
        (header::CONTENT_TYPE, "application/x-apple-aspen-config"),
        (header::CONTENT_DISPOSITION, "attachment; filename=\"mail.mobileconfig\""),
        // Without the usual `sandbox`, under which a browser may refuse to download.
        (header::CONTENT_SECURITY_POLICY, "default-src 'none'; frame-ancestors 'none'"),
    ];
    (headers, profile).into_response()
}

/// `address` is escaped. `None` when a server is missing, because devices reject such a profile.
fn profile(servers: &Servers, address: &str) -> Option<String> {
    let (host, incoming) = (&servers.host, servers.incoming()?);
    let kind = if incoming.protocol == "imap" { "EmailTypeIMAP" } else { "EmailTypePOP" };
    // `UseSSL` covers STARTTLS too.
    let server = |direction: &str, Port { number, .. }| {
        format!(
            "<key>{direction}MailServerHostName</key><string>{host}</string>
<key>{direction}MailServerPortNumber</key><integer>{number}</integer>
<key>{direction}MailServerUseSSL</key><true/>
<key>{direction}MailServerUsername</key><string>{address}</string>
<key>{direction}MailServerAuthentication</key><string>EmailAuthPassword</string>"
        )
    };
    let (incoming, outgoing) = (server("Incoming", incoming), server("Outgoing", servers.preferred("smtp")?));
    let [profile, account] = ["Configuration", "com.apple.mail.managed"].map(|kind| payload(kind, address));
    let dav = |port| ["CalDAV", "CardDAV"].map(|protocol| dav_account(protocol, host, port, address)).concat();
    let dav = servers.https_port().map(dav).unwrap_or_default();
    Some(format!(
        r#"<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE plist PUBLIC "-//Apple//DTD PLIST 1.0//EN" "http://www.apple.com/DTDs/PropertyList-1.0.dtd">
<plist version="1.0"><dict>
{profile}
<key>PayloadContent</key><array><dict>
{account}
<key>EmailAccountDescription</key><string>{address}</string>
<key>EmailAccountType</key><string>{kind}</string>
<key>EmailAddress</key><string>{address}</string>
{incoming}
{outgoing}
<key>OutgoingPasswordSameAsIncomingPassword</key><true/>
</dict>{dav}</array>
</dict></plist>
"#
    ))
}

/// Without a principal URL, the device asks the well-known path, as it does for an account that is added by hand.
fn dav_account(protocol: &str, host: &str, port: u16, address: &str) -> String {
    let account = payload(&format!("com.apple.{}.account", protocol.to_lowercase()), address);
    format!(
        "<dict>
{account}
<key>{protocol}AccountDescription</key><string>{address}</string>
<key>{protocol}HostName</key><string>{host}</string>
<key>{protocol}Port</key><integer>{port}</integer>
<key>{protocol}UseSSL</key><true/>
<key>{protocol}Username</key><string>{address}</string>
</dict>"
    )
}

/// The keys that every payload has. Its identifier depends on the address alone, so that a second download from any
/// node replaces the installed profile instead of adding the account twice.
fn payload(kind: &str, address: &str) -> String {
    let uuid = uuid(&format!("{kind} {}", address.to_lowercase()));
    format!(
        "<key>PayloadType</key><string>{kind}</string>
<key>PayloadVersion</key><integer>1</integer>
<key>PayloadIdentifier</key><string>mailnode.{uuid}</string>
<key>PayloadUUID</key><string>{uuid}</string>
<key>PayloadDisplayName</key><string>{address}</string>"
    )
}

/// A name-based UUID of version 8.
fn uuid(name: &str) -> String {
    let octet = |(place, octet): (usize, &u8)| match place {
        4 | 10 => format!("-{octet:02X}"),
        6 => format!("-{:02X}", (octet & 0x0f) | 0x80),
        8 => format!("-{:02X}", (octet & 0x3f) | 0x80),
        _ => format!("{octet:02X}"),
    };
    digest(&SHA256, name.as_bytes()).as_ref().iter().take(16).enumerate().map(octet).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn calendars_and_contacts_use_the_https_port() {
        let with = |https: Option<&str>| {
            let ports = ["imap", "smtp"].map(|protocol| Port { protocol, number: 1, starttls: false }).to_vec();
            let servers = Servers { host: "mail.example.org".into(), ports, https: https.map(str::to_owned) };
            profile(&servers, "ann@example.org").unwrap()
        };
        assert!(with(Some("https://mail.example.org")).contains("CalDAVPort</key><integer>443<"));
        assert!(with(Some("https://mail.example.org:8443")).contains("CardDAVPort</key><integer>8443<"));
        assert!(!with(None).contains("DAV"));
    }
}
