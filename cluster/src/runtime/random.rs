//! Random numbers: the system's, or the simulation's.

use super::simulation;

/// Fills `bytes` with random ones.
pub fn fill_random(bytes: &mut [u8]) -> Result<(), getrandom::Error> {
    let Some(simulation) = simulation::current() else {
        return getrandom::fill(bytes);
    };
    for some in bytes.chunks_mut(8) {
        some.iter_mut().zip(simulation.random().to_le_bytes()).for_each(|(byte, drawn)| *byte = drawn);
    }
    Ok(())
}

/// As many random bytes as the caller needs.
pub fn random_bytes<const N: usize>() -> Result<[u8; N], getrandom::Error> {
    let mut bytes = [0; N];
    fill_random(&mut bytes)?;
    Ok(bytes)
}

/// The simulation's next random number; `None` outside of one.
pub fn random() -> Option<u64> {
    simulation::current().map(|simulation| simulation.random())
}
