---
# The last job of an AWX workflow. It applies the plan of awx-plan.yml.
# Its job template has the type Run, a Vault credential, and these extra variables:
#   inventory_dir: /runner/project/inventory
#   cluster_plan_approved: /tmp/plan.json
- name: Take the plan over
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Write the plan
      ansible.builtin.copy:
        content: "{{ reviewed | b64decode }}"
        dest: "{{ cluster_plan_approved }}"
        mode: "0600"
- name: Apply
  ansible.builtin.import_playbook: quorate.kubernetes.site
