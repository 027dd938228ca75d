//! Teaches the spam filter on random nodes, changes and forgets labels, and removes an account that has samples.
//! `checks/spam_model.rs` looks at the result.

use super::accounts::{import, pause};
use super::{execute, on};
use crate::random::Random;
use crate::world::World;
use crate::world::administration::DOMAIN;
use cluster::runtime::{Instant, sleep};
use mail_api::admin::command;
use model::AccountId;
use model::directory::spam::{AddressHash, Label, Origin, Sample};
use std::sync::Arc;
use std::time::Duration;

/// Enough for a model that speaks, and few enough that they meet again.
const MESSAGES: u64 = 80;

/// Runs for about `length`.
pub async fn run(world: Arc<World>, length: Duration) {
    let (world, end) = (&*world, Instant::now() + length);
    let mut random = world.random.lock().fork();
    let first: Vec<Sample> = (0..MESSAGES).map(|number| sample(None, number, number % 2 == 0)).collect();
    while !learn(world, first.clone()).await {
        pause(&mut random).await;
    }
    let address = format!("teacher@{DOMAIN}");
    execute(world, import(address.clone())).await;
    while Instant::now() < end {
        let address = address.clone();
        let found =
            on(world, world.any_machine(), |node| async move { Some(node.directory.account(&address).ok()??.0) });
        let account = found.await.flatten().filter(|_| random.chance(70));
        change(world, &mut random, account).await;
        sleep(Duration::from_millis(random.range(200, 2_000))).await;
    }
    execute(world, command::AccountRemove { address }).await;
    world.happened("spam filter trained");
}

async fn change(world: &World, random: &mut Random, account: Option<AccountId>) {
    let samples: Vec<Sample> = (0..4).map(|_| sample(account, random.below(MESSAGES), random.chance(50))).collect();
    // The leader's job then meets faults, and the removal of the account.
    if let Some(account) = account.filter(|_| random.chance(20)) {
        on(world, world.any_machine(), |node| async move { node.spam.learner.request_learning(account).await.is_ok() })
            .await;
    }
    if random.chance(75) {
        learn(world, samples).await;
    } else {
        let messages = samples.iter().map(|sample| sample.message).collect();
        on(world, world.any_machine(), |node| async move { node.spam.samples.forget(account, messages).await }).await;
    }
}

async fn learn(world: &World, mut samples: Vec<Sample>) -> bool {
    samples.sort_by_key(|sample| sample.label);
    on(world, world.any_machine(), |node| async move { node.spam.samples.learn(samples).await.is_ok() }).await
        == Some(true)
}

fn sample(account: Option<AccountId>, number: u64, is_spam: bool) -> Sample {
    let text = format!("Subject: message{number}\r\n\r\n{}\r\n", ["cheap pills", "meeting notes"][number as usize % 2]);
    let label = if is_spam { Label::Spam } else { Label::Ham };
    mail_junk::spam::sample(
        &spam::Excerpt::of(text.as_bytes()),
        account,
        label,
        Origin::Correction,
        Some(AddressHash(number)),
    )
}
