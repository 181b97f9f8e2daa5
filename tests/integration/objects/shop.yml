---
# The namespace shop. The tests add its volumes, and a Secret with an owner.
apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: ServiceAccount
    metadata: {name: default}
    imagePullSecrets: [{name: registry}]

  - apiVersion: v1
    kind: Secret
    metadata:
      name: token
      annotations: {kubernetes.io/service-account.name: default}
    type: kubernetes.io/service-account-token

  - apiVersion: v1
    kind: ConfigMap
    metadata: {name: settings}
    data: {"y": "1e3", template: "{{ undefined }}", text: "first\n  zwölf 🙂\n"}
    binaryData: {blob: AP8=}

  - apiVersion: v1
    kind: Service
    metadata: {name: web}
    spec:
      type: NodePort
      selector: {app: web}
      ports: [{port: 80}]

  - apiVersion: v1
    kind: Service
    metadata: {name: displaced}
    spec:
      type: NodePort
      clusterIP: 10.96.0.50
      ports: [{port: 80, nodePort: 30050}]

  - apiVersion: v1
    kind: Endpoints
    metadata: {name: displaced}
    subsets: [{addresses: [{ip: 192.0.2.1}], ports: [{port: 80}]}]

  - apiVersion: networking.k8s.io/v1
    kind: Ingress
    metadata: {name: web}
    spec:
      defaultBackend: {service: {name: web, port: {number: 80}}}

  - apiVersion: apps/v1
    kind: Deployment
    metadata: {name: web}
    spec:
      replicas: 2
      selector: {matchLabels: {app: web}}
      template:
        metadata: {labels: {app: web}}
        spec: {containers: [{name: web, image: "web:1"}]}

  - apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: store}
    spec:
      persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}
      selector: {matchLabels: {app: store}}
      template:
        metadata: {labels: {app: store}}
        spec: {containers: [{name: store, image: store}]}
      volumeClaimTemplates:
        - metadata: {name: data}
          spec:
            storageClassName: released
            accessModes: [ReadWriteOnce]
            resources: {requests: {storage: 1Mi}}

  - apiVersion: batch/v1
    kind: Job
    metadata: {name: finished}
    spec:
      completions: 0
      template:
        spec: {restartPolicy: Never, containers: [{name: job, image: job}]}

  - apiVersion: batch/v1
    kind: Job
    metadata: {name: running}
    spec:
      template:
        spec: {restartPolicy: Never, containers: [{name: job, image: job}]}

  - apiVersion: v1
    kind: Pod
    metadata: {name: alone}
    spec: {containers: [{name: pod, image: pod}]}

  - apiVersion: example.com/v1
    kind: Database
    metadata: {name: orders}
    spec: {size: 9007199254740993, ratio: 0.5}

  - apiVersion: v1
    kind: ResourceQuota
    metadata: {name: exceeded}
    spec: {hard: {services: "1"}}
