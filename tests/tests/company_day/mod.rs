//! A company's day: three nodes with everything switched on receive real mail while one of them is killed, and every
//! message is read, found, answered and forwarded. The scripts beside this file are the senders and the users; they parse
//! mail with Python's `email`, which shares no code with the node. `tests/README.md` has the variables.

mod company;
mod relay;

use company::Company;
use std::thread;
use tests::cluster::{PATIENCE, wait_until};

/// Messages of the second shift that are accepted before the kill, so that others are under way then.
const BEFORE_THE_KILL: usize = 4;

#[test]
#[ignore = "long: .ci/full processes"]
fn every_message_is_accepted_once_read_found_answered_and_forwarded() {
    let Company { mut cluster, scripts, _rspamd } = Company::start();
    scripts.python("prepare.py", &[]);
    scripts.write("joined", "");
    scripts.python("deliver.py", &["0"]);
    let (victim, before) = (cluster.leader_of("ann@example.org"), scripts.accepted());
    thread::scope(|scope| {
        let senders = scope.spawn(|| scripts.python("deliver.py", &["1"]));
        wait_until("mail arrives", PATIENCE, || {
            scripts.accepted() >= before + BEFORE_THE_KILL || senders.is_finished()
        });
        scripts.write("killing", "");
        cluster.kill(victim);
        scripts.write("killed", "");
    });
    cluster.restart(victim);
    // Until it reaches its peers it refuses mail with 451.
    cluster.wait_whole();
    scripts.python("deliver.py", &["2"]);
    scripts.write("whole", "");
    for step in ["refused.py", "read.py", "filed.py", "search.py"] {
        scripts.python(step, &[]);
    }
    scripts.node("page.mjs");
    scripts.python("answer.py", &[]);
    scripts.python("outgoing.py", &[]);
    (0..cluster.size()).for_each(|node| scripts.write(&format!("{}.log", cluster.name(node)), &cluster.log(node)));
    scripts.python("logs.py", &[]);
    cluster.finish();
}
