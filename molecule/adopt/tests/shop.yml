---
# An application with a pod on every node, and the account of a pipeline that writes ConfigMaps.
apiVersion: v1
kind: List
items:
  - apiVersion: apps/v1
    kind: Deployment
    metadata: {name: shop, namespace: default}
    spec:
      replicas: 4
      selector:
        matchLabels: {app: shop}
      template:
        metadata:
          labels: {app: shop}
        spec:
          # rotate_ca waits for the restart of pods that may use the API.
          automountServiceAccountToken: false
          tolerations:
            - {key: node-role.kubernetes.io/control-plane, operator: Exists}
          topologySpreadConstraints:
            - topologyKey: kubernetes.io/hostname
              maxSkew: 1
              whenUnsatisfiable: DoNotSchedule
              nodeTaintsPolicy: Honor
              labelSelector:
                matchLabels: {app: shop}
          containers:
            - name: shop
              image: IMAGE
              imagePullPolicy: Never
              args: [netexec, --http-port=8080]
              readinessProbe:
                tcpSocket: {port: 8080}
                periodSeconds: 2
                timeoutSeconds: 5
              lifecycle:
                preStop:
                  sleep: {seconds: 3}

  - apiVersion: v1
    kind: Service
    metadata: {name: shop, namespace: default}
    spec:
      selector: {app: shop}
      ports:
        - {port: 80, targetPort: 8080}

  - apiVersion: v1
    kind: Secret
    metadata: {name: shop, namespace: default}
    stringData: {word: TEST_SECRET}

  - apiVersion: v1
    kind: ServiceAccount
    metadata: {name: pipeline, namespace: default}

  - apiVersion: rbac.authorization.k8s.io/v1
    kind: RoleBinding
    metadata: {name: pipeline, namespace: default}
    roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: edit}
    subjects:
      - {kind: ServiceAccount, name: pipeline, namespace: default}

  # Only a drop-in of containerd has this handler.
  - apiVersion: node.k8s.io/v1
    kind: RuntimeClass
    metadata: {name: vendor}
    handler: vendor

  # It has no pod while the playbooks look for users of kubeadm's files.
  - apiVersion: batch/v1
    kind: CronJob
    metadata: {name: etcd-backup, namespace: default}
    spec:
      schedule: "@yearly"
      suspend: true
      jobTemplate:
        spec:
          template:
            spec:
              restartPolicy: Never
              containers:
                - name: backup
                  image: IMAGE
                  args: [--cert=/pki/apiserver-etcd-client.crt, --key=/pki/apiserver-etcd-client.key]
                  volumeMounts:
                    - {name: pki, mountPath: /pki}
              volumes:
                - name: pki
                  hostPath: {path: /etc/kubernetes/pki}
