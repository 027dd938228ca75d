//! Coverage marks: the names of rare branches that this thread has reached. The simulation asserts that each named seed
//! still reaches its branch. A release build records none.

use std::cell::RefCell;
use std::collections::BTreeSet;

/// Whether this build records marks.
pub const RECORDS_MARKS: bool = cfg!(any(debug_assertions, planted));

thread_local! {
    static REACHED: RefCell<BTreeSet<&'static str>> = const { RefCell::new(BTreeSet::new()) };
}

/// Records that a branch was reached.
#[inline]
pub fn mark(name: &'static str) {
    mark_if(name, || true);
}

/// As [`mark`]. `is_reached` must do no I/O, or a seed would have another trace in a release build.
#[inline]
pub fn mark_if(name: &'static str, is_reached: impl FnOnce() -> bool) {
    if RECORDS_MARKS && is_reached() {
        REACHED.with_borrow_mut(|reached| reached.insert(name));
    }
}

/// What this thread has reached.
pub fn marks() -> BTreeSet<&'static str> {
    REACHED.with_borrow(Clone::clone)
}
