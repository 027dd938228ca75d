//! The macros that declare commands and connect them with their execution.

use super::{AdminReply, Command, Execute};
use crate::admin::{AdminError, Caller, Viewer};
use futures::FutureExt;
use futures::future::BoxFuture;

/// Declares the commands of one area, which is a variant of `AdminCommand`.
///
/// `"a/b" Name { fields } -> "c" Reply { properties }` defines the struct `Name`; `Name(field: Type)` is serialised as
/// its one field. The two paths are explained in `wire`. The expressions of the properties can use the fields.
macro_rules! commands {
    ($area:ident: $(
        $(#[$meta:meta])*
        $path:literal $name:ident
        $({ $($(#[$field_meta:meta])* $field:ident: $type:ty),+ $(,)? })?
        $(($only:ident: $only_type:ty))?
        -> $reply_path:literal $reply:ty {
            text: $text:expr, rights: $rights:expr, effect: $effect:expr, risk: $risk:expr, redact: $redact:expr,
        }
    )+) => {
        $(
            commands!(@struct [$(#[$meta])*] $name $({ $($(#[$field_meta])* pub $field: $type),+ })? $(($only_type))?);

            #[allow(unused_variables, reason = "not every field is in the descriptor")]
            impl super::Command for $name {
                type Reply = $reply;
                const REPLY_PATH: &str = $reply_path;

                fn describe(&self) -> Descriptor<'_> {
                    $($(let $field = &self.$field;)+)?
                    $(let $only = &self.0;)?
                    Descriptor { text: String::from($text), rights: $rights, effect: $effect, risk: $risk }
                }

                fn redact(&self, reply: &mut $reply, viewer: &dyn Viewer) {
                    $($(let $field = &self.$field;)+)?
                    $(let $only = &self.0;)?
                    let redact: &dyn Fn(&mut $reply, &dyn Viewer) = &$redact;
                    redact(reply, viewer)
                }

                fn of(command: &AdminCommand) -> Option<&Self> {
                    if let AdminCommand::$area(Any::$name(command)) = command { Some(command) } else { None }
                }
            }

            impl From<$name> for AdminCommand {
                fn from(command: $name) -> AdminCommand {
                    AdminCommand::$area(Any::$name(Box::new(command)))
                }
            }
        )+

        pub mod declared {
            pub use super::{$($name),+};
        }

        pub trait Executor: $(super::Execute<$name> +)+ {}
        impl<E: $(super::Execute<$name> +)+> Executor for E {}

        #[derive(Clone)]
        #[allow(clippy::enum_variant_names, reason = "they are the names of the commands")]
        pub enum Any {
            $($name(Box<$name>)),+
        }

        impl Any {
            pub(super) fn describe(&self) -> Descriptor<'_> {
                match self { $(Any::$name(command) => super::Command::describe(&**command)),+ }
            }

            pub(super) fn run<'a>(
                self,
                executor: &'a impl Executor,
                caller: &'a Caller,
                viewer: Option<Box<dyn Viewer + 'a>>,
            ) -> super::declare::Running<'a> {
                match self { $(Any::$name(command) => super::declare::run(*command, executor, caller, viewer)),+ }
            }

            pub(super) fn encode(&self) -> serde_json::Result<serde_json::Value> {
                match self { $(Any::$name(command) => super::wire::encode($path, &**command)),+ }
            }

            pub(super) fn decode(value: &mut serde_json::Value) -> Option<serde_json::Result<AdminCommand>> {
                $(if let Some(command) = super::wire::decode::<$name>($path, value) {
                    return Some(command.map(AdminCommand::from));
                })+
                None
            }
        }
    };
    (@struct [$($meta:tt)*] $name:ident { $($fields:tt)* }) => {
        $($meta)* #[derive(Clone, serde::Serialize, serde::Deserialize)] pub struct $name { $($fields)* }
    };
    (@struct [$($meta:tt)*] $name:ident $(($type:ty))?) => {
        $($meta)* #[derive(Clone, serde::Serialize, serde::Deserialize)] pub struct $name $((pub $type))?;
    };
}

/// Joins the areas into `AdminCommand`, and exports their commands.
macro_rules! areas {
    ($($area:ident: $module:ident,)+) => {
        $(pub use $module::declared::*;)+

        /// Implements [`Execute`] for every command.
        pub trait Executor: $($module::Executor +)+ {}
        impl<E: $($module::Executor +)+> Executor for E {}

        /// Any command.
        #[derive(Clone)]
        pub enum AdminCommand {
            $($area($module::Any)),+
        }

        impl AdminCommand {
            pub fn describe(&self) -> Descriptor<'_> {
                match self { $(AdminCommand::$area(command) => command.describe()),+ }
            }

            /// Executes it without checking rights, and redacts the reply for `viewer`.
            pub fn run<'a>(
                self,
                executor: &'a impl Executor,
                caller: &'a Caller,
                viewer: Option<Box<dyn Viewer + 'a>>,
            ) -> declare::Running<'a> {
                match self { $(AdminCommand::$area(command) => command.run(executor, caller, viewer)),+ }
            }
        }

        impl Serialize for AdminCommand {
            fn serialize<S: serde::Serializer>(&self, out: S) -> Result<S::Ok, S::Error> {
                let encoded = match self { $(AdminCommand::$area(command) => command.encode()),+ };
                encoded.map_err(serde::ser::Error::custom)?.serialize(out)
            }
        }

        impl<'de> Deserialize<'de> for AdminCommand {
            fn deserialize<D: serde::Deserializer<'de>>(input: D) -> Result<AdminCommand, D::Error> {
                let mut value = serde_json::Value::deserialize(input)?;
                let found = [$($module::Any::decode),+].iter().find_map(|decode| decode(&mut value));
                found.ok_or_else(|| serde::de::Error::custom("unknown command"))?.map_err(serde::de::Error::custom)
            }
        }
    };
}

