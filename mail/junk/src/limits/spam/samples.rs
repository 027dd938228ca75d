//! Bounds of making samples and of deriving the model from them.

use std::time::Duration;

/// How often a node reads one row to see whether the samples have changed.
pub const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The pause after training, as a multiple of its duration: a stream of corrections costs a tenth of one core.
pub const TRAINING_PAUSE_FACTOR: u32 = 9;
/// The longest such pause, so that one stall of the machine does not leave the model behind for long.
pub const TRAINING_PAUSE_MAX: Duration = Duration::from_secs(10);
/// How long the first mail after a start waits for the model.
pub const FIRST_MODEL_WAIT_MAX: Duration = Duration::from_secs(5);
/// Samples decoded at once: about 1 MB.
pub const SAMPLES_PER_READ: usize = 250;
/// Words of a message's text in its key, since spam repeats or omits Message-IDs. Keys are stored: never change it.
pub const MESSAGE_KEY_WORDS: usize = 200;
