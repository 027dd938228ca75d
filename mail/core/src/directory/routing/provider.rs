//! The relay services whose rules are known, and how they differ from a plain SMTP server.
//!
//! A service that sends mail under its customers' names takes less than an MX host does. Amazon SES, for one, refuses
//! a second DKIM signature, the null sender of a bounce, and the author of any forwarded message. A relay is recognised
//! by its host name, and the queue then keeps to its row here. The rows follow the providers' documentation and their
//! users' public reports.

use crate::host_port::HostPort;
use model::directory::sending::SendingLimit;
use protocols_smtp::{EnhancedCode, Reply};

/// What one service demands.
#[derive(Debug, PartialEq, Eq)]
pub struct Provider {
    /// Its name in settings and flags.
    pub id: &'static str,
    /// Its name for people.
    pub name: &'static str,
    /// Its host names; `*` stands for any text.
    hosts: &'static [&'static str],
    /// The usual host and port. A word in capitals is the customer's to fill in.
    pub usual_address: &'static str,
    /// Ports other than 465 that speak TLS from the first byte.
    pub implicit_tls_ports: &'static [u16],
    /// The term that SPF records need. `None` if the service uses an envelope sender of its own.
    pub spf: Option<&'static str>,
    /// Header fields that it replaces, so that a signature must not cover them.
    pub rewritten_fields: &'static [&'static str],
    /// Header fields that make it leave a message as it is, each with its CRLF.
    pub added_fields: &'static str,
    /// Header fields of which it refuses a second one.
    pub single_fields: &'static [&'static str],
    /// How the names of the header fields begin that it takes as its customer's instructions.
    pub control_prefixes: &'static [&'static str],
    /// Whether it refuses a message with two DKIM-Signature fields.
    pub refuses_second_signature: bool,
    /// Whether it refuses or drops mail from the null sender.
    pub refuses_null_sender: bool,
    /// Whom it takes in From.
    pub authors: Authors,
    /// Recipients in one transaction.
    pub recipients_max: usize,
    /// Applies where the operator has set no limit for the relay.
    pub limit: SendingLimit,
    /// Permanent replies by which it says that the customer's quota is used up: a status, and words of the text where
    /// that status has other meanings too.
    quota_replies: &'static [(EnhancedCode, &'static str)],
    /// Whether it takes an OAuth token instead of a password.
    pub takes_token: bool,
    /// What the operator has to do at the provider.
    pub advice: &'static str,
}

/// The addresses that a service accepts as the author of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Authors {
    /// Any.
    Any,
    /// Those of the domains that the customer has verified there.
    OwnDomains,
    /// The login, and those that it may send as.
    Login,
}

const PLAIN: Provider = Provider {
    id: "",
    name: "",
    hosts: &[],
    usual_address: "",
    implicit_tls_ports: &[],
    spf: None,
    rewritten_fields: &[],
    added_fields: "",
    single_fields: &[],
    control_prefixes: &[],
    refuses_second_signature: false,
    refuses_null_sender: true,
    authors: Authors::OwnDomains,
    recipients_max: 100,
    limit: SendingLimit { connections: None, per_minute: None },
    quota_replies: &[],
    takes_token: false,
    advice: "",
};

/// From "Amazon SES header fields" in its developer guide.
#[rustfmt::skip]
const SES_SINGLE_FIELDS: &[&str] = &[
    "Accept-Language", "acceptLanguage", "Archived-At", "Auto-Submitted", "Bounces-to", "Comments",
    "Content-Alternative", "Content-Base", "Content-Class", "Content-Description", "Content-Disposition",
    "Content-Duration", "Content-ID", "Content-Language", "Content-Length", "Content-Location", "Content-MD5",
    "Content-Transfer-Encoding", "Content-Type", "Date", "Delivered-To", "Disposition-Notification-Options",
    "Disposition-Notification-To", "DomainKey-Signature", "Errors-To", "From", "Importance", "In-Reply-To", "Keywords",
    "List-Archive", "List-Help", "List-Id", "List-Owner", "List-Post", "List-Subscribe", "List-Unsubscribe",
    "List-Unsubscribe-Post", "Message-Context", "Message-ID", "MIME-Version", "Organization", "Original-From",
    "Original-Message-ID", "Original-Recipient", "Original-Subject", "Precedence", "Priority", "References", "Reply-To",
    "Return-Path", "Return-Receipt-To", "Sender", "Sensitivity", "Solicitation", "Subject", "Thread-Index",
    "Thread-Topic", "User-Agent", "VBR-Info",
];

