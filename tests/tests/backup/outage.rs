//! Garage behind a proxy that fails, or answers as other S3 services do.

use super::*;
use parking_lot::Mutex;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tests::fault_proxy::{Fault, FaultProxy};

const RESTORE: &str = "restore s3://mail --key-file key";

fn behind_proxy() -> (Shell, FaultProxy) {
    let mut s3 = S3::garage();
    let proxy = FaultProxy::start(s3.endpoint.trim_start_matches("http://").parse().unwrap());
    s3.endpoint = format!("http://{}", proxy.address);
    (Shell::new(Some(s3)), proxy)
}

fn error(status: &str, code: &str) -> Fault {
    Fault::http(status, &format!("<Error><Code>{code}</Code><Message>injected</Message></Error>"))
}

/// The path, if the request reads a pack.
fn pack(request: &str) -> Option<&str> {
    request.strip_prefix("GET ")?.split(' ').next().filter(|path| path.contains("/packs/") && !path.contains('?'))
}

/// Saves two messages in different packs, and stops the node.
fn save_two_packs(shell: &Shell) {
    let (node, mut imap) = shell.start_live();
    shell.run("live", "backup set s3://mail --key-file key").ok();
    for subject in ["first", "second"] {
        append(&mut imap, "INBOX", "", &letter(subject, 100_000));
        shell.save();
    }
    node.stop();
}

/// From the first request for a pack on, every request fails for `length`, in turn in each way.
fn fail_for(proxy: &FaultProxy, length: Duration, faults: Vec<Fault>) {
    let (mut began, mut faults) = (None, faults.into_iter().cycle());
    proxy.set(move |request| {
        began = began.or(pack(request).map(|_| Instant::now()));
        let is_down = !request.is_empty() && began.is_some_and(|began: Instant| began.elapsed() < length);
        if is_down { faults.next().unwrap() } else { Fault::None }
    });
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_locked_versioned_bucket_without_bulk_delete_is_written_and_pruned() {
    let (shell, proxy) = behind_proxy();
    let _live = shell.start_live();
    shell.run("live", "backup set s3://mail --key-file key").ok();
    shell.save();
    assert_eq!(shell.json("live", "backup prune --dry-run")["versioned"], Value::Null);
    proxy.set(|request| match request.lines().next().unwrap_or_default() {
        line if line.starts_with("PUT ") && !request.contains("\r\ncontent-md5: ") => {
            error("400 Bad", "InvalidRequest")
        }
        line if line.starts_with("POST /mail?delete") => error("501 Not Implemented", "NotImplemented"),
        line if line.starts_with("GET /mail?versioning") => {
            Fault::http("200 OK", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>")
        }
        _ => Fault::None,
    });
    assert!(shell.run("live", "backup set s3://mail").stderr.contains("noncurrent versions"));
    shell.run("live", "backup now --full").ok();
    let pruned = shell.json("live", "backup prune --keep 0s --yes");
    assert!(pruned["objects"].as_u64() > Some(0) && pruned["versioned"] == true, "{pruned}");
    assert_eq!(shell.json("live", "backup list").as_array().unwrap().len(), 1);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_restore_retries_resumes_and_skips_an_unreadable_object() {
    let (shell, proxy) = behind_proxy();
    save_two_packs(&shell);
    let faults = vec![error("503 Slow Down\r\nRetry-After: 1", "SlowDown"), Fault::Close, Fault::CutAfter(500)];
    fail_for(&proxy, Duration::from_secs(3), faults);
    assert_eq!(shell.json("hiccup", RESTORE)["messages"], 2);

    // The keys are revoked after the first pack.
    let first = Arc::new(Mutex::new(None::<String>));
    let seen = first.clone();
    proxy.set(move |request| {
        let mut seen = seen.lock();
        if seen.is_some() && !request.is_empty() {
            return error("403 Forbidden", "InvalidAccessKeyId");
        }
        *seen = seen.take().or(pack(request).map(str::to_owned));
        Fault::None
    });
    shell.fails("resumed", RESTORE, 4, "run the command again to continue");
    assert!(shell.path("resumed/RESTORING").exists());

    // That pack is archived now, so only a restore that has it already is complete.
    let first = first.lock().clone();
    proxy.set(move |request| match pack(request) == first.as_deref() {
        true => error("403 Forbidden", "InvalidObjectState"),
        false => Fault::None,
    });
    assert_eq!(shell.json("resumed", RESTORE)["messages"], 2);
    assert!(!shell.path("resumed/downloaded").exists());
    let node = shell.start("resumed");
    assert_eq!(content(&mut login(&node, ANN), "INBOX").len(), 2);
    shell.fails("rest", RESTORE, 1, "is unreadable (InvalidObjectState");
    shell.fails("rest", RESTORE, 1, "try --at");
    shell.fails("rest", &format!("{RESTORE} --skip-damaged"), 1, "and 1 message");
}

#[test]
#[ignore = "long: .ci/full processes"]
fn one_bad_response_is_not_believed() {
    let (shell, proxy) = behind_proxy();
    save_two_packs(&shell);
    let page = Fault::http("200 OK", "<html><body>maintenance</body></html>");
    let mut of_packs = vec![error("404 Not Found", "NoSuchKey"), Fault::http("200 OK", "short"), page.clone()];
    let mut of_lists = vec![error("404 Not Found", "NoSuchBucket"), Fault::http("200 OK", "<ListBucketResult>"), page];
    proxy.set(move |request| match pack(request) {
        Some(_) => of_packs.pop().unwrap_or(Fault::None),
        None if request.contains("%2Fsnap") => of_lists.pop().unwrap_or(Fault::None),
        None => Fault::None,
    });
    let restored = shell.run("new", &format!("{RESTORE} --skip-damaged"));
    assert!(restored.ok().contains("and 2 messages"));
}

#[test]
#[ignore = "long: .ci/full processes"]
fn an_outage_is_never_skipped_as_damage() {
    let (shell, proxy) = behind_proxy();
    save_two_packs(&shell);
    let skipping = format!("{RESTORE} --skip-damaged");
    // It spares the header, and outlasts the retries.
    proxy.set(|request| match pack(request) {
        Some(_) => error("503 Slow Down\r\nRetry-After: 3600", "SlowDown"),
        None => Fault::None,
    });
    shell.fails("new", &skipping, 4, "SlowDown");
    // A proxy that has lost its service.
    fail_for(&proxy, Duration::MAX, vec![Fault::http("404 Not Found", "404 page not found")]);
    shell.fails("new", &skipping, 4, "cannot read");
    proxy.heal();
    assert_eq!(shell.json("new", &skipping)["messages"], 2);
}

#[test]
#[ignore = "long: .ci/full processes"]
fn a_restore_outlasts_five_minutes_of_outage() {
    let (shell, proxy) = behind_proxy();
    save_two_packs(&shell);
    fail_for(&proxy, Duration::from_secs(310), vec![Fault::Silence, error("503 Slow Down", "SlowDown"), Fault::Close]);
    let restored = shell.program("new", RESTORE).patience(Duration::from_secs(600)).run();
    assert!(restored.stderr.contains("retrying for up to 10 minutes"), "{}", restored.stderr);
    assert!(restored.ok().contains("and 2 messages"));
}
