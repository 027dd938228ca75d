//! Administration on a witness: which commands it takes, and its promotion to a full node.

use super::service::NodeAdmin;
use super::{AdminCommand, AdminError, AdminReply};
use crate::config::{Config, services};
use crate::net::{self, NetworkError};
use futures::FutureExt;
use futures::future::BoxFuture;
use mail_api::AdminService;
use mail_api::admin::command::{
    AlertList, ClusterSalvage, Doctor, LostMailRemove, SettingsList, Status, Summary, Trace,
};
use mail_api::admin::{Caller, Command};
use std::io::ErrorKind;
use std::sync::Arc;

/// Passes on the commands that need neither mail nor the services of a full node, and refuses all others.
pub struct OnWitness(pub Arc<dyn AdminService>);

impl AdminService for OnWitness {
    fn handle(&self, caller: Caller, command: AdminCommand) -> BoxFuture<'_, Result<AdminReply, AdminError>> {
        if runs_on_witness(&command) {
            return self.0.handle(caller, command);
        }
        let error = AdminError::refused("this node is a witness").remedy("run the command on a full node");
        std::future::ready(Err(error)).boxed()
    }
}

fn runs_on_witness(command: &AdminCommand) -> bool {
    // A salvage would put the only copies of a whole node's mail on this small disk, which must stay free for new mail.
    // Removing lost mail needs the backup, which a witness may be unable to reach.
    let needs_full_node = ClusterSalvage::of(command).is_some() || LostMailRemove::of(command).is_some();
    (matches!(command, AdminCommand::Cluster(_)) && !needs_full_node)
        || Status::of(command).is_some()
        || Doctor::of(command).is_some()
        || Summary::of(command).is_some()
        || Trace::of(command).is_some()
        || AlertList::of(command).is_some()
        || SettingsList::of(command).is_some()
}

/// Schedules the promotion and stops the node. Returns whether it starts again by itself.
pub(super) async fn promote(NodeAdmin { services, facts }: &NodeAdmin) -> Result<bool, AdminError> {
    if !services.cluster.is_witness() {
        return Err(AdminError::refused("this is a full node already").remedy("run the command on the witness"));
    }
    check_ports(&services.config).map_err(|error| AdminError::refused(format!("not promoted: {error}")))?;
    services.cluster.promote().await.map_err(|error| AdminError::refused(format!("not promoted: {error}")))?;
    facts.restart.cancel();
    Ok(services.config.can_restart)
}

/// Binds and releases the ports that a full node requires. If it then failed to start, the cluster would lack its vote.
fn check_ports(config: &Config) -> Result<(), NetworkError> {
    for service in services().into_iter().filter(|service| !config.binds(*service) && !config.is_optional(*service)) {
        for address in config.listeners.get(&service).into_iter().flatten() {
            match net::bind(service.name(), *address) {
                // This process has given up root, and the next one has it again.
                Err(NetworkError::Bind { error, .. })
                    if error.kind() == ErrorKind::PermissionDenied && !config.can_restart => {}
                Err(error) => return Err(error),
                Ok(_) => {}
            }
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::{Service, Settings};
    use mail_api::admin::command;

    struct Replays;

    impl AdminService for Replays {
        fn handle(&self, _: Caller, _: AdminCommand) -> BoxFuture<'_, Result<AdminReply, AdminError>> {
            async { Ok(AdminReply::Replayed) }.boxed()
        }
    }

    #[tokio::test]
    async fn a_witness_refuses_the_commands_of_a_full_node() {
        let witness = OnWitness(Arc::new(Replays));
        let taken: [AdminCommand; 5] = [
            Status.into(),
            command::NodePromote.into(),
            command::TokenList.into(),
            command::SetAside { assign: Some(("a@example.org".into(), "b@example.org".into())) }.into(),
            command::Verify { start: true }.into(),
        ];
        for command in taken {
            assert_eq!(witness.handle(Caller::local("test"), command).await, Ok(AdminReply::Replayed));
        }
        let refused: [AdminCommand; 5] = [
            LostMailRemove { bodies: Vec::new() }.into(),
            command::BackupOff.into(),
            command::AlertTest.into(),
            command::QueueShow { id: "1".into() }.into(),
            ClusterSalvage { directory: "old".into() }.into(),
        ];
        for command in refused {
            let error = witness.handle(Caller::local("test"), command).await.unwrap_err();
            assert!(error.is_refusal() && error.text.contains("on a full node"), "{error}");
        }
    }

    #[test]
    fn a_mail_port_in_use_prevents_the_promotion() {
        let data = tempfile::tempdir().unwrap();
        let bind = Some(vec![std::net::Ipv4Addr::LOCALHOST.into()]);
        let settings = Settings { data: Some(data.path().into()), bind, ephemeral_ports: true, ..Settings::default() };
        let mut config = Config { witness: true, ..Config::settle(settings).unwrap() };
        check_ports(&config).unwrap();
        let other = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        config.listeners.insert(Service::Smtp, vec![other.local_addr().unwrap()]);
        assert!(matches!(check_ports(&config), Err(NetworkError::Bind { name: "smtp", .. })));
    }
}
