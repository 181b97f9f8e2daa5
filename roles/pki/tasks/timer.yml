---
# A timer of the control node that runs a playbook. The caller sets __pki_timer, as in vars/main/timers.yml.
- name: Check that the control node runs systemd
  ansible.builtin.assert:
    that: __pki_has_systemd | bool
    fail_msg: |-
      No timer was installed, because this control node does not run systemd. Add this line with 'crontab -e' instead:
      {{ __pki_timer.cron }} {{ __pki_cron_command | replace('%', '\%') }}
    quiet: true
  when: __pki_timer.installed | bool

- name: Check that the timer would work
  quorate.kubernetes.timer_check:
    command: "{{ __pki_timer_program + __pki_timer.command[:-1] + __pki_timer_trial }}"
    user: "{{ __pki_timer.user }}"
    directory: "{{ __pki_timer_directory }}"
    variables: "{{ __pki_timer_environment | combine({'ANSIBLE_DISPLAY_OK_HOSTS': 'false'}) }}"
    remedy: >-
      The timer gets the inventory, but no other option or environment variable of this run. Add what it needs to pki_renewal_arguments, or to the
      arguments of this timer, such as [--extra-vars=@/srv/cluster/secret.yml, --vault-password-file=/srv/cluster/vault-password]. If the
      service gets it in another way, set pki_timer_check to false.
  # What a unit of the user does is unknown.
  when: __pki_timer.installed | bool and pki_timer_check | bool and (role_path ~ '/templates/' ~ __pki_timer.unit_template) is file

- name: Install or remove the timer
  quorate.kubernetes.timer:
    name: "{{ __pki_timer_name }}"
    service: "{{ __pki_timer_service }}"
    timer: "{{ lookup('ansible.builtin.template', __pki_timer.timer_template) }}"
    # The record of managed units is for hosts of the cluster only.
    record: false
    state: "{{ 'started' if __pki_timer.installed | bool else 'absent' }}"

- name: Note that the timer has another name
  quorate.kubernetes.step:
    run: _report/_summary_step.py
    next: ["use the name {{ __pki_timer_name }} with systemctl and journalctl. When it was installed, another inventory had {{ __pki_timer.unit }}."]
    state: noted
  run_once: true
  when: __pki_timer.installed | bool and __pki_timer_name != __pki_timer.unit
