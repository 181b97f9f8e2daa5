---
# Alerts of a cluster. docs/alerts.md has a section for each. The playbook monitoring puts monitoring_runbook_url in its place.
groups:
  - name: Hosts and components
    rules:
      - alert: TargetDown
        expr: >-
          up{job!~"etcd|etcd-events"} == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} on {{ $labels.instance }} does not return its metrics."
          runbook_url: docs/alerts.md#targetdown
      - alert: ComponentDown
        expr: >-
          quorate_component_active{name!="etcd-upload"} == 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "The unit {{ $labels.name }} on {{ $labels.instance }} is not active."
          runbook_url: docs/alerts.md#componentdown
      - alert: HostMetricsStale
        expr: >-
          time() - node_textfile_mtime_seconds{file=~".*quorate.prom"} > 1800
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The metrics of certificates, components and snapshots on {{ $labels.instance }} are old."
          runbook_url: docs/alerts.md#hostmetricsstale
      - alert: DiskAlmostFull
        expr: >-
          node_filesystem_avail_bytes{fstype!~"tmpfs|overlay|squashfs"} / node_filesystem_size_bytes < 0.1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.mountpoint }} on {{ $labels.instance }} is more than 90 % full."
          runbook_url: docs/alerts.md#diskalmostfull
      - alert: ClockNotSynchronized
        expr: >-
          min_over_time(node_timex_sync_status[10m]) == 0 or abs(node_timex_offset_seconds) > 0.05
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The clock of {{ $labels.instance }} is not synchronized."
          runbook_url: docs/alerts.md#clocknotsynchronized
      - alert: CertificateAuthorityExpires
        expr: >-
          min by (path) (quorate_certificate_not_after_seconds{path=~".*[/-]ca.crt"}) - time() < 90 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "The CA in {{ $labels.path }} expires in less than 90 days. The cluster stops then."
          runbook_url: docs/alerts.md#certificateauthorityexpires
      - alert: CertificateExpires
        expr: >-
          quorate_certificate_not_after_seconds - time() < 30 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.path }} on {{ $labels.instance }} expires in less than 30 days."
          runbook_url: docs/alerts.md#certificateexpires
  - name: etcd
    rules:
      - alert: EtcdMemberDown
        expr: >-
          up{job=~"etcd|etcd-events"} == 0
        # With intervals of 30 seconds for scraping and for rules, it fires within 3 minutes.
        for: 90s
        labels:
          severity: critical
        annotations:
          summary: "The member of {{ $labels.job }} on {{ $labels.instance }} does not answer."
          runbook_url: docs/alerts.md#etcdmemberdown
      - alert: EtcdNoQuorum
        expr: >-
          sum by (job) (up{job=~"etcd|etcd-events"}) <= count by (job) (up) / 2 or max by (job) (etcd_server_has_leader) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} has no quorum. The API does not work."
          runbook_url: docs/alerts.md#etcdnoquorum
      - alert: EtcdLeaderChanges
        expr: >-
          max(increase(etcd_server_leader_changes_seen_total[15m])) >= 4
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "etcd changes its leader often."
          runbook_url: docs/alerts.md#etcdleaderchanges
      - alert: EtcdDiskSlow
        expr: >-
          histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m])) > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The disk of etcd on {{ $labels.instance }} needs more than 0.5 s for a write."
          runbook_url: docs/alerts.md#etcddiskslow
      - alert: EtcdDatabaseFull
        expr: >-
          etcd_mvcc_db_total_size_in_bytes / etcd_server_quota_backend_bytes > 0.8
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The database of {{ $labels.job }} on {{ $labels.instance }} has used 80 % of its quota."
          runbook_url: docs/alerts.md#etcddatabasefull
      - alert: EtcdSnapshotOld
        expr: >-
          absent(quorate_etcd_snapshot_time_seconds > time() - 86400)
        for: 12h
        labels:
          severity: warning
        annotations:
          summary: "The newest snapshot of etcd is older than 36 hours, or there is none."
          runbook_url: docs/alerts.md#etcdsnapshotold
      - alert: EtcdUploadFailed
        # The unit counts as active while it tries again.
        expr: >-
          avg_over_time(quorate_component_active{name="etcd-upload"}[1h]) < 0.5
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot upload its snapshots of etcd."
          runbook_url: docs/alerts.md#etcduploadfailed
      - alert: EtcdUploadOld
        expr: >-
          quorate_component_active{name="etcd-upload"}
          unless on (instance) quorate_etcd_upload_time_seconds > time() - 5 * 86400
        for: 48h
        labels:
          severity: warning
        annotations:
          summary: "The last upload of {{ $labels.instance }} is older than a week, or there is none."
          runbook_url: docs/alerts.md#etcduploadold
      - alert: BackupOld
        expr: >-
          absent(quorate_backup_time_seconds > time() - 6 * 86400)
        for: 24h
        labels:
          severity: warning
        annotations:
          summary: "The last good backup is older than a week, or there is none."
          runbook_url: docs/alerts.md#backupold
      - alert: BackupWithoutKeys
        expr: >-
          max(quorate_backup_has_keys and quorate_backup_time_seconds == scalar(max(quorate_backup_time_seconds))) == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The last backup has no CAs and keys."
          runbook_url: docs/alerts.md#backupwithoutkeys
      - alert: DrillFailed
        expr: >-
          max(quorate_drill_pass_time_seconds) < max(quorate_drill_begin_time_seconds)
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "The last drill has failed. Last passed drill: {{ if $value }}{{ $value | humanizeTimestamp }}{{ else }}none is recorded{{ end }}."
          runbook_url: docs/alerts.md#drillfailed
      - alert: DrillOld
        expr: >-
          (max(quorate_drill_pass_time_seconds) > 0) < time() - 30 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "No drill has passed for 30 days. Last passed drill: {{ $value | humanizeTimestamp }}."
          runbook_url: docs/alerts.md#drillold
      # Each schedule has a counter, but only one with a good backup has a time.
      - alert: VolumeBackupOld
        expr: >-
          max by (schedule) (velero_backup_attempt_total{schedule!=""})
          unless max by (schedule) (velero_backup_last_successful_timestamp) > time() - 6 * 86400
        for: 24h
        labels:
          severity: warning
        annotations:
          summary: "The last good backup of Velero's schedule {{ $labels.schedule }} is older than a week, or there is none."
          runbook_url: docs/alerts.md#volumebackupold
      # Only the hosts with the newest record count. Its time is the reference, because it changes only with a run of backup.
      - alert: VolumeNotBackedUp
        expr: >-
          min by (claim) (
          quorate_volume_backup_time_seconds
          and on (instance) quorate_backup_time_seconds == scalar(max(quorate_backup_time_seconds))
          ) < scalar(max(quorate_backup_time_seconds)) - 5 * 86400
        for: 48h
        labels:
          severity: warning
        annotations:
          summary: "Velero's last backup of the claim {{ $labels.claim }} is older than a week, or there is none."
          runbook_url: docs/alerts.md#volumenotbackedup
      # velero_backup_last_status is of no use: Velero sets it to success again within a minute.
      - alert: VolumeBackupFailed
        expr: >-
          max by (schedule) (
          increase(velero_backup_failure_total{schedule!=""}[12h]) > 0
          or increase(velero_backup_partial_failure_total{schedule!=""}[12h]) > 0
          or increase(velero_backup_validation_failure_total{schedule!=""}[12h]) > 0)
        labels:
          severity: warning
        annotations:
          summary: "A backup of Velero's schedule {{ $labels.schedule }} has failed in the last 12 hours."
          runbook_url: docs/alerts.md#volumebackupfailed
  - name: Control plane
    rules:
      - alert: ApiErrors
        expr: >-
          sum(rate(apiserver_request_total{code=~"5.."}[5m])) / sum(rate(apiserver_request_total[5m])) > 0.03
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "More than 3 % of the requests to the API fail."
          runbook_url: docs/alerts.md#apierrors
      - alert: ApiSlow
        expr: >-
          histogram_quantile(0.99, sum by (le, verb)
          (rate(apiserver_request_sli_duration_seconds_bucket{verb=~"POST|PUT|PATCH|DELETE"}[5m]))) > 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.verb }} requests to the API take more than 1 s."
          runbook_url: docs/alerts.md#apislow
      - alert: WebhookFails
        expr: >-
          sum by (name) (rate(apiserver_admission_webhook_rejection_count{error_type="calling_webhook_error"}[5m])) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "The API refuses requests, because the webhook {{ $labels.name }} does not answer."
          runbook_url: docs/alerts.md#webhookfails
      - alert: AggregatedApiUnavailable
        expr: >-
          max by (name) (aggregator_unavailable_apiservice) == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The API {{ $labels.name }} is not available."
          runbook_url: docs/alerts.md#aggregatedapiunavailable
      - alert: AuditEventsLost
        expr: >-
          sum by (instance) (rate(apiserver_audit_error_total[5m])) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The API server on {{ $labels.instance }} loses audit events."
          runbook_url: docs/alerts.md#auditeventslost
      - alert: NoLeader
        expr: >-
          sum by (name) (leader_election_master_status{name=~"kube-scheduler|kube-controller-manager"}) == 0
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: "No {{ $labels.name }} leads."
          runbook_url: docs/alerts.md#noleader
  - name: Nodes
    rules:
      - alert: NodesNotReady
        expr: >-
          max by (zone) (node_collector_unhealthy_nodes_in_zone) > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "Nodes of the zone {{ $labels.zone }} are not ready."
          runbook_url: docs/alerts.md#nodesnotready
      - alert: PodsUnschedulable
        expr: >-
          max(scheduler_pending_pods{queue="unschedulable"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "No node fits for {{ $value }} pods."
          runbook_url: docs/alerts.md#podsunschedulable
      - alert: ServiceRulesStale
        expr: >-
          kubeproxy_sync_proxy_rules_last_queued_timestamp_seconds - kubeproxy_sync_proxy_rules_last_timestamp_seconds > 60
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "kube-proxy on {{ $labels.instance }} does not update the rules of Services."
          runbook_url: docs/alerts.md#servicerulesstale
      - alert: LoadBalancerLostMaster
        expr: >-
          haproxy_server_status{proxy="api-servers", state="UP"} == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The load balancer on {{ $labels.instance }} does not reach the API server of {{ $labels.server }}."
          runbook_url: docs/alerts.md#loadbalancerlostmaster
