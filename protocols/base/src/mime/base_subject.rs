//! The base subject, by which SORT and THREAD compare messages (RFC 5256 section 2.1). Clients compute it too, so that it knows the marks
//! of the RFC alone; threads of JMAP have rules of their own (`thread_subject.rs`).

use super::thread_subject::{forwarded, without_brackets, without_marks, without_trailers};

/// A subject without what replies, forwards and mailing lists add.
#[derive(Debug, PartialEq, Eq)]
pub struct BaseSubject {
    /// What is left, in the case of the message.
    pub text: String,
    /// The message is a reply or a forward (RFC 5256 section 3, REFERENCES).
    pub is_reply: bool,
}

impl BaseSubject {
    /// Of a decoded subject.
    pub fn new(subject: &str) -> BaseSubject {
        let words = subject.split([' ', '\t', '\r', '\n']).filter(|word| !word.is_empty());
        let subject = words.collect::<Vec<_>>().join(" ");
        let (mut rest, mut is_reply) = (subject.as_str(), false);
        loop {
            let shorter = without_trailers(rest);
            is_reply |= shorter.len() < rest.trim_end().len();
            rest = without_leaders(shorter, &mut is_reply);
            match forwarded(rest) {
                Some(inner) => (rest, is_reply) = (inner, true),
                None => return BaseSubject { text: rest.to_owned(), is_reply },
            }
        }
    }
}

/// ```text
/// subj-leader = (*subj-blob subj-refwd) / WSP
/// subj-middle = *subj-blob (subj-base / subj-fwd)   ; last subj-blob is subj-base if subj-base would otherwise be empty
/// ```
fn without_leaders<'a>(subject: &'a str, is_reply: &mut bool) -> &'a str {
    without_marks(subject, |rest| without_mark(rest).inspect(|_| *is_reply = true))
}

/// ```text
/// subj-refwd = ("re" / ("fw" ["d"])) *WSP [subj-blob] ":"
/// ```
fn without_mark(subject: &str) -> Option<&str> {
    ["re", "fwd", "fw"].iter().find_map(|mark| {
        let (start, behind) = subject.split_at_checked(mark.len())?;
        let behind = behind.trim_start();
        let behind = without_brackets(behind).unwrap_or(behind).strip_prefix(':')?;
        start.eq_ignore_ascii_case(mark).then(|| behind.trim_start())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_replies_forwards_and_lists_add_is_taken_away() {
        for (subject, text, is_reply) in [
            ("Lunch", "Lunch", false),
            ("Re: Lunch", "Lunch", true),
            ("  RE [2] : [team] fwd: Lunch \t on\r\n Friday (fwd) (FWD)", "Lunch on Friday", true),
            ("[list] [team] Lunch", "Lunch", false),
            ("[only] [brackets]", "[brackets]", false),
            ("[Fwd: Re: Lunch]", "Lunch", true),
            ("[fwd: [a] [fwd: Lunch] (fwd)]", "Lunch", true),
            ("Lunch (fwd)", "Lunch", true),
            // Marks of other languages are not those of the RFC.
            ("AW: Lunch", "AW: Lunch", false),
            ("Regarding: Lunch", "Regarding: Lunch", false),
            ("Re:", "", true),
            ("", "", false),
            ("re", "re", false),
            ("é: x", "é: x", false),
        ] {
            assert_eq!(BaseSubject::new(subject), BaseSubject { text: text.into(), is_reply }, "{subject}");
        }
    }

    #[test]
    fn hostile_subjects_are_reduced_like_short_ones() {
        let base = |piece: &str| BaseSubject::new(&piece.repeat(20_000));
        assert_eq!(base("[a]"), BaseSubject { text: "[a]".into(), is_reply: false });
        for piece in ["re:", "[fwd:]", "(fwd)", "[a]re:"] {
            assert!(base(piece) == BaseSubject { text: String::new(), is_reply: true }, "{piece}");
        }
        for piece in ["[fwd:", "[", "re[a]", "re ["] {
            assert!(base(piece) == BaseSubject { text: piece.repeat(20_000), is_reply: false }, "{piece}");
        }
    }
}
