---
# Unit tests of roles/monitoring/files/rules.yml, for 'promtool test rules'. Most compare only labels: alert_rule_test needs all texts.
rule_files: [rules.yml]
evaluation_interval: 5m
tests:
  - name: one of three members of etcd is down
    interval: 1m
    input_series:
      - {series: 'up{job="etcd", instance="m1"}', values: 1x30}
      - {series: 'up{job="etcd", instance="m2"}', values: 1x30}
      - {series: 'up{job="etcd", instance="m3"}', values: 1x4 0x25}
      - {series: 'etcd_server_has_leader{instance="m1"}', values: 1x30}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{alertname="EtcdMemberDown", instance="m3"}', value: 1}]

  - name: two of three members of etcd are down
    interval: 1m
    input_series:
      - {series: 'up{job="etcd", instance="m1"}', values: 1x30}
      - {series: 'up{job="etcd", instance="m2"}', values: 0x30}
      - {series: 'up{job="etcd", instance="m3"}', values: 0x30}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="EtcdMemberDown"}', value: 2}
          - {labels: '{alertname="EtcdNoQuorum"}', value: 1}

  - name: the leadership of a controller moves, and another controller has no leader
    interval: 1m
    input_series:
      - {series: 'leader_election_master_status{name="kube-scheduler", instance="m1"}', values: 1x4 0x25}
      - {series: 'leader_election_master_status{name="kube-scheduler", instance="m2"}', values: 0x4 1x25}
      - {series: 'leader_election_master_status{name="kube-controller-manager", instance="m1"}', values: 0x30}
    promql_expr_test:
      - expr: count by (alertname, name) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{alertname="NoLeader", name="kube-controller-manager"}', value: 1}]

  - name: snapshots, certificates and components
    # The time of a test begins at 0.
    interval: 5m
    input_series:
      - {series: 'quorate_etcd_snapshot_time_seconds{instance="m1"}', values: 0x500}
      - {series: 'quorate_backup_time_seconds{instance="m1"}', values: 0x500}
      - {series: 'quorate_certificate_not_after_seconds{path="/a.crt"}', values: 2600000x500}
      - {series: 'quorate_certificate_not_after_seconds{path="/b.crt"}', values: 9000000x500}
      - {series: 'quorate_certificate_not_after_seconds{path="/pki/ca.crt"}', values: 7000000x500}
      - {series: 'quorate_certificate_not_after_seconds{path="/pki/etcd-ca.crt"}', values: 9000000x500}
      - {series: 'quorate_component_active{name="etcd"}', values: 1x500}
      - {series: 'quorate_component_active{name="flanneld"}', values: 0x500}
    promql_expr_test:
      - expr: count by (alertname, name, path) (ALERTS{alertstate="firing"})
        eval_time: 30h
        exp_samples:
          - {labels: '{alertname="CertificateAuthorityExpires", path="/pki/ca.crt"}', value: 1}
          - {labels: '{alertname="CertificateExpires", path="/a.crt"}', value: 1}
          - {labels: '{alertname="ComponentDown", name="flanneld"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertname="EtcdSnapshotOld", alertstate="firing"})
        eval_time: 40h
        exp_samples: [{labels: '{alertname="EtcdSnapshotOld"}', value: 1}]

  - name: the last backup has no keys and gets old, and a host has missed it
    interval: 5m
    input_series:
      - {series: 'quorate_backup_time_seconds{instance="m1"}', values: 100x2100}
      - {series: 'quorate_backup_has_keys{instance="m1"}', values: 0x2100}
      - {series: 'quorate_backup_time_seconds{instance="m2"}', values: 50x2100}
      - {series: 'quorate_backup_has_keys{instance="m2"}', values: 1x2100}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname=~"Backup.*", alertstate="firing"})
        eval_time: 167h
        exp_samples: [{labels: '{alertname="BackupWithoutKeys"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertname="BackupOld", alertstate="firing"})
        eval_time: 169h
        exp_samples: [{labels: '{alertname="BackupOld"}', value: 1}]

  - name: a member uploads for 30 hours, and then its storage is down
    interval: 5m
    input_series:
      - {series: 'quorate_component_active{instance="m1", name="etcd-upload"}', values: 1x360 0x10 1 0x2 1 0x300}
      - {series: 'quorate_etcd_snapshot_time_seconds{instance="m1"}', values: 0+300x680}
      - {series: 'quorate_backup_time_seconds{instance="m1"}', values: 0x680}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname=~"Backup.*|EtcdUpload.*|Component.*", alertstate="firing"})
        eval_time: 30h30m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertname=~"Backup.*|EtcdUpload.*|Component.*", alertstate="firing"})
        eval_time: 32h
        exp_samples: [{labels: '{alertname="EtcdUploadFailed"}', value: 1}]

  - name: the first drill fails, one passes, the next fails, and a host misses the last two
    interval: 5m
    input_series:
      - {series: 'quorate_drill_begin_time_seconds{instance="m1"}', values: 0x23 7200x23 14400x23 21600x23}
      - {series: 'quorate_drill_pass_time_seconds{instance="m1"}', values: 0x47 14460x47}
      - {series: 'quorate_drill_begin_time_seconds{instance="m2"}', values: 0x23 7200x71}
      - {series: 'quorate_drill_pass_time_seconds{instance="m2"}', values: 0x95}
    alert_rule_test:
      - {alertname: DrillFailed, eval_time: 110m, exp_alerts: []}
      - alertname: DrillFailed
        eval_time: 230m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "The last drill has failed. Last passed drill: none is recorded.", runbook_url: "docs/alerts.md#drillfailed"}
      - {alertname: DrillFailed, eval_time: 350m, exp_alerts: []}
      # It may still run.
      - {alertname: DrillFailed, eval_time: 390m, exp_alerts: []}
      - alertname: DrillFailed
        eval_time: 470m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: "The last drill has failed. Last passed drill: 1970-01-01 04:01:00 +0000 UTC."
              runbook_url: docs/alerts.md#drillfailed

  - name: backups of Velero fail in each way, and two API servers pass its metrics on
    interval: 5m
    input_series:
      - {series: 'velero_backup_failure_total{schedule="a", instance="m1"}', values: 0x11 1x160}
      - {series: 'velero_backup_failure_total{schedule="a", instance="m2"}', values: 0x11 1x160}
      - {series: 'velero_backup_partial_failure_total{schedule="b", instance="m1"}', values: 3x11 4x160}
      - {series: 'velero_backup_validation_failure_total{schedule="c", instance="m1"}', values: 0x11 1x160}
      # Velero restarts.
      - {series: 'velero_backup_failure_total{schedule="d", instance="m1"}', values: 2x11 0x160}
      - {series: 'velero_backup_failure_total{schedule="", instance="m1"}', values: 0x11 1x160}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="VolumeBackupFailed"}', eval_time: 50m, exp_samples: []}
      - expr: count by (schedule) (ALERTS{alertname="VolumeBackupFailed", alertstate="firing"})
        eval_time: 12h
        exp_samples:
          - {labels: '{schedule="a"}', value: 1}
          - {labels: '{schedule="b"}', value: 1}
          - {labels: '{schedule="c"}', value: 1}
      - {expr: 'ALERTS{alertname="VolumeBackupFailed"}', eval_time: 14h, exp_samples: []}
