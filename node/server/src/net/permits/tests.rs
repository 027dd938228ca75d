//! The bounds of pools, and who loses a place.

use super::*;
use crate::limits::sessions::CONNECTIONS_RULE;
use futures::FutureExt;

fn peer(text: &str) -> IpAddr {
    text.parse().unwrap()
}

fn bounds(sessions_max: usize, strangers_max: usize, per_address_max: usize, per_network_max: usize) -> PoolBounds {
    PoolBounds { sessions_max, strangers_max, per_address_max, per_network_max, per_account_max: 2, files_each: 1 }
}

fn permits(bounds: PoolBounds) -> Permits {
    Permits::of([bounds; 6])
}

fn take(permits: &Permits, from: &str) -> Result<Permit, Refused> {
    permits.take(Pool::Imap, peer(from))
}

#[test]
fn bounds_hold_per_address_and_network_and_permits_come_back() {
    let permits = permits(bounds(10, 10, 2, 3));
    let first = take(&permits, "192.0.2.1").ok().unwrap();
    let _second = take(&permits, "::ffff:192.0.2.1").ok().unwrap();
    assert_eq!(take(&permits, "192.0.2.1").err(), Some(Refused::TooManyFromAddress));
    let _third = take(&permits, "192.0.2.2").ok().unwrap();
    assert_eq!(take(&permits, "192.0.2.3").err(), Some(Refused::TooManyFromNetwork));
    assert!(take(&permits, "192.0.3.1").is_ok());
    drop(first);
    assert_eq!((permits.in_use(), permits.of_pool(Pool::Imap)), (2, (2, 2)));
    assert!(take(&permits, "192.0.2.1").is_ok());
}

#[test]
fn ipv6_is_counted_by_64_and_56_bits_and_loopback_not_at_all() {
    let permits = permits(bounds(10, 10, 1, 2));
    let _held = take(&permits, "2001:db8::1").ok().unwrap();
    assert_eq!(take(&permits, "2001:db8::2").err(), Some(Refused::TooManyFromAddress));
    let _other = take(&permits, "2001:db8:0:1::2").ok().unwrap();
    assert_eq!(take(&permits, "2001:db8:0:ff::1").err(), Some(Refused::TooManyFromNetwork));
    assert!(take(&permits, "2001:db8:0:100::1").is_ok());
    let _local = [(); 4].map(|()| take(&permits, "127.0.0.1").ok().unwrap());
}

#[test]
fn a_full_service_leaves_the_others_their_places() {
    let permits = permits(bounds(2, 2, 2, 2));
    let _smtp = [(); 2].map(|()| permits.take(Pool::Relay, peer("127.0.0.1")).ok().unwrap());
    assert_eq!(permits.take(Pool::Relay, peer("127.0.0.1")).err(), Some(Refused::Full));
    for pool in [Pool::Submission, Pool::Imap, Pool::Lmtp] {
        assert!(permits.take(pool, peer("192.0.2.1")).is_ok());
    }
}

#[test]
fn a_flood_displaces_itself_and_not_others() {
    let permits = permits(bounds(8, 6, 4, 4));
    let calm = take(&permits, "203.0.113.1").ok().unwrap();
    let flood: Vec<Permit> = (1..=4).map(|_| take(&permits, "192.0.2.1").ok().unwrap()).collect();
    let other = take(&permits, "198.51.100.1").ok().unwrap();
    // Six strangers: the pool has no place for more.
    let newcomer = take(&permits, "198.51.100.77").ok().unwrap();
    assert!(flood[0].displaced().now_or_never().is_some(), "the oldest of the largest network");
    assert!(flood[1..].iter().all(|permit| permit.displaced().now_or_never().is_none()));
    assert_eq!(permits.of_pool(Pool::Imap), (6, 6));
    // 192.0.2 has three and 198.51.100 two: one more of either would have no better right.
    assert_eq!(take(&permits, "192.0.2.2").err(), Some(Refused::Full));
    assert_eq!(take(&permits, "198.51.100.2").err(), Some(Refused::Full));
    flood[1].keep(true);
    let another = take(&permits, "10.0.0.1").ok().unwrap();
    assert!(flood[1].displaced().now_or_never().is_none() && flood[2].displaced().now_or_never().is_some());
    for kept in [&calm, &other, &newcomer, &another] {
        assert!(kept.displaced().now_or_never().is_none());
    }
    drop((calm, flood, other, newcomer, another));
    assert_eq!((permits.in_use(), permits.of_pool(Pool::Imap)), (0, (0, 0)));
}

