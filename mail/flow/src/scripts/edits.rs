//! Decides which objects of an account a change of its Sieve scripts creates, updates and destroys. Pure.

use super::stored::{self, StoredScript};
use bytes::Bytes;
use model::mailbox::journal::{self, Kind};
use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
use model::{AccountId, ModSeq, Read, ReadError};
use protocols_imap::limits::managesieve::SCRIPT_OBJECT_BYTES_MAX;
use protocols_imap::managesieve::ScriptError;
use protocols_jmap::limits::jmap::SIEVE_SCRIPTS_MAX;
use serde::{Deserialize, Serialize};

/// The scripts of an account in one state.
#[derive(Serialize, Deserialize)]
pub(super) struct Kept {
    state: ModSeq,
    /// With their ids.
    pub(super) scripts: Vec<(Vec<u8>, StoredScript)>,
}

/// A change.
pub(super) enum Edit {
    /// Replaces the text of a script, or creates the script.
    Put { name: String, text: String },
    /// Makes one script the active one, or none.
    Activate(Option<String>),
    /// Gives a script another name.
    Rename { from: String, to: String },
    /// Removes a script.
    Delete(String),
}

impl Kept {
    pub(super) fn read(from: &dyn Read, account: AccountId) -> Result<Kept, ReadError> {
        let state = journal::kind(from, account, Kind::SIEVE_SCRIPT)?.state;
        Ok(Kept { state, scripts: stored::scripts(from, account)? })
    }

    pub(super) fn find(&self, name: &str) -> Option<&(Vec<u8>, StoredScript)> {
        self.scripts.iter().find(|(_, script)| script.name == name)
    }

    fn known(&self, name: &str) -> Result<(&[u8], &StoredScript), ScriptError> {
        self.find(name).map(|(id, script)| (id.as_slice(), script)).ok_or(ScriptError::NonExistent)
    }

    /// Whether a script of this name can be stored.
    pub(super) fn has_place(&self, name: &str) -> Result<(), ScriptError> {
        if self.find(name).is_none() && self.scripts.len() >= SIEVE_SCRIPTS_MAX {
            return Err(ScriptError::TooMany);
        }
        Ok(())
    }

    /// The changes of objects; they hold for this state only. `new_id` is for a new script.
    pub(super) fn plan(&self, edit: &Edit, new_id: &[u8]) -> Result<ObjectChanges, ScriptError> {
        let changes = match edit {
            Edit::Put { name, text } => {
                self.has_place(name)?;
                let old = self.find(name);
                let is_active = old.is_some_and(|(_, old)| old.is_active);
                let value = checked(&StoredScript { name: name.clone(), is_active, text: text.clone() })?;
                vec![match old {
                    Some((id, _)) => update(id, value),
                    None => change(new_id, ObjectAction::Create(value)),
                }]
            }
            Edit::Activate(name) => {
                let chosen = name.as_deref().map(|name| self.known(name)).transpose()?.map(|(id, _)| id);
                let switched = self.scripts.iter().filter(|(id, script)| script.is_active != (chosen == Some(id)));
                let switch = |(id, script): &(Vec<u8>, StoredScript)| {
                    update(id, encoded(&StoredScript { is_active: !script.is_active, ..script.clone() }))
                };
                switched.map(switch).collect()
            }
            Edit::Rename { from, to } => {
                let (id, script) = self.known(from)?;
                // RFC 5804 section 2.11: a script is not renamed over another one, nor over itself.
                if self.find(to).is_some() {
                    return Err(ScriptError::AlreadyExists);
                }
                vec![update(id, checked(&StoredScript { name: to.clone(), ..script.clone() })?)]
            }
            Edit::Delete(name) => match self.known(name)? {
                (_, StoredScript { is_active: true, .. }) => return Err(ScriptError::Active),
                (id, _) => vec![change(id, ObjectAction::Destroy)],
            },
        };
        Ok(ObjectChanges { kind: Kind::SIEVE_SCRIPT, if_in_state: Some(self.state), changes })
    }
}

fn encoded(script: &StoredScript) -> Bytes {
    serde_json::to_vec(script).unwrap_or_default().into()
}

