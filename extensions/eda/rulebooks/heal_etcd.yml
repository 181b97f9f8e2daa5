---
# Replaces dead etcd members with spares, by Event-Driven Ansible. Run it in the directory of the collection:
#   ansible-rulebook --rulebook quorate.kubernetes.heal_etcd --inventory extensions/eda/inventory.yml --vars vars.yml
# vars.yml names the inventory of the cluster, such as etcd_inventory: /srv/production/hosts.yml. Its variables such as heal_after set the limits.
- name: Heal etcd
  hosts: all
  sources:
    - name: Check the health of etcd
      quorate.kubernetes.etcd_health:
        inventory: "{{ etcd_inventory }}"
        every: "{{ etcd_every | default(30) }}"
        arguments: "{{ etcd_arguments | default([]) }}"
  # Each replacement has to end before the next event is handled.
  execution_strategy: sequential
  rules:
    # The playbook checks etcd and decides again. So late or duplicate events change nothing.
    - name: Replace a dead member, or restore one that is running again
      condition: event.action == "heal" or event.action == "cancel"
      action:
        run_playbook:
          name: quorate.kubernetes.heal_by_event
          extra_vars:
            heal_inventory: "{{ event.inventory }}"
            heal_watcher_arguments: "{{ etcd_arguments | default([]) }}"

    - name: Print all other events
      condition: event.action != "heal" and event.action != "cancel"
      action:
        print_event:
          pretty: true
