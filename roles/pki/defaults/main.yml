---
# PKI directory on the control node. By default in the cluster directory. Keep a backup: without one, its loss costs a rotation of the CAs.
# To use your own CAs, put ca.crt and ca.key into its directories kubernetes, etcd and front_proxy before the first run.
pki_directory: "{{ cluster_topology.directory }}/pki"

# Passphrase that encrypts the keys in pki_directory. At least 16 characters. Keep it in a vault.
pki_passphrase: ""

# Whether a CI job or AWX may write CAs and keys to its workspace, although the cluster has no backup storage.
pki_allow_workspace: false

# Whether masters and etcd nodes keep an encrypted copy of the directory, which other control nodes fetch. It needs a passphrase.
pki_copy_on_masters: true

# Days that certificates and CAs are valid. With 0, the certificates of hosts last as long as their CA.
# Those of an external signer and the kubeconfigs of administrators then last a year.
pki_certificate_days: 0
pki_authority_days: 3650

# Days before its expiry when a certificate is renewed, but never before half of its lifetime.
pki_renew_before_days: 1825

# Certificates that the playbook renew_certificates renews although they do not expire soon: all, or components such as kubelet.
pki_renew: []

# Timer on the control node that runs renew_certificates: whether the playbook schedule_renewal installs or removes it, and when it runs.
pki_renewal_timer: true
pki_renewal_schedule: weekly

# Name of its units, the user that runs it, and more arguments for ansible-playbook. Every user of the control node can read them, so do not put secrets here.
pki_renewal_unit: quorate-renew
pki_renewal_user: "{{ lookup('ansible.builtin.env', 'USER', default='root') or 'root' }}"
pki_renewal_arguments: []

# Templates of its units.
pki_renewal_unit_template: renewal.service.j2
pki_renewal_timer_template: renewal.timer.j2

# Unit that systemd starts if a renewal fails, such as mail-admin@%n.service. Empty for none.
pki_renewal_failure_unit: ""

# Type of new keys: ecdsa-p256, ecdsa-p384, rsa-2048, rsa-3072 or rsa-4096.
pki_key_type: ecdsa-p256

# Kubeconfig of the administrator on the control node, with its user and groups. RBAC gives the groups their rights, so you can revoke them.
pki_admin_kubeconfig: "{{ cluster_topology.directory }}/admin.kubeconfig"
pki_admin_name: admin
pki_admin_groups:
  - quorate:admins

# Kubeconfig for emergencies, such as "{{ inventory_dir }}/break-glass.kubeconfig". Empty for none.
# Its group is system:masters, whose rights RBAC cannot revoke.
pki_break_glass_kubeconfig: ""

# User for whom the playbook kubeconfig writes a kubeconfig: its name, groups, and the days that it is valid.
pki_user: ""
pki_user_groups: []
pki_user_days: 30

# Namespace in which the user gets a ClusterRole, such as view, edit or admin. Empty for no rights, and * for the whole cluster.
pki_user_namespace: ""
pki_user_role: edit

# Whether the playbook kubeconfig revokes all kubeconfigs of the user, and writes none. Only for one run: -e pki_user_revoke=true
pki_user_revoke: false

# Encrypted archives of pki_directory, which the playbook backup saves: their directory, the number to keep, and their passphrase.
# Without a passphrase the playbook fails. Store the passphrase separately from the archives.
pki_archive_directory: "{{ cluster_topology.directory }}/snapshots"
pki_archive_keep: 7
pki_archive_passphrase: "{{ pki_passphrase }}"

# Keys that no archive can have, and that you keep yourself: those of your own encryption configuration, and CAs with an external signer.
pki_archive_external_keys: []

# Timer on the control node that runs backup: whether the playbook schedule_backup installs or removes it, and when it runs.
pki_backup_timer: true
pki_backup_schedule: daily

# Name of its units. The other settings are those of the renewal timer by default.
pki_backup_unit: quorate-backup
pki_backup_user: "{{ pki_renewal_user }}"
pki_backup_arguments: "{{ pki_renewal_arguments | quorate.kubernetes.as_list }}"
pki_backup_failure_unit: "{{ pki_renewal_failure_unit }}"

# Templates of its units.
pki_backup_unit_template: backup.service.j2
pki_backup_timer_template: backup.timer.j2

# Whether a timer is installed only after a test run as its user and with its environment has found the secrets, the backup storage and a master.
pki_timer_check: true

# No settings: the playbooks of the collection pass these parameters to the role.
__pki_confirmed_only: false  # whether only keys that masters have confirmed are archived
__pki_remote_required: all  # what has to reach the backup storage: all, pki or none
__pki_renew_only: false  # whether certificates keep their names
__pki_restores: false
