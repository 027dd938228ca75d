//! Fits a parcel to the rules of its next hop: which keys sign, and for a relay service the envelope sender and the
//! author (`mail_core::directory::routing::Provider`).
//!
//! Bounces and vacation replies have the null sender, so that they cause no further bounce. Many relays refuse it.
//! Such mail then leaves from [`DOUBLE_BOUNCE`], an address that takes no bounce either.

use super::outside::{NextHop, Outside};
use super::parcel::Parcel;
use super::relay_header::{Author, HeaderEdit};
use super::result::{RecipientResult, Verdict};
use super::worker::Worker;
use crate::recipients::{DOUBLE_BOUNCE, outgoing_sender};
use cluster::runtime::blocking;
use mail_core::body::beginning;
use mail_core::directory::routing::{Authors, Provider, Relay, Signing};
use mail_core::dkim::{Scope, fallback_domain, is_sent_here, local_domain_above};
use model::ReadError;
use protocols_base::address::Address;
use protocols_base::limits::mime::HEADER_SECTION_BYTES_MAX;
use protocols_smtp::submission::authors;
use std::io;
use std::sync::Arc;

/// The names under which the cluster itself writes.
const SYSTEM_AUTHORS: [&str; 2] = ["mailer-daemon", "postmaster"];

/// What the header section says about where a message comes from.
struct Origin {
    is_sent_here: bool,
    author: Option<Address>,
    /// The local domain that answers for the message, in A-labels.
    domain: String,
}

impl Worker {
    /// Sends a parcel to its next hop.
    pub(super) async fn send_fitted(
        &self,
        outside: &dyn Outside,
        hop: &NextHop,
        mut parcel: Parcel,
        places: &[u32],
    ) -> io::Result<Vec<RecipientResult>> {
        let signing = self.directory.routing().signing(hop.relay.as_ref());
        match hop.relay.as_ref().and_then(|relay| Some((relay, relay.provider?))) {
            Some((relay, provider)) => {
                let origin = self.origin(&parcel, hop).await?;
                self.fit(&mut parcel, (relay, provider), signing, &origin).map_err(io::Error::other)?;
            }
            None if signing == Signing::All => {}
            None => parcel.signatures = Arc::new(parcel.signatures.within(Scope { signing, ..Scope::default() })),
        }

        let mut results = outside.send(hop, &parcel, places).await;

        let is_smarthost = hop.is_smarthost && hop.relay.as_ref().is_some_and(|relay| !relay.lmtp);
        if is_smarthost && may_have_null_sender(&parcel) {
            Box::pin(self.repeat_with_sender(outside, hop, &parcel, &mut results)).await;
        }
        Ok(results)
    }

    /// A relay may have refused these recipients for the null sender. No reply code says so, and a second try is cheap.
    async fn repeat_with_sender(
        &self,
        outside: &dyn Outside,
        hop: &NextHop,
        parcel: &Parcel,
        results: &mut [RecipientResult],
    ) {
        let is_suspect = |result: &RecipientResult| {
            result.verdict == Verdict::Refused && result.host.is_some() && !result.blames_message()
        };
        let indexes = Vec::from_iter((0..results.len()).filter(|index| is_suspect(&results[*index])));
        if indexes.is_empty() {
            return;
        }
        let Ok(origin) = self.origin(parcel, hop).await else { return };
        let Ok(sender) = Address::from_parts(DOUBLE_BOUNCE, &origin.domain) else { return };

        let mut again = parcel.to_some(&indexes);
        replace_null_sender(&mut again, sender);
        let places = Vec::from_iter(indexes.iter().map(|index| results[*index].recipient));
        for (index, result) in indexes.into_iter().zip(outside.send(hop, &again, &places).await) {
            results[index] = result;
        }
    }

