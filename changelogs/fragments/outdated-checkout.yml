---
breaking_changes:
  - >-
    Runs that apply settings refuse a checkout that lacks what was applied last, so nobody undoes the work of a colleague by accident.
    To apply an older commit on purpose, add ``-e cluster_allow_outdated_checkout=true``.
minor_changes:
  - Summaries and plan files name each changed flag and key of a component, with its old and new value.
security_fixes:
  - The diff of a component hides the secrets in your own flags and keys.
