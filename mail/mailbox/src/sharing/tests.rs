//! Every interleaving of the steps of a grant with those of a hint's removal or a revocation, on the real rules.

use super::StoredAcl;
use super::hints::{Removal, renewal};
use crate::sample::Sample;
use mail_core::delegation::Query as _;
use model::mailbox::journal::Kind;
use model::mailbox::object::ObjectChanges;
use model::mailbox::sharing::{Acl, Grant, Grantee, Rights, is_shared_with, owners};
use model::mailbox::{MailboxCommand, Rules, view};
use model::{AccountId, FolderId};
use protocols_base::store::StoreError;
use std::collections::BTreeSet;

const BOB: AccountId = AccountId(77);
const GUEST: Grantee = Grantee::Account(BOB);

fn store(sample: &mut Sample, account: AccountId, changes: Option<ObjectChanges>) {
    if let Some(changes) = changes {
        sample.apply(MailboxCommand::Objects { account, changes });
    }
}

fn renew(sample: &mut Sample) {
    let changes = ObjectChanges { kind: Kind::SHARED_BY, if_in_state: None, changes: renewal(sample.account) };
    store(sample, BOB, Some(changes));
}

fn setting(sample: &Sample, folder: FolderId, allowed: Rights) -> ObjectChanges {
    let stored = StoredAcl { account: sample.account, folder }.read(sample.rows()).unwrap();
    let edit = |acl: &mut Acl| acl.set(GUEST, Grant { allowed, denied: Rights::NONE });
    let (changes, is_grant) = stored.edited(&GUEST, edit).unwrap();
    assert_eq!(is_grant, allowed != Rights::NONE);
    changes
}

#[test]
fn a_guest_cannot_undo_the_revocation_of_its_right_to_administer() {
    for (left, refusal) in [(Rights::NONE, StoreError::NonExistent), (Rights::LOOKUP, StoreError::NotPermitted)] {
        let mut sample = Sample::by(Rules::Format5);
        let account = sample.account;
        let folder = view::folder_id(sample.rows(), account, "INBOX").unwrap().unwrap();
        let read = |sample: &Sample| StoredAcl { account, folder }.read(sample.rows()).unwrap();
        let change = |sample: &Sample, allowed: Rights| {
            let edit = |acl: &mut Acl| acl.set(GUEST, Grant { allowed, denied: Rights::NONE });
            Some(read(sample).edited(&GUEST, edit).unwrap().0)
        };
        let grant = change(&sample, Rights::LOOKUP | Rights::ADMINISTER);
        store(&mut sample, account, grant);
        assert_eq!(read(&sample).admit(BOB, &BTreeSet::new()), Ok(()));
        let (attempt, revocation) = (change(&sample, Rights::ALL), change(&sample, left));
        store(&mut sample, account, revocation);
        store(&mut sample, account, attempt);
        assert_eq!(read(&sample).acl().unwrap().rights_of(BOB, &BTreeSet::new()), left);
        assert_eq!(read(&sample).admit(BOB, &BTreeSet::new()), Err(refusal));
    }
}

#[test]
fn no_right_is_ever_without_its_hint() {
    let mut outcomes = Vec::new();
    // The set bits are the positions of the grant's three steps among all seven.
    for order in (0..1_u32 << 7).filter(|order| order.count_ones() == 3) {
        let mut sample = Sample::by(Rules::Format5);
        let owner = sample.account;
        sample.apply(MailboxCommand::CreateAccount { account: BOB, address: "bob@example.org".into() });
        let [granted, revoked] =
            ["INBOX", "Sent"].map(|name| view::folder_id(sample.rows(), owner, name).unwrap().unwrap());
        let is_shared = |sample: &Sample| is_shared_with(sample.rows(), owner, &GUEST, revoked).unwrap();
        let has_hint = |sample: &Sample| owners(sample.rows(), BOB, 1).unwrap() == [owner];
        renew(&mut sample);
        let (mut grant, mut removal, mut steps) = (None, None, [0, 0]);
        for position in 0..7 {
            let is_grant = order & (1 << position) != 0;
            match (is_grant, steps[usize::from(is_grant)]) {
                (true, 0) => grant = Some(setting(&sample, granted, Rights::LOOKUP)),
                (true, 1) => renew(&mut sample),
                (true, _) => store(&mut sample, owner, grant.take()),
                (false, 0) => removal = Removal { guest: BOB, owner }.read(sample.rows()).unwrap(),
                (false, 1) => {
                    let fence = setting(&sample, revoked, Rights::NONE);
                    store(&mut sample, owner, Some(fence));
                }
                (false, 2) => removal = removal.filter(|_| !is_shared(&sample)),
                (false, _) => store(&mut sample, BOB, removal.take()),
            }
            steps[usize::from(is_grant)] += 1;
            // After every step, because either side may crash there.
            assert!(has_hint(&sample) || !is_shared(&sample), "order {order:07b}, step {position}");
        }
        outcomes.push((is_shared(&sample), has_hint(&sample)));
    }
    assert!(outcomes.contains(&(true, true)) && outcomes.contains(&(false, false)));
}
