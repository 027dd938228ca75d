//! The services of the transport: the purpose of a stream, and the lane that it uses.

/// The service of a stream. Numbers are on the wire and never change meaning; 14 is retired.
#[repr(u8)]
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Service {
    /// A call: request a vote.
    Vote = 1,
    /// A call: would the replica grant a vote?
    PreVote = 2,
    /// A stream: replicates entries of one group to one replica.
    Append = 3,
    /// A call: the heartbeats of many groups together.
    Heartbeats = 4,
    /// A call: transfer of the leadership to the receiver.
    Transfer = 5,
    /// A bulk stream: the whole state of a group.
    Snapshot = 6,
    /// A bulk stream: fetches bodies by hash.
    Bodies = 7,
    /// A call: propose an entry to the group's leader.
    Propose = 8,
    /// A call: the index that a replica must have applied for a linearizable read.
    ReadIndex = 9,
    /// A stream: reads rows of a group that the caller has no replica of.
    View = 10,
    /// A stream: changes of a group.
    Watch = 11,
    /// A call: the status of the node and its replicas.
    Status = 12,
    /// A bulk stream: pushes a body that an entry is about to name.
    Stage = 13,
    /// A call: which of the caller's replicas have been released by their groups?
    Configure = 15,
    /// A call: the members that the node knows.
    Members = 16,
    /// A call: a notice between the services on the nodes, which is opaque here.
    Notice = 17,
    /// A call: the number of message files that the node could not create or delete, by group.
    DeferredNames = 18,
    /// A call: a question between the services on the nodes, which is opaque here.
    Question = 19,
    /// A call: scrubbing, and the replacement of damaged replicas.
    Scrub = 20,
    /// A call: verify bodies whose copies the caller is about to erase.
    Handover = 21,
    /// A call: the health of the node.
    Health = 22,
    /// A call: the node's time.
    Clock = 23,
    /// A call: what the node knows about the history of the caller's replicas.
    History = 24,
    /// A call: attempts of senders whose outcome is unknown.
    Abandoned = 25,
    /// A bulk stream: the whole state of a group, for a replica that is replaced by it.
    Replace = 26,
    /// A bulk stream: work on a shard, and its answers.
    Delegate = 27,
    /// A call: the size of the node's disk and of its shards.
    Usage = 28,
    /// A call: a pulse, or the repetition of a `History` call by its fingerprint.
    Rest = 29,
    /// A call of a witness: up to which log index are the node's files synced?
    Confirm = 30,
    /// A call of a witness: which full replicas remain where it was dropped?
    Placement = 31,
    /// A call: probes a link, and exchanges the state of both nodes' links.
    Links = 32,
    /// A stream: carries another one on the control lane, around a broken link.
    Detour = 33,
    /// A bulk stream: the same for the bulk lane.
    BulkDetour = 34,
}

/// A connection of its own per peer, with its own congestion control.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lane {
    /// Small and urgent.
    Control,
    /// Large and patient.
    Bulk,
}

impl Service {
    const ALL: [Service; 33] = [
        Service::Vote,
        Service::PreVote,
        Service::Append,
        Service::Heartbeats,
        Service::Transfer,
        Service::Snapshot,
        Service::Bodies,
        Service::Propose,
        Service::ReadIndex,
        Service::View,
        Service::Watch,
        Service::Status,
        Service::Stage,
        Service::Configure,
        Service::Members,
        Service::Notice,
        Service::DeferredNames,
        Service::Question,
        Service::Scrub,
        Service::Handover,
        Service::Health,
        Service::Clock,
        Service::History,
        Service::Abandoned,
        Service::Replace,
        Service::Delegate,
        Service::Usage,
        Service::Rest,
        Service::Confirm,
        Service::Placement,
        Service::Links,
        Service::Detour,
        Service::BulkDetour,
    ];

    /// The service of a number on the wire.
    pub fn of_number(number: u8) -> Option<Self> {
        Self::ALL.into_iter().find(|service| *service as u8 == number)
    }

    /// The connection that it uses.
    pub fn lane(self) -> Lane {
        use Service::{Bodies, BulkDetour, Delegate, Replace, Snapshot, Stage};
        match self {
            Snapshot | Bodies | Stage | Replace | Delegate | BulkDetour => Lane::Bulk,
            _ => Lane::Control,
        }
    }

    /// Whether it is a long-lived stream; otherwise it is a call.
    pub fn is_stream(self) -> bool {
        use Service::{Append, Bodies, BulkDetour, Delegate, Detour, Replace, Snapshot, Stage, View, Watch};
        matches!(self, Append | Snapshot | Bodies | View | Watch | Stage | Replace | Delegate | Detour | BulkDetour)
    }

    /// A higher priority is sent first on a connection: elections and heartbeats before everything else.
    pub(super) fn priority(self) -> i32 {
        use Service::{Heartbeats, History, Links, PreVote, Rest, Transfer, Vote};
        i32::from(matches!(self, Vote | PreVote | Heartbeats | Transfer | History | Rest | Links))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_name_one_service_each_and_others_none() {
        let known: Vec<u8> = (0..=u8::MAX).filter(|number| Service::of_number(*number).is_some()).collect();
        assert_eq!(known, (1..=34).filter(|number| *number != 14).collect::<Vec<u8>>());
        assert!(known.iter().all(|number| Service::of_number(*number).map(|service| service as u8) == Some(*number)));
    }

    #[test]
    fn only_streams_are_bulk() {
        assert!(Service::ALL.iter().all(|service| service.lane() == Lane::Control || service.is_stream()));
    }
}
