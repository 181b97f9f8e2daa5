---
# An expelled host must get no certificates, also if the limit leaves out all masters and expelled_hosts.txt is missing.
- name: Ask a master for the expelled hosts, unless this run has observed one
  hosts: "{{ __denials_hosts if __denials_masters and not __denials_masters | select('in', __denials_hosts) | list else [] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  vars:
    __denials_hosts: "{{ lookup('quorate.kubernetes.plan', 'survey.hosts') }}"
    __denials_masters: "{{ lookup('quorate.kubernetes.plan', 'survey.masters') }}"
  tasks:
    - name: Read which hosts its API server refuses
      quorate.kubernetes.builtin:
        module: slurp
        arguments:
          src: /etc/kubernetes/kube-apiserver/authorization.yaml
      delegate_to: "{{ __denials_masters | first }}"  # the limit leaves it out
      ignore_errors: true  # it may not have the file yet
      register: __denials_read
      # The result applies to all hosts.
      run_once: true
