//! A whole cluster that is restored to an earlier moment would let in everybody who has left since. The backup knows
//! the later directory too, so what that has ended is ended again before the node starts (I23).

use super::point::RestorePoint;
use crate::backup::error::{Result, unless_damaged};
use crate::backup::format::Repository;
use mail_logins::auth::api_tokens::TokenRow;
use mail_logins::auth::passwords::credential::is_renewed;
use model::directory::access::{self, AccessCommand, AccessKind, AccessRow, SecondFactor};
use model::directory::forward::{self, Forward};
use model::directory::row::{AccountRow, Credentials, key};
use model::directory::{DirectoryCommand, domain_of, groups, registry, roles, send_as, view};
use model::{AccountId, GroupId, Outcome, Read, ReadError, Reply, Txn, UnixMillis};

const AS_THEN: &str = "shares, filters, lists, forwardings to colleagues, passkeys and published links are as they \
    were at this moment; end again those that were ended later";
const ALL_AS_THEN: &str = "the later directory is damaged, so all access that was ended after this moment works \
    again; end it again before you let users in";

/// What ends one kind of access, and its name in a note.
type Revocation = (DirectoryCommand, String);

/// Ends in the `restored` directory what the newest one of the backup has ended. Returns notes for the operator.
pub fn end_again(repository: &Repository, restored: &mut dyn Txn, now: UnixMillis) -> Result<Vec<String>> {
    let Some(newest) = unless_damaged(RestorePoint::newest(repository)?.replay(GroupId::DIRECTORY))? else {
        return Ok(vec![ALL_AS_THEN.to_owned()]);
    };
    Ok([vec![AS_THEN.to_owned()], revoke(restored, &newest.rows, now)?].concat())
}

fn revoke(then: &mut dyn Txn, later: &dyn Read, now: UnixMillis) -> Result<Vec<String>, ReadError> {
    let mut notes = Vec::new();
    for (id, row) in view::accounts(then)? {
        let revocations = of_account(then, later, id, &row)?;
        let ended = apply(then, revocations, now)?;
        if !ended.is_empty() {
            notes.push(format!("{} returns without what was ended later: {}", row.address, ended.join(", ")));
        }
        // Removing it may have been an intruder's work.
        if view::account(later, id)?.is_some()
            && access::second_factor(then, id)?.is_some()
            && access::second_factor(later, id)?.is_none()
        {
            let address = &row.address;
            notes.push(format!("{address} has its removed second factor again; see: mailnode second-factor off"));
        }
    }

    let revocations = of_tokens(then, later)?;
    let ended = apply(then, revocations, now)?;
    if !ended.is_empty() {
        notes.push(format!("these API tokens stay revoked: {}", ended.join(", ")));
    }
    Ok(notes)
}

/// Returns the names of those that took effect.
fn apply(rows: &mut dyn Txn, revocations: Vec<Revocation>, now: UnixMillis) -> Result<Vec<String>, ReadError> {
    let mut names = Vec::new();
    for (command, name) in revocations {
        let reply = model::directory::apply(rows, now, &command, &mut Outcome::default())?;
        names.extend((!matches!(reply, Reply::Refused(_))).then_some(name));
    }
    Ok(names)
}