#[test]
fn who_has_logged_in_takes_no_strangers_place() {
    let permits = permits(bounds(5, 2, 1, 1));
    let user = |from: &str| {
        let permit = take(&permits, from).ok().unwrap();
        (permit.logged_in("ann@example.org"), permit)
    };
    let (first, held) = user("192.0.2.1");
    let (second, held_too) = user("192.0.2.1");
    assert_eq!((first, second), (Ok(()), Ok(())));
    assert!(held.is_logged_in());
    assert_eq!(user("192.0.2.1").0, Err(Refused::TooManyOfAccount));
    assert_eq!(permits.of_pool(Pool::Imap), (2, 0));
    let _strangers = ["192.0.2.1", "192.0.3.1"].map(|from| take(&permits, from).ok().unwrap());
    assert_eq!(take(&permits, "192.0.4.1").err(), Some(Refused::Full));
    assert!(held.displaced().now_or_never().is_none());
    drop(held);
    drop(held_too);
    assert_eq!(permits.of_pool(Pool::Imap), (2, 2));
}

#[test]
fn a_session_that_logs_in_again_moves_to_its_new_account() {
    let permits = permits(bounds(5, 5, 5, 5));
    let session = take(&permits, "192.0.2.1").ok().unwrap();
    assert_eq!(session.logged_in("ann@example.org"), Ok(()));
    assert_eq!(session.logged_in("bob@example.org"), Ok(()));
    let accounts = || permits.shared.places(Pool::Imap).lock().by_account.clone();
    assert_eq!(accounts(), HashMap::from([("bob@example.org".into(), 1)]));
    drop(session);
    assert_eq!((accounts().len(), permits.of_pool(Pool::Imap)), (0, (0, 0)));
}

#[test]
fn sessions_through_a_balancer_are_counted_under_their_clients() {
    let permits = permits(bounds(3, 3, 1, 1));
    let first = permits.take_uncounted(Pool::Imap).ok().unwrap();
    let second = permits.take_uncounted(Pool::Imap).ok().unwrap();
    assert_eq!(first.count(peer("192.0.2.1")), Ok(()));
    assert_eq!(second.count(peer("192.0.2.1")), Err(Refused::TooManyFromAddress));
    drop(first);
    assert_eq!(second.count(peer("192.0.2.1")), Ok(()));
    drop(second);
    assert_eq!(permits.in_use(), 0);
}

#[test]
fn pools_follow_the_limit_of_open_files_and_leave_a_reserve() {
    let sum = |permits: &Permits, each: fn(&PoolBounds) -> u64| -> u64 {
        Pool::ALL.iter().map(|pool| each(&permits.shared.places(*pool).lock().bounds)).sum()
    };
    let sessions = |bounds: &PoolBounds| bounds.sessions_max as u64;
    let files = |bounds: &PoolBounds| bounds.sessions_max as u64 * bounds.files_each;
    let (plenty, percent) = Permits::for_open_files(24_000);
    assert_eq!((percent, sum(&plenty, sessions)), (100, sum(&Permits::default(), sessions)));
    for files_max in [4_096, 8_192, 16_384] {
        let (fewer, percent) = Permits::for_open_files(files_max);
        assert!(percent < 100);
        assert!(sum(&fewer, files) + DESCRIPTORS_RESERVED <= files_max, "{files_max}");
    }
    let (least, _) = Permits::for_open_files(64);
    assert_eq!(sum(&least, sessions), (Pool::ALL.len() * POOL_SESSIONS_MIN) as u64);
}

#[tokio::test(start_paused = true)]
async fn connections_without_login_are_counted_and_forgiven() {
    let permits = permits(bounds(10, 10, 10, 10));
    let again = || take(&permits, "192.0.2.1").map(drop);
    // A login costs nothing.
    for _ in 0..2_000 {
        take(&permits, "192.0.2.1").ok().unwrap().logged_in("ann@example.org").unwrap();
    }
    for _ in 0..CONNECTIONS_RULE.failures_max {
        assert_eq!(again(), Ok(()));
    }
    assert_eq!(again(), Err(Refused::TooOftenFromAddress));
    assert!(take(&permits, "192.0.2.2").is_ok());
    assert!(permits.take(Pool::Relay, peer("192.0.2.1")).is_ok(), "another service");
    tokio::time::advance(CONNECTIONS_RULE.forgiven_every * 2).await;
    assert_eq!([again(), again(), again()], [Ok(()), Ok(()), Err(Refused::TooOftenFromAddress)]);
}

#[tokio::test]
async fn waiting_for_all_ends_with_the_last() {
    let permits = permits(bounds(10, 10, 10, 10));
    assert!(permits.all_returned(Duration::from_secs(1)).await);
    let held = take(&permits, "192.0.2.1").ok().unwrap();
    assert!(!permits.all_returned(Duration::ZERO).await);
    let waiting = tokio::spawn({
        let permits = permits.clone();
        async move { permits.all_returned(Duration::from_secs(60)).await }
    });
    drop(held);
    assert!(waiting.await.unwrap());
}
