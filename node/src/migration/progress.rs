//! How far a copy is: a line that changes on a terminal, and a line for each folder anywhere.

use crate::terminal::printable::printable;
use indicatif::{HumanBytes, ProgressBar, ProgressDrawTarget, ProgressStyle};

/// See the module.
pub struct Progress {
    bar: ProgressBar,
    bytes: u64,
}

impl Progress {
    /// Of about so many messages.
    pub fn new(messages: u64) -> Progress {
        let bar = ProgressBar::with_draw_target(Some(messages), ProgressDrawTarget::stderr());
        let template = "{pos} of {len} messages, {msg}, {per_sec}, {eta} left";
        let style = ProgressStyle::with_template(template).unwrap_or_else(|_| ProgressStyle::default_bar());
        Progress { bar: bar.with_style(style), bytes: 0 }
    }

    /// Some more messages are done, with so many bytes.
    pub fn advance(&mut self, messages: u64, bytes: u64) {
        self.bytes += bytes;
        if !self.bar.is_hidden() {
            self.bar.set_message(HumanBytes(self.bytes).to_string());
        }
        self.bar.inc(messages);
    }

    /// Writes a line to standard error.
    pub fn line(&self, text: &str) {
        self.bar.suspend(|| eprintln!("{}", printable(text)));
    }

    /// Removes the line that changes.
    pub fn finish(&self) {
        self.bar.finish_and_clear();
    }
}
