//! Checks sender addresses and resolves recipients against the directory. Stateless.

use super::handovers::check_ready;
use super::lists::{Sender, admits, without_closed_lists};
use super::routed::passes_source_route;
use super::srs::first_sender;
use super::{Fanout, LIST_TOO_LARGE, Resolved, as_addressed};
use cluster::runtime::blocking;
use futures::future::BoxFuture;
use mail_core::directory::routing::ROLES;
use mail_core::directory::{Directory, Resolution, normalise_address};
use mail_core::masks::{self, Masked};
use mail_logins::sources::sync::{is_awaited, is_withheld};
use model::directory::domain_of;
use model::directory::masks::{State, may_be_mask};
use model::directory::send_as::{self, FromCheck};
use model::directory::view::{self, Expansion, NoTarget, Target};
use model::limits::ALIAS_DEPTH_MAX;
use model::{AccountId, UnixMillis};
use protocols_base::address::Address;
use protocols_smtp::{EnhancedCode, Recipient, Reply};
use std::sync::Arc;

/// The directory, and the name of this host, whose postmaster is known.
#[derive(Clone, Copy)]
pub struct Policy<'a> {
    /// Where addresses lead.
    pub directory: &'a Directory,
    /// This host's name.
    pub hostname: &'a str,
    /// The time: addresses of forwarded mail end.
    pub now: UnixMillis,
}

