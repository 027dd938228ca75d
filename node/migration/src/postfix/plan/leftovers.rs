//! Names the mail and the `.forward` files that no step reads.

use super::super::change::Change;
use super::super::parse::users;
use super::Planner;
use std::collections::{BTreeSet, HashSet};
use std::path::PathBuf;

const HOW: &str = "copy it with `mailnode import mbox` or `mailnode import maildir`";

pub(super) fn plan(planner: &mut Planner<'_>) {
    let host = planner.host;
    let files = &host.files;
    let Ok(passwd) = files.text("/etc/passwd").map(|text| users::passwd(&text)) else { return };
    let stores = planner.plan.steps.iter().filter_map(|step| match &step.change {
        Change::Mail { path, .. } => Some(path.clone()),
        _ => None,
    });
    let stores: HashSet<PathBuf> = stores.collect();
    let is_left = |path: &str| {
        let Ok(real) = files.locate(path).canonicalize() else { return false };
        let has = |place: &str| files.has_content(place).unwrap_or(false);
        let has_mail =
            if real.is_dir() { has(&format!("{path}/cur")) || has(&format!("{path}/new")) } else { has(path) };
        has_mail && !real.ancestors().any(|above| stores.contains(above))
    };
    let delimiters = format!("+{}", host.postconf.get("recipient_delimiter"));
    let is_extension = |rest: &str| rest.starts_with(|first: char| delimiters.contains(first));
    for home in passwd.iter().map(|user| user.home.trim_end_matches('/')).collect::<BTreeSet<_>>() {
        for name in files.names(home) {
            let path = format!("{home}/{name}");
            if name.strip_prefix(".forward").is_some_and(is_extension) {
                planner.not_carried(&path, "this extension is now delivered as the plain address is; use Sieve");
            } else if matches!(name.as_str(), "mbox" | "Maildir") && is_left(&path) {
                planner.not_carried(&path, format!("this mail is left behind; {HOW}"));
            }
        }
    }
    let spool = host.postconf.get("mail_spool_directory");
    let logins: HashSet<&str> = passwd.iter().map(|user| user.name.as_str()).collect();
    for name in files.names(&spool) {
        let path = format!("{}/{name}", spool.trim_end_matches('/'));
        if !logins.contains(name.as_str()) && !name.starts_with('.') && !name.ends_with(".lock") && is_left(&path) {
            planner.not_carried(&path, format!("this mail is left behind, since /etc/passwd has no {name}; {HOW}"));
        }
    }
}
