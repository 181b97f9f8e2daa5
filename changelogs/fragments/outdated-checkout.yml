---
breaking_changes:
  - >-
    Runs that apply settings refuse a checkout that lacks what was applied last, so nobody undoes the work of a colleague by accident.
    To apply an older commit on purpose, add ``-e cluster_allow_outdated_checkout=true``.
minor_changes:
  - Summaries and plan files name each changed flag and key of a component, with its old and new value.
  - status - names each run that has not finished, and the command that finishes it.
  - history - has a run before its first change, shows its options, and lists who has a valid kubeconfig. Files of earlier versions are not listed.
  - restore_objects - says whose access returns, and whose tokens end.
  - The playbooks that install a timer print a line for cron if the control node has no systemd.
security_fixes:
  - The diff of a component hides the secrets in your own flags and keys.
