#!/usr/bin/env bash
# Give the guestbook a certificate, and show its volume and its autoscaler. `make demo` runs it after the playbook.
set -euo pipefail

export KUBECONFIG=$PWD/inventories/lab/admin.kubeconfig
cache=$HOME/.cache/quorate
PATH=$(dirname "$(find "$cache/artifacts/kubernetes" -path "*/$(dpkg --print-architecture)/kubectl" | sort -V | tail -n 1)"):$PATH
files=$cache/lab/demo
mkdir -p "$files"

step() { printf '\n== %s\n' "$1"; }
guestbook() { curl --config "$files/guestbook.curl" --retry 15 --retry-delay 2 --retry-all-errors --silent "$@"; }
ready_pods() { kubectl get deployment/guestbook --namespace=guestbook --output='jsonpath={.status.readyReplicas}'; }
trap 'echo "This step of the demo has failed. Look at: kubectl get pods,events --namespace=guestbook" >&2' ERR

step "Give the Gateway a self-signed certificate"
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -keyout "$files/example.key" -out "$files/example.crt" \
    -subj /CN=example.com -addext 'subjectAltName=DNS:*.example.com'
kubectl create secret tls example-tls --namespace=kube-system --cert="$files/example.crt" --key="$files/example.key" \
    --dry-run=client --output=yaml | kubectl apply --server-side --filename=-
kubectl wait gateway/traefik --namespace=kube-system --for=condition=Programmed
address=$(kubectl get service/traefik --namespace=kube-system --output='jsonpath={.status.loadBalancer.ingress[0].ip}')
cat >"$files/guestbook.curl" <<END
url https://guestbook.example.com/
resolve guestbook.example.com:443:$address
cacert "$files/example.crt"
noproxy *
max-time 5
fail
END

step "Write an entry by HTTPS, through $address"
guestbook --data "$(whoami) was here at $(date +%T)"
guestbook

step "Replace the pod: the volume keeps the entry"
kubectl delete pods --namespace=guestbook --selector=app=guestbook
guestbook

step "Send requests until the HorizontalPodAutoscaler adds pods, for four minutes at most"
end=$((SECONDS + 240))
until [[ $(ready_pods) -gt 1 ]]; do
    [ "$SECONDS" -lt "$end" ]
    for _ in $(seq 50); do
        guestbook --output /dev/null
        sleep 0.1
    done
done
kubectl get horizontalpodautoscaler,pods,persistentvolumeclaims --namespace=guestbook

cat <<END

The guestbook runs. To write to it and read it:

    curl --config $files/guestbook.curl --data 'Hello'
    curl --config $files/guestbook.curl

Its settings are in inventories/lab/group_vars/all/demo.yml. docs/first-application.md does the same on servers.
"make destroy" removes the cluster.
END
