//! LIST (RFC 9051 section 6.3.9) with LIST-EXTENDED (5258), LIST-STATUS (5819), SPECIAL-USE (6154), CHILDREN (3348),
//! LIST-METADATA (9590).
//! The store gives all mailboxes; which of them are told, and how, is decided here. REMOTE adds nothing: there are no
//! mailboxes on other servers.

use std::collections::{BTreeMap, VecDeque};

use super::list_match::Pattern;
use super::metadata;
use super::step::{Finish, Running, Step, call};
use super::{acl, status};
use crate::core::Core;
use crate::encode;
use crate::limits::imap::{LIST_METADATA_AT_ONCE, LIST_SLICE_STEPS};
use crate::mailbox_name::DELIMITER;
use crate::parser::list::{ListArguments, ListSelect};
use crate::store::{MailboxInfo, MailboxStatus, Metadata, Reply, Request, Rights, StoreError};

pub(super) fn start(core: &mut Core, arguments: ListArguments) -> Step {
    status::note_condstore(core, &arguments.returning.status);
    if !arguments.extended && arguments.patterns.iter().all(|pattern| pattern.as_deref() == Some("")) {
        // RFC 9051 section 6.3.9: an empty pattern asks for the delimiter.
        core.line("LIST (\\Noselect) \"/\" \"\"");
        return Finish::ok("LIST completed").into();
    }
    call(Request::List, move |core, reply| match reply {
        Ok(Reply::Mailboxes(mailboxes)) => Box::new(Choosing::new(mailboxes, arguments)).resume(core),
        other => Finish::failed(other).into(),
    })
}

/// One LIST response.
#[derive(Debug)]
pub(super) struct Line {
    pub name: String,
    /// `None`: not a mailbox (any more).
    pub info: Option<MailboxInfo>,
    pub has_children: bool,
    /// A mailbox below it fits the selection options (RFC 5258 section 3.5).
    pub child_info: bool,
    /// One that fits and that no pattern names.
    pub hidden_child: bool,
    /// A pattern names it.
    pub matches: bool,
    /// What it was called before (RFC 5465 section 5.4).
    pub old_name: Option<String>,
}

impl Line {
    pub fn new(name: String, info: Option<MailboxInfo>, has_children: bool) -> Self {
        Self { name, info, has_children, child_info: false, hidden_child: false, matches: false, old_name: None }
    }
}

/// The tree of all names with what is known of each; parents that nobody created are in it too.
pub(super) fn tree(mailboxes: Vec<MailboxInfo>) -> BTreeMap<String, Line> {
    let mut tree: BTreeMap<String, Line> = BTreeMap::new();
    for info in mailboxes {
        let exists = info.folder.is_some() || info.no_select;
        for (at, _) in info.name.rmatch_indices(DELIMITER) {
            let parent = info.name.get(..at).unwrap_or_default();
            match tree.get_mut(parent) {
                // So are its own parents: a deep tree is not walked to its root for each mailbox.
                Some(line) if line.has_children || !exists => break,
                Some(line) => line.has_children = true,
                None => {
                    let name = parent.to_owned();
                    tree.insert(name.clone(), Line::new(name, None, exists));
                }
            }
        }
        let line = tree.entry(info.name.clone()).or_insert_with_key(|name| Line::new(name.clone(), None, false));
        line.info = Some(info);
    }
    tree
}

/// Finds out which names the patterns name, a slice at a time.
struct Choosing {
    tree: BTreeMap<String, Line>,
    /// The name to go on with.
    next: String,
    patterns: Vec<Pattern>,
    arguments: ListArguments,
    /// Whether the patterns reach mailboxes whose owner cannot be read.
    is_partial: bool,
}

impl Choosing {
    fn new(mailboxes: Vec<MailboxInfo>, arguments: ListArguments) -> Self {
        let tree = tree(mailboxes);
        // RFC 5258 section 3: an empty one among several patterns is ignored, whatever the reference.
        let is_single = arguments.patterns.len() == 1;
        let pattern = |pattern: &Option<String>| {
            let pattern = pattern.as_deref().filter(|pattern| is_single || !pattern.is_empty())?;
            Some(Pattern::new(arguments.reference.as_deref()?, pattern))
        };
        let patterns = arguments.patterns.iter().filter_map(pattern).collect();
        Self { tree, next: String::new(), patterns, arguments, is_partial: false }
    }

    /// The lines to tell, INBOX first, then by name.
    fn lines(&mut self) -> Vec<Line> {
        let select = self.arguments.select;
        if select.recursive_match {
            mark_parents(&mut self.tree, |line| fits(line, select), |line| &mut line.child_info);
            mark_parents(&mut self.tree, |line| !line.matches && fits(line, select), |line| &mut line.hidden_child);
        }
        let chosen = |line: &Line| line.matches && (fits(line, select) || line.hidden_child);
        let mut lines: Vec<Line> = std::mem::take(&mut self.tree).into_values().filter(chosen).collect();
        lines.sort_by_key(|line| line.name != "INBOX");
        lines
    }
}

