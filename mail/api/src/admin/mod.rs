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
mod brand;
mod calendar;
mod caller;
mod certificate;
pub mod command;
mod descriptor;
mod dns_lists;
mod doctor;
mod domain_rename;
mod effects;
mod error;
mod group;
mod history;
mod identity;
mod inventory;
mod items;
mod leaver;
mod moving;
mod overview;
mod queue;
mod quota;
mod redaction;
mod repair;
mod reports;
mod retention;
mod roster;
mod routing;
mod search;
mod settings;
mod setup;
mod sieve;
mod spam;
mod status;
mod summary;
mod tenancy;
mod trace;
mod transfer;
mod verify;

pub use access::{AccessItem, SecondFactorItem};
pub use account_table::{AccountTable, LineOutcome, TableLine, TableReport};
pub use address::{AddressChange, Forwarding, Vacation};
pub use alert::{AlertItem, AlertList, AlertTestItem};
pub use api_token::ApiTokenItem;
pub use audit::{AuditItem, AuditPage, AuditQuery};
pub use auth::*;
pub use backup::{
    AccountRestore, BackupAccess, BackupGap, BackupItem, BackupPruned, BackupReply, BackupSet, BackupSize,
    BackupStatus, BackupTarget, BackupVerified, RestoreOptions, RestoreReport, RestoredObjects,
};
pub use backup_job::{BackupJob, BackupSaved};
pub use brand::{Brand, BrandChange, BrandItem, Logo};
pub use calendar::{CalendarLink, CollectionGrant, CollectionItem, CollectionKind, CollectionRights};
pub use caller::{Caller, Credential, Interface, Role, RoleName};
pub use certificate::{
    AcmeOptions, AcmeStatus, CertificateItem, CertificateList, CertificateState, ChallengeKind, HmacKey,
    LocalCertificate,
};
pub use command::{AdminCommand, AdminReply, BackupTask, Command, Execute};
pub use descriptor::{Descriptor, Effect, GROUP_PREFIX, Naming, Place, Reach, Retained, Rights, Risk, Shape};
pub use dns_lists::{DnsListChoice, DnsListState, DnsLists, SuggestedDnsList};
pub use doctor::{DoctorRequest, Finding, Severity};
pub use domain_rename::DomainRenamed;
pub use effects::{ChangeReport, EffectChange, EffectItem, EffectKind, Effects};
pub use error::{AdminError, ErrorCode, ErrorKind};
pub use group::GroupItem;
pub use history::{History, HistorySpan};
pub use identity::{DkimKeyItem, DnsCheckItem, DnsRecordItem};
pub use inventory::{Inventory, InventoryItem};
pub use items::{AccountDetails, AccountItem, AliasItem, DomainItem, ExportPage, ImportItem, ImportOutcome, Page};
pub use leaver::{LeaveReport, LeaveStep, LeaveStepKind};
pub use moving::{FolderShare, MaskItem};
pub use overview::{
    Attention, AttentionKind, AttentionLevel, ClusterMap, ClusterNode, DiskSpace, Health, HealthState, JobItem,
    Overview,
};
pub use queue::{QueueChange, QueueFilter, QueueItem, RecipientItem, SendingLimitChange, SendingLimitItem};
pub use quota::QuotaItem;
pub use redaction::{Note, Viewer};
pub use repair::RepairReport;
pub use reports::{ReceivedReports, ReportItem, ReportSourceItem, UnreadableReport};
pub use retention::FolderRetention;
pub use roster::{
    BrokenLink, CopyProgress, DiskState, InvitationItem, LinkCause, MoveItem, NodeItem, NodeStanding, RemovedAccount,
    ReplicaItem, ReplicaObstacle, ShardItem, TokenItem, ZoneItem, group_name,
};
pub use routing::{RouteExplanation, RouteItem, RouteKind, RouteStep, RouteStepKind, RouteTable, masked_rule};
pub use search::{
    AccountOrder, AccountPage, AccountSearch, AliasPage, AliasSearch, DomainPage, DomainSearch, QueueCounts,
    QueueDetails, QueueEntry, QueuePage, QueueSearch, QueueState,
};
pub use settings::{
    SECRET_MASK, SettingChange, SettingItem, SettingOverride, SettingSource, SettingTexts, SettingsEdit,
    SettingsOutcome, SettingsRevision,
};
pub use setup::{
    HostnameChange, PendingCertificate, RelayProvider, SetupAdministrator, SetupDomain, SetupProgress, SetupStatus,
    TestMessage,
};
pub use sieve::{SieveFailureItem, UserScriptItem, UserScriptText};
pub use spam::*;
pub use status::{ListenerItem, StatusReport, UnavailableListener};
pub use summary::{MailSummary, SummaryNode};
pub use tenancy::Tenancy;
pub use trace::{TraceItem, TraceReport};
pub use transfer::{
    AddressBookItem, Adopt, CalendarFile, EventItem, FirstFoldersChunk, FolderItem, FolderUse, ImportFact, ImportPlace,
    Labels, MessageItem, ResourceItem, ResourceOutcome, TransferReply, TransferRequest,
};
pub use verify::{DamagedMessage, LostItem, LostKind, LostPage, LostRemoval, Salvaged, SetAsideItem, VerifyItem};
