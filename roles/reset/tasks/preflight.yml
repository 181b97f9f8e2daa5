---
- name: Find the volumes on the hosts
  ansible.builtin.import_tasks: find_volumes.yml

- name: Ask for confirmation
  ansible.builtin.assert:
    that: reset_confirmed | bool and (reset_abandon_volumes | bool or not __reset_volumes)
    fail_msg: |-
      Nothing was changed. This run would reset {{ ansible_play_hosts_all | sort | join(', ') }}.
      {{ __reset_loss }}
      On these hosts all pods are stopped. Their local data, images, binaries, configuration, keys and certificates are deleted.
      etcd data, audit logs and snapshots are {{ __reset_data }}.
      {{ __reset_question }}
    quiet: true
  # One question for all hosts.
  run_once: true

- name: Check that no host needs the CAs any more
  ansible.builtin.assert:
    that: not reset_delete_pki | bool or __reset_staying | length == 0
    fail_msg: >-
      Nothing was changed. reset_delete_pki removes the CAs of the whole cluster, but {{ __reset_staying | join(', ') }} would stay.
      Reset all hosts, or leave out reset_delete_pki.
    quiet: true
  # One answer for all hosts.
  run_once: true

- name: Check that the CAs do not come back from the backup storage
  ansible.builtin.assert:
    that: not reset_delete_pki | bool or cluster_topology.remote | default({}) | length == 0
    fail_msg: >-
      Nothing was changed. After reset_delete_pki the next run would fetch the same CAs from the backup storage. Add -e cluster_remote=none to this run,
      and give the new cluster another directory in the backup storage.
    quiet: true
  # One answer for all hosts.
  run_once: true

- name: Check that no master or member stops while another one is out for maintenance
  quorate.kubernetes.step:
    run: _plan/_maintenance/_maintenance_check_step.py
    stops: "{{ ansible_play_hosts_all }}"
  when: __reset_staying_etcd | length > 0 and not reset_force | bool
  # One answer for all hosts.
  run_once: true

- name: Check that the remaining etcd members keep quorum
  quorate.kubernetes.etcd_quorum:
    action: remove
    name: "{{ inventory_hostname }}"
    also_leaving: "{{ __reset_leaving_etcd | reject('equalto', inventory_hostname) }}"
    endpoint: ""
    endpoints: "{{ __reset_etcd_endpoints }}"
    required: false
    wait: 5
  register: reset_quorum
  when: __reset_leaves_etcd and not reset_force | bool

- name: Check that the members that stay keep their quorum
  ansible.builtin.assert:
    that: reset_quorum.allowed
    fail_msg: >-
      Nothing was changed. {{ reset_quorum.explanation }} Reset the whole cluster, or accept that the rest of it may be lost: -e reset_force=true
    quiet: true
  when: __reset_leaves_etcd and not reset_force | bool

- name: Check that the etcd for Events keeps its quorum
  quorate.kubernetes.etcd_quorum:
    action: remove
    name: "{{ inventory_hostname }}"
    also_leaving: "{{ __reset_leaving_etcd | reject('equalto', inventory_hostname) }}"
    endpoint: ""
    endpoints: "{{ __reset_events_endpoints }}"
    wait: 5
  when: __reset_leaves_etcd and __reset_has_events and not reset_force | bool

# A spare may have replaced a member, although etcd_replaced.txt is missing or outdated.
- name: Look for an etcd member that the inventory does not know
  quorate.kubernetes.etcd_info:
    required: false
  register: __reset_own_member
  when: inventory_hostname not in cluster_topology.etcd and __reset_staying_etcd | length > 0 and not reset_force | bool

- name: Refuse to reset an etcd member that the inventory lacks
  ansible.builtin.assert:
    that: __reset_own_member.members | map(attribute='name') | select('in', __reset_staying_etcd) | list | length == 0
    fail_msg: >-
      Nothing was changed. {{ inventory_hostname }} is a healthy etcd member, but not in the inventory. If it has replaced a member, bring back the
      current etcd_replaced.txt beside the inventory. Otherwise put it into the group etcd. To reset it anyway, add -e reset_force=true
    quiet: true
  when: __reset_own_member.reachable | default(false)

- name: Check the remaining API servers
  quorate.kubernetes.api_servers_info:
    servers: "{{ __reset_servers }}"
    # Do not verify the servers. A host whose reset was interrupted has no CA bundle any more.
    ca: ""
  register: reset_remaining
  when: __reset_leaves_api and not reset_force | bool

- name: Check that an API server that stays is ready
  ansible.builtin.assert:
    that: reset_remaining.servers.values() | select('equalto', '') | length > 0
    fail_msg: >-
      Nothing was changed. None of the API servers that would stay is ready: {{ reset_remaining.servers.values() | join('; ') }}. Repair one first, reset the
      whole cluster, or accept that the rest has no API server: -e reset_force=true
    quiet: true
  when: __reset_leaves_api and not reset_force | bool

# The masters may have the last copy, and the certificates of these hosts are valid in a new cluster with the same CAs.
- name: Record expelled hosts that only the masters know
  ansible.builtin.lineinfile:
    path: "{{ cluster_topology.directory }}/expelled_hosts.txt"
    line: "{{ item.value }}"
    create: true
    mode: "0600"
  loop: "{{ __reset_expelled | dict2items | rejectattr('value', 'in', cluster_topology.expelled.values() | list) | list }}"
  delegate_to: localhost  # a file of the control node
  become: false
  # One record for the cluster.
  run_once: true
  vars:
    __reset_expelled: "{{ lookup('quorate.kubernetes.expelled_hosts', reset_pki_directory) }}"
    ansible_connection: local
    # As a variable too, because a variable of the inventory has precedence over the keyword.
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
