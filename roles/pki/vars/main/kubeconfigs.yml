---
# Kubeconfigs on the control node.
__pki_kubeconfigs:
  - path: "{{ pki_admin_kubeconfig }}"
    name: "{{ pki_admin_name }}"
    groups: "{{ pki_admin_groups | quorate.kubernetes.as_list }}"
  - path: "{{ pki_break_glass_kubeconfig }}"
    name: break-glass
    groups: [system:masters]

# That of the user for whom the playbook kubeconfig writes one.
__pki_user_kubeconfig: "{{ pki_admin_kubeconfig | dirname }}/{{ pki_user }}.kubeconfig"
