//! Filters of Emails (RFC 8621 section 4.4.1). What the index knows is looked at first; messages are read last.

use super::facts::Facts;
use super::index::{EmailIndex, Item};
use crate::error::MethodError;
use crate::filter::{Operator, Term, condition, too_many_terms};
use crate::ids::parse_mailbox;
use crate::limits::jmap::{FILTER_DEPTH_MAX, FILTER_TERMS_MAX};
use crate::store::{Documents, Store};
use chrono::DateTime;
use model::FolderId;
use model::mailbox::lookup;
use protocols_base::mime::{
    Digest, Needle, WordSearch, header_contains, is_lost, read_header, search_undecoded, unless_panicked,
};
use protocols_base::store::Indexed;
use serde::Deserialize;
use serde_json::{Map, Value};
use std::collections::{BTreeSet, HashMap};
use std::io;
use words::{Field, Phrase};

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Condition {
    in_mailbox: Option<String>,
    in_mailbox_other_than: Option<Vec<String>>,
    before: Option<String>,
    after: Option<String>,
    min_size: Option<u64>,
    max_size: Option<u64>,
    all_in_thread_have_keyword: Option<String>,
    some_in_thread_have_keyword: Option<String>,
    none_in_thread_have_keyword: Option<String>,
    has_keyword: Option<String>,
    not_keyword: Option<String>,
    has_attachment: Option<bool>,
    text: Option<String>,
    from: Option<String>,
    to: Option<String>,
    cc: Option<String>,
    bcc: Option<String>,
    subject: Option<String>,
    body: Option<String>,
    header: Option<Vec<String>>,
    /// An extension.
    attachment_name: Option<String>,
}

/// A filter made ready for one state of an account.
pub enum Filter {
    /// All of these hold.
    And(Vec<Filter>),
    /// One of these holds.
    Or(Vec<Filter>),
    /// None of these holds.
    Not(Vec<Filter>),
    /// Mailboxes or keywords are so, by [`EmailIndex::judge`].
    Facts(Vec<bool>),
    /// Received from then on, and before then, in UTC seconds.
    Received(i64, i64),
    /// At least so many bytes, and fewer than so many.
    Size(u64, u64),
    /// Threads that have such Emails.
    Thread(HashMap<u64, bool>),
    /// What a message says.
    Content(Box<Content>),
}

/// What is looked for in a message.
pub enum Content {
    Attachment(bool),
    Header(String, Box<Needle>),
    /// Words, and what the indexes of messages and of documents know of them.
    Words(words::Condition, Option<Indexed>, Option<Documents>),
}

/// Whether thread-wide conditions are in a filter: then a change of one Email changes the place of others.
#[derive(Default)]
pub struct Reading<'a> {
    index: Option<&'a EmailIndex>,
    terms: usize,
    /// See the type.
    pub by_thread: bool,
}