impl Running for Choosing {
    fn resume(mut self: Box<Self>, core: &mut Core) -> Step {
        let mut steps = 0;
        for (name, line) in self.tree.range_mut(std::mem::take(&mut self.next)..) {
            if steps > LIST_SLICE_STEPS {
                self.next.clone_from(name);
                return Step::Yield(self);
            }
            steps += self.patterns.iter().map(|pattern| pattern.steps(name)).sum::<usize>();
            line.matches = self.patterns.iter().any(|pattern| pattern.matches(name));
            if line.info.as_ref().is_some_and(MailboxInfo::is_unavailable) && fits(line, self.arguments.select) {
                self.is_partial |= line.matches || self.patterns.iter().any(|pattern| pattern.reaches_below(name));
            }
        }
        let lines = self.lines();
        if self.arguments.returning.status.is_empty() {
            return Box::new(Telling::new(lines, self.arguments, Vec::new(), self.is_partial)).resume(core);
        }
        with_status(lines, self.arguments, self.is_partial)
    }
}

/// Whether a line fits the selection options. Without options: mailboxes that exist, and parents of such.
fn fits(line: &Line, select: ListSelect) -> bool {
    let Some(info) = &line.info else {
        return !select.subscribed && !select.special_use && line.has_children;
    };
    if select.subscribed && !info.subscribed || select.special_use && info.special_use.is_none() {
        return false;
    }
    info.folder.is_some() || info.no_select || select.subscribed || line.has_children
}

/// Marks what is above each mailbox that `is_meant`. RFC 5258 section 3.5: CHILDINFO goes with every mailbox that is told and
/// has a descendant that fits; one that does not fit itself is told only if such a descendant is not.
fn mark_parents(
    tree: &mut BTreeMap<String, Line>,
    is_meant: impl Fn(&Line) -> bool,
    mark: impl Fn(&mut Line) -> &mut bool,
) {
    let names: Vec<String> = tree.values().filter(|line| is_meant(line)).map(|line| line.name.clone()).collect();
    for name in names {
        for (at, _) in name.rmatch_indices(DELIMITER) {
            let Some(parent) = name.get(..at).and_then(|parent| tree.get_mut(parent)) else { continue };
            // What is above a marked one is marked.
            if std::mem::replace(mark(parent), true) {
                break;
            }
        }
    }
}

/// RFC 5819 section 2: STATUS is for mailboxes that match the selection options, not for those listed only for their
/// children.
fn with_status(mut lines: Vec<Line>, arguments: ListArguments, is_partial: bool) -> Step {
    let names: Vec<String> =
        lines.iter().filter(|line| is_selectable(line, arguments.select)).map(|line| line.name.clone()).collect();
    let want = status::want(&arguments.returning.status);
    call(Request::Status { names: names.clone(), want }, move |core, reply| match reply {
        Ok(Reply::Statuses(statuses)) => {
            let statuses = counted(&mut lines, names.into_iter().zip(statuses));
            Box::new(Telling::new(lines, arguments, statuses, is_partial)).resume(core)
        }
        other => Finish::failed(other).into(),
    })
}

/// Whether there is a mailbox that the user may read, and not only one among its children.
fn is_selectable(line: &Line, select: ListSelect) -> bool {
    let info = line.info.as_ref().filter(|info| info.folder.is_some() && !info.no_select);
    info.is_some_and(|info| info.rights.contains(Rights::READ)) && fits(line, select)
}

/// The counts of the lines that have some. RFC 5819 section 2: a mailbox deleted since it was listed gets `\Noselect`.
fn counted(
    lines: &mut [Line],
    answers: impl Iterator<Item = (String, Option<MailboxStatus>)>,
) -> Vec<(String, MailboxStatus)> {
    let mut answers = answers.peekable();
    let mut counted = Vec::new();
    for line in lines {
        match (answers.next_if(|(name, _)| *name == line.name), &mut line.info) {
            (Some((name, Some(status))), _) => counted.push((name, status)),
            (Some((_, None)), Some(info)) => info.no_select = true,
            _ => {}
        }
    }
    counted
}

/// Responses in pieces.
struct Telling {
    lines: Vec<Line>,
    next: usize,
    arguments: ListArguments,
    /// In the order of `lines`, for some of them.
    statuses: VecDeque<(String, MailboxStatus)>,
    /// The same, for the next lines. `None`: the mailbox was deleted since it was listed.
    metadata: VecDeque<(String, Option<Metadata>)>,
    is_partial: bool,
}

impl Telling {
    fn new(
        lines: Vec<Line>,
        arguments: ListArguments,
        statuses: Vec<(String, MailboxStatus)>,
        is_partial: bool,
    ) -> Self {
        Telling { lines, next: 0, arguments, statuses: statuses.into(), metadata: VecDeque::new(), is_partial }
    }

    /// After an OK, clients delete their copies of the mailboxes that were not listed.
    fn finish(&self) -> Finish {
        if self.is_partial { Finish::refused(StoreError::Unavailable) } else { Finish::ok("LIST completed") }
    }

