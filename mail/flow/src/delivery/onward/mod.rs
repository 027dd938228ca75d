//! Where the mail of an account goes that keeps none: by its forwarding, or else by its script. Nobody reads its inbox,
//! so its Junk digest and what is rescued from its Junk go the same way. Rescued spam also goes where copies go.

mod before;
pub mod digest_route;

use super::commit::{Content, Shards, try_blocking, unread};
use super::effects::sending::resolve;
use crate::recipients::{LocalTarget, Resolved, Sender};
use crate::scripts::Filters;
use mail_core::accounts::Account;
use mail_core::optional::Step;
use mail_mailbox::reading::source::MessageSource;
use model::directory::forward;
use model::directory::view::Target;
use model::mailbox::deliver::is_filtered;
use model::{BodyRef, MessageId};
use protocols_base::address::Address;
use protocols_sieve::{Edited, Redirect};
use protocols_smtp::received::return_path;
use protocols_smtp::{Mail, OriginalRecipient, Recipient, Reply};
use std::io;
use std::sync::Arc;

/// What a script has made of a message, and the body that this refers to.
pub type Edit = (BodyRef, Arc<Edited>);

/// The forwarding, or one redirect.
pub struct Onward {
    /// It names the account as the original recipient.
    pub to: Resolved,
    /// As of this redirect (RFC 5293 section 7). A forwarding has none.
    pub edited: Option<Edit>,
}

/// Which scripts a message follows.
#[derive(Clone, Copy, PartialEq)]
pub enum Scripts {
    Any,
    /// Also a script or a forwarding that keeps a copy: for spam, which neither has sent elsewhere.
    AlsoCopying,
    /// Those that do the same with every message.
    Unconditional,
}

/// Follows forwardings and scripts, and sends nothing.
#[derive(Clone, Copy)]
pub struct Forwarding<'a> {
    pub shards: &'a Shards,
    pub filters: Option<&'a Arc<Filters>>,
}

