---
- name: Remove the upload timer and its key
  quorate.kubernetes.timer:
    name: etcd-upload
    files: "{{ {__etcd_upload_script: '', __etcd_upload_config: ''} }}"
    state: absent
  # A unit of this name that somebody else has installed is not among them.
  when: "'etcd-upload' in ansible_facts.host_observation.components"
