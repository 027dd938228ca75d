//! What guessers may do and what owners may, with a virtual clock.

use super::*;
use protocols_base::sasl::Failure;

struct Fixed;

impl Clock for Fixed {
    fn now(&self) -> model::UnixMillis {
        1_800_000_000_000
    }
}

fn logins() -> Logins {
    Logins::new([1; 32], 1, Arc::new(Fixed), Arc::default())
}

fn client(peer: &str) -> Client {
    let peer = peer.parse().unwrap();
    Client { protocol: "imap", mechanism: Mechanism::ScramSha256, session: SessionId(1), peer }
}

async fn fails(logins: &Logins, peer: &str, name: &str) -> bool {
    match logins.begin(&client(peer), name).await {
        Ok(attempt) => {
            attempt.failed(Reason::WrongPassword).await;
            true
        }
        Err(Refused) => false,
    }
}

async fn log_in(logins: &Logins, peer: &str, name: &str) -> bool {
    match logins.begin(&client(peer), name).await {
        Ok(attempt) => {
            attempt.succeeded(name);
            true
        }
        Err(Refused) => false,
    }
}

/// Guesses for this long, one after another; gives how many were checked.
async fn guesses(logins: &Logins, peer: &str, name: &str, seconds: u64) -> u32 {
    let end = Instant::now() + Duration::from_secs(seconds);
    let mut checked = 0;
    while Instant::now() < end {
        checked += u32::from(fails(logins, peer, name).await);
    }
    checked
}

#[tokio::test(start_paused = true)]
async fn an_address_has_its_bound_and_is_forgiven_slowly() {
    let logins = logins();
    let checked = guesses(&logins, "192.0.2.1", "ann@example.org", 3600).await;
    // The bound, and one for each half minute.
    assert!((135..=145).contains(&checked), "{checked}");
    assert!(fails(&logins, "192.0.2.2", "ann@example.org").await, "the neighbour is not concerned yet");
    // The name of the account does not matter.
    assert!(guesses(&logins, "192.0.2.1", "bob@example.org", 20).await <= 2);
}

#[tokio::test(start_paused = true)]
async fn a_network_has_its_bound_whatever_addresses_it_uses() {
    for (net, addresses) in [("192.0.2.", 1..=200), ("2001:db8:0:", 1..=200)] {
        let logins = logins();
        let mut checked = 0;
        for host in addresses {
            let peer = if net.contains(':') { format!("{net}{host:x}::1") } else { format!("{net}{host}") };
            checked += u32::from(
                logins.admit(&Keys::of(&logins.shared.namer, &peer, peer.parse().unwrap())).is_ok_and(|admitted| {
                    logins.count(&admitted.charged);
                    admitted
                        .charged
                        .iter()
                        .for_each(|(kind, key)| logins.shared.state.lock().counters(*kind).end(*key));
                    true
                }),
            );
        }
        assert_eq!(checked, 60, "{net}");
    }
}

#[tokio::test(start_paused = true)]
async fn guesses_from_everywhere_lock_strangers_out_but_not_the_owner() {
    let logins = logins();
    assert!(log_in(&logins, "198.51.100.7", "ann@example.org").await);
    let mut checked = 0;
    for network in 0..150 {
        checked += u32::from(fails(&logins, &format!("10.{network}.0.1"), "Ann@Example.org").await);
    }
    assert!((100..=110).contains(&checked), "{checked}");
    logins.count(&[(Kind::Account, logins.shared.namer.account("ann@example.org")); 10]);
    assert!(!log_in(&logins, "203.0.113.5", "ann@example.org").await);
    assert!(log_in(&logins, "198.51.100.200", "ann@example.org").await, "the owner's network");
    assert!(log_in(&logins, "203.0.113.5", "bob@example.org").await, "another account");
}

#[tokio::test(start_paused = true)]
async fn a_known_network_is_not_locked_out_by_guesses_at_others_nor_by_its_own_old_password() {
    let logins = logins();
    assert!(log_in(&logins, "192.0.2.1", "ann@example.org").await);
    assert_eq!(guesses(&logins, "192.0.2.1", "bob@example.org", 3600).await / 100, 1);
    assert!(log_in(&logins, "192.0.2.1", "ann@example.org").await);
    guesses(&logins, "192.0.2.1", "ann@example.org", 3600).await;
    let at_home = logins.shared.namer.account_at_address("ann@example.org", "192.0.2.1".parse().unwrap());
    logins.count(&[(Kind::Known, at_home); 40]);
    let before = Instant::now();
    assert!(log_in(&logins, "192.0.2.1", "ann@example.org").await, "late, but let in");
    assert_eq!(before.elapsed(), KNOWN_WAIT);
    assert!(log_in(&logins, "192.0.2.2", "ann@example.org").await, "another address of the network");
}

