//! Limits on mail to destinations and from source addresses, for operators.

use super::Admin;
use super::arguments::domain;
use mail_api::admin::{AdminError, SendingLimitChange, SendingLimitItem};
use mail_api::execute;
use mail_core::directory::routing::{Pattern, relay_name};
use model::directory::row::SettingValue;
use model::directory::sending::{
    CONNECTIONS_DEFAULT, EXCHANGE_PREFIX, SendingLimit, SendingLimits, as_source, setting, visit,
};

/// What the default is called.
const DEFAULT: &str = "default";

execute! { admin: Admin;
    SendingLimit { of, change: how } => change(admin, &of, how).await,
    SendingLimitList => list(admin).await,
}

async fn change(admin: &Admin, name: &str, change: SendingLimitChange) -> Result<(), AdminError> {
    let destination = if name == DEFAULT { None } else { Some(destination(name)?) };
    let limit = match change {
        SendingLimitChange::Set { connections: Some(0), .. } => {
            return Err(AdminError::refused("the connection limit must be at least 1")
                .remedy("to pause delivery, see: mailnode queue hold"));
        }
        SendingLimitChange::Set { connections, per_minute } => Some(SendingLimit { connections, per_minute }),
        SendingLimitChange::Remove => None,
    };
    let value = limit.map(|limit| SettingValue(limit.to_string()));
    admin.set_setting(setting(destination.as_deref()), value).await?;
    Ok(())
}

/// As the queue names it: a domain in A-labels, a relay in the form of `--route`, MX hosts, or a source.
fn destination(name: &str) -> Result<String, AdminError> {
    if let Some(source) = as_source(name) {
        return Ok(source);
    }
    if let Some(hosts) = exchanges(name) {
        return match hosts.parse() {
            Ok(hosts @ (Pattern::Domain(_) | Pattern::Subdomains(_))) => Ok(format!("{EXCHANGE_PREFIX}{hosts}")),
            _ => Err(AdminError::refused("expected the name of an MX host, or *.NAME, after mx:")),
        };
    }
    if name.contains(':') {
        return relay_name(name).map_err(AdminError::refused);
    }
    let domain = domain(name)?;
    Ok(idna::domain_to_ascii(&domain).unwrap_or(domain))
}

/// What follows `mx:`, unless that is the port of a relay called mx.
fn exchanges(name: &str) -> Option<&str> {
    name.strip_prefix(EXCHANGE_PREFIX).filter(|hosts| hosts.contains(['.', '*']))
}

/// Everything that is set, the limits of relay services, and the default always.
async fn list(admin: &Admin) -> Result<Vec<SendingLimitItem>, AdminError> {
    let of_providers = admin.services.directory.routing().provider_limits();
    let items = admin.read_directory(move |rows| {
        let mut default = SendingLimit::default();
        let mut items = Vec::new();
        visit(rows, &mut |name, limit| match name {
            Some(name) if as_source(name).is_some() => {
                // A source has no default: 0 is listed as unlimited.
                let (connections, per_minute) = (limit.connections.or(Some(0)), limit.per_minute.or(Some(0)));
                items.push(item(name, SendingLimit { connections, per_minute }));
            }
            Some(name) if of_providers.contains_key(name) => {}
            Some(name) => items.push(item(name, limit)),
            None => default = limit,
        })?;
        let mut limits = SendingLimits::read(rows)?;
        for (name, allowed) in of_providers {
            limits.cap(&name, allowed);
            items.extend(limits.own(&name).map(|limit| item(&name, limit)));
        }
        let connections = default.connections.or(Some(CONNECTIONS_DEFAULT));
        let default = SendingLimit { connections, per_minute: default.per_minute.or(Some(0)) };
        items.insert(0, item(DEFAULT, default));
        Ok(items)
    });
    items.await
}

fn item(of: &str, SendingLimit { connections, per_minute }: SendingLimit) -> SendingLimitItem {
    SendingLimitItem { of: of.to_owned(), connections, per_minute }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn destinations_are_named_as_the_queue_names_them() {
        let named = |name| destination(name).ok();
        assert_eq!(named("Example.NET"), Some("example.net".into()));
        assert_eq!(named("bücher.example"), Some("xn--bcher-kva.example".into()));
        assert_eq!((named("mx:*.Outlook.com"), named("mx:*")), (Some("mx:*.outlook.com".into()), None));
        assert_eq!(named("mx:25"), Some("mx:25".into()));
        assert_eq!(named("source:2001:DB8:0::7"), Some("source:2001:db8::7".into()));
        assert_eq!((named("source:all"), named("source:some")), (Some("source:all".into()), None));
        assert_eq!((named("bob@example.net"), named("mx:smtp")), (None, None));
    }
}
