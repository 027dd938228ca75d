//! Queues a message whose id is the same in every attempt, so that a repeated attempt adds no copy (I8).

use super::{Delivery, Handling, Message, shard_for};
use protocols::smtp::Reply;

impl Delivery {
    /// Takes responsibility for all recipients or none. The queue reports what fails later, also in mailboxes here.
    ///
    /// # Errors
    /// The reply when the message is not durable, or perhaps is: then it may be queued again.
    pub async fn queue_once(&self, message: &Message) -> Result<(), Reply> {
        // The same shard every time: each remembers its own operations.
        let shard = shard_for(self.cluster.shards(), message.id, |_| false);
        self.enqueue(message, (shard, message.id), &Handling::default()).await?;
        self.metrics.messages_accepted.increment();
        Ok(())
    }
}
