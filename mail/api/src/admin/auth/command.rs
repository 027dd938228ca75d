//! Arguments and replies of the `auth` commands. A field is only ever added with a default.

use super::{AuthStep, Source, SourceOptions, SourceSecret, SyncReport, SyncStatus};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The path of the redirect URI, to which a browser returns from an OpenID provider.
pub const SIGN_ON_CALLBACK: &str = "/login/sso/callback";

/// A source to be stored.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct SourceChange {
    /// Its whole configuration.
    pub source: Source,
    /// Whether it is stored only if it works.
    pub probe: bool,
}

/// A source with its state.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct SourceItem {
    /// With its secret masked.
    pub source: Source,
    /// Of PAM and LDAP.
    pub sync: Option<SyncStatus>,
    /// What is wrong with its synchronisation, and what to do.
    pub problem: Option<String>,
    /// To be registered at an OpenID provider.
    pub redirect_uri: Option<String>,
}

/// A source has been stored.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct SourceStored {
    /// Of the probe.
    pub steps: Vec<AuthStep>,
    /// To be registered at an OpenID provider.
    pub redirect_uri: Option<String>,
    /// With `adopt`: the accounts that it takes over for whichever user has their address, the oldest first.
    pub adoptable: Vec<String>,
    /// How many more there are than fit into the reply.
    pub adoptable_omitted: u64,
}

/// The result of `auth test`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct LoginTest {
    /// What a login would get.
    pub outcome: LoginOutcome,
    /// In order.
    pub steps: Vec<AuthStep>,
}

/// What a login would get.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "kebab-case")]
pub enum LoginOutcome {
    /// The password is right.
    Accepted,
    /// No obstacle was found, but no password was checked.
    Possible,
    /// A permanent failure.
    Rejected,
    /// A temporary failure.
    Unavailable,
}

/// A synchronisation on request. It has ended when it has a report or an error.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct SyncJob {
    /// Valid until its node restarts.
    pub id: String,
    /// The source's name.
    pub source: String,
    /// What was changed, or would be.
    pub report: Option<SyncReport>,
    /// Why it failed.
    pub error: Option<String>,
}

impl SyncJob {
    /// Whether it has not ended yet.
    pub fn is_running(&self) -> bool {
        self.report.is_none() && self.error.is_none()
    }
}

impl SourceOptions {
    /// As on the command line.
    pub fn kind(&self) -> &'static str {
        match self {
            SourceOptions::Pam(_) => "pam",
            SourceOptions::Ldap(_) => "ldap",
            SourceOptions::Oidc(_) => "oidc",
        }
    }

    /// The bind password or client secret, if one is set.
    pub fn secret(&mut self) -> Option<&mut SourceSecret> {
        match self {
            SourceOptions::Pam(_) => None,
            SourceOptions::Ldap(options) => options.secret().as_mut(),
            SourceOptions::Oidc(options) => options.secret().as_mut(),
        }
    }
}
