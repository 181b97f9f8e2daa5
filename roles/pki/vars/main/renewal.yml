---
# The command of the timer, with this inventory.
__pki_renewal_command: >-
  {{ (ansible_inventory_sources | map('regex_replace', '^', '--inventory=') | list)
  + pki_renewal_arguments | quorate.kubernetes.as_list + ['quorate.kubernetes.renew_certificates'] }}
