---
- name: Compare the bundle with its manifest and the inventory
  quorate.kubernetes.step:
    run: _operations/_bundle/_bundle_check_step.py
    path: "{{ bundle_file }}"
    architectures: "{{ bundle_architectures | quorate.kubernetes.as_list }}"
    versions: "{{ bundle_versions | quorate.kubernetes.as_list }}"
    python: "{{ bundle_python }}"
    control_architecture: "{{ bundle_control_architecture }}"
    packages: "{{ bundle_package_hosts | quorate.kubernetes.as_list | length > 0 }}"
    programs: "{{ bundle_programs | quorate.kubernetes.as_list }}"
  run_once: true
  register: __bundle_checked

- name: Report the bundle
  ansible.builtin.debug:
    msg: "{{ __bundle_checked.report }}"
