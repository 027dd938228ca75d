//! One seed from blank disks to the last check.

use super::book::Mail;
use super::changes::{Changes, remove_stranded};
use super::checks::{
    accounts, acknowledged, alerts, bodies, certificates, dkim_keys, filed, incidents, index, liveness, outside,
    replicas, reports, snoozes, status, submissions, witness, zones,
};
use super::client::{Client, hash_of};
use super::executor::{Executor, Stuck};
use super::network::{Machine, address_of};
use super::random::Random;
use super::sessions::{self, JmapUser, filed_mail, guest, organiser, pop3_user, sharer, snoozer};
use super::settings::Settings;
use super::world::{SHARDS, World, shard_of};
use super::{administration, damage, nemesis, scenarios, sickness, upgrade};
use crate::administration::users;
use crate::audits::{backup, dav, delegation, handover, same_mail, send_as, sequential, spam_hold, undelete};
use crate::world::administration::Administration;
use crate::world::application;
use crate::world::bucket::Bucket;
use crate::world::handover::MEMBER;
use crate::world::zones::LAYOUTS;
use cluster::Join;
use cluster::runtime::{Instant, sleep, spawn};
use mail_core::accounts::Account;
use model::FLOOR;
use model::directory::DirectoryCommand;
use model::reply::Delivered;
use model::{AccountId, Command, FORMAT, GroupId, OperationId, Reply};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::Duration;

/// Domains that are proposed together.
const DOMAINS_AT_ONCE: u32 = 100;
/// A simulated task that blocks runs the others on its own stack, and without optimisation each level takes 500 kB.
const STACK_BYTES: usize = 64 * 1024 * 1024;

/// What became of a seed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outcome {
    /// The hash of everything that happened.
    pub trace: u64,
    /// What must not have been.
    pub violations: Vec<String>,
    /// Operations that were answered.
    pub done: u64,
    /// Tries whose outcome was unknown.
    pub unknown: u64,
    /// Reads that were answered.
    pub reads: u64,
    /// Commands that mail sessions answered.
    pub commands: u64,
    /// How often a task ran.
    pub polls: u64,
    /// Simulated time.
    pub length: Duration,
    /// Faults that happened, by name.
    pub faults: BTreeMap<&'static str, u64>,
    /// The names of those faults, and the [`faults::mark`]s that were reached.
    pub marks: BTreeSet<&'static str>,
}

/// The clients that a seed has besides an administrator.
#[derive(Clone, Copy)]
struct Clients {
    has_mailboxes: bool,
    has_sessions: bool,
    has_jmap: bool,
}

/// Runs a seed, on a thread of its own.
pub fn run(seed: u64, settings: Settings) -> Outcome {
    let thread = std::thread::Builder::new().stack_size(STACK_BYTES).spawn(move || simulate(seed, settings));
    thread.expect("a thread").join().expect("the seed ends")
}

