# Scenarios for docs/alerts.yml: which alerts fire, and that no other does. `promtool test rules tests/alerts.yml`
rule_files: [../docs/alerts.yml]
evaluation_interval: 1m

tests:
  - name: a node that is alive and wrong in every way, and a sound one
    interval: 1m
    input_series:
      - {series: 'mailnode_disk_fault{job="mailnode",instance="a"}', values: '1x120'}
      - {series: 'mailnode_disk_fault{job="mailnode",instance="b"}', values: '0x120'}
      - {series: 'mailnode_clock_trusted{job="mailnode",instance="a"}', values: '0x120'}
      - {series: 'mailnode_clock_trusted{job="mailnode",instance="b"}', values: '1x120'}
      - {series: 'mailnode_replicas_fenced{job="mailnode",instance="a"}', values: '3x120'}
      - {series: 'mailnode_replicas_fenced{job="mailnode",instance="b"}', values: '0x120'}
      - {series: 'mailnode_incident_timestamp_seconds{job="mailnode",instance="a"}', values: '60x120'}
      - {series: 'mailnode_incident_timestamp_seconds{job="mailnode",instance="b"}', values: '0x120'}
      - {series: 'mailnode_messages_set_aside{job="mailnode",instance="a"}', values: '2x120'}
      - {series: 'mailnode_messages_set_aside{job="mailnode",instance="b"}', values: '0x120'}
      - {series: 'mailnode_milters_down{job="mailnode",instance="a"}', values: '1x120'}
      - {series: 'mailnode_milters_down{job="mailnode",instance="b"}', values: '0x120'}
      - {series: 'mailnode_relays_down{job="mailnode",instance="a"}', values: '1x120'}
      - {series: 'mailnode_relays_down{job="mailnode",instance="b"}', values: '0x120'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 75m
        exp_samples:
          - {labels: '{alertname="MailnodeDiskFault",instance="a"}', value: 1}
          - {labels: '{alertname="MailnodeClock",instance="a"}', value: 1}
          - {labels: '{alertname="MailnodeOldData",instance="a"}', value: 1}
          - {labels: '{alertname="MailnodeIncident",instance="a"}', value: 1}
          - {labels: '{alertname="MailnodeMailSetAside",instance="a"}', value: 1}
          - {labels: '{alertname="MailnodeMilterDown",instance="a"}', value: 1}
          - {labels: '{alertname="MailnodeRelayDown",instance="a"}', value: 1}

  - name: a failing backup, an old one, and a current one
    interval: 1m
    input_series:
      - {series: 'mailnode_backup_failing{job="mailnode",instance="a"}', values: '1x120'}
      - {series: 'mailnode_backup_age_seconds{job="mailnode",instance="b"}', values: '0+60x120'}
      - {series: 'mailnode_backup_age_seconds{job="mailnode",instance="c"}', values: '15x120'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 75m
        exp_samples:
          - {labels: '{alertname="MailnodeBackup"}', value: 2}

  - name: each kind of damage, a repair, and damage that was repaired at once and long ago
    interval: 1m
    input_series:
      - {series: 'mailnode_bodies_damaged{job="mailnode",instance="a"}', values: '1x120'}
      - {series: 'mailnode_replicas_diverged{job="mailnode",instance="b"}', values: '1x120'}
      - {series: 'mailnode_database_damaged{job="mailnode",instance="c"}', values: '1x120'}
      - {series: 'mailnode_bodies_repaired_total{job="mailnode",instance="d"}', values: '0x60 1x60'}
      - {series: 'mailnode_bodies_damaged{job="mailnode",instance="e"}', values: '0x72 1x2 0x40'}
      - {series: 'mailnode_bodies_repaired_total{job="mailnode",instance="e"}', values: '3x120'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 75m
        exp_samples:
          - {labels: '{alertname="MailnodeDamage"}', value: 3}
          - {labels: '{alertname="MailnodeDamageRepaired"}', value: 1}

  - name: a healthy cluster of three, with some mail waiting and now and then a wrong password
    interval: 1m
    input_series:
      - {series: 'up{job="mailnode",instance="a"}', values: '1x120'}
      - {series: 'mailnode_build_info{job="mailnode",instance="a",version="1"}', values: '1x120'}
      - {series: 'process_start_time_seconds{job="mailnode",instance="a"}', values: '1000x60 5000x60'}
      - {series: 'process_open_fds{job="mailnode",instance="a"}', values: '700x120'}
      - {series: 'process_max_fds{job="mailnode",instance="a"}', values: '1024x120'}
      - {series: 'mailnode_group_has_quorum{job="mailnode",instance="a",group="1"}', values: '1x120'}
      - {series: 'mailnode_group_has_leader{job="mailnode",instance="a",group="1"}', values: '1x120'}
      - {series: 'mailnode_group_term{job="mailnode",instance="a",group="1"}', values: '5x60 6x60'}
      # A drained node needs no connection with each other one.
      - {series: 'mailnode_peer_connected{job="mailnode",instance="a",peer="c"}', values: '0x120'}
      - {series: 'mailnode_peer_connected{job="mailnode",instance="b",peer="c"}', values: '1x120'}
      - {series: 'mailnode_replication_lag_entries{job="mailnode",instance="a",peer="b"}', values: '0 9000 0x118'}
      - {series: 'mailnode_replicas_failed{job="mailnode",instance="a"}', values: '0x120'}
      - {series: 'mailnode_disk_full{job="mailnode",instance="a"}', values: '0x120'}
      - {series: 'mailnode_disk_free_bytes{job="mailnode",instance="a"}', values: '50x120'}
      - {series: 'mailnode_disk_size_bytes{job="mailnode",instance="a"}', values: '100x120'}
      # btrfs counts no inodes.
      - {series: 'mailnode_disk_free_files{job="mailnode",instance="a"}', values: '0x120'}
      - {series: 'mailnode_disk_size_files{job="mailnode",instance="a"}', values: '0x120'}
      # A large queue that is being worked off, and one domain with a typing error.
      - {series: 'mailnode_queue_messages{job="mailnode",instance="a",state="due"}', values: '900-10x88 5x31'}
      - {series: 'mailnode_queue_oldest_age_seconds{job="mailnode",instance="a"}', values: '600x88 20000x31'}
      - {series: 'mailnode_certificate_expiry_timestamp_seconds{job="mailnode",instance="a",usage="mail"}', values: '2592000x120'}
      - {series: 'mailnode_logins_total{job="mailnode",instance="a",result="accepted"}', values: '0+500x120'}
      - {series: 'mailnode_logins_total{job="mailnode",instance="a",result="failed"}', values: '0+3x120'}
      - {series: 'mailnode_log_sync_duration_seconds_bucket{job="mailnode",instance="a",le="0.01"}', values: '0+1000x120'}
      - {series: 'mailnode_log_sync_duration_seconds_bucket{job="mailnode",instance="a",le="0.25"}', values: '0+1001x120'}
      - {series: 'mailnode_log_sync_duration_seconds_bucket{job="mailnode",instance="a",le="+Inf"}', values: '0+1001x120'}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 30m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 119m, exp_samples: []}

  - name: two of three nodes are gone
    interval: 1m
    input_series:
      - {series: 'up{job="mailnode",instance="a"}', values: '1x30'}
      - {series: 'up{job="mailnode",instance="b"}', values: '0x30'}
      - {series: 'mailnode_group_has_quorum{job="mailnode",instance="a",group="1"}', values: '0x30'}
      - {series: 'mailnode_group_has_leader{job="mailnode",instance="a",group="1"}', values: '0x30'}
      - {series: 'mailnode_peer_connected{job="mailnode",instance="a",peer="b"}', values: '0x30'}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - {labels: 'ALERTS{alertname="MailnodeDown",alertstate="firing",instance="b",job="mailnode",severity="critical"}', value: 1}
          - {labels: 'ALERTS{alertname="MailnodeQuorumLost",alertstate="firing",group="1",job="mailnode",severity="critical"}', value: 1}
          - {labels: 'ALERTS{alertname="MailnodePeerAway",alertstate="firing",job="mailnode",peer="b",severity="warning"}', value: 1}

  - name: everything else goes wrong on one node
    interval: 1m
    input_series:
      - {series: 'mailnode_build_info{job="mailnode",instance="a",version="1"}', values: '1x120'}
      - {series: 'process_start_time_seconds{job="mailnode",instance="a"}', values: '1000+60x120'}
      - {series: 'process_open_fds{job="mailnode",instance="a"}', values: '900x120'}
      - {series: 'process_max_fds{job="mailnode",instance="a"}', values: '1024x120'}
      - {series: 'mailnode_group_has_quorum{job="mailnode",instance="a",group="1"}', values: '1x120'}
      - {series: 'mailnode_group_has_leader{job="mailnode",instance="a",group="1"}', values: '0x120'}
      - {series: 'mailnode_group_term{job="mailnode",instance="a",group="1"}', values: '5+30x120'}
      - {series: 'mailnode_replication_lag_entries{job="mailnode",instance="a",peer="b"}', values: '9000x120'}
      - {series: 'mailnode_replicas_failed{job="mailnode",instance="a"}', values: '1x120'}
      - {series: 'mailnode_job_failing{job="mailnode",instance="a",name="snooze"}', values: '1x120'}
      - {series: 'mailnode_disk_full{job="mailnode",instance="a"}', values: '1x120'}
      - {series: 'mailnode_disk_free_bytes{job="mailnode",instance="a"}', values: '50x120'}
      - {series: 'mailnode_disk_size_bytes{job="mailnode",instance="a"}', values: '100x120'}
      - {series: 'mailnode_disk_free_files{job="mailnode",instance="a"}', values: '4x120'}
      - {series: 'mailnode_disk_size_files{job="mailnode",instance="a"}', values: '100x120'}
      - {series: 'mailnode_queue_messages{job="mailnode",instance="a",state="deferred"}', values: '0+50x120'}
      - {series: 'mailnode_queue_oldest_age_seconds{job="mailnode",instance="a"}', values: '12000+60x120'}
      - {series: 'mailnode_certificate_expiry_timestamp_seconds{job="mailnode",instance="a",usage="mail"}', values: '864000x120'}
      - {series: 'mailnode_logins_total{job="mailnode",instance="a",result="refused"}', values: '0+200x120'}
      - {series: 'mailnode_log_sync_duration_seconds_bucket{job="mailnode",instance="a",le="0.25"}', values: '0+900x120'}
      - {series: 'mailnode_log_sync_duration_seconds_bucket{job="mailnode",instance="a",le="1"}', values: '0+1000x120'}
      - {series: 'mailnode_log_sync_duration_seconds_bucket{job="mailnode",instance="a",le="+Inf"}', values: '0+1000x120'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 75m
        exp_samples:
          - {labels: '{alertname="MailnodeNoLeader"}', value: 1}
          - {labels: '{alertname="MailnodeElections"}', value: 1}
          - {labels: '{alertname="MailnodeReplicaFailed"}', value: 1}
          - {labels: '{alertname="MailnodeReplicationLag"}', value: 1}
          - {labels: '{alertname="MailnodeDiskNearlyFull"}', value: 1}
          - {labels: '{alertname="MailnodeDiskFull"}', value: 1}
          - {labels: '{alertname="MailnodeQueueGrowing"}', value: 1}
          - {labels: '{alertname="MailnodeQueueOld"}', value: 1}
          - {labels: '{alertname="MailnodeCertificateExpiry"}', value: 1}
          - {labels: '{alertname="MailnodeRefusedLogins"}', value: 1}
          - {labels: '{alertname="MailnodeRestarts"}', value: 1}
          - {labels: '{alertname="MailnodeSlowDisk"}', value: 1}
          - {labels: '{alertname="MailnodeOpenFiles"}', value: 1}
          - {labels: '{alertname="MailnodeJobFailing"}', value: 1}
