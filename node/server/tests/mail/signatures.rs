//! DKIM signatures of what goes out: on mail of owners and on reports, in the form in which the next host gets it.

use crate::dns::Zone;
use crate::sessions::{Node, hand_over};
use crate::sieve::{deliver, filter};
use crate::sink::{Script, Sink};
use crate::world::{ANN, BEN, PASSWORD, Plan, World};
use cluster::{Clock, SystemClock};
use mail_core::dkim::Rotation;
use mail_core::dkim::{DomainKey, KeyManager, KeyState, Record, read, states, store};
use model::AccountId;
use model::directory::DirectoryCommand;
use model::directory::registry;
use node_server::dkim::SystemKeyGenerator;
use node_server::dns::Dns;
use protocols_auth::dkim::{KeyRecord, SigningKey, Verifier, Word};
use protocols_smtp::{Body, Mail};
use std::sync::Arc;
use std::time::Duration;

/// How many good signatures of `example.org` a message has; others fail the test.
pub fn signatures(message: &str, keys: &[DomainKey]) -> usize {
    let mut verifier = Verifier::default();
    verifier.push(message.as_bytes());
    let verification = verifier.finish();
    let good = |(signature, certain): (Option<&protocols_auth::dkim::Signature>, Result<(), _>)| {
        assert_eq!(certain, Ok(()), "{message}");
        let signature = signature.unwrap();
        let key = keys.iter().find(|key| key.selector == signature.selector).unwrap();
        let record = KeyRecord::parse(published(key).as_bytes()).unwrap();
        assert_eq!(
            (verification.verify(signature, &record).word, signature.domain.as_str()),
            (Word::Pass, "example.org")
        );
    };
    verification.signatures(SystemClock.now() / 1000).map(good).count()
}

pub fn published(key: &DomainKey) -> String {
    use base64::Engine as _;
    let secret = base64::engine::general_purpose::STANDARD.decode(&key.secret).unwrap();
    let algorithms = [protocols_auth::dkim::Algorithm::RsaSha256, protocols_auth::dkim::Algorithm::Ed25519Sha256];
    let algorithm = algorithms.into_iter().find(|one| one.key_type() == key.kind).unwrap();
    SigningKey::new(algorithm, &secret).unwrap().record()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_domain_signs_for_a_granted_author_and_not_for_one_that_was_only_logged() {
    use base64::Engine as _;
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan::relay(sink.address)).await;
    node.world.change_directory(DirectoryCommand::AddDomain { name: "shop.example".into() }).await;
    let keys = mail_core::dkim::generate(&SystemKeyGenerator, &[], SystemClock.now(), 0).unwrap();
    for domain in ["example.org", "shop.example"] {
        node.world.change_directory(store(domain, &keys).unwrap()).await;
    }
    let (name, value) = (registry::FROM_CHECK, Some("log".to_owned().into()));
    node.world.change_directory(DirectoryCommand::SetSetting { name, value }).await;
    let (add, remove) = (vec!["orders@shop.example".into()], Vec::new());
    node.world.change_directory(DirectoryCommand::SendAs { account: AccountId(2), add, remove }).await;
    let mut client = node.connect("submission").await;
    client.expect("EHLO laptop", "250-").await;
    let plain = base64::engine::general_purpose::STANDARD.encode(format!("\0{}\0{PASSWORD}", BEN.0));
    client.expect(&format!("AUTH PLAIN {plain}"), "235").await;
    for (sender, author, signer) in
        [(BEN.0, "orders", Some("shop.example")), (BEN.0, "boss", Some("example.org")), ("", "boss", None)]
    {
        client.expect(&format!("MAIL FROM:<{sender}>"), "250").await;
        client.expect("RCPT TO:<bob@example.net>", "250").await;
        client.expect("DATA", "354").await;
        client.expect(&format!("From: {author}@shop.example\r\n\r\ntext\r\n."), "250").await;
        node.world.drained().await;
        let sent = sink.taken.lock().pop().unwrap().data;
        let found = ["example.org", "shop.example"].into_iter().find(|domain| sent.contains(&format!("d={domain};")));
        assert_eq!(found, signer, "{sent}");
    }
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_message_sent_on_behalf_of_another_is_not_signed_for_its_author() {
    use base64::Engine as _;
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan::relay(sink.address)).await;
    let keys = mail_core::dkim::generate(&SystemKeyGenerator, &[], SystemClock.now(), 0).unwrap();
    node.world.change_directory(store("example.org", &keys).unwrap()).await;
    let (name, value) = (registry::FROM_CHECK, Some("sender".to_owned().into()));
    node.world.change_directory(DirectoryCommand::SetSetting { name, value }).await;
    let mut client = node.connect("submission").await;
    client.expect("HELO laptop", "250").await;
    let plain = base64::engine::general_purpose::STANDARD.encode(format!("\0{}\0{PASSWORD}", BEN.0));
    client.expect(&format!("AUTH PLAIN {plain}"), "235").await;
    for (author, field, agent, is_signed) in [
        ("joe@example.net", "Resent-From", BEN.0, Some(true)),
        ("boss@example.org", "Sender", BEN.0, Some(false)),
        ("joe@example.net", "Sender", "boss@example.org", None),
        ("joe@example.net", "Reply-To", BEN.0, None),
    ] {
        client.expect(&format!("MAIL FROM:<{}>", BEN.0), "250").await;
        client.expect("RCPT TO:<bob@example.net>", "250").await;
        client.expect("DATA", "354").await;
        let reply = if is_signed.is_some() { "250" } else { "550" };
        client.expect(&format!("{field}: {agent}\r\nFrom: {author}\r\n\r\ntext\r\n."), reply).await;
        node.world.drained().await;
        let sent = sink.taken.lock().pop();
        assert_eq!(sent.map(|sent| sent.data.contains("d=example.org;")), is_signed, "{field} for {author}");
    }
    node.stop().await;
}

