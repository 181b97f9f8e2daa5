---
- name: Hold the inventory and the keys against the running cluster
  quorate.kubernetes.witness:
    host: "{{ __cluster_witness }}"
    # The playbooks status, history, heal and reset set their own.
    purpose: "{{ __cluster_purpose | default(__cluster_usual_purpose) }}"
    lost: "{{ cluster_lost_hosts | quorate.kubernetes.as_list }}"
    provisional: "{{ __cluster_updates_records | default(false) }}"
    # The playbook remove sets the first, rotate_ca the second, and restore the others.
    leaving: "{{ __cluster_leaving | default([]) }}"
    all_nodes: "{{ __cluster_needs_all_nodes | default(false) }}"
    again: "{{ __cluster_asks_again | default(false) }}"
    older_keys: "{{ restore_older_keys | default(false) }}"
  delegate_to: "{{ __cluster_witness }}"  # also if the limit leaves it out
  loop: "{{ lookup('quorate.kubernetes.plan', 'cluster.witnesses') }}"
  loop_control:
    loop_var: __cluster_witness
    break_when: __cluster_heard is failed or __cluster_heard is skipped or __cluster_heard.enough
  register: __cluster_heard
  # One verdict for all hosts.
  run_once: true
