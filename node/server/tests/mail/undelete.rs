//! Deleted and outvoted mail, events and contacts on a real store.

use crate::world::{ANN, Plan, World, until};
use cluster::SystemClock;
use mail_api::undelete::DeletedKind::{self, Contacts, Events, Mail};
use mail_api::undelete::Selection;
use mail_core::accounts::{Account, Proposer};
use mail_flow::undelete::DeletedMail;
use model::directory::quota::{Quota, Scope};
use model::directory::row::SettingValue;
use model::directory::{DirectoryCommand, registry};
use model::limits::RETAINED_PER_ENTRY_MAX;
use model::mailbox::dav::{self, Resource, ResourceAction, ResourceChange, Span, Stored, Transaction};
use model::mailbox::email::EmailId;
use model::mailbox::email_set::{EmailChange, EmailChanges};
use model::mailbox::journal::Kind;
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
use model::mailbox::{MailboxCommand, NewMessage, lookup, retained, row};
use model::salvage::Comparison;
use model::{BodyRef, Flags, GroupId};
use protocols_base::store::StoreError;
use protocols_dav::resource::{hash_of, uid_key};
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

struct Site {
    world: World,
    proposer: Proposer,
    ann: Account,
}

fn of(kind: DeletedKind) -> Selection {
    Selection { kind: Some(kind), ..Selection::default() }
}

impl Site {
    /// Its queue is stopped.
    async fn start() -> Site {
        let mut world = World::start(Plan::relay("127.0.0.1:9".parse().unwrap())).await;
        world.stop_queue().await;
        let proposer = Proposer { cluster: world.cluster.clone(), clock: Arc::new(SystemClock) };
        let ann = Account { id: world.accounts[0].0, shard: world.accounts[0].1, address: ANN.0.to_owned() };
        proposer.create_account(&ann).await.unwrap();
        Site { world, proposer, ann }
    }

    fn deleted(&self) -> DeletedMail {
        DeletedMail::of(self.proposer.clone(), &self.ann)
    }

    async fn propose(&self, command: MailboxCommand) {
        self.proposer.carry_out(&self.ann, self.proposer.operation(), command).await.unwrap();
    }

    fn event(&self, uid: &str) -> Option<Stored> {
        let rows = self.world.cluster.read_stale(self.ann.shard).unwrap();
        dav::resource(&rows, self.ann.id, Kind::EVENT, uid.as_bytes()).unwrap()
    }

    async fn change(&self, uid: &str, action: ResourceAction) {
        let unchanged_since = self.event(uid).map(|stored| stored.changed);
        let resources = vec![ResourceChange { kind: Kind::EVENT, id: uid.into(), unchanged_since, action }];
        let transaction = Box::new(Transaction { resources, ..Transaction::default() });
        self.propose(MailboxCommand::Dav { account: self.ann.id, transaction }).await;
    }

    /// Its title is its body too.
    async fn put(&self, calendar: &str, uid: &str, title: &'static str) {
        let event = Resource {
            collection: calendar.into(),
            name: uid.into(),
            uid: Some(uid_key(uid)),
            body: BodyRef { hash: hash_of(title.as_bytes()), size: title.len() as u64, inline: Some(title.into()) },
            span: Some(Span::ALL),
            title: title.into(),
            is_generated: false,
            details: Default::default(),
        };
        self.change(uid, ResourceAction::Put(event)).await;
    }

    async fn put_and_remove(&self, calendar: &str, uid: &str, title: &'static str) {
        self.put(calendar, uid, title).await;
        self.change(uid, ResourceAction::Remove { collection_name: String::new() }).await;
    }

    async fn object(&self, kind: Kind, id: &str, value: Option<&'static str>) {
        let action = value.map_or(ObjectAction::Destroy, |value| ObjectAction::Create(value.into()));
        let changes = ObjectChanges { kind, if_in_state: None, changes: vec![ObjectChange { id: id.into(), action }] };
        self.propose(MailboxCommand::Objects { account: self.ann.id, changes }).await;
    }

