---
# The pods run bridge_and_routes.py with the programs of their host, so they need no image of their own.
- apiVersion: v1
  kind: ServiceAccount
  metadata: {name: routed, namespace: kube-system}
- apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRoleBinding
  metadata: {name: routed}
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:node-proxier"}
  subjects:
    - {kind: ServiceAccount, name: routed, namespace: kube-system}
- apiVersion: apps/v1
  kind: DaemonSet
  metadata: {name: routed, namespace: kube-system}
  spec:
    selector:
      matchLabels: {app: routed}
    template:
      metadata:
        labels: {app: routed}
      spec:
        hostNetwork: true
        serviceAccountName: routed
        terminationGracePeriodSeconds: 0
        tolerations:
          - {operator: Exists}
        containers:
          - name: routed
            image: "{{ cluster_topology.images.pause.archives }}"
            command: [/usr/bin/python3, -c, "{{ lookup('ansible.builtin.file', routed_program) }}"]
            env:
              - {name: PATH, value: "/usr/sbin:/usr/bin"}
              - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            securityContext: {privileged: true, runAsUser: 0}
            volumeMounts:
              - {name: cni, mountPath: /etc/cni/net.d}
              - {name: usr, mountPath: /usr, readOnly: true}
              - {name: usr, mountPath: /lib, subPath: lib, readOnly: true}
              - {name: usr, mountPath: /lib64, subPath: lib64, readOnly: true}
        volumes:
          - {name: cni, hostPath: {path: /etc/cni/net.d}}
          - {name: usr, hostPath: {path: /usr}}
