---
- name: Read what kubeadm has set up
  quorate.kubernetes.kubeadm_info:
  register: __adopt_read
  # The implicit localhost is in no inventory.
  when: inventory_file is defined
  # The next task reports these hosts, and fails.
  ignore_errors: true
  ignore_unreachable: true

- name: Write the inventory and the report
  quorate.kubernetes.step:
    run: _operations/_adoption/_survey/_kubeadm_survey_step.py
    directory: "{{ adopt_survey_directory | default('', true) }}"
  # They are files of the control node.
  run_once: true
