---
# What to rotate: some of kubernetes, etcd, front_proxy and pools (rotate_ca), or service_account and encryption (rotate_keys). By default all.
# rotate_keys replaces pool_tokens only if it is named here.
rotate_only: []

# Last stage of this run: add, use or drop. Run the playbook again to continue.
rotate_until: drop

# Minimum seconds for which the old signing key is still accepted. It is accepted for longer if longer tokens may exist. 0 refuses it at once.
rotate_token_seconds: 3700

# Whether to continue although pods or users may trust only the old CA. They lose access to the API then.
rotate_ignore_outdated_clients: false

# Whether to drop the old CAs of an adopted cluster although pods or jobs still use kubeadm's credentials. They lose access then.
rotate_ignore_kubeadm_files: false

# Whether etcd and all API servers may restart together, if they still run with a CA that a rotation has dropped.
rotate_accept_downtime: false

# Whether a self-signed CA may replace an intermediate CA, or your own CA whose key is missing. Otherwise the run stops, and says what it needs.
rotate_to_self_signed: false

# What is lost for good: none, pki or passphrase. rotate_ca then rebuilds pki from the masters. Set it for one run only, as an extra variable.
rotate_lost: none

# The passphrases that the playbook rotate_passphrases replaces by those of the inventory.
rotate_former_passphrases: []

# PKI directory on the control node, and the passphrase of its keys. By default those of the role pki.
rotate_pki_directory: "{{ pki_directory | default(cluster_topology.directory ~ '/pki') }}"
rotate_pki_passphrase: "{{ pki_passphrase | default('') }}"

# No settings: the playbooks of the collection pass these parameters to the role.
__rotate_everything: false  # whether the run has to replace all CAs and keys
