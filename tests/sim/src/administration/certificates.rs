//! Turns ACME on, and validates challenges on random nodes as a CA does through a balancer.

use super::{execute, on};
use crate::world::ca::Ca;
use crate::world::{LOOK, World};
use cluster::runtime::{sleep, spawn, timeout};
use mail_api::admin::{AcmeOptions, command};
use mail_operations::acme::OrderStatus;
use std::sync::Arc;

/// Validation continues until the run ends.
pub async fn run(world: Arc<World>, ca: Ca) {
    spawn(validate(world.clone(), ca));
    let options = Box::new(AcmeOptions { directory: Some("https://ca.example/".into()), ..AcmeOptions::default() });
    let command = command::CertificateOn { options, reset: false };
    // A node that has just joined may not know the cluster's format yet.
    while execute(&world, command.clone()).await.result.is_err() {
        sleep(LOOK).await;
    }
}

async fn validate(world: Arc<World>, ca: Ca) {
    loop {
        let next = ca.state.lock().orders.iter().position(|(_, status)| *status == Ok(OrderStatus::Processing));
        let Some(order) = next else {
            ca.validations.notified().await;
            continue;
        };
        let machine = world.any_machine();
        let fetch = on(&world, machine, move |node| async move {
            let token = order.to_string();
            let (response, has_quorum) =
                futures::join!(node.acme.challenge_by_token(&token), node.directory.catch_up());
            (response == Some(format!("{token}.thumbprint")), has_quorum)
        });
        match timeout(4 * LOOK, fetch).await {
            Ok(Some((true, _))) => {
                ca.state.lock().orders[order].1 = Ok(OrderStatus::Ready);
                continue;
            }
            Ok(Some((false, true))) => {
                world.violation(format!("acme: machine {machine} does not know challenge {order}"))
            }
            _ => {}
        }
        sleep(LOOK).await;
    }
}
