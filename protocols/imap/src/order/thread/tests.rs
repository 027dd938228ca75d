//! Threads as they are written, of messages given as `sent subject id references…`.

use super::*;
use crate::order::{Collector, Order, Ordered};
use std::collections::BTreeSet;

type Given<'a> = (i64, &'a str, u64, &'a [u64]);

/// The message ids are numbers; 0 is none. A subject that begins with `re:` is that of a reply.
fn threads(algorithm: Algorithm, messages: &[Given]) -> String {
    let mut collector = Collector::new(&Order::Thread(algorithm));
    for (uid, (sent, subject, id, references)) in (1..).zip(messages) {
        let (is_reply, subject) = subject.strip_prefix("re:").map_or((false, *subject), |subject| (true, subject));
        let message_id = Some(*id).filter(|id| *id > 0);
        let references = references.to_vec();
        let subject = subject.to_owned();
        collector
            .add(uid, OrderKeys { sent: *sent, subject, is_reply, message_id, references, ..OrderKeys::default() });
    }
    let Ordered::Threads(parts) = collector.finish() else { panic!("threads are threads") };
    let mut written = String::new();
    for part in parts {
        match part {
            ThreadPart::Open => written.push('('),
            ThreadPart::Message(uid) => written += &format!("{uid} "),
            ThreadPart::Close => written.push(')'),
        }
    }
    written.replace(" )", ")")
}

#[test]
fn references_of_removed_messages_go_with_them() {
    let mut threader = Threader::new(Algorithm::References);
    let mut add = |uid, id, references: &[u64]| {
        let (message_id, references) = (Some(id), references.to_vec());
        threader.add(uid, OrderKeys { sent: uid.into(), message_id, references, ..OrderKeys::default() });
    };
    add(1, 10, &[]);
    add(2, 20, &[10, 90]);
    add(3, 30, &[10]);
    threader.retain(&[1, 3]);
    let uids = |threader: &Threader| format!("{:?}", threader.finish());
    let mut fresh = Threader::new(Algorithm::References);
    fresh.add(1, OrderKeys { sent: 1, message_id: Some(10), ..OrderKeys::default() });
    fresh.add(3, OrderKeys { sent: 3, message_id: Some(30), references: vec![10], ..OrderKeys::default() });
    assert_eq!(uids(&threader), uids(&fresh));
    assert_eq!(threader.finish().len(), 4, "one thread of two messages");
}

#[test]
fn answers_are_below_what_they_answer() {
    let messages: &[Given] = &[
        (1, "a", 10, &[]),
        (4, "re:a", 40, &[10, 20]),
        (2, "re:a", 20, &[10]),
        (3, "re:a", 30, &[10]),
        // Its parent is absent, and so is the parent of that.
        (5, "b", 50, &[90, 91]),
    ];
    assert_eq!(threads(Algorithm::References, messages), "(1 (3 2)(4))(5)");
    assert_eq!(threads(Algorithm::Refs, messages), "(1 (3 2)(4))(5)");
    assert_eq!(threads(Algorithm::OrderedSubject, messages), "(1 (3)(4)(2))(5)");
}

#[test]
fn answers_to_an_absent_message_are_siblings() {
    let messages: &[Given] =
        &[(9, "a", 1, &[70, 71]), (2, "b", 2, &[70]), (3, "c", 3, &[70, 72, 73]), (4, "d", 4, &[3])];
    assert_eq!(threads(Algorithm::References, messages), "((2)(3 4)(1))");
    assert_eq!(threads(Algorithm::Refs, &messages[..1]), "(1)");
}

/// RFC 5256 section 3, step 5.
#[test]
fn threads_with_the_same_subject_are_joined() {
    let merged = |messages: &[Given]| threads(Algorithm::References, messages);
    // A reply joins the message, and two messages of the same kind become siblings.
    assert_eq!(merged(&[(1, "re:a", 1, &[]), (2, "a", 2, &[])]), "(2 1)");
    assert_eq!(merged(&[(1, "a", 1, &[]), (2, "a", 2, &[]), (3, "re:a", 3, &[])]), "((1)(2)(3))");
    assert_eq!(merged(&[(1, "re:a", 1, &[]), (2, "re:a", 2, &[])]), "((1)(2))");
    // Dummies take messages and the children of other dummies.
    let absent: &[Given] =
        &[(1, "a", 1, &[70]), (2, "x", 2, &[70]), (3, "a", 3, &[71]), (4, "y", 4, &[71]), (5, "a", 5, &[])];
    assert_eq!(merged(absent), "((1)(2)(3)(4)(5))");
    // No subject is no reason.
    assert_eq!(merged(&[(1, "", 1, &[]), (2, "", 2, &[]), (3, "re:", 3, &[])]), "(1)(2)(3)");
    assert_eq!(threads(Algorithm::OrderedSubject, &[(2, "", 1, &[]), (1, "", 2, &[])]), "(2 1)");
}

#[test]
fn the_thread_with_the_newest_message_is_last() {
    let messages: &[Given] = &[(1, "a", 1, &[]), (2, "b", 2, &[]), (3, "re:a", 3, &[1])];
    assert_eq!(threads(Algorithm::References, messages), "(1 3)(2)");
    assert_eq!(threads(Algorithm::Refs, messages), "(2)(1 3)");
}

#[test]
fn loops_and_equal_ids_lose_no_message() {
    let refs = |messages: &[Given]| threads(Algorithm::Refs, messages);
    assert_eq!(refs(&[(1, "", 1, &[2]), (2, "", 2, &[1])]), "(2 1)");
    assert_eq!(refs(&[(1, "", 1, &[1, 1]), (2, "", 1, &[1]), (3, "", 0, &[1])]), "(1 (2)(3))");
    // The second message is told to have a parent by the first one and says that it has none.
    assert_eq!(refs(&[(2, "", 1, &[3, 2]), (1, "", 2, &[]), (3, "", 3, &[])]), "(2 1)(3)");
    assert_eq!(refs(&[(1, "", 2, &[]), (2, "", 1, &[3, 2]), (3, "", 3, &[])]), "(3 1 2)");
    assert_eq!(refs(&[]), "");
}

/// Each of 100,000 messages refers to those before it, or to those behind it, so that there is one thread as deep as the mailbox.
#[test]
fn a_mailbox_may_be_one_thread() {
    let count = 30_000_u64;
    for forwards in [true, false] {
        for algorithm in [Algorithm::References, Algorithm::Refs, Algorithm::OrderedSubject] {
            let mut collector = Collector::new(&Order::Thread(algorithm));
            for id in 1..=count {
                let near = (1..=32).rev().filter_map(|far| if forwards { id.checked_sub(far) } else { Some(id + far) });
                let references = near.filter(|id| (1..=count).contains(id)).collect();
                let keys = OrderKeys { message_id: Some(id), references, subject: "A".into(), ..OrderKeys::default() };
                collector.add(u32::try_from(id).unwrap(), keys);
            }
            let Ordered::Threads(parts) = collector.finish() else { panic!("threads are threads") };
            let uids: BTreeSet<Uid> = parts
                .iter()
                .filter_map(|part| if let ThreadPart::Message(uid) = part { Some(*uid) } else { None })
                .collect();
            assert_eq!(uids.len() as u64, count);
            let opened = parts.iter().filter(|part| **part == ThreadPart::Open).count();
            let expected = if algorithm == Algorithm::OrderedSubject { count } else { 1 };
            assert_eq!(opened as u64, expected, "{algorithm:?}");
        }
    }
}
