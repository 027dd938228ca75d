//! Delegated work gives each answer once and in order, whichever nodes fail meanwhile. Work that is not repeatable may
//! end early as unavailable, and never begins twice (I8).

use crate::world::delegation::{Count, delegator};
use crate::world::{LOOK, World, shard_of};
use cluster::runtime::sleep;
use mail_core::delegation::Target;
use model::AccountId;
use protocols_base::store::StoreError;
use std::sync::Arc;

const ANSWERS: u32 = 10;

/// Runs so many pieces of work, each from a random machine.
pub async fn run(world: Arc<World>, steps: u64) {
    for step in 0..steps {
        sleep(LOOK).await;
        let (account, once) = (AccountId(step), (step % 3 == 2).then_some(step));
        let (target, context) = (Target { shard: shard_of(account), account }, Arc::downgrade(&world));
        let asked = world.ask(world.any_machine(), move |cluster| async move {
            let mut answers = delegator(cluster).stream(target, Count { numbers: 0..ANSWERS, once }, &context);
            let mut numbers = Vec::new();
            loop {
                match answers.next().await {
                    Ok(Some(number)) if number as usize == numbers.len() => numbers.push(number),
                    // At once, because this machine may not live to the end of the work.
                    Ok(Some(number)) => break ([numbers, vec![number]].concat(), None),
                    ended => break (numbers, ended.err()),
                }
            }
        });
        let Some((numbers, error)) = asked.await else { continue };
        let may_end = match error {
            None => numbers.len() == ANSWERS as usize,
            Some(error) => error == StoreError::Unavailable && once.is_some(),
        };
        if !may_end || !numbers.iter().copied().eq((0..ANSWERS).take(numbers.len())) {
            world.violation(format!("delegation: work {step} answered {numbers:?} and ended with {error:?}"));
        }
    }
}
