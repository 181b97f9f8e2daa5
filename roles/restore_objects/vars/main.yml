---
__restore_objects_master: "{{ cluster_topology | quorate.kubernetes.reachable_master(lookup('quorate.kubernetes.plan', 'survey.masters')) }}"

__restore_objects_names: "{{ restore_objects_names | quorate.kubernetes.as_list }}"
__restore_objects_pki_directory: "{{ pki_directory | default(cluster_topology.directory ~ '/pki') }}"
