//! Finds commands of a new script that fail whenever they are reached. A conflict between actions is a warning, because
//! the script works for all mail that takes its other branches. An invalid argument is an error.
//! Stored scripts get neither check, so a script compiles on every node, whatever its release and settings.

use super::{Compiler, Template};
use crate::error::{Conflict, Position, ScriptError};
use crate::limits::sieve::{ACTIONS_MAX, ERRORS_MAX, FIELDS_ADDED_MAX};
use protocols_base::address::Address;

/// What a command does for every message.
#[derive(PartialEq)]
pub(crate) enum Effect {
    /// With the folder, if it is constant.
    Store(Option<String>),
    /// With the address, if it is constant.
    Redirect(Option<Address>),
    Reject,
    Vacation,
    AddHeader,
    /// A conflict, which ends the run.
    Failure,
}

impl Effect {
    /// Why it fails after the effects `before`, which have no folder or address twice.
    fn conflict(&self, before: &[Effect], redirects_max: usize) -> Option<Conflict> {
        use Effect::*;
        let count = |is_counted: fn(&Effect) -> bool| before.iter().filter(|effect| is_counted(effect)).count();
        match self {
            Reject if count(|effect| *effect != AddHeader) > 0 => Some(Conflict::Reject),
            Store(_) | Redirect(_) | Vacation if before.contains(&Reject) => Some(Conflict::Reject),
            Vacation if before.contains(&Vacation) => Some(Conflict::Vacations),
            AddHeader if count(|effect| *effect == AddHeader) >= FIELDS_ADDED_MAX => Some(Conflict::Fields),
            Redirect(Some(_)) if count(|effect| matches!(effect, Redirect(Some(_)))) >= redirects_max => {
                Some(Conflict::Redirects(redirects_max))
            }
            Store(Some(_)) if count(|effect| matches!(effect, Store(Some(_)))) >= ACTIONS_MAX => {
                Some(Conflict::Actions)
            }
            _ => None,
        }
    }
}

impl Compiler {
    /// Records the effect of the current command, and warns of a conflict with those that always precede it.
    pub(crate) fn add_effect(&mut self, at: Position, effect: Effect) {
        let is_repeated = matches!(effect, Effect::Store(_) | Effect::Redirect(_)) && self.effects.contains(&effect);
        if !self.is_strict || is_repeated || self.effects.contains(&Effect::Failure) {
            return;
        }
        let Some(conflict) = effect.conflict(&self.effects, self.redirects_max) else {
            self.effects.push(effect);
            return;
        };
        self.effects.push(Effect::Failure);
        if self.warnings.len() < ERRORS_MAX {
            let text = format!("{conflict}; a message that reaches this command is only kept in the inbox");
            self.warnings.push(ScriptError::new(at, text));
        }
    }

    /// Applies a check of the run time to an argument without variables.
    pub(crate) fn check_constant<T>(
        &mut self,
        at: Position,
        argument: &Template,
        check: impl FnOnce(&str) -> Result<T, String>,
    ) {
        if let Some(Err(text)) = argument.as_constant().filter(|_| self.is_strict).map(check) {
            self.report(ScriptError::new(at, text));
        }
    }

    /// A script that uses `valid_ext_list` may name the lists of other servers.
    pub(crate) fn check_list(&mut self, at: Position, name: &Template) {
        if !self.tests_lists {
            self.check_constant(at, name, crate::run::check_list);
        }
    }
}
