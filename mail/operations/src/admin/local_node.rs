//! What administration needs from the machine that it runs on: its configuration, listeners, files and DNS.

use super::Admin;
use super::people::account_lines::Accounts;
use futures::future::BoxFuture;
use mail_api::admin::{Execute, LocalCertificate, VerifyItem, command};
use mail_api::execute;
use mail_core::dns::Resolver;
use mail_core::health::{Finding, Findings};

/// Passes these commands on to the machine, for which [`Admin`] provides the cluster's part of the reply.
macro_rules! local_commands {
    ($($name:ident),+) => {
        /// Executes the commands that are about this machine.
        pub trait LocalCommands: $(Execute<command::$name, Admin> +)+ {}
        impl<N: $(Execute<command::$name, Admin> +)+> LocalCommands for N {}

        execute! { admin: Admin;
            $($name as command => admin.services.local_node.execute(admin, command).await,)+
        }
    };
}

local_commands!(AlertList, AlertTest, DnsRecords, Doctor, NodePromote, ReportList, ShardRepair, Status, Trace, Verify);

/// The machine that [`Admin`] runs on.
pub trait LocalNode: LocalCommands + Send + Sync {
    /// What is wrong with its certificates, listeners, files, milters and relays.
    fn findings(&self) -> BoxFuture<'_, Findings> {
        Box::pin(async { Findings::default() })
    }

    /// The damage that each node has found; a node that does not answer at once lists no groups.
    fn damage(&self) -> BoxFuture<'_, Vec<VerifyItem>> {
        Box::pin(async { Vec::new() })
    }

    /// The open alerts whose checks are too costly to repeat for each survey. Blocks.
    fn open_alerts(&self) -> Vec<Finding> {
        Vec::new()
    }

    /// Parses a file of accounts in any format. Blocks.
    ///
    /// # Errors
    /// When no line can be read.
    fn parse_accounts(&self, bytes: &[u8]) -> Result<Accounts, String>;

    /// The machine's part of setup; `None` for a simulated one.
    fn setup_host(&self) -> Option<&dyn super::setup::SetupHost> {
        None
    }

    /// A resolver like that of incoming mail; `None` if the machine has none. Blocks.
    fn resolver(&self) -> Option<Box<dyn Resolver>> {
        None
    }

    /// The certificate on this node's disk.
    fn certificate(&self) -> Option<LocalCertificate>;

    /// Where users reach the webmail, such as `https://mail.example.org`; `None` without an HTTPS listener.
    fn webmail_origin(&self) -> Option<String>;
}
