//! The reads of rows that a session makes, as data that can be sent to the node with the replica ([`super::reading`]).

mod account;
mod folder;

pub(super) use account::{
    AccountNews, Acls, Annotations, FolderNamed, Inheritance, Listing, Owners, RenameRefusal, Statuses, Usage, Which,
};
pub(super) use folder::{FolderChanges, IsDeleted, Keywords, SeenBy, Select, States, StoredStates, Vanished};

use super::reading::serve;
use mail_core::delegation::Kinds;
use mail_mailbox::Mailboxes;

pub(super) fn add_kinds(kinds: &mut Kinds, mailboxes: &Mailboxes) {
    serve::<AccountNews>(kinds, mailboxes);
    serve::<Acls>(kinds, mailboxes);
    serve::<Annotations>(kinds, mailboxes);
    serve::<FolderChanges>(kinds, mailboxes);
    serve::<FolderNamed>(kinds, mailboxes);
    serve::<Inheritance>(kinds, mailboxes);
    serve::<IsDeleted>(kinds, mailboxes);
    serve::<Keywords>(kinds, mailboxes);
    serve::<Listing>(kinds, mailboxes);
    serve::<Owners>(kinds, mailboxes);
    serve::<RenameRefusal>(kinds, mailboxes);
    serve::<SeenBy>(kinds, mailboxes);
    serve::<Select>(kinds, mailboxes);
    serve::<States>(kinds, mailboxes);
    serve::<Statuses>(kinds, mailboxes);
    serve::<StoredStates>(kinds, mailboxes);
    serve::<Usage>(kinds, mailboxes);
    serve::<Vanished>(kinds, mailboxes);
}
