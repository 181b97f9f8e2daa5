---
# An application whose volume needs no backup.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: cache
  namespace: shop
  labels: {app: cache}
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 1Mi}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cache
  namespace: shop
  labels: &labels {app: cache}
spec:
  strategy: {type: Recreate}
  selector:
    matchLabels: *labels
  template:
    metadata:
      labels: *labels
    spec:
      # Later tests remove the other nodes, which then must have no further volumes.
      nodeSelector: {kubernetes.io/hostname: m1}
      terminationGracePeriodSeconds: 1
      containers:
        - name: cache
          image: IMAGE
          imagePullPolicy: Never
          command: [sleep, "1000000"]
          volumeMounts:
            - {name: data, mountPath: /data}
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: cache}
