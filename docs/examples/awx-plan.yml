---
# The first job of an AWX workflow. An approval follows it, and then awx-apply.yml.
# Its job template has the type Check, a Vault credential, and these extra variables:
#   inventory_dir: /runner/project/inventory
#   cluster_plan_json: /tmp/plan.json
# Do not give the workflow the name of a job template: the run would take the job for a slice.
- name: Plan
  ansible.builtin.import_playbook: quorate.kubernetes.site
- name: Hand the plan over
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Keep the plan as an artifact
      ansible.builtin.set_stats:
        data:
          # Encoded, because Ansible would evaluate expressions in an extra variable.
          reviewed: "{{ lookup('ansible.builtin.file', cluster_plan_json) | b64encode }}"
