//! The envelope of a transaction: what MAIL and RCPT are answered.

use super::{Session, verdict};
use crate::milter;
use crate::servers::smtp::policy;
use mail::metrics::Refusal;
use protocols::limits::smtp::{RECIPIENTS_MAX, SUBMITTED_RECIPIENTS_MAX};
use protocols::sasl::Mechanism;
use protocols::smtp::server::{NotAwaited, Service};
use protocols::smtp::{EnhancedCode, Mail, Recipient, Reply};

impl Session {
    pub(super) async fn check_mail(&mut self, mail: &Mail) -> Result<(), NotAwaited> {
        self.recipients.clear();
        self.targets = 0;
        self.announced_bytes = mail.size;
        self.commands += 1;
        let mut checked = policy::check_sender(&self.shared, self.service, self.user.as_ref(), mail).await;
        if checked.is_ok()
            && let Some(host) = &mut self.host
        {
            let known = host.check_sender(self.machine.helo().unwrap_or_default(), &self.shared.hostname, mail);
            checked = self.shared.metrics.count(Refusal::Host, known);
        }
        if checked.is_ok() && !self.filters.is_empty() {
            let client = self.filters_client().await;
            let sender = mail.sender.as_ref().map(ToString::to_string).unwrap_or_default();
            checked = self.shared.metrics.count(Refusal::Filter, self.filters.mail(&client, &sender).await);
        }
        self.machine.answer_mail(verdict(checked))
    }

    pub(super) async fn check_recipient(&mut self, recipient: &Recipient) -> Result<(), NotAwaited> {
        self.commands += 1;
        let checked = self.resolve(recipient).await;
        self.machine.answer_recipient(verdict(checked))
    }

    async fn resolve(&mut self, recipient: &Recipient) -> Result<(), Reply> {
        let metrics = &self.shared.metrics;
        if let Some(host) = &mut self.host {
            metrics.count(Refusal::Host, host.check_recipient(recipient, self.recipients.len()).await)?;
        }
        let resolved = self.shared.policy().check_recipient(self.service == Service::Submission, recipient).await?;
        if self.service != Service::Submission {
            // A user's message to several people goes to the others at once; the queue tries this one again.
            metrics.count(Refusal::Quota, self.shared.delivery.check_room(&resolved, self.announced_bytes))?;
        }
        let targets = self.targets + resolved.targets.len();
        let most = if self.user.is_some() { SUBMITTED_RECIPIENTS_MAX } else { RECIPIENTS_MAX };
        // A large alias counts with all it leads to (RFC 5321 section 4.5.3.1.10).
        if targets > most {
            return Err(Reply::new(452, EnhancedCode::new(4, 5, 3), "Too many recipients"));
        }
        if let Some(user) = &self.user
            && !self.shared.sending.take(user.id, 1, self.shared.clock.now())
        {
            tracing::warn!(account = user.address, session = %self.context.id, "rate limit: too many recipients within an hour");
            let text = "Too many recipients within an hour, try again later";
            return metrics.count(Refusal::SendingRate, Err(Reply::new(450, EnhancedCode::new(4, 7, 1), text)));
        }
        if let Some(host) = &mut self.host {
            metrics.count(Refusal::Greylist, host.check_familiarity(&self.shared, recipient).await)?;
        }
        metrics.count(Refusal::Filter, self.filters.recipient(&recipient.address.to_string()).await)?;
        self.targets = targets;
        self.recipients.push(resolved);
        Ok(())
    }

    /// Who sends, as content filters hear it.
    async fn filters_client(&mut self) -> milter::Client {
        let name = self.filters.client_name(&self.shared.screening.dns, self.context.peer.ip()).await;
        let user = self.user.as_ref().map(|user| user.address.clone());
        milter::Client {
            peer: self.context.peer,
            name,
            local: self.connection.local(),
            helo: self.machine.helo().unwrap_or_default().to_owned(),
            hostname: self.shared.hostname.clone(),
            login: user.zip(self.machine.mechanism().map(Mechanism::name)),
            tls: self.connection.tls().map(|tls| (tls.version.to_owned(), tls.cipher.to_owned())),
        }
    }
}
