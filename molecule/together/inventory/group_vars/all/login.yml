---
# Log in as an unprivileged user with sudo, as on most servers. Ansible reads this file after lab.yml, because it sorts them by name.
# Tasks on the control node still run as the user who starts Ansible.
ansible_user: admin
ansible_become: true
