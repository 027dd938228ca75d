//! Administration: commands, replies and what they are made of.

mod access;
mod account_table;
mod address;
mod alert;
mod api_token;
mod audit;
mod auth;
mod backup;
mod backup_job;
mod caller;
mod certificate;
mod command;
mod console;
mod danger;
mod display;
mod doctor;
mod group;
mod history;
mod identity;
mod items;
mod overview;
mod queue;
mod quota;
mod repair;
mod reply;
mod reports;
mod roster;
mod search;
mod settings;
mod setup;
mod sieve;
mod spam;
mod trace;
mod transfer;
mod verify;

pub use access::{AccessChange, AccessItem, SecondFactorItem};
pub use account_table::{AccountTable, LineOutcome, TableLine, TableReport};
pub use address::{AddressChange, AddressCommand, Forwarding, Vacation};
pub use alert::{AlertCommand, AlertItem, AlertList, AlertReply, AlertTestItem};
pub use api_token::{ApiTokenCommand, ApiTokenItem};
pub use audit::{AuditItem, AuditPage, AuditQuery};
pub use auth::*;
pub use backup::{
    AccountRestore, BackupAccess, BackupCommand, BackupGap, BackupItem, BackupReply, BackupSize, BackupStatus,
    BackupTarget, BackupVerified, RestoreOptions, RestoreReport,
};
pub use backup_job::{BackupJob, BackupSaved};
pub use caller::{Caller, Credential, Interface, Role, RoleName};
pub use certificate::{
    AcmeOptions, AcmeStatus, CertificateCommand, CertificateItem, CertificateList, CertificateReply, CertificateState,
    ChallengeKind, HmacKey, LocalCertificate,
};
pub use command::{AdminCommand, Page};
pub use console::{ConsoleCommand, ConsoleReply};
pub use doctor::{DoctorRequest, Finding, Severity};
pub use group::GroupItem;
pub use history::{History, HistorySpan};
pub use identity::{DkimChange, DkimKeyItem, DnsCheckItem, DnsRecordItem};
pub use items::{AccountDetails, AccountItem, AliasItem, DomainItem, ImportItem, ImportOutcome};
pub use overview::{
    Attention, AttentionKind, AttentionLevel, ClusterMap, ClusterNode, DiskSpace, Health, HealthState, JobItem,
    Overview,
};
pub use queue::{QueueChange, QueueFilter, QueueItem, RecipientItem, SendingLimitChange, SendingLimitItem};
pub use quota::{QuotaChange, QuotaItem};
pub use repair::RepairReport;
pub use reply::{AdminError, AdminReply, ListenerItem, StatusReport, UnavailableListener};
pub use reports::{ReceivedReports, ReportItem, ReportSourceItem, UnreadableReport};
pub use roster::{
    DiskState, InvitationItem, MoveItem, NodeItem, NodeStanding, RemovedAccount, ReplicaItem, ReplicaObstacle,
    ShardItem, TokenItem, group_name,
};
pub use search::{
    AccountPage, AccountSearch, AliasPage, AliasSearch, DomainPage, DomainSearch, QueueCounts, QueueDetails,
    QueueEntry, QueuePage, QueueSearch, QueueState,
};
pub use settings::{
    SECRET_MASK, SettingChange, SettingItem, SettingOverride, SettingSource, SettingTexts, SettingsCommand,
    SettingsEdit, SettingsOutcome, SettingsReply, SettingsRevision,
};
pub use setup::{
    HostnameChange, PendingCertificate, SetupCommand, SetupProgress, SetupReply, SetupStatus, TestMessage,
};
pub use sieve::SieveFailureItem;
pub use spam::*;
pub use trace::{TraceItem, TraceReport};
pub use transfer::{Adopt, FolderItem, FolderUse, Labels, MessageItem, TransferReply, TransferRequest};
pub use verify::{DamagedMessage, SetAsideItem, VerifyItem};
