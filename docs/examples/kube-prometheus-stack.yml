---
# Values for the Helm chart kube-prometheus-stack. They need `monitoring_label_scheme: kube-prometheus` in the inventory.
# operator.yml, which the playbook monitoring writes, has the targets of these components.
# So the chart does not scrape them. With `enabled: false`, it would drop their rules and dashboards too.
kubeApiServer:
  serviceMonitor: {enabled: false}
kubeControllerManager:
  service: {enabled: false}
  serviceMonitor: {enabled: false}
kubeEtcd:
  service: {enabled: false}
  serviceMonitor: {enabled: false}
kubeProxy:
  service: {enabled: false}
  serviceMonitor: {enabled: false}
kubeScheduler:
  service: {enabled: false}
  serviceMonitor: {enabled: false}
kubelet:
  serviceMonitor: {enabled: false}
# Each host already runs node-exporter on the same port.
nodeExporter:
  enabled: false
  forceDeployDashboards: true
  operatingSystems:
    aix: {enabled: false}
    darwin: {enabled: false}
defaultRules:
  disabled:
    # Playbooks use short-lived certificates, which would fire it. The alert CertificateExpires watches those of the hosts.
    KubeClientCertificateExpiration: true
    # operator.yml has an alert with this name for all targets.
    TargetDown: true
# Select the objects of operator.yml, although they lack the labels of the Helm release.
prometheus:
  prometheusSpec:
    scrapeConfigSelectorNilUsesHelmValues: false
    ruleSelectorNilUsesHelmValues: false