    /// The restored and the skipped items of all pages.
    async fn restore(&self, mut selection: Selection) -> (u64, u64) {
        let (mut count, mut skipped) = (0, 0);
        loop {
            let page = self.deleted().restore(&selection, &self.ann).await.unwrap();
            (count, skipped) = (count + page.count + page.resources, skipped + page.skipped);
            selection.cursor = page.next;
            if selection.cursor.is_none() {
                return (count, skipped);
            }
        }
    }

    /// `collection/title` of the first page.
    async fn listed(&self, selection: Selection) -> Vec<String> {
        let page = self.deleted().list(&selection).await.unwrap();
        page.messages.iter().map(|item| format!("{}/{}", item.folder, item.subject)).collect()
    }

    async fn set_retention(&self, seconds: u64) {
        let (name, value) = (registry::UNDELETE_RETENTION, Some(SettingValue(seconds.to_string())));
        self.world.change_directory(DirectoryCommand::SetSetting { name, value }).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn each_kind_is_listed_and_restored_alone_and_a_purge_erases_all() {
    let site = Site::start().await;
    site.put_and_remove("calendar", "a", "Lunch").await;
    site.object(Kind::ADDRESS_BOOK, "b", Some(r#"{"name":"Club"}"#)).await;
    site.object(Kind::CONTACT_CARD, "1", Some(r#"{"name":{"full":"Zoe"},"addressBookIds":{"b":true}}"#)).await;
    site.object(Kind::CONTACT_CARD, "1", None).await;
    site.object(Kind::ADDRESS_BOOK, "b", None).await;

    assert!(site.listed(Selection::default()).await.is_empty());
    assert_eq!(site.deleted().list_latest(&Selection::default()).await.unwrap().count, 0);
    assert_eq!(site.restore(Selection::default()).await, (0, 0));
    assert_eq!(site.deleted().purge(&of(Mail)).await.unwrap().resources, 0);
    assert_eq!(site.listed(of(Events)).await, ["Calendar/Lunch"]);
    assert_eq!(site.listed(of(Contacts)).await, ["Club/Zoe"]);
    assert_eq!(site.deleted().list_latest(&of(Contacts)).await.unwrap().count, 1);

    for (book, restored) in [("Contacts", 0), ("Club", 1), ("Club", 0)] {
        assert_eq!(site.restore(Selection { folder: Some(book.into()), ..of(Contacts) }).await, (restored, 0));
    }
    let erased = site.deleted().purge(&Selection::default()).await.unwrap();
    assert_eq!((erased.count, erased.resources, site.deleted().is_empty().await.unwrap()), (0, 1, true));
    site.world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_latest_version_returns_and_only_an_id_replaces_the_present_one() {
    let site = Site::start().await;
    site.put_and_remove("calendar", "a", "old").await;
    for number in 0..RETAINED_PER_ENTRY_MAX {
        site.put_and_remove("calendar", &number.to_string(), "other").await;
    }
    site.put_and_remove("calendar", "a", "new").await;
    assert_eq!(site.restore(of(Events)).await, (RETAINED_PER_ENTRY_MAX as u64 + 1, 1));
    assert_eq!(site.event("a").unwrap().resource.title, "new");

    let ids = Some(vec![site.deleted().list(&of(Events)).await.unwrap().messages[0].id.clone()]);
    assert_eq!(site.restore(Selection { ids, ..Selection::default() }).await, (1, 0));
    assert_eq!(site.event("a").unwrap().resource.title, "old");
    assert_eq!(site.listed(of(Events)).await, ["Calendar/new"]);
    assert_eq!(site.world.queued(), 0);
    site.world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restored_event_must_fit_the_quota() {
    let site = Site::start().await;
    site.put_and_remove("calendar", "a", "Lunch").await;
    let value = Some(SettingValue(Quota { bytes: Some(4), messages: None }.to_string()));
    site.world.change_directory(DirectoryCommand::SetSetting { name: Scope::Default.setting(), value }).await;
    assert!(matches!(site.deleted().restore(&of(Events), &site.ann).await, Err(StoreError::OverQuota)));
    site.world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_outvoted_edit_is_named_in_the_audit_log_or_stays_set_aside() {
    for is_undelete_on in [true, false] {
        let (winner, loser) = (Site::start().await, Site::start().await);
        winner.set_retention(if is_undelete_on { 3600 } else { 0 }).await;
        winner.put("calendar", "a", "won").await;
        loser.put("calendar", "a", "lost").await;
        loser.put("calendar", "b", "new").await;
        winner.object(Kind::CONTACT_CARD, "1", Some(r#"{"name":{"full":"Won"}}"#)).await;
        loser.object(Kind::CONTACT_CARD, "1", Some(r#"{"name":{"full":"Lost"}}"#)).await;
        let (group, cluster) = (winner.ann.shard, &winner.world.cluster);
        {
            let [won, lost] = [&winner, &loser].map(|site| site.world.cluster.read_stale(group).unwrap());
            let comparison = Comparison { group, loser: &lost, winner: &won, fork: Some(0) };
            assert_eq!(cluster.store().set_aside_from(loser.world.cluster.store(), &comparison).unwrap(), 3);
        }
        let stop = CancellationToken::new();
        let runner = mail_core::runner::on_node(cluster, stop.clone());
        mail_flow::jobs::start(&runner, &winner.proposer, Default::default(), Default::default());
        let left = || cluster.store().salvage_records().map(|all| all.iter().filter(|it| it.is_message).count()).ok();
        let is_done = || winner.event("b").is_some() && left() == Some(if is_undelete_on { 0 } else { 2 });
        until("the salvage has ended", is_done).await;
        assert_eq!(winner.event("a").unwrap().resource.title, "won");

        if is_undelete_on {
            let id = retained::oldest_ids(&cluster.read_stale(group).unwrap(), 1).unwrap()[0].to_hex();
            let log = model::audit::list(&cluster.read_stale(GroupId::DIRECTORY).unwrap(), None, 10).unwrap();
            let command = format!("mailnode undelete {} --kind events --id {id}", ANN.0);
            assert!(log.iter().any(|row| row.record.action.ends_with(&command)));
            assert_eq!(winner.restore(Selection { ids: Some(vec![id]), ..of(Events) }).await, (1, 0));
            assert_eq!(winner.event("a").unwrap().resource.title, "lost");
        }
        stop.cancel();
        winner.world.stop().await;
        loser.world.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn undeleted_mail_loses_muted_and_keeps_other_keywords() {
    const TEXT: &str = "Subject: Re: Lunch\r\nMessage-ID: <2@x>\r\n\r\n";
    let site = Site::start().await;
    let (account, rows) = (site.ann.id, || site.world.cluster.read_stale(site.ann.shard).unwrap());
    let folder = row::folder_id(&rows(), account, "INBOX").unwrap().unwrap();
    let body = BodyRef { hash: hash_of(TEXT.as_bytes()), size: TEXT.len() as u64, inline: Some(TEXT.into()) };
    let (id, keywords) = (EmailId::of(&body.hash), vec!["$Muted".to_owned(), "work".to_owned()]);
    let message = NewMessage { body, flags: Flags::NONE, keywords, internal_date: None, internal_zone: 0 };
    site.propose(MailboxCommand::Append { account, folder, messages: vec![message] }).await;
    let changes = EmailChanges { if_in_state: None, changes: vec![EmailChange::Destroy(id)] };
    site.propose(MailboxCommand::Emails { account, changes }).await;

    assert_eq!(site.restore(Selection::default()).await, (1, 0));
    let uid = lookup::email(&rows(), account, id).unwrap().unwrap().locations[0].uid;
    let flags = row::state(&rows(), account, folder, uid).unwrap().unwrap().flags;
    let table = row::folder(&rows(), account, folder).unwrap().unwrap().keywords;
    let kept = table.iter().enumerate().filter(|(bit, _)| flags.has_keyword(*bit)).map(|(_, name)| name.as_str());
    assert_eq!(Vec::from_iter(kept), ["work"]);
    site.world.stop().await;
}
