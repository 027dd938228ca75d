//! Lists the routing table.

use crate::admin::Admin;
use crate::admin::paging::fitting;
use crate::admin::settings::{self, route_notes};
use mail_api::admin::{AdminError, RouteItem, RouteKind, RouteTable, SettingSource};
use mail_core::directory::routing::{Action, Direction, Hop, Pattern, RequiredTls, Routing, Rule};
use model::directory::view;
use model::{Read, ReadError};

pub(super) async fn table(admin: &Admin) -> Result<RouteTable, AdminError> {
    let (mut texts, mut overrides) = (Vec::new(), Vec::new());
    for setting in settings::list(admin).await? {
        if setting.name == "route" {
            let is_overridden = !matches!(setting.source, SettingSource::Cluster | SettingSource::Default);
            if is_overridden {
                texts.push((setting.value, setting.source, true));
            }
            texts.push((setting.cluster, SettingSource::Cluster, !is_overridden));
        } else if setting.name != "relay" {
            continue;
        }
        overrides.extend(setting.overrides);
    }
    let routing = admin.services.settings.current().routing.clone();
    let relay = routing.relay().map(ToString::to_string);
    let all = admin.read_directory(move |rows| {
        let mut all = Vec::new();
        for (items, source, in_force) in texts {
            for rule in items.iter().filter_map(|item| item.parse::<Rule>().ok()) {
                all.push(item(rows, &routing, &rule, source, in_force)?);
            }
        }
        Ok((all.len(), fitting(all)))
    });
    let (count, rules) = all.await?;
    Ok(RouteTable { omitted: count - rules.len(), rules, relay, overrides })
}

fn item(
    rows: &dyn Read,
    routing: &Routing,
    rule: &Rule,
    source: SettingSource,
    in_force: bool,
) -> Result<RouteItem, ReadError> {
    let kind = match (&rule.action, &rule.pattern) {
        (Action::To(Hop::Reject), _) => RouteKind::Recipient,
        (Action::To(_), Pattern::Domain(domain)) if view::domain(rows, domain)?.is_some() => RouteKind::SplitDomain,
        (Action::To(_), _) => RouteKind::Recipient,
        (Action::Relay(_), _) => RouteKind::Relay,
        (Action::From(_), _) => RouteKind::Sender,
        (Action::ByExchange(_), _) => RouteKind::Exchange,
        (Action::Tls(_), _) => RouteKind::Tls,
        (Action::Reject, _) => RouteKind::Reject,
        (Action::Accept, _) => RouteKind::Accept,
        (Action::HideClient, _) => RouteKind::HideClient,
        (Action::Archive(Direction::Both, _), _) => RouteKind::Archive,
        (Action::Archive(Direction::From, _), _) => RouteKind::ArchiveFrom,
        (Action::Archive(Direction::To, _), _) => RouteKind::ArchiveTo,
    };
    let target = match &rule.action {
        Action::Archive(_, address) => Some(address.clone()),
        Action::Tls(level) => Some(RequiredTls::word(*level).to_owned()),
        _ => rule.hop().map(ToString::to_string),
    };
    let notes = if in_force { Vec::from_iter(route_notes::note(rows, routing, rule)?) } else { Vec::new() };
    Ok(RouteItem { rule: rule.to_string(), kind, pattern: rule.pattern.to_string(), target, source, in_force, notes })
}
