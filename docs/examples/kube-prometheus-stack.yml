---
# Values for the Helm chart kube-prometheus-stack.
# operator.yml, which the playbook monitoring writes, has the targets of these components.
kubeApiServer: {enabled: false}
kubeControllerManager: {enabled: false}
kubeEtcd: {enabled: false}
kubeProxy: {enabled: false}
kubeScheduler: {enabled: false}
kubelet: {enabled: false}
# Each host already runs node-exporter on the same port.
nodeExporter: {enabled: false}
# Select the objects of operator.yml, although they lack the labels of the Helm release.
prometheus:
  prometheusSpec:
    scrapeConfigSelectorNilUsesHelmValues: false
    ruleSelectorNilUsesHelmValues: false
