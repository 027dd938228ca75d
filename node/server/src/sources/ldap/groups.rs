//! The groups of users, direct and nested, from the groups' members and from `memberOf`.

use super::connection::{Extent, Query};
use super::entry::{Dn, Entry};
use super::schema::{Schema, equals};
use super::session::Session;
use ldap3::ldap_escape;
use mail_logins::sources::Group;
use std::collections::{BTreeSet, HashMap, HashSet};
use std::io;

/// All groups, indexed for a listing.
#[derive(Default)]
pub struct Groups<'a> {
    by_dn: HashMap<Dn, &'a Entry>,
    by_member: HashMap<Dn, Vec<&'a Entry>>,
    by_member_uid: HashMap<&'a str, Vec<&'a Entry>>,
    /// By the DN as the server wrote it.
    named: HashMap<&'a str, Group>,
}

impl<'a> Groups<'a> {
    pub fn new(schema: &'a Schema, entries: &'a [Entry]) -> Groups<'a> {
        let mut groups = Groups::default();
        for group in entries {
            groups.by_dn.insert(Dn::new(&group.dn), group);
            groups.named.extend(named(schema, group).map(|named| (group.dn.as_str(), named)));
            for member in group.texts(&schema.member) {
                if member.contains('=') {
                    groups.by_member.entry(Dn::new(member)).or_default().push(group);
                } else {
                    groups.by_member_uid.entry(member).or_default().push(group);
                }
            }
        }
        groups
    }

    /// Sorted by name.
    pub fn of(&self, schema: &Schema, user: &Entry) -> Vec<Group> {
        let (mut pending, mut visited, mut names) = (vec![user], HashSet::new(), BTreeSet::new());
        while let Some(member) = pending.pop() {
            let by_uid = member.texts(&schema.uid).filter_map(|uid| self.by_member_uid.get(uid));
            let listing = by_uid.chain(self.by_member.get(&Dn::new(&member.dn))).flatten();
            let listed = member.texts(&schema.member_of).filter_map(|dn| self.by_dn.get(&Dn::new(dn)));
            for &group in listing.chain(listed) {
                if visited.insert(&group.dn) {
                    names.extend(self.named.get(group.dn.as_str()).cloned());
                    pending.push(group);
                }
            }
        }
        names.into_iter().collect()
    }
}

/// The entries for [`Groups::new`].
pub async fn search_all(session: &mut Session<'_>, schema: &Schema) -> io::Result<Vec<Entry>> {
    if schema.group_name.is_empty() {
        return Ok(Vec::new());
    }
    let attributes = [schema.group_name.as_slice(), &schema.member_of, &schema.member].concat();
    session.search(query(schema, &attributes)).await
}

/// As [`Groups::of`], without reading any group's members.
pub async fn search_of(session: &mut Session<'_>, schema: &Schema, user: Entry) -> io::Result<Vec<Group>> {
    let attributes = [schema.group_name.as_slice(), &schema.member_of].concat();
    let (query, group_base) = (query(schema, &attributes), Dn::new(&schema.group_base));
    let (mut members, mut visited, mut names) = (vec![user], HashSet::new(), BTreeSet::new());
    while !members.is_empty() && !schema.group_name.is_empty() {
        let (mut groups, mut terms, mut listed) = (Vec::new(), String::new(), Vec::new());
        for member in &members {
            listed.extend(member.texts(&schema.member_of));
            for value in member.texts(&schema.uid).chain([member.dn.as_str()]) {
                terms.extend(schema.member.iter().map(|attribute| equals(attribute, value)));
            }
        }
        if !terms.is_empty() {
            groups = session.search(Query { filter: &format!("(&{}(|{terms}))", query.filter), ..query }).await?;
            groups.retain(|group| visited.insert(Dn::new(&group.dn)));
        }
        for base in listed {
            let dn = Dn::new(base);
            if dn.is_within(&group_base) && visited.insert(dn) {
                groups.extend(session.search(Query { base, extent: Extent::Base, ..query }).await?);
            }
        }
        names.extend(groups.iter().filter_map(|group| named(schema, group)));
        members = if schema.has_nested_groups { groups } else { Vec::new() };
    }
    Ok(names.into_iter().collect())
}

/// Drops the groups whose names other groups have too. Only a listing shows whether their members differ.
pub async fn without_namesakes(
    session: &mut Session<'_>,
    schema: &Schema,
    mut groups: Vec<Group>,
) -> io::Result<Vec<Group>> {
    if groups.is_empty() {
        return Ok(groups);
    }
    let (query, mut terms) = (query(schema, &schema.group_name), String::new());
    for Group { name, .. } in &groups {
        // A space becomes a hyphen, so either may stand between the words.
        let words = Vec::from_iter(name.split([' ', '-']).filter(|word| !word.is_empty()).map(ldap_escape));
        for attribute in &schema.group_name {
            terms += &equals(attribute, name);
            if words.len() > 1 && schema.has_substring_filters {
                terms += &format!("({attribute}={})", words.join("*"));
            }
        }
    }
    let found = session.search(Query { filter: &format!("(&{}(|{terms}))", query.filter), ..query }).await?;
    let fold = |group: &Group| group.name.replace(' ', "-").to_ascii_lowercase();
    let mut by_name = HashMap::<String, HashSet<Dn>>::new();
    for group in found.iter().filter_map(|entry| named(schema, entry)) {
        by_name.entry(fold(&group)).or_default().insert(Dn::new(&group.id));
    }
    groups.retain(|group| by_name.get(&fold(group)).is_none_or(|entries| entries.len() == 1));
    Ok(groups)
}

fn query<'a>(schema: &'a Schema, attributes: &'a [String]) -> Query<'a> {
    Query { base: &schema.group_base, extent: Extent::All, filter: &schema.group_filter, attributes }
}

fn named(schema: &Schema, group: &Entry) -> Option<Group> {
    let name = group.texts(&schema.group_name).next()?;
    Some(Group { name: name.to_owned(), id: group.dn.as_str().into() })
}
