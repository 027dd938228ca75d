//! One file per command. A command starts with its parsed arguments and the session's [`Core`], and says by a
//! [`Step`] what happens next; while it waits for the store it is a [`step::Running`]. Never reads input itself.

mod acl;
pub(crate) mod append;
pub(crate) mod authenticate;
pub(crate) mod capability;
mod client_id;
mod copy;
mod create;
mod delete;
mod enable;
mod esearch;
mod expunge;
mod fetch;
mod filters;
mod fresh;
mod id;
pub(crate) mod idle;
mod jmap_access;
mod language;
mod list;
mod list_match;
mod logout;
mod lsub;
pub(crate) mod metadata;
mod namespace;
pub(crate) mod news;
mod noop;
mod notify;
mod quota;
mod rename;
pub(crate) mod replace;
mod results;
mod scan;
mod search;
mod select;
mod status;
pub(crate) mod step;
mod store;
mod subscribe;
mod sync;
mod transport;
mod uid_batches;
mod uid_only;
mod unauthenticate;
mod updates;
mod url_auth;

use step::{Finish, Step};

use super::core::Core;
use super::parser::command::Command;

/// Where a command is allowed (RFC 9051 section 3).
enum Needs {
    Nothing,
    NotAuthenticated,
    Authenticated,
    Selected,
}

fn needs(command: &Command) -> Needs {
    match command {
        Command::Capability | Command::Noop | Command::Logout | Command::Id(_) | Command::Language(_) => Needs::Nothing,
        Command::StartTls | Command::Authenticate { .. } | Command::Login { .. } | Command::ClientId(_) => {
            Needs::NotAuthenticated
        }
        // RFC 4978 section 3: COMPRESS is for authenticated clients too; before that it would help attackers only.
        Command::Compress
        | Command::Unauthenticate
        | Command::Enable(_)
        | Command::Select(_)
        | Command::Create { .. }
        | Command::Delete(_)
        | Command::Rename { .. }
        | Command::Subscribe(..)
        | Command::List(_)
        | Command::Lsub(..)
        | Command::Namespace
        | Command::GetJmapAccess
        | Command::Status(..)
        | Command::GetMetadata(_)
        | Command::SetMetadata(_)
        | Command::GetQuota(_)
        | Command::GetQuotaRoot(_)
        | Command::SetQuota(_)
        | Command::GenerateUrls(_)
        | Command::FetchUrls(_)
        | Command::ResetKey(_)
        | Command::Acl { .. }
        | Command::Esearch(..)
        | Command::Notify(_)
        | Command::Idle => Needs::Authenticated,
        Command::Check
        | Command::Close
        | Command::Unselect
        | Command::Expunge(_)
        | Command::Search(..)
        | Command::CancelUpdate(_)
        | Command::Order(..)
        | Command::UidBatches(..)
        | Command::Fetch(..)
        | Command::Store(..)
        | Command::Copy(..)
        | Command::Move(..) => Needs::Selected,
    }
}

/// Starts a command in the state it needs, or refuses it.
pub(crate) fn start(core: &mut Core, tag: &str, command: Command) -> Step {
    let refused = match needs(&command) {
        Needs::NotAuthenticated if core.authenticated => Some("Already logged in"),
        Needs::Authenticated | Needs::Selected if !core.authenticated => Some("Please log in first"),
        Needs::Selected if core.selected.is_none() => Some("No mailbox selected"),
        _ => None,
    };
    match refused {
        Some(text) => Finish::bad(text).into(),
        None if filters::has_filters(&command) => {
            let tag = tag.to_owned();
            filters::resolve(command, move |core, command| begin(core, &tag, command))
        }
        None => begin(core, tag, command),
    }
}

/// Starts a command once the session knows of everything that it needs.
fn begin(core: &mut Core, tag: &str, command: Command) -> Step {
    if core.features.uid_only && uid_only::has_sequence_numbers(&command) {
        return Finish::uid_required().into();
    }
    match fresh::wanted(core, &command) {
        Some(wanted) => {
            let tag = tag.to_owned();
            fresh::start(core, wanted, Box::new(move |core| dispatch(core, &tag, command)))
        }
        None => dispatch(core, tag, command),
    }
}

fn dispatch(core: &mut Core, tag: &str, command: Command) -> Step {
    match &command {
        Command::Create { name, .. } | Command::Delete(name) | Command::Subscribe(name, _) => {
            notify::note_own_names(core, &[name.as_str()]);
        }
        Command::Rename { from, to } => notify::note_own_names(core, &[from.as_str(), to.as_str()]),
        _ => {}
    }
    match command {
        Command::Capability => capability::start(core),
        Command::Noop => noop::start("NOOP completed"),
        Command::Check => noop::start("CHECK completed"),
        Command::Logout => logout::start(core),
        Command::Unauthenticate => unauthenticate::start(),
        Command::Language(ranges) => language::start(core, &ranges),
        Command::StartTls => transport::start_tls(core),
        Command::Compress => transport::compress(core),
        Command::Authenticate { mechanism, initial } => authenticate::start(core, mechanism, initial),
        Command::Login { username, password } => authenticate::login(core, username, password),
        Command::Id(_) => id::start(core),
        Command::ClientId(id) => client_id::start(core, id),
        Command::Enable(names) => enable::start(core, &names),
        Command::Select(arguments) => select::start(core, arguments),
        Command::Create { name, special_use } => create::start(name, &special_use),
        Command::Delete(name) => delete::start(name),
        Command::Rename { from, to } => rename::start(from, to),
        Command::Subscribe(name, subscribed) => subscribe::start(name, subscribed),
        Command::List(arguments) => list::start(core, arguments),
        Command::Lsub(reference, pattern) => lsub::start(reference, pattern),
        Command::Namespace => namespace::start(core),
        Command::GetJmapAccess => jmap_access::start(core),
        Command::Status(name, items) => status::start(core, name, items),
        Command::GetMetadata(wanted) => metadata::get(wanted),
        Command::SetMetadata(set) => metadata::set(set),
        Command::GetQuota(root) => quota::start(&root),
        Command::GetQuotaRoot(mailbox) => quota::root(core, &mailbox),
        Command::SetQuota(set) => quota::set(set),
        Command::GenerateUrls(urls) => url_auth::generate(core, urls),
        Command::FetchUrls(urls) => url_auth::fetch(core, urls),
        Command::ResetKey(mailbox) => url_auth::reset(mailbox),
        Command::Acl { mailbox, action } => acl::start(mailbox, action),
        Command::Idle => Step::Idle,
        Command::Close => expunge::close(core),
        Command::Unselect => expunge::unselect(core),
        Command::Expunge(set) => expunge::start(core, set.as_ref()),
        Command::Search(arguments, addressing) => search::start(core, tag, arguments, addressing, None),
        Command::Esearch(sources, arguments) => esearch::start(core, tag, sources, arguments),
        Command::Notify(arguments) => notify::start(core, arguments),
        Command::CancelUpdate(tags) => updates::cancel(core, &tags),
        Command::Order(order, arguments, addressing) => search::start(core, tag, arguments, addressing, Some(order)),
        Command::UidBatches(size, wanted) => uid_batches::start(core, tag, size, wanted),
        Command::Fetch(arguments, addressing) => fetch::start(core, arguments, addressing),
        Command::Store(arguments, addressing) => store::start(core, arguments, addressing),
        Command::Copy(set, to, addressing) => copy::start(core, &set, to, addressing, false),
        Command::Move(set, to, addressing) => copy::start(core, &set, to, addressing, true),
    }
}
