---
# The modules of a hook can return any fact of a compromised host. See plugins/plugin_utils/_settings/_variables/_shadowing_facts.py.
- name: Note the facts before the hook
  quorate.kubernetes.step:
    run: _settings/_variables/_fact_check_step.py
  # It reads all hosts.
  run_once: true
  register: __cluster_facts_before

- name: Run the hook, then check the facts
  block:
    - name: Run the tasks of the hook
      ansible.builtin.include_tasks: "{{ cluster_topology.hooks[__cluster_hook] }}"

    # Ansible would run them at the end of the play, when all members or masters have been restarted.
    - name: Run the handlers of the hook
      ansible.builtin.meta: flush_handlers
  always:
    - name: Check the facts after the hook
      ansible.builtin.import_tasks: check_facts.yml
      vars:
        __cluster_digests: "{{ __cluster_facts_before.digests }}"