fn simulate(seed: u64, settings: Settings) -> Outcome {
    let executor = Executor::new(seed);
    let mut random = Random::new(seed ^ 0x006d_6169_6c6e_6f64);
    let plan = random.fork();
    let diverges =
        settings.machines == 3 && Random::new(seed ^ 0x0064_6976_6572_6765).chance(settings.divergence_percent);
    let mut sick = Random::new(seed ^ 0x7369_636b);
    let sick = sick.chance(settings.sickness_percent).then_some(sick);
    let has_admin = !diverges && Random::new(seed ^ 0x0061_646d_696e).chance(settings.admin_percent);
    let has_mailboxes = !has_admin || Random::new(seed ^ 0x626f_7468).chance(settings.mixed_percent);
    let has_sessions = has_mailboxes && Random::new(seed ^ 0x0073_6573_7369_6f6e).chance(settings.sessions_percent);
    let has_jmap = has_mailboxes && Random::new(seed ^ 0x6a6d_6170).chance(settings.jmap_percent);
    let has_dav = has_mailboxes && Random::new(seed ^ 0x0064_6176).chance(settings.dav_percent);
    let has_masks = !has_admin && Random::new(seed ^ 0x006d_6173_6b73).chance(settings.masks_percent);
    let has_reminders = has_jmap && Random::new(seed ^ 0x7265_6d69_6e64).chance(settings.reminders_percent);
    let clients = Clients { has_mailboxes, has_sessions, has_jmap };
    let mut disks = Random::new(seed ^ 0x6469_736b_6572_726f);
    let disks = disks.chance(settings.disk_errors_percent).then_some(disks);
    let mut damage = Random::new(seed ^ 0x6461_6d61_6765);
    let damage = damage.chance(settings.damage_percent).then_some(damage);
    let mut witness = Random::new(seed ^ 0x0077_6974_6e65_7373);
    let mut witness = (settings.machines >= 3 && witness.chance(settings.witness_percent)).then_some(witness);
    let mut upgrade = Random::new(seed ^ 0x0075_7067_7261_6465);
    let upgrade = (!has_admin && witness.is_none() && upgrade.chance(settings.upgrade_percent)).then_some(upgrade);
    let mut links = Random::new(seed ^ 0x006c_696e_6b73);
    let links = links.chance(settings.links_percent).then_some(links);
    let ended = executor.run(async move {
        let world = World::new(random);
        world.book.lock().has_dav = has_dav;
        world.book.lock().has_masks = has_masks;
        world.book.lock().has_reminders = has_reminders;
        if has_admin {
            world.administration.get_or_init(Administration::new);
        }
        // A witness joins two full nodes or more.
        if let Some(random) = &mut witness {
            world.plan_witness(random.range(3, u64::from(settings.machines) + 1) as Machine);
        }
        let mut zoned = Random::new(seed ^ 0x007a_6f6e_6573);
        let has_zones = settings.machines >= 5 && upgrade.is_none() && zoned.chance(settings.zones_percent);
        if let Some(layout) = zoned.pick(&LAYOUTS).copied().filter(|_| has_zones) {
            world.layout.get_or_init(|| layout);
        }
        let mut bucket = Random::new(seed ^ 0x6261_636b_7570);
        if bucket.chance(settings.backup_percent) {
            world.bucket.get_or_init(|| Bucket::new(bucket));
        }
        if !diverges {
            live(&world, plan, settings, clients, (disks, damage), upgrade, (sick, witness, links)).await;
        } else if form(&world, settings.machines, FORMAT).await {
            scenarios::divergence::run(&world, plan, settings.length, settings.scenario).await;
        } else {
            world.violation("liveness: the cluster does not form".into());
        }
        let book = world.book.lock();
        let counts = [book.done, book.unknown, book.reads, book.commands];
        let faults = book.faults.clone();
        drop(book);
        for machine in world.machines() {
            world.crash(machine);
        }
        (world.violations(), counts, faults)
    });
    let length = cluster::runtime::simulation::Simulation::now(&*executor);
    let (mut violations, [done, unknown, reads, commands], faults) = match ended {
        Ok(ended) => ended,
        Err(Stuck::Deadlock) => (vec!["nothing can go on".into()], [0; 4], BTreeMap::new()),
        Err(Stuck::Busy) => (vec!["a task never waits".into()], [0; 4], BTreeMap::new()),
    };
    violations.extend(executor.panics().into_iter().map(|panic| format!("a panic: {panic}")));
    let (trace, polls) = (executor.trace(), executor.polls());
    let marks = faults::marks().into_iter().chain(faults.keys().copied()).collect();
    Outcome { trace, violations, done, unknown, reads, commands, polls, length, faults, marks }
}

