---
- name: Report hosts that have no certificates
  vars:
    __pki_observed: "{{ ansible_play_hosts | map('extract', hostvars, ['ansible_facts', 'host_observation', 'certificates']) | list }}"
    __pki_unbuilt: "{{ ansible_play_hosts | zip(__pki_observed) | rejectattr('1') | map('first') | list }}"
    __pki_site_command: "{{ 'site' | quorate.kubernetes.call('_common/_command.py:format_playbook') }}"
  block:
    - name: Fail if no host has certificates
      ansible.builtin.fail:
        msg: >-
          There are no certificates to renew on {{ __pki_unbuilt | join(', ') }}.
          If all masters have lost their data, see docs/recover.md. Otherwise, build these hosts: {{ __pki_site_command }}
      when: __pki_unbuilt | length == ansible_play_hosts | length

    # This is no error, because the timer has to work while the inventory has a new host.
    - name: Note the hosts that are not built yet
      quorate.kubernetes.step:
        run: _report/_summary_step.py
        next: ["there are no certificates to renew on {{ __pki_unbuilt | join(', ') }}. Build these hosts: {{ __pki_site_command }}"]
        state: noted
      run_once: true
      when: __pki_unbuilt | length > 0
