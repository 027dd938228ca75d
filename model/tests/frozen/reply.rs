//! Samples of replies. They are stored with the operation id and sent between nodes.

use super::{Encoded, samples};
use model::directory::access::AccessId;
use model::mailbox::email_set::EmailResult;
use model::mailbox::object::ObjectResult;
use model::mailbox::row::MessageState;
use model::reply::Delivered;
use model::{AccountId, Flags, FolderId, Imported, NodeId, OperationId, Refusal, Reply, UidSet};

pub(super) fn encode(encoded: &mut Encoded) {
    let (folder, uidvalidity, modseq) = (FolderId(2), 3, 4);
    let changed = vec![MessageState { uid: 5, modseq: 6, flags: Flags(1 << 40) }];
    encoded.add(samples!(Reply:
        1 Done,
        1 Refused(Refusal::Exists),
        1 Account(AccountId(7)),
        1 Folder { folder, uidvalidity },
        1 Delivered(vec![Delivered::Full]),
        1 Appended { folder, uidvalidity, uids: UidSet::range(5, 6) },
        1 Stored { changed, modified: UidSet::range(7, 8), keywords: vec!["k".into()], modseq },
        1 Copied { folder, uidvalidity, from: UidSet::range(5, 6), to: UidSet::range(7, 8), modseq },
        1 Expunged { uids: UidSet::range(5, 6), modseq },
        1 Reaped { more: true },
        1 Claimed(vec![OperationId([9; 16])]),
        2 Node(NodeId(2)),
        3 Imported(vec![Imported::Made(AccountId(7))]),
        5 Indexed { more: true },
        5 Objects { state: 3, results: vec![ObjectResult::Exists] },
        5 Emails { state: 3, results: vec![EmailResult::Exists] },
        6 Access(AccessId(9)),
        13 Counted { messages: 3 },
    ));
    encoded.add(samples!(Delivered: 1 In { folder, uid: 5 }, 1 NoAccount, 1 Full));
    encoded.add(samples!(Imported: 3 Made(AccountId(7)), 3 Refused(Refusal::Limit)));
    encoded.add(samples!(Refusal:
        1 WrongGroup, 1 NoAccount, 1 NoFolder, 1 Exists, 1 NotFound, 1 Invalid, 1 Cannot, 1 Limit, 1 UidsExhausted,
        2 Expired, 2 Used, 2 Stale, 2 Outdated, 4 NameTooLong, 4 Gone, 19 Capped, 19 FullNodes, 19 OtherRole,
    ));
    encoded.add(samples!(ObjectResult:
        5 Done, 5 NotFound, 5 Exists, 5 Stale, 5 Invalid, 5 TooLarge, 5 OverQuota, 5 RateLimited, 6 TooLate,
    ));
    encoded.add(samples!(EmailResult: 5 Done, 5 NotFound, 5 NoMailbox, 5 Nowhere, 5 Exists, 5 Keywords, 5 Full));
}
