---
# at_once replaces dead members immediately. patient applies the limits below, and is what the watcher uses. look only reports what patient would do.
heal_mode: at_once

# Limits of the mode patient: seconds that a member has to be dead (more than a reboot takes), seconds between two replacements,
# and replacements in 24 hours.
heal_after: 300
heal_cooldown: 1800
heal_per_day: 3

# Whether the playbook watch_etcd installs or removes the watcher, a systemd timer on the control node, and its interval in seconds.
heal_watcher: true
heal_every: 30

# Templates of the units of the watcher.
heal_watcher_unit_template: watcher.service.j2
heal_watcher_timer_template: watcher.timer.j2

# More arguments for ansible-playbook, such as --vault-password-file=/etc/quorate/vault.
# Every user of the control node can read them, so do not put secrets here.
heal_watcher_arguments: []

# Name of the units of the watcher. If another cluster has this name, a suffix is added.
heal_watcher_unit: quorate-watch

# User that runs the watcher, with access to the SSH keys and the inventory. By default the user who installs it.
heal_watcher_user: "{{ lookup('ansible.builtin.env', 'USER', default='root') or 'root' }}"

# No settings: the playbooks of the collection pass these parameters to the role.
__heal_has_called_hook: false
