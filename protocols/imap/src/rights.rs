//! Rights (RFC 4314 section 2.1) as letters, and which flags they allow to change. Pure.

use super::types::{FlagNames, Flags, Rights, StoreMode};

const LETTERS: [(char, Rights); 11] = [
    ('l', Rights::LOOKUP),
    ('r', Rights::READ),
    ('s', Rights::SEEN),
    ('w', Rights::WRITE),
    ('i', Rights::INSERT),
    ('p', Rights::POST),
    ('k', Rights::CREATE),
    ('x', Rights::DELETE),
    ('t', Rights::DELETE_MESSAGES),
    ('e', Rights::EXPUNGE),
    ('a', Rights::ADMINISTER),
];

/// Rights of an earlier standard that became several (RFC 4314 section 2.1.1).
const OBSOLETE: [(char, Rights); 2] =
    [('c', Rights::CREATE.with(Rights::DELETE)), ('d', Rights::DELETE_MESSAGES.with(Rights::EXPUNGE))];

/// Reads letters; `None` when one is no right.
pub fn parse(text: &str) -> Option<Rights> {
    let right = |letter| LETTERS.iter().chain(&OBSOLETE).find(|(known, _)| *known == letter).map(|(_, rights)| *rights);
    text.chars().try_fold(Rights::NONE, |all, letter| Some(all | right(letter)?))
}

/// The letters of rights. RFC 4314 section 2.1.1: obsolete ones are named with any right that they became.
pub fn letters(rights: Rights) -> String {
    let standard = LETTERS.iter().filter(|(_, right)| rights.contains(*right));
    standard
        .chain(OBSOLETE.iter().filter(|(_, members)| rights.intersects(*members)))
        .map(|(letter, _)| *letter)
        .collect()
}

/// The right that it takes to change a system flag (RFC 4314 section 4).
pub fn right_for(flag: Flags) -> Rights {
    match flag {
        Flags::SEEN => Rights::SEEN,
        Flags::DELETED => Rights::DELETE_MESSAGES,
        _ => Rights::WRITE,
    }
}

/// The system flags that these rights allow to change.
pub fn changeable(rights: Rights) -> Flags {
    let each = [Flags::SEEN, Flags::DELETED, Flags::ANSWERED, Flags::FLAGGED, Flags::DRAFT];
    each.into_iter().filter(|flag| rights.contains(right_for(*flag))).fold(Flags::NONE, |all, flag| all | flag)
}

/// Those of the flags that may be set. Others are left off new messages without an error (RFC 4314 section 4).
pub fn permitted(flags: FlagNames, rights: Rights) -> FlagNames {
    let keywords = if rights.contains(Rights::WRITE) { flags.keywords } else { Vec::new() };
    FlagNames { system: flags.system & changeable(rights), keywords }
}

/// A STORE as these rights allow it, in one or two steps; none when it may change nothing. RFC 4314 section 4: it
/// should not fail when one of its flags may be changed. `keywords` are all of the mailbox.
pub fn store_steps(
    mode: StoreMode,
    flags: FlagNames,
    rights: Rights,
    keywords: &[String],
) -> Vec<(StoreMode, FlagNames)> {
    let flag_rights = Rights::SEEN | Rights::WRITE | Rights::DELETE_MESSAGES;
    if rights.contains(flag_rights) {
        return vec![(mode, flags)];
    }
    let is_empty = |flags: &FlagNames| flags.system.is_empty() && flags.keywords.is_empty();
    let wanted = permitted(flags, rights);
    let steps = match mode {
        StoreMode::Add | StoreMode::Remove => vec![(mode, wanted)],
        StoreMode::Replace => {
            let is_other = |keyword: &&String| !wanted.keywords.iter().any(|other| other.eq_ignore_ascii_case(keyword));
            let others = keywords.iter().filter(|keyword| !keyword.is_empty()).filter(is_other).cloned().collect();
            let others = permitted(FlagNames { system: Flags::SYSTEM & !wanted.system, keywords: others }, rights);
            vec![(StoreMode::Add, wanted), (StoreMode::Remove, others)]
        }
    };
    steps.into_iter().filter(|(_, flags)| !is_empty(flags)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn letters_and_back() {
        assert_eq!(letters(Rights::ALL), "lrswipkxteacd");
        assert_eq!(parse("lrswipcda"), Some(Rights::ALL));
        assert_eq!(letters(parse("lrt").unwrap()), "lrtd");
        assert_eq!(letters(parse("k").unwrap()), "kc");
        assert_eq!((parse(""), parse("lq"), parse("L")), (Some(Rights::NONE), None, None));
    }

    #[test]
    fn only_flags_with_their_right_are_stored() {
        let flags = |system, keywords: &[&str]| FlagNames {
            system,
            keywords: keywords.iter().map(|keyword| (*keyword).to_owned()).collect(),
        };
        let asked = || flags(Flags::SEEN | Flags::DRAFT, &["a"]);
        let steps = |mode, rights: &str| {
            store_steps(mode, asked(), parse(rights).unwrap(), &["A".to_owned(), "b".to_owned(), String::new()])
        };
        assert_eq!(steps(StoreMode::Replace, "swt"), [(StoreMode::Replace, asked())]);
        assert_eq!(steps(StoreMode::Add, "lr"), []);
        assert_eq!(steps(StoreMode::Add, "t"), []);
        assert_eq!(steps(StoreMode::Remove, "s"), [(StoreMode::Remove, flags(Flags::SEEN, &[]))]);
        let (add, remove) = (flags(Flags::DRAFT, &["a"]), flags(Flags::ANSWERED | Flags::FLAGGED, &["b"]));
        assert_eq!(steps(StoreMode::Replace, "w"), [(StoreMode::Add, add), (StoreMode::Remove, remove)]);
        assert_eq!(steps(StoreMode::Replace, "t"), [(StoreMode::Remove, flags(Flags::DELETED, &[]))]);
    }
}
