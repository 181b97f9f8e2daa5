---
# The definition of the API server has this file too. It is written here first, because other changes may take a while.
- name: Write the authorization configuration, which has the bans
  quorate.kubernetes.builtin:
    module: copy
    arguments: "{{ __masters_authorization_copy }}"