/// Ben sends a message by submission.
async fn submit(node: &Node, sender: &str, recipient: &str) {
    use base64::Engine as _;
    let mut client = node.connect("submission").await;
    client.expect("EHLO laptop", "250-").await;
    let plain = base64::engine::general_purpose::STANDARD.encode(format!("\0{}\0{PASSWORD}", BEN.0));
    client.expect(&format!("AUTH PLAIN {plain}"), "235").await;
    client.expect(&format!("MAIL FROM:<{sender}>"), "250").await;
    client.expect(&format!("RCPT TO:<{recipient}>"), "250").await;
    client.expect("DATA", "354").await;
    client.expect("From: ben@example.org\r\nSubject: s\r\n\r\ntext\r\n.", "250").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn what_scripts_send_is_signed_or_sealed_unless_they_alter_it() {
    let sink = Sink::start(Script::default()).await;
    let node = Node::start(Plan { dns: Some(Zone::default().serve().await), ..Plan::relay(sink.address) }).await;
    let keys = mail_core::dkim::generate(&SystemKeyGenerator, &[], SystemClock.now(), 0).unwrap();
    node.world.change_directory(store("example.org", &keys).unwrap()).await;
    let sent = async || {
        node.world.drained().await;
        let taken = std::mem::take(&mut *sink.taken.lock());
        taken
            .iter()
            .map(|taken| (signatures(&taken.data, &keys) > 0, taken.data.starts_with("ARC-Seal")))
            .collect::<Vec<_>>()
    };
    let (signed, sealed, neither) = ((true, false), (false, true), (false, false));
    filter(&node, r#"require ["vacation", "enotify"]; vacation "away"; notify "mailto:phone@elsewhere.example";"#)
        .await;
    deliver(&node, "bob@sender.example", "s", "250").await;
    assert_eq!(sent().await, [signed, signed]);
    for (edit, of_colleague, of_stranger) in [
        ("", signed, sealed),
        (r#"addheader "X-Seen" "yes";"#, signed, sealed),
        (r#"deleteheader "From"; addheader "From" "boss@example.org";"#, neither, neither),
        (r#"replace "other words";"#, neither, neither),
    ] {
        filter(&node, &format!(r#"require ["editheader", "replace"]; {edit} redirect "ann@elsewhere.example";"#)).await;
        submit(&node, BEN.0, ANN.0).await;
        assert_eq!(sent().await, [of_colleague], "{edit}");
        assert!(hand_over(&node, "9.9.9.9", ANN.0, "From: alice@sender.example\r\n\r\ntext").await.starts_with("250"));
        assert_eq!(sent().await, [of_stranger], "{edit}");
    }
    // Taken by a node whose host name is below no local domain.
    let top = "Authentication-Results: out.other.example; spf=pass\r\nReceived: from x\r\n\tby out.other.example with ESMTP id 1;\r\n";
    let forwarded = format!("{top}From: alice@sender.example\r\n\r\ntext\r\n");
    node.world.send_as("alice@sender.example", &["ann@elsewhere.example"], forwarded.as_bytes()).await;
    assert_eq!(sent().await, [sealed]);
    // A read receipt.
    submit(&node, "", "bob@sender.example").await;
    assert_eq!(sent().await, [signed]);
    node.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn owners_mail_and_reports_are_signed_and_forwarded_mail_is_not() {
    let sink = Sink::start(Script { content: ["550 no"].into(), ..Script::default() }).await;
    let world = World::start(Plan::relay(sink.address)).await;
    let keys = mail_core::dkim::generate(&SystemKeyGenerator, &[], SystemClock.now(), 0).unwrap();
    world.change_directory(store("example.org", &keys).unwrap()).await;
    let received =
        |with: &str| format!("Received: from x ([192.0.2.1])\r\n\tby node.example.org with {with} id 1;\r\n\tnow\r\n");
    let content = "From: Ann <ann@example.org>\r\nSubject: s\r\n\r\ngr\u{fc}\u{df}e \r\n.\r\n\r\n";
    let mail = || Mail { body: Body::EightBit, ..Mail::default() };
    // It is returned, to another host since its sender is there.
    world
        .send_as("eve@example.net", &["bob@example.net"], format!("{}{content}", received("ESMTPSA")).as_bytes())
        .await;
    world.drained().await;
    // Converted to 7 bits: the sink does not offer 8BITMIME.
    world.send_mail(mail(), &["bob@example.net"], format!("{}{content}", received("ESMTPSA")).as_bytes()).await;
    world.drained().await;
    world.send_mail(mail(), &["bob@example.net"], format!("{}{content}", received("ESMTPS")).as_bytes()).await;
    world.drained().await;
    // The domain of the envelope answers, which the login covers, whatever From says.
    let foreign = content.replace("example.org", "example.com");
    world.send_mail(mail(), &["bob@example.net"], format!("{}{foreign}", received("ESMTPSA")).as_bytes()).await;
    world.drained().await;
    world
        .send_as("eve@example.net", &["bob@example.net"], format!("{}{content}", received("ESMTPSA")).as_bytes())
        .await;
    world.drained().await;
    let taken = sink.taken.lock().clone();
    let found: Vec<usize> = taken.iter().map(|taken| signatures(&taken.data, &keys)).collect();
    assert_eq!(found, [2, 2, 0, 2, 0]);
    assert!(taken[0].data.contains("MAILER-DAEMON@node.example.org") && taken[1].data.contains("gr=C3=BC"));
    world.stop().await;
}

/// The kinds of keys with their states.
fn kinds(keys: &[DomainKey]) -> Vec<(&str, KeyState)> {
    keys.iter().map(|key| key.kind.as_str()).zip(states(keys, SystemClock.now())).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn domains_without_keys_get_them_and_new_ones_take_over_after_the_overlap() {
    let sink = Sink::start(Script::default()).await;
    let world = World::start(Plan::relay(sink.address)).await;
    let maker = KeyManager::new(
        world.cluster.clone(),
        world.directory.clone(),
        Arc::new(SystemClock),
        Arc::new(SystemKeyGenerator),
    );
    assert_eq!(read(&world.directory, "example.org").unwrap(), []);
    maker.fill().await.unwrap();
    let first = read(&world.directory, "example.org").unwrap();
    assert_eq!(kinds(&first), [("rsa", KeyState::Signing), ("ed25519", KeyState::Signing)]);
    maker.fill().await.unwrap();
    assert_eq!(maker.ensure("example.org").await.unwrap(), first);
    let both = maker.rotate("example.org", Some(3600)).await.unwrap();
    let waiting = [("rsa", KeyState::Waiting), ("ed25519", KeyState::Waiting)];
    assert_eq!((&both[..2], &kinds(&both)[2..]), (&first[..], &waiting[..]));
    let content = "Received: by node.example.org with HTTP id 1;\r\n\tnow\r\nFrom: ann@example.org\r\n\r\ntext\r\n";
    let signed_by = async |keys: &[DomainKey]| {
        let before = sink.taken.lock().len();
        world.send_mail(Mail::default(), &["bob@example.net"], content.as_bytes()).await;
        world.drained().await;
        let taken = sink.taken.lock()[before].data.clone();
        assert_eq!(signatures(&taken, keys), 2);
    };
    signed_by(&first).await;
    // Those that never signed are replaced.
    let new = maker.rotate("example.org", Some(0)).await.unwrap();
    assert!(new.len() == 4 && matches!(kinds(&new)[0], ("rsa", KeyState::Retired(_))), "{new:?}");
    assert!(both[2..].iter().all(|waited| new.iter().all(|key| key.selector != waited.selector)));
    signed_by(&new[2..]).await;
    maker.forget("example.org").await.unwrap();
    assert_eq!(read(&world.directory, "example.org").unwrap(), []);
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn keys_of_a_rotation_by_hand_wait_for_their_records_too() {
    let world = World::start(Plan::dns(Zone::default().serve().await, 25)).await;
    let (cluster, directory) = (world.cluster.clone(), world.directory.clone());
    let maker = KeyManager::new(cluster, directory, Arc::new(SystemClock), Arc::new(SystemKeyGenerator));
    let first = maker.ensure("example.org").await.unwrap();
    let made = maker.rotate("example.org", None).await.unwrap();

    let day = |number: u64| first[0].signs_from + number * 24 * 3600 * 1000;
    for (published, expected) in [(&made[..2], [true, true, false, false]), (&made[..], [false, false, true, true])] {
        let records = published.iter().map(|key| Record::of("example.org", key).unwrap());
        let zone = records.fold(Zone::default(), |zone, record| zone.text(&record.name, &record.text));
        let dns = Arc::new(Dns::at(zone.serve().await).unwrap());
        Rotation { keys: maker.clone(), dns, age: None::<Duration>.into() }.round(day(9)).await.unwrap();

        let states = states(&read(&world.directory, "example.org").unwrap(), day(11));
        assert_eq!(Vec::from_iter(states.into_iter().map(|state| state == KeyState::Signing)), expected);
    }
    world.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn keys_of_a_scheduled_rotation_sign_only_after_their_records_are_published() {
    const DAY_MS: u64 = 24 * 3600 * 1000;
    let world = World::start(Plan::relay("127.0.0.1:9".parse().unwrap())).await;
    let maker = KeyManager::new(
        world.cluster.clone(),
        world.directory.clone(),
        Arc::new(SystemClock),
        Arc::new(SystemKeyGenerator),
    );
    let first = maker.ensure("example.org").await.unwrap();
    let day = |number: u64| first[0].signs_from + number * DAY_MS;
    let round = async |number, published: &[DomainKey]| {
        let records = published.iter().map(|key| Record::of("example.org", key).unwrap());
        let zone = records.fold(Zone::default(), |zone, record| zone.text(&record.name, &record.text));
        let (dns, age) = (Dns::at(zone.serve().await).unwrap(), Duration::from_millis(30 * DAY_MS));
        Rotation { keys: maker.clone(), dns: Arc::new(dns), age: Some(age).into() }.round(day(number)).await.unwrap();
        read(&world.directory, "example.org").unwrap()
    };
    let signing = |keys: &[DomainKey], number| -> Vec<bool> {
        states(keys, day(number)).into_iter().map(|state| state == KeyState::Signing).collect()
    };
    assert_eq!(round(29, &[]).await, first);
    let made = round(30, &[]).await;
    assert_eq!(signing(&made, 1_000), [true, true, false, false]);
    assert_eq!(round(90, &made[..3]).await, made, "one record is missing");
    let another = DomainKey { secret: made[1].secret.clone(), ..made[3].clone() };
    assert_eq!(round(90, &[made[2].clone(), another]).await, made, "one record has another key");
    let published = round(90, &made).await;
    assert_eq!(signing(&published, 91), [true, true, false, false]);
    assert_eq!(signing(&published, 92), [false, false, true, true]);
    assert_eq!(round(121, &made).await, published);
    world.stop().await;
}
