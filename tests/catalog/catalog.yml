---
# Each item is a group of add-ons that share an API server and the runs of Ansible.
# A chart is an entry of addons_extra, after the quick start of its project. An upgrade starts from `previous`.
# The first preview lacks `pod_security`, and must ask for it.

- cert-manager:
    chart: oci://quay.io/jetstack/charts/cert-manager
    previous: v1.20.3
    version: v1.21.1
    namespace: cert-manager
    values: {crds: {enabled: true}}
  opentelemetry-operator:
    chart: opentelemetry-operator
    repository: https://open-telemetry.github.io/opentelemetry-helm-charts
    previous: 0.120.3
    version: 0.122.0
    namespace: opentelemetry-operator-system
    needs: [cert-manager]
    values:
      manager:
        collectorImage:
          repository: ghcr.io/open-telemetry/opentelemetry-collector-releases/opentelemetry-collector-k8s
  cloudnative-pg:
    chart: cloudnative-pg
    repository: https://cloudnative-pg.github.io/charts
    previous: 0.28.3
    version: 0.29.0
    namespace: cnpg-system
    release: cnpg
  external-secrets:
    chart: external-secrets
    repository: https://charts.external-secrets.io
    previous: 2.8.0
    version: 2.9.0
    namespace: external-secrets
  flux2:
    chart: flux2
    repository: https://fluxcd-community.github.io/helm-charts
    previous: 2.17.2
    version: 2.18.3
    namespace: flux-system
  argo-cd:
    chart: argo-cd
    repository: https://argoproj.github.io/argo-helm
    previous: 9.7.1
    version: 10.1.1
    namespace: argocd

- kube-prometheus-stack:
    chart: oci://ghcr.io/prometheus-community/charts/kube-prometheus-stack
    previous: 87.21.0
    version: 88.5.3
    namespace: monitoring
    pod_security: privileged
  longhorn:
    chart: longhorn
    repository: https://charts.longhorn.io
    previous: 1.11.3
    version: 1.12.1
    namespace: longhorn-system
    pod_security: privileged
    # Longhorn refuses a downgrade.
    rollback: false
  velero:
    chart: velero
    repository: https://vmware-tanzu.github.io/helm-charts
    previous: 11.4.0
    version: 12.1.0
    namespace: velero
    pod_security: privileged
    values:
      deployNodeAgent: true
      credentials: {secretContents: {cloud: example}}
      configuration:
        backupStorageLocation: [{name: default, provider: aws, bucket: backups, config: {region: eu-west-1}}]
        volumeSnapshotLocation: [{name: default, provider: aws, config: {region: eu-west-1}}]
      initContainers:
        - name: velero-plugin-for-aws
          image: velero/velero-plugin-for-aws:v1.13.1
          volumeMounts: [{name: plugins, mountPath: /target}]
  kured:
    chart: kured
    repository: https://kubereboot.github.io/charts
    previous: 5.12.1
    version: 6.1.0
    namespace: kured
    pod_security: privileged
  fluent-bit:
    chart: fluent-bit
    repository: https://fluent.github.io/helm-charts
    previous: 0.57.9
    version: 0.58.1
    namespace: logging
    pod_security: privileged
  gpu-operator:
    chart: gpu-operator
    repository: https://helm.ngc.nvidia.com/nvidia
    previous: v26.3.3
    version: v26.7.0
    namespace: gpu-operator
    pod_security: privileged
  calico-crds:
    chart: crd.projectcalico.org.v1
    repository: https://docs.tigera.io/calico/charts
    previous: v3.32.0
    version: v3.32.1
    namespace: tigera-operator
  tigera-operator:
    chart: tigera-operator
    repository: https://docs.tigera.io/calico/charts
    previous: v3.32.0
    version: v3.32.1
    namespace: tigera-operator
    pod_security: privileged
    release: calico
    needs: [calico-crds]

- cilium:
    chart: cilium
    repository: https://helm.cilium.io
    previous: 1.19.6
    version: 1.20.0
    namespace: kube-system
  csi-driver-nfs:
    # Its other keys are those of docs/volumes.md#give-pods-storage.
    previous: 4.12.1
  sealed-secrets:
    chart: sealed-secrets
    repository: https://bitnami-labs.github.io/sealed-secrets
    previous: 2.17.9
    version: 2.18.5
    namespace: kube-system
  ingress-nginx:
    chart: ingress-nginx
    repository: https://kubernetes.github.io/ingress-nginx
    previous: 4.14.5
    version: 4.15.1
    namespace: ingress-nginx
  harbor:
    chart: harbor
    repository: https://helm.goharbor.io
    previous: 1.18.4
    version: 1.19.1
    namespace: harbor
  jenkins:
    chart: jenkins
    repository: https://charts.jenkins.io
    previous: 5.8.142
    version: 5.9.53
    namespace: jenkins
  vault:
    chart: vault
    repository: https://helm.releases.hashicorp.com
    previous: 0.33.0
    version: 0.34.1
    namespace: vault
    # Its server is not ready until somebody has unsealed it.
    wait: false

- gatekeeper:
    chart: gatekeeper
    repository: https://open-policy-agent.github.io/gatekeeper/charts
    previous: 3.22.2
    version: 3.23.0
    namespace: gatekeeper-system
  keda:
    chart: keda
    repository: https://kedacore.github.io/charts
    previous: 2.19.0
    version: 2.20.2
    namespace: keda
  prometheus-adapter:
    chart: oci://ghcr.io/prometheus-community/charts/prometheus-adapter
    previous: 5.2.1
    version: 5.3.0
    namespace: monitoring
  kyverno:
    chart: kyverno
    repository: https://kyverno.github.io/kyverno
    previous: 3.8.2
    version: 3.9.0
    namespace: kyverno

- traefik:
    chart: traefik
    repository: https://traefik.github.io/charts
    previous: 39.0.9
    version: 41.3.0
    namespace: traefik
    # The built-in ingress has the IngressClass traefik.
    release: edge
  # Built-in add-ons with the official file of a package. The previous chart of Traefik has an older Gateway API.
  load-balancer:
    package: metallb_definitions
    previous: 0.16.1
    variables: {addons_load_balancer_addresses: [192.0.2.240-192.0.2.249]}
  ingress:
    package: gateway_api
    previous: 1.5.1
    variables: {addons_ingress: true}
