//! Mailboxes without room for a message: it is refused for now, so that its sender tries again, and the others get theirs.

use super::filtering::unread;
use super::owner_notice::warning;
use super::sending::caused_by;
use super::{Delivery, unavailable};
use crate::limits::ACCEPT_PATIENCE;
use crate::limits::queue::QUOTA_WARNING_PERCENT;
use crate::quota::{read_directory, usage_of};
use crate::recipients::{LocalTarget, Resolved};
use crate::replication::reading::read_until;
use crate::scripts::Arrival;
use faults::Fault;
use futures::FutureExt as _;
use model::directory::quota::{Quota, Usage};
use model::directory::view::Target;
use model::{AccountId, GroupId, MessageId, OperationId, ReadError};
use protocols::smtp::received::return_path;
use protocols::smtp::{EnhancedCode, Mail, Reply};

/// The place of a warning among what a message causes; those that scripts send count from 0.
const WARNING: usize = usize::MAX;

/// What a mailbox has for a message.
enum Room {
    Enough,
    /// The message fits, and fills it so far that its owner should know.
    Little(Quota),
    None(Reply),
}

impl Delivery {
    /// Delivers to mailboxes of one shard; answers for every target in order, or once when nothing is certain.
    ///
    /// # Errors
    /// The reply that refuses the message for all.
    pub async fn deliver_in(
        &self,
        shard: GroupId,
        operation: OperationId,
        arrival: &Arrival,
        targets: &[LocalTarget],
    ) -> Result<Vec<Result<(), Reply>>, Reply> {
        let Some(rooms) = self.rooms(shard, arrival, targets).await? else {
            return self.deliver_to(shard, operation, arrival, targets).await;
        };
        let has_room = |room: &Room| !matches!(room, Room::None(_));
        let there = targets.iter().zip(&rooms).filter(|(_, room)| has_room(room)).map(|(target, _)| target.clone());
        let there: Vec<LocalTarget> = there.collect();
        let mut delivered = match there.is_empty() {
            true => Vec::new(),
            false => self.deliver_to(shard, operation, arrival, &there).await?,
        }
        .into_iter();
        let mut results = Vec::with_capacity(targets.len());
        for (target, room) in targets.iter().zip(rooms) {
            results.push(match room {
                Room::None(reply) => Err(reply),
                Room::Enough => delivered.next().unwrap_or_else(|| Err(unavailable())),
                Room::Little(quota) => {
                    let result = delivered.next().unwrap_or_else(|| Err(unavailable()));
                    if result.is_ok() {
                        self.warn(shard, arrival.id, target, quota).boxed().await;
                    }
                    result
                }
            });
        }
        Ok(results)
    }

    /// Refuses a recipient whose mailboxes are all full, before the message is sent. `size` is what the client announced.
    ///
    /// # Errors
    /// The reply that refuses it.
    pub fn check_room(&self, recipient: &Resolved, size: Option<u64>) -> Result<(), Reply> {
        let more = Usage { bytes: size.unwrap_or(0), messages: 1 };
        let mut refusal = Ok(());
        for target in &recipient.targets {
            let Target::Account { account, address, .. } = target else { return Ok(()) };
            match self.room_here(*account, address, more) {
                Some(Room::None(reply)) => refusal = Err(reply),
                _ => return Ok(()),
            }
        }
        refusal
    }

    /// By the rows of this node, as far as it has them: the delivery decides.
    fn room_here(&self, account: AccountId, address: &str, more: Usage) -> Option<Room> {
        if self.unlimited.holds(&self.cluster).ok()? {
            return None;
        }
        let directory = read_directory(&self.cluster).ok()?;
        let quota = Quota::of(&directory, account, address).ok().filter(|quota| quota.is_limited())?;
        let shard = model::directory::view::account(&directory, account).ok()??.shard;
        let rows = self.cluster.read_stale(shard).ok()?;
        Some(room(quota, usage_of(&rows, account).ok()?, more))
    }

