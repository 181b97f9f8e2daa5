---
# Whether all hosts reboot. By default only the hosts that need a reboot do.
reboot_all: false

# Whether to upgrade the packages of the operating system, after the drain. A host with upgraded packages always reboots.
reboot_upgrade_packages: false

# Seconds to wait until a host is back, and then again until all its components are ready.
reboot_timeout: 600
