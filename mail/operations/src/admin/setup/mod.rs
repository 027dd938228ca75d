//! The steps of `mailnode setup` and of the wizard. Each looks at what exists first, so it can be repeated.

mod configure;
mod first_run;
mod host;
mod progress;
mod test_message;

pub use first_run::begin_first_run;
pub use host::{Machine, SetupHost, default_domain, full_hostname};

use super::Admin;
use mail_api::admin::{AdminError, AdminReply, SetupCommand, SetupReply};

pub(super) async fn execute(admin: &Admin, command: SetupCommand) -> Result<AdminReply, AdminError> {
    use SetupCommand::*;
    let done = |()| AdminReply::Done;
    Ok(AdminReply::Setup(match command {
        Status => SetupReply::Status(Box::new(progress::status(admin).await?)),
        Link => return first_run::link(admin).await.map(AdminReply::PasswordLink),
        Host { hostname, public_addresses } => {
            return first_run::set_host(admin, &hostname, public_addresses).await.map(done);
        }
        Domain { name } => configure::domain(admin, name.as_deref()).await?,
        Administrator { address, password, is_unclaimed } => {
            configure::administrator(admin, &address, password, is_unclaimed).await?
        }
        FirstAddress { address } => return first_run::set_address(admin, &address).await.map(done),
        OutsideChecks { enabled } => return configure::outside_checks(admin, enabled).await.map(done),
        Acme(options) => SetupReply::Acme(configure::acme(admin, options).await?),
        Progress { domain, public_addresses } => {
            SetupReply::Progress(progress::check(admin, domain, public_addresses).await?)
        }
        TestMessage { to } => SetupReply::Sent(test_message::send(admin, &to).await?),
        Finish => return first_run::finish(admin).await.map(done),
    }))
}

fn unexpected() -> AdminError {
    AdminError::Unavailable("unexpected reply to a step of setup".to_owned())
}