    /// The room of each target; `None` when no quota is set.
    async fn rooms(
        &self,
        shard: GroupId,
        arrival: &Arrival,
        targets: &[LocalTarget],
    ) -> Result<Option<Vec<Room>>, Reply> {
        if self.unlimited.holds(&self.cluster).map_err(|error| unread(&error))? {
            return Ok(None);
        }
        let directory = read_directory(&self.cluster).map_err(|error| unread(&error))?;
        let quota = |target: &LocalTarget| Quota::of(&directory, target.account, &target.address);
        let quotas = targets.iter().map(quota).collect::<Result<Vec<_>, _>>().map_err(|error| unread(&error))?;
        if !quotas.iter().any(|quota| quota.is_limited()) || faults::planted(Fault::QuotaIgnored) {
            return Ok(None);
        }
        let rows = read_until(&self.cluster, shard, ACCEPT_PATIENCE).await.map_err(|_| unavailable())?;
        let room_of = |(target, quota): (&LocalTarget, Quota)| {
            // What is in the mailbox already is not added again (I7), and must not be reported as refused.
            if !quota.is_limited() || model::mailbox::deliver::has_delivered(&rows, arrival.id, target.account)? {
                return Ok(Room::Enough);
            }
            let more = Usage { bytes: arrival.at(target).body.size, messages: 1 };
            Ok(room(quota, usage_of(&rows, target.account)?, more))
        };
        let rooms = targets.iter().zip(quotas).map(room_of).collect::<Result<Vec<_>, ReadError>>();
        rooms.map(Some).map_err(|error| unread(&error))
    }

    /// Warns the owner that the mailbox is nearly full. The quota does not apply to the warning; a failure is logged.
    async fn warn(&self, shard: GroupId, message: MessageId, target: &LocalTarget, quota: Quota) {
        // A delivery that is repeated does not warn twice (I7).
        let (id, now) = (caused_by(message, target.account, WARNING), self.clock.now());
        let text = return_path(None) + &warning(&target.address, quota, (id, now));
        let warned = match self.written(text.into_bytes()).await {
            Ok(body) => {
                let arrival = Arrival { id, mail: Mail::default(), body };
                let delivered = self
                    .deliver_to(shard, id, &arrival, &[LocalTarget { body: None, verdict: None, ..target.clone() }])
                    .await;
                delivered.and_then(|results| results.into_iter().collect::<Result<(), _>>())
            }
            Err(error) => Err(unread(&error)),
        };
        match warned {
            Ok(()) => tracing::info!(account = target.address, "quota warning sent: the mailbox is nearly full"),
            Err(reply) => {
                tracing::warn!(account = target.address, %reply, "quota warning not sent")
            }
        }
    }
}

fn room(quota: Quota, used: Usage, more: Usage) -> Room {
    if !quota.has_room(Usage::default(), more) {
        let text = format!("The message is larger than the mailbox quota ({})", limits(quota));
        return Room::None(Reply::new(552, EnhancedCode::new(5, 2, 3), text));
    }
    if !quota.has_room(used, more) {
        // RFC 3463 section 3.3: X.2.2, mailbox full. Its owner can make room while the sender tries again.
        let text = format!("The mailbox is full, try again later (quota: {})", limits(quota));
        return Room::None(Reply::new(452, EnhancedCode::new(4, 2, 2), text));
    }
    let part = |limit: Option<u64>| {
        limit.map(|limit| limit / 100 * QUOTA_WARNING_PERCENT + limit % 100 * QUOTA_WARNING_PERCENT / 100)
    };
    let warned = Quota { bytes: part(quota.bytes), messages: part(quota.messages) };
    let is_crossed = warned.has_room(used, Usage::default()) && !warned.has_room(used, more);
    if is_crossed { Room::Little(quota) } else { Room::Enough }
}

fn limits(quota: Quota) -> String {
    let limits = [(quota.bytes, "bytes"), (quota.messages, "messages")].into_iter();
    limits.filter_map(|(limit, unit)| Some(format!("{} {unit}", limit?))).collect::<Vec<_>>().join(", ")
}