async fn live(
    world: &Arc<World>,
    mut plan: Random,
    settings: Settings,
    Clients { has_mailboxes, has_sessions, has_jmap }: Clients,
    (disks, mut damage): (Option<Random>, Option<Random>),
    mut upgrade: Option<Random>,
    (mut sick, witness_random, links): (Option<Random>, Option<Random>, Option<Random>),
) {
    let format = upgrade.as_mut().map_or(FORMAT, upgrade::founding_format);
    if !form(world, settings.machines, format).await {
        world.violation("liveness: the cluster does not form".into());
        return;
    }
    add_domains(world, settings.domains).await;
    if format < FLOOR && !upgrade::restart_all(world).await {
        return;
    }
    let administration = world.administration.get();
    let shards_with_accounts = if has_mailboxes { u64::from(SHARDS) } else { 0 };
    // The directory has no id 0.
    let first = u64::from(administration.is_some());
    let accounts: Vec<AccountId> = (first..first + 2 * shards_with_accounts).map(AccountId).collect();
    let mut owners = if has_mailboxes { owners_of(&accounts) } else { Vec::new() };
    let has_dav = world.book.lock().has_dav;
    if has_dav {
        owners.extend(application::SCHEDULING.map(application::owner));
    }
    if administration.is_some() {
        administration::prepare(world).await;
        users::register(world, &owners).await;
    }
    world.book.lock().has_jmap = has_jmap;
    let exchanges = plan.chance(settings.changes_percent);
    let times = if exchanges || sick.is_some() { 2 } else { 1 };
    let steps = settings.steps * u64::from(times);
    let running = Arc::new(AtomicUsize::new(0));
    let mut number = 0;
    let mut clients = Vec::new();
    for account in &accounts {
        number += 1;
        let mut client = Client::new(world, number);
        client.create_old_account(*account, correspondent(*account).address).await;
        clients.push((client, *account));
    }
    if let Some((client, _)) = clients.first_mut() {
        client.create_old_account(MEMBER, application::owner(MEMBER).address).await;
    }
    if let Some(random) = &mut sick {
        // New machines notice no rollback, and damage could hit the only other copy of a body.
        if settings.machines == 3 && !exchanges && damage.is_none() {
            sickness::plan_rollback(world, random, settings.length * times).await;
        }
        spawn(sickness::run(world.clone(), random.fork(), settings.length * times));
    }
    for (client, account) in clients {
        let others = accounts.iter().copied().filter(|other| shard_of(*other) == shard_of(account)).collect();
        begin(&running, correspond(client, others, steps));
    }
    for shard in 0..shards_with_accounts {
        number += 1;
        begin(&running, sequential::run(Client::new(world, number), sequential::owner(shard), steps));
    }
    for shard in (1..=SHARDS).map(GroupId) {
        number += 1;
        begin(&running, send_out(Client::new(world, number), shard, steps / 2, has_mailboxes));
    }
    if let Some(shared) = administration {
        administration::clients(world, shared, settings.length * times)
            .into_iter()
            .for_each(|client| begin(&running, client));
        begin(&running, spam_hold::run(world.clone()));
    }
    if administration.is_some() && has_mailboxes {
        // The client of one relies on a quota of its own, and a quota would bounce the mail of the other.
        owners.retain(|owner| ![filed::SMALL, MEMBER].contains(&owner.id));
        begin(&running, users::run(world.clone(), owners, steps / 2));
    }
    if has_mailboxes {
        number += 1;
        begin(&running, send_as::run(Client::new(world, number), steps / 2));
        number += 1;
        begin(&running, undelete::run(Client::new(world, number), steps / 3));
    }
    begin(&running, delegation::run(world.clone(), steps / 2));
    if has_sessions {
        let (users, sender) = sessions::clients(world, number + 1);
        users.into_iter().for_each(|user| begin(&running, user.run(steps)));
        begin(&running, sender.run(steps / 2));
    }
    let [shared, _] = application::accounts();
    if has_jmap {
        // Three numbers belong to the clients before.
        (4..6).for_each(|place| begin(&running, JmapUser::new(world, number + place, shared).run(steps)));
        begin(&running, snoozer::run(world.clone(), steps));
        for name in ["Archive", "Trash"] {
            begin(&running, organiser::run(world.clone(), snoozer::ACCOUNT, name, steps / 4));
        }
        begin(&running, sharer::run(world.clone(), Client::new(world, number + 6), steps));
        begin(&running, guest::run(world.clone(), steps));
        begin(&running, pop3_user::run(world.clone(), steps));
        begin(&running, filed_mail::run(world.clone(), steps));
    }
    if has_dav {
        dav::clients(world, steps).into_iter().for_each(|client| begin(&running, client));
    }
    let has_reminders = world.book.lock().has_reminders;
    if has_reminders {
        begin(&running, sessions::reminded::run(world.clone(), steps / 2));
    }
    let has_masks = world.book.lock().has_masks;
    if has_masks {
        begin(&running, sessions::mask_user::run(Client::new(world, number + 7), steps / 2));
    }
    if let Some(bucket) = world.bucket.get() {
        begin(&running, backup::operate(world.clone(), bucket.clone(), settings.length * times));
    }
    let watching = world.clone();
    let watch = spawn(async move {
        loop {
            sleep(Duration::from_millis(700)).await;
            replicas::check(&watching);
            witness::check(&watching);
        }
    });
    let changes = Changes::default();
    if exchanges {
        let count = 1 + u8::from(plan.chance(30));
        changes.exchange(world, plan.fork(), settings.machines + 1, count);
    }
    if world.layout.get().is_some() {
        spawn(nemesis::fail_zone(world.clone(), plan.fork(), settings.length * times));
    }
    if let Some(disks) = disks {
        spawn(nemesis::spoil_disks(world.clone(), disks, settings.length * times));
    }
    if let Some(random) = &mut damage {
        spawn(damage::run(world.clone(), random.fork(), settings.length * times));
    }
    let upgrading = async {
        if let Some(random) = upgrade {
            upgrade::run(world.clone(), random, settings.machines, settings.length * times).await;
        }
    };
    let faults = async {
        nemesis::run(world.clone(), plan.fork(), settings.length * times).await;
        if let Some(random) = sick.as_mut().filter(|_| format == FORMAT) {
            nemesis::steady(world);
            sleep(status::NOTICED_WITHIN).await;
            if changes.under_way().is_empty() {
                status::check(world, random).await;
            }
        }
        nemesis::calm(world);
        *world.healed.lock() = Some(Instant::now());
    };
    futures::future::join(faults, upgrading).await;
    // Machines that were stopped a moment ago come back by themselves.
    sleep(Duration::from_secs(5)).await;
    nemesis::calm(world);
    liveness::changes_end(world, || changes.under_way()).await;
    remove_stranded(world).await;
    liveness::members(world).await;
    liveness::check(world).await;
    upgrade::check(world, format).await;
    liveness::clients_end(world, || running.load(Relaxed)).await;
    // Damaged bodies are only repaired at the end, and an administrator's directory lacks the scenarios' accounts.
    let has_scenarios = administration.is_none() && damage.is_none();
    if let Some(random) = sick.filter(|_| has_scenarios) {
        scenarios::run(world, random, has_sessions, settings.scenario).await;
    }
    if let Some(random) = witness_random.filter(|_| has_scenarios) {
        scenarios::run_with_witness(world, random, settings.scenario).await;
    }
    if let Some(random) = links.filter(|_| has_scenarios) {
        scenarios::broken_links::run(world, random).await;
    }
    if world.layout.get().is_some() && damage.is_none() {
        zones::check(world).await;
        // An administrator's settings are checked against what it has set.
        if administration.is_none() {
            zones::check_leaders(world, &mut plan).await;
        }
    }
    if has_sessions {
        sessions::read_everywhere(world).await;
        sessions::screening::check(world).await;
    }
    if has_jmap {
        snoozes::check(world, snoozer::ACCOUNT).await;
        same_mail::check(world, shared).await;
    }
    spam_hold::check(world).await;
    let cancelled = submissions::cancelled_by_deletion(world, shared);
    let is_drained = tokio::select! {
        biased;
        is_drained = outside::drain(world) => is_drained,
        never = spam_hold::keep_releasing(world) => match never {},
    };
    if is_drained {
        // A deleted message is cancelled when it falls due, which a clock that jumped can put off until now.
        if has_jmap {
            submissions::check(world, shared);
            let is_late = || cancelled.is_some() && submissions::cancelled_by_deletion(world, shared) > cancelled;
            faults::mark_if("deleted message cancelled during the drain", is_late);
        }
        outside::check(world);
    }
    if let Some(administration) = administration {
        reports::check(world, administration, settings.machines).await;
        certificates::check(world, &administration.ca).await;
        alerts::check(world, administration).await;
        dkim_keys::check(world, administration).await;
        crate::checks::settings::check(world, administration).await;
        accounts::check(world, administration).await;
        crate::checks::spam_model::check(world).await;
    }
    dav::check(world).await;
    index::check(world).await;
    if let Some(bucket) = world.bucket.get() {
        backup::check(world, bucket).await;
    }
    liveness::check(world).await;
    watch.abort();
    incidents::check(world);
    if let Some(random) = damage {
        replicas::check(world);
        damage::scrub(world, random).await;
    }
    replicas::check(world);
    acknowledged::check(world);
    if is_drained {
        crate::checks::handover::check_mailbox(world);
    }
    if has_jmap {
        // It reads any replica without a barrier, so all must have caught up.
        filed::check(world);
    }
    bodies::check(world);
    witness::check_quiet(world).await;
}

