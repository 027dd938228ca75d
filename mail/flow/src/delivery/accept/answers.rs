//! Turns the outcomes of a direct delivery into replies, and into what is left for the queue. Pure.

use crate::delivery::commit::unavailable;
use crate::recipients::Resolved;
use protocols_smtp::Reply;

/// Who wants to know what became of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answers {
    /// One answer for all (SMTP): what fails for some is left to the queue, which reports it to the sender.
    One,
    /// One per recipient (LMTP, RFC 2033 section 4.2).
    Each,
}

type Outcome = Result<(), Reply>;

impl Answers {
    /// The result for each recipient, and the targets to queue. `outcomes` are those of all targets in order.
    ///
    /// A reply refuses only if that holds for all that it covers: a client that tried again would deliver twice, and
    /// one that gave up would lose the rest. The queue tries the failed targets, and reports to the sender. A user's
    /// mail program does not retry, so the queue also takes what `is_submitted` and deferred.
    pub fn settle(
        self,
        recipients: &[Resolved],
        outcomes: &[Outcome],
        is_submitted: bool,
    ) -> (Vec<Outcome>, Vec<Resolved>) {
        let class = |outcome: &Outcome| outcome.as_ref().err().map(Reply::is_permanent);
        let is_refused = |covered: &[Outcome]| {
            let are_all = |is_permanent| covered.iter().all(|outcome| class(outcome) == Some(is_permanent));
            are_all(true) || (are_all(false) && !is_submitted)
        };
        let (mut results, mut rest, mut later) = (Vec::new(), Vec::new(), outcomes);
        for to in recipients {
            let (own, others) = later.split_at_checked(to.targets.len()).unwrap_or_default();
            later = others;
            if own.is_empty() || is_refused(if self == Answers::One { outcomes } else { own }) {
                results.push(own.first().cloned().unwrap_or_else(|| Err(unavailable())));
                continue;
            }
            results.push(Ok(()));
            let failed = to.targets.iter().zip(own).filter(|(_, outcome)| outcome.is_err());
            let targets = Vec::from_iter(failed.map(|(target, _)| target.clone()));
            if !targets.is_empty() {
                rest.push(Resolved::new(to.recipient.clone(), targets));
            }
        }
        (results, rest)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::directory::view::Target;
    use protocols_base::address::Address;
    use protocols_smtp::Recipient;

    /// The codes of the results, and the number of queued targets, for a single address and a list of two.
    fn settled(answers: Answers, codes: &[u16], is_submitted: bool) -> (Vec<u16>, usize) {
        let recipient = Recipient::new(Address::parse("a@example.org").unwrap());
        let recipients = [1, 2].map(|count| Resolved::new(recipient.clone(), vec![Target::Outside("".into()); count]));
        let outcome = |code: &u16| if *code == 250 { Ok(()) } else { Err(Reply::plain(*code, "no")) };
        let (results, rest) = answers.settle(&recipients, &Vec::from_iter(codes.iter().map(outcome)), is_submitted);
        let codes = results.iter().map(|result| result.as_ref().map_or_else(Reply::code, |()| 250));
        (codes.collect(), rest.iter().map(|to| to.targets.len()).sum())
    }

    #[test]
    fn a_reply_refuses_only_what_holds_for_all() {
        assert_eq!(settled(Answers::One, &[550, 550, 550], true), (vec![550, 550], 0));
        assert_eq!(settled(Answers::One, &[452, 452, 452], false), (vec![452, 452], 0));
        assert_eq!(settled(Answers::One, &[452, 452, 452], true), (vec![250, 250], 3));
        assert_eq!(settled(Answers::One, &[550, 452, 452], false), (vec![250, 250], 3));
        assert_eq!(settled(Answers::Each, &[550, 250, 452], false), (vec![550, 250], 1));
    }

    #[test]
    fn a_missing_outcome_is_not_a_delivery() {
        assert_eq!(settled(Answers::Each, &[250], false), (vec![250, 451], 0));
    }
}
