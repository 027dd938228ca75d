//! `true`, `false`, `not`, `allof` and `anyof` (RFC 5228 section 5). Tests are evaluated from left to right and no more than needed
//! (RFC 5229 section 3.2).

use crate::compile::{BoxedTest, Entry};
use crate::run::{Halt, Run, Test};

pub(super) const TRUE: Entry<dyn Test> = Entry { name: "true", needs: None, compile: |_| Ok(Box::new(Constant(true))) };
pub(super) const FALSE: Entry<dyn Test> =
    Entry { name: "false", needs: None, compile: |_| Ok(Box::new(Constant(false))) };
pub(super) const NOT: Entry<dyn Test> =
    Entry { name: "not", needs: None, compile: |call| Ok(Box::new(Not(call.test()?))) };
pub(super) const ALL_OF: Entry<dyn Test> =
    Entry { name: "allof", needs: None, compile: |call| Ok(Box::new(Several { tests: call.tests()?, ends: false })) };
pub(super) const ANY_OF: Entry<dyn Test> =
    Entry { name: "anyof", needs: None, compile: |call| Ok(Box::new(Several { tests: call.tests()?, ends: true })) };

#[derive(Debug)]
struct Constant(bool);

#[derive(Debug)]
struct Not(BoxedTest);

#[derive(Debug)]
struct Several {
    tests: Vec<BoxedTest>,
    /// The result of one test that decides all.
    ends: bool,
}

impl Test for Constant {
    fn holds(&self, _: &mut Run<'_>) -> Result<bool, Halt> {
        Ok(self.0)
    }
}

impl Test for Not {
    fn holds(&self, run: &mut Run<'_>) -> Result<bool, Halt> {
        run.holds(&*self.0).map(|holds| !holds)
    }
}

impl Test for Several {
    fn holds(&self, run: &mut Run<'_>) -> Result<bool, Halt> {
        let mut result = !self.ends;
        for test in &self.tests {
            if run.holds(&**test)? == self.ends {
                result = self.ends;
            }
            // In a trial, a later alternative may name the author.
            if result == self.ends && !(result && run.seeks_author()) {
                break;
            }
        }
        Ok(result)
    }
}
