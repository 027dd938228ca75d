//! Bounds of the spam filter. Those of its rows are in `model`, and those of its features and rules in `spam`.

pub mod evidence;