/// All known services.
pub static PROVIDERS: [Provider; 9] = [
    Provider {
        id: "ses",
        name: "Amazon SES",
        hosts: &["email-smtp.*.amazonaws.com", "email-smtp-fips.*.amazonaws.com", "email-smtp.*.api.aws"],
        usual_address: "email-smtp.REGION.amazonaws.com:587",
        implicit_tls_ports: &[2465],
        rewritten_fields: &["Date", "Message-ID"],
        single_fields: SES_SINGLE_FIELDS,
        control_prefixes: &["X-SES-"],
        refuses_second_signature: true,
        recipients_max: 50,
        // The rate of a new account, which the provider raises later.
        limit: SendingLimit { connections: None, per_minute: Some(60) },
        advice: "verify each domain there, ask for production access, and log in with the region's SMTP credentials",
        ..PLAIN
    },
    Provider {
        id: "mailgun",
        name: "Mailgun",
        hosts: &["smtp.mailgun.org", "smtp.*.mailgun.org"],
        usual_address: "smtp.mailgun.org:587",
        spf: Some("include:mailgun.org"),
        control_prefixes: &["X-Mailgun-"],
        authors: Authors::Any,
        recipients_max: 1000,
        advice: "verify each domain there, turn tracking off, and log in with the domain's SMTP credentials",
        ..PLAIN
    },
    Provider {
        id: "postmark",
        name: "Postmark",
        hosts: &["smtp.postmarkapp.com", "smtp-broadcasts.postmarkapp.com"],
        usual_address: "smtp.postmarkapp.com:587",
        added_fields: "X-PM-KeepID: true\r\n",
        control_prefixes: &["X-PM-"],
        recipients_max: 50,
        limit: SendingLimit { connections: Some(10), per_minute: None },
        advice: "verify each domain there with its DKIM record, and log in with the server token as name and password",
        ..PLAIN
    },
    Provider {
        id: "brevo",
        name: "Brevo",
        hosts: &["smtp-relay.brevo.com", "smtp-relay.sendinblue.com"],
        usual_address: "smtp-relay.brevo.com:587",
        rewritten_fields: &["Message-ID"],
        control_prefixes: &["X-Mailin-", "X-Sib-"],
        recipients_max: 99,
        advice: "authenticate each domain there, and log in with an SMTP key",
        ..PLAIN
    },
    Provider {
        id: "smtp2go",
        name: "SMTP2GO",
        hosts: &["*.smtp2go.com", "*.smtpcorp.com"],
        usual_address: "mail.smtp2go.com:587",
        implicit_tls_ports: &[443, 8465],
        advice: "add each domain there as a verified sender, and log in as an SMTP user",
        ..PLAIN
    },
    Provider {
        id: "gmail",
        name: "Gmail",
        hosts: &["smtp.gmail.com", "smtp.googlemail.com"],
        usual_address: "smtp.gmail.com:587",
        spf: Some("include:_spf.google.com"),
        authors: Authors::Login,
        quota_replies: &[(EnhancedCode::new(5, 4, 5), "")],
        advice: "log in with an app password, and add each address under \"Send mail as\", or Gmail replaces it in From",
        ..PLAIN
    },
    Provider {
        id: "google-workspace",
        name: "Google Workspace",
        hosts: &["smtp-relay.gmail.com"],
        usual_address: "smtp-relay.gmail.com:587",
        spf: Some("include:_spf.google.com"),
        authors: Authors::Any,
        quota_replies: &[(EnhancedCode::new(5, 4, 5), ""), (EnhancedCode::new(5, 7, 1), "Daily SMTP relay")],
        advice: "allow the nodes in its SMTP relay service, for the addresses in your domains",
        ..PLAIN
    },
    Provider {
        id: "microsoft365-connector",
        name: "Microsoft 365 (connector)",
        hosts: &["*.mail.protection.outlook.com", "*.mx.microsoft"],
        usual_address: "TENANT.mail.protection.outlook.com:25",
        spf: Some("include:spf.protection.outlook.com"),
        // The same host is the tenant's MX, and then takes bounces as they are.
        refuses_null_sender: false,
        authors: Authors::Any,
        recipients_max: 500,
        advice: "add an inbound connector for the nodes' addresses, and each domain as an accepted domain",
        ..PLAIN
    },
    Provider {
        id: "microsoft365",
        name: "Microsoft 365 (mailbox)",
        hosts: &["smtp.office365.com", "smtp-legacy.office365.com", "smtp-mail.outlook.com"],
        usual_address: "smtp.office365.com:587",
        spf: Some("include:spf.protection.outlook.com"),
        authors: Authors::Login,
        limit: SendingLimit { connections: Some(3), per_minute: Some(30) },
        quota_replies: &[
            (EnhancedCode::new(5, 1, 90), ""),
            (EnhancedCode::new(5, 2, 0), "SubmissionQuotaExceededException"),
            (EnhancedCode::new(5, 2, 2), "Submission quota exceeded"),
            // The login's own mailbox is full.
            (EnhancedCode::new(5, 2, 2), "STOREDRV.Submission.Exception"),
        ],
        takes_token: true,
        advice: "log in with an OAuth application that has SMTP.SendAsApp and the mailbox, allow SMTP AUTH for that \
            mailbox, and give it Send As for each address; a connector needs none of these",
        ..PLAIN
    },
];

