//! A value that can change while the node runs. Its reader does not know where it comes from.

use std::sync::Arc;

/// Gives the value in force. A plain value converts to one that never changes.
#[derive(Clone)]
pub struct Live<T>(Arc<dyn Fn() -> T + Send + Sync>);

impl<T> Live<T> {
    /// `read` is called for each message or connection, so it must be quick.
    pub fn new(read: impl Fn() -> T + Send + Sync + 'static) -> Live<T> {
        Live(Arc::new(read))
    }

    /// The value now.
    pub fn get(&self) -> T {
        (self.0)()
    }
}

impl<T: Clone + Send + Sync + 'static> From<T> for Live<T> {
    fn from(value: T) -> Live<T> {
        Live::new(move || value.clone())
    }
}

impl<T: Default + 'static> Default for Live<T> {
    fn default() -> Live<T> {
        Live::new(T::default)
    }
}
