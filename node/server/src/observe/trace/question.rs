//! The way of a message, or of the latest messages and refusals of an address or host, gathered from all nodes.

use super::refusals::{self, Record, fair_share, records};
use super::{folder, order};
use crate::config::Config;
use crate::limits::{TRACE_ANSWER_BYTES_MAX, TRACED_MESSAGES_MAX, TRACED_REFUSALS_MAX};
use crate::observe::journal::lines;
use cluster::Cluster;
use futures::future::join;
use mail_core::peer_messages::Query;
use mail_core::trace::Subject;
use model::{OperationId, codec};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::collections::BTreeSet;
use std::io;
use std::path::Path;

/// What a node is asked. Variants are only added at the end.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Question {
    /// The ids of the latest messages from or to an address.
    Messages(String),
    /// All events of messages with these ids, as JSON objects.
    Events(Vec<String>),
    /// The events of the latest refusals of an address or host.
    Refusals(String),
}

/// What all nodes know.
pub struct Way {
    /// The events, the earliest first, each with the name of its node.
    pub events: Vec<(String, Map<String, Value>)>,
    /// Nodes that did not answer, with the reason.
    pub missing: Vec<(String, String)>,
}

/// The way of the messages that `text` names: an id, or a [`Subject`].
pub async fn way(cluster: &Cluster, config: &Config, text: &str) -> io::Result<Way> {
    let mut way = Way { events: Vec::new(), missing: Vec::new() };
    let ids = if OperationId::from_hex(text).is_some() {
        vec![text.to_ascii_lowercase()]
    } else {
        let mut found: Vec<String> = Vec::new();
        let [messages, refused] =
            [Question::Messages, Question::Refusals].map(|question| ask(cluster, config, question(text.to_owned())));
        let (messages, refused) = join(messages, refused).await;
        for (node, answer) in refused? {
            way.events.extend(answer.iter().flatten().filter_map(|line| Some((node.clone(), parse(line)?))));
        }
        for (_, answer) in messages? {
            found.extend(answer.unwrap_or_default());
        }
        // Ids begin with the time.
        found.sort_unstable();
        found.dedup();
        found.split_off(found.len().saturating_sub(TRACED_MESSAGES_MAX))
    };
    // A message that was refused for only some recipients is in both answers.
    way.events.retain(|(_, event)| id(event).is_none_or(|id| !ids.contains(&id)));
    for (node, answer) in ask(cluster, config, Question::Events(ids)).await? {
        match answer {
            Ok(lines) => way.events.extend(lines.iter().filter_map(|line| Some((node.clone(), parse(line)?)))),
            Err(reason) => way.missing.push((node, reason)),
        }
    }
    order::sort(&mut way.events);
    Ok(way)
}

type Answers = Vec<(String, Result<Vec<String>, String>)>;

/// Every node's answer, this one's first.
async fn ask(cluster: &Cluster, config: &Config, question: Question) -> io::Result<Answers> {
    let here = folder(&config.data);
    let asked = codec::encode_as(Query::Trace.tag(), &question);
    let read = tokio::task::spawn_blocking(move || answer(&here, &question));
    let (read, others) = join(read, cluster.ask_members(asked.into())).await;
    let mut answers = vec![(config.name.clone(), Ok(read.map_err(io::Error::other)??))];
    for (name, reply) in others {
        let lines = reply
            .map_err(|error| error.to_string())
            .and_then(|reply| codec::decode(&reply).map_err(|error| error.to_string()));
        answers.push((name, lines));
    }
    Ok(answers)
}

/// This node's answer. Blocks.
///
/// # Errors
/// As the system says.
pub fn answer(folder: &Path, question: &Question) -> io::Result<Vec<String>> {
    match question {
        Question::Messages(text) => {
            let subject = Subject::new(text);
            let mut ids = BTreeSet::new();
            lines(folder, |line| {
                if subject.is_in(&line) {
                    ids.extend(parse(&line).and_then(|event| id(&event)));
                }
                if ids.len() > TRACED_MESSAGES_MAX {
                    ids.pop_first();
                }
                true
            })?;
            Ok(ids.into_iter().collect())
        }
        Question::Events(ids) => {
            // The parts of a message in the queue differ in the last digit of their ids.
            let ids: Vec<&str> = ids.iter().filter_map(|id| id.get(..31)).collect();
            let (mut found, mut bytes) = (Vec::new(), 0);
            lines(folder, |line| {
                if ids.iter().any(|id| line.contains(id)) {
                    bytes += line.len();
                    found.push(line);
                }
                bytes < TRACE_ANSWER_BYTES_MAX
            })?;
            let file = refusals::read(folder)?;
            let refused =
                records(&file).flat_map(Record::events).filter(|event| ids.iter().any(|id| event.contains(id)));
            found.extend(fitting(refused, bytes));
            Ok(found)
        }
        Question::Refusals(text) => {
            let (subject, file) = (Subject::new(text), refusals::read(folder)?);
            let found = records(&file).filter(|record| record.events().any(|event| subject.is_in(event)));
            Ok(fitting(fair_share(found, TRACED_REFUSALS_MAX, |_| 1).into_iter().flat_map(Record::events), 0))
        }
    }
}

/// `None` for the last line of a node that was killed.
fn parse(line: &str) -> Option<Map<String, Value>> {
    serde_json::from_str(line).ok()
}

fn id(event: &Map<String, Value>) -> Option<String> {
    event.get("id")?.as_str().map(str::to_owned)
}

/// The events that fit into an answer that has `bytes` already.
fn fitting<'a>(events: impl Iterator<Item = &'a str>, mut bytes: usize) -> Vec<String> {
    let fits = |event: &&str| {
        bytes += event.len();
        bytes < TRACE_ANSWER_BYTES_MAX
    };
    events.take_while(fits).map(str::to_owned).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const FIRST: &str = "0a000000000000000000000000000001";
    const SIBLING: &str = "0a000000000000000000000000000000";
    const SECOND: &str = "0b000000000000000000000000000001";

    #[test]
    fn messages_are_found_by_whole_addresses_and_events_by_ids() {
        let folder = tempfile::tempdir().unwrap();
        let lines = [
            format!(r#"{{"id":"{FIRST}","from":"Ann@example.org","to":"bob@example.net eve@example.net","at":1}}"#),
            format!(r#"{{"id":"{SECOND}","from":"joann@example.org","at":2}}"#),
            format!(r#"{{"id":"{SIBLING}","at":3}}"#),
            format!(r#"{{"id":"{SECOND}","cut"#),
        ];
        std::fs::write(folder.path().join("1.jsonl"), lines.join("\n")).unwrap();
        let ask = |question| answer(folder.path(), &question).unwrap();
        assert_eq!(ask(Question::Messages("ann@example.org".into())), [FIRST]);
        assert_eq!(ask(Question::Messages("eve@example.net".into())), [FIRST]);
        assert_eq!(ask(Question::Events(vec![FIRST.into()])), [lines[0].clone(), lines[2].clone()]);
    }
}
