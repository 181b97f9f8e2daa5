---
- name: Remove the etcd for Events
  ansible.builtin.include_role:
    name: quorate.kubernetes.etcd
    tasks_from: remove_events
  # A unit of this name that somebody else has installed is not among them.
  when: "'etcd-events' in ansible_facts.host_observation.components"

- name: Back up the etcd data
  ansible.builtin.import_role:
    name: quorate.kubernetes.etcd
    tasks_from: back_up_data

- name: Remove the etcd unit
  quorate.kubernetes.components:
    components:
      - name: etcd
        state: absent

- name: Remove the snapshot timer
  quorate.kubernetes.timer:
    name: etcd-snapshot
    files:
      /usr/local/lib/quorate/_disk_space.py: ""
      /usr/local/lib/quorate/save_snapshot.py: ""
    state: absent

- name: Remove the upload timer
  ansible.builtin.import_role:
    name: quorate.kubernetes.etcd
    tasks_from: remove_upload_timer

- name: Delete the etcd keys
  quorate.kubernetes.builtin:
    module: file
    arguments:
      path: /etc/etcd
      state: absent