/// Every account whose mailboxes a client may use, but for those of the scenarios.
fn owners_of(correspondents: &[AccountId]) -> Vec<Account> {
    let others = [snoozer::ACCOUNT, pop3_user::ACCOUNT, filed::SORTED, filed::SMALL, MEMBER];
    let in_sessions = application::accounts().into_iter().chain(application::SHARING).chain(others);
    let correspondents = correspondents.iter().copied().map(correspondent);
    let sequential = (0..u64::from(SHARDS)).map(sequential::owner);
    correspondents.chain(sequential).chain(in_sessions.map(application::owner)).chain([undelete::owner()]).collect()
}

fn correspondent(id: AccountId) -> Account {
    Account { id, shard: shard_of(id), address: format!("a{}@example.org", id.0) }
}

fn begin(running: &Arc<AtomicUsize>, client: impl Future<Output = ()> + Send + 'static) {
    running.fetch_add(1, Relaxed);
    let running = running.clone();
    spawn(async move {
        client.await;
        running.fetch_sub(1, Relaxed);
    });
}

/// One machine makes a cluster, the others join; done when every group has a voter on each.
pub async fn form(world: &Arc<World>, machines: Machine, format: u32) -> bool {
    world.add_at_format(1, None, format);
    let patience = Duration::from_secs(120);
    if !world.until(patience, || world.cluster(1).is_some()).await {
        return false;
    }
    for machine in 2..=machines {
        let token = world.ask(1, |cluster| async move { cluster.create_token(Duration::from_secs(3_600)).await }).await;
        let Some(Ok(token)) = token else { return false };
        world.add_at_format(machine, Some(Join { address: address_of(1).to_string(), token }), format);
        if !world.until(patience, || world.cluster(machine).is_some()).await {
            return false;
        }
    }
    world.until(patience, || liveness::is_whole(world)).await
}

