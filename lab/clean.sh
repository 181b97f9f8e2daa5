#!/usr/bin/env bash
# Remove the files that playbooks have written next to inventories of the lab: CAs, snapshots, kubeconfig files, records and state files.
# usage: clean.sh INVENTORY...
set -euo pipefail

settings=$(dirname "$0")/group_vars/all.yml
header=$(sed -n 's/^HEADER = "\(.*\)"$/\1/p' "$(dirname "$0")/../plugins/plugin_utils/_common/_git.py")

for inventory in "$@"; do
    # The CAs of a real cluster cannot be restored. Only inventories of the lab link these settings, because they use the lab's SSH key.
    if [ "$inventory/group_vars/all/lab.yml" -ef "$settings" ]; then
        rm -rf "$inventory"/{pki,snapshots,monitoring,status,user_data,*.kubeconfig,{artifacts.lock,cluster_versions,etcd_replaced,expelled_hosts,hosts_in_maintenance,node_addresses,pool_tokens}.txt,.quorate-*,.pki-replaced,*.backup-*}
        rm -f "$inventory/group_vars/all/demo.yml"
        # Only a file that a run has created begins with this comment.
        if [ "$(head -n 1 "$inventory/.gitignore" 2>/dev/null)" = "${header:?}" ]; then rm "$inventory/.gitignore"; fi
    else
        echo "$inventory has no link to lab/group_vars/all.yml, so it may belong to real hosts. Its generated files are kept." >&2
    fi
done
