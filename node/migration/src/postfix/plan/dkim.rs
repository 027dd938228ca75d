//! The keys with which OpenDKIM or rspamd signs.

use super::super::change::Change;
use super::super::parse::dkim::{opendkim, rspamd, secret};
use super::super::parse::table::{self, words};
use super::{Host, Planner};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use node_server::text_file;

const OPENDKIM: [&str; 2] = ["/etc/opendkim.conf", "/etc/opendkim/opendkim.conf"];
const OPENDMARC: [&str; 2] = ["/etc/opendmarc.conf", "/etc/opendmarc/opendmarc.conf"];
const RSPAMD: [&str; 2] = ["/etc/rspamd/override.d/dkim_signing.conf", "/etc/rspamd/local.d/dkim_signing.conf"];
const RSPAMD_PATH: &str = "/var/lib/rspamd/dkim/$domain.$selector.key";

pub(super) fn plan(planner: &mut Planner<'_>) {
    let host = planner.host;
    let milters = format!("{} {}", host.postconf.get("smtpd_milters"), host.postconf.get("non_smtpd_milters"));
    if milters.split([' ', ',', '{', '}']).any(|address| is_opendkim(host, address)) {
        match OPENDKIM.into_iter().find(|path| host.files.may_exist(path)) {
            Some(path) => of_opendkim(planner, path),
            None => planner.error("smtpd_milters", "OpenDKIM's keys are unknown: /etc/opendkim.conf does not exist"),
        }
    }
    let path = RSPAMD.into_iter().find(|path| host.files.may_exist(path));
    if path.is_some() || host.files.may_exist("/var/lib/rspamd/dkim") {
        of_rspamd(planner, path);
    }
}

/// The name of the milter at this address, if mailnode does its work itself.
pub(super) fn built_in(host: &Host, address: &str) -> Option<&'static str> {
    let is_opendmarc = || listens(host, address, OPENDMARC, "opendmarc", "8893");
    is_opendkim(host, address).then_some("OpenDKIM").or_else(|| is_opendmarc().then_some("OpenDMARC"))
}

fn is_opendkim(host: &Host, address: &str) -> bool {
    listens(host, address, OPENDKIM, "opendkim", "8891")
}

/// Whether a milter's address is the `Socket` of a program. Postfix may see a path from within its chroot.
fn listens(host: &Host, address: &str, paths: [&str; 2], program: &str, usual_port: &str) -> bool {
    let text = paths.into_iter().find_map(|path| host.files.text(path).ok()).unwrap_or_default();
    let (kind, socket) = opendkim(&text, "Socket").and_then(|socket| socket.split_once(':')).unwrap_or_default();
    let port = socket.split('@').next().filter(|_| kind.starts_with("inet")).unwrap_or(usual_port);
    let path = address.strip_prefix("unix:").or(address.strip_prefix("local:"));

    address.contains(program) || address.ends_with(&format!(":{port}")) || path.is_some_and(|it| socket.ends_with(it))
}

fn of_opendkim(planner: &mut Planner<'_>, path: &str) {
    let Some(text) = planner.read(path) else { return };
    let Some(key_table) = opendkim(&text, "KeyTable") else {
        let [Some(domains), Some(selector), Some(file)] =
            ["Domain", "Selector", "KeyFile"].map(|it| opendkim(&text, it))
        else {
            return planner.not_needed(path, "OpenDKIM signs for no domain");
        };
        let domains = if domains.contains('/') {
            data_set(planner, path, domains).into_iter().map(|entry| entry.key).collect()
        } else {
            words(domains.trim_start_matches("csl:")).into_iter().map(str::to_owned).collect::<Vec<_>>()
        };
        for domain in domains {
            key(planner, path, &domain, selector, file);
        }
        return;
    };
    let signing = opendkim(&text, "SigningTable").map(|name| data_set(planner, path, name));
    for entry in data_set(planner, path, key_table) {
        let is_used = |rule: &table::Entry| rule.value.to_lowercase().split(':').next() == Some(entry.key.as_str());
        match entry.value.splitn(3, ':').collect::<Vec<_>>().as_slice() {
            _ if signing.as_ref().is_some_and(|rules| !rules.iter().any(is_used)) => {
                planner.not_needed(&entry.place, "the SigningTable does not use this key");
            }
            [domain, selector, file] if file.starts_with('/') => key(planner, &entry.place, domain, selector, file),
            _ => planner.not_carried(&entry.place, "expected DOMAIN:SELECTOR:/FILE; put the key into a file"),
        }
    }
}

