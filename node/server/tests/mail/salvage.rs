//! The salvage job puts back a message of another history unless this one has stored it for the same delivery (I7).

use crate::sink::{Script, Sink};
use crate::world::{ANN, Plan, World, until};
use cluster::{Clock, SystemClock};
use mail_core::accounts::Proposer;
use mail_flow::delivery::{Answers, Message};
use mail_flow::recipients::Resolved;
use model::MessageId;
use model::directory::view::Target;
use model::salvage::Comparison;
use protocols_base::address::Address;
use protocols_smtp::{Mail, Recipient};
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

/// Stores a message without Message-ID for ann, below a Delivered-To and a verdict that name the history.
async fn deliver(world: &World, history: &str, id: MessageId, text: &str) {
    let top = format!("Return-Path: <>\r\nDelivered-To: {history}@example.org\r\nX-Junk-Score: {history}\r\n");
    let target = Target::Account { account: world.accounts[0].0, address: ANN.0.to_owned(), folder: None };
    let message = Message {
        id,
        accepted_at: id.millis(),
        mail: Mail::default(),
        recipients: vec![Resolved::new(Recipient::new(Address::parse(ANN.0).unwrap()), vec![target])],
        quarantine: None,
        local_body: Some(world.body(format!("{top}Subject: x\r\n\r\n{text}\r\n").as_bytes())),
        outside_body: None,
    };
    assert!(world.delivery.accept(&message, Answers::One).await.iter().all(Result::is_ok));
    world.drained().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_delivery_of_both_histories_is_kept_once_unless_its_bodies_differ() {
    let sink = Sink::start(Script::default()).await;
    let (winner, loser) =
        (World::start(Plan::relay(sink.address)).await, World::start(Plan::relay(sink.address)).await);
    assert_eq!(winner.accounts, loser.accounts);
    for (won, lost) in [("same", "same"), ("left", "lift")] {
        let id = mail_core::ids::operation(SystemClock.now());
        deliver(&winner, "winner", id, won).await;
        deliver(&loser, "loser", id, lost).await;
    }
    let (group, store) = (winner.accounts[0].1, winner.cluster.store());
    {
        let [won, lost] = [&winner, &loser].map(|world| world.cluster.read_stale(group).unwrap());
        let comparison = Comparison { group, loser: &lost, winner: &won, fork: None };
        assert_eq!(store.set_aside_from(loser.cluster.store(), &comparison).unwrap(), 2);
    }

    let stop = CancellationToken::new();
    let runner = mail_core::runner::on_node(&winner.cluster, stop.clone());
    let proposer = Proposer { cluster: winner.cluster.clone(), clock: Arc::new(SystemClock) };
    mail_flow::jobs::start(&runner, &proposer, Default::default(), Default::default());
    until("nothing is set aside", || store.salvage_records().is_ok_and(|records| records.is_empty())).await;

    let inbox = winner.inbox(0);
    let kept = inbox.iter().map(|message| (message.contains("X-Junk-Score: winner"), message.lines().last().unwrap()));
    assert_eq!(kept.collect::<Vec<_>>(), [(true, "same"), (true, "left"), (false, "lift")]);
    stop.cancel();
    winner.stop().await;
    loser.stop().await;
}
