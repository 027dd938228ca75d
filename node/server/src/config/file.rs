//! The TOML file: the same settings under the same names. A wrong key or value is an error that names file and line
//! and, where one is near, the right word.

use super::listeners::{Service, services};
use super::parse;
use super::settings::Settings;
use super::shared::{self, shared_setting};
use super::suggest::did_you_mean;
use crate::text_file::{self, Text};
use mail_api::admin::{SECRET_MASK, SettingSource, SettingTexts};
use mail_core::settings::{Definition, Kind, find};
use std::net::SocketAddr;
use std::ops::Range;
use std::path::{Path, PathBuf};
use toml::Spanned;
use toml::de::{DeTable, DeValue};

/// The keys that only concern one node.
const KEYS: &[&str] = &[
    "data",
    "name",
    "hostname",
    "domain",
    "bind",
    "port-offset",
    "ephemeral-ports",
    "source-address",
    "dns",
    "junk-training",
    "join",
    "token",
    "token-file",
    "witness",
    "advertise",
    "zone",
    "cluster-marker",
    "pam-socket",
    "proxy-protocol-from",
    "forwarded-from",
    "push-networks",
    "log-format",
    "acme",
    "acme-directory",
    "acme-ca",
    "acme-contact",
    "acme-eab",
    "acme-challenge",
    "acme-dns-server",
    "acme-dns-key",
    "acme-webroot",
    "certificate",
    "private-key",
    "catch-up-rate",
    "scrub-interval",
    "block-cache",
    "search-index",
    "search-documents",
    "metrics",
    "user",
    "listeners",
];

/// What is wrong with the file.
#[derive(Debug, thiserror::Error)]
pub enum FileError {
    /// It cannot be read.
    #[error("{path}: {error}")]
    Read {
        /// Which.
        path: PathBuf,
        /// Why.
        error: std::io::Error,
    },
    /// Something in it is wrong.
    #[error("{path}:{line}: {reason}")]
    Wrong {
        /// Which.
        path: PathBuf,
        /// The line, from 1.
        line: usize,
        /// What, and the nearest right word.
        reason: String,
    },
}

/// What is wrong, and where in the text.
struct Wrong {
    at: usize,
    reason: String,
}

/// Every key of a node's file.
pub(super) fn keys() -> Vec<&'static str> {
    KEYS.iter().copied().chain(shared::names()).collect()
}

/// Reads a node's file.
pub(super) fn read(path: &Path) -> Result<Settings, FileError> {
    read_with(path, parse_text)
}

/// Reads a file with settings of the cluster only. Logins are still the names of files.
///
/// # Errors
/// Names the file, the line and the setting.
pub fn read_shared(path: &Path) -> Result<SettingTexts, FileError> {
    read_with(path, |text| {
        let mut texts = SettingTexts::new();
        for (key, value) in table(text)?.get_ref() {
            let setting = shared_setting(key.get_ref()).map_err(|reason| Wrong { at: key.span().start, reason })?;
            texts.insert(setting.name.to_owned(), items(setting, value)?);
        }
        Ok(texts)
    })
}

fn read_with<T>(path: &Path, parse: fn(&str) -> Result<T, Wrong>) -> Result<T, FileError> {
    let text = text_file::read(path).map_err(|error| FileError::Read { path: path.to_owned(), error })?;
    if let Some(line) = guessed_value(&text) {
        let reason = format!("this value {}", text_file::NOT_EXACT);
        return Err(FileError::Wrong { path: path.to_owned(), line, reason });
    }
    let text = text.as_str();
    parse(text).map_err(|Wrong { at, reason }| {
        let line = 1 + text.bytes().take(at).filter(|byte| *byte == b'\n').count();
        FileError::Wrong { path: path.to_owned(), line, reason }
    })
}

/// The first line whose unknown encoding matters: in a comment it does not, but a path must be exact.
fn guessed_value(text: &Text) -> Option<usize> {
    let values = text.as_str().parse::<toml::Table>().ok()?;
    text.guessed_lines().find(|guessed| {
        let lines = (1..).zip(text.as_str().split_inclusive('\n'));
        let certain = lines.flat_map(|(number, line)| line.chars().filter(move |c| number != *guessed || c.is_ascii()));
        certain.collect::<String>().parse::<toml::Table>().ok().as_ref() != Some(&values)
    })
}

fn table(text: &str) -> Result<Spanned<DeTable<'_>>, Wrong> {
    DeTable::parse(text).map_err(|error| {
        let at = error.span().map_or(0, |span: Range<usize>| span.start);
        Wrong { at, reason: error.message().to_owned() }
    })
}

