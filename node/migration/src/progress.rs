//! How far a copy is: a line that changes on a terminal, and a line for each folder anywhere.

use indicatif::{HumanBytes, MultiProgress, ProgressBar, ProgressStyle};
use node_server::terminal::printable::printable;
use std::sync::LazyLock;

/// The changing lines on standard error, one for each copy under way.
static BARS: LazyLock<MultiProgress> = LazyLock::new(MultiProgress::new);

/// See the module.
pub struct Progress {
    bar: ProgressBar,
    bytes: u64,
}

/// Writes a line to standard error, above the lines that change.
pub fn print_line(text: &str) {
    BARS.suspend(|| eprintln!("{}", printable(text)));
}

impl Progress {
    /// Of about so many messages.
    pub fn new(messages: u64) -> Progress {
        let template = "{prefix}{pos} of {len} messages, {msg}, {per_sec}, {eta} left";
        let style = ProgressStyle::with_template(template).unwrap_or_else(|_| ProgressStyle::default_bar());
        let bar = ProgressBar::new(messages).with_style(style).with_message(HumanBytes(0).to_string());
        Progress { bar: BARS.add(bar), bytes: 0 }
    }

    /// Begins each line with a name.
    pub fn set_name(&self, name: &str) {
        self.bar.set_prefix(format!("{}: ", printable(name)));
    }

    /// Sets the number of messages, once it is known.
    pub fn set_total(&self, messages: u64) {
        self.bar.set_length(messages);
        self.bar.reset();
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
        print_line(&(self.bar.prefix() + text));
    }

    /// Removes the line that changes.
    pub fn finish(&self) {
        self.bar.finish_and_clear();
    }
}
