---
# The tests scale both. Each selects what pods of real charts select, so the autoscaler has to know these labels for an empty pool.
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  selector:
    matchLabels: {app: shop}
  replicas: 0
  template:
    metadata:
      labels: {app: shop}
    spec:
      nodeSelector: {tier: web, kubernetes.io/os: linux, node-restriction.kubernetes.io/quorate-pool: web}
      tolerations: [{key: dedicated, value: web}]
      # Its pods prefer nodes of their own, but all fit on one.
      topologySpreadConstraints:
        - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: shop}}}
      containers:
        - {name: pause, image: "registry.k8s.io/pause:3.10", imagePullPolicy: Never}
---
# Each of its pods needs a node of its own.
apiVersion: apps/v1
kind: Deployment
metadata: {name: large}
spec:
  selector:
    matchLabels: {app: large}
  replicas: 0
  template:
    metadata:
      labels: {app: large}
    spec:
      nodeSelector: {tier: web, kubernetes.io/os: linux, node-restriction.kubernetes.io/quorate-pool: web}
      tolerations:
        - {key: dedicated, value: web}
        # Otherwise the pod of a deleted machine is replaced a minute after its Node is gone.
        - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 0}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: large}}}
      containers:
        - name: pause
          image: registry.k8s.io/pause:3.10
          imagePullPolicy: Never
          lifecycle: {preStop: {sleep: {seconds: 5}}}
