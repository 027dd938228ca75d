//! The admin socket: commands of the CLI, length-prefixed JSON over a Unix socket in the data directory that only the
//! owner of the node can open. The protocol and its client know nothing of the node; `mail_operations::admin` executes the
//! commands, and hands those about this machine back to the files here.

mod client;
mod dns;
mod dns_check;
mod doctor;
mod findings;
mod frame;
mod operator;
mod protocol;
mod readiness;
mod repair;
mod reports;
mod server;
mod service;
mod setup;
mod socket;
mod stage;
mod status;
mod trace;
mod transfer;
mod verify;
mod witness;

pub use client::{Client, ClientError};
pub use dns_check::check as check_dns;
pub use mail_api::admin::{
    AccessItem, AccountItem, AdminCommand, AdminError, AdminReply, Adopt, AliasItem, DkimKeyItem, DnsCheckItem,
    DnsRecordItem, DomainItem, FolderItem, FolderUse, GroupItem, ImportFact, ImportItem, ImportOutcome, ImportPlace,
    InvitationItem, Labels, ListenerItem, MessageItem, MoveItem, NodeItem, NodeStanding, Page, QueueChange,
    QueueFilter, QueueItem, QuotaItem, ReceivedReports, RecipientItem, RemovedAccount, RepairReport, ReplicaItem,
    ReportItem, ReportSourceItem, SecondFactorItem, SendingLimitChange, SendingLimitItem, ShardItem, SieveFailureItem,
    StatusReport, TokenItem, TraceItem, TraceReport, TransferRequest, group_name,
};
pub use mail_core::health::fault_tolerance::{ranges, some_of};
pub use readiness::obstacle;
pub use server::serve;
pub use service::{NodeFacts, commands};
pub use socket::bind;
pub use stage::{Serving, Stage};
pub use transfer::{Connections, TransferClient, Transfers};
pub use witness::OnWitness;

/// The socket's name in the data directory.
pub const SOCKET_NAME: &str = "admin.sock";