fn parse_text(text: &str) -> Result<Settings, Wrong> {
    let mut settings = Settings::default();
    for (key, value) in table(text)?.get_ref() {
        let name: &str = key.get_ref();
        set(&mut settings, name, key.span().start, value)?;
    }
    Ok(settings)
}

fn set(settings: &mut Settings, name: &str, at: usize, value: &Spanned<DeValue<'_>>) -> Result<(), Wrong> {
    match name {
        "data" => settings.data = Some(one(name, value, path)?),
        "name" => settings.name = Some(one(name, value, parse::name)?),
        "hostname" => settings.hostname = Some(one(name, value, parse::hostname)?),
        "domain" => settings.domain = Some(one(name, value, parse::domain)?),
        "bind" => settings.bind = Some(many(name, value, parse::address)?),
        "port-offset" => settings.port_offset = Some(one(name, value, parse::port_offset)?),
        "ephemeral-ports" => settings.ephemeral_ports = one(name, value, parse::boolean)?,
        "source-address" => settings.source_address = Some(many(name, value, parse::address)?),
        "dns" => settings.dns = Some(one(name, value, parse::socket_address)?),
        "junk-training" => settings.junk_training = Some(one(name, value, path)?),
        "join" => settings.join = Some(one(name, value, parse::host_port)?),
        "token" => settings.token = Some(secret(name, value, parse::token)?),
        "token-file" => settings.token_file = Some(one(name, value, path)?),
        "witness" => settings.witness = one(name, value, parse::boolean)?,
        "cluster-marker" => settings.cluster_marker = Some(one(name, value, path)?),
        "pam-socket" => settings.pam_socket = Some(one(name, value, path)?),
        "zone" => settings.zone = Some(one(name, value, parse::zone)?),
        "advertise" => settings.advertise = Some(one(name, value, parse::host_port)?),
        "proxy-protocol-from" => settings.proxy_protocol_from = Some(many(name, value, parse::network)?),
        "forwarded-from" => settings.forwarded_from = Some(many(name, value, parse::network)?),
        "push-networks" => settings.push_networks = Some(many(name, value, parse::network)?),
        "log-format" => settings.log_format = Some(one(name, value, parse::log_format)?),
        "acme" => settings.acme = one(name, value, parse::boolean)?,
        "acme-directory" => {
            settings.acme_flags.acme_directory = Some(one(name, value, mail_operations::acme::check_directory_url)?)
        }
        "acme-ca" => settings.acme_flags.acme_ca = Some(one(name, value, path)?),
        "acme-contact" => settings.acme_flags.acme_contact = Some(one(name, value, parse::mail_address)?),
        "acme-eab" => settings.acme_flags.acme_eab = Some(one(name, value, path)?),
        "acme-challenge" => settings.acme_flags.acme_challenge = Some(many(name, value, str::parse)?),
        "acme-dns-server" => settings.acme_flags.acme_dns_server = Some(one(name, value, super::acme::name_server)?),
        "acme-dns-key" => settings.acme_flags.acme_dns_key = Some(one(name, value, path)?),
        "acme-webroot" => settings.acme_webroot = Some(one(name, value, path)?),
        "certificate" => settings.certificate = Some(one(name, value, path)?),
        "private-key" => settings.private_key = Some(one(name, value, path)?),
        "catch-up-rate" => settings.catch_up_rate = Some(one(name, value, parse::megabytes)?),
        "scrub-interval" => settings.scrub_interval = Some(one(name, value, parse::scrub_interval)?),
        "block-cache" => settings.block_cache = Some(one(name, value, parse::cache_megabytes)?),
        "search-index" => settings.search_index = Some(one(name, value, parse::boolean)?),
        "search-documents" => settings.search_documents = Some(one(name, value, parse::boolean)?),
        "metrics" => settings.metrics = Some(one(name, value, parse::socket_address)?),
        "user" => settings.user = Some(one(name, value, parse::user)?),
        "listeners" => settings.listeners = listeners(value)?,
        _ => {
            let setting = overridable(name).map_err(|reason| Wrong { at, reason })?;
            settings.shared.0.0.insert(setting.name, (SettingSource::File, items(setting, value)?));
        }
    }
    Ok(())
}

fn overridable(name: &str) -> Result<&'static Definition, String> {
    match find(name) {
        Some(setting) if setting.is_overridable() => Ok(setting),
        Some(_) => Err(format!("{name} is the same on all nodes; use: mailnode settings set {name}")),
        None => Err(format!("unknown setting \"{name}\"{}", did_you_mean(name, &keys()))),
    }
}

