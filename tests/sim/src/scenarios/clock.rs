//! A clock that is far off erases no deleted mail and bounces no queued mail (I19).

use super::stage::{ACCOUNTS, Stage};
use crate::book::Mail;
use crate::checks::status::{self, NOTICED_WITHIN};
use crate::client::hash_of;
use crate::sickness::{DAY_MS, Sickness, cure};
use crate::world::host::true_clock;
use crate::world::{World, groups};
use cluster::runtime::sleep;
use model::mailbox::{MailboxCommand, StoreMode, retained};
use model::{Flags, FolderId, MessageId, Reply};
use std::collections::BTreeSet;

const INBOX: FolderId = FolderId(1);
/// Far more than a seed deletes.
const RETAINED_MAX: usize = 10_000;
/// More than the jumps of the nemesis, which a majority may have adopted, and less than those of a sickness.
const ERROR_MS_MAX: u64 = DAY_MS;
/// Enough to forget all deliveries of a shard.
const PRUNING_ENTRIES: usize = 200;

/// One clock jumps, or all do, or a machine boots with a wrong one. `checks::outside` misses the mail that bounced.
pub async fn run(stage: &mut Stage) {
    let world = stage.world.clone();
    world.happened("scenario: wrong clock");
    world.elsewhere.lock().is_down = true;
    stage.send_out().await;
    delete_mail(stage).await;
    let before = deleted_mail(&world);
    let sickness = Sickness::of_clock(&mut stage.random);
    let is_everywhere = stage.random.chance(25);
    if is_everywhere {
        stage.peers.into_iter().for_each(|machine| sickness.strike(&world, machine));
    } else if stage.random.chance(50) {
        world.crash(stage.sick);
    }
    sickness.strike(&world, stage.sick);
    world.start(stage.sick);
    stage.deliver(2).await;
    sleep(NOTICED_WITHIN).await;
    if world.cluster(stage.sick).is_some_and(|node| node.clock().now().abs_diff(true_clock().now()) > ERROR_MS_MAX) {
        world.violation(format!("I19: machine {} follows {sickness:?}", stage.sick));
    }
    if !is_everywhere {
        stage.check_handover(sickness).await;
        status::check(&world, &mut stage.random).await;
    }
    world.machines().into_iter().for_each(|machine| cure(&world, machine));
    world.elsewhere.lock().is_down = false;
    stage.recover().await;
    if !before.is_subset(&deleted_mail(&world)) {
        world.violation(format!("I19: deleted mail was erased with {sickness:?}"));
    }
}

/// All machines lose power, and one boots weeks ahead with nobody to correct it. A delivery that is then repeated, as
/// by a queue, makes no second copy (I7).
pub async fn boot_ahead(stage: &mut Stage) {
    let world = stage.world.clone();
    world.happened("scenario: boot ahead");
    let [account, _] = ACCOUNTS;
    let (message, bytes) = (stage.client.operation(), stage.client.write());
    world.book.lock().mail.insert((account, hash_of(&bytes)), Mail::Tried);
    stage.client.deliver_as(message, vec![account], bytes.clone()).await;
    world.machines().into_iter().for_each(|machine| world.crash(machine));
    Sickness::Clock((stage.random.range(8, 80) * DAY_MS).cast_signed()).strike(&world, stage.sick);
    let [second, third] = stage.peers;
    [stage.sick, second].into_iter().for_each(|machine| world.start(machine));
    for _ in 0..PRUNING_ENTRIES {
        stage.client.command(account, MailboxCommand::CreateAccount { account, address: "again@x".into() }).await;
    }
    stage.client.deliver_as(message, vec![account], bytes).await;
    cure(&world, stage.sick);
    world.start(third);
    stage.client.read(account, "INBOX").await;
}

async fn delete_mail(stage: &mut Stage) {
    for account in ACCOUNTS {
        let bytes = stage.client.write();
        let Reply::Appended { uids, .. } = stage.client.append(account, INBOX, bytes).await else {
            return stage.world.violation("an APPEND was refused".into());
        };
        stage.client.store((account, INBOX), uids.clone(), StoreMode::Add, Flags::DELETED).await;
        let expunge = MailboxCommand::Expunge { account, folder: INBOX, uids: Some(uids) };
        // Only the proposer of a node retains what is expunged.
        let machine = if stage.world.is_witness(stage.sick) { stage.peers[0] } else { stage.sick };
        let life = stage.world.life(machine);
        let Some(proposer) = life.and_then(|life| Some(life.mailboxes.lock().as_ref()?.proposer().clone())) else {
            return;
        };
        let shard = crate::world::shard_of(account);
        stage.world.ask(machine, |_| async move { proposer.propose(shard, expunge).await }).await;
    }
}

fn deleted_mail(world: &World) -> BTreeSet<MessageId> {
    let of_shard = |shard| {
        let stores = world.stores_with(shard).into_iter();
        stores.filter_map(move |(_, store)| {
            retained::oldest_ids(&store.state(shard).ok()?.read().ok()?, RETAINED_MAX).ok()
        })
    };
    groups().skip(1).flat_map(of_shard).flatten().collect()
}