    /// What is to be read before the next line: metadata of some mailboxes.
    fn wanted(&self) -> Option<Vec<String>> {
        let is_selectable = |line: &&Line| is_selectable(line, self.arguments.select);
        let is_due = !self.arguments.returning.metadata.is_empty() && self.metadata.is_empty();
        let left = self.lines.get(self.next..).filter(|_| is_due)?;
        left.first().filter(is_selectable)?;
        Some(left.iter().filter(is_selectable).take(LIST_METADATA_AT_ONCE).map(|line| line.name.clone()).collect())
    }

    /// RFC 9590 section 3: METADATA follows the LIST response of its mailbox.
    fn write_metadata(&mut self, core: &mut Core, name: &str) {
        let Some((_, found)) = self.metadata.pop_front_if(|(next, _)| *next == *name) else { return };
        let Some(found) = found else { return };
        let entries = &self.arguments.returning.metadata;
        let values: Vec<_> = entries.iter().map(|entry| (&**entry, found.get(entry).map(Vec::as_slice))).collect();
        metadata::write(core, name, &values);
    }
}

impl Running for Telling {
    fn reply(mut self: Box<Self>, core: &mut Core, reply: Result<Reply, StoreError>) -> Step {
        match (reply, self.wanted()) {
            (Ok(Reply::MetadataOf(found)), Some(names)) if found.len() == names.len() => {
                self.metadata = names.into_iter().zip(found).collect();
                self.resume(core)
            }
            (Ok(_), _) => Finish::internal().into(),
            (Err(error), _) => Finish::refused(error).into(),
        }
    }

    fn resume(mut self: Box<Self>, core: &mut Core) -> Step {
        loop {
            if let Some(mailboxes) = self.wanted() {
                let entries = self.arguments.returning.metadata.clone();
                return Step::Call(Request::MetadataOf { mailboxes, entries }, self);
            }
            let Some(line) = self.lines.get(self.next) else { return self.finish().into() };
            let name = line.name.clone();
            write(core, "LIST", line, &attributes(line, &self.arguments), self.arguments.select);
            self.next += 1;
            // RFC 5819 section 2: the STATUS response follows its LIST response.
            if let Some((name, status)) = self.statuses.pop_front_if(|(next, _)| *next == name) {
                status::write(core, &name, &self.arguments.returning.status, &status);
            }
            // RFC 8440 section 3: not for those listed only for their children.
            if let Some(info) = line.info.as_ref().filter(|info| info.folder.is_some() && !info.no_select)
                && self.arguments.returning.my_rights
                && fits(line, self.arguments.select)
            {
                acl::write_own(core, &line.name, info.rights);
            }
            self.write_metadata(core, &name);
            if core.is_full() {
                return Step::More(self);
            }
        }
    }
}

pub(super) fn attributes(line: &Line, arguments: &ListArguments) -> Vec<&'static str> {
    let mut attributes = Vec::new();
    match &line.info {
        Some(info) => {
            // RFC 5819 section 2: the attribute explains why no STATUS response follows.
            if info.no_select || info.is_unreadable() && !arguments.returning.status.is_empty() {
                attributes.push("\\Noselect");
            } else if info.folder.is_none() {
                attributes.push("\\NonExistent");
            }
            if info.subscribed && (arguments.select.subscribed || arguments.returning.subscribed) {
                attributes.push("\\Subscribed");
            }
        }
        None if arguments.extended => attributes.push("\\NonExistent"),
        None => attributes.push("\\Noselect"),
    }
    attributes.push(if line.has_children { "\\HasChildren" } else { "\\HasNoChildren" });
    // RFC 6154 section 2: attributes of use may go with a plain LIST as well, and clients look for them there.
    if let Some(special_use) = line.info.as_ref().and_then(|info| info.special_use) {
        attributes.push(special_use.attribute());
    }
    attributes
}

/// ```text
/// mailbox-list = "(" [mbx-list-flags] ")" SP DQUOTE "/" DQUOTE SP mailbox [SP mbox-list-extended]
/// ```
pub(super) fn write(core: &mut Core, label: &str, line: &Line, attributes: &[&str], select: ListSelect) {
    let utf8 = core.utf8();
    core.write("* ");
    core.write(label);
    core.write(" (");
    core.write(&attributes.join(" "));
    core.write(") \"/\" ");
    encode::mailbox(&mut core.out, &line.name, utf8);
    if line.child_info {
        let criteria = match (select.subscribed, select.special_use) {
            (true, true) => "\"SUBSCRIBED\" \"SPECIAL-USE\"",
            (true, false) => "\"SUBSCRIBED\"",
            _ => "\"SPECIAL-USE\"",
        };
        core.write(" (\"CHILDINFO\" (");
        core.write(criteria);
        core.write("))");
    }
    if let Some(old_name) = &line.old_name {
        core.write(" (\"OLDNAME\" (");
        encode::mailbox(&mut core.out, old_name, utf8);
        core.write("))");
    }
    core.write("\r\n");
}
