//! Devices on different nodes of a cluster, which loses its leader and then its quorum.

use super::cards::with_photo;
use super::{ANN, BOB, await_event, create, event, events, meeting};
use clients::dav::{Dav, If, address_book, calendar};
use clients::http::Http;
use std::sync::Barrier;
use std::thread;
use std::time::Duration;
use tests::cluster::{Cluster, PASSWORD, PATIENCE, Shape};
use tests::sink::Sink;

/// How long a node's claim on a message for outside lasts.
const CLAIM: Duration = Duration::from_secs(5 * 60);

fn start(flags: &[&str]) -> Cluster {
    let cluster = Cluster::start_with(3, Shape { relays: false }, flags);
    cluster.add_account(ANN);
    cluster.add_account(BOB);
    cluster
}

fn login(cluster: &Cluster, node: usize, user: &str) -> Dav {
    Dav::login(cluster.address(node, "https"), user, PASSWORD)
}

/// Repeats a request while it gets 503, as during an election. Returns the status.
fn settled(cluster: &Cluster, mut request: impl FnMut() -> u16) -> u16 {
    cluster.wait_for("a status other than 503", PATIENCE, || Some(request()).filter(|status| *status != 503))
}

fn one_of_two_puts_wins(cluster: &Cluster) {
    let (path, mut devices) = (calendar(ANN) + "race.ics", [0, 1, 2].map(|node| login(cluster, node, ANN)));
    assert_eq!(create(&mut devices[0], &path, &event("race", "")), 201);
    for round in 0..6 {
        devices.rotate_left(1);
        let [reader, writers @ ..] = &mut devices;
        let (before, barrier) = (reader.get(&path).unwrap(), Barrier::new(2));
        let texts = [0, 1].map(|writer| event("race", &format!("SUMMARY:Round {round} by {writer}\r\n")));
        let put = |dav: &mut Dav, text: &str| {
            barrier.wait();
            dav.put(&path, If::Match(before.etag().unwrap()), text).unwrap().status
        };
        let [one, other] = writers;
        let statuses = thread::scope(|scope| {
            let first = scope.spawn(|| put(one, &texts[0]));
            let second = put(other, &texts[1]);
            [first.join().unwrap(), second]
        });
        assert!(matches!(statuses, [204, 412] | [412, 204]), "{statuses:?}");
        assert_eq!(reader.get(&path).unwrap().text(), texts[usize::from(statuses[0] == 412)]);
    }
}

fn a_sync_continues_on_another_node(cluster: &Cluster) {
    let (book, mut token) = (address_book(ANN), String::new());
    let mut changes = |node: usize| {
        let found = login(cluster, node, ANN).changes(&book, &token).unwrap();
        token = found.token;
        Vec::from_iter(found.entries.into_iter().map(|entry| (entry.href, entry.status)))
    };
    // Too large for a log entry, so it travels as a body.
    let (path, photo) = (format!("{book}zoe.vcf"), with_photo("zoe", 1 << 20));
    assert_eq!(changes(2), []);
    assert_eq!(create(&mut login(cluster, 0, ANN), &path, &photo), 201);
    assert_eq!(changes(1), [(path.clone(), None)]);
    assert!((0..3).all(|node| login(cluster, node, ANN).get(&path).unwrap().text() == photo));
    login(cluster, 2, ANN).delete(&path, If::Always).unwrap().expect(204).unwrap();
    assert_eq!(changes(0), [(path, Some(404))]);
    assert_eq!(changes(1), []);
}

/// Returns the node that it has killed.
fn invite_and_kill_the_leader(cluster: &mut Cluster, uid: &str, attendees: &[&str]) -> usize {
    let (leader, path) = (cluster.leader_of(ANN), format!("{}{uid}.ics", calendar(ANN)));
    let mut ann = login(cluster, leader, ANN);
    assert_eq!(create(&mut ann, &path, &meeting(uid, ANN, attendees)), 201);
    cluster.kill(leader);
    let [mut ann, mut bob] = [ANN, BOB].map(|user| login(cluster, (leader + 1) % 3, user));
    assert_eq!(settled(cluster, || ann.get(&path).unwrap().status), 200);
    assert_eq!(settled(cluster, || bob.sync(&calendar(BOB), "", None).unwrap().status), 207);
    await_event(&mut bob, BOB, &[&format!("UID:{uid}")]);
    leader
}

#[test]
#[ignore = "long: .ci/full processes"]
fn no_update_or_invitation_is_lost_and_without_a_quorum_the_answer_is_503() {
    let mut cluster = start(&[]);
    one_of_two_puts_wins(&cluster);
    a_sync_continues_on_another_node(&cluster);
    let killed = invite_and_kill_the_leader(&mut cluster, "lunch", &[BOB]);

    let last = (killed + 1) % 3;
    cluster.kill((killed + 2) % 3);
    let mut probe = Http::plain(cluster.address(last, "http"));
    cluster.wait_until("the node knows that it is alone", PATIENCE, || {
        probe.request("GET", "/readyz", &[], b"").unwrap().text().contains("quorum lost")
    });
    // After a 4xx, Thunderbird would disable the calendar.
    let mut ann = login(&cluster, last, ANN);
    let refused = ann.propfind(&calendar(ANN), 0, &["d:resourcetype", "cs:getctag"]).unwrap();
    assert!(refused.status == 503 && refused.header("retry-after").is_some(), "{refused:?}");
    assert_eq!(create(&mut ann, &(calendar(ANN) + "late.ics"), &event("late", "")), 503);
    cluster.finish();
}

#[test]
#[ignore = "long: .ci/full processes"]
fn invitations_to_users_and_to_outside_survive_each_leader() {
    let relay = Sink::start().unwrap();
    relay.keep_messages();
    let mut cluster = start(&["--relay", &relay.address.to_string()]);
    for round in 0..5 {
        let uid = format!("lunch-{round}");
        let killed = invite_and_kill_the_leader(&mut cluster, &uid, &[BOB, "joe@sender.example"]);
        // What the killed node had claimed waits until the claim ends, unless that node leads the shard again.
        cluster.restart(killed);
        cluster.wait_whole();
        let is_invitation = |message: &String| message.contains(&format!("UID:{uid}"));
        cluster.wait_until("the relay has it", CLAIM + PATIENCE, || relay.messages().iter().any(is_invitation));
        assert_eq!(events(&mut login(&cluster, killed, BOB), &calendar(BOB)).len(), round + 1);
    }
    cluster.finish();
}
