//! Plans names, passwords, quotas and aliases.

use super::Planner;
use crate::sources::User;
use mail_api::admin::Source;
use model::directory::links::{LinkKind, Standing};
use model::directory::quota::Scope;
use model::directory::registry::SettingKey;
use model::directory::row::AccountRow;
use model::directory::sync::{Linked, UserChange};
use model::directory::view;
use model::{ReadError, codec, hex};

pub(super) fn standing(user: &User) -> Standing {
    if user.disabled { Standing::Disabled } else { Standing::Active }
}

/// The password's stamp, hashed, since a source may derive its value from the password. A uid follows after a colon.
pub(super) fn stamp(source: &Source, user: &User) -> String {
    let password = password_stamp(source, user);
    user.uid.map_or_else(|| password.clone(), |uid| format!("{password}:{uid}"))
}

fn password_stamp(source: &Source, user: &User) -> String {
    hex::encode(&blake3::hash(&codec::encode(&(&source.name, &user.id, &user.password_stamp))).as_bytes()[..8])
}

/// The change that records a new password. It ends the sessions, so another uid alone is none: nodes may differ in
/// those, and earlier releases stored no uid. A missing uid is added only for a user without a hash.
pub fn new_stamp(source: &Source, user: &User, row: &AccountRow) -> Option<UserChange> {
    let (stored, password) = (row.credentials.external_stamp().unwrap_or_default(), password_stamp(source, user));
    let is_due = match user.password_stamp.is_empty() {
        true => stored.is_empty() || (stored == password && user.uid.is_some()),
        false => stored.split(':').next() != Some(password.as_str()),
    };
    (source.has_passwords() && is_due).then(|| UserChange::SetPasswordStamp(stamp(source, user)))
}

/// Whether a system user has the uid and the password hash that the account knows.
pub(super) fn is_same_person(source: &Source, user: &User, row: &AccountRow) -> bool {
    let stored = row.credentials.external_stamp().unwrap_or_default();
    stored == stamp(source, user) || (!user.password_stamp.is_empty() && stored == password_stamp(source, user))
}

impl Planner<'_> {
    pub(super) fn update_attributes(&mut self, user: &User) -> Result<(), ReadError> {
        let Some(Linked { account, row, link }) = self.linked(&user.id)? else { return Ok(()) };
        let mut changes = Vec::from_iter(new_stamp(&self.context.source, user, &row));
        // No later run would correct what an OpenID provider sets.
        let is_listed = self.context.kind == LinkKind::Password;
        if !user.name.is_empty() && user.name != row.name && (is_listed || row.name.is_empty()) {
            changes.push(UserChange::SetName(user.name.clone()));
        }
        if !is_listed {
            return self.change_each(&user.id, changes);
        }
        let is_unset = |setting: SettingKey| view::setting(&self.rows, &setting).map(|value| value.is_none());
        if user.quota_bytes != link.managed.quota_bytes
            || (user.quota_bytes.is_some() && is_unset(Scope::Account(account).setting())?)
        {
            changes.push(UserChange::SetQuota(user.quota_bytes));
        }
        self.change_each(&user.id, changes)
    }

    pub(super) fn add_aliases(&mut self, user: &User) -> Result<(), ReadError> {
        let Some(linked) = self.linked(&user.id)? else { return Ok(()) };
        for alias in user.aliases.iter().filter(|alias| **alias != linked.row.address) {
            let add = UserChange::AddAlias(alias.clone());
            if !view::alias(&self.rows, alias)?.is_some_and(|list| list.targets.contains(&linked.row.address)) {
                self.claim(user, alias, vec![add])?;
            } else if !linked.link.managed.aliases.contains(alias) && linked.owns_alias(&self.rows, alias)? {
                // A former address, which from now on ends when the source drops it.
                self.change_each(&user.id, [add])?;
            }
        }
        Ok(())
    }

    pub(super) fn remove_aliases(&mut self) -> Result<(), ReadError> {
        let (mut affected, mut with_aliases) = (0, 0);
        for user in self.users.by_id.values() {
            let Some(Linked { link, .. }) = self.linked(&user.id)? else { continue };
            with_aliases += usize::from(!link.managed.aliases.is_empty());
            let steps_before = self.plan.steps.len();
            let dropped = link.managed.aliases.into_iter().filter(|alias| !user.aliases.contains(alias));
            self.change_each(&user.id, dropped.map(UserChange::RemoveAlias))?;
            affected += usize::from(self.plan.steps.len() > steps_before);
        }
        self.check_vanished_aliases(affected, with_aliases);
        Ok(())
    }
}
