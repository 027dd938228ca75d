//! Mail in and mail out on a real store: sessions over sockets, the queue against scripted hosts.

mod arc;
mod authority;
mod conversion;
mod dane;
mod deliver_by;
mod dns;
mod families;
mod filters;
mod forwarding;
mod hanging;
mod outbound;
mod policies;
mod quota;
mod records;
mod reports;
mod requiretls;
mod routes;
mod screening;
mod senders;
mod sessions;
mod sieve;
mod signatures;
mod signing;
mod sink;
mod world;
