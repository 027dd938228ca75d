//! Disks that fail: every kind of error at every operation, limits of file systems, and absurd commands. Nothing that was
//! acknowledged is lost, a start succeeds meanwhile, and everything is in line once the disk is well.

use super::checks;
use super::driver::{Driver, GROUP, Observer, decode, wait};
use super::workload::{Step, at_format, body, effort, script, seeds};
use crate::disk::{Errno, Failure, FlawedDisk, SimDisk};
use crate::rows::SimRows;
use crate::sim::Power;
use crate::{Options, Store};
use model::Flags;
use model::mailbox::{LocalRecipient, MailboxCommand, NewMessage};
use model::{AccountId, BodyRef, Entry, FORMAT, FolderId, OperationId, Reply, UidSet};
use std::path::Path;
use std::sync::Arc;

const ERRORS: [Errno; 8] =
    [Errno::NOSPC, Errno::IO, Errno::ROFS, Errno::DQUOT, Errno::MLINK, Errno::NAMETOOLONG, Errno::ACCESS, Errno::MFILE];

pub struct World {
    pub disk: SimDisk,
    pub flawed: FlawedDisk,
    rows: SimRows,
    pub observer: Arc<Observer>,
}

impl World {
    pub fn new(seed: u64) -> Self {
        let power = Power::new(u64::MAX, seed);
        let disk = SimDisk::new(power.clone());
        let flawed = FlawedDisk::new(Arc::new(disk.clone()));
        World { disk, flawed, rows: SimRows::new(power), observer: Arc::default() }
    }

    pub fn open(&self) -> Result<Driver, String> {
        let store = Store::open_simulated(Arc::new(self.flawed.clone()), Arc::new(self.rows.clone()), decode());
        let store = store.map_err(|error| format!("the start failed: {error}"))?;
        Ok(Driver { store, observer: self.observer.clone() })
    }

    /// Plays as a node does that is killed and started again after each error.
    fn play(&self, steps: &[Step]) -> Result<Driver, String> {
        let mut driver = self.open()?;
        for step in steps {
            if driver.play(std::slice::from_ref(step)).is_err() {
                driver = self.open()?;
            }
        }
        Ok(driver)
    }

    /// Everything that must hold once the disk is well.
    pub fn check(&self, driver: &Driver) -> Result<(), String> {
        let failed = |error: std::io::Error| format!("going on failed: {error}");
        driver.play(&[Step::Apply]).map_err(failed)?;
        driver.store.state(GROUP).and_then(|state| wait(|done| state.retry_deferred(done))).map_err(failed)?;
        driver.play(&[Step::Tick, Step::Tick]).and_then(|()| driver.settle()).map_err(failed)?;
        let deferred = driver.store.state(GROUP).unwrap().deferred().map_err(failed)?;
        if deferred.count > 0 || !deferred.some.is_empty() {
            return Err(format!("not in line: {deferred:?}"));
        }
        checks::acknowledged(&driver.store, &self.observer)?;
        checks::rows_agree(&driver.store, &self.observer)?;
        checks::bodies_whole(&driver.store)?;
        checks::files_agree(&driver.store, &self.disk.paths())?;
        driver.play(&[Step::Purge, Step::Tick, Step::Tick, Step::Tick]).map_err(failed)?;
        checks::bodies_whole(&driver.store)?;
        checks::nothing_left_over(&driver.store, &self.disk.paths())
    }
}

fn fails(seed: u64, errno: Errno, first: u64, count: u64) -> Result<u64, String> {
    let script = script(seed, 30);
    let (script, more) = script.split_at(27);
    let mut failed = 0;
    for under in ["mail/", "queue/", "bodies/"] {
        let world = World::new(seed);
        world.flawed.fail(Failure { errno, first, count, under: under.into(), changes_only: false });
        let told = |why| format!("seed {seed}, {errno:?} from operation {first}, {count} of {under}: {why}");
        drop(world.play(script).map_err(told)?);
        // A start in the middle of it.
        let driver = world.open().map_err(told)?;
        failed += world.flawed.failed();
        world.flawed.heal();
        world.check(&driver).map_err(told)?;
        // Also when the process that met the errors is gone.
        drop(driver);
        let driver = world.play(more).map_err(told)?;
        world.check(&driver).map_err(told)?;
    }
    Ok(failed)
}

