---
# As alerts.yml, for alerts that take a month. With its interval they would take a minute to test.
rule_files: [rules.yml]
evaluation_interval: 6h
tests:
  - name: the last drill gets old, but not in a cluster without one
    interval: 6h
    input_series:
      - {series: 'quorate_drill_pass_time_seconds{instance="m1"}', values: 60x122 0x4}
      - {series: 'quorate_drill_pass_time_seconds{instance="m2"}', values: 0x127}
    alert_rule_test:
      - {alertname: DrillOld, eval_time: 30d, exp_alerts: []}
      - alertname: DrillOld
        eval_time: 30d12h
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: "No drill has passed for 30 days. Last passed drill: 1970-01-01 00:01:00 +0000 UTC."
              runbook_url: docs/alerts.md#drillold
      - {alertname: DrillOld, eval_time: 31d12h, exp_alerts: []}

  - name: of three schedules of Velero, one works, one has stopped, and one has never succeeded
    interval: 6h
    input_series:
      - {series: 'velero_backup_attempt_total{schedule="works"}', values: 0+1x32}
      - {series: 'velero_backup_last_successful_timestamp{schedule="works"}', values: 0+21600x32}
      - {series: 'velero_backup_attempt_total{schedule="stopped"}', values: 1x32}
      - {series: 'velero_backup_last_successful_timestamp{schedule="stopped"}', values: 60x32}
      - {series: 'velero_backup_attempt_total{schedule="never"}', values: 0x32}
      - {series: 'velero_backup_attempt_total{schedule=""}', values: 0x32}
    promql_expr_test:
      - expr: &old count by (schedule) (ALERTS{alertname="VolumeBackupOld", alertstate="firing"})
        eval_time: 18h
        exp_samples: []
      - expr: *old
        eval_time: 7d
        exp_samples: [{labels: '{schedule="never"}', value: 1}]
      - expr: *old
        eval_time: 7d6h
        exp_samples: [{labels: '{schedule="never"}', value: 1}, {labels: '{schedule="stopped"}', value: 1}]

  - name: uploads hide no missing backup
    interval: 30m
    input_series:
      - {series: 'quorate_component_active{instance="m1", name="etcd-upload"}', values: 1x64}
      - {series: 'quorate_etcd_snapshot_time_seconds{instance="m1"}', values: 0+1800x64}
      - {series: 'quorate_etcd_upload_time_seconds{instance="m1"}', values: 0+1800x64}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname=~"Backup.*|EtcdUpload.*", alertstate="firing"})
        eval_time: 30h
        exp_samples: [{labels: '{alertname="BackupOld"}', value: 1}]

  - name: backup works, and of four members one uploads, one has stopped, one has never begun, and one no longer should
    interval: 6h
    input_series:
      - {series: 'quorate_backup_time_seconds{instance="works"}', values: 0+21600x32}
      - {series: 'quorate_component_active{instance="works", name="etcd-upload"}', values: 1x32}
      - {series: 'quorate_etcd_upload_time_seconds{instance="works"}', values: 0+21600x32}
      - {series: 'quorate_component_active{instance="stopped", name="etcd-upload"}', values: 1x32}
      - {series: 'quorate_etcd_upload_time_seconds{instance="stopped"}', values: 60x32}
      - {series: 'quorate_component_active{instance="never", name="etcd-upload"}', values: 1x32}
      - {series: 'quorate_etcd_upload_time_seconds{instance="off"}', values: 60x32}
    promql_expr_test:
      - expr: &uploads count by (instance) (ALERTS{alertname=~"Backup.*|EtcdUpload.*", alertstate="firing"})
        eval_time: 42h
        exp_samples: []
      - expr: *uploads
        eval_time: 7d
        exp_samples: [{labels: '{instance="never"}', value: 1}]
      - expr: *uploads
        eval_time: 7d6h
        exp_samples: [{labels: '{instance="never"}', value: 1}, {labels: '{instance="stopped"}', value: 1}]

  - name: of three volumes one is saved, one is skipped, and one is new, and a host has missed the last records
    interval: 6h
    input_series:
      - {series: 'quorate_backup_time_seconds{instance="m1"}', values: 1000000+21600x32}
      - {series: 'quorate_volume_backup_time_seconds{instance="m1", claim="shop/saved"}', values: 990000+21600x32}
      - {series: 'quorate_volume_backup_time_seconds{instance="m1", claim="shop/skipped"}', values: 1000060x32}
      - {series: 'quorate_volume_backup_time_seconds{instance="m1", claim="shop/new"}', values: 0x4 1100000+21600x27}
      - {series: 'quorate_backup_time_seconds{instance="m2"}', values: 900000x32}
      - {series: 'quorate_volume_backup_time_seconds{instance="m2", claim="shop/saved"}', values: 0x32}
    promql_expr_test:
      - expr: &volumes count by (claim) (ALERTS{alertname="VolumeNotBackedUp", alertstate="firing"})
        eval_time: 7d
        exp_samples: []
      - expr: *volumes
        eval_time: 7d6h
        exp_samples: [{labels: '{claim="shop/skipped"}', value: 1}]
