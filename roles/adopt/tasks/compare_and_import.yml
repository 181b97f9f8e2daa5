---
- name: Read what kubeadm has set up
  quorate.kubernetes.kubeadm_info:
  register: __adopt_read

- name: Compare the inventory with the cluster
  quorate.kubernetes.step:
    run: _operations/_adoption/_survey/_kubeadm_survey_step.py
    state: compared
  # One verdict for the cluster.
  run_once: true
  register: __adopt_compared

- name: Import the CAs and keys
  quorate.kubernetes.step:
    run: _operations/_adoption/_survey/_kubeadm_keys_step.py
    pki_directory: "{{ pki_directory | default(cluster_topology.directory ~ '/pki') }}"
    passphrase: "{{ pki_passphrase | default('') }}"
    allow_workspace: "{{ pki_allow_workspace | default(false) }}"
  # One master sends them, and they become files of the control node.
  run_once: true
  delegate_to: "{{ __adopt_compared.key_holder }}"
  register: __adopt_imported
