---
# The definition of the API server has this file too. It is written here first, because other changes may take a while.
- name: Write the authorization configuration, which has the bans
  quorate.kubernetes.builtin:
    module: copy
    arguments:
      content: "{{ __masters_authorization_file }}"
      dest: "{{ __masters_authorization_path }}"
      owner: kube-apiserver
      group: kube-apiserver
      mode: "0600"
