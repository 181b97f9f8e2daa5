---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook site to install the certificates of a host and the CA bundles that it trusts
    description:
      - Creates the CAs on the control node, issues the certificates of the hosts, and writes the kubeconfigs.
      - Each key is created on its host and never leaves it. The control node signs the certificate. If nothing has to change, the host is not contacted.
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      pki_directory:
        description:
          - PKI directory on the control node. By default in the cluster directory. Keep a backup, because it cannot be created again.
        type: path
        default: '{{ cluster_topology.directory }}/pki'
      pki_passphrase:
        description:
          - Passphrase that encrypts the keys in O(pki_directory). At least 16 characters. Keep it in a vault.
          - If it is not set, the keys are not encrypted. An empty value is refused if you set it yourself.
        type: str
        no_log: true
        default: ''
      pki_certificate_days:
        description:
          - Days that certificates are valid, but never longer than their CA.
          - With V(0), those of hosts last as long as their CA. Those of an external signer and the kubeconfigs of administrators then last a year.
        type: int
        default: 0
      pki_renew_before_days:
        description:
          - Days before its expiry when a certificate is renewed, but never before half of its lifetime.
        type: int
        default: 1825
      pki_renew:
        description:
          - Certificates that the playbook C(renew_certificates) renews although they do not expire soon. Set it for one run only, as an extra variable.
          - V(all), or the names of components such as V(kubelet), as a list or separated by commas.
        type: raw
        default: []
      pki_renewal_timer:
        description:
          - Whether the playbook C(schedule_renewal) installs the timer on the control node, or removes it.
        type: bool
        default: true
      pki_renewal_schedule:
        description:
          - When the timer runs C(renew_certificates), as C(OnCalendar) of systemd.
        type: str
        default: weekly
      pki_renewal_unit:
        description:
          - Name of the units of the timer. If another cluster has this name, a suffix is added.
        type: str
        default: quorate-renew
      pki_renewal_user:
        description:
          - User that runs the renewal, with access to the SSH keys and the inventory. By default the user who installs the timer.
          - An empty value is refused.
        type: str
        default: '{{ lookup(''ansible.builtin.env'', ''USER'', default=''root'') or ''root'' }}'
      pki_renewal_arguments:
        description:
          - More arguments for C(ansible-playbook), such as C(--vault-password-file=/etc/quorate/vault). Every user of the control node can read them.
        type: list
        elements: str
        default: []
      pki_renewal_unit_template:
        description:
          - Template of the service. It is a file name in C(templates) of the role, or a path of your own.
        type: str
        default: renewal.service.j2
      pki_renewal_timer_template:
        description:
          - Template of the timer, as in O(pki_renewal_unit_template).
        type: str
        default: renewal.timer.j2
      pki_renewal_failure_unit:
        description:
          - Unit that systemd starts if a renewal fails, such as C(mail-admin@%n.service). Empty for none.
        type: str
        default: ''
      pki_backup_timer:
        description:
          - Whether the playbook C(schedule_backup) installs the timer on the control node, or removes it.
        type: bool
        default: true
      pki_backup_schedule:
        description:
          - When the timer runs C(backup), as C(OnCalendar) of systemd.
        type: str
        default: daily
      pki_backup_unit:
        description:
          - Name of the units of this timer. If another cluster has this name, a suffix is added.
        type: str
        default: quorate-backup
      pki_backup_user:
        description:
          - User that runs the backup. By default O(pki_renewal_user).
          - An empty value is refused.
        type: str
      pki_backup_arguments:
        description:
          - More arguments for C(ansible-playbook). Every user of the control node can read them. By default O(pki_renewal_arguments).
        type: list
        elements: str
      pki_backup_failure_unit:
        description:
          - Unit that systemd starts if a backup fails. By default O(pki_renewal_failure_unit).
          - Empty for none.
        type: str
      pki_backup_unit_template:
        description:
          - Template of the service of the backup, as in O(pki_renewal_unit_template).
        type: str
        default: backup.service.j2
      pki_backup_timer_template:
        description:
          - Template of its timer.
        type: str
        default: backup.timer.j2
      pki_timer_check:
        description:
          - Whether a timer of the control node is installed only after a test run as its user and with its environment.
          - That run reads the inventory with its secrets and the backup storage, and logs in to a master. A template of your own for the service is not tried.
        type: bool
        default: true
      pki_allow_workspace:
        description:
          - Whether a CI job or AWX may write CAs and keys to its workspace, although the cluster has no backup storage.
          - Set it if the job saves O(pki_directory), or if the cluster is only a test.
        type: bool
        default: false
      pki_copy_on_masters:
        description:
          - Whether masters and etcd nodes keep an encrypted copy of O(pki_directory), which other control nodes fetch.
          - It needs a passphrase. With backup storage, or with the keys in Git, they keep none.
        type: bool
        default: true
      pki_key_type:
        description:
          - Type of new keys.
        type: str
        choices:
          - ecdsa-p256
          - ecdsa-p384
          - rsa-2048
          - rsa-3072
          - rsa-4096
        default: ecdsa-p256
      pki_authority_days:
        description:
          - Days that CAs are valid.
        type: int
        default: 3650
      pki_admin_kubeconfig:
        description:
          - Kubeconfig of the administrator on the control node. By default in the cluster directory.
          - Empty for none.
        type: path
        default: '{{ cluster_topology.directory }}/admin.kubeconfig'
      pki_admin_name:
        description:
          - User name of the administrator, which the audit log shows.
        type: str
        default: admin
      pki_admin_groups:
        description:
          - Groups of the administrator. RBAC gives them their rights, so you can revoke them.
        type: list
        elements: str
        default:
          - quorate:admins
      pki_break_glass_kubeconfig:
        description:
          - Kubeconfig for emergencies on the control node. Empty for none.
          - Its group is C(system:masters), whose rights RBAC cannot revoke.
        type: str
        default: ''
      pki_user:
        description:
          - Name of the user for whom the playbook C(kubeconfig) writes a kubeconfig. Set it for one run only, as an extra variable.
        type: str
        default: ''
      pki_user_groups:
        description:
          - Groups of O(pki_user), as a list or separated by commas.
        type: raw
        default: []
      pki_user_days:
        description:
          - Days that the kubeconfig of O(pki_user) is valid.
        type: int
        default: 30
      pki_user_namespace:
        description:
          - Namespace in which O(pki_user) gets the rights of O(pki_user_role). Empty for none, and V(*) for the whole cluster.
        type: str
        default: ''
      pki_user_revoke:
        description:
          - Whether the playbook C(kubeconfig) revokes all kubeconfigs of O(pki_user), and writes none. Set it for one run only.
        type: bool
        default: false
      pki_user_role:
        description:
          - ClusterRole that O(pki_user) gets in O(pki_user_namespace).
          - An empty value is refused.
        type: str
        default: edit
      pki_archive_directory:
        description:
          - Directory on the control node for the encrypted archives of O(pki_directory), which the playbook backup saves.
          - By default that of the etcd snapshots.
        type: path
        default: '{{ cluster_topology.directory }}/snapshots'
      pki_archive_keep:
        description:
          - Number of archives to keep there. V(0) keeps all.
          - An older one also stays if it has the last copy of an encryption key, or another passphrase.
        type: int
        default: 7
      pki_archive_external_keys:
        description:
          - Names of the keys that no archive can have, and that you keep yourself. C(backup) fails if a restore would need another one, and names it.
          - These are the keys and KMS providers of your own encryption configuration, and the CAs with an external signer.
        type: list
        elements: str
        default: []
      pki_archive_passphrase:
        description:
          - Passphrase of the archives. By default O(pki_passphrase). Store it separately from the archives.
          - Empty for no passphrase, with which no run can write an archive. C(backup) and the playbooks that rotate have to write one.
          - An empty value is refused by these playbooks, if you set it yourself.
        type: str
        no_log: true
        default: '{{ pki_passphrase }}'
