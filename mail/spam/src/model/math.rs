//! Arithmetic that gives the same bits on every platform: only operations that IEEE 754 rounds exactly, in a fixed
//! order. `exp` and `ln` are not among them.

use super::Label;
use crate::features::Features;

/// AdaGrad's learning rate.
const RATE: f32 = 1.0;

/// Bounds the first steps of a feature.
const DAMPING: f32 = 0.005;

/// The label (0 or 1) minus the probability of spam that a logit stands for.
pub(super) fn error(label: Label, logit: f32) -> f32 {
    // e^x is about (1 + x/256)^256.
    let odds = (0..8).fold(1.0 + logit.abs().min(30.0) / 256.0, |power: f32, _| power * power);
    let is_right = logit * label.sign() > 0.0;
    label.sign() * if is_right { 1.0 } else { odds } / (1.0 + odds)
}

/// The value of each feature, which gives every message the length 1.
pub(super) fn value(features: &Features) -> f32 {
    1.0 / (features.hashes().len().max(1) as f32).sqrt()
}

/// The change of a weight, given the sum of its squared gradients.
pub(super) fn step(gradient: f32, squares: f32) -> f32 {
    RATE * gradient / (DAMPING + squares.sqrt())
}

/// The place of a hash in a table.
pub(super) fn slot(hash: u32, slots: usize) -> usize {
    ((u64::from(hash.wrapping_mul(0x9e37_79b1)) * slots as u64) >> 32) as usize
}

/// SplitMix64's output function, a permutation.
pub(super) fn mix(number: u64) -> u64 {
    let number = number.wrapping_add(0x9e37_79b9_7f4a_7c15);
    let number = (number ^ (number >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let number = (number ^ (number >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    number ^ (number >> 31)
}