#[tokio::test(start_paused = true)]
async fn attempts_under_way_are_bounded_and_count_when_they_are_dropped() {
    let logins = logins();
    let peer = client("192.0.2.1");
    let mut held = Vec::new();
    for number in 0..UNDER_WAY_MAX {
        let name = format!("user{number}@example.org");
        held.push((logins.begin(&peer, &name).await.ok().unwrap(), name));
    }
    assert!(logins.begin(&peer, "ann@example.org").await.is_err());
    assert!(log_in(&logins, "192.0.3.1", "ann@example.org").await);
    // Right ones and unchecked ones cost nothing.
    held.drain(..32).for_each(|(attempt, name)| attempt.succeeded(&name));
    held.drain(..16).for_each(|(attempt, _)| attempt.not_checked());
    assert!(log_in(&logins, "192.0.2.1", "ann@example.org").await);
    held.clear();
    assert!(log_in(&logins, "192.0.2.1", "dan@example.org").await, "16 were given up, 20 are allowed");
    for _ in 0..4 {
        drop(logins.begin(&peer, "cy@example.org").await);
    }
    assert!(logins.begin(&peer, "cy@example.org").await.is_err());
}

#[tokio::test(start_paused = true)]
async fn failures_are_answered_later_and_later() {
    let pauses: Vec<u64> = [0, 1, 5, 6, 11, 16, 1_000].map(|failures| pause_after(failures).as_secs()).to_vec();
    assert_eq!(pauses, [1, 1, 1, 2, 4, 8, 8]);
    let logins = logins();
    let before = Instant::now();
    assert!(fails(&logins, "192.0.2.1", "ann@example.org").await);
    assert_eq!(before.elapsed(), FAILURE_PAUSE_MIN);
}

#[tokio::test(start_paused = true)]
async fn the_answer_to_a_failure_does_not_show_how_long_the_check_took() {
    let logins = logins();
    for check_ms in [2, 300] {
        let before = Instant::now();
        let attempt = logins.begin(&client("192.0.2.1"), "ann@example.org").await.ok().unwrap();
        sleep(Duration::from_millis(check_ms)).await;
        attempt.failed(Reason::WrongPassword).await;
        assert_eq!(before.elapsed(), FAILURE_PAUSE_MIN);
    }
}

#[tokio::test(start_paused = true)]
async fn nodes_count_together_and_know_the_same_networks() {
    let (here, there) = (logins(), logins());
    assert!(here.take_news().is_none());
    for _ in 0..20 {
        here.failed_early(&client("192.0.2.1"), Some("ann"), Failure::Malformed).await;
    }
    assert!(log_in(&here, "198.51.100.7", "ann@example.org").await);
    let told = model::codec::encode(&here.take_news().unwrap());
    assert!(here.take_news().is_none());
    there.hear(&model::codec::decode(&told).unwrap());
    assert!(there.take_news().is_none(), "what was heard is not told on");
    assert!(!log_in(&there, "192.0.2.1", "bob@example.org").await);
    there.count(&[(Kind::Account, there.shared.namer.account("ann@example.org")); 150]);
    assert!(!log_in(&there, "203.0.113.5", "ann@example.org").await);
    assert!(log_in(&there, "198.51.100.9", "ann@example.org").await);
}

#[tokio::test(start_paused = true)]
async fn this_machine_is_counted_by_account_only() {
    let logins = logins();
    for number in 0..100 {
        assert!(fails(&logins, "127.0.0.1", &format!("user{number}@example.org")).await);
    }
    guesses(&logins, "127.0.0.1", "ann@example.org", 1200).await;
    logins.count(&[(Kind::Account, logins.shared.namer.account("ann@example.org")); 10]);
    assert!(!log_in(&logins, "127.0.0.1", "ann@example.org").await);
    assert!(log_in(&logins, "127.0.0.1", "bob@example.org").await);
}

#[tokio::test(start_paused = true)]
async fn known_networks_outlive_a_restart() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("known-networks");
    let before = logins();
    before.load(&path);
    assert!(log_in(&before, "198.51.100.7", "ann@example.org").await);
    before.save(&path);
    let after = logins();
    after.load(&path);
    after.count(&[(Kind::Account, after.shared.namer.account("ann@example.org")); 150]);
    assert!(log_in(&after, "198.51.100.7", "ann@example.org").await);
    assert!(!log_in(&after, "203.0.113.5", "ann@example.org").await);
}

#[tokio::test(start_paused = true)]
async fn a_login_as_somebody_else_makes_no_network_known() {
    let logins = logins();
    let peer = client("192.0.2.1");
    // An exchange for the victim is begun, then the guesser logs in as himself in the same session.
    logins.begin(&peer, "ann@example.org").await.ok().unwrap().succeeded("mallory@example.org");
    assert!(
        !logins
            .shared
            .state
            .lock()
            .known
            .contains(logins.shared.namer.account_in_network("ann@example.org", peer.peer), logins.seconds(),)
    );
    let address = address_of(peer.peer).unwrap();
    assert_eq!(logins.shared.state.lock().addresses.failures(address, logins.now()), 1, "it counts as given up");
}

#[tokio::test(start_paused = true)]
async fn a_repeated_guess_is_checked_again_once_the_account_has_another_password() {
    let (logins, peer) = (logins(), client("192.0.2.1"));
    let password = &protocols_base::sasl::Password::new("on the phone".to_owned());
    let begin = |stored| logins.begin_with(&peer, "ann@example.org", Guess { password, stored });
    for _ in 0..REPEAT_RULE.failures_max {
        begin("first hash").await.ok().unwrap().rejected(Reason::WrongPassword).await;
    }
    assert!(begin("first hash").await.is_err());
    assert!(begin("second hash").await.is_ok());
}
