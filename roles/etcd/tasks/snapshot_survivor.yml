---
- name: Check that the snapshot has a place on the control node
  ansible.builtin.assert:
    that: etcd_snapshot_destination | length > 0
    fail_msg: No snapshot was saved. Without a quorum of etcd it is saved only on the control node, so set etcd_snapshot_destination.
    quiet: true

- name: Save a snapshot from the member with the newest data
  quorate.kubernetes.step:
    run: _operations/_backup/_etcd_survivors_step.py
    snapshot_directory: "{{ etcd_snapshot_destination }}"
    pki_directory: "{{ __etcd_pki_directory }}"
    pki_passphrase: "{{ pki_passphrase | default('') }}"
    remote_settings: "{{ cluster_remote_settings | default({}) | quorate.kubernetes.as_mapping }}"
    keep: "{{ etcd_snapshot_destination_keep }}"
    state: saved
  register: __etcd_saved

- name: Report whose data the snapshot has
  ansible.builtin.debug:
    msg: "{{ ['etcd has no quorum, so the snapshot has the data of ' ~ __etcd_saved.host ~ '.'] + __etcd_saved.notes }}"