impl<'a> Reading<'a> {
    /// For this state.
    pub fn new(index: &'a EmailIndex) -> Reading<'a> {
        Reading { index: Some(index), ..Reading::default() }
    }

    /// Reads a filter; nothing is asked for when there is none.
    pub fn filter(&mut self, filter: Option<Value>) -> Result<Filter, MethodError> {
        match filter {
            None | Some(Value::Null) => Ok(Filter::And(Vec::new())),
            Some(filter) => self.term(filter, 0),
        }
    }

    fn term(&mut self, term: Value, depth: usize) -> Result<Filter, MethodError> {
        self.terms += 1;
        if self.terms > FILTER_TERMS_MAX || depth > FILTER_DEPTH_MAX {
            return Err(too_many_terms());
        }
        let (operator, conditions) = match Term::read(term)? {
            Term::Condition(members) => return self.condition(members),
            Term::Operator(operator, conditions) => (operator, conditions),
        };
        let terms = conditions.into_iter().map(|term| self.term(term, depth + 1)).collect::<Result<_, _>>()?;
        Ok(match operator {
            Operator::And => Filter::And(terms),
            Operator::Or => Filter::Or(terms),
            Operator::Not => Filter::Not(terms),
        })
    }

    fn condition(&mut self, members: Map<String, Value>) -> Result<Filter, MethodError> {
        let condition: Condition = condition(members)?;
        let mut terms = Vec::new();
        self.mailboxes(&condition, &mut terms)?;
        self.keywords(&condition, &mut terms);
        if condition.before.is_some() || condition.after.is_some() {
            let after = condition.after.as_deref().map_or(Ok(i64::MIN), moment)?;
            terms.push(Filter::Received(after, condition.before.as_deref().map_or(Ok(i64::MAX), moment)?));
        }
        if condition.min_size.is_some() || condition.max_size.is_some() {
            terms.push(Filter::Size(condition.min_size.unwrap_or(0), condition.max_size.unwrap_or(u64::MAX)));
        }
        contents(condition, &mut terms)?;
        self.terms += terms.iter().map(Filter::words).sum::<usize>();
        if self.terms > FILTER_TERMS_MAX {
            return Err(too_many_terms());
        }
        Ok(Filter::And(terms))
    }

    fn judge(&self, is_so: impl Fn(&Facts) -> bool) -> Filter {
        Filter::Facts(self.index.map(|index| index.judge(is_so)).unwrap_or_default())
    }

    fn mailboxes(&mut self, condition: &Condition, terms: &mut Vec<Filter>) -> Result<(), MethodError> {
        let folder = |id: &String| {
            parse_mailbox(id).ok_or_else(|| MethodError::invalid_arguments(format!("{id} is not a valid mailbox id")))
        };
        if let Some(mailbox) = condition.in_mailbox.as_ref().map(folder).transpose()? {
            terms.push(self.judge(|facts| facts.mailboxes.contains(&mailbox)));
        }
        if let Some(others) = &condition.in_mailbox_other_than {
            let others: BTreeSet<FolderId> = others.iter().map(folder).collect::<Result<_, _>>()?;
            terms.push(self.judge(|facts| facts.mailboxes.iter().any(|mailbox| !others.contains(mailbox))));
        }
        Ok(())
    }

    fn keywords(&mut self, condition: &Condition, terms: &mut Vec<Filter>) {
        for (keyword, wanted) in [(&condition.has_keyword, true), (&condition.not_keyword, false)] {
            if let Some(keyword) = keyword.as_ref().map(|keyword| keyword.to_ascii_lowercase()) {
                terms.push(self.judge(|facts| facts.keywords.contains(&keyword) == wanted));
            }
        }
        let of_thread = [
            (&condition.all_in_thread_have_keyword, (|has, all| has && all) as fn(bool, bool) -> bool, false),
            (&condition.some_in_thread_have_keyword, |has, some| has || some, false),
            (&condition.none_in_thread_have_keyword, |has, some| has || some, true),
        ];
        for (keyword, join, inverted) in of_thread {
            if let Some(keyword) = keyword {
                self.by_thread = true;
                let threads = self.index.map(|index| threads(index, keyword, join)).unwrap_or_default();
                let term = Filter::Thread(threads);
                terms.push(if inverted { Filter::Not(vec![term]) } else { term });
            }
        }
    }
}

/// For each thread whether its Emails have a keyword: `join` is how those of two Emails count together.
pub fn threads(index: &EmailIndex, keyword: &str, join: fn(bool, bool) -> bool) -> HashMap<u64, bool> {
    let keyword = keyword.to_ascii_lowercase();
    let judged = index.judge(|facts| facts.keywords.contains(&keyword));
    let mut threads = HashMap::new();
    for item in index.items() {
        let has = EmailIndex::is_so(&judged, item);
        threads.entry(item.thread).and_modify(|so_far| *so_far = join(has, *so_far)).or_insert(has);
    }
    threads
}

fn moment(date: &str) -> Result<i64, MethodError> {
    let date = DateTime::parse_from_rfc3339(date)
        .map_err(|_| MethodError::invalid_arguments(format!("{date} is not a valid date")))?;
    Ok(date.timestamp())
}

fn contents(condition: Condition, terms: &mut Vec<Filter>) -> Result<(), MethodError> {
    let mut add = |content: Content| terms.push(Filter::Content(Box::new(content)));
    condition.has_attachment.into_iter().for_each(|has| add(Content::Attachment(has)));
    let texts = [
        (Some(Field::From), condition.from),
        (Some(Field::To), condition.to),
        (Some(Field::Cc), condition.cc),
        (Some(Field::Bcc), condition.bcc),
        (Some(Field::Subject), condition.subject),
        (Some(Field::Body), condition.body),
        (Some(Field::Names), condition.attachment_name),
        (None, condition.text),
    ];
    for (field, text) in texts {
        let phrases = text.iter().flat_map(|text| Phrase::parse(text));
        phrases.for_each(|phrase| add(Content::Words(words::Condition { field, phrase }, None, None)));
    }
    match condition.header.as_deref() {
        None => {}
        Some([name]) => add(Content::Header(name.clone(), Box::new(Needle::new("")))),
        Some([name, text]) => add(Content::Header(name.clone(), Box::new(Needle::new(text)))),
        Some(_) => return Err(MethodError::invalid_arguments("header must have a name and an optional value")),
    }
    Ok(())
}

/// A message that a filter looks at: read when the first condition needs it.
pub struct Looked<'a> {
    store: &'a dyn Store,
    item: &'a Item,
    email: Option<lookup::Email>,
    digest: Option<Digest>,
    words: WordSearch,
    /// Whether a condition has failed that a document which is not indexed yet may fulfil.
    pub is_pending: bool,
}