#[test]
fn every_error_at_every_operation_heals() {
    let mut failed = 0;
    for seed in seeds(2) {
        let whole = World::new(seed);
        let driver = whole.open().unwrap();
        let opened = whole.flawed.operations();
        driver.play(&script(seed, 27)).unwrap();
        for first in (opened..whole.flawed.operations()).step_by(effort(7, 1)) {
            let errno = ERRORS[(first + seed) as usize % ERRORS.len()];
            for count in [1, 40, u64::MAX] {
                failed += fails(seed, errno, first, count).unwrap_or_else(|why| panic!("{why}"));
            }
        }
    }
    assert!(failed > effort(100, 1_000), "only {failed} operations failed");
}

#[test]
fn staging_is_emptied_when_a_group_recovers_after_the_start() {
    assert!(fails(17, Errno::IO, 336, 40).unwrap() > 0);
}

#[test]
fn a_body_with_more_names_than_a_file_can_have_is_copied() {
    for seed in 1..=30 {
        for links in 2..5 {
            let world = World::new(seed);
            world.flawed.limit_links(links);
            let driver = world.open().unwrap();
            for step in script(seed, 60) {
                driver.play(&[step]).unwrap();
                assert_eq!(driver.store.state(GROUP).unwrap().deferred().unwrap().count, 0);
            }
            world.check(&driver).unwrap_or_else(|why| panic!("seed {seed}, {links} links: {why}"));
        }
    }
}

#[test]
fn a_name_that_the_disk_refuses_stops_no_entry() {
    let world = World::new(3);
    // Too few for the files of messages, enough for bodies.
    world.flawed.limit_names(Some(64));
    let driver = world.open().unwrap();
    driver.play(&script(3, 2)).unwrap();
    let long = format!("{}@example.org", "l".repeat(64));
    driver.play(&[propose(2, create(3, &long)), propose(3, append(3, body(1, false))), Step::Apply]).unwrap();
    let state = driver.store.state(GROUP).unwrap();
    let deferred = state.deferred().unwrap();
    // The account, its folders and the message.
    assert_eq!((deferred.count, state.applied().map(|(index, _)| index)), (8, Some(4)), "{deferred:?}");
    assert!(deferred.some.iter().any(|(name, reason)| name.contains("account 3") && reason.contains("too long")));
    checks::bodies_whole(&driver.store).unwrap();
    // The body has no name, but it must not be removed.
    driver.play(&[Step::Purge, Step::Tick, Step::Tick]).unwrap();
    checks::bodies_whole(&driver.store).unwrap();
    drop((state, driver));
    let driver = world.open().unwrap();
    assert_eq!(driver.store.state(GROUP).unwrap().deferred().unwrap().count, 8, "a start forgets none");
    world.flawed.limit_names(None);
    (0..3).for_each(|_| driver.play(&[Step::Tick]).unwrap());
    assert_eq!(driver.store.state(GROUP).unwrap().deferred().unwrap().count, 0);
    checks::rows_agree(&driver.store, &world.observer).unwrap();
    let path = format!("mail/example.org/{}~3/cur", "l".repeat(64));
    let files = world.disk.paths().into_keys().filter(|name| name.starts_with(&format!("{path}/"))).count();
    assert_eq!(files, 1);
}

#[test]
fn an_entry_whose_body_cannot_be_kept_waits_and_is_named() {
    let world = World::new(5);
    let driver = world.open().unwrap();
    driver.play(&script(5, 2)).unwrap();
    driver.play(&[Step::Apply, propose(2, append(1, body(1, false)))]).unwrap();
    world.flawed.fail(Failure {
        errno: Errno::NOSPC,
        first: 0,
        count: u64::MAX,
        under: "bodies/".into(),
        changes_only: false,
    });
    let error = driver.apply().unwrap_err().to_string();
    assert!(error.starts_with("entry 3: body ") && error.contains("No space left"), "{error}");
    drop(driver);
    let driver = world.open().expect("a start succeeds meanwhile");
    assert!(driver.apply().is_err());
    world.flawed.heal();
    driver.apply().unwrap();
    world.check(&driver).unwrap();
}

pub fn propose(at: u64, command: MailboxCommand) -> Step {
    let operation = OperationId::new(1_800_000_000_000 + at, [9; 10]);
    Step::Propose(Box::new(Entry { operation, proposed_at: 1_700_000_000_000, command: at_format(FORMAT, command) }))
}

fn create(account: u64, address: &str) -> MailboxCommand {
    MailboxCommand::CreateAccount { account: AccountId(account), address: address.into() }
}

