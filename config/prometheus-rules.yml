# Alerting rules for Prometheus. The job in scrape_configs has to be named hongyan.
# docs/monitoring.md explains what to do about each alert.
groups:
  - name: hongyan
    rules:
      - alert: HongyanDown
        expr: up{job="hongyan"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not respond"
      - alert: HongyanAbsent
        # With service discovery, a node that is gone is no target any more.
        expr: absent(up{job="hongyan"}) and on () count(count_over_time(up{job="hongyan"}[1d]))
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus no longer finds any node"
      - alert: HongyanNotReady
        expr: hongyan_ready == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} accepts no clients or messages"
      - alert: HongyanStoreRefusesWrites
        expr: hongyan_store_refuses_writes == 1
        labels: { severity: critical }
        annotations:
          summary: "The disk or database of {{ $labels.instance }} is full or does not respond"
      - alert: HongyanDiskAlmostFull
        expr: hongyan_disk_free_bytes < 3 * hongyan_disk_reserve_bytes or predict_linear(hongyan_disk_free_bytes[6h], 4 * 86400) < 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.instance }} will soon be full"
      - alert: HongyanDatabaseAlmostFull
        expr: hongyan_store_size_bytes / (hongyan_database_max_size_bytes > 0) > 0.8
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The database of {{ $labels.instance }} uses {{ $value | humanizePercentage }} of store.max_size"
      - alert: HongyanStandbyLost
        expr: hongyan_database_standbys < max_over_time(hongyan_database_standbys[1d])
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The database of {{ $labels.instance }} has lost a standby during the last day"
      - alert: HongyanNoSynchronousStandby
        expr: hongyan_database_synchronous_standbys == 0 and max_over_time(hongyan_database_standbys[1d]) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "No standby confirms the commits of {{ $labels.instance }}"
      - alert: HongyanStandbyDelayed
        expr: hongyan_database_lag_seconds > 60
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "A standby of the database of {{ $labels.instance }} is {{ $value | humanizeDuration }} behind"
      - alert: HongyanReadErrors
        expr: increase(hongyan_store_read_errors_total[10m]) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot read its store"
      - alert: HongyanStoreDamaged
        expr: hongyan_store_damaged_files > 0
        labels: { severity: critical }
        annotations:
          summary: "The store of {{ $labels.instance }} is damaged"
      - alert: HongyanBackupFails
        expr: hongyan_backup_problems > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "A backup of {{ $labels.instance }} is late, has failed or is damaged"
      - alert: HongyanSlowDisk
        expr: histogram_quantile(0.99, rate(hongyan_store_commit_duration_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "One of 100 writes of {{ $labels.instance }} takes more than 250 ms"
      - alert: HongyanNodeLost
        expr: hongyan_link_up == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has no link with {{ $labels.peer }}"
      - alert: HongyanLinkLosesPackets
        expr: rate(hongyan_link_lost_packets_total[5m]) / rate(hongyan_link_sent_packets_total[5m]) > 0.05
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the packets from {{ $labels.instance }} to {{ $labels.peer }} are lost"
      - alert: HongyanLinkBacklog
        expr: hongyan_link_backlog_seconds > 10 and hongyan_link_up == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.peer }} is linked, but {{ $value | humanizeDuration }} behind {{ $labels.instance }}"
          description: >-
            The link sends {{ with printf "rate(hongyan_link_sent_bytes_total{instance=%q,peer=%q}[5m])" $labels.instance $labels.peer | query }}{{ . | first | value | humanize }}B/s{{ end }}.
      - alert: HongyanLinkRefused
        expr: increase(hongyan_mesh_links_refused_total[5m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} and another node refuse each other ({{ $labels.reason }})"
      - alert: HongyanReplicationDelayed
        expr: hongyan_replication_oldest_missing_seconds > 60
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "A node has lacked data of {{ $labels.instance }} for {{ $value | humanizeDuration }}"
      - alert: HongyanFilesWithoutCopy
        expr: hongyan_files_single > 0 or hongyan_files_without_copy > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} finds no second copy of {{ $value }} uploaded files"
      - alert: HongyanFilesDamaged
        expr: hongyan_files_damaged > 0 or hongyan_files_disputed > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} finds damaged copies of {{ $value }} uploaded files that it cannot replace"
      - alert: HongyanFilesUnavailable
        expr: hongyan_files_unavailable > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} finds no good copy of {{ $value }} uploaded files"
      - alert: HongyanPushFails
        expr: increase(hongyan_push_failures_total[10m]) > 5 and increase(hongyan_push_failures_total[10m]) > 0.5 * increase(hongyan_push_requests_total[10m])
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Most push notifications of {{ $labels.instance }} through {{ $labels.service }} fail"
      - alert: HongyanPushDelayed
        expr: hongyan_push_lag_seconds > 60 or increase(hongyan_push_notifications_total{outcome="dropped"}[10m]) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} delays or drops push notifications"
      - alert: HongyanWebhookFails
        expr: rate(hongyan_webhook_failures_total[5m]) / rate(hongyan_webhook_requests_total[5m]) > 0.5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Most requests of the webhook {{ $labels.webhook }} fail on {{ $labels.instance }}"
      - alert: HongyanWebhookDelayed
        expr: hongyan_webhook_lag_seconds > 60
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A webhook of {{ $labels.instance }} is {{ $value | humanizeDuration }} behind"
      - alert: HongyanWebhookEventsSetAside
        expr: hongyan_webhook_events_set_aside > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Receivers keep refusing {{ $value }} events in the cluster of {{ $labels.instance }}"
      - alert: HongyanEventsLost
        expr: increase(hongyan_reader_gaps_total[30m]) > 0 or increase(hongyan_webhook_dropped_total[30m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has dropped events that were not sent"
      - alert: HongyanTaskFails
        expr: increase(hongyan_task_failures_total[30m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "The task {{ $labels.task }} of {{ $labels.instance }} has failed"
      - alert: HongyanJobFails
        expr: hongyan_job_failing == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The job {{ $labels.name }} of {{ $labels.instance }} fails, is late or is held"
      - alert: HongyanNodesDiffer
        expr: hongyan_data_differences > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} lacks data that another node has. Run hongyan status there for the steps that heal it"
      - alert: HongyanManyEpochs
        expr: hongyan_epochs / (hongyan_max_epochs > 0) >= 0.5
        labels: { severity: warning }
        annotations:
          summary: "The cluster of {{ $labels.instance }} has used {{ $value | humanizePercentage }} of its epochs"
      - alert: HongyanWrongClock
        expr: increase(hongyan_clock_errors_total[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} gets timestamps from the future"
      - alert: HongyanCertificateExpires
        # A certificate that renews itself can be valid for less than 14 days.
        expr: >-
          ((hongyan_tls_certificate_expires_timestamp_seconds > 0) - time() < 14 * 86400
          unless ignoring (name) hongyan_job_failing{name="acme"} == 0)
          or (hongyan_mesh_certificate_expires_timestamp_seconds > 0) - time() < 14 * 86400
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
      - alert: HongyanConnectionsRefused
        expr: increase(hongyan_connections_refused_total[5m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} refuses clients because of {{ $labels.limit }}"