fn of_account(
    then: &dyn Read,
    later: &dyn Read,
    account: AccountId,
    row: &AccountRow,
) -> Result<Vec<Revocation>, ReadError> {
    let later_row = view::account(later, account)?;
    let address = row.address.clone();
    let mut all = Vec::from_iter(of_forwarding(then, later, account)?);

    if row.enabled && !later_row.as_ref().is_some_and(|later| later.enabled) {
        let disable = DirectoryCommand::SetEnabled { address: address.clone(), enabled: false };
        all.push((disable, format!("its login (to allow it: mailnode account enable {address})")));
    }
    // A removal may be the mistake that this restore undoes. The rest is of no use until the account is enabled.
    let Some(later_row) = later_row else { return Ok(all) };

    let (factor, later_factor) = (access::second_factor(then, account)?, access::second_factor(later, account)?);
    let is_replaced = factor.as_ref().zip(later_factor.as_ref()).is_some_and(|(old, new)| old.secret != new.secret);

    // The session that has replaced a second factor outlives that.
    let is_kept = |access: &AccessRow| !(is_replaced && access.kind == AccessKind::Session);
    let kept = Vec::from_iter(access::accesses(later, account)?.into_iter().filter(|it| is_kept(&it.1)).map(|it| it.0));
    for (id, access) in access::accesses(then, account)?.into_iter().filter(|(id, _)| !kept.contains(id)) {
        let kind = if access.kind == AccessKind::Session { "session" } else { "app password" };
        let remove = DirectoryCommand::Access { account, command: AccessCommand::Remove(id) };
        all.push((remove, format!("the {kind} {:?}", access.name)));
    }
    let link = then.get(&key::password_link(account))?;
    if link.is_some() && link != later.get(&key::password_link(account))? {
        all.push((DirectoryCommand::SetPasswordLink { account, link: None }, "its password link".to_owned()));
    }

    // An old password or second factor may have been stolen, and the later one may be the thief's. So after a change
    // neither counts.
    if is_replaced && !row.credentials.is_external() || has_new_password(&row.credentials, &later_row.credentials) {
        let name = format!("its password (to set one: mailnode account password-link {address})");
        all.push((
            DirectoryCommand::SetCredentials { address: address.clone(), credentials: Credentials::external("") },
            name,
        ));
    }

    let set_factor = |factor| DirectoryCommand::Access { account, command: AccessCommand::SetFactor(Some(factor)) };
    if is_replaced {
        let name = format!("its second factor (only after a new password, run: mailnode second-factor off {address})");
        all.push((set_factor(unknown_factor()), name));
    } else if let (None, Some(added)) = (factor, later_factor) {
        all.push((set_factor(added), "logging in by its password alone (its later second factor applies)".to_owned()));
    }

    all.extend(of_rights(then, later, account)?);
    Ok(all)
}

/// Nobody has its secret, so no password is enough, also none that a login source accepts.
fn unknown_factor() -> SecondFactor {
    SecondFactor { secret: mail_core::ids::random::<20>().to_vec(), last_step: 0, recovery: Vec::new() }
}

/// A login replaces an imported hash, and a login source takes the password away, without any change by its owner.
fn has_new_password(then: &Credentials, later: &Credentials) -> bool {
    then != later && !then.is_external() && !later.is_external() && !(then.is_foreign() && is_renewed(later))
}

fn of_rights(then: &dyn Read, later: &dyn Read, account: AccountId) -> Result<Vec<Revocation>, ReadError> {
    let mut all = Vec::new();

    // The later role may have more rights, and may be an intruder's work, so neither counts.
    let (role, later_role) = (roles::of(then, account)?, roles::of(later, account)?);
    if role.is_some() && role != later_role && later_role != Some(roles::Role::Admin) {
        all.push((DirectoryCommand::SetRole { account, role: None }, "its role".to_owned()));
    }

    for group in groups::groups_of(then, account)?.difference(&groups::groups_of(later, account)?) {
        let leave = DirectoryCommand::SetSetting { name: registry::groups_of(account).of(group), value: None };
        all.push((leave, format!("the group {group}")));
    }

    for sender in send_as::grants(then, account)?.difference(&send_as::grants(later, account)?) {
        let revoke = DirectoryCommand::SendAs { account, add: Vec::new(), remove: vec![sender.clone()] };
        all.push((revoke, format!("sending as {sender}")));
    }
    Ok(all)
}

