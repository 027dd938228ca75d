//! Mail of the sendmail command, from a spooled file on: completed, delivered once, and bounced where it is refused.

use crate::filters::filter;
use crate::sessions::Node;
use crate::world::{BEN, Plan};
use cluster::{Clock, SystemClock};
use mail_flow::delivery::Fate;
use model::UnixMillis;
use node_server::limits::pickup::DEFERRED_MS_MAX;
use node_server::pickup::{Unsent, submit};
use node_server::spool::{Envelope, Progress, Spool, Spooled};
use std::fs;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};

const UID: u32 = 54_321;
const DAY: u64 = 24 * 3_600_000;
const TEXT: &str = "Subject: s\r\n\r\ntext\r\n";

/// A spool with one message.
struct Dropped {
    spool: Spool,
    data: PathBuf,
    _parent: tempfile::TempDir,
}

impl Dropped {
    fn new(sender: &str, recipients: &[&str], text: &str) -> Dropped {
        let parent = tempfile::tempdir().unwrap();
        let data = parent.path().join("data");
        fs::create_dir(&data).unwrap();
        let spool = Spool::open_for_node(&data).unwrap();
        let envelope = Envelope {
            sender: Some(sender.to_owned()),
            recipients: recipients.iter().map(|to| (*to).to_owned()).collect(),
            full_name: Some("Cron Daemon".to_owned()),
            ..Envelope::default()
        };
        let mut draft = spool.draft(&envelope).unwrap();
        draft.write(text.as_bytes()).unwrap();
        draft.commit().unwrap();
        Dropped { spool, data, _parent: parent }
    }

    fn read(&self) -> Spooled {
        let names = self.spool.pending(None).unwrap();
        Spooled { uid: UID, ..self.spool.read(&names[0]).unwrap().unwrap() }
    }

    fn change(&self, change: impl FnOnce(&mut Progress)) {
        let file = self.read().file;
        let mut progress = file.progress();
        change(&mut progress);
        file.record(progress).unwrap();
    }

    async fn submit(&self, node: &Node) -> Result<(), Unsent> {
        submit(&node.smtp, &[], self.read()).await
    }

    /// Leaves the file as a crash before its removal would, but with a new ctime.
    async fn submit_and_crash(&self, node: &Node) {
        let (spooled, directory) = (self.read(), self.spool.directory());
        let (file, copy) = (spooled.file.clone(), self.data.join("copy"));
        fs::copy(directory.join(file.name()), &copy).unwrap();
        submit(&node.smtp, &[], spooled).await.unwrap();
        fs::rename(copy, directory.join(file.name())).unwrap();
    }

    fn is_empty(&self) -> bool {
        self.spool.waiting().unwrap().is_empty()
    }
}

/// The system clock, shifted.
struct Shifted {
    days: i64,
    is_trusted: bool,
}

impl Clock for Shifted {
    fn now(&self) -> UnixMillis {
        SystemClock.now().saturating_add_signed(self.days * DAY as i64)
    }

    fn trusted_now(&self) -> Option<UnixMillis> {
        self.is_trusted.then(|| self.now())
    }
}

fn plan() -> Plan {
    Plan::relay("127.0.0.1:9".parse().unwrap())
}

async fn start() -> Node {
    Node::start(plan()).await
}

