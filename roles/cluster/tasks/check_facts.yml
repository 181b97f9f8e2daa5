---
- name: Look for facts that shadow variables
  quorate.kubernetes.step:
    run: _settings/_variables/_fact_check_step.py
    digests: "{{ __cluster_digests }}"
  # It reads all hosts.
  run_once: true
  register: __cluster_facts

# On each host, so that each runs its rescue section.
- name: Stop if a fact shadows a variable
  ansible.builtin.fail:
    msg: "{{ __cluster_facts.problem }}"
  when: __cluster_facts.problem | length > 0
