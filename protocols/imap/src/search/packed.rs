//! The form in which a [`SearchPlan`] is sent to another node. Unless the program tests flags or MODSEQs, the candidates
//! are only ranges of UIDs, so the size of the request does not grow with the mailbox.

use std::sync::Arc;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::{Key, SearchPlan, SearchProgram};
use crate::types::{Flags, FolderId, MessageState, UidSet};

#[derive(Serialize, Deserialize)]
enum Candidates {
    Uids(UidSet),
    States(Vec<MessageState>),
}

fn tests_states(key: &Key) -> bool {
    match key {
        Key::Flag(_) | Key::ModSeq(_) => true,
        Key::And(keys) | Key::Or(keys) => keys.iter().any(tests_states),
        Key::Not(key) | Key::Asked(_, key) => tests_states(key),
        Key::Constant(_)
        | Key::Uids(_)
        | Key::Larger(_)
        | Key::Smaller(_)
        | Key::Date(..)
        | Key::Younger(_)
        | Key::Older(_)
        | Key::EmailId(_)
        | Key::ThreadId(_)
        | Key::Address(..)
        | Key::Subject(_)
        | Key::MessageId(_)
        | Key::InReplyTo(_)
        | Key::Header(..)
        | Key::Text(_)
        | Key::Words(_) => false,
    }
}

impl Serialize for SearchPlan {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let candidates = if tests_states(&self.program.key) {
            Candidates::States(self.candidates.clone())
        } else {
            Candidates::Uids(self.candidates.iter().map(|state| state.uid).collect())
        };
        (self.folder, &self.program, candidates).serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for SearchPlan {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let (folder, program, candidates) = <(FolderId, Arc<SearchProgram>, Candidates)>::deserialize(deserializer)?;
        let candidates = match candidates {
            Candidates::Uids(uids) => {
                uids.iter().map(|uid| MessageState { uid, modseq: 0, flags: Flags::NONE }).collect()
            }
            Candidates::States(states) => states,
        };
        Ok(SearchPlan { folder, program, candidates })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parser::search::SearchKey;
    use crate::search::compile;
    use crate::snapshot::Snapshot;
    use crate::types::{Rights, Selected};
    use model::codec;

    fn plan(key: &SearchKey) -> SearchPlan {
        let candidates: Vec<_> = (1..=5_000).map(|uid| MessageState { uid, modseq: 7, flags: Flags::SEEN }).collect();
        let selected = Selected {
            folder: FolderId(1),
            uidvalidity: 1,
            uidnext: 5_001,
            highest_modseq: 7,
            messages: Arc::new(candidates.clone()),
            keywords: Arc::default(),
            rights: Rights::ALL,
            has_own_seen: false,
            stale: false,
            vanished: None,
        };
        let program = Arc::new(compile(key, &Snapshot::new(&selected, false)));
        SearchPlan { folder: selected.folder, program, candidates }
    }

    #[test]
    fn states_are_sent_only_with_a_program_that_tests_them() {
        let by_size = plan(&SearchKey::Larger(1));
        let encoded = codec::encode(&by_size);
        assert!(encoded.len() < 100, "{}", encoded.len());
        let decoded: SearchPlan = codec::decode(&encoded).unwrap();
        assert!(decoded.candidates.iter().map(|state| state.uid).eq(1..=5_000));

        let unseen = SearchKey::Not(Box::new(SearchKey::Flag(Flags::SEEN)));
        let by_flag = plan(&SearchKey::Or(vec![unseen, SearchKey::Text("Quince".into())]));
        let decoded: SearchPlan = codec::decode(&codec::encode(&by_flag)).unwrap();
        assert_eq!(decoded.candidates, by_flag.candidates);
        assert_eq!(decoded.program.questions, by_flag.program.questions);
        assert!(decoded.program.texts[0].1.is_in("a QUINCE") && !decoded.program.texts[0].1.is_in("a pear"));
    }
}
