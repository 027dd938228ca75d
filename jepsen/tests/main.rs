//! Tests of the `jepsen` program as CI calls it.

mod exit_codes;