async fn add_domains(world: &Arc<World>, count: u32) {
    let add = |number: u32| {
        let command = Command::Directory(DirectoryCommand::AddDomain { name: format!("d{number}.example") });
        let operation = OperationId::new(1_700_000_000_000 + u64::from(number), [0; 10]);
        world.ask(1, move |cluster| async move { cluster.propose(GroupId::DIRECTORY, operation, command).await })
    };
    for first in (0..count).step_by(DOMAINS_AT_ONCE as usize) {
        let replies = futures::future::join_all((first..count.min(first + DOMAINS_AT_ONCE)).map(add)).await;
        if let Some(reply) = replies.iter().find(|reply| !matches!(reply, Some(Ok(Reply::Done)))) {
            return world.violation(format!("a domain was added and the answer was {reply:?}"));
        }
    }
}

/// Sends mail to accounts that others send to as well, and reads them.
async fn correspond(mut client: Client, accounts: Vec<AccountId>, steps: u64) {
    for _ in 0..steps {
        let pause = Duration::from_millis(client.random().range(1, 600));
        sleep(pause).await;
        let Some(account) = client.random().pick(&accounts).copied() else { return };
        if client.random().chance(35) {
            client.read(account, "INBOX").await;
            continue;
        }
        let to_all = client.random().chance(30);
        let to = if to_all { accounts.clone() } else { vec![account] };
        let bytes = client.write();
        let hash = hash_of(&bytes);
        let all = to.iter().map(|account| ((*account, hash), Mail::Tried));
        client.world().book.lock().mail.extend(all);
        let reply = client.deliver(to.clone(), bytes).await;
        match &reply {
            Reply::Delivered(each) if each.iter().all(|one| matches!(one, Delivered::In { .. })) => {
                let all = to.iter().map(|account| ((*account, hash), Mail::Acknowledged));
                client.world().book.lock().mail.extend(all);
            }
            _ => client.world().violation(format!("a message was sent and the answer was {reply:?}")),
        }
    }
}

/// Sends mail to elsewhere.
async fn send_out(mut client: Client, shard: GroupId, steps: u64, has_mailboxes: bool) {
    for _ in 0..steps {
        let pause = Duration::from_millis(client.random().range(1, 1_200));
        sleep(pause).await;
        let bytes = client.write();
        let message = client.send_out(shard, None, bytes).await;
        if client.random().chance(10) {
            client.expire_too_late(shard, message).await;
        }
        if client.random().chance(10) {
            handover::send(&mut client, shard, has_mailboxes).await;
        }
    }
}
