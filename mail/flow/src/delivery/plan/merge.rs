//! Merges the equal copies that several envelope recipients of a message would leave in one account (I21). Pure.

use super::entries::Filed;
use super::top::around_delivery_fields;
use crate::recipients::LocalTarget;
use crate::scripts::Copy;
use model::mailbox::name::INBOX;
use protocols_sieve::Piece;
use std::collections::hash_map::Entry;
use std::collections::{HashMap, HashSet};

/// The copies for one envelope recipient.
pub struct Wanted<'a> {
    pub target: &'a LocalTarget,
    /// The recipient, folded, if only a catch-all takes it. Its copies stay apart: programs such as fetchmail sort them
    /// by Delivered-To.
    pub caught: Option<String>,
    /// Of the body that its scripts have seen.
    pub body_bytes: u64,
    pub copies: &'a [Copy],
}

/// Each copy with the recipient that it names, whatever the order of `wanted`. It has the flags of all that are equal.
pub fn merge(mut wanted: Vec<Wanted<'_>>) -> Vec<(&LocalTarget, Copy)> {
    wanted.sort_by_cached_key(|Wanted { target, .. }| {
        // A mask comes first, so that its mail is not answered from the real address.
        let has_detail = target.recipient.sub_address().1.is_some();
        (target.mask.is_none(), target.other_recipient().is_some(), has_detail, target.recipient.clone())
    });
    let (mut merged, mut places) = (Vec::new(), HashMap::new());
    for Wanted { target, caught, body_bytes, copies } in wanted {
        for copy in copies {
            let folder = if copy.is_missing || copy.folder.eq_ignore_ascii_case(INBOX) { INBOX } else { &copy.folder };
            match places.entry((folder, caught.clone(), edits(copy, body_bytes))) {
                Entry::Vacant(place) => {
                    place.insert(merged.len());
                    merged.push((target, copy.clone()));
                }
                Entry::Occupied(place) => {
                    let (_, kept) = &mut merged[*place.get()];
                    kept.flags |= copy.flags;
                    for keyword in &copy.keywords {
                        if !kept.keywords.iter().any(|known| known.eq_ignore_ascii_case(keyword)) {
                            kept.keywords.push(keyword.clone());
                        }
                    }
                }
            }
        }
    }
    merged
}

/// A digest of the message as a script has changed it. The fields that name the recipient do not count, so ranges are
/// measured from the end.
fn edits(copy: &Copy, body_bytes: u64) -> Option<blake3::Hash> {
    let edited = copy.edited.as_ref()?;
    let (above, _, below) = around_delivery_fields(&edited.header);
    let mut hash = blake3::Hasher::new();
    hash.update(above).update(below);
    for piece in &edited.body {
        match piece {
            Piece::Original(range) => {
                let [start, end] = [range.start, range.end].map(|at| body_bytes.saturating_sub(at).to_be_bytes());
                hash.update(&start).update(&end)
            }
            Piece::New(octets) => hash.update(octets),
        };
    }
    Some(hash.finalize())
}

/// Drops each copy whose body and folder an earlier one has. Apply drops such repeats only within an entry.
pub fn drop_repeats(copies: &mut Vec<Filed>) {
    let mut seen = HashSet::new();
    copies.retain(|(body, copy)| {
        seen.insert((body.hash, if copy.is_missing { INBOX.to_owned() } else { copy.folder.clone() }))
    });
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::{AccountId, Flags};
    use protocols_base::address::Address;
    use protocols_sieve::Edited;
    use std::sync::Arc;

    fn target(name: &str, folder: Option<&str>) -> LocalTarget {
        let recipient = Address::parse(&format!("{name}@example.org")).unwrap();
        LocalTarget::new(AccountId(1), "ann@example.org".into(), recipient, folder.map(str::to_owned))
    }

    #[test]
    fn the_order_of_recipients_does_not_matter() {
        let missing = LocalTarget { is_folder_missing: true, ..target("ann+x", Some("x")) };
        let targets =
            [target("all", None), missing, target("ann", None), target("ann+A", Some("A")), target("joe", None)];
        let mut copies = targets.each_ref().map(|target| [Copy::as_addressed(target)]);
        copies[0][0].flags = Flags::SEEN;
        for first in 0..targets.len() {
            let wanted = (0..5).map(|place| (place + first) % 5).map(|place| {
                let caught = (place == 4).then(|| "joe".to_owned());
                Wanted { target: &targets[place], caught, body_bytes: 0, copies: &copies[place] }
            });
            let merged = merge(wanted.collect());
            let found = merged.iter().map(|(to, copy)| (to.recipient.local_part(), copy.folder.as_str(), copy.flags));
            let expected = [("ann", INBOX, Flags::SEEN), ("joe", INBOX, Flags::NONE), ("ann+A", "A", Flags::NONE)];
            assert_eq!(Vec::from_iter(found), expected);
        }
    }

    #[test]
    fn the_merged_copy_names_the_mask() {
        let masked = LocalTarget { mask: Some(mail_core::masks::Masked::Possible), ..target("z2b3c4d5e6f7", None) };
        let targets = [target("ann", None), target("all", None), masked];
        let copies = [Copy::as_addressed(&targets[0])];
        let wanted = targets.iter().map(|target| Wanted { target, caught: None, body_bytes: 0, copies: &copies });
        let merged = merge(wanted.collect());
        assert_eq!(Vec::from_iter(merged.iter().map(|(to, _)| to.recipient.local_part())), ["z2b3c4d5e6f7"]);
    }

    #[test]
    fn the_same_edit_of_two_recipients_copies_is_equal() {
        let digest = |added: &str, to: &str| {
            let header = format!("X-A: {added}\r\nReturn-Path: <>\r\nDelivered-To: {to}\r\nSubject: s\r\n\r\n");
            let start = (header.len() - added.len()) as u64;
            let edited = Edited { header: header.into_bytes(), body: vec![Piece::Original(start..start + 9)] };
            edits(&Copy { edited: Some(Arc::new(edited)), ..Copy::as_addressed(&target("ann", None)) }, start + 9)
        };
        assert_eq!(digest("1", "ann@example.org"), digest("1", "everybody@example.org"));
        assert_ne!(digest("1", "ann@example.org"), digest("2", "ann@example.org"));
    }
}
