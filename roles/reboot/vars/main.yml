---
# It changes with each boot, also if the host is a container, which shares the boot ID of the kernel. See plugins/module_utils/_host/_processes.py.
__reboot_boot_command: cat /proc/sys/kernel/random/boot_id && cut -d' ' -f22 /proc/1/stat

__reboot_record: /var/lib/quorate/reboot

__reboot_kinds: "{{ cluster_topology.hosts[inventory_hostname].kinds }}"
__reboot_has_events: "{{ 'etcd_events' in __reboot_kinds and 'etcd-events' in ansible_facts.host_observation.components }}"
