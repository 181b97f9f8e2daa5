---
cluster_api_virtual_address: 192.168.77.10
cluster_events_store: separate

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

# It signs nothing, but gives the pool its other agent.
node_trusted_cas:
  - |
    -----BEGIN CERTIFICATE-----
    MIIBeTCCAR+gAwIBAgIUUYPUhT/HVHdikPuhH5ATqdnHPIUwCgYIKoZIzj0EAwIw
    GDEWMBQGA1UEAwwNZXhhbXBsZS1wcm94eTAgFw0yNzAxMDMwMTEzMzhaGA8yMDgx
    MTAwNjAyMTMzOFowGDEWMBQGA1UEAwwNZXhhbXBsZS1wcm94eTBZMBMGByqGSM49
    AgEGCCqGSM49AwEHA0IABNQmwykl2BCzXZcVPjUmZM1iTK9kM6Qyy3OEn+yZcGUc
    a7ZdtDMbzfvyT4hNIROd//RslyUvZritvIue5bOXRYmjRTBDMB0GA1UdDgQWBBQN
    6odt1QRAFtXt3ecegCltTwdUczASBgNVHRMBAf8ECDAGAQH/AgEBMA4GA1UdDwEB
    /wQEAwIBhjAKBggqhkjOPQQDAgNIADBFAiBxairJuxctuaV/aMsRKHvTInkJiTa4
    v5FXWSGl+Ah5aAIhANYvoVcxlX/L5riJ0SkvkceGYuHV2mFK/Zv6O3H/ITL+
    -----END CERTIFICATE-----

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
