---
- name: Find the clients of removed APIs in the audit log
  quorate.kubernetes.audit_log_info:
    path: "{{ (__masters_api_server_flags | quorate.kubernetes.merge_settings(masters_api_server_flags)).get('audit-log-path') or '-' }}"
    apis: "{{ __upgrade_risks.removed_apis }}"
  register: __masters_audit_log
  when: __upgrade_risks.removed_apis | length > 0
