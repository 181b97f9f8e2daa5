---
# The definition of the API server has this file too. It is written here first, because other changes may take a while.
- name: Write the authorization configuration, which denies expelled hosts
  quorate.kubernetes.builtin:
    module: copy
    arguments:
      content: "{{ __masters_authorization | to_nice_yaml(indent=2) }}"
      dest: /etc/kubernetes/kube-apiserver/authorization.yaml
      owner: kube-apiserver
      group: kube-apiserver
      mode: "0600"
