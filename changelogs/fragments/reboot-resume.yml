---
bugfixes:
  - reboot - with C(reboot_all), a run that was interrupted after the last reboot no longer starts again with the first host.
  - reboot - the hook C(after_host) also runs for a host that has rebooted in an interrupted run.
  - site - refuses a 32-bit operating system with a 64-bit kernel, such as the 32-bit Raspberry Pi OS.
  - lab - if one server of the official releases is unreachable, the programs of the other servers are still downloaded.
