---
- name: Write the authorization configuration, which has the bans, on masters outside of the limit
  quorate.kubernetes.builtin:
    module: copy
    arguments: "{{ __masters_authorization_copy }}"
  delegate_to: "{{ item }}"  # the limit leaves it out
  loop: "{{ __masters_outside }}"
  # A master that is down gets the bans in a later run.
  ignore_unreachable: true
  ignore_errors: true  # it may not be set up yet. If its API server runs, the caller notices that it lacks the bans
  register: __masters_sent
