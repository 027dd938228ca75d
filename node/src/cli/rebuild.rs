//! `cluster rebuild`: sets the data of a stopped node aside, so that it gets new replicas at its next start.

use super::consent::is_confirmed;
use super::exit::{Exit, Failure, tell};
use super::listing::print;
use cluster::scrub::{Rebuild, RebuildError};
use cluster::{Clock, SystemClock};
use node_server::boot::privileges;
use std::path::Path;
use storage::{IDENTITY_FILE, OpenError};

const CONSEQUENCE: &str = "This node will set its data aside and copy everything from the other nodes.\n\
    The other nodes must be running and sound: `mailnode verify` on one of them should miss only this node.";

/// Without `consents` a person is asked.
pub(super) fn run(data: &Path, consents: bool) -> Result<Exit, Failure> {
    if !data.join(IDENTITY_FILE).is_file() {
        let reason = "not a mailnode data directory; specify one with: mailnode cluster rebuild --data DIR";
        return Ok(tell(&format!("{}: {reason}", data.display()), Exit::Usage));
    }
    privileges::keep_files_private();
    if let Err(error) = privileges::become_owner(data) {
        return Ok(tell(&error, Exit::NotStarted));
    }
    let rebuild = match Rebuild::prepare(data) {
        Ok(rebuild) => rebuild,
        Err(error @ RebuildError::Open(OpenError::Locked(_))) => {
            return Ok(tell(&format!("{error}; stop it first: systemctl stop mailnode"), Exit::NotStarted));
        }
        Err(error) => return Ok(tell(&error, Exit::Refused)),
    };
    if !consents && !is_confirmed(CONSEQUENCE)? {
        return Err(Failure::NotConfirmed);
    }
    match rebuild.set_aside(SystemClock.now()) {
        Ok(path) => print(&format!("The old data is in {}. Start the node now.\n", path.display())),
        Err(error) => Ok(tell(&format!("{error}; fix that and run the command again"), Exit::NotStarted)),
    }
}