impl Forwarding<'_> {
    /// `None` if this message stays in the account. The forwarding comes first. A disabled account has no script.
    ///
    /// # Errors
    /// A permanent reply if the forwarding leads to a list that refuses the sender.
    pub async fn onward(
        &self,
        owner: &Account,
        (id, mail): (MessageId, &Mail),
        content: &Content,
        scripts: Scripts,
    ) -> Result<Option<Vec<Onward>>, Reply> {
        let parts = owner.address.rsplit_once('@');
        let address = parts.and_then(|(user, domain)| Address::from_parts(user, domain).ok());
        let (Some(filters), Some(address)) = (self.filters, address) else { return Ok(None) };
        let policy = filters.policy(self.shards.clock.now());
        let row = policy.directory.account_by_id(owner.id).map_err(unread)?;
        let Some(is_enabled) = row.map(|row| row.enabled) else { return Ok(None) };
        let forward = policy.directory.with_rows(|rows| forward::of(rows, owner.id)).map_err(unread)?;
        let mut copies = Vec::new();
        let keeps_copy = forward.map(|forward| forward.keeps_copy);
        if let Some(keeps_copy) = keeps_copy.filter(|keeps_copy| !*keeps_copy || scripts == Scripts::AlsoCopying) {
            let sender = Sender { account: None, address: mail.sender.as_ref(), is_trusted: false };
            let is_own = |to: &Target| matches!(to, Target::Account { account, .. } if *account == owner.id);
            match policy.check_recipient(sender, &by_way_of(owner, address.clone())).await {
                Err(reply) if reply.is_permanent() && (!is_enabled || keeps_copy) => {}
                Err(reply) => return Err(reply),
                Ok(to) if !keeps_copy && !to.targets.iter().any(is_own) => {
                    return Ok(Some(vec![Onward { to, edited: None }]));
                }
                // Forwarding that leads nowhere, or back, leaves the mail here.
                Ok(mut to) => {
                    // The site's own next server has got the spam.
                    let is_next = |to: &str| policy.directory.downstream(to).is_ok_and(|next| next.is_some());
                    to.targets.retain(|to| !is_own(to) && (to.is_local() || !is_next(to.address())));
                    if scripts == Scripts::AlsoCopying && !to.targets.is_empty() {
                        copies.push(Onward { to, edited: None });
                    }
                }
            }
        }
        let redirected =
            if is_enabled { self.redirected((owner, address), (id, mail), content, scripts).await? } else { None };
        copies.extend(redirected.unwrap_or_default());
        Ok((!copies.is_empty()).then_some(copies))
    }

    /// The way by the account's script.
    async fn redirected(
        &self,
        (owner, address): (&Account, Address),
        (id, mail): (MessageId, &Mail),
        content: &Content,
        scripts: Scripts,
    ) -> Result<Option<Vec<Onward>>, Reply> {
        let Some(filters) = self.filters else { return Ok(None) };
        let policy = filters.policy(self.shards.clock.now());
        if scripts == Scripts::Unconditional {
            let account = owner.id;
            if !self.shards.read(owner.shard, move |rows| Filters::treats_all_alike(rows, account)).await? {
                return Ok(None);
            }
        }
        let target = LocalTarget::new(owner.id, owner.address.clone(), address, None);
        let (message, may_store) = ((id, mail.clone()), scripts == Scripts::AlsoCopying);
        let tried = self.try_script(Arc::clone(filters), (owner, target), message, content.clone(), may_store).await?;
        let Some((body, redirects)) = tried else { return Ok(None) };
        // A redirect that cannot be made keeps the message.
        for redirect in &redirects {
            if policy.is_removed(&redirect.address)? {
                return Ok(None);
            }
        }
        let edits = Vec::from_iter(redirects.iter().map(|it| it.edited.clone().map(|edited| (body.clone(), edited))));
        let recipients = Vec::from_iter(redirects.into_iter().map(|redirect| by_way_of(owner, redirect.address)));
        match resolve(filters.policy(self.shards.clock.now()), owner.id, recipients).await {
            Ok(all) => Ok(Some(all.into_iter().zip(edits).map(|(to, edited)| Onward { to, edited }).collect())),
            Err(reply) if reply.is_permanent() => Ok(None),
            Err(reply) => Err(reply),
        }
    }

    /// The body that the script has seen and its redirects, if it has any, and stores nothing or `may_store`.
    async fn try_script(
        &self,
        filters: Arc<Filters>,
        (owner, target): (&Account, LocalTarget),
        (id, mail): (MessageId, Mail),
        content: Content,
        may_store: bool,
    ) -> Result<Option<(BodyRef, Vec<Redirect>)>, Reply> {
        let (rows, bodies, now) =
            (self.shards.rows(owner.shard).await?, self.shards.cluster.bodies(), self.shards.clock.now());
        try_blocking(move || -> io::Result<Option<(BodyRef, Vec<Redirect>)>> {
            if !is_filtered(&rows, target.account).map_err(io::Error::other)? {
                return Ok(None);
            }
            let body = content.stage(&bodies, &return_path(mail.sender.as_ref()))?;
            let source = MessageSource::of(&bodies, &body);
            let run = || filters.redirects(&rows, (id, &mail), (&mut &source, body.size), (&target, may_store), now);
            let redirects = Step::Script.run(id, run).transpose()?.unwrap_or_default();
            Ok((!redirects.is_empty()).then(|| (body.clone(), redirects)))
        })
        .await
    }
}

fn by_way_of(owner: &Account, to: Address) -> Recipient {
    let address_type = if owner.address.is_ascii() { "rfc822" } else { "utf-8" }.to_owned();
    let original = Some(OriginalRecipient { address_type, address: owner.address.clone() });
    Recipient { original, ..Recipient::new(to) }
}
