//! Hands questions of other nodes to those who answer them, by their format: what happened to messages, what is known for reports, the
//! key of the certificate, the source addresses. A node of an earlier release answers the first alone.

use crate::context::Services;
use crate::observe::trace;
use crate::outbound::queue::sources;
use crate::tls::tlsa;
use bytes::Bytes;
use futures::FutureExt;
use mail::reports;
use std::sync::Arc;

/// From now on questions are answered.
pub fn answer(services: &Services) {
    let (data, reports) = (services.config.data.clone(), services.reports.clone());
    let (hostname, tls) = (services.config.hostname.clone(), services.tls.clone());
    let source_addresses = sources::answer(&hostname, &services.config.source_addresses);
    services.cluster.set_question_handler(Arc::new(move |question: Bytes| match question.first() {
        Some(&reports::QUESTION_FORMAT) => reports.clone().answer(question).boxed(),
        Some(&tlsa::QUESTION_FORMAT) => std::future::ready(tlsa::answer(&hostname, &tls)).boxed(),
        Some(&sources::QUESTION_FORMAT) => std::future::ready(Ok(source_addresses.clone())).boxed(),
        _ => trace::answer(data.clone(), question).boxed(),
    }));
}
