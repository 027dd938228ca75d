//! The subject that all messages of a thread share: without the marks that replies, forwards and mailing lists add.
//!
//! As the base subject of RFC 5256 section 2.1, with the marks of mail programs in other languages than English too, and
//! without white space (RFC 8621 section 3). Threads of stored mail depend on the result: it must not change.

/// What programs put before the colon of a reply or forward, in lower case.
const MARKS: &[&str] = &[
    "re",
    "fw",
    "fwd", // English, and many others
    "aw",
    "wg",
    "antwort", // German
    "antw",
    "doorst", // Dutch
    "sv",
    "vs",
    "vb",
    "vl",
    "vá", // Scandinavian, Finnish, Hungarian
    "tr",
    "réf",
    "ref", // French
    "r",
    "rif",
    "i", // Italian
    "rv",
    "res",
    "enc", // Spanish, Portuguese
    "odp",
    "pd", // Polish
    "ynt",
    "ilt",
    "i̇lt", // Turkish
    "atb",
    "ats",
    "pers", // Baltic
    "απ",
    "σχετ",
    "πρθ", // Greek
    "отв",
    "пер", // Russian
    "回复",
    "回覆",
    "答复",
    "转发",
    "轉寄",
    "返信",
    "転送",
    "답장",
    "전달", // East Asian
    "תשובה",
    "השב",
    "הועבר",
    "رد",
    "إعادة توجيه", // Hebrew, Arabic
];
/// The longest mark with a counter behind it, in characters.
const MARK_CHARACTERS_MAX: usize = 24;

/// What is left of a decoded subject, in ASCII lower case.
pub fn thread_subject(subject: &str) -> String {
    let mut rest = subject;
    loop {
        rest = without_marks(without_trailers(rest), without_mark);
        match forwarded(rest) {
            Some(inner) => rest = inner,
            None => break,
        }
    }
    rest.chars()
        .filter(|character| !character.is_whitespace())
        .map(|character| character.to_ascii_lowercase())
        .collect()
}

/// Without white space and `(fwd)` at the end.
pub(super) fn without_trailers(subject: &str) -> &str {
    let mut rest = subject.trim_end();
    while let Some((before, trailer)) = rest.len().checked_sub(5).and_then(|at| rest.split_at_checked(at)) {
        if !trailer.eq_ignore_ascii_case("(fwd)") {
            break;
        }
        rest = before.trim_end();
    }
    rest
}

/// Without marks, and without what stands in square brackets before or between them. Brackets are kept when nothing else is left.
pub(super) fn without_marks<'a>(subject: &'a str, mut without_mark: impl FnMut(&'a str) -> Option<&'a str>) -> &'a str {
    let mut rest = subject.trim_start();
    loop {
        let (mut last, mut behind) = (rest, rest);
        while let Some(next) = without_brackets(behind) {
            (last, behind) = (behind, next);
        }
        match without_mark(behind) {
            Some(next) => rest = next,
            None if behind.is_empty() => return last,
            None => return behind,
        }
    }
}

/// Without a text in square brackets at the start.
pub(super) fn without_brackets(subject: &str) -> Option<&str> {
    let inner = subject.strip_prefix('[')?;
    let end = inner.find(['[', ']'])?;
    inner[end..].strip_prefix(']').map(str::trim_start)
}

/// Without `Re:`, `AW :`, `Re[2]:` and the like.
fn without_mark(subject: &str) -> Option<&str> {
    let (colon, sign) = subject
        .char_indices()
        .take(MARK_CHARACTERS_MAX)
        .find(|(_, character)| matches!(character, ':' | '\u{ff1a}'))?;
    let before = subject[..colon].trim_end();
    let counted = before.strip_suffix(']').and_then(|before| before.split_once('['));
    let mark = counted.map_or(before, |(mark, _)| mark.trim_end()).to_lowercase();
    let behind = &subject[colon + sign.len_utf8()..];
    MARKS.contains(&mark.as_str()).then(|| behind.trim_start())
}

/// The subject within `[fwd: …]`.
pub(super) fn forwarded(subject: &str) -> Option<&str> {
    let (start, inner) = subject.split_at_checked(5)?;
    if start.eq_ignore_ascii_case("[fwd:") { inner.strip_suffix(']') } else { None }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn marks_of_replies_forwards_and_lists_are_taken_away() {
        let same = [
            "Lunch on  Friday",
            "Re: lunch on Friday",
            "RE : Re[2]: [team] Fwd: Lunch on Friday (fwd) (FWD)",
            "[list] [team] AW: WG: Lunch on\tFriday",
            "[Fwd: Re: Lunch on Friday]",
            "[fwd: [fwd: Lunch on Friday] (fwd)]",
            "回复：Lunch on Friday",
            " SV: Lunch on Friday ",
        ];
        for subject in same {
            assert_eq!(thread_subject(subject), "lunchonfriday", "{subject}");
        }
    }

    #[test]
    fn the_rest_is_kept() {
        for (subject, kept) in [
            ("", ""),
            ("Re:", ""),
            ("Re: [only] [brackets]", "[brackets]"),
            ("Question: Re: x", "question:re:x"),
            ("[open Re: x", "[openre:x"),
            ("Report: done", "report:done"),
            ("é(fwd", "é(fwd"),
            ("[fwd:é]", "é"),
        ] {
            assert_eq!(thread_subject(subject), kept, "{subject}");
        }
    }

    #[test]
    fn hostile_subjects_are_reduced_like_short_ones() {
        const COUNT: usize = 20_000;
        let reduced = [("[a]", 1), ("re:", 0), ("[fwd:]", 0), ("(fwd)", 0), ("[a]re:", 0)];
        for (piece, kept) in reduced.into_iter().chain([("[fwd:", COUNT), ("[", COUNT), ("：", COUNT)]) {
            assert!(thread_subject(&piece.repeat(COUNT)) == piece.repeat(kept), "{piece}");
        }
    }
}
