//! System users as a login source. The node never loads PAM modules: it asks a helper process (docs/decisions/pam.md).

pub mod helper;
mod name;
mod transport;
mod wire;

use crate::limits::pam::REQUEST_TIMEOUT;
use futures::FutureExt;
use mail_api::admin::{PamOptions, Source};
use mail_logins::sources::{
    Authenticated, Group, Listing, LoginSource, Pending, Proof, SourceError, Steps, User, time_limit,
};
use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use wire::{Action, Failure, FailureKind, Request, SystemUser};

/// The default of `UID_MIN` and `GID_MIN` in login.defs(5).
const FIRST_REGULAR_ID: u32 = 1000;
/// Marks an id as a uid. No user name contains a colon.
const UID_PREFIX: &str = "uid:";

struct Pam {
    socket: PathBuf,
    /// Not empty. The first has the addresses, the others aliases.
    domains: Vec<String>,
    uids: RangeInclusive<u32>,
    link_by_uid: bool,
    time_limit: Duration,
}

/// The client of a PAM source.
///
/// # Errors
/// Names the invalid option.
pub fn client(source: &Source, options: &PamOptions, socket: &Path) -> Result<Arc<dyn LoginSource>, String> {
    let uids = options.min_uid.unwrap_or(FIRST_REGULAR_ID)..=options.max_uid.unwrap_or(u32::MAX);
    if uids.contains(&0) {
        return Err("min-uid must be at least 1: root cannot have an account".to_owned());
    }
    if uids.is_empty() {
        return Err(format!("max-uid {} is below min-uid {}", uids.end(), uids.start()));
    }
    if source.domains.is_empty() {
        return Err("a domain is required".to_owned());
    }
    Ok(Arc::new(Pam {
        socket: socket.to_owned(),
        domains: source.domains.clone(),
        uids,
        link_by_uid: options.link_by_uid,
        time_limit: time_limit(source),
    }))
}

impl Pam {
    async fn call(&self, action: Action, steps: &Steps) -> Result<Vec<User>, SourceError> {
        let limit = if matches!(action, Action::List) { REQUEST_TIMEOUT } else { self.time_limit };
        let request = Request { uids: self.uids.clone(), action };
        let reply = tokio::time::timeout(limit, transport::call(&self.socket, &request, steps))
            .await
            .unwrap_or_else(|_| Err(format!("no answer within {} s: a PAM or NSS module hangs", limit.as_secs())))
            .map_err(|cause| steps.failed("helper", SourceError::Unavailable(cause)))?;
        for (step, detail) in reply.passed {
            steps.passed(&step, detail);
        }
        let users = reply.result.map_err(|Failure { kind, step, cause }| {
            let error = match kind {
                FailureKind::Rejected => SourceError::Rejected(cause),
                FailureKind::Disabled => SourceError::Disabled(cause),
                FailureKind::Unavailable => SourceError::Unavailable(cause),
            };
            steps.failed(&step, error)
        })?;
        Ok(users.into_iter().map(|user| self.user(user)).collect())
    }

    fn user(&self, user: SystemUser) -> User {
        let local_part = name::local_part(&user.name);
        let mut addresses = self.domains.iter().map(|domain| format!("{local_part}@{domain}"));
        // The synchronisation skips and reports an address in another domain.
        let (address, aliases) = if name::is_foreign(&user.name, &self.domains) {
            (user.name.clone(), Vec::new())
        } else {
            (addresses.next().unwrap_or_default(), addresses.collect())
        };
        User {
            address,
            aliases,
            id: if self.link_by_uid { format!("{UID_PREFIX}{}", user.uid) } else { user.name },
            name: user.full_name,
            groups: user.groups.into_iter().map(Group::from).collect(),
            quota_bytes: None,
            disabled: user.disabled,
            password_stamp: user.password_stamp,
            uid: Some(user.uid),
        }
    }
}

impl LoginSource for Pam {
    fn probe<'a>(&'a self, steps: &'a Steps) -> Pending<'a, ()> {
        async move { self.call(Action::Probe, steps).await.map(drop) }.boxed()
    }

    fn authenticate<'a>(&'a self, proof: Proof<'a>, steps: &'a Steps) -> Pending<'a, Authenticated> {
        async move {
            let Proof::Password { id, address, password, peer } = proof else {
                return Err(SourceError::Rejected("PAM checks only passwords".to_owned()));
            };
            let uid: Option<u32> = id.strip_prefix(UID_PREFIX).and_then(|uid| uid.parse().ok());
            if uid.is_some() != self.link_by_uid {
                let cause = "link-by-uid has changed since this account was linked; unlink it and link it again";
                return Err(steps.failed("user", SourceError::Unavailable(cause.to_owned())));
            }
            let name = uid.and(address.rsplit_once('@')).map_or(id, |(name, _)| name).to_owned();
            let action = Action::Authenticate { name, uid, password: password.as_str().to_owned(), peer };
            let user = self.call(action, steps).await?.pop();
            let user = user.ok_or_else(|| SourceError::Unavailable("the PAM helper named no user".to_owned()))?;
            // Machines may salt one password differently, which must not count as a change at each login.
            Ok(Authenticated { user: User { password_stamp: String::new(), ..user }, expires_at: None })
        }
        .boxed()
    }

    fn find<'a>(&'a self, address: &'a str, steps: &'a Steps) -> Pending<'a, Option<User>> {
        async move {
            match address.rsplit_once('@') {
                Some((name, domain)) if self.domains.first().is_some_and(|first| first == domain) => {
                    let found = self.call(Action::Find { name: name.to_owned() }, steps).await?.pop();
                    Ok(found.filter(|user| user.address.eq_ignore_ascii_case(address)))
                }
                _ => Ok(None),
            }
        }
        .boxed()
    }

    fn list(&self) -> Pending<'_, Listing> {
        async move {
            let users = self.call(Action::List, &Steps::default()).await?;
            Ok(Listing { users, warnings: Vec::new() })
        }
        .boxed()
    }
}
