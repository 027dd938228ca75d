//! The steps of setup that no other route covers, and the test message.

use crate::api::prelude::*;
use mail_api::admin::AcmeOptions;

inputs! {
    struct SetupHost {
        /// The full DNS name of the server.
        hostname: String,
        /// IP addresses for its A and AAAA records; empty for those of its interfaces.
        #[serde(default)]
        public_addresses: Vec<String>,
    }

    struct SetupAdministrator {
        /// Its domain is added. The old address stays as an alias if it is in use.
        address: String,
    }

    struct SetupOutsideChecks {
        /// Whether to test port 25 against Gmail and look up the nodes in Spamhaus and SpamCop.
        enabled: bool,
    }

    struct SetupAcme {
        /// The URL of the CA's directory. This accepts the CA's terms of service.
        directory: String,
    }

    struct TestRecipient {
        /// One address, here or elsewhere.
        to: String,
    }
}

pub fn routes() -> Vec<Route> {
    vec![
        get("/setup", "getSetup", "Show the answers of setup", async |call, _: Nothing| {
            call.run(command::SetupStatus).await
        }),
        put("/setup/administrator", "setUpAdministrator", "Rename the first administrator", administrator),
        put("/setup/host", "setUpHost", "Name the first node, which restarts it", host),
        put("/setup/outside-checks", "setUpOutsideChecks", "Allow or end checks by third parties", outside_checks),
        post("/setup/acme", "setUpAcme", "Turn ACME on, unless there are certificates", acme),
        get("/setup/progress", "getSetupProgress", "Check DNS records and certificate", async |call, _: Nothing| {
            call.run(command::SetupProgress { domain: None, public_addresses: Vec::new() }).await
        }),
        post("/setup/finish", "finishSetup", "End setup and its link", async |call, _: Nothing| {
            call.done(command::SetupFinish).await
        }),
        post("/test-messages", "sendTestMessage", "Send a test message", async |call, body: TestRecipient| {
            call.run(command::SetupTestMessage { to: body.to }).await
        }),
    ]
}

async fn administrator(call: Call, body: SetupAdministrator) -> Result<(), Problem> {
    call.done(command::SetupFirstAddress { address: body.address }).await
}

async fn host(call: Call, body: SetupHost) -> Result<(), Problem> {
    let wrong = |text| Kind::Refused.because(format!("{text:?}: expected an IP address such as 192.0.2.1"));
    let parsed = body.public_addresses.iter().map(|text| text.parse().map_err(|_| wrong(text)));
    let public_addresses = parsed.collect::<Result<_, _>>()?;
    call.done(command::SetupHost { hostname: body.hostname, public_addresses }).await
}

async fn outside_checks(call: Call, body: SetupOutsideChecks) -> Result<(), Problem> {
    call.done(command::SetupOutsideChecks { enabled: body.enabled }).await
}

async fn acme(call: Call, body: SetupAcme) -> Result<(), Problem> {
    let options = Box::new(AcmeOptions { directory: Some(body.directory), ..AcmeOptions::default() });
    call.run(command::SetupAcme(options)).await.map(drop)
}
