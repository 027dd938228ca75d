//! GETQUOTA, GETQUOTAROOT and SETQUOTA (RFC 9208). All mailboxes of an account share one quota root. Only administrators set its
//! limits.

use super::step::{Finish, Step, call};
use crate::core::Core;
use crate::encode;
use crate::mailbox_name::of_other_user;
use crate::parser::quota::SetQuota;
use crate::store::{Limited, Quotas, Reply, Request};

/// The name of the quota root, as people see it in mail programs.
const ROOT: &str = "User quota";

pub(super) fn start(root: &str) -> Step {
    if root != ROOT {
        return Finish::no("[NONEXISTENT]", "No such quota root").into();
    }
    ask("GETQUOTA completed")
}

pub(super) fn root(core: &mut Core, mailbox: &str) -> Step {
    // RFC 9208 section 4.1.2: the mailbox need not exist.
    let utf8 = core.utf8();
    core.write("* QUOTAROOT ");
    encode::mailbox(&mut core.out, mailbox, utf8);
    // What others store is not for this user to know.
    if of_other_user(mailbox).is_some() {
        core.write("\r\n");
        return Finish::ok("GETQUOTAROOT completed").into();
    }
    core.write(&format!(" \"{ROOT}\"\r\n"));
    ask("GETQUOTAROOT completed")
}

/// Resources that the client does not name lose their limit (RFC 9208 section 4.1.3).
pub(super) fn set(SetQuota { root, limits }: SetQuota) -> Step {
    if root != ROOT {
        return Finish::no("[NONEXISTENT]", "No such quota root").into();
    }
    let (mut bytes, mut messages) = (None, None);
    for (resource, limit) in limits {
        match resource.as_str() {
            "STORAGE" => bytes = Some(limit.saturating_mul(1024)),
            "MESSAGE" => messages = Some(limit),
            _ => return Finish::no("[CANNOT]", "Only STORAGE and MESSAGE can be limited").into(),
        }
    }
    call(Request::SetQuota { bytes, messages }, |_, reply| match reply {
        Ok(_) => ask("SETQUOTA completed"),
        Err(error) => Finish::refused(error).into(),
    })
}

fn ask(done: &'static str) -> Step {
    call(Request::Quota, move |core, reply| match reply {
        Ok(Reply::Quota(quotas)) => {
            write(core, &quotas);
            Finish::ok(done).into()
        }
        other => Finish::failed(other).into(),
    })
}

/// ```text
/// quota-response = "QUOTA" SP quota-root-name SP quota-list
/// quota-resource = resource-name SP resource-usage SP resource-limit
/// ```
fn write(core: &mut Core, quotas: &Quotas) {
    // RFC 9208 section 5.1: STORAGE is in units of 1,024 octets.
    let units = |storage: Limited| Limited { used: storage.used.div_ceil(1024), limit: storage.limit / 1024 };
    let resources =
        [("STORAGE", quotas.storage.map(units)), ("MESSAGE", quotas.messages), ("MAILBOX", Some(quotas.mailboxes))];
    let limited = resources.iter().filter_map(|(name, resource)| resource.map(|resource| (name, resource)));
    let list: Vec<_> = limited.map(|(name, Limited { used, limit })| format!("{name} {used} {limit}")).collect();
    core.line(&format!("QUOTA \"{ROOT}\" ({})", list.join(" ")));
}
