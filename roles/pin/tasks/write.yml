---
- name: Load the variables of the downloads
  ansible.builtin.import_role:
    name: quorate.kubernetes.artifacts
    tasks_from: definition
    public: true

- name: Verify the releases, and write their checksums
  quorate.kubernetes.step:
    run: _define/_artifacts/_pin_step.py
    versions: "{{ pin_versions | quorate.kubernetes.as_list }}"
    architectures: "{{ pin_architectures | quorate.kubernetes.as_list }}"
    signatures: "{{ pin_signatures }}"
    packages: "{{ artifacts_extra | quorate.kubernetes.as_mapping | quorate.kubernetes.artifact_packages }}"
    source: "{{ artifacts_source }}"
    cache: "{{ artifacts_cache }}"
    lock_file: "{{ artifacts_lock_file }}"
    digests: "{{ __pin_digests }}"
    keys: "{{ __pin_keys }}"
  run_once: true
