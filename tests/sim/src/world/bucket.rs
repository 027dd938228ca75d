//! The target of a simulated backup, whose requests fail before or after they take effect, and each node's service.

use crate::random::Random;
use mail_core::accounts::Proposer;
use mail_core::runner::Runner;
use mail_operations::backup::{Backup, Listed, Options, Target};
use parking_lot::Mutex;
use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;

const UPLOAD_INTERVAL: Duration = Duration::from_millis(700);

/// Objects in memory.
pub struct Bucket {
    objects: Mutex<BTreeMap<String, Vec<u8>>>,
    /// Decides failures, and what the operator does.
    pub random: Mutex<Random>,
    /// How many requests in a hundred fail.
    pub failure_percent: AtomicU64,
}

/// Must run as a task of the machine. Without a bucket it starts nothing, so the seed's trace stays the same.
pub fn start(bucket: Option<Arc<Bucket>>, proposer: &Proposer, runner: &Runner) -> Backup {
    let runs = bucket.is_some();
    let connector = Arc::new(move |_: &_| Ok(bucket.clone().ok_or("this seed has no bucket")? as Arc<dyn Target>));
    let options = Options { connector, scratch: None, interval: UPLOAD_INTERVAL };
    let backup = Backup::new(proposer.cluster.clone(), proposer.clock.clone(), options);
    if runs {
        backup.start(runner);
    }
    backup
}

impl Bucket {
    /// An empty one that does not fail.
    pub fn new(random: Random) -> Arc<Bucket> {
        Arc::new(Bucket { objects: Mutex::default(), random: Mutex::new(random), failure_percent: AtomicU64::new(0) })
    }

    fn may_fail(&self) -> io::Result<()> {
        let fails = self.random.lock().chance(self.failure_percent.load(Relaxed));
        if fails { Err(io::ErrorKind::TimedOut.into()) } else { Ok(()) }
    }
}

impl Target for Bucket {
    fn put(&self, name: &str, bytes: Vec<u8>) -> io::Result<()> {
        self.may_fail()?;
        self.objects.lock().insert(name.to_owned(), bytes);
        self.may_fail()
    }

    fn get(&self, name: &str) -> io::Result<Vec<u8>> {
        self.may_fail()?;
        self.objects.lock().get(name).cloned().ok_or_else(|| io::ErrorKind::NotFound.into())
    }

    fn list(&self, directory: &str) -> io::Result<Vec<Listed>> {
        self.may_fail()?;
        let entry = |(path, bytes): (&String, &Vec<u8>)| {
            let name = path.strip_prefix(directory)?.trim_start_matches('/').split('/').next()?;
            Some(Listed { name: name.to_owned(), bytes: bytes.len() as u64 })
        };
        let mut listed: Vec<Listed> = self.objects.lock().iter().filter_map(entry).collect();
        listed.dedup_by(|next, previous| next.name == previous.name);
        Ok(listed)
    }

    fn delete(&self, names: &[String]) -> io::Result<()> {
        names.iter().try_for_each(|name| self.may_fail().map(|()| drop(self.objects.lock().remove(name))))
    }
}
