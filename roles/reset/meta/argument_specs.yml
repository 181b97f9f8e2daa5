---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook reset to remove everything that the collection installed on a host
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Stops and removes everything that the collection has installed on the host. etcd data, audit logs and snapshots are renamed and kept.
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      reset_delete_data:
        description:
          - Whether to delete the etcd data, audit logs and snapshots on the hosts. By default they are renamed and kept.
        type: bool
        default: false
      reset_grace_period:
        description:
          - Seconds to wait for processes of pods to stop before they are killed.
        type: int
        default: 10
      reset_runtime_directories:
        description:
          - Directories with the data of pods. All mounts in them are unmounted, then they are deleted. A mount point or a link is only emptied.
          - By default those of kubelet, containerd, flannel and CNI.
        type: list
        elements: path
      reset_confirmed:
        description:
          - Confirms the reset, which deletes local data. Set it for one run only, as an extra variable.
        type: bool
        default: false
      reset_delete_pki:
        description:
          - Whether to rename the CAs, kubeconfigs and the checksum file on the control node. Only for a reset of the whole cluster. They are never deleted.
        type: bool
        default: false
      reset_abandon_volumes:
        description:
          - Whether to reset hosts that have local or hostPath PersistentVolumes. Their data stays on the hosts.
          - Set it for one run only, as an extra variable.
        type: bool
        default: false
      reset_force:
        description:
          - Whether to continue if the rest of the cluster would lose its quorum or does not answer. The rest of the cluster may be lost.
        type: bool
        default: false
      reset_pki_directory:
        description:
          - PKI directory on the control node.
          - By default that of the role pki.
        type: path
      reset_pki_passphrase:
        description:
          - Passphrase of the CA keys, if they are encrypted.
          - By default that of the role pki.
        type: str
        no_log: true
      reset_control_node_paths:
        description:
          - Files and directories on the control node that O(reset_delete_pki) renames.
          - By default those of the roles pki and artifacts, and the records in the cluster directory.
        type: list
        elements: path
