//! Answers the queries of other nodes, each by the module that has the state.

use crate::context::Services;
use crate::observe::trace;
use crate::outbound::queue::sources;
use crate::tls::tlsa;
use bytes::Bytes;
use futures::{FutureExt, TryFutureExt};
use mail_core::peer_messages::Query;
use mail_operations::admin::Admin;
use std::sync::{Arc, Weak};

/// From now on questions are answered.
pub fn answer(services: &Services, admin: Weak<Admin>) {
    let (data, reports) = (services.config.data.clone(), services.reports.clone());
    let (hostname, tls) = (services.config.hostname.clone(), services.tls.clone());
    let source_addresses = sources::answer(&hostname, &services.config.source_addresses);
    let dispatch = move |question: Bytes| match Query::of(&question) {
        Some(Query::Reports) => reports.clone().answer(question).boxed(),
        Some(Query::Health) => {
            let admin = admin.upgrade();
            async move { admin.ok_or("the node is stopping")?.answer_health().await }.boxed()
        }
        Some(Query::Tlsa) => std::future::ready(tlsa::answer(&hostname, &tls)).boxed(),
        Some(Query::SourceAddresses) => std::future::ready(Ok(source_addresses.clone())).boxed(),
        Some(Query::Trace) => trace::answer(data.clone(), question).boxed(),
        Some(Query::Console) => {
            let admin = admin.upgrade();
            async move { admin.ok_or("the node is stopping")?.answer_peer(&question).await }.boxed()
        }
        None => std::future::ready(Err("unknown kind of query".to_owned())).boxed(),
    };
    services.cluster.set_question_handler(Arc::new(move |question| dispatch(question).err_into().boxed()));
}
