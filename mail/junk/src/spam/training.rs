//! How far the model's training is, for users.

use crate::spam::Samples;
use mail_api::account::LackingSamples;
use spam::Label;

impl Samples {
    /// From this node's model, without reading samples; `None` while the filter is off.
    pub async fn lacking_samples(&self) -> Option<LackingSamples> {
        if !self.node.is_on() {
            return None;
        }
        let model = self.trained_model().await;
        Some(LackingSamples { spam: model.lacking(Label::Spam), ham: model.lacking(Label::Ham) })
    }
}
