//! The form of replies, what a viewer sees of them, and the risk of commands.

use super::*;
use crate::admin::{AddressChange, Note, Retained, Risk, TraceItem};
use serde_json::{Value, json};

#[test]
fn an_unknown_command_is_not_decoded() {
    assert!(serde_json::from_str::<AdminCommand>(r#"{"auth":"later"}"#).is_err());
}

#[test]
fn replies_keep_their_released_form() {
    fn check<C: Command<Reply: PartialEq + fmt::Debug>>(reply: C::Reply, sent: Value) {
        assert_eq!(json!(C::encode(&reply).unwrap()), sent);
        assert_eq!(C::decode(serde_json::from_value(sent).unwrap()), Some(reply));
    }
    check::<DomainAdd>((), json!("done"));
    check::<AccountAdd>(None, json!("done"));
    check::<AccountAdd>(Some("new".into()), json!({ "password": "new" }));
    check::<AccountLeft>(None, json!({ "left": null }));
    check::<CertificateOff>(None, json!({ "certificate": { "acme": null } }));
    let change = AddressChange { warnings: vec![Note::new("look", &[])], ..AddressChange::default() };
    check::<CatchAll>(change, json!({ "changed": { "replaced": [], "updated": [], "warnings": ["look"] } }));
    assert_eq!(DomainAdd::decode(AdminReply::Replayed), None);
    assert_eq!(NodeList::decode(ShardList::encode(&Vec::new()).unwrap()), None);
}

#[test]
fn a_note_is_hidden_by_its_subjects_and_not_by_its_words() {
    struct Tenant;
    impl Viewer for Tenant {
        fn owns(&self, name: &str) -> bool {
            name.ends_with("own.example")
        }

        fn is_others(&self, name: &str) -> bool {
            !self.owns(name)
        }

        fn confine_trace(&self, _: &str, _: &mut Vec<TraceItem>) {}
    }
    let own = Note::new("reworded", &["a@own.example"]);
    let foreign = Note::new("reworded", &["a@own.example", "b@other.example"]);
    let notes = vec![own.clone(), foreign, Note::for_admins("reworded")];
    let mut change = AddressChange { replaced: Vec::new(), updated: notes.clone(), warnings: notes };
    AliasRemove { address: "a@own.example".into() }.redact(&mut change, &Tenant);
    assert_eq!([change.updated, change.warnings], [[own.clone()], [own]]);
}

#[test]
fn a_retention_gives_up_history_unless_it_is_a_dry_run() {
    let prune = |dry_run| BackupPrune { keep_seconds: Some(360), dry_run };
    assert_eq!(prune(false).describe().risk, Risk::KeepsOnly(Retained::Backups, 360));
    assert_eq!(prune(true).describe().risk, Risk::Harmless);
    assert_eq!(UndeleteRetention { seconds: Some(0) }.describe().risk, Risk::KeepsOnly(Retained::DeletedMail, 0));
}
