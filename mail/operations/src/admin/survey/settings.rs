//! Finds settings that are valid, but let no mail in.

use mail_core::directory::routing::Routing;
use mail_core::health::Level::Warning;
use mail_core::health::{Finding, Kind};
use mail_core::units::plausible::small_size;
use model::directory::quota::Scope;
use model::directory::view;
use model::{Read, ReadError};

pub(super) fn stopped_mail(rows: &dyn Read, routing: &Routing) -> Result<Vec<Finding>, ReadError> {
    let mut found = Vec::new();
    if routing.rejects_everybody() {
        let text = "the route from:*=reject refuses all mail from other servers";
        let remedy = "add exceptions with from:PATTERN=accept, or run: mailnode route remove 'from:*=reject'";
        found.push(Finding::new(Kind::StoppedMail, Warning, "route", text).remedy(remedy));
    }
    found.extend(small_quota(rows, Scope::Default, "default", "the default quota")?);
    for (domain, _) in view::domains(rows)? {
        found.extend(small_quota(rows, Scope::Domain(&domain), &domain, &format!("the quota of {domain}"))?);
    }
    Ok(found)
}

fn small_quota(rows: &dyn Read, scope: Scope<'_>, name: &str, what: &str) -> Result<Option<Finding>, ReadError> {
    let text = scope.read(rows)?.and_then(|quota| small_size(what, quota.bytes?));
    let finding = text.map(|text| Finding::new(Kind::StoppedMail, Warning, &format!("quota {name}"), text));
    Ok(finding.map(|finding| finding.remedy(format!("run: mailnode quota set {name} SIZE"))))
}