fn data_set(planner: &mut Planner<'_>, place: &str, name: &str) -> Vec<table::Entry> {
    let path = name.strip_prefix("refile:").or(name.strip_prefix("file:")).unwrap_or(name);
    if path.starts_with('/') {
        return table::entries(path, &planner.read(path).unwrap_or_default());
    }
    // The name of a database holds its password.
    planner.not_carried(place, "only tables in files are read; write this one into a file and run the import again");
    Vec::new()
}

fn of_rspamd(planner: &mut Planner<'_>, path: Option<&str>) {
    let (text, place) = (path.and_then(|path| planner.read(path)).unwrap_or_default(), path.unwrap_or("rspamd"));
    let top = |name: &str| rspamd(&text, None, name).first().copied();
    if top("enabled") == Some("false") {
        return planner.not_needed(place, "rspamd does not sign");
    }
    if top("use_redis") == Some("true") {
        return planner.not_carried(place, "keys in Redis are not read; publish the records of `mailnode dns`");
    }
    let [selectors, paths] =
        ["selector_map", "path_map"].map(|name| top(name).map(|map| data_set(planner, place, map)));
    for domain in signing_domains(planner) {
        let mapped = |map: &Option<Vec<table::Entry>>| {
            map.iter().flatten().find(|entry| entry.key == domain).map(|entry| entry.value.clone())
        };
        let mut own: Vec<String> = rspamd(&text, Some(&domain), "selector").into_iter().map(str::to_owned).collect();
        let own_paths = rspamd(&text, Some(&domain), "path");
        let is_named = !own.is_empty() || !own_paths.is_empty() || mapped(&selectors).is_some();
        if own.is_empty() {
            own.push(mapped(&selectors).unwrap_or_else(|| top("selector").unwrap_or("dkim").to_owned()));
        }
        let usual = mapped(&paths).unwrap_or_else(|| top("path").unwrap_or(RSPAMD_PATH).to_owned());
        for (at, selector) in own.iter().enumerate() {
            let template = own_paths.get(at).copied().unwrap_or(usual.as_str());
            let file = template.replace("$domain", &domain).replace("$selector", selector);
            if is_named || planner.host.files.may_exist(&file) {
                key(planner, place, &domain, selector, &file);
            } else {
                planner.not_needed(place, format!("{domain} has no key at {file}"));
            }
        }
    }
}

/// The local domains, with those that become aliases.
fn signing_domains(planner: &Planner<'_>) -> std::collections::BTreeSet<String> {
    let name = |change: &Change| match change {
        Change::Domain(domain) | Change::DomainAlias { domain, .. } => Some(domain.clone()),
        _ => None,
    };
    planner.plan.steps.iter().filter_map(|step| name(&step.change)).collect()
}

/// The domain `%` or `*` is that of the sender, which also replaces `%` in the path.
fn key(planner: &mut Planner<'_>, place: &str, domain: &str, selector: &str, file: &str) {
    let (files, is_any) = (&planner.host.files, matches!(domain, "%" | "*"));
    let mut domains = signing_domains(planner);
    domains.retain(|known| is_any || known.eq_ignore_ascii_case(domain));
    if domains.is_empty() {
        planner.not_carried(place, format!("{domain} is not a local domain, and mailnode signs only for those"));
    }
    for domain in domains {
        let path = file.replace('%', &domain);
        match text_file::private_key(&files.locate(&path)).map(|key| secret(&key)) {
            Ok(Some((algorithm, secret))) => {
                let (kind, secret) = (algorithm.key_type(), STANDARD.encode(secret));
                planner.carry(place, Change::DkimKey { domain, selector: selector.to_owned(), kind, secret });
            }
            Ok(None) => planner.not_carried(
                &path,
                format!("neither RSA of 2,048 to 4,096 bits nor Ed25519; publish the keys of `mailnode dns {domain}`"),
            ),
            Err(_) if path != file && !files.may_exist(&path) => {
                planner.not_needed(place, format!("{domain} has no key"))
            }
            Err(error) => planner.error(&path, format!("cannot be read: {error}")),
        }
    }
}
