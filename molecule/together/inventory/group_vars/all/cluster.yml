---
cluster_api_virtual_address: 192.168.77.10
cluster_events_store: separate
workers_drain_surge: true

# A folder stands for the mounted storage. Store a real passphrase in a vault.
cluster_remote: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/remote"
pki_passphrase: only a test of passphrases

# The tests serve only the folder members of the storage here.
cluster_remote_member_settings:
  type: webdav
  url: http://192.168.77.1:18078/
  user: uploader
  pass: quorate-test-value-that-is-not-for-a-log
# The tests start the service, so that they know which snapshot is the latest.
etcd_snapshot_schedule: "2099-01-01 00:00"

# The tests serve the programs of the lab here, for the machines of the pool.
artifacts_mirror: http://192.168.77.1:18077/artifacts/
cluster_pools:
  web:
    network: 192.168.77.0/24
    maximum: 2
    architectures: ["{{ lookup('ansible.builtin.pipe', 'dpkg --print-architecture') }}"]
    # The cluster is built with version 1.
    token_version: 2

# The cluster is built with a manifest in place of the chart. The scenario applications has add-ons with pods.
addons_helm: ~/.cache/quorate/lab/helm/helm
addons_extra:
  note:
    chart: "{{ lookup('ansible.builtin.env', 'MOLECULE_SCENARIO_DIRECTORY') }}/chart"
    namespace: notes
    pod_security: restricted
    values: {text: from the chart}