    async fn origin(&self, parcel: &Parcel, hop: &NextHop) -> io::Result<Origin> {
        let body = Arc::clone(&parcel.body);
        let directory = self.directory.clone();
        let hostname = self.hostname.clone();
        let forwarder = hop.forwarder.as_deref().and_then(|domain| idna::domain_to_ascii(domain).ok());
        let read = blocking(move || {
            let header = beginning(&body, HEADER_SECTION_BYTES_MAX)?;
            let is_sent_here = is_sent_here(&header);
            let author = authors(&header).first().and_then(|author| Address::parse(author).ok());

            // A stranger must not choose the domain by From.
            let of_author = author.as_ref().filter(|_| is_sent_here);
            let of_author = of_author.map(|author| local_domain_above(&directory, author.domain())).transpose();
            let domain = of_author.map_err(io::Error::other)?.flatten().or(forwarder);
            let domain = domain.or(fallback_domain(&directory).map_err(io::Error::other)?).unwrap_or(hostname);
            Ok(Origin { is_sent_here, author, domain })
        });
        read.await?
    }

    fn fit(
        &self,
        parcel: &mut Parcel,
        (relay, provider): (&Relay, &'static Provider),
        signing: Signing,
        origin: &Origin,
    ) -> Result<(), ReadError> {
        let login = relay.login.as_ref().and_then(|(user, _)| Address::parse(user).ok());
        let login = login.filter(|_| provider.authors == Authors::Login);
        let author = match provider.authors {
            Authors::Any => None,
            Authors::OwnDomains | Authors::Login => new_author(parcel, origin, login.clone()),
        };

        // A service that binds mail to its login wants the author in the envelope too.
        let of_header = author.as_ref().map(Author::address).or(origin.author.as_ref());
        let of_header = of_header.filter(|_| login.is_some()).cloned();
        // No user must learn of an archive by its bounce.
        let of_header = if parcel.is_archive_copy { login } else { of_header };
        if may_have_null_sender(parcel) && provider.refuses_null_sender {
            if let Some(sender) = of_header.or_else(|| Address::from_parts(DOUBLE_BOUNCE, &origin.domain).ok()) {
                replace_null_sender(parcel, sender);
            }
        } else if !origin.is_sent_here
            && let Some(sender) = &parcel.mail.sender
        {
            parcel.mail.sender = Some(match of_header {
                Some(login) => login,
                None if self.directory.is_local_domain(sender.domain())? => sender.clone(),
                None => outgoing_sender(&self.directory, sender, &origin.domain, self.clock.now())?,
            });
        }

        let author_domain = author.as_ref().map(|author| author.address().domain().to_owned());
        let scope = Scope { signing, unsigned_fields: provider.rewritten_fields, author_domain };
        parcel.signatures = Arc::new(parcel.signatures.within(scope));
        let edit = HeaderEdit {
            author,
            drops_signatures: provider.refuses_second_signature,
            added: provider.added_fields,
            single: provider.single_fields,
            // A stranger must not give the service instructions in its customer's name.
            dropped_prefixes: if origin.is_sent_here { &[] } else { provider.control_prefixes },
        };
        parcel.edit = (edit != HeaderEdit::default()).then(|| Arc::new(edit));
        Ok(())
    }
}

/// For a service that does not take every author. Mail of the site's own users is never changed.
fn new_author(parcel: &Parcel, origin: &Origin, login: Option<Address>) -> Option<Author> {
    let own = |name: &str| login.or_else(|| Address::from_parts(name, &origin.domain).ok());
    if !origin.is_sent_here {
        return own("noreply").map(Author::Forwarder);
    }

    // Bounces and notices may be from the host's name, which is no verified domain.
    let is_system =
        |author: &&Address| SYSTEM_AUTHORS.iter().any(|name| author.local_part().eq_ignore_ascii_case(name));
    let author = origin.author.as_ref().filter(is_system).filter(|_| parcel.mail.sender.is_none())?;
    own(author.local_part()).filter(|moved| moved != author).map(Author::Moved)
}

/// A host without DSN gets an archive copy from the null sender.
fn may_have_null_sender(parcel: &Parcel) -> bool {
    parcel.mail.sender.is_none() || parcel.is_archive_copy
}

/// The parcel stays a report: it is not lost for want of REQUIRETLS (RFC 8689 section 5).
fn replace_null_sender(parcel: &mut Parcel, sender: Address) {
    parcel.mail.requires_tls &= parcel.mail.sender.is_some();
    parcel.mail.sender = Some(sender);
    parcel.is_archive_copy = false;
}
