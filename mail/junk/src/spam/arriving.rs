//! Lets delivery on this node use what reception has read of a message, instead of reading it again. An entry is valid
//! while its session holds it, so their number is bounded by the sessions. Without one, delivery reads the body (I13).

use super::judge::Content;
use crate::spam::Judge;
use model::MessageId;
use parking_lot::Mutex;
use std::collections::BTreeMap;
use std::sync::{Arc, Weak};

#[derive(Default)]
pub(super) struct Arriving(Mutex<BTreeMap<MessageId, Weak<Content>>>);

impl Arriving {
    fn insert(&self, id: MessageId, content: &Arc<Content>) {
        let mut messages = self.0.lock();
        messages.retain(|_, content| content.strong_count() > 0);
        messages.insert(id, Arc::downgrade(content));
    }

    fn get(&self, id: MessageId) -> Option<Arc<Content>> {
        self.0.lock().get(&id)?.upgrade()
    }
}

impl Judge {
    /// Offers `content` to delivery until the caller drops it. The message must be stored as it was read.
    pub fn share_content(&self, id: MessageId, content: &Arc<Content>) {
        self.evidence.arriving.insert(id, content);
    }

    /// The content of a message that a session of this node is still delivering.
    pub fn shared_content(&self, id: MessageId) -> Option<Arc<Content>> {
        self.evidence.arriving.get(id)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::spam::judge::Parsed;
    use crate::spam::sender::Sender;

    fn content() -> Arc<Content> {
        Arc::new((Parsed::read(&mut b"Subject: a\r\n\r\nb".as_slice()).unwrap(), Sender::default()))
    }

    #[test]
    fn content_is_shared_only_while_its_session_holds_it() {
        let (arriving, first, second) = (Arriving::default(), MessageId::new(1, [0; 10]), MessageId::new(2, [0; 10]));
        let held = content();
        arriving.insert(first, &held);
        assert!(Arc::ptr_eq(&arriving.get(first).unwrap(), &held));
        assert!(arriving.get(second).is_none());
        drop(held);
        assert!(arriving.get(first).is_none());
        arriving.insert(second, &content());
        assert_eq!(arriving.0.lock().len(), 1);
    }
}
