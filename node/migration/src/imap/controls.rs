//! Tells an outage from a damaged message or folder: a server that fails on others too has an outage.

use super::backoff::REFUSED;
use super::connection::Connection;
use super::listing::Mailbox;
use node_server::limits::IMPORT_CONTROLS_MAX;
use std::collections::VecDeque;
use std::io::{self, ErrorKind};

/// Folders, or once some are listed, UIDs in them. The first is tried next.
#[derive(Default)]
pub struct Controls(VecDeque<(Mailbox, Option<u32>)>);

impl Controls {
    /// After the folders were listed.
    pub fn set_folders<'a>(&mut self, mailboxes: impl Iterator<Item = &'a Mailbox>) {
        self.0 = mailboxes.take(IMPORT_CONTROLS_MAX).map(|mailbox| (mailbox.clone(), None)).collect();
    }

    /// Adds some messages of a folder. Those of earlier folders stay in part, since all of this one may be damaged.
    pub fn add_messages(&mut self, mailbox: &Mailbox, uids: &[u32]) {
        // A single message may be the one that fails.
        if uids.len() < 2 {
            return;
        }
        self.0.retain(|(folder, uid)| uid.is_some() && folder != mailbox);
        for uid in uids.iter().step_by(uids.len().div_ceil(IMPORT_CONTROLS_MAX / 2)) {
            self.0.push_front((mailbox.clone(), Some(*uid)));
        }
        self.0.truncate(IMPORT_CONTROLS_MAX);
    }

    /// Tries one control; after a failure, the next call tries another. Leaves no folder selected.
    pub fn check(&mut self, connection: &mut Connection) -> io::Result<()> {
        let result = match self.0.front() {
            None => connection.command("LIST \"\" \"*\"", |_| {}),
            Some((mailbox, uid)) => connection.examine(mailbox).and_then(|_| match uid {
                Some(uid) => connection.command(&format!("UID FETCH {uid} (BODY.PEEK[]<0.1>)"), |_| {}),
                None => Ok(()),
            }),
        };
        connection.selected = None;
        match result {
            // A refusal and an oversized response come from a server that works.
            Err(error) if ![REFUSED, ErrorKind::InvalidData].contains(&error.kind()) => {
                self.0.rotate_left(self.0.len().min(1));
                Err(error)
            }
            _ => Ok(()),
        }
    }
}