/// The lengths of the inboxes of ann, who is the postmaster, and of ben.
async fn counts(node: &Node) -> (usize, usize) {
    node.world.drained().await;
    (node.world.inbox(0).len(), node.world.inbox(1).len())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_repeated_attempt_delivers_and_bounces_once() {
    let node = start().await;
    let mail = Dropped::new("www-data", &["ben", "nobody"], "To: ben\r\nSubject: s\r\n\r\noutput\r\n");
    mail.submit_and_crash(&node).await;
    node.world.drained().await;
    mail.submit(&node).await.unwrap();
    node.world.drained().await;
    assert!(mail.is_empty());
    // The sender has no mailbox, and ann is the postmaster.
    let (bounces, delivered) = (node.world.inbox(0), node.world.inbox(1));
    assert_eq!((bounces.len(), delivered.len()), (1, 1));
    assert!(bounces[0].contains("nobody@example.org") && bounces[0].contains("output"), "{}", bounces[0]);
    for field in [
        "Received: by node.example.org (mailnode, from userid 54321)\r\n",
        "From: Cron Daemon <www-data@example.org>\r\n",
        "To: ben@example.org\r\n",
        "Date: ",
        "Message-ID: ",
    ] {
        assert!(delivered[0].contains(&format!("\r\n{field}")), "{field}: {}", delivered[0]);
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_user_who_may_not_send_reaches_nobody_by_the_bounce() {
    let node = start().await;
    let mail = Dropped::new(BEN.0, &["ben"], TEXT);
    submit(&node.smtp, &["0".to_owned()], mail.read()).await.unwrap();
    node.world.drained().await;
    assert_eq!(node.world.inbox(1).len(), 0);
    assert!(node.world.inbox(0)[0].contains("sendmail-user"));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_message_over_a_bound_goes_back_to_its_sender() {
    let node = start().await;
    let text = format!("{}\r\ntext\r\n", "Received: by x; date\r\n".repeat(60));
    Dropped::new(BEN.0, &["ann"], &text).submit(&node).await.unwrap();
    node.world.drained().await;
    assert_eq!(node.world.inbox(0).len(), 0);
    assert!(node.world.inbox(1)[0].contains("Status: 5.4.6"));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_file_of_any_age_is_delivered_once_with_a_plausible_date() {
    let (node, now) = (start().await, SystemClock.now());
    let cases = [(now - 8 * DAY, now - 8 * DAY), (0, now), (now + 400 * DAY, now)];
    for (number, (spooled_at, date)) in cases.into_iter().enumerate() {
        let mail = Dropped::new("root", &["ben"], TEXT);
        mail.change(|progress| progress.spooled_at = spooled_at);
        mail.submit_and_crash(&node).await;
        mail.submit(&node).await.unwrap();
        assert_eq!(counts(&node).await, (0, number + 1));
        let delivered = node.world.inbox(1).remove(number);
        let field = delivered.lines().find_map(|line| line.strip_prefix("Date: ")).unwrap();
        let found = chrono::DateTime::parse_from_rfc2822(field).unwrap().timestamp_millis() as u64;
        assert!(found.abs_diff(date) < DAY && mail.is_empty(), "{field}");
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_crash_before_the_proposal_costs_nothing_even_if_the_clock_was_ahead() {
    let (node, now) = (start().await, SystemClock.now());
    for (number, at) in [now - 5 * DAY, now + 400 * DAY].into_iter().enumerate() {
        let mail = Dropped::new("root", &["ben"], TEXT);
        mail.change(|progress| progress.proposed_at = Some(at));
        mail.submit(&node).await.unwrap();
        assert_eq!((counts(&node).await, mail.is_empty()), ((0, number + 1), true));
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_proposal_that_nobody_remembers_is_held_until_its_file_is_renamed() {
    let (node, mail) = (start().await, Dropped::new("root", &["ben"], TEXT));
    mail.change(|progress| progress.proposed_at = Some(SystemClock.now() - 8 * DAY));
    mail.submit(&node).await.unwrap();
    assert!(mail.spool.pending(Some(SystemClock.now() + 400 * DAY)).unwrap().is_empty());
    assert!(mail.spool.waiting().unwrap()[0].is_doubtful);
    assert_eq!(counts(&node).await, (0, 0));
    let held = Spool::doubtful_for_node(&mail.data).unwrap().unwrap().first;
    fs::rename(&held, held.with_file_name(&mail.spool.waiting().unwrap()[0].name)).unwrap();
    mail.submit(&node).await.unwrap();
    assert_eq!((counts(&node).await, mail.is_empty()), ((0, 1), true));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_proposal_is_settled_for_good_whichever_way_the_clock_has_stepped() {
    let node = start().await;
    let delivery = &node.world.delivery;
    let [queued, lost] = [(); 2].map(|()| mail_core::ids::operation(SystemClock.now()));
    delivery.queue_once(queued, &[]).await.unwrap();
    for (days, fate) in [(0, Fate::NotQueued), (-400, Fate::NotQueued), (8, Fate::Forgotten)] {
        for is_trusted in [true, false] {
            let clock = Shifted { days, is_trusted };
            assert_eq!(delivery.settle(queued, &clock).await.unwrap(), Fate::Queued);
            assert_eq!(delivery.settle(lost, &clock).await.ok(), is_trusted.then_some(fate));
        }
    }
    // It was still under way.
    assert!(!delivery.queue_once(lost, &[]).await.unwrap_err().is_in_doubt);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_filter_that_keeps_deferring_at_any_step_causes_one_bounce() {
    fn defer_at<const STEP: u8>(letter: u8, _: &str) -> Option<Vec<Vec<u8>>> {
        Some(vec![if letter == STEP { b"t".to_vec() } else { b"c".to_vec() }])
    }
    let milters = [
        filter(defer_at::<b'M'>).await,
        filter(defer_at::<b'R'>).await,
        filter(defer_at::<b'T'>).await,
        filter(defer_at::<b'E'>).await,
    ];
    for (milter, _) in milters {
        let node = Node::start(Plan { filters: vec![milter.to_string()], ..plan() }).await;
        let mail = Dropped::new("root", &["ben", "nobody"], TEXT);
        mail.change(|progress| progress.spooled_at -= 8 * DAY);
        assert!(mail.submit(&node).await.unwrap_err().is_deferred);
        assert_eq!((counts(&node).await, mail.read().file.progress().proposed_at), ((0, 0), None));
        mail.change(|progress| progress.deferred_ms = DEFERRED_MS_MAX);
        mail.submit(&node).await.unwrap();
        assert_eq!((counts(&node).await, mail.is_empty()), ((1, 0), true));
        let bounce = node.world.inbox(0).remove(0);
        assert!(bounce.contains("Status: 5.4.7") && bounce.contains("nobody@example.org"), "{bounce}");
        node.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_message_that_was_queued_is_not_bounced_when_a_filter_changes_its_mind() {
    static HAS_PASSED: AtomicBool = AtomicBool::new(false);
    let (milter, _) = filter(|letter, _| {
        let defers = letter == b'E' && HAS_PASSED.swap(true, Ordering::Relaxed);
        Some(vec![if defers { b"t".to_vec() } else { b"c".to_vec() }])
    })
    .await;
    let node = Node::start(Plan { filters: vec![milter.to_string()], ..plan() }).await;
    let mail = Dropped::new("root", &["ben"], TEXT);
    mail.change(|progress| progress.deferred_ms = DEFERRED_MS_MAX);
    mail.submit_and_crash(&node).await;
    mail.submit(&node).await.unwrap();
    assert_eq!((counts(&node).await, mail.is_empty()), ((0, 1), true));
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cluster_that_takes_nothing_causes_neither_a_bounce_nor_a_doubt() {
    let (mut node, mail) = (start().await, Dropped::new("root", &["ben"], TEXT));
    mail.change(|progress| progress.deferred_ms = DEFERRED_MS_MAX);
    node.world.stop_queue().await;
    node.world.cluster.shutdown().await;
    assert!(!mail.submit(&node).await.unwrap_err().is_deferred);
    assert_eq!(mail.read().file.progress().proposed_at, None);
}
