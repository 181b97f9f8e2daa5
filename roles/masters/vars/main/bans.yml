---
# For the playbooks that add a ban without the steps of the control plane.
__masters_authorization_copy:
  content: "{{ __masters_authorization_file }}"
  dest: "{{ __masters_authorization_path }}"
  owner: kube-apiserver
  group: kube-apiserver
  mode: "0600"
