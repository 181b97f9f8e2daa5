---
# Snapshot to test: latest, or a file on the control node as for restore_snapshot. Set it for one run only.
drill_snapshot: latest

# Seconds for each step on the member, such as restoring the snapshot.
drill_timeout: 600

# Timer on the control node that runs drill: whether the playbook schedule_drill installs or removes it, and when it runs.
drill_timer: true
drill_schedule: Tue 10:00

# Name of its units. The other settings are those of the backup timer by default.
drill_unit: quorate-drill
drill_user: "{{ pki_backup_user }}"
drill_arguments: "{{ pki_backup_arguments | quorate.kubernetes.as_list }}"
drill_failure_unit: "{{ pki_backup_failure_unit }}"
