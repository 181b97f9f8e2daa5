---
# applications.py fills in the image and the sizes. Each pod is ready after 10 s, and answers for 8 s after it is told to stop.
apiVersion: v1
kind: List
items:
  # One replica for each worker, with a PodDisruptionBudget.
  - apiVersion: apps/v1
    kind: Deployment
    metadata: {name: web}
    spec:
      replicas: $workers
      selector:
        matchLabels: {app: web}
      template:
        metadata:
          labels: {app: web}
        spec: &pod
          topologySpreadConstraints:
            - topologyKey: kubernetes.io/hostname
              maxSkew: 1
              whenUnsatisfiable: ScheduleAnyway
              labelSelector: {}
              matchLabelKeys: [app]
          containers:
            - name: agnhost
              image: $image
              imagePullPolicy: Never
              args: [netexec, --http-port=8080, --udp-port=-1, --delay-shutdown=8]
              resources:
                requests: {cpu: 10m, memory: 32Mi}
              readinessProbe:
                httpGet: {path: /hostname, port: 8080}
                initialDelaySeconds: 10
                periodSeconds: 1
                timeoutSeconds: 5
  - apiVersion: policy/v1
    kind: PodDisruptionBudget
    metadata: {name: web}
    spec:
      maxUnavailable: 20%
      selector:
        matchLabels: {app: web}
  # The others have no PodDisruptionBudget.
  - apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: store}
    spec:
      replicas: 3
      serviceName: store
      selector:
        matchLabels: {app: store}
      template:
        metadata:
          labels: {app: store}
        spec: *pod
  - apiVersion: apps/v1
    kind: Deployment
    metadata: {name: single}
    spec:
      replicas: 1
      selector:
        matchLabels: {app: single}
      template:
        metadata:
          labels: {app: single}
        spec: *pod
  - apiVersion: v1
    kind: Service
    metadata: {name: web}
    spec:
      selector: {app: web}
      ports: &ports
        - {port: 80, targetPort: 8080}
  - apiVersion: v1
    kind: Service
    metadata: {name: store}
    spec:
      selector: {app: store}
      ports: *ports
  - apiVersion: v1
    kind: Service
    metadata: {name: single}
    spec:
      selector: {app: single}
      ports: *ports
