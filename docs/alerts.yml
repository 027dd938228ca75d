# Prometheus alerting rules for mailnode: load this file under `rule_files`. docs/guide/monitoring.md explains them.
# They expect one scrape job per cluster, with `mailnode` in its name. Each alert suggests a command to run next.
groups:
  - name: mailnode
    rules:
      - alert: MailnodeDown
        expr: up{job=~".*mailnode.*"} == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is down"
          command: "systemctl status mailnode    # on that machine; then: journalctl -u mailnode -n 100"

      - alert: MailnodeQuorumLost
        expr: max by (job, group) (mailnode_group_has_quorum) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Group {{ $labels.group }} has lost quorum and rejects writes"
          command: "mailnode status    # lists the unreachable nodes"

      - alert: MailnodeNoLeader
        expr: max by (job, group) (mailnode_group_has_leader) == 0 and max by (job, group) (mailnode_group_has_quorum) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Group {{ $labels.group }} has quorum but no leader"
          command: "mailnode status"

      - alert: MailnodePeerAway
        expr: max by (job, peer) (mailnode_peer_connected) == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.peer }} is unreachable from all other nodes"
          command: "systemctl status mailnode    # on {{ $labels.peer }}; also check that UDP port 7025 is open"

      - alert: MailnodeReplicaFailed
        expr: mailnode_replicas_failed > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} have failed and cannot be rebuilt"
          command: "mailnode status    # on that machine; then, for each failed shard: mailnode shard repair N"

      - alert: MailnodeReplicationLag
        expr: max by (job, peer) (mailnode_replication_lag_entries) > 5000
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.peer }} is {{ $value }} entries behind and is not catching up"
          command: "mailnode node list"

      - alert: MailnodeElections
        expr: >-
          sum by (job) (max by (job, group) (
            max_over_time(mailnode_group_term[15m]) - min_over_time(mailnode_group_term[15m])
          )) > 300
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} elections in 15 minutes: nodes or the network are stalling"
          command: "mailnode status --watch"

      - alert: MailnodeDiskNearlyFull
        expr: mailnode_disk_free_bytes / mailnode_disk_size_bytes < 0.1 or mailnode_disk_free_files / mailnode_disk_size_files < 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk space or inodes left"
          command: "df -h /var/lib/mailnode; df -i /var/lib/mailnode"

      - alert: MailnodeDiskFull
        expr: mailnode_disk_full == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is rejecting new mail: its disk is nearly full"
          command: "df -h /var/lib/mailnode; df -i /var/lib/mailnode"

      - alert: MailnodeDiskFault
        expr: mailnode_disk_fault == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The disk of {{ $labels.instance }} is {{ $labels.fault }}"
          command: "dmesg | tail; iostat -x 5    # on that machine"

      - alert: MailnodeClock
        expr: mailnode_clock_trusted == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} does not trust its clock, and erases and bounces nothing"
          command: "mailnode status; timedatectl    # on that machine"

      - alert: MailnodeOldData
        expr: mailnode_replicas_fenced > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} have old or diverged data and do not vote"
          command: "mailnode status"

      - alert: MailnodeIncident
        expr: time() - (mailnode_incident_timestamp_seconds > 0) < 86400
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} had a {{ $labels.kind }} of its data {{ $value | humanizeDuration }} ago"
          command: "mailnode status    # says what happened to the mail"

      - alert: MailnodeMailSetAside
        expr: mailnode_messages_set_aside > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} messages on {{ $labels.instance }} are in no mailbox"
          command: "mailnode status"

      - alert: MailnodeMilterDown
        expr: mailnode_milters_down > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "A milter does not answer {{ $labels.instance }}"
          command: "mailnode status"

      - alert: MailnodeRelayDown
        expr: mailnode_relays_down > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "A relay does not answer {{ $labels.instance }}"
          command: "mailnode status"

      - alert: MailnodeQueueGrowing
        expr: >-
          sum by (job) (mailnode_queue_messages) > 500
          and sum by (job) (mailnode_queue_messages) > 1.5 * sum by (job) (mailnode_queue_messages offset 30m)
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} messages are queued, over 1.5 times as many as 30 minutes ago"
          command: "mailnode queue list"

      - alert: MailnodeQueueOld
        expr: max by (job) (mailnode_queue_oldest_age_seconds) > 14400 and sum by (job) (mailnode_queue_messages) > 20
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The oldest queued message has been waiting for {{ $value | humanizeDuration }}"
          command: "mailnode queue list    # then: mailnode queue show ID, for the remote server's reply"

      - alert: MailnodeCertificateExpiry
        expr: mailnode_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "The {{ $labels.usage }} certificate on {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          command: "mailnode certificate list    # for mail; the cluster certificate renews automatically: journalctl -u mailnode | grep certificate"

      - alert: MailnodeRefusedLogins
        expr: sum by (job) (rate(mailnode_logins_total{result!="accepted"}[10m])) * 60 > 60
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanize }} failed logins per minute: password guessing, or a client with an outdated password"
          command: "journalctl -u mailnode --since -10m | grep 'login failed'"

      - alert: MailnodeRestarts
        expr: changes(process_start_time_seconds[1h]) > 2 and on (job, instance) mailnode_build_info
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has restarted {{ $value }} times in the last hour"
          command: "journalctl -u mailnode --since -1h | grep -E 'WARN|ERROR'"

      - alert: MailnodeSlowDisk
        expr: histogram_quantile(0.99, rate(mailnode_log_sync_duration_seconds_bucket[10m])) > 0.25
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "p99 log sync latency on {{ $labels.instance }} is {{ $value | humanizeDuration }}, which slows down accepting mail"
          command: "iostat -x 5    # on that machine"

      - alert: MailnodeBackup
        expr: mailnode_backup_failing > 0 or mailnode_backup_age_seconds > 300
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The backup is failing, behind or paused, as seen by {{ $labels.instance }}"
          command: "mailnode status"

      - alert: MailnodeDamage
        expr: mailnode_bodies_damaged > 0 or mailnode_replicas_diverged > 0 or mailnode_database_damaged > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has damaged data that it cannot repair"
          command: "mailnode status"

      - alert: MailnodeDamageRepaired
        expr: increase(mailnode_bodies_repaired_total[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} repaired damaged or missing messages; its disk may be failing"
          command: "mailnode verify"

      - alert: MailnodeOpenFiles
        expr: process_open_fds / process_max_fds > 0.8 and on (job, instance) mailnode_build_info
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is using {{ $value | humanizePercentage }} of its file descriptor limit"
          command: "systemctl show mailnode -p LimitNOFILE"

      - alert: MailnodeJobFailing
        expr: mailnode_job_failing > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The background job {{ $labels.name }} keeps failing on {{ $labels.instance }}"
          command: "mailnode status --jobs    # on that machine"

      - alert: MailnodeOptionalStepFailed
        expr: increase(mailnode_optional_step_failures_total{step!="script"}[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} skipped the failed optional step {{ $labels.step }} for a message"
          command: "journalctl -u mailnode --grep 'optional step failed|panicked'    # on that machine"
