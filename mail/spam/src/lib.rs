//! The pure part of the spam filter: features, model, rules and the verdict.
