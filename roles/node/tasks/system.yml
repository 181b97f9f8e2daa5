---
- name: Install missing packages from the bundle
  quorate.kubernetes.bundled_packages:
    bundle: "{{ __node_bundle }}"
    names: "{{ __node_lacks.packages }}"
  register: __node_bundled
  # The step before has checked them.
  when: __node_bundle | length > 0 and __node_lacks.packages | length > 0 and not __node_only_compares

- name: Install missing packages
  quorate.kubernetes.builtin:
    module: package
    arguments:
      name: "{{ __node_lacks.packages }}"
      state: present
      update_cache: true
  # needrestart would restart services on all hosts at once.
  environment: {NEEDRESTART_SUSPEND: "1"}
  # In check mode, apt fails on hosts without python3-apt or without package lists.
  when: __node_lacks.packages | length > 0 and not __node_only_compares and not __node_bundled.has_repositories | default(false)

- name: Accept connections from hosts and pods
  # Ansible has no module for firewalls. These commands keep all other rules.
  quorate.kubernetes.builtin:
    module: command
    arguments:
      argv: "{{ item }}"
  loop: "{{ __node_lacks.commands }}"
  loop_control:
    label: "{{ item | join(' ') }}"
  # In check mode, the last task lists them.
  when: not __node_only_compares
  changed_when: true # it runs only if a network is missing

- name: Note what the operating system lacks
  quorate.kubernetes.step:
    run: _plan/_run/_plan_note_step.py
    kind: system
    name: packages and firewall
    action: prepare
    content: ["{{ __node_lacks.packages }}", "{{ __node_lacks.commands }}"]
    details: "{{ __node_lacks.plan }}"
  # A real run does it instead.
  when: __node_lacks.plan | length > 0 and __node_only_compares

- name: List what would be prepared
  ansible.builtin.debug:
    msg: "{{ __node_lacks.plan }}"
  # A real run does it instead, and a preview has it in its plan.
  when: __node_lacks.plan | length > 0 and ansible_check_mode and __cluster_phase is not defined
