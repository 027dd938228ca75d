//! Finds the retained messages that a restore from a backup has put into their folder again. Undelete cannot find that
//! out later: a restored message looks like the undeleted twin of a retained one.

use model::mailbox::retained::{self, first_id_at};
use model::mailbox::view;
use model::{AccountId, BodyHash, FolderId, MessageId, Read, ReadError, Uid, UidSet};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

/// For each message of `folder` from the UID `first` on, one identical item that undelete would put there.
pub fn find(rows: &dyn Read, account: AccountId, folder: FolderId, first: Uid) -> Result<Vec<MessageId>, ReadError> {
    let folders = view::folders(rows, account)?;
    let Some(target) = folders.iter().find(|it| it.id == folder && it.row.uidnext > first) else {
        return Ok(Vec::new());
    };
    let live: BTreeSet<FolderId> = folders.iter().map(|it| it.id).collect();
    let mut deleted: BTreeMap<BodyHash, Vec<MessageId>> = BTreeMap::new();
    retained::visit(rows, account, first_id_at(0), &mut |id, item| {
        if let Some((message, origin)) = item.message().zip(item.origin.as_ref())
            && (origin.folder == folder || (origin.name == target.row.name && !live.contains(&origin.folder)))
        {
            deleted.entry(message.hash).or_default().push(id);
        }
        ControlFlow::Continue(())
    })?;
    let mut found = Vec::new();
    view::messages_of(rows, account, folder, &UidSet::range(first, Uid::MAX), &mut |_, message| {
        found.extend(deleted.get_mut(&message.hash).and_then(Vec::pop));
        Ok(())
    })?;
    Ok(found)
}

#[cfg(test)]
mod tests {
    use super::*;
    use mail_mailbox::mailbox::sample::Sample;
    use model::Reply;
    use model::mailbox::{MailboxCommand, Rules};

    #[test]
    fn a_restored_message_stands_for_one_deleted_copy_of_its_folder() {
        let mut sample = Sample::by(Rules::Retaining);
        let account = sample.account;
        let create = || MailboxCommand::CreateFolder { account, name: "News".into(), special_use: None };
        sample.apply(create());
        sample.append("News", &["twin", "twin", "other"]);
        sample.apply(MailboxCommand::DeleteFolder { account, name: "News".into() });
        while sample.apply(MailboxCommand::Reap { account }) == (Reply::Reaped { more: true }) {}
        sample.apply(create());
        let found = |sample: &Sample, name: &str, first: Uid| {
            let folder = view::folder_id(sample.rows(), account, name).unwrap().unwrap();
            find(sample.rows(), account, folder, first).unwrap().len()
        };
        sample.append("INBOX", &["other"]);
        sample.append("News", &["twin", "new"]);
        assert_eq!([found(&sample, "INBOX", 1), found(&sample, "News", 1), found(&sample, "News", 2)], [0, 1, 0]);
        sample.append("News", &["twin", "twin"]);
        assert_eq!(found(&sample, "News", 1), 2);
    }
}
