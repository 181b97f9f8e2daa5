#!/bin/sh
# Print the nodes, how to use kubectl, and what to try next. `make cluster` runs it at its end.
# usage: welcome.sh INVENTORY
set -eu

inventory=$1
kubeconfig=$(realpath "$inventory")/admin.kubeconfig
cache=$HOME/.cache/quorate
kubectl=$(find "$cache/artifacts/kubernetes" -path "*/$(dpkg --print-architecture)/kubectl" | sort -V | tail -n 1)
argument=""
[ "$inventory" = inventories/lab ] || argument=" INVENTORY=$inventory"

echo
KUBECONFIG=$kubeconfig "$kubectl" get nodes -o wide
cat <<END

The cluster is up. To use it from this shell:

    export KUBECONFIG=\$(make -s kubeconfig$argument)
    export PATH=$(dirname "$kubectl"):\$PATH
    kubectl get pods --all-namespaces

What to try next:

    .venv/bin/ansible-playbook -i $inventory quorate.kubernetes.status
        show whether the cluster is healthy, and write a page with its picture
    make cluster$argument
        run the playbook again: it changes nothing
    make demo
        run an application with a volume, HTTPS and autoscaling on inventories/lab
    .venv/bin/python -m lab kill NAME
        power a host off without a shutdown; "start" instead of "kill" powers it on
    kubectl --context "\$(kubectl config current-context)-NAME" get nodes
        use the API server of the master NAME, for example if the first master is off
    ssh -i $cache/lab/id_ed25519 root@ADDRESS
        log in to a host: all components are systemd units, with their files in /etc/kubernetes and /etc/etcd
    make destroy$argument
        remove the hosts of the lab, and the generated files next to its inventories

END
