//! The flags and keywords of one folder's messages, with a count of those that cannot be kept.

use super::labels;
use super::report::Report;
use model::limits::KEYWORDS_PER_FOLDER_MAX;
use node_server::admin::Labels;
use std::collections::{BTreeMap, HashSet};

/// See the module.
#[derive(Default)]
pub struct FolderLabels {
    /// In lower case.
    keywords: HashSet<String>,
    /// Numbers of messages by what they lose.
    lost: BTreeMap<String, u64>,
}

impl FolderLabels {
    /// Adds a flag or keyword to a message by its IMAP name.
    pub fn add(&mut self, message: &mut Labels, name: &str) {
        let mut alone = Labels::default();
        labels::add(&mut alone, name);
        if alone == Labels::default() && !name.eq_ignore_ascii_case("\\Recent") {
            return self.lose(format!("{name:?} is not a valid keyword"));
        }
        if !alone.keywords.is_empty() {
            let key = name.to_ascii_lowercase();
            if self.keywords.len() == KEYWORDS_PER_FOLDER_MAX && !self.keywords.contains(&key) {
                return self.lose(format!("{name:?} exceeds the {KEYWORDS_PER_FOLDER_MAX} keywords of a folder"));
            }
            self.keywords.insert(key);
        }
        labels::add(message, name);
    }

    /// Counts a message that loses a flag or keyword.
    pub fn lose(&mut self, reason: String) {
        *self.lost.entry(reason).or_default() += 1;
    }

    /// Reports one problem for each flag or keyword that is lost.
    pub fn report(self, place: &str, report: &mut Report) {
        for (reason, count) in self.lost {
            report.problem(place, format!("{reason}; messages imported without it: {count}"));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keywords_that_are_invalid_or_too_many_are_named() {
        let (mut folder, mut report, mut last) = (FolderLabels::default(), Report::default(), Labels::default());
        (0..KEYWORDS_PER_FOLDER_MAX).for_each(|number| folder.add(&mut Labels::default(), &format!("k{number}")));
        ["K7", "late", "Büro", "Büro", "\\Recent", "\\Seen"].iter().for_each(|name| folder.add(&mut last, name));
        assert_eq!(last, Labels { flags: 1, keywords: vec!["K7".to_owned()] });
        folder.report("INBOX", &mut report);
        let expected = "INBOX: \"Büro\" is not a valid keyword; messages imported without it: 2\n\
                        INBOX: \"late\" exceeds the 120 keywords of a folder; messages imported without it: 1\n";
        assert_eq!(report.problem_lines(), expected);
    }
}
