//! PatchObject (RFC 8620 section 5.3): an update of an object by paths into it.

use super::error::SetError;
use super::object::Members;
use serde_json::Value;
use std::collections::BTreeSet;
use std::ops::Deref;

/// The object with a patch applied. `null` removes a member.
pub fn apply(mut object: Members, patch: Members) -> Result<Members, SetError> {
    if let Some(path) = covered_path::<String>(&patch.keys().cloned().collect()) {
        return Err(invalid(path, "overlaps another patch"));
    }
    for (path, value) in patch {
        let (parents, name) = path.rsplit_once('/').map_or((None, path.as_str()), |(above, name)| (Some(above), name));
        let mut names = parents.into_iter().flat_map(|parents| parents.split('/'));
        // Arrays are replaced as a whole, and all that is above the last name exists already.
        let parent = names.try_fold(&mut object, |at, name| at.get_mut(&unescape(name))?.as_object_mut());
        let parent = parent.ok_or_else(|| invalid(&path, "refers to a path that does not exist"))?;
        match value {
            Value::Null => drop(parent.remove(&unescape(name))),
            value => drop(parent.insert(unescape(name), value)),
        }
    }
    Ok(object)
}

/// A path that lies within another one. Takes one lookup for each path, however deep it is.
fn covered_path<P: Ord + From<String> + Deref<Target = str>>(paths: &BTreeSet<P>) -> Option<&P> {
    paths.iter().find_map(|outer| {
        let prefix = format!("{}/", &**outer);
        paths.range(P::from(prefix.clone())..).next().filter(|path| path.starts_with(&prefix))
    })
}

/// For a type whose properties can only be replaced as a whole.
pub fn refuse_paths(patch: &Members) -> Result<(), SetError> {
    let path = patch.keys().find(|path| path.contains('/'));
    path.map_or(Ok(()), |path| Err(invalid(path, "refers to a path that does not exist")))
}

fn invalid(path: &str, reason: &str) -> SetError {
    SetError::new("invalidPatch", format!("{path} {reason}"))
}

/// A token of a JSON pointer (RFC 6901 section 4).
pub fn unescape(token: &str) -> String {
    token.replace("~1", "/").replace("~0", "~")
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;
    use std::cell::Cell;
    use std::cmp::Ordering;

    thread_local! {
        static COMPARISONS: Cell<usize> = const { Cell::new(0) };
    }

    /// A path that counts its comparisons.
    #[derive(PartialEq, Eq)]
    struct Counted(String);

    impl Ord for Counted {
        fn cmp(&self, other: &Self) -> Ordering {
            COMPARISONS.set(COMPARISONS.get() + 1);
            self.0.cmp(&other.0)
        }
    }

    impl PartialOrd for Counted {
        fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
            Some(self.cmp(other))
        }
    }

    impl From<String> for Counted {
        fn from(path: String) -> Self {
            Counted(path)
        }
    }

    impl Deref for Counted {
        type Target = str;

        fn deref(&self) -> &str {
            &self.0
        }
    }

    fn patched(patch: Value) -> Result<Value, &'static str> {
        let object = json!({ "a": { "b": 1, "c/d": { "e": [1] } }, "f": 2 });
        let members = |value: Value| value.as_object().cloned().unwrap();
        match apply(members(object), members(patch)) {
            Ok(object) => Ok(Value::Object(object)),
            Err(error) => {
                assert_eq!(error.to_json()["type"], "invalidPatch");
                Err("invalidPatch")
            }
        }
    }

    #[test]
    fn overlaps_are_found_without_comparing_every_prefix() {
        assert_eq!(patched(json!({ "a": {}, "a-b": 1, "a/b": 3 })), Err("invalidPatch"));
        let comparisons = |depth: usize| {
            let paths = BTreeSet::from(["a", "b", "c"].map(|name| Counted(name.to_owned() + &"/x".repeat(depth))));
            COMPARISONS.set(0);
            assert!(covered_path(&paths).is_none());
            COMPARISONS.get()
        };
        assert_ne!(comparisons(1), 0);
        assert_eq!(comparisons(1_000), comparisons(1));
        let long = "/".repeat(9_000_000);
        assert_eq!(patched(json!({ long: 1 })), Err("invalidPatch"));
    }

    #[test]
    fn paths_lead_into_the_object() {
        let expected = json!({ "a": { "b": 3, "c/d": { "e": [1], "g": {} } } });
        assert_eq!(patched(json!({ "a/b": 3, "a/c~1d/g": {}, "f": null })), Ok(expected));
        assert_eq!(patched(json!({ "a": null, "x": null })), Ok(json!({ "f": 2 })));
        for patch in
            [json!({ "a": {}, "a/b": 3 }), json!({ "x/y": 1 }), json!({ "a/c~1d/e/0": 1 }), json!({ "f/g": 1 })]
        {
            assert_eq!(patched(patch.clone()), Err("invalidPatch"), "{patch}");
        }
    }
}