/// The value of a setting of the cluster. Logins and masked secrets are checked when their texts are known.
fn items(setting: &Definition, value: &Spanned<DeValue<'_>>) -> Result<Vec<String>, Wrong> {
    let (name, text) = (setting.name, |text: &str| Ok(text.to_owned()));
    let items = if setting.is_list() { many(name, value, text)? } else { vec![one(name, value, text)?] };
    if !matches!(setting.kind, Kind::Login | Kind::HostLogins) {
        let known: Vec<String> = items.iter().filter(|item| !item.contains(SECRET_MASK)).cloned().collect();
        setting.check(&known).map_err(|reason| Wrong { at: value.span().start, reason })?;
    }
    Ok(items)
}

fn listeners(value: &Spanned<DeValue<'_>>) -> Result<std::collections::BTreeMap<Service, Vec<SocketAddr>>, Wrong> {
    let expected =
        || "listeners must be a table: [listeners], followed by lines such as smtp = \"192.0.2.1:25\"".to_owned();
    let table = value.get_ref().as_table().ok_or_else(|| Wrong { at: value.span().start, reason: expected() })?;
    let mut all = std::collections::BTreeMap::new();
    for (key, value) in table {
        let name: &str = key.get_ref();
        let service = services().into_iter().find(|service| service.name() == name).ok_or_else(|| {
            let known = services().map(Service::name);
            Wrong { at: key.span().start, reason: format!("unknown listener \"{name}\"{}", did_you_mean(name, &known)) }
        })?;
        all.insert(service, many(name, value, parse::socket_address)?);
    }
    Ok(all)
}

fn path(text: &str) -> Result<PathBuf, String> {
    if text.is_empty() { Err("expected a path".to_owned()) } else { Ok(PathBuf::from(text)) }
}

fn one<T>(name: &str, value: &Spanned<DeValue<'_>>, parse: fn(&str) -> Result<T, String>) -> Result<T, Wrong> {
    let wrong = |reason: String| Wrong { at: value.span().start, reason };
    let text = match value.get_ref() {
        DeValue::String(text) => text.to_string(),
        DeValue::Integer(number) => number.as_str().to_owned(),
        DeValue::Float(number) => number.as_str().to_owned(),
        DeValue::Boolean(flag) => flag.to_string(),
        other => return Err(wrong(format!("{name}: expected a single value, found {}", other.type_str()))),
    };
    parse(&text).map_err(|expected| wrong(format!("{name} = \"{text}\": {expected}")))
}

/// As [`one`], with an error that does not repeat the value.
fn secret<T>(name: &str, value: &Spanned<DeValue<'_>>, parse: fn(&str) -> Result<T, String>) -> Result<T, Wrong> {
    let text = value.get_ref().as_str().unwrap_or_default();
    parse(text).map_err(|expected| Wrong { at: value.span().start, reason: format!("{name}: {expected}") })
}

