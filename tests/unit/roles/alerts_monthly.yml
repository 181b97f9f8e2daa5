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
