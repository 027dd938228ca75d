//! Flags and keywords as other servers and files have them.

use model::Flags;
use model::limits::{KEYWORD_BYTES_MAX, KEYWORDS_PER_FOLDER_MAX};
use node_server::admin::Labels;

/// System flags by their IMAP names.
const SYSTEM: [(&str, Flags); 5] = [
    ("\\Seen", Flags::SEEN),
    ("\\Answered", Flags::ANSWERED),
    ("\\Flagged", Flags::FLAGGED),
    ("\\Deleted", Flags::DELETED),
    ("\\Draft", Flags::DRAFT),
];

/// Adds a flag.
pub fn set(labels: &mut Labels, flag: Flags) {
    labels.flags |= (flag & Flags::SYSTEM).0 as u8;
}

/// Adds a flag or keyword by its IMAP name. What cannot be a keyword here is left out, as `\Recent` is.
pub fn add(labels: &mut Labels, name: &str) {
    if let Some((_, flag)) = SYSTEM.iter().find(|(known, _)| known.eq_ignore_ascii_case(name)) {
        return set(labels, *flag);
    }
    // RFC 9051 section 9: flag-keyword is an atom.
    let is_atom =
        !name.is_empty() && name.bytes().all(|byte| byte.is_ascii_graphic() && !b"(){%*\"\\]".contains(&byte));
    let is_known = labels.keywords.iter().any(|known| known.eq_ignore_ascii_case(name));
    if is_atom && !is_known && name.len() <= KEYWORD_BYTES_MAX && labels.keywords.len() < KEYWORDS_PER_FOLDER_MAX {
        labels.keywords.push(name.to_owned());
    }
}

/// Whether the next expunge removes the message.
pub fn is_deleted(labels: &Labels) -> bool {
    Flags(labels.flags.into()).contains(Flags::DELETED)
}

/// What `wanted` has and `there` lacks; `None` when that is nothing. Never `\Deleted`: mail that is here stays.
pub fn missing(wanted: &Labels, there: &Labels) -> Option<Labels> {
    let lacks = |name: &&String| !there.keywords.iter().any(|known| known.eq_ignore_ascii_case(name));
    let keywords: Vec<String> = wanted.keywords.iter().filter(lacks).cloned().collect();
    let flags = wanted.flags & !there.flags & !(Flags::DELETED.0 as u8);
    (flags != 0 || !keywords.is_empty()).then_some(Labels { flags, keywords })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_become_flags_or_keywords_that_imap_knows() {
        let mut labels = Labels::default();
        for name in ["\\seen", "\\Recent", "$Forwarded", "$forwarded", "two words", "", "ä", "Work"] {
            add(&mut labels, name);
        }
        assert_eq!(labels, Labels { flags: 1, keywords: vec!["$Forwarded".to_owned(), "Work".to_owned()] });
        let there = Labels { flags: 5, keywords: vec!["WORK".to_owned()] };
        assert_eq!(missing(&labels, &there), Some(Labels { flags: 0, keywords: vec!["$Forwarded".to_owned()] }));
        assert_eq!(missing(&there, &there), None);
    }

    #[test]
    fn mail_that_is_here_never_gains_deleted() {
        let gained = |flags| missing(&Labels { flags, ..Labels::default() }, &Labels::default()).map(|it| it.flags);
        assert_eq!([gained(8), gained(9)], [None, Some(1)]);
    }
}
