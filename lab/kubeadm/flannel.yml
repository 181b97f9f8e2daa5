---
# flannel as a DaemonSet, with the names and paths by which tools recognize it. settings.py fills in the images and the network.
apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: Namespace
    metadata:
      name: kube-flannel
      labels: {k8s-app: flannel, pod-security.kubernetes.io/enforce: privileged}

  - apiVersion: v1
    kind: ServiceAccount
    metadata: {name: flannel, namespace: kube-flannel}

  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata: {name: flannel}
    rules:
      - {apiGroups: [""], resources: [nodes], verbs: [get, list, watch]}
      - {apiGroups: [""], resources: [nodes/status], verbs: [patch]}
      - {apiGroups: [""], resources: [pods], verbs: [get]}

  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRoleBinding
    metadata: {name: flannel}
    roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: flannel}
    subjects:
      - {kind: ServiceAccount, name: flannel, namespace: kube-flannel}

  - apiVersion: v1
    kind: ConfigMap
    metadata: {name: kube-flannel-cfg, namespace: kube-flannel}
    data:
      net-conf.json: |
        {"Network": "$pod_network", "EnableNFTables": false, "Backend": {"Type": "vxlan"}}
      cni-conf.json: |
        {
          "name": "cbr0",
          "cniVersion": "0.3.1",
          "plugins": [
            {"type": "flannel", "delegate": {"hairpinMode": true, "isDefaultGateway": true}},
            {"type": "portmap", "capabilities": {"portMappings": true}}
          ]
        }

  - apiVersion: apps/v1
    kind: DaemonSet
    metadata:
      name: kube-flannel-ds
      namespace: kube-flannel
      labels: {app: flannel, k8s-app: flannel, tier: node}
    spec:
      selector:
        matchLabels: {app: flannel}
      template:
        metadata:
          labels: {app: flannel, tier: node}
        spec:
          serviceAccountName: flannel
          priorityClassName: system-node-critical
          hostNetwork: true
          tolerations:
            - {operator: Exists, effect: NoSchedule}
          affinity:
            nodeAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                nodeSelectorTerms:
                  - matchExpressions:
                      - {key: kubernetes.io/os, operator: In, values: [linux]}
          volumes:
            - {name: flannel-cfg, configMap: {name: kube-flannel-cfg}}
            - {name: cni, hostPath: {path: /etc/cni/net.d}}
            - {name: cni-plugin, hostPath: {path: /opt/cni/bin}}
            - {name: run, hostPath: {path: /run/flannel}}
            - {name: xtables-lock, hostPath: {path: /run/xtables.lock, type: FileOrCreate}}
          initContainers:
            - name: install-cni-plugin
              image: $flannel_cni
              command: [cp]
              args: [-f, /flannel, /opt/cni/bin/flannel]
              volumeMounts:
                - {name: cni-plugin, mountPath: /opt/cni/bin}
            - name: install-cni
              image: $flannel
              command: [cp]
              args: [-f, /etc/kube-flannel/cni-conf.json, /etc/cni/net.d/10-flannel.conflist]
              volumeMounts:
                - {name: flannel-cfg, mountPath: /etc/kube-flannel/}
                - {name: cni, mountPath: /etc/cni/net.d}
          containers:
            - name: kube-flannel
              image: $flannel
              command: [/opt/bin/flanneld]
              args: [--ip-masq, --kube-subnet-mgr]
              env:
                - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
                - {name: EVENT_QUEUE_DEPTH, value: "5000"}
                - {name: CONT_WHEN_CACHE_NOT_READY, value: "false"}
              resources:
                requests: {cpu: 100m, memory: 50Mi}
              securityContext:
                capabilities: {add: [NET_ADMIN, NET_RAW]}
              volumeMounts:
                - {name: flannel-cfg, mountPath: /etc/kube-flannel/}
                - {name: run, mountPath: /run/flannel}
                - {name: xtables-lock, mountPath: /run/xtables.lock}
