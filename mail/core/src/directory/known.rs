//! Answers that each message asks for, kept while the directory stays as it is. A view of the rows costs more than the read in it.

use crate::limits::RESOLUTIONS_REMEMBERED_MAX;
use model::ReadError;
use parking_lot::Mutex;
use std::collections::HashMap;

/// Answers `V` by name, all read in one state `S` of the directory.
pub(super) struct Known<S, V>(Mutex<(Option<S>, HashMap<String, V>)>);

impl<S, V> Default for Known<S, V> {
    fn default() -> Self {
        Known(Mutex::new((None, HashMap::new())))
    }
}

impl<S: PartialEq, V: Clone> Known<S, V> {
    /// The answer for `name`. `state` is taken before `read` runs, so that a kept answer is never older than its state. Without a
    /// state nothing is kept.
    pub(super) fn get(
        &self,
        state: Option<S>,
        name: &str,
        read: impl FnOnce() -> Result<V, ReadError>,
    ) -> Result<V, ReadError> {
        if state.is_none() {
            return read();
        }
        {
            let (kept_in, answers) = &*self.0.lock();
            if let Some(answer) = answers.get(name).filter(|_| *kept_in == state) {
                return Ok(answer.clone());
            }
        }
        let answer = read()?;
        let (kept_in, answers) = &mut *self.0.lock();
        if *kept_in != state || answers.len() >= RESOLUTIONS_REMEMBERED_MAX {
            (*kept_in, *answers) = (state, HashMap::new());
        }
        answers.insert(name.to_owned(), answer.clone());
        Ok(answer)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_holds_in_its_state_and_in_no_other() {
        let known = Known::default();
        let get = |state, name, in_rows| known.get(state, name, || Ok(in_rows)).unwrap();
        assert_eq!((get(Some(1), "a", 10), get(Some(1), "b", 20)), (10, 20));
        assert_eq!(get(Some(1), "a", 11), 10);
        assert_eq!((get(Some(2), "a", 11), get(Some(2), "b", 21)), (11, 21));
        assert_eq!((get(None, "a", 12), get(None, "a", 13)), (12, 13));
    }

    #[test]
    fn a_slow_read_of_an_old_state_is_no_answer_in_a_newer_one() {
        let known = Known::default();
        let overtaken = || known.get(Some(2), "a", || Ok("new")).map(|_| "old");
        assert_eq!(known.get(Some(1), "a", overtaken).unwrap(), "old");
        assert_eq!(known.get(Some(2), "a", || Ok("new")).unwrap(), "new");
    }
}
