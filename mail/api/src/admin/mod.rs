//! Administration: commands, replies and what they are made of.

mod api_token;
mod audit;
mod auth;
mod caller;
pub mod command;
mod descriptor;
mod error;
mod flow;
mod hosting;
mod operation;
mod people;
mod redaction;
mod search;
mod settings;
mod setup;
mod spam;
mod transfer;

pub use api_token::ApiTokenItem;
pub use audit::{AuditItem, AuditPage, AuditQuery};
pub use auth::*;
pub use caller::{Caller, Credential, Interface, Role, RoleName};
pub use command::{AdminCommand, AdminReply, BackupTask, Command, Execute};
pub use descriptor::{Descriptor, Effect, GROUP_PREFIX, Naming, Place, Reach, Retained, Rights, Risk, Shape};
pub use error::{AdminError, ErrorCode, ErrorKind};
pub use flow::dns_lists::{DnsListChoice, DnsListState, DnsLists, SuggestedDnsList};
pub use flow::queue::{QueueChange, QueueFilter, QueueItem, RecipientItem, SendingLimitChange, SendingLimitItem};
pub use flow::reports::{ReceivedReports, ReportItem, ReportSourceItem, UnreadableReport};
pub use flow::routing::{RouteExplanation, RouteItem, RouteKind, RouteStep, RouteStepKind, RouteTable, masked_rule};
pub use flow::trace::{TraceItem, TraceReport};
pub use hosting::brand::{Brand, BrandChange, BrandItem, Logo};
pub use hosting::certificate::{
    AcmeOptions, AcmeStatus, CertificateItem, CertificateList, CertificateState, ChallengeKind, HmacKey,
    LocalCertificate,
};
pub use hosting::domain_rename::DomainRenamed;
pub use hosting::identity::{DkimKeyItem, DnsCheckItem, DnsRecordItem};
pub use hosting::moving::{FolderShare, MaskItem};
pub use hosting::tenancy::Tenancy;
pub use operation::alert::{AlertItem, AlertList, AlertTestItem};
pub use operation::backup::{
    AccountRestore, BackupAccess, BackupGap, BackupItem, BackupPruned, BackupReply, BackupSet, BackupSize,
    BackupStatus, BackupTarget, BackupVerified, RestoreOptions, RestoreReport, RestoredObjects,
};
pub use operation::backup_job::{BackupJob, BackupSaved};
pub use operation::doctor::{DoctorRequest, Finding, Severity};
pub use operation::history::{History, HistorySpan};
pub use operation::overview::{
    Attention, AttentionKind, AttentionLevel, ClusterMap, ClusterNode, DiskSpace, Health, HealthState, JobItem,
    Overview,
};
pub use operation::repair::RepairReport;
pub use operation::roster::{
    BrokenLink, CopyProgress, DiskState, InvitationItem, LinkCause, MoveItem, NodeItem, NodeStanding, RemovedAccount,
    ReplicaItem, ReplicaObstacle, ShardItem, TokenItem, ZoneItem, group_name,
};
pub use operation::status::{ListenerItem, StatusReport, UnavailableListener};
pub use operation::summary::{MailSummary, SummaryNode};
pub use operation::verify::{
    DamagedMessage, LostItem, LostKind, LostPage, LostRemoval, Salvaged, SetAsideItem, VerifyItem,
};
pub use people::access::{AccessItem, SecondFactorItem};
pub use people::account_table::{AccountTable, LineOutcome, TableLine, TableReport};
pub use people::address::{AddressChange, Forwarding, Vacation};
pub use people::calendar::{CalendarLink, CollectionGrant, CollectionItem, CollectionKind, CollectionRights};
pub use people::effects::{ChangeReport, EffectChange, EffectItem, EffectKind, Effects};
pub use people::group::GroupItem;
pub use people::inventory::{Inventory, InventoryItem};
pub use people::items::{
    AccountDetails, AccountItem, AliasItem, DomainItem, ExportPage, ImportItem, ImportOutcome, Page,
};
pub use people::leaver::{LeaveReport, LeaveStep, LeaveStepKind};
pub use people::quota::QuotaItem;
pub use people::retention::FolderRetention;
pub use people::sieve::{SieveFailureItem, UserScriptItem, UserScriptText};
pub use redaction::{Note, Viewer};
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
pub use spam::*;
pub use transfer::{
    AddressBookItem, Adopt, CalendarFile, EventItem, FirstFoldersChunk, FolderItem, FolderUse, ImportFact, ImportPlace,
    Labels, MessageItem, ResourceItem, ResourceOutcome, TransferReply, TransferRequest,
};
