---
# Later, etcd or the API may be down until the interrupted step is finished.
- name: Prepare the cluster, unless a part has moved
  when: __adopt_plan.is_untouched and inventory_hostname == __adopt_master
  block:
    - name: Save an etcd snapshot
      ansible.builtin.include_role:
        name: quorate.kubernetes.etcd
        tasks_from: snapshot

    - name: Apply the RBAC rules
      ansible.builtin.include_role:
        name: quorate.kubernetes.addons
        tasks_from: access
      vars:
        # kubeadm's certificate lacks 127.0.0.1.
        __addons_api_address: "{{ __adopt_self.address }}"

- name: Give kubeadm's etcd and kubelet new certificates
  quorate.kubernetes.adopted_host:
    host: "{{ __adopt_host }}"
    state: trusted
