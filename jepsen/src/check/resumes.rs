//! A client that removes only the originals of copies that it has seen loses no message (I22).

use super::Verdict;
use crate::history::Operation;

/// Operations, each with the number of a source: `resume`, giving how many copies it has found; and `final-read`, giving
/// how many different messages the source and its destination have. Each source had `total`.
pub fn check(operations: &[Operation<'_>], total: i64) -> Verdict {
    let mut verdict = Verdict::default();
    for operation in operations {
        match (operation.invoke.f, operation.result()) {
            ("resume", Some(found)) => {
                verdict.count("acknowledged", 1);
                if found.int().is_some_and(|found| (1..total).contains(&found)) {
                    verdict.count("half-done", 1);
                }
            }
            ("final-read", Some(left)) => {
                verdict.count("final-reads", 1);
                let source = operation.invoke.value.int().unwrap_or_default();
                let left = left.int().unwrap_or_default();
                if left != total {
                    let node = operation.invoke.node + 1;
                    verdict.violation(format!("{left} of the {total} messages of source {source} are left on n{node}"));
                }
            }
            _ => {}
        }
    }

    if !["acknowledged", "final-reads"].iter().all(|name| verdict.counts.contains_key(name)) {
        verdict.undecided = Some("no COPY was resumed and read in the end".to_owned());
    }
    verdict
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::made::{history, operation};
    use crate::history::{Kind, Value, operations};

    fn verdict(resumed: Kind, left: i64) -> Verdict {
        let resume = operation(1, "resume", 7.into(), (resumed, Value::Nil), (1, 2));
        let read = operation(2, "final-read", 7.into(), (Kind::Ok, left.into()), (3, 4));
        check(&operations(&history(vec![resume, read]), "w"), 400)
    }

    #[test]
    fn a_lost_message_is_found_and_a_run_without_a_resumption_decides_nothing() {
        assert!(verdict(Kind::Ok, 400).is_valid());
        assert_eq!(verdict(Kind::Ok, 275).violations, ["275 of the 400 messages of source 7 are left on n1"]);
        assert!(verdict(Kind::Fail, 400).undecided.is_some());
    }
}