/// A list, or one value in its place.
fn many<T>(name: &str, value: &Spanned<DeValue<'_>>, parse: fn(&str) -> Result<T, String>) -> Result<Vec<T>, Wrong> {
    match value.get_ref() {
        DeValue::Array(values) => values.iter().map(|value| one(name, value, parse)).collect(),
        _ => Ok(vec![one(name, value, parse)?]),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn wrong(text: &str) -> String {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(file.path(), text).unwrap();
        let error = read(file.path()).unwrap_err().to_string();
        error.strip_prefix(&format!("{}:", file.path().display())).unwrap().to_owned()
    }

    #[test]
    fn the_encoding_matters_only_in_values() {
        use crate::text_file::tests::{file, saved};
        for bytes in saved("# Büro\ndata = '/a'\n").into_iter().chain([b"# B\xfcro\ndata = '/a' # \xe4".to_vec()]) {
            assert_eq!(read(&file(bytes)).unwrap().data, Some("/a".into()));
        }
        let error = read(&file(b"# B\xfcro\ndata = '/#\xe4'")).unwrap_err().to_string();
        assert!(error.contains(":2: this value is not ASCII, and the file is not UTF-8"), "{error}");
    }

    #[test]
    fn every_key_is_taken() {
        let text = r#"
            data = "/srv/mail"
            name = "a"
            hostname = "mail.example.org"
            domain = "example.org"
            bind = ["192.0.2.1", "::1"]
            port-offset = 100
            ephemeral-ports = false
            relay = "smarthost.example:25"
            relay-login = "/etc/mailnode/relay"
            route = ["example.net=mx.example.net:2525", "*.example.net=lmtp:192.0.2.7:24"]
            route-login = "mx.example.net:2525=/etc/mailnode/route"
            source-address = ["192.0.2.3", "2001:db8::3"]
            dmarc-observe-only = true
            tls-reports = false
            dmarc-reports = false
            report-address = "reports@example.org"
            dane = true
            message-size = "25M"
            public-hostname = "mail.example.org"
            alert-to = "none"
            admin-from = "10.0.0.0/8"
            cors-origin = "https://webmail.example.org"
            jmap-lenient-using = true
            alert-webhook = "https://hooks.example.org/a"
            arc-seal = true
            channel-binding = true
            scram-sha1 = true
            recipients-per-hour = 500
            sieve-redirects = 30
            default-domain = "example.org"
            trusted-network = "10.0.0.0/8"
            smtp-auth = true
            sendmail-user = ["root", "%staff"]
            master-user = "admin@example.org"
            daily-summary = true
            dns = "127.0.0.1:53"
            milter = ["127.0.0.1:11332", "optional:unix:/run/clamav/clamav-milter.ctl"]
            dnsbl = ["zen.spamhaus.org", "bl.spamcop.net=3"]
            spam-filter = true
            junk-retention = 0
            junk-digest = false
            uribl = ["links.example=3"]
            spam-trap = ["trap@example.org"]
            spam-hold-outgoing = false
            junk-score = 5
            quarantine-score = 8
            reject-score = 12
            dkim-rotation = 180
            dnswl = ["list.dnswl.org"]
            junk-training = "/var/lib/mailnode-training"
            gateway-network = ["192.0.2.25"]
            trusted-forwarder = ["lists.example.net"]
            greylist = true
            require-reverse-dns = true
            greeting-delay = 5
            join = "mail.example.org:7025"
            token = "MN1.00.11.22"
            token-file = "/t"
            witness = true
            advertise = "[2001:db8::1]:7025"
            pam-socket = "/run/pam.socket"
            cluster-marker = "/var/lib/mailnode-cluster/marker"
            proxy-protocol-from = ["10.0.0.0/8", "192.0.2.1"]
            forwarded-from = "192.0.2.2"
            push-networks = "10.0.0.0/8"
            log-format = "json"
            certificate = "/c.pem"
            private-key = "/k.pem"
            acme = true
            acme-directory = "https://ca.example/directory"
            acme-ca = "/root.pem"
            acme-contact = "admin@example.org"
            acme-eab = "/eab"
            acme-challenge = ["dns-01", "http-01"]
            acme-dns-server = "ns.example.org"
            acme-dns-key = "/update.key"
            acme-webroot = "/var/www/acme"
            alert-delay = "10m"
            check-dnsbl = "list.example"
            check-smtp = "mx.example.net:25"
            queue-retry-first = 60
            queue-expiry = "3d"
            queue-delay-notice = "never"
            zone = "berlin"
            relay-spf = "include:spf.example.net"
            relay-provider = "127.0.0.1:2525=ses"
            dkim-sign = "rsa"
            catch-up-rate = 20
            scrub-interval = "7d"
            block-cache = 256
            search-index = false
            search-documents = false
            metrics = "192.0.2.1:7024"
            user = "mail:mail"
            [listeners]
            lmtp = "192.0.2.1:24"
            smtp = ["192.0.2.1:25", "[::1]:25"]
        "#;
        let settings = parse_text(text).map_err(|wrong| wrong.reason).unwrap();
        assert_eq!(settings.port_offset, Some(100));
        assert_eq!(settings.bind.unwrap().len(), 2);
        assert_eq!(settings.listeners[&Service::Smtp].len(), 2);
        for key in keys() {
            assert!(text.contains(key), "{key} is not in the example");
        }
    }

    #[test]
    fn a_node_has_no_folder_retention_of_its_own() {
        assert!(wrong("folder-retention = ['Keep=1d']").contains("is the same on all nodes"));
        assert!(!keys().contains(&"folder-retention"));
    }

    #[test]
    fn wrong_keys_and_values_name_the_line_and_the_nearest_word() {
        assert_eq!(
            wrong("data = \"x\"\nhostnam = \"y\"\n"),
            "2: unknown setting \"hostnam\" (did you mean \"hostname\"?)"
        );
        assert_eq!(wrong("\n[listeners]\nimpa = \"x\"\n"), "3: unknown listener \"impa\" (did you mean \"imap\"?)");
        assert_eq!(
            wrong("port-offset = \"many\""),
            "1: port-offset = \"many\": expected a whole number from 0 to 58510"
        );
        assert_eq!(
            wrong("junk-score = 5.5"),
            "1: junk-score = \"5.5\": expected a whole number of points from 1 to 100"
        );
        assert_eq!(
            wrong("log-format = \"jso\""),
            "1: log-format = \"jso\": expected text or json (did you mean \"json\"?)"
        );
        assert_eq!(wrong("token = \"se cret\""), "1: token: expected a token from `mailnode token create`");
        assert_eq!(wrong("name = [1]"), "1: name: expected a single value, found array");
        assert!(wrong("name = \"a\"\nname = \"b\"\n").starts_with("2: "));
        assert!(wrong("a\n= 3").starts_with("1: "));
    }
}
