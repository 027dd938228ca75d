//! The envelope of a transaction: what MAIL and RCPT are answered.

use super::gateway::Relayed;
use super::screening::check_rewritten;
use super::{Client, ContentFilter, InboundSession, sender_policy};
use crate::recipients::{Resolved, Sender, machine};
use mail_core::accounts::Account;
use mail_core::metrics::Refusal;
use protocols_base::address::Address;
use protocols_smtp::server::Service;
use protocols_smtp::{EnhancedCode, Mail, Recipient, Reply};

/// The recipient fits into a transaction of its own (RFC 5321 section 4.5.3.1.10).
pub(super) const TOO_MANY_RECIPIENTS: EnhancedCode = EnhancedCode::new(4, 5, 3);

impl<F: ContentFilter> InboundSession<F> {
    /// The domain for an address that has none: that of the login, or else the default domain, or the host name.
    pub fn default_domain(&self, user: Option<&Account>) -> String {
        let of_user = user.and_then(sender_policy::domain_of).map(str::to_owned);
        of_user.unwrap_or_else(|| machine::domain(self.services.policy()))
    }

    /// Begins a transaction. `user` is the account that has logged in. The driver asks content filters afterwards:
    /// they need details of the connection.
    ///
    /// # Errors
    /// The reply that refuses the sender.
    pub async fn check_mail(&mut self, helo: &str, user: Option<&Account>, mail: &Mail) -> Result<(), Reply> {
        self.reset();
        self.traps.clear();
        self.client = user.map_or(self.origin, |user| Client::User(user.id));
        if user.is_some() {
            // For good: another machine logs in only under TLS, so no STARTTLS can follow.
            self.host = None;
        }
        self.relayed = self.services.authenticator.is_gateway(self.client, self.peer).then(Relayed::default);
        self.announced_bytes = mail.size;
        self.message = None;
        if self.service == Service::Submission && !self.client.is_submitting() {
            return Err(Reply::new(530, EnhancedCode::new(5, 7, 0), "Authentication required"));
        }
        self.sender = mail.sender.as_ref().map(|sender| self.meant_sender(user, sender)).transpose()?;
        sender_policy::check_sender(&self.services, user, self.sender.as_ref()).await?;
        let Some(host) = &mut self.host else { return Ok(()) };
        self.services.metrics.count(Refusal::Host, host.check_sender(helo, &self.services.hostname, mail))
    }

    /// Adds a recipient to the transaction.
    ///
    /// # Errors
    /// The reply of the first check that refuses it.
    pub async fn check_recipient(&mut self, user: Option<&Account>, recipient: &Recipient) -> Result<(), Reply> {
        let recipient = &Recipient { address: self.meant(&recipient.address)?, ..recipient.clone() };
        let (metrics, place) = (&self.services.metrics, self.recipients.len() + self.traps.len());
        if let Some(host) = &mut self.host {
            metrics.count(Refusal::Host, host.check_recipient(recipient, place).await)?;
        }
        if self.relayed.is_some() {
            metrics.count(Refusal::Host, check_rewritten(recipient, self.sender.is_none()))?;
        }
        let is_submitting = self.client.is_submitting();
        if let Some(filter) = self.services.delivery.spam().filter(|_| !is_submitting)
            && filter.learner.is_trap(&recipient.address).await
        {
            // A trap answers as a mailbox would.
            self.relayed.as_mut().map_or(Ok(()), |relayed| relayed.check_recipient(false, place))?;
            self.ask_greylist(recipient).await?;
            self.ask_filters(recipient).await?;
            self.traps.push(place);
            return Ok(());
        }
        let (policy, sender) = (self.services.policy(), self.sender.as_ref());
        let from = Sender { account: self.client.account(), address: sender, is_trusted: self.client.is_trusted() };
        let resolved = machine::check_recipient(policy, from, recipient, self.client.knows_machine()).await?;
        if let Some(host) = &self.host
            && policy.is_restricted(&recipient.address)?
        {
            host.check_spf(&self.services).await?;
        }
        if let Some(relayed) = &mut self.relayed {
            relayed.check_recipient(policy.is_restricted(&recipient.address)?, place)?;
        }
        if !is_submitting {
            // A user's message to several people goes to the others at once; the queue tries this one again.
            metrics.count(
                Refusal::Quota,
                self.services.delivery.quotas().check_room(&resolved, self.announced_bytes).await,
            )?;
        }
        if let Err(limit) = self.fanout.check(&resolved) {
            return Err(Reply::new(452, TOO_MANY_RECIPIENTS, format!("Too many recipients ({limit})")));
        }
        self.add_recipient(user, resolved).await
    }

    /// The checks that cost others something: the client's time, another server's, or the account's allowance.
    async fn add_recipient(&mut self, user: Option<&Account>, resolved: Resolved) -> Result<(), Reply> {
        self.ask_greylist(&resolved.recipient).await?;
        if let Some(callout) = &self.services.callout {
            callout.check(&resolved, self.client.is_submitting()).await?;
        }
        if let Some(user) = user
            && !self.services.sending.take(user.id, 1, self.services.clock.now())
        {
            self.services.sending.log_refusal(user.id, &user.address, self.services.clock.now());
            let limit = self.services.sending.limit();
            let text = format!("Too many recipients within an hour, try again later (recipients-per-hour: {limit})");
            let reply = Reply::new(450, EnhancedCode::new(4, 7, 1), text);
            return self.services.metrics.count(Refusal::SendingRate, Err(reply));
        }
        self.ask_filters(&resolved.recipient).await?;
        self.fanout.add(&resolved);
        self.recipients.push(resolved);
        Ok(())
    }

    /// The address that the client means.
    fn meant(&self, address: &Address) -> Result<Address, Reply> {
        match self.client.knows_machine() {
            true => machine::meant(self.services.policy(), address),
            false => Ok(address.clone()),
        }
    }

    /// A name of the machine stays if it was granted to the account: the one in the default domain may be another's.
    fn meant_sender(&self, user: Option<&Account>, sender: &Address) -> Result<Address, Reply> {
        let meant = self.meant(sender)?;
        let is_granted = match user {
            Some(user) if meant != *sender => self.services.policy().may_send_as(user.id, &sender.to_string())?,
            _ => false,
        };
        Ok(if is_granted { sender.clone() } else { meant })
    }

    async fn ask_greylist(&mut self, recipient: &Recipient) -> Result<(), Reply> {
        let Some(host) = &mut self.host else { return Ok(()) };
        self.services.metrics.count(Refusal::Greylist, host.check_familiarity(&self.services, recipient).await)
    }

    async fn ask_filters(&mut self, recipient: &Recipient) -> Result<(), Reply> {
        self.services.metrics.count(Refusal::Filter, self.filter.recipient(&recipient.address.to_string()).await)
    }
}
