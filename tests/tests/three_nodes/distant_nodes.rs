//! Leaders stay where they are at the longest documented round trip, whether one node is far away or all are.

use super::slow_links::settled_terms;
use std::time::Duration;
use tests::cluster::Cluster;
use tests::relay::Way;

const USER: &str = "ann@example.org";

/// Half of 300 ms.
const ONE_WAY: Duration = Duration::from_millis(150);

/// Through each node. Together they take many election timeouts.
const DELIVERIES: u64 = 8;

#[test]
#[ignore = "long: .ci/full processes"]
fn leaders_stay_at_a_round_trip_of_300_ms() {
    let cluster = Cluster::start(3);
    cluster.add_account(USER);
    let mut delivered = 0;
    for (layout, links) in [("one far node", &[(0, 2), (1, 2)][..]), ("three far nodes", &[(0, 1)][..])] {
        for &(one, other) in links {
            cluster.set_way(one, other, Way::Delay(ONE_WAY));
            cluster.set_way(other, one, Way::Delay(ONE_WAY));
        }
        let terms = settled_terms(&cluster);
        for node in 0..3 {
            for _ in 0..DELIVERIES {
                cluster.deliver(node, USER, layout).unwrap().expect(250).unwrap();
            }
            delivered += DELIVERIES;
            assert_eq!(cluster.count((node + 1) % 3, USER, "INBOX").unwrap(), delivered, "{layout}");
        }
        // The account's shard goes idle meanwhile.
        assert_eq!(settled_terms(&cluster), terms, "there was an election with {layout}");
    }
    cluster.finish();
}