impl Provider {
    /// The service with this [`Provider::id`].
    pub fn named(id: &str) -> Option<&'static Provider> {
        PROVIDERS.iter().find(|provider| provider.id.eq_ignore_ascii_case(id))
    }

    /// The service that has this host name, given in lower case.
    pub fn at(host: &str) -> Option<&'static Provider> {
        let matches = |pattern: &&str| match pattern.split_once('*') {
            Some((start, end)) => host.strip_prefix(start).is_some_and(|rest| rest.ends_with(end)),
            None => host == *pattern,
        };
        PROVIDERS.iter().find(|provider| provider.hosts.iter().any(matches))
    }

    /// The usual host and port, unless each customer has others.
    pub fn fixed_address(&self) -> Option<HostPort> {
        let has_blank = self.usual_address.contains(|letter: char| letter.is_ascii_uppercase());
        self.usual_address.parse().ok().filter(|_| !has_blank)
    }

    /// Whether a refusal is about the customer's quota, and not about the message.
    pub fn is_over_quota(&self, reply: &Reply) -> bool {
        let mut known = self.quota_replies.iter();
        known.any(|(status, words)| reply.enhanced() == Some(*status) && reply.text().contains(words))
    }

    /// All ids, for messages.
    pub fn ids() -> String {
        Vec::from_iter(PROVIDERS.iter().map(|provider| provider.id)).join(", ")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_provider_is_known_by_its_own_hosts_alone() {
        for provider in &PROVIDERS {
            let usual: HostPort = provider.usual_address.parse().unwrap();
            assert_eq!(Provider::at(&usual.host), Some(provider));
        }
        for host in ["email-smtp.amazonaws.com", "ec2-1.compute.amazonaws.com", "smtp.gmail.com.test", "notsmtp2go.com"]
        {
            assert_eq!(Provider::at(host), None, "{host}");
        }
        assert_eq!(Provider::named("ses").unwrap().fixed_address(), None);
    }
}
