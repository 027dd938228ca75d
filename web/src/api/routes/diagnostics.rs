//! Status, trace, reports, checks and alerts.

use crate::api::prelude::*;
use mail_api::admin::{AlertCommand, AlertReply, DoctorRequest, StatusReport, VerifyItem};

inputs! {
    struct TraceQuery {
        /// A message id, address, domain or host.
        about: String,
    }
    struct ReportQuery { domain: Option<String> }
    struct Checks {
        /// Also contacts a well-known mail server and block lists.
        #[serde(default)]
        outside_checks: bool,
    }
}

pub fn routes() -> Vec<Route> {
    vec![
        get("/status", "showStatus", "Show the state of this node and the cluster", |call, _: Nothing| status(call)),
        get("/trace", "trace", "Follow messages through all nodes", async |call, TraceQuery { about }| {
            let command = AdminCommand::Trace { about };
            ask!(call, command, AdminReply::Trace(report) => report)
        }),
        get("/reports", "listReports", "List DMARC and TLS reports", async |call, ReportQuery { domain }| {
            let command = AdminCommand::ReportList { domain };
            ask!(call, command, AdminReply::Reports(reports) => reports)
        }),
        post("/doctor", "runDoctor", "Check DNS, ports and certificates", async |call, Checks { outside_checks }| {
            let command = AdminCommand::Doctor(DoctorRequest { outside_checks });
            ask!(call, command, AdminReply::Findings(items) => Items::all(items))
        }),
        get("/alerts", "listAlerts", "List open alerts", async |call, _: Nothing| {
            let command = AdminCommand::Alert(AlertCommand::List);
            ask!(call, command, AdminReply::Alert(AlertReply::List(list)) => list)
        }),
        post("/alerts/test", "testAlerts", "Send a test alert", async |call, _: Nothing| {
            let command = AdminCommand::Alert(AlertCommand::Test);
            ask!(call, command, AdminReply::Alert(AlertReply::Tested(items)) => Items::all(items))
        }),
        get("/verification", "showVerification", "Show each node's last scrub", |call, _: Nothing| verify(call, false)),
        post("/verification", "startVerification", "Start a scrub on all nodes", |call, _: Nothing| verify(call, true)),
    ]
}

async fn status(call: Call) -> Result<StatusReport, Problem> {
    ask!(call, AdminCommand::Status, AdminReply::Status(report) => *report)
}

async fn verify(call: Call, start: bool) -> Result<Items<VerifyItem>, Problem> {
    ask!(call, AdminCommand::Verify { start }, AdminReply::Verify(items) => Items::all(items))
}
