---
# Ask only the member on this host. Its answer goes through the quorum, so it also shows that this member belongs to the quorum.
- name: Query the member of this host
  quorate.kubernetes.etcd_info:
    required: false
  # This task detects dead hosts. The timeout catches hosts that keep the connection open but do not respond.
  ignore_unreachable: true
  # The decision needs failed queries too.
  ignore_errors: true
  timeout: 60
  register: __heal_etcd_info
