//! The user renames Proj to Clients here, while the old server still fills Proj and even gains Proj/New. A rerun finds
//! the folder by its id, and puts the new one below it.

use super::names::expiring;
use model::mailbox::name::{INBOX, SEPARATOR, check_new, is_within};
use node_server::admin::FolderItem;
use std::collections::{BTreeMap, HashMap, HashSet};

/// What earlier runs have filled.
#[derive(Default)]
pub struct Earlier {
    /// By the planned name of each folder of this run: the id of the one that the last run has filled for it.
    pub ids: BTreeMap<String, Option<u64>>,
    /// The folder that takes all others, by a wish or by the source.
    pub below: Option<String>,
}

/// What has become of those folders.
pub struct Renames<'a> {
    planned: &'a BTreeMap<String, Option<u64>>,
    existing: HashSet<&'a str>,
    /// The present name by the planned one, also where they are equal.
    found: BTreeMap<&'a str, &'a str>,
}

impl Earlier {
    /// The inbox has none: renaming it moves only its mail (RFC 9051 section 6.3.6).
    pub fn id(&self, planned: &str) -> Option<u64> {
        self.ids.get(planned).copied().flatten().filter(|_| planned != INBOX)
    }

    /// Finds the folders among those `here`. One in the trash counts as gone, as that is how mail programs delete. So
    /// does one that has left [`Self::below`]: the operator has named that place, perhaps for other mail.
    pub fn follow<'a>(&'a self, here: &'a [FolderItem]) -> Renames<'a> {
        let names: HashMap<u64, &str> = here.iter().map(|folder| (folder.id, folder.name.as_str())).collect();
        let expiring = Vec::from_iter(expiring(here));
        let find = |planned: &'a String| {
            let name = *names.get(&self.id(planned)?)?;
            let is_discarded = expiring.iter().any(|it| is_within(name, &it.name) && !is_within(planned, &it.name));
            let is_in_place = self.below.as_ref().is_none_or(|below| is_within(name, below));
            (is_in_place && !is_discarded).then_some((planned.as_str(), name))
        };
        let mut found: BTreeMap<&str, &str> = self.ids.keys().filter_map(find).collect();

        // A folder of the source keeps its own name from another, unless it has gone elsewhere itself.
        let is_taken = |name: &str, found: &BTreeMap<&str, &str>| {
            self.ids.contains_key(name) && found.get(name).is_none_or(|there| *there == name)
        };
        while let Some((&planned, _)) = found.iter().find(|(planned, name)| planned != name && is_taken(name, &found)) {
            found.remove(planned);
        }
        Renames { planned: &self.ids, existing: names.into_values().collect(), found }
    }
}

