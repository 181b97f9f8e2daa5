---
- name: Take the lock of the cluster
  quorate.kubernetes.cluster_lock:
    state: claimed
    host: "{{ __cluster_lock_host }}"
  delegate_to: "{{ __cluster_lock_host }}"  # also if the limit leaves it out
  loop: "{{ [] if ansible_check_mode else lookup('quorate.kubernetes.plan', 'cluster.lock') }}"
  loop_control:
    loop_var: __cluster_lock_host
    break_when: __cluster_claimed is failed or __cluster_claimed.enough
  register: __cluster_claimed
  # One lock for all hosts.
  run_once: true