pub fn append(account: u64, body: BodyRef) -> MailboxCommand {
    let message = NewMessage { body, flags: Flags::NONE, keywords: Vec::new(), internal_date: None, internal_zone: 0 };
    MailboxCommand::Append { account: AccountId(account), folder: FolderId(1), messages: vec![message] }
}

fn open_real(data: &Path) -> Driver {
    let options = Options {
        data: data.to_path_buf(),
        decode: decode(),
        progress: Box::new(|_, _| ()),
        block_cache_bytes: None,
        witness: false,
    };
    Driver { store: Store::open(options).unwrap(), observer: Arc::default() }
}

/// More names than ext4 lets a file have, 65,000. The quick run creates most of them outside of the store.
#[test]
fn one_message_is_copied_beyond_the_link_limit_of_a_real_disk() {
    let data = tempfile::tempdir().unwrap();
    let driver = open_real(data.path());
    driver.play(&[propose(0, create(1, "ann@example.org")), propose(1, append(1, body(1, false)))]).unwrap();
    driver.apply().unwrap();
    let (outside, file) = (tempfile::tempdir().unwrap(), data.path().join(crate::bodies::place(&body(1, false).hash)));
    for name in 0..effort(64_950, 0) {
        // Other file systems have lower limits.
        if std::fs::hard_link(&file, outside.path().join(name.to_string())).is_err() {
            assert!(name > 0, "the body has a file");
            break;
        }
    }
    let doublings = effort(7, 17);
    for at in 0..doublings {
        let (uids, account) = (UidSet::from_ranges([(1, 1 << at)]), AccountId(1));
        let (source, destination) = (FolderId(1), FolderId(1));
        let copy = MailboxCommand::Copy { account, source, destination, uids, remove: false };
        driver.play(&[propose(2 + at, copy), Step::Apply]).unwrap();
    }
    let state = driver.store.state(GROUP).unwrap();
    assert_eq!(state.deferred().unwrap().count, 0);
    let names = std::fs::read_dir(data.path().join("mail/example.org/ann~1/cur")).unwrap().count();
    assert_eq!(names, 1 << doublings);
    driver.store.close().unwrap();
    let observer = driver.observer.clone();
    drop((state, driver));
    let driver = Driver { observer, ..open_real(data.path()) };
    driver.play(&[propose(30, append(1, body(1, false))), Step::Apply]).unwrap();
    checks::rows_agree(&driver.store, &driver.observer).unwrap();
    driver.store.close().unwrap();
}

/// Strings at and beyond every bound, and of every kind that escaping knows.
fn absurd(dice: &dyn Fn(u64) -> u64) -> String {
    let piece = [
        "a", "%", "/", ".", "\\", ":", "~", "ü", "漢", "🦀", "\u{301}", "\0", "\r\n", "\u{7f}", " ", "INBOX", "&", "*",
    ];
    let lengths =
        [0, 1, 2, 20, 63, 64, 65, 84, 85, 86, 127, 199, 200, 201, 253, 254, 255, 256, 319, 320, 321, 1000, 5000];
    let length = lengths[dice(lengths.len() as u64) as usize];
    let uniform = dice(2) == 0;
    let first = piece[dice(piece.len() as u64) as usize];
    let mut text = String::new();
    while text.len() < length {
        text.push_str(if uniform { first } else { piece[dice(piece.len() as u64) as usize] });
    }
    text
}