impl<'a> Looked<'a> {
    /// Nothing is read yet.
    pub fn new(store: &'a dyn Store, item: &'a Item) -> Looked<'a> {
        Looked { store, item, email: None, digest: None, words: WordSearch::default(), is_pending: false }
    }

    fn email(&mut self) -> Result<lookup::Email, MethodError> {
        if self.email.is_none() {
            self.email = lookup::email(self.store.rows(), self.store.account(), self.item.id)?;
        }
        self.email.clone().ok_or_else(|| MethodError::new("serverUnavailable", "the account was modified concurrently"))
    }

    /// Envelope and structure.
    pub fn digest(&mut self) -> Result<Digest, MethodError> {
        if let Some(digest) = &self.digest {
            return Ok(digest.clone());
        }
        let email = self.email()?;
        Ok(self.digest.insert(self.store.digest(&email)?).clone())
    }

    fn has(&mut self, content: &Content) -> Result<bool, MethodError> {
        Ok(match content {
            Content::Attachment(has) => {
                let (email, structure) = (self.email()?, self.digest()?.structure);
                let mut body = self.store.body(&email)?;
                super::attached::has_attachment(&structure, &mut *body)? == *has
            }
            Content::Header(name, word) => {
                let (email, structure) = (self.email()?, self.digest()?.structure);
                let Some(root) = structure.root() else { return Ok(false) };
                header_contains(&read_header(&structure, root, &mut *self.store.body(&email)?)?, name, word)
            }
            Content::Words(condition, indexed, documents) => {
                let is_in_document = documents.as_ref().is_some_and(|documents| (documents.has)(self.item.id));
                let has = is_in_document || self.has_text(condition, indexed.as_ref())?;
                if let Some(documents) = documents.as_ref().filter(|_| !has && !self.is_pending) {
                    self.is_pending = self.awaits(documents);
                }
                has
            }
        })
    }

    fn has_text(&mut self, condition: &words::Condition, indexed: Option<&Indexed>) -> Result<bool, MethodError> {
        if let Some(has) = indexed.and_then(|indexed| indexed(self.item.id)) {
            return Ok(has);
        }
        let email = self.email()?;
        match self.has_words(&email, condition) {
            // A lost message must not fail every search of its account. The index has reported it.
            Err(error) if indexed.is_some() && is_lost(&error) => Ok(false),
            has => Ok(has?),
        }
    }

    /// Whether it may have a document that is not indexed yet.
    fn awaits(&mut self, documents: &Documents) -> bool {
        let Some(lacks) = &documents.lacks else { return true };
        if !lacks(self.item.id) {
            return false;
        }
        let digest = unless_panicked(|| self.digest()).and_then(Result::ok);
        digest.is_none_or(|digest| digest.structure.may_have_document())
    }

    fn has_words(&mut self, email: &lookup::Email, condition: &words::Condition) -> io::Result<bool> {
        let mut body = self.store.body(email)?;
        let decoded = unless_panicked(|| {
            let digest = match &mut self.digest {
                Some(digest) => digest,
                unread => unread.insert(self.store.digest(email)?),
            };
            self.words.has(condition, &digest.envelope, &digest.structure, &mut *body)
        });
        decoded.unwrap_or_else(|| {
            search_undecoded(email.size, &mut *body, |digest, body| {
                WordSearch::default().has(condition, &digest.envelope, &digest.structure, body)
            })
        })
    }
}

