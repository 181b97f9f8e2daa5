---
- name: Write the user data of each pool
  quorate.kubernetes.step:
    run: _operations/_pools/_user_data_step.py
    directory: "{{ pools_user_data_directory }}"
    pki_directory: "{{ pools_pki_directory }}"
    pki_passphrase: "{{ pools_pki_passphrase }}"
    unit_template: "{{ pools_agent_unit_template }}"
  run_once: true
  register: __pools_written

- name: Summarize the run
  quorate.kubernetes.step:
    run: _report/_summary_step.py
    done: "{{ ['The files of the pools:'] + __pools_written.paths | map('regex_replace', '^', '  ') | list }}"
    next: ["give one file to the machines of each pool. It has the token of the pool, so keep it secret."]
  run_once: true
