---
# Template of the haproxy configuration.
load_balancer_config_template: haproxy.cfg.j2

# Template of the unit.
load_balancer_unit_template: api-load-balancer.service.j2

# Template of the configuration of keepalived, with cluster_api_virtual_address.
load_balancer_keepalived_config_template: keepalived.conf.j2

# Template of the unit that runs keepalived.
load_balancer_keepalived_unit_template: api-virtual-address.service.j2

# Milliseconds between two health checks of an API server. masters_shutdown_delay has to be longer.
# Large clusters check less often, because every node does.
load_balancer_check_interval: "{{ cluster_topology.by_size.load_balancer_check_interval }}"
