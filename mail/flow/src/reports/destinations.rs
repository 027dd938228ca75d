//! Asks the DNS where the reports on a domain go.

use futures::future::join_all;
use mail_core::dns::Resolver;
use protocols_auth::authentication::{Answer, Answers, Question, organization_of, permits_reports};
use protocols_auth::reports::{Destination, Way, destinations, tls_destinations};

/// Where reports on sessions with the hosts of a domain go (RFC 8460 section 3).
pub async fn of_sessions(dns: &dyn Resolver, domain: &str) -> Vec<Destination> {
    tls_destinations(&texts(dns, format!("_smtp._tls.{domain}")).await)
}

/// Where reports on messages go: the mail addresses in `rua` that take reports on the domain.
pub async fn of_messages(dns: &dyn Resolver, domain: &str, rua: &str) -> Vec<Destination> {
    let permitted = destinations(rua).into_iter().map(|destination| permitted(dns, domain, destination));
    join_all(permitted).await.into_iter().flatten().collect()
}

/// RFC 9990 section 4: the host of an address in another organization must agree, or anybody could have reports sent to a victim.
async fn permitted(dns: &dyn Resolver, domain: &str, destination: Destination) -> Option<Destination> {
    let host = host(&destination)?;
    if organization(dns, domain).await == organization(dns, &host).await {
        return Some(destination);
    }
    match permits_reports(&texts(dns, format!("{domain}._report._dmarc.{host}")).await)? {
        // It may name another address, at the same host.
        Some(other) => destinations(&other).into_iter().find(|other| self::host(other).as_ref() == Some(&host)),
        None => Some(destination),
    }
}

/// In A-labels and lower case.
fn host(destination: &Destination) -> Option<String> {
    let Way::Mail(address) = &destination.way else { return None };
    idna::domain_to_ascii(address.domain()).ok()
}

async fn organization(dns: &dyn Resolver, domain: &str) -> String {
    let mut answers = Answers::default();
    loop {
        match organization_of(domain, &answers) {
            Ok(organization) => return organization,
            Err(questions) => {
                let found = join_all(questions.iter().map(|question| dns.answer(question))).await;
                questions.into_iter().zip(found).for_each(|(question, answer)| answers.add(question, answer));
            }
        }
    }
}

async fn texts(dns: &dyn Resolver, name: String) -> Vec<Vec<u8>> {
    match dns.answer(&Question::Texts(name)).await {
        Answer::Texts(texts) => texts,
        _ => Vec::new(),
    }
}
