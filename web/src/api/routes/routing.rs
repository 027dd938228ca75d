//! The routing table.

use super::shared::not_empty;
use crate::api::prelude::*;

inputs! {
    struct NewRules {
        /// Each as `MATCH=ACTION`.
        rules: Vec<String>,
        /// Removes the rules that conflict with these.
        #[serde(default)]
        replace: bool,
        /// Adds them also if they discard or refuse queued mail or an archive's copies.
        #[serde(default)]
        confirmed: bool,
    }
    struct RuleToRemove {
        /// `MATCH=ACTION`, or `MATCH` for all its rules.
        rule: String,
        /// Removes it also if queued mail or an archive's copies are then discarded or refused.
        #[serde(default)]
        confirmed: bool,
    }
    struct RouteQuestion {
        /// The recipient.
        address: String,
        /// The envelope sender; by default the null sender.
        from: Option<String>,
    }
}

pub fn routes() -> Vec<Route> {
    vec![
        get("/routes", "listRoutes", "Show the routing table", async |call, _: Nothing| {
            call.run(command::RouteList).await
        }),
        post("/routes", "addRoutes", "Add rules", async |call, NewRules { rules, replace, confirmed }| {
            let rules = not_empty("rules", rules)?;
            call.run(command::RouteAdd { rules, replace, confirmed }).await
        }),
        delete("/routes", "removeRoute", "Remove a rule", async |call, RuleToRemove { rule, confirmed }| {
            call.run(command::RouteRemove { rules: vec![rule], confirmed }).await
        }),
        get(
            "/routes/explanation",
            "explainRoute",
            "Explain where mail would go",
            async |call, asked: RouteQuestion| {
                call.run(command::RouteExplain { address: asked.address, from: asked.from }).await
            },
        ),
    ]
}
