//! Several logins for one mailbox. They become one account, or a person's mail would be split over two.
//!
//! Virtualmin gives each person two Unix users with one uid and home, `ann@example.org` and `ann-example.org`.
//! docker-mailserver lists each alias as a login with its target's password and home, so that quotas apply to it.

use super::accounts::Candidate;
use super::{Planner, mailboxes};
use std::collections::HashMap;

/// Takes the twins out, and gives each a line.
pub(super) fn merge(planner: &mut Planner<'_>, candidates: &mut Vec<Candidate>) {
    let mut by_system_user = HashMap::<_, Vec<usize>>::new();
    for (index, Candidate { user, .. }) in candidates.iter().enumerate() {
        by_system_user.entry((user.uid, &user.system_home)).or_default().push(index);
    }
    let by_address: HashMap<&str, usize> =
        candidates.iter().enumerate().map(|(index, it)| (it.user.address.as_str(), index)).rev().collect();

    let main_of = |index: usize| {
        let user = &candidates[index].user;
        let real = candidates[index].real_name.as_ref().filter(|name| name.contains('@') || user.is_system);
        let main = real.and_then(|name| by_address.get(planner.domains.address(name).as_str())).copied();
        if main.is_some_and(|main| main != index) {
            return main;
        }
        if user.is_system {
            let twins = by_system_user.get(&(user.uid, &user.system_home))?.iter().copied();
            return twins
                .min_by_key(|other| !candidates[*other].user.login.contains('@'))
                .filter(|main| *main != index);
        }
        let targets = planner.old.virtuals.get(&user.address)?;
        let targets = Vec::from_iter(targets.iter().map(|target| planner.domains.target(target)));
        let mut mains = targets.iter().filter_map(|target| by_address.get(target.as_str()).copied());
        let is_alias =
            user.home.is_some() && !targets.contains(&user.address) && !mailboxes::has_own_mail(planner.host, user);
        mains.find(|main| is_alias && candidates[*main].user.home == user.home)
    };
    let mains = Vec::from_iter((0..candidates.len()).map(main_of));

    for (index, main) in mains.iter().enumerate().filter_map(|(index, main)| Some((index, (*main)?))) {
        let (login, address) = (candidates[index].user.login.clone(), candidates[index].user.address.clone());
        let account = candidates[main].user.address.clone();
        let text =
            format!("{login} is another name of {account}, and no login any more; its user logs in as {account}");
        planner.not_carried(&candidates[index].place, text);
        let is_delivered = planner.old.virtuals.get(&address).is_none_or(|targets| targets.contains(&address));
        if is_delivered && address != account {
            planner.domains.twins.insert(address, account);
        }
        candidates[main].user.other_logins.push(login);
    }
    let mut mains = mains.into_iter();
    candidates.retain(|_| mains.next().flatten().is_none());
}
