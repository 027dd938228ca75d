//! Roles of folders, and the cost of sharing many.

use crate::common::counting::Counting;
use crate::common::{ANN, Group, retaining};
use model::mailbox::MailboxCommand;
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
use model::mailbox::row::SpecialUse;
use model::mailbox::sharing::{Acl, Grant, Grantee, Rights, is_shared_with};
use model::{Feature, Flags, FolderId, Refusal, Reply, codec};

fn assign(name: &str, role: SpecialUse) -> MailboxCommand {
    MailboxCommand::ConfigureFolder { account: ANN, name: name.into(), special_use: Some(Some(role)), sort_order: None }
}

#[test]
fn a_role_moves_in_one_step_but_never_to_the_inbox() {
    let mut shard = Group::shard();
    assert_eq!(shard.mailbox(assign("inbox", SpecialUse::Junk)), Reply::Refused(Refusal::Cannot));
    assert_eq!(shard.mailbox(assign("Sent", SpecialUse::Junk)), Reply::Done);
    assert_eq!(["Sent", "Junk"].map(|name| shard.folder_row(name).special_use), [Some(SpecialUse::Junk), None]);
}

#[test]
fn a_folder_with_a_new_role_needs_format_18() {
    let create = MailboxCommand::CreateFolder { account: ANN, name: "a".into(), special_use: Some(SpecialUse::Memos) };
    assert_eq!(create.feature(), Some(Feature::Conformance));
}

#[test]
fn mail_from_before_the_drafts_role_is_retained_like_other_mail() {
    let causes = [SpecialUse::Drafts, SpecialUse::Memos].map(|role| {
        let mut shard = Group::shard();
        shard.append("Archive", 1, Flags::DELETED, &[]);
        shard.mailbox(assign("Archive", role));
        shard.append("Sent", 2, Flags::DRAFT, &[]);
        let (source, folder) = (shard.folder("Sent"), shard.folder("Archive"));
        let uids = model::UidSet::range(2, 2);
        shard.mailbox(MailboxCommand::Copy { account: ANN, source, destination: folder, uids, remove: true });
        shard.mailbox(MailboxCommand::DeleteFolder { account: ANN, name: "Sent".into() });
        shard.reap();
        shard.apply(retaining(MailboxCommand::Expunge { account: ANN, folder, uids: None }));
        shard.retained(ANN).remove(0).1.cause
    });
    assert_eq!(causes[0], causes[1]);
}

#[test]
fn a_grant_is_found_anywhere_and_cheaply_near_the_change_or_the_start() {
    for (granted, is_cheap) in [(1, true), (100, true), (101, true), (50, false), (200, false), (0, false)] {
        let mut shard = Group::shard();
        let change = |folder: u64| {
            let (mut acl, allowed) = (Acl::default(), if folder == granted { Rights::READ } else { Rights::NONE });
            acl.set(Grantee::Anyone, Grant { allowed, denied: Rights::NONE });
            ObjectChange { id: folder.to_be_bytes().into(), action: ObjectAction::Create(codec::encode(&acl).into()) }
        };
        let changes = ObjectChanges { kind: Kind::ACL, if_in_state: None, changes: (1..=200).map(change).collect() };
        shard.mailbox(MailboxCommand::Objects { account: ANN, changes });
        let rows = Counting::new(&shard.rows);
        assert_eq!(is_shared_with(&rows, ANN, &Grantee::Anyone, FolderId(100)).unwrap(), granted > 0);
        assert!(!is_cheap || rows.total() <= 4, "{granted}: {}", rows.total());
    }
}
