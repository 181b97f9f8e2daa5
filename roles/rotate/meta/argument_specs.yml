---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook rotate_ca or rotate_keys to replace CAs and keys while the cluster works
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Replaces CAs and keys in three stages, without downtime. The playbooks C(rotate_ca) and C(rotate_keys) use its entry points in their order.
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      rotate_only:
        description:
          - What to rotate, as a list or separated by commas. Set it for one run only, as an extra variable.
          - For C(rotate_ca) C(kubernetes), C(etcd), C(front_proxy) and C(pools). For C(rotate_keys) C(service_account) and C(encryption).
          - C(encryption) includes the keys of the snapshots in the backup storage.
          - By default all of them.
          - C(rotate_keys) also takes C(pool_tokens), the key of the pool tokens. Each pool then needs new user data.
          - An empty value is refused.
        type: raw
        default: []
      rotate_until:
        description:
          - Last stage of this run. V(add) creates the new ones, V(use) uses them, and V(drop) no longer accepts the old ones.
          - Run the playbook again to continue.
          - An empty value is refused.
        type: str
        choices:
          - add
          - use
          - drop
        default: drop
      rotate_token_seconds:
        description:
          - Minimum time for which the old service account signing key is still accepted. It is accepted for longer if API servers or pods allow longer
            tokens, and while Secrets have tokens that it signed.
          - V(0) rejects the old key immediately.
        type: int
        default: 3700
      rotate_ignore_outdated_clients:
        description:
          - Whether to continue although pods or users may trust only the old CA. They lose access to the API then.
        type: bool
        default: false
      rotate_ignore_kubeadm_files:
        description:
          - Whether to drop the old CAs of an adopted cluster although pods or jobs still use kubeadm's credentials. They lose access then.
        type: bool
        default: false
      rotate_accept_downtime:
        description:
          - Whether etcd and all API servers may restart together, if they still run with a CA that a rotation has dropped.
          - This is needed only if the key of the former etcd CA is not in the PKI directory.
        type: bool
        default: false
      rotate_lost:
        description:
          - What is lost for good. C(rotate_ca) then rebuilds the PKI directory from the masters. Set it for one run only, as an extra variable.
          - V(pki) is refused beside any copy that may be current. V(passphrase) goes on beside the copies that cannot be opened.
        type: str
        choices: [none, pki, passphrase]
        default: none
      rotate_to_self_signed:
        description:
          - Whether a self-signed CA may replace an intermediate CA, or your own CA whose key is missing. Otherwise the run stops, and says what it needs.
        type: bool
        default: false
      rotate_former_passphrases:
        description:
          - The former values of C(pki_passphrase) and C(pki_archive_passphrase), for the playbook C(rotate_passphrases). No other playbook uses them.
          - They are retired, so no archive is written with them again.
        type: list
        elements: str
        default: []
        no_log: true
      rotate_pki_directory:
        description:
          - PKI directory on the control node.
          - By default that of the role pki.
        type: path
      rotate_pki_passphrase:
        description:
          - Passphrase of the CA keys, if they are encrypted.
          - By default that of the role pki.
        type: str
        no_log: true
