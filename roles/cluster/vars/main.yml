---
# The message of the task that a rescue section handles, or of the first failed item of its loop.
__cluster_failure: >-
  {{ (ansible_failed_result.results | default([]) | select('failed') | first | default(ansible_failed_result)).msg | default('The error is above.') }}
