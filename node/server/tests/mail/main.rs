//! Mail in and mail out on a real store: sessions over sockets, the queue against scripted hosts.

// The futures of delivery nest deeply.
#![recursion_limit = "256"]

mod arc;
mod authority;
mod authors;
mod blocks;
mod conversion;
mod copies;
mod dane;
mod dav;
mod deliver_by;
mod dns;
mod families;
mod filters;
mod forwarding;
mod gateways;
mod global_before;
mod groups;
mod hanging;
mod imip;
mod jmap_calendars;
mod new_folders;
mod optional_steps;
mod outbound;
mod own_clients;
mod pickup;
mod policies;
mod providers;
mod quota;
mod recipients;
mod records;
mod relay_logins;
mod reports;
mod requiretls;
mod routed_sessions;
mod routes;
mod routing;
mod salvage;
mod screening;
mod senders;
mod sessions;
mod sharing_hints;
mod sieve;
mod signatures;
mod signing;
mod sink;
mod tls_rules;
mod undelete;
mod world;
