//! Learns from the kernel that a file has appeared in the spool, so that an empty spool need not be listed.

use super::Spool;
use rustix::fs::inotify::{self, CreateFlags, WatchFlags};
use rustix::io::Errno;
use std::os::fd::OwnedFd;

/// More than an event with the longest name.
const EVENTS_BYTES: usize = 4_096;

/// A watch of the spool's directories.
#[derive(Debug)]
pub struct Arrivals(OwnedFd);

impl Arrivals {
    /// `None` when the user's inotify instances are used up.
    pub fn new() -> Option<Arrivals> {
        inotify::init(CreateFlags::CLOEXEC | CreateFlags::NONBLOCK).ok().map(Arrivals)
    }

    /// Watches the directories that exist now; returns whether that worked for all. Call it before a listing.
    pub fn watch(&self, spool: &Spool) -> bool {
        let events = WatchFlags::CREATE | WatchFlags::MOVED_TO;
        let directories = spool.places.existing();
        directories.iter().all(|directory| inotify::add_watch(&self.0, directory.path.as_path(), events).is_ok())
    }

    /// Whether a file may have appeared since the last call. Does not block.
    pub fn take(&self) -> bool {
        let mut events = [0_u8; EVENTS_BYTES];
        rustix::io::read(&self.0, &mut events[..]) != Err(Errno::AGAIN)
    }
}
