---
# These tasks work once for all hosts, so no rescue section could catch their errors.
- name: Prepare the comparisons
  ignore_errors: true  # noqa: ignore-errors - the archive lists the failure
  block:
    - name: Plan the run from the state of the hosts
      quorate.kubernetes.step:
        run: _plan/_run/_run_plan_step.py
        part: survey
        identify: true
      # One plan for all hosts.
      run_once: true
      register: __diagnose_survey

    - name: Check the CAs
      ansible.builtin.import_role:
        name: quorate.kubernetes.pki
        tasks_from: authorities
      when: __diagnose_survey is succeeded

    - name: Compare workers with the same settings
      quorate.kubernetes.step:
        run: _plan/_run/_run_plan_step.py
        part: preview_survey
      when: __diagnose_survey is succeeded and __pki_checked is succeeded
      # One plan for all hosts.
      run_once: true
      register: __diagnose_alike