impl Renames<'_> {
    /// Whether the folder that the last run has filled takes the mail again.
    pub fn has_found(&self, planned: &str) -> bool {
        self.found.contains_key(planned)
    }

    /// The name here, of a folder that exists or is to be created.
    pub fn name(&self, planned: &str) -> String {
        let ends = planned.rmatch_indices(SEPARATOR).map(|(end, _)| end);
        let mut places = std::iter::once(planned.len()).chain(ends).map(|end| planned.split_at(end));
        let name = places.find_map(|(upper, rest)| Some(format!("{}{rest}", self.locate(upper)?)));

        let is_taken = |name: &String| self.planned.contains_key(name) || self.found.values().any(|it| it == name);
        let is_usable = |name: &String| self.has_found(planned) || !is_taken(name) && check_new(name).is_ok();
        name.filter(is_usable).unwrap_or_else(|| planned.to_owned())
    }

    /// Where a folder is now. A parent that the source does not list has no recorded id, and neither has one without mail
    /// that was renamed there. Its children show the place, unless they have left another folder of the source.
    fn locate<'b>(&'b self, planned: &'b str) -> Option<&'b str> {
        let by_children = || {
            let mut children = self.found.iter().filter(|(child, _)| is_within(child, planned));
            let parent = children.find_map(|(child, name)| name.strip_suffix(child.get(planned.len()..)?));
            parent.filter(|parent| {
                let has_other = |(other, name): (&&str, &&str)| is_within(name, parent) && !is_within(other, planned);
                !self.planned.keys().any(|other| is_within(other, parent)) && !self.found.iter().any(has_other)
            })
        };
        match self.found.get(planned) {
            Some(name) => Some(*name),
            None if self.existing.contains(planned) => Some(planned),
            None if self.planned.get(planned).is_some_and(Option::is_some) => None,
            None => by_children(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use node_server::admin::FolderUse;

    /// Each word of `planned` is a name, with `=` and the number of a word of `here` if that folder was filled for it.
    fn names(planned: &str, here: &str, below: Option<&str>) -> String {
        let item = |(id, name): (u64, &str)| FolderItem {
            id,
            name: name.to_owned(),
            special_use: (name == "Trash").then_some(FolderUse::Trash),
            subscribed: true,
            uidvalidity: 1,
            uidnext: 1,
            messages: 0,
            bytes: 0,
        };
        let here = Vec::from_iter((1..).zip(here.split(' ')).map(item));
        let planned = Vec::from_iter(planned.split(' ').map(|word| word.split_once('=').unwrap_or((word, ""))));
        let ids = planned.iter().map(|(name, id)| ((*name).to_owned(), id.parse().ok())).collect();

        let earlier = Earlier { ids, below: below.map(str::to_owned) };
        let renames = earlier.follow(&here);
        Vec::from_iter(planned.iter().map(|(name, _)| renames.name(name))).join(" ")
    }

    #[test]
    fn a_renamed_folder_is_followed_but_not_into_the_trash_or_out_of_the_wished_place() {
        assert_eq!(names("Work=1 Trash/Old=3", "Job Trash Trash/Older", None), "Job Trash/Older");
        assert_eq!(names("Work=2 INBOX=3", "Trash Trash/Work Job", None), "Work INBOX");
        assert_eq!(names("Old/A=1 Old/B=2", "Old/Job 2019/B Old", Some("Old")), "Old/Job Old/B");
    }

    #[test]
    fn two_folders_of_the_source_are_not_merged() {
        assert_eq!(names("A=1 B=2", "B A", None), "B A");
        assert_eq!(names("A=1 B=1", "B", None), "A B");
        assert_eq!(names("A=1 B=2 C", "B C", None), "A B C");
        assert_eq!(names("A=1 C=2 A/New", "B B/New", None), "B B/New A/New");
        assert_eq!(names("A=1 A/New B/New", "B", None), "B A/New B/New");
    }

    #[test]
    fn a_new_folder_goes_below_its_renamed_parent() {
        assert_eq!(
            names("Proj=1 Proj/New Proj/New/2027", "Clients Proj", None),
            "Clients Clients/New Clients/New/2027"
        );
        assert_eq!(names("Proj/A=2 Proj/New", "Clients Clients/A", None), "Clients/A Clients/New");
        assert_eq!(names("Proj/A=2 Proj/New", "Proj Done/A", None), "Done/A Proj/New");
        assert_eq!(names("Proj=9 Proj/A=2 Proj/New", "Done Done/A", None), "Proj Done/A Proj/New");
    }

    #[test]
    fn a_parent_that_was_renamed_at_the_source_is_found_by_its_children() {
        assert_eq!(names("Clients Clients/A=2 Clients/New", "Proj Proj/A", None), "Proj Proj/A Proj/New");
        assert_eq!(names("Work=1 Done Done/A=2 Done/New", "Work Work/A", None), "Work Done Work/A Done/New");
        assert_eq!(names("Work/B=3 Done Done/A=2", "Work Work/A Work/B", None), "Work/B Done Work/A");
        assert_eq!(names("Old/A=2 Old/X Now/B=3 Now/X", "All All/A All/B", None), "All/A Old/X All/B Now/X");
    }
}
