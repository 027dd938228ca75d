//! Orders of lists of Emails (RFC 8621 section 4.4.2).

use super::filter::{Looked, threads};
use super::index::{EmailIndex, Item};
use crate::error::MethodError;
use crate::standard::check_sort_size;
use crate::store::Store;
use model::mailbox::email::EmailId;
use protocols_base::mime::{Address, thread_subject};
use serde::Deserialize;
use std::cmp::Ordering;
use std::collections::HashMap;

/// Members that it does not know are ignored: some clients, such as jmapc, send arguments of the query with each comparator.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Comparator {
    property: String,
    #[serde(default = "yes")]
    is_ascending: bool,
    #[serde(default)]
    collation: Option<String>,
    #[serde(default)]
    keyword: Option<String>,
}

fn yes() -> bool {
    true
}

/// What Emails are ordered by.
enum By {
    Received,
    Size,
    Keyword(Vec<bool>),
    Thread(HashMap<u64, bool>),
    /// Read from each message before.
    Text(HashMap<EmailId, String>),
    Date(HashMap<EmailId, i64>),
}

/// An order made ready for some Emails.
pub struct Sort(Vec<(By, bool)>);

/// Whether this is the order of the index: the newest first.
pub fn is_usual(comparators: &[Comparator]) -> bool {
    match comparators {
        [] => true,
        [first, ..] => first.property == "receivedAt" && !first.is_ascending && comparators.len() == 1,
    }
}

/// Leaves out the first comparators if no Email has their keywords: lists that put a rare keyword on top mostly have the usual order.
pub fn without_idle<'a>(comparators: &'a [Comparator], index: &EmailIndex) -> &'a [Comparator] {
    let is_idle = |comparator: &&Comparator| match &comparator.keyword {
        Some(keyword) if comparator.property == "hasKeyword" => {
            let keyword = keyword.to_ascii_lowercase();
            !index.judge(|facts| facts.keywords.contains(&keyword)).contains(&true)
        }
        _ => false,
    };
    let idle = comparators.iter().take_while(is_idle).count();
    comparators.get(idle..).unwrap_or_default()
}

/// Whether the place of an Email depends on others of its thread.
pub fn is_by_thread(comparators: &[Comparator]) -> bool {
    comparators.iter().any(|comparator| comparator.property.contains("InThread"))
}

impl Sort {
    /// For the Emails of a list.
    pub fn new(
        store: &dyn Store,
        index: &EmailIndex,
        comparators: &[Comparator],
        items: &[Item],
    ) -> Result<Sort, MethodError> {
        let unsupported = |text: &str| MethodError::new("unsupportedSort", text);
        check_sort_size(comparators.len())?;
        let mut sort = Vec::new();
        for comparator in comparators {
            let known = ["i;ascii-casemap", "i;unicode-casemap", "i;octet"];
            if comparator.collation.as_ref().is_some_and(|name| !known.contains(&name.as_str())) {
                return Err(unsupported("unknown collation"));
            }
            let keyword = || {
                let keyword = comparator.keyword.as_ref().map(|keyword| keyword.to_ascii_lowercase());
                keyword.ok_or_else(|| MethodError::invalid_arguments("the comparator requires a keyword"))
            };
            let by = match comparator.property.as_str() {
                "receivedAt" => By::Received,
                "size" => By::Size,
                "hasKeyword" => {
                    let keyword = keyword()?;
                    By::Keyword(index.judge(|facts| facts.keywords.contains(&keyword)))
                }
                "allInThreadHaveKeyword" => By::Thread(threads(index, &keyword()?, |has, all| has && all)),
                "someInThreadHaveKeyword" => By::Thread(threads(index, &keyword()?, |has, some| has || some)),
                "sentAt" => {
                    let sent = |item: &Item| {
                        let digest = Looked::new(store, item).digest()?;
                        Ok((item.id, digest.sent_date.map_or(item.received, |date| date.utc_seconds)))
                    };
                    By::Date(items.iter().map(sent).collect::<Result<_, MethodError>>()?)
                }
                property @ ("from" | "to" | "subject") => {
                    let text = |item: &Item| Ok((item.id, text(store, item, property)?));
                    By::Text(items.iter().map(text).collect::<Result<_, MethodError>>()?)
                }
                other => return Err(unsupported(&format!("Emails cannot be sorted by {other}"))),
            };
            sort.push((by, comparator.is_ascending));
        }
        Ok(Sort(sort))
    }

    /// The order of two Emails; equal ones keep that of the index, unless the oldest come first.
    pub fn compare(&self, one: &Item, two: &Item) -> Ordering {
        let by = |(by, is_ascending): &(By, bool)| {
            let order = by.compare(one, two);
            if *is_ascending { order } else { order.reverse() }
        };
        self.0.iter().map(by).find(|order| order.is_ne()).unwrap_or_else(|| {
            let is_oldest_first = self.0.iter().any(|comparator| matches!(comparator, (By::Received, true)));
            if is_oldest_first { one.arrival.cmp(&two.arrival) } else { Ordering::Equal }
        })
    }
}

impl By {
    fn compare(&self, one: &Item, two: &Item) -> Ordering {
        match self {
            By::Received => one.received.cmp(&two.received),
            By::Size => one.size.cmp(&two.size),
            By::Keyword(judged) => EmailIndex::is_so(judged, one).cmp(&EmailIndex::is_so(judged, two)),
            By::Thread(threads) => threads.get(&one.thread).cmp(&threads.get(&two.thread)),
            By::Text(texts) => texts.get(&one.id).cmp(&texts.get(&two.id)),
            By::Date(dates) => dates.get(&one.id).cmp(&dates.get(&two.id)),
        }
    }
}

/// The first address by its name, or the base subject (RFC 8621 section 4.4.2).
fn text(store: &dyn Store, item: &Item, property: &str) -> Result<String, MethodError> {
    let envelope = Looked::new(store, item).digest()?.envelope;
    let people = match property {
        "from" => &envelope.from,
        "to" => &envelope.to,
        _ => return Ok(thread_subject(&envelope.decoded_subject().unwrap_or_default())),
    };
    let name = |address: &Address| address.decoded_name().filter(|name| !name.is_empty()).or_else(|| address.address());
    Ok(people.first().and_then(name).unwrap_or_default().to_lowercase())
}
