//! `cluster rebuild`: sets the data of a stopped node aside, so that it gets new replicas at its next start.

use crate::cli::consent::is_confirmed;
use crate::cli::exit::{Exit, Failure, tell};
use crate::cli::listing::print;
use cluster::scrub::{Rebuild, RebuildError};
use cluster::{Clock, SystemClock};
use node_server::privileges;
use std::path::Path;
use storage::{IDENTITY_FILE, OpenError, WITNESS_FILE};

const CONSEQUENCE: &str = "This node will set its data aside and copy everything from the other nodes.\n\
    The other nodes must be running and sound: `mailnode verify` on one of them should miss only this node.";

const ONE_FULL_NODE: &str = "This rebuild relies on the only other full node: a witness has only the newest mail.\n\
    If that node is lost or damaged, do not rebuild. Keep the old data until this node has caught up.\n";

const WITNESS: &str = "Mail that this witness still holds may have only one copy after the rebuild, until the other\n\
    full node has caught up. Keep the old data until then. If a full node is lost, do not rebuild.\n";

/// Without `consents` a person is asked.
pub(in crate::cli) fn run(data: &Path, consents: bool) -> Result<Exit, Failure> {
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
    match rebuild.relies_on_one_full_node() {
        Ok(relies) => eprint!("{}", warning(data, relies)),
        Err(error) => return Ok(tell(&error, Exit::Refused)),
    }
    if !consents && !is_confirmed(CONSEQUENCE)? {
        return Err(Failure::NotConfirmed);
    }
    match rebuild.set_aside(SystemClock.now()) {
        Ok(path) => print(&format!("The old data is in {}. Start the node now.\n", path.display())),
        Err(error) => Ok(tell(&format!("{error}; fix that and run the command again"), Exit::NotStarted)),
    }
}

/// What this rebuild risks in a cluster with a witness; empty if nothing.
fn warning(data: &Path, relies_on_one_full_node: bool) -> &'static str {
    if data.join(WITNESS_FILE).exists() {
        WITNESS
    } else if relies_on_one_full_node {
        ONE_FULL_NODE
    } else {
        ""
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_rebuild_of_a_witness_warns_of_a_single_copy() {
        let data = tempfile::tempdir().unwrap();
        assert_eq!([false, true].map(|relies| warning(data.path(), relies)), ["", ONE_FULL_NODE]);
        std::fs::write(data.path().join(WITNESS_FILE), "").unwrap();
        assert!(warning(data.path(), false).contains("only one copy"));
    }
}
