---
# The other nodes keep the default, so the scenario tests both modes.
workers_kube_proxy_config: {mode: ipvs}