/// The value of a script with a new text or name.
fn checked(script: &StoredScript) -> Result<Bytes, ScriptError> {
    let value = encoded(script);
    if value.len() > SCRIPT_OBJECT_BYTES_MAX { Err(ScriptError::TooLarge) } else { Ok(value) }
}

fn change(id: &[u8], action: ObjectAction) -> ObjectChange {
    ObjectChange { id: id.to_vec(), action }
}

fn update(id: &[u8], value: Bytes) -> ObjectChange {
    change(id, ObjectAction::Update { value, unchanged_since: None })
}

#[cfg(test)]
mod tests {
    use super::*;
    use mail_mailbox::sample::Sample;
    use model::Reply;
    use model::mailbox::object::ObjectResult;
    use model::mailbox::{MailboxCommand, Rules};

    struct Account(Sample, u8);

    impl Account {
        fn kept(&self) -> Kept {
            Kept::read(self.0.rows(), self.0.account).unwrap()
        }

        fn edit(&mut self, edit: Edit) -> Result<(), ScriptError> {
            self.1 += 1;
            let changes = self.kept().plan(&edit, &[self.1])?;
            let reply = self.0.apply(MailboxCommand::LargeScripts { account: self.0.account, changes });
            let Reply::Objects { results, .. } = reply else { panic!("{reply:?}") };
            assert!(results.iter().all(|result| *result == ObjectResult::Done), "{results:?}");
            Ok(())
        }

        fn put(&mut self, name: &str, text: &str) -> Result<(), ScriptError> {
            self.edit(Edit::Put { name: name.into(), text: text.into() })
        }

        fn rename(&mut self, from: &str, to: &str) -> Result<(), ScriptError> {
            self.edit(Edit::Rename { from: from.into(), to: to.into() })
        }

        /// `name=text`, the active one with `*`.
        fn list(&self) -> String {
            let mut all: Vec<String> = self.kept().scripts.into_iter().map(|(_, script)| shown(&script)).collect();
            all.sort();
            all.join(" ")
        }
    }

    fn shown(script: &StoredScript) -> String {
        format!("{}={}{}", script.name, script.text, if script.is_active { "*" } else { "" })
    }

    fn account() -> Account {
        Account(Sample::by(Rules::Format5), 0)
    }

    #[test]
    fn one_script_at_most_is_active_and_it_stays_active_when_it_is_replaced_or_renamed() {
        let mut account = account();
        account.put("a", "1").unwrap();
        account.put("b", "2").unwrap();
        account.edit(Edit::Activate(Some("a".into()))).unwrap();
        assert_eq!(account.edit(Edit::Delete("a".into())), Err(ScriptError::Active));
        account.edit(Edit::Activate(Some("b".into()))).unwrap();
        assert_eq!(account.list(), "a=1 b=2*");
        account.put("b", "3").unwrap();
        assert_eq!(account.rename("b", "a"), Err(ScriptError::AlreadyExists));
        account.rename("b", "c").unwrap();
        account.edit(Edit::Delete("a".into())).unwrap();
        assert_eq!(account.list(), "c=3*");
        account.edit(Edit::Activate(None)).unwrap();
        assert_eq!(account.list(), "c=3");
        for edit in [Edit::Activate(Some("b".into())), Edit::Delete("b".into())] {
            assert_eq!(account.edit(edit), Err(ScriptError::NonExistent));
        }
    }

    #[test]
    fn scripts_are_bounded_and_the_largest_can_be_activated_and_deactivated() {
        let mut account = account();
        let others = encoded(&StoredScript { name: "a".into(), is_active: false, text: String::new() }).len();
        let largest = "x".repeat(SCRIPT_OBJECT_BYTES_MAX - others);
        assert_eq!(account.put("a", &format!("{largest}x")), Err(ScriptError::TooLarge));
        account.put("a", &largest).unwrap();
        account.edit(Edit::Activate(Some("a".into()))).unwrap();
        account.put("a", &format!("{largest}x")).unwrap();
        account.edit(Edit::Activate(None)).unwrap();
        for number in 1..SIEVE_SCRIPTS_MAX {
            account.put(&number.to_string(), "").unwrap();
        }
        assert_eq!(account.put("b", ""), Err(ScriptError::TooMany));
        account.put("a", "").unwrap();
    }
}