fn absurd_command(at: u64, dice: &dyn Fn(u64) -> u64) -> MailboxCommand {
    let number = |dice: &dyn Fn(u64) -> u64| [0, 1, 2, 3, 7, u64::from(u32::MAX), u64::MAX][dice(7) as usize];
    let account = AccountId(if dice(3) == 0 { number(dice) } else { 1 + dice(3) });
    let folder = FolderId(if dice(3) == 0 { number(dice) } else { 1 + dice(20) });
    let low = [0, 1, 2, u32::MAX][dice(4) as usize];
    let uids = UidSet::from_ranges([(low, [1, 2, u32::MAX][dice(3) as usize])]);
    match dice(12) {
        0 | 1 => MailboxCommand::CreateAccount {
            account,
            address: absurd(dice) + ["@", ""][dice(2) as usize] + &absurd(dice),
        },
        2 | 3 => MailboxCommand::CreateFolder { account, name: absurd(dice), special_use: None },
        4 => MailboxCommand::RenameFolder {
            account,
            from: ["INBOX", "Trash", "a", "Sent"][dice(4) as usize].into(),
            to: absurd(dice),
        },
        5 => MailboxCommand::Deliver {
            message: OperationId::new(at, [dice(4) as u8; 10]),
            body: body(dice(4), false),
            recipients: (0..[0, 1, 3, 1001][dice(4) as usize])
                .map(|_| LocalRecipient { account, folder: Some(absurd(dice)) })
                .collect(),
        },
        6 | 7 => {
            let message = NewMessage {
                body: body(dice(4), false),
                flags: Flags([0, u128::MAX][dice(2) as usize]),
                keywords: (0..dice(60)).map(|_| absurd(dice)).take(dice(60) as usize).collect(),
                internal_date: [None, Some(i64::MIN), Some(i64::MAX)][dice(3) as usize],
                internal_zone: [0, i16::MIN, i16::MAX][dice(3) as usize],
            };
            MailboxCommand::Append { account, folder, messages: vec![message; dice(3) as usize] }
        }
        8 => MailboxCommand::Copy { account, source: folder, destination: FolderId(1), uids, remove: dice(2) == 0 },
        9 => MailboxCommand::DeleteFolder { account, name: absurd(dice) },
        10 => MailboxCommand::Subscribe { account, name: absurd(dice), on: true },
        _ if dice(6) == 0 => MailboxCommand::RemoveAccount { account },
        _ => MailboxCommand::Reap { account },
    }
}

/// Whatever the log holds can be applied on a real disk, and every name is made.
#[test]
fn absurd_commands_are_applied_on_a_real_disk() {
    let (mut done, mut refused) = (0, 0);
    for seed in 1..=effort(2, 6) {
        let data = tempfile::tempdir().unwrap();
        let power = Power::new(0, seed);
        let dice = |end: u64| power.random(end);
        let driver = open_real(data.path());
        (1..4).for_each(|account| driver.play(&[propose(account, create(account, "a@b"))]).unwrap());
        for at in 0..400 {
            let mut command = absurd_command(at, &dice);
            if let (MailboxCommand::CreateAccount { account, .. }, true) = (&mut command, dice(3) > 0) {
                *account = AccountId(100 + at);
            }
            driver.play(&[propose(10 + at, command)]).unwrap();
            if dice(4) == 0 {
                driver.play(&[Step::Apply]).unwrap_or_else(|error| panic!("seed {seed}, command {at}: {error}"));
            }
        }
        driver.play(&[Step::Apply]).unwrap();
        assert_eq!(driver.store.state(GROUP).unwrap().deferred().unwrap(), crate::DeferredNames::default());
        let replied = driver.observer.replied.lock().clone();
        refused += replied.iter().filter(|(_, reply)| matches!(reply, Reply::Refused(_))).count();
        done += replied.len();
        checks::rows_agree(&driver.store, &driver.observer).unwrap();
        driver.store.abandon();
        let observer = driver.observer.clone();
        drop(driver);
        let driver = Driver { observer, ..open_real(data.path()) };
        driver.play(&[Step::Apply]).unwrap();
        assert_eq!(driver.store.state(GROUP).unwrap().deferred().unwrap(), crate::DeferredNames::default());
        driver.store.close().unwrap();
    }
    assert!(refused > done / 10 && refused < done * 9 / 10, "{refused} of {done} refused");
}

#[test]
fn an_operator_can_have_the_entry_passed_over() {
    let world = World::new(5);
    let driver = world.open().unwrap();
    driver.play(&script(5, 2)).unwrap();
    driver.play(&[Step::Apply, propose(2, append(1, body(1, false))), propose(3, create(4, "d@b"))]).unwrap();
    world.flawed.fail(Failure {
        errno: Errno::IO,
        first: 0,
        count: u64::MAX,
        under: "bodies/".into(),
        changes_only: false,
    });
    driver.apply().unwrap_err();
    let state = driver.store.state(GROUP).unwrap();
    let wrong = wait(|done| state.skip(4, done)).unwrap_err().to_string();
    assert!(wrong.contains("the next entry to be applied is 3"), "{wrong}");
    wait(|done| state.skip(3, done)).unwrap();
    drop((state, driver));
    let driver = world.open().unwrap();
    driver.apply().unwrap();
    let replies: Vec<Reply> = driver.observer.replied.lock().iter().map(|(_, reply)| reply.clone()).collect();
    assert_eq!(replies[2..], [Reply::Refused(model::Refusal::Cannot), Reply::Done]);
}
