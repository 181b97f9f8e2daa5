---
- name: Download, verify and pack the files
  quorate.kubernetes.step:
    run: _operations/_bundle/_bundle_step.py
    path: "{{ bundle_file }}"
    architectures: "{{ bundle_architectures | quorate.kubernetes.as_list }}"
    versions: "{{ bundle_versions | quorate.kubernetes.as_list }}"
    python: "{{ bundle_python }}"
    control_architecture: "{{ bundle_control_architecture }}"
    programs: "{{ bundle_programs | quorate.kubernetes.as_list }}"
  run_once: true
  register: __bundle_written

- name: Report the bundle
  ansible.builtin.debug:
    msg: "{{ __bundle_written.report }}"