impl Policy<'_> {
    /// An address is an owner's own when mail to it reaches them: their address, an alias, a sub-address, a catch-all.
    /// One that a login source withholds is nobody's.
    ///
    /// # Errors
    /// The reply to a client while the directory cannot be read.
    pub fn owns(&self, account: AccountId, address: &Address) -> Result<bool, Reply> {
        match self.resolve(address)? {
            Resolution::Targets(targets) => {
                let own =
                    |target: &Target| matches!(target, Target::Account { account: other, .. } if *other == account);
                Ok(targets.iter().any(own))
            }
            Resolution::Nowhere(_) => Ok(false),
        }
    }

    /// Whether an address leads to several mailboxes or outside addresses.
    ///
    /// # Errors
    /// As [`Self::owns`].
    pub fn is_group(&self, address: &Address) -> Result<bool, Reply> {
        let Resolution::Targets(targets) = self.resolve(address)? else { return Ok(false) };
        Ok(targets.windows(2).any(|pair| pair[0].address() != pair[1].address()))
    }

    /// The address as the directory writes it, if only a catch-all takes it.
    ///
    /// # Errors
    /// As [`Self::owns`].
    pub fn caught(&self, address: &Address) -> Result<Option<String>, Reply> {
        let Ok(plain) = normalise_address(&address.unquoted()) else {
            return Ok(None);
        };
        let is_named =
            self.directory.with_rows(|rows| Ok(view::named_by(rows, &plain)?.is_some() || is_withheld(rows, &plain)?));
        let is_caught =
            !is_named.map_err(|error| unreadable(&error))? && matches!(self.resolve(address)?, Resolution::Targets(_));
        Ok(is_caught.then_some(plain))
    }

    /// Whether a catch-all takes the address only because its account or alias was removed.
    ///
    /// # Errors
    /// As [`Self::owns`].
    pub fn is_removed(&self, address: &Address) -> Result<bool, Reply> {
        let Some(plain) = self.caught(address)? else { return Ok(false) };
        if self.is_downstream(address)? {
            return Ok(false);
        }
        self.directory.with_rows(|rows| view::is_removed(rows, &plain)).map_err(|error| unreadable(&error))
    }

    /// Whether an account may use an address, as it is written, as sender or author: one that it owns, within the rules
    /// for members, or one that a send-as grant covers. Text that is no address belongs to no account. `@domain` and
    /// `*` cover no mask.
    ///
    /// # Errors
    /// As [`Self::owns`].
    pub fn may_send_as(&self, account: AccountId, address: &str) -> Result<bool, Reply> {
        let Some(address) = parse_sender(address) else { return Ok(false) };
        if self.sends_as_recipient(account, &address)? {
            return Ok(true);
        }
        let Ok(plain) = normalise_address(&address.unquoted()) else {
            return Ok(false);
        };
        let granted = self.directory.with_rows(|rows| {
            if may_be_mask(rows, &plain)? {
                let grants = send_as::grants(rows, account)?;
                Ok(grants.contains(&plain) || grants.contains(&view::split_subaddress(&plain).0))
            } else if is_withheld(rows, &plain)? {
                send_as::is_granted_for_domain(rows, account, domain_of(&plain))
            } else {
                send_as::is_granted(rows, account, &plain)
            }
        });
        granted.map_err(|error| unreadable(&error))
    }

    /// Whether the address looks like a mask, and the account may relay mail from it. One with the grant `*` is a list
    /// manager or another server, and passes on what a mask's user has written.
    ///
    /// # Errors
    /// As [`Self::owns`].
    pub fn may_relay_mask(&self, account: AccountId, address: &str) -> Result<bool, Reply> {
        if !masks::text_has_shape(address) {
            return Ok(false);
        }
        let grants = self.directory.with_rows(|rows| send_as::grants(rows, account));
        Ok(grants.map_err(|error| unreadable(&error))?.contains(send_as::ANY))
    }

    /// What submission does with an author that [`Self::find_foreign`] returns.
    ///
    /// # Errors
    /// As [`Self::owns`].
    pub fn author_check(&self) -> Result<FromCheck, Reply> {
        self.directory.with_rows(FromCheck::read).map_err(|error| unreadable(&error))
    }

    /// The first of these addresses that the account may not send as. Before one is named, this node's copy of the
    /// directory is brought up to date.
    ///
    /// # Errors
    /// The reply to a client while that cannot be known.
    pub async fn find_foreign<'b>(
        &self,
        account: AccountId,
        addresses: &'b [String],
    ) -> Result<Option<&'b String>, Reply> {
        let foreign = || {
            for address in addresses {
                if !self.may_send_as(account, address)? {
                    return Ok(Some(address));
                }
            }
            Ok(None)
        };
        match foreign() {
            Ok(Some(_)) if self.directory.catch_up().await => foreign(),
            Ok(Some(_)) => {
                Err(Reply::new(451, EnhancedCode::new(4, 4, 0), "Temporary sender lookup failure, try again later"))
            }
            known => known,
        }
    }

    /// Where a recipient leads. A stranger reaches other servers only through aliases and routes. Before one is refused
    /// for good this node's copy of the directory is brought up to date.
    ///
    /// # Errors
    /// The reply that refuses it.
    pub fn check_recipient<'a>(
        &'a self,
        sender: Sender<'a>,
        recipient: &'a Recipient,
    ) -> BoxFuture<'a, Result<Resolved, Reply>> {
        Box::pin(async move {
            self.check_mask(&recipient.address).await?;
            match self.look_up(sender, recipient).await {
                Err(reply) if reply.is_permanent() => {
                    if self.directory.catch_up().await {
                        self.look_up(sender, recipient).await
                    } else {
                        Err(Reply::new(
                            451,
                            EnhancedCode::new(4, 4, 0),
                            "Temporary recipient lookup failure, try again later",
                        ))
                    }
                }
                resolved => resolved,
            }
        })
    }

    /// A node that lags would give a new mask's mail to the catch-all, and take that of a deleted one.
    async fn check_mask(&self, address: &Address) -> Result<(), Reply> {
        let find = || masks::find(self.directory, address).map_err(|error| unreadable(&error));
        if find()?.is_none() {
            return Ok(());
        }
        let is_current = self.directory.catch_up().await;
        match find()? {
            Some(Masked::Known(mask)) if mask.state == State::Deleted && is_current => Err(self.unknown_user(address)),
            Some(Masked::Possible) if !is_current => {
                Err(Reply::new(451, EnhancedCode::new(4, 4, 0), "Temporary recipient lookup failure, try again later"))
            }
            _ => Ok(()),
        }
    }

    /// Lists are expanded on a blocking thread.
    async fn look_up(&self, sender: Sender<'_>, recipient: &Recipient) -> Result<Resolved, Reply> {
        self.check_access(sender)?;
        let plain = format!("{}@{}", recipient.address.local_part(), recipient.address.domain());
        if !self.directory.may_be_list(&plain).map_err(|error| unreadable(&error))? {
            return self.resolve_recipient(sender, recipient);
        }
        let (directory, hostname, now) = (self.directory.clone(), self.hostname.to_owned(), self.now);
        let Sender { account, is_trusted, .. } = sender;
        let (address, recipient) = (sender.address.cloned(), recipient.clone());
        let resolved = blocking(move || {
            let policy = Policy { directory: &directory, hostname: &hostname, now };
            policy.resolve_recipient(Sender { account, address: address.as_ref(), is_trusted }, &recipient)
        });
        resolved.await.map_err(|error| unreadable(&model::ReadError(error.to_string())))?
    }

    pub(super) fn resolve_recipient(&self, sender: Sender<'_>, recipient: &Recipient) -> Result<Resolved, Reply> {
        let address = &recipient.address;
        match first_sender(self.directory, address, self.now).map_err(|error| unreadable(&error))? {
            None => {}
            Some(Ok(sender)) => {
                return Ok(Resolved::new(recipient.clone(), vec![Target::Outside(sender.to_string())]));
            }
            // The old server of a split domain may have rewritten it.
            Some(Err(_)) if self.is_downstream(address)? => {}
            Some(Err(_)) => {
                let text = "This return address is forged or has expired";
                return Err(Reply::forbidden(text));
            }
        }
        let mut left_out = Vec::new();
        let targets = match self.expand(address.local_part(), address.domain())? {
            Ok(expansion) => {
                self.check_lists(&expansion, sender)?;
                let open = self.open_to(sender, (address.local_part(), address.domain()), expansion, &mut left_out)?;
                self.targets_as_addressed(address, &open)?
            }
            Err(reason) if self.is_role(address, reason) => match self.postmaster(address.domain())? {
                Some(all) => {
                    self.open_to(sender, ("postmaster", address.domain()), all, &mut left_out)?.targets.clone()
                }
                None => self.postmasters(address.domain())?,
            },
            Err(NoTarget::NotLocal) if sender.may_relay() || self.is_downstream(address)? => {
                vec![Target::Outside(address.to_string())]
            }
            Err(NoTarget::NotLocal) => return Err(relaying_denied()),
            Err(NoTarget::Unknown) => return Err(self.unknown_user(address)),
            Err(NoTarget::Loop) => {
                let text = format!("Alias loop detected (limit: {ALIAS_DEPTH_MAX} nested aliases)");
                return Err(Reply::new(550, EnhancedCode::new(5, 4, 6), text));
            }
        };
        if !sender.may_relay() && passes_source_route(address, &targets) {
            return Err(relaying_denied());
        }
        self.check_refused(sender, address, &targets)?;
        check_ready(&targets)?;
        let resolved = Resolved { left_out, ..Resolved::new(recipient.clone(), targets) };
        let too_large = |limit| Reply::new(550, LIST_TOO_LARGE, format!("The list is too large ({limit})"));
        Fanout::default().check(&resolved).map_err(too_large)?;
        Ok(resolved)
    }

    fn targets_as_addressed(&self, address: &Address, expansion: &Expansion) -> Result<Vec<Target>, Reply> {
        let mut targets = as_addressed(address, &expansion.targets);
        self.respell(address, &mut targets).map_err(|error| unreadable(&error))?;
        Ok(targets)
    }

    fn is_downstream(&self, address: &Address) -> Result<bool, Reply> {
        Ok(self.directory.downstream(&address.to_string()).map_err(|error| unreadable(&error))?.is_some())
    }

    fn unknown_user(&self, address: &Address) -> Reply {
        match self.directory.with_rows(|rows| is_awaited(rows, address.domain())) {
            Ok(false) => Reply::new(550, EnhancedCode::new(5, 1, 1), "No such user here"),
            Ok(true) => Reply::new(451, EnhancedCode::new(4, 4, 3), "User directory unavailable, try again later"),
            Err(error) => unreadable(&error),
        }
    }

    pub(super) fn resolve(&self, address: &Address) -> Result<Resolution, Reply> {
        // The directory keeps local parts without quotes.
        let plain = address.unquoted();
        self.directory.resolve(&plain).map_err(|error| unreadable(&error))
    }

    pub(super) fn expand(&self, local: &str, domain: &str) -> Result<Result<Arc<Expansion>, NoTarget>, Reply> {
        self.directory.expand(&format!("{local}@{domain}")).map_err(|error| unreadable(&error))
    }

    /// Whether an address takes mail from certain senders only.
    ///
    /// # Errors
    /// As [`Self::owns`].
    pub fn is_restricted(&self, address: &Address) -> Result<bool, Reply> {
        let found = self.expand(address.local_part(), address.domain())?;
        Ok(found.is_ok_and(|found| !found.restricted.is_empty() || !found.foreign.is_empty()))
    }

    /// Where mail that the cluster itself writes to an address goes; empty for nowhere. No list refuses it. What it
    /// writes to an account's own address is meant for that account.
    ///
    /// # Errors
    /// As [`Self::owns`].
    pub fn targets_of_own_mail(&self, to: &Address) -> Result<Vec<Target>, Reply> {
        let found = self.directory.expand_account(&to.unquoted());
        self.own_targets(to, found.map_err(|error| unreadable(&error))?)
    }

    /// As [`Self::targets_of_own_mail`], for a report to the sender of a message.
    pub(super) fn targets_of_report(&self, to: &Address) -> Result<Vec<Target>, Reply> {
        self.own_targets(to, self.expand(to.local_part(), to.domain())?)
    }

    fn own_targets(&self, to: &Address, found: Result<Arc<Expansion>, NoTarget>) -> Result<Vec<Target>, Reply> {
        Ok(match found {
            Ok(expansion) => self.targets_as_addressed(to, &expansion)?,
            Err(reason) if self.is_role(to, reason) => self.postmasters(to.domain()).unwrap_or_default(),
            Err(NoTarget::NotLocal) => vec![Target::Outside(to.to_string())],
            Err(NoTarget::Unknown | NoTarget::Loop) => Vec::new(),
        })
    }

    fn check_lists(&self, expansion: &Expansion, sender: Sender<'_>) -> Result<(), Reply> {
        for list in &expansion.restricted {
            if !self.directory.with_rows(|rows| admits(rows, list, sender)).map_err(|error| unreadable(&error))? {
                return Err(closed_list());
            }
        }
        Ok(())
    }

    /// See [`without_closed_lists`]. The recipient is refused if nothing else is left.
    pub(super) fn open_to(
        &self,
        sender: Sender<'_>,
        (local, domain): (&str, &str),
        expansion: Arc<Expansion>,
        left_out: &mut Vec<String>,
    ) -> Result<Arc<Expansion>, Reply> {
        let address = format!("{local}@{domain}");
        let open = without_closed_lists(self.directory, &address, expansion, sender, left_out);
        open.map_err(|error| unreadable(&error))?.map_err(|_| closed_list())
    }

    /// Mail to postmaster (RFC 5321 section 4.5.1) and abuse (RFC 2142) of this host and of its domains is taken, alias
    /// or not.
    fn is_role(&self, address: &Address, reason: NoTarget) -> bool {
        let is_ours = || reason == NoTarget::Unknown || address.domain() == self.hostname.to_ascii_lowercase();
        ROLES.iter().any(|role| address.local_part().eq_ignore_ascii_case(role)) && is_ours()
    }

    /// Where the postmaster address of a domain leads, unless all that is withheld.
    fn postmaster(&self, domain: &str) -> Result<Option<Arc<Expansion>>, Reply> {
        Ok(self.expand("postmaster", domain)?.ok().filter(|all| check_ready(&all.targets).is_ok()))
    }

    /// The postmaster of a domain, or else the oldest account that administers.
    fn postmasters(&self, domain: &str) -> Result<Vec<Target>, Reply> {
        let targets = self.postmaster(domain)?.map_or_else(|| self.administrator(), |all| Ok(all.targets.clone()))?;
        if targets.is_empty() {
            return Err(Reply::new(
                450,
                EnhancedCode::new(4, 1, 1),
                "No postmaster is configured yet, try again later",
            ));
        }
        Ok(targets)
    }

    /// As [`Self::postmasters`], for a bounce: it passes no restricted list of another domain. Empty for nobody.
    ///
    /// # Errors
    /// As [`Self::owns`].
    pub fn postmasters_for_bounce(&self, domain: &str) -> Result<Vec<Target>, Reply> {
        let Some(all) = self.postmaster(domain)? else { return self.administrator() };
        match self.open_to(Sender::NOBODY, ("postmaster", domain), all, &mut Vec::new()) {
            Err(reply) if reply.is_permanent() => self.administrator(),
            open => open.map(|open| open.targets.clone()),
        }
    }

    fn administrator(&self) -> Result<Vec<Target>, Reply> {
        let admin = self.directory.with_rows(|rows| match view::first_admin(rows)? {
            Some((_, row)) => Ok(view::expand_account(rows, &row.address, &*self.directory.routing())?.ok()),
            None => Ok(None),
        });
        Ok(admin.map_err(|error| unreadable(&error))?.map(|admin| admin.targets).unwrap_or_default())
    }
}

/// Parsers of header fields remove the quotes of a local part such as `"odd two"`, so it is taken without them too.
fn parse_sender(text: &str) -> Option<Address> {
    Address::parse(text).ok().or_else(|| {
        let (local, domain) = text.split_once('@')?;
        Address::from_parts(local, domain).ok()
    })
}

fn closed_list() -> Reply {
    Reply::new(550, EnhancedCode::new(5, 7, 2), "You are not allowed to write to this list")
}

fn relaying_denied() -> Reply {
    Reply::forbidden("Relaying denied")
}

pub(super) fn unreadable(error: &model::ReadError) -> Reply {
    tracing::error!(%error, "the directory cannot be read");
    Reply::try_later("Temporary directory failure, try again later")
}
