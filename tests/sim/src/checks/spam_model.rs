//! Every node's spam model becomes the one that its rows give when trained from nothing (I13), whatever it has been
//! through. No sample outlives its account. `replicas.rs` checks that the rows are the same everywhere.

use crate::administration::on;
use crate::world::World;
use crate::world::admin_node::Node;
use cluster::runtime::sleep;
use model::directory::spam::{Label, StoredSample, samples_after};
use model::directory::view;
use model::{Read, ReadError};
use spam::{Features, Model, Sample, Trainer};
use std::sync::Arc;
use std::time::Duration;

/// Longer than a node pauses between trainings.
const TIMEOUT_SECONDS: u32 = 20;

/// To be called after the faults.
pub async fn check(world: &World) {
    for machine in world.full_machines() {
        if let Some(Err(ReadError(difference))) = on(world, machine, converge).await {
            world.violation(format!("spam: machine {machine}: {difference}"));
        }
    }
}

async fn converge(node: Arc<Node>) -> Result<(), ReadError> {
    for _ in 0..TIMEOUT_SECONDS {
        if node.directory.catch_up().await && compare(&node).is_ok() {
            return Ok(());
        }
        sleep(Duration::from_secs(1)).await;
    }
    compare(&node)
}

fn compare(node: &Node) -> Result<(), ReadError> {
    let summary = |model: Model| (model.samples(spam::Label::Ham), model.samples(spam::Label::Spam), model.digest());
    let (actual, expected) = (summary(node.spam.samples.model()), summary(node.directory.with_rows(train)?));
    if actual == expected { Ok(()) } else { Err(ReadError(format!("the model is {actual:?}, not {expected:?}"))) }
}

fn train(rows: &dyn Read) -> Result<Model, ReadError> {
    let mut trainer = Trainer::default();
    for StoredSample { sequence, sample, .. } in samples_after(rows, 0, usize::MAX)? {
        if let Some(account) = sample.account
            && view::account(rows, account)?.is_none()
        {
            return Err(ReadError(format!("sample {sequence} belongs to the removed {account:?}")));
        }
        let account = sample.account.map(|account| account.0);
        let label = if sample.label == Label::Spam { spam::Label::Spam } else { spam::Label::Ham };
        trainer.insert(sequence, Sample { account, label, features: Features::from_hashes(sample.features) });
    }
    Ok(trainer.model())
}
