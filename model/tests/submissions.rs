//! Submissions and uploads: an object and the queued messages that carry it change together or not at all.

use crate::common::{ANN, Group, LOG_START_MS, body, queued};
use model::mailbox::MailboxCommand;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectResult};
use model::mailbox::submission::{Effect, SubmissionChange, SubmissionChanges};
use model::mailbox::upload;
use model::queue::view;
use model::{OperationId, Refusal, Reply};

const HOLD_ENDS_AT: u64 = LOG_START_MS + 60_000;

fn submit(shard: &mut Group, if_in_state: Option<u64>, changes: Vec<(&[u8], ObjectAction, Effect)>) -> Reply {
    let changes = changes
        .into_iter()
        .map(|(id, action, effect)| SubmissionChange { object: ObjectChange { id: id.to_vec(), action }, effect });
    let changes = SubmissionChanges { if_in_state, changes: changes.collect() };
    shard.mailbox(MailboxCommand::Submissions { account: ANN, changes })
}

fn results(reply: Reply) -> Vec<ObjectResult> {
    match reply {
        Reply::Objects { results, .. } => results,
        other => panic!("{other:?}"),
    }
}

fn is_queued(shard: &Group, n: u8) -> bool {
    view::message(&shard.rows, OperationId([n; 16])).unwrap().is_some()
}

fn create() -> ObjectAction {
    ObjectAction::Create(vec![1].into())
}

fn update() -> ObjectAction {
    ObjectAction::Update { value: vec![2].into(), unchanged_since: None }
}

#[test]
fn a_submission_is_cancelled_only_while_it_is_held() {
    let mut shard = Group::shard();
    let sends = vec![
        (b"held".as_slice(), create(), Effect::Send(vec![queued(1, HOLD_ENDS_AT), queued(2, HOLD_ENDS_AT)])),
        (b"due", create(), Effect::Send(vec![queued(3, LOG_START_MS)])),
    ];
    assert_eq!(results(submit(&mut shard, None, sends)), [ObjectResult::Done; 2]);
    let cancel = |ns: &[u8]| Effect::Cancel(ns.iter().map(|n| OperationId([*n; 16])).collect());
    let cancels = vec![
        (b"held".as_slice(), update(), cancel(&[1, 3])),
        (b"due", update(), cancel(&[3])),
        (b"held", update(), cancel(&[1, 2])),
        (b"held", update(), cancel(&[1, 2])),
    ];
    let late = ObjectResult::TooLate;
    assert_eq!(results(submit(&mut shard, None, cancels)), [late, late, ObjectResult::Done, late]);
    assert_eq!([1, 2, 3].map(|n| is_queued(&shard, n)), [false, false, true]);
}

#[test]
fn nothing_is_sent_when_the_object_is_not_created() {
    let mut shard = Group::shard();
    let send = |n| (b"one".as_slice(), create(), Effect::Send(vec![queued(n, HOLD_ENDS_AT)]));
    assert_eq!(
        results(submit(&mut shard, Some(0), vec![send(1), send(2)])),
        [ObjectResult::Done, ObjectResult::Exists]
    );
    assert_eq!([1, 2].map(|n| is_queued(&shard, n)), [true, false]);
    assert_eq!(submit(&mut shard, Some(0), vec![send(3)]), Reply::Refused(Refusal::Stale));
    assert!(!is_queued(&shard, 3));
}

#[test]
fn uploads_end_with_their_time() {
    let mut shard = Group::shard();
    let (old, new) = (OperationId::new(5, [1; 10]), OperationId::new(LOG_START_MS, [2; 10]));
    for (id, n) in [(old, 1), (new, 2)] {
        assert_eq!(shard.mailbox(MailboxCommand::Upload { account: ANN, id, body: body(n) }), Reply::Done);
    }
    assert_eq!(shard.mailbox(MailboxCommand::ForgetUploads), Reply::Reaped { more: false });
    assert_eq!(upload::upload(&shard.rows, ANN, old).unwrap(), None);
    assert_eq!(upload::by_id(&shard.rows, new).unwrap().map(|upload| upload.hash), Some(body(2).hash));
}

fn upload_id(n: u64) -> OperationId {
    OperationId::new(LOG_START_MS + n, [1; 10])
}

#[test]
fn the_oldest_uploads_are_evicted_by_count_and_by_size() {
    let (mut shard, quota) = (Group::shard(), upload::Quota { count: 3, bytes: 100 });
    let sized = |size| model::BodyRef { size, inline: None, ..body(1) };
    let add = |shard: &mut Group, n, size| {
        let command = MailboxCommand::UploadEvicting { account: ANN, id: upload_id(n), body: sized(size), quota };
        assert_eq!(shard.mailbox(command), Reply::Done);
        (0..9).filter(|n| upload::by_id(&shard.rows, upload_id(*n)).unwrap().is_some()).collect::<Vec<_>>()
    };
    // Uploads of the earlier command count, and expired ones stop counting.
    shard.mailbox(MailboxCommand::Upload { account: ANN, id: upload_id(1), body: sized(10) });
    assert_eq!(add(&mut shard, 2, 10), [1, 2]);
    shard.mailbox(MailboxCommand::Upload { account: ANN, id: OperationId::new(5, [1; 10]), body: sized(80) });
    shard.mailbox(MailboxCommand::ForgetUploads);
    assert_eq!(add(&mut shard, 3, 10), [1, 2, 3]);
    assert_eq!(add(&mut shard, 4, 10), [2, 3, 4]);
    assert_eq!(add(&mut shard, 5, 90), [4, 5]);
    // From a node whose clock is behind.
    assert_eq!(add(&mut shard, 0, 10), [0, 5]);
    assert_eq!(add(&mut shard, 6, 10), [5, 6]);
}

#[test]
fn the_upload_command_of_earlier_releases_is_still_refused_at_its_limit() {
    let mut shard = Group::shard();
    let mut add = |n| shard.mailbox(MailboxCommand::Upload { account: ANN, id: upload_id(n), body: body(1) });
    assert!((0..1_000).all(|n| add(n) == Reply::Done));
    assert_eq!(add(1_000), Reply::Refused(Refusal::Limit));
}