/// Local targets stay: a rename changes them too.
fn of_forwarding(then: &dyn Read, later: &dyn Read, account: AccountId) -> Result<Option<Revocation>, ReadError> {
    let Some(Forward { targets, keeps_copy }) = forward::of(then, account)? else { return Ok(None) };
    let mut kept = forward::of(later, account)?.map(|later| later.targets).unwrap_or_default();
    for target in &targets {
        kept.extend(view::domain(then, domain_of(target))?.map(|_| target.clone()));
    }
    let (targets, ended): (Vec<String>, Vec<String>) = targets.into_iter().partition(|target| kept.contains(target));

    let forward = (!targets.is_empty()).then_some(Forward { targets, keeps_copy });
    let name = format!("the forwarding to {}", ended.join(" and "));
    Ok((!ended.is_empty()).then_some((DirectoryCommand::SetForward { account, forward }, name)))
}

fn of_tokens(then: &dyn Read, later: &dyn Read) -> Result<Vec<Revocation>, ReadError> {
    // The rest of a row changes when a domain is renamed.
    let hash = |row: &String| serde_json::from_str::<TokenRow>(row).ok().map(|token| token.hash);
    let kept = registry::API_TOKEN.all(later)?;
    let is_kept = |name: &String, row: &String| kept.get(name).is_some_and(|later| hash(later) == hash(row));
    let ended = registry::API_TOKEN.all(then)?.into_iter().filter(|(name, row)| !is_kept(name, row));
    let revoke =
        |name: String| (DirectoryCommand::SetSetting { name: registry::API_TOKEN.of(&name), value: None }, name);
    Ok(ended.map(|(name, _)| revoke(name)).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::directory::password_link::PasswordLink;
    use model::directory::recovery::FORMAT_COUNTER;
    use model::directory::registry::SettingKey;
    use model::memory::MemoryTxn;

    const ANN: AccountId = AccountId(1);
    const BOB: AccountId = AccountId(2);

    fn change(rows: &mut MemoryTxn, commands: impl IntoIterator<Item = DirectoryCommand>) {
        for command in commands {
            let reply = model::directory::apply(rows, 1, &command, &mut Outcome::default()).unwrap();
            assert!(!matches!(reply, Reply::Refused(_)), "{command:?}: {reply:?}");
        }
    }

    fn set(name: SettingKey, value: Option<&str>) -> DirectoryCommand {
        DirectoryCommand::SetSetting { name, value: value.map(|value| value.to_owned().into()) }
    }

    fn forward(targets: &[&str]) -> Option<Forward> {
        Some(Forward { targets: targets.iter().map(|target| target.to_string()).collect(), keeps_copy: true })
    }

    fn password(salt: u8) -> Credentials {
        let mut credentials = Credentials::foreign("$argon2id$".into());
        (credentials.scram.salt, credentials.scram.iterations) = (vec![salt], 4096);
        credentials
    }

    fn firm() -> MemoryTxn {
        let mut rows = MemoryTxn::default();
        rows.put(&key::counter(FORMAT_COUNTER), &u64::from(model::FORMAT).to_be_bytes());
        let add = |address: &str| {
            let credentials = password(1);
            DirectoryCommand::AddAccount { address: address.into(), shard: GroupId(1), credentials, admin: true }
        };
        change(&mut rows, [DirectoryCommand::AddDomain { name: "x.example".into() }]);
        change(&mut rows, [add("ann@x.example"), add("bob@x.example")]);
        change(
            &mut rows,
            [
                DirectoryCommand::SetForward { account: ANN, forward: forward(&["a@far.example", "b@far.example"]) },
                DirectoryCommand::SendAs { account: ANN, add: vec!["bob@x.example".into()], remove: Vec::new() },
                set(registry::groups_of(ANN).of("board"), Some("yes")),
                set(registry::API_TOKEN.of("backup"), Some("{}")),
            ],
        );
        rows
    }

    #[test]
    fn what_was_ended_later_is_ended_again_and_nothing_else() {
        let (mut then, mut later) = (firm(), firm());
        assert_eq!(revoke(&mut then, &later, 2).unwrap(), Vec::<String>::new());

        change(
            &mut later,
            [
                DirectoryCommand::SetCredentials { address: "ann@x.example".into(), credentials: password(2) },
                DirectoryCommand::SetRole { account: ANN, role: None },
                DirectoryCommand::SetForward { account: ANN, forward: forward(&["b@far.example", "new@far.example"]) },
                DirectoryCommand::SendAs { account: ANN, add: Vec::new(), remove: vec!["bob@x.example".into()] },
                set(registry::groups_of(ANN).of("board"), None),
                set(registry::API_TOKEN.of("backup"), None),
                DirectoryCommand::RemoveAccount { address: "bob@x.example".into() },
            ],
        );
        let link = Some(PasswordLink { hash: [1; 32], expires_at: 9 });
        change(&mut then, [DirectoryCommand::SetPasswordLink { account: ANN, link }]);
        assert_eq!(revoke(&mut then, &later, 2).unwrap().len(), 3);
        assert_eq!(then.get(&key::password_link(ANN)).unwrap(), None);

        let [ann, bob] = [ANN, BOB].map(|id| view::account(&then, id).unwrap().unwrap());
        assert!(ann.enabled && !ann.admin && ann.credentials.is_external());
        assert!(!bob.enabled && bob.admin);
        assert_eq!(forward::of(&then, ANN).unwrap(), forward(&["b@far.example"]));
        assert!(send_as::grants(&then, ANN).unwrap().is_empty() && groups::groups_of(&then, ANN).unwrap().is_empty());
        assert!(registry::API_TOKEN.all(&then).unwrap().is_empty());
    }

    #[test]
    fn an_added_second_factor_stays_and_of_a_replaced_one_neither_counts() {
        let (mut then, mut later) = (firm(), firm());
        let factor = |byte| Some(SecondFactor { secret: vec![byte; 20], last_step: 0, recovery: Vec::new() });
        let set = |account, byte| DirectoryCommand::Access { account, command: AccessCommand::SetFactor(factor(byte)) };
        change(&mut then, [set(BOB, 1)]);
        change(&mut later, [set(ANN, 2), set(BOB, 3)]);

        assert_eq!(revoke(&mut then, &later, 2).unwrap().len(), 2);
        let [added, replaced] = [ANN, BOB].map(|id| access::second_factor(&then, id).unwrap());
        assert_eq!(added, factor(2));
        assert!(![None, factor(1), factor(3)].contains(&replaced));
        let has_password = |id| !view::account(&then, id).unwrap().unwrap().credentials.is_external();
        assert_eq!([ANN, BOB].map(has_password), [true, false]);

        let notes = revoke(&mut then, &firm(), 2).unwrap();
        assert!(notes[0].starts_with("ann@x.example has its removed second factor again"), "{notes:?}");
    }

    #[test]
    fn a_rename_a_login_source_and_a_first_login_end_nothing_but_a_new_password_does() {
        let (mut then, mut later) = (firm(), firm());
        let to = |target| DirectoryCommand::SetForward { account: BOB, forward: forward(&[target]) };
        let set =
            |address: &str, credentials| DirectoryCommand::SetCredentials { address: address.into(), credentials };
        change(&mut then, [to("ann@x.example"), set("bob@x.example", Credentials::foreign("{MD5}".into()))]);
        change(&mut later, [to("anna@x.example"), set("ann@x.example", Credentials::external("stamp"))]);
        let renewed = Credentials { argon2: "$argon2id$aW1wb3J0ZWQ6".into(), ..password(1) };
        change(&mut later, [set("bob@x.example", renewed)]);
        assert_eq!(revoke(&mut then, &later, 2).unwrap(), Vec::<String>::new());

        change(&mut later, [set("bob@x.example", password(2))]);
        assert!(revoke(&mut then, &later, 2).unwrap()[0].contains("its password"));
    }
}