pub(super) use {areas, commands};

/// Implements [`Execute`] for some commands. Each arm is the body of an async function that returns the command's own
/// reply. `Name as binding` takes a command whole.
///
/// ```text
/// execute! { admin: Admin, caller: Caller;
///     DomainAdd { name } => add(admin, &name).await,
/// }
/// ```
#[macro_export]
macro_rules! execute {
    ($this:ident: $executor:ty; $($arms:tt)+) => {
        $crate::execute! { $this: $executor, _caller: $crate::admin::Caller; $($arms)+ }
    };
    ($this:ident: $executor:ty, $context:ident: $context_type:ty; $(
        $name:ident $({ $($fields:tt)* })? $(($only:pat))? $(as $whole:ident)? => $body:expr,
    )+) => {$(
        impl $crate::admin::Execute<$crate::admin::command::$name, $context_type> for $executor {
            #[allow(unused_variables, reason = "not every arm needs the context")]
            fn execute<'a>(
                &'a self,
                $context: &'a $context_type,
                command: $crate::admin::command::$name,
            ) -> futures::future::BoxFuture<
                'a,
                Result<<$crate::admin::command::$name as $crate::admin::Command>::Reply, $crate::admin::AdminError>,
            > {
                let $this = self;
                $(let $crate::admin::command::$name { $($fields)* } = command;)?
                $(let $only = command.0;)?
                $(let $whole = command;)?
                Box::pin(async move { $body })
            }
        }
    )+};
}

pub type Running<'a> = BoxFuture<'a, Result<AdminReply, AdminError>>;

pub fn run<'a, C: Command>(
    command: C,
    executor: &'a impl Execute<C>,
    caller: &'a Caller,
    viewer: Option<Box<dyn Viewer + 'a>>,
) -> Running<'a> {
    let redaction = viewer.map(|viewer| (command.clone(), viewer));
    let running = executor.execute(caller, command);
    async move {
        let mut reply = running.await?;
        if let Some((command, viewer)) = redaction {
            command.redact(&mut reply, &*viewer);
        }
        C::encode(&reply)
    }
    .boxed()
}
