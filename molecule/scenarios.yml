---
# When each scenario runs, and what it needs. The class Scenario in tests/gate/scenarios.py explains the keys.

single:
  tier: gate
  long_binaries: [metrics_server]
  untimed: true

upgrade:
  tier: gate
  binaries: [previous_kubernetes]
  setup: [upgrade]

readme:
  tier: long
  untimed: true

together:
  tier: long
  untimed: true

default:
  tier: long
  binaries: [metrics_server]

journey:
  tier: long
  binaries: [previous_kubernetes]

trial:
  tier: long
  binaries: [previous_kubernetes, busybox, local_path_provisioner]
  setup: [begin]

window:
  tier: long
  binaries: [previous_kubernetes]

drains:
  tier: long
  binaries: [previous_kubernetes]

rotate:
  tier: long

upkeep:
  tier: long
  untimed: true

lock_out:
  tier: long
  untimed: true

team:
  tier: long
  binaries: [previous_kubernetes]
  untimed: true

clusters:
  tier: long
  binaries: [addons]
  untimed: true

company:
  tier: long
  untimed: true

external:
  tier: long
  binaries: [otelcol_contrib]
  setup: [upgrade]

heal:
  tier: long
  untimed: true

recovery:
  tier: long
  untimed: true

members:
  tier: long
  untimed: true

distributions:
  tier: long
  setup: [firewall]
  binaries: [metrics_server, otelcol_contrib]

runtimes:
  tier: long
  binaries: [previous_kubernetes, runtimes]

pools:
  tier: long
  binaries: [previous_kubernetes, metrics_server]

cloud:
  tier: long
  binaries: [cloud_controller]

applications:
  tier: long
  binaries: [addons, old_runc]

maintenance:
  tier: long
  binaries: [busybox, local_path_provisioner]
  untimed: true

ecosystem:
  tier: long
  binaries: [busybox, cert_manager, gateway_api, traefik]

volumes:
  tier: long
  binaries: [busybox, local_path_provisioner, postgres, velero]
  untimed: true

air_gap:
  tier: long
  binaries: [previous_kubernetes, addons]

official:
  tier: long

adopt:
  tier: long
  binaries: [previous_kubernetes]

versions:
  tier: release
  binaries: [all_kubernetes]

takeover:
  tier: release
  setup: [releases]

adopt_one_master:
  tier: release
  binaries: [previous_kubernetes]

manual:
  tier: release
  binaries: [previous_kubernetes, manual_tools]

dashboard:
  tier: release
  binaries: [gateway_api, metrics_server, traefik]

ordinary:
  tier: release

cilium:
  tier: release
  binaries: [previous_kubernetes, cilium]

autoscaler:
  tier: release
  binaries: [previous_kubernetes]

own_network:
  tier: release
  binaries: [previous_kubernetes]

red_hat:
  tier: release

large:
  tier: release
  binaries: [kwok]

arm64:
  tier: release
  binaries: [arm64]

kernel:
  tier: release

hardened:
  tier: release
  binaries: [previous_kubernetes]

policies:
  tier: release

pressure:
  tier: release