impl Filter {
    /// Whether an Email is as the filter says.
    pub fn matches(&self, item: &Item, looked: &mut Looked<'_>) -> Result<bool, MethodError> {
        // Those that need no message decide first.
        match self {
            Filter::And(terms) => Self::any(terms, false, item, looked).map(|any| !any),
            Filter::Or(terms) => Self::any(terms, true, item, looked),
            Filter::Not(terms) => Self::any(terms, true, item, looked).map(|any| !any),
            Filter::Facts(judged) => Ok(EmailIndex::is_so(judged, item)),
            Filter::Received(from, before) => Ok((*from..*before).contains(&item.received)),
            Filter::Size(from, below) => Ok((*from..*below).contains(&u64::from(item.size))),
            Filter::Thread(threads) => Ok(threads.get(&item.thread).copied().unwrap_or(false)),
            Filter::Content(content) => looked.has(content),
        }
    }

    /// Whether any of these is as `wanted`.
    fn any(terms: &[Filter], wanted: bool, item: &Item, looked: &mut Looked<'_>) -> Result<bool, MethodError> {
        for reads in [false, true] {
            for term in terms.iter().filter(|term| term.reads() == reads) {
                if term.matches(item, looked)? == wanted {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }

    /// For how many terms it counts: a text for each of its words.
    fn words(&self) -> usize {
        match self {
            Filter::Content(content) => match &**content {
                Content::Words(condition, ..) => condition.phrase.words.len().max(1),
                _ => 1,
            },
            _ => 1,
        }
    }

    /// Asks the full-text index for the words that are looked for.
    pub fn look_up(&mut self, store: &dyn Store) {
        match self {
            Filter::And(terms) | Filter::Or(terms) | Filter::Not(terms) => {
                terms.iter_mut().for_each(|term| term.look_up(store));
            }
            Filter::Content(content) => {
                if let Content::Words(condition, indexed, documents) = &mut **content {
                    *indexed = store.search(condition);
                    if condition.fields().any(|field| field == Field::Body) {
                        *documents = store.search_documents(condition);
                    }
                }
            }
            _ => {}
        }
    }

    /// Whether [`Self::look_up`] has asked an index of documents.
    pub fn searches_documents(&self) -> bool {
        match self {
            Filter::And(terms) | Filter::Or(terms) | Filter::Not(terms) => terms.iter().any(Filter::searches_documents),
            Filter::Content(content) => matches!(**content, Content::Words(_, _, Some(_))),
            _ => false,
        }
    }

    /// Whether messages are read for it.
    pub fn reads(&self) -> bool {
        match self {
            Filter::And(terms) | Filter::Or(terms) | Filter::Not(terms) => terms.iter().any(Filter::reads),
            Filter::Content(_) => true,
            _ => false,
        }
    }
}
