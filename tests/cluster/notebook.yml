---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: notebook
  namespace: default
spec:
  selector:
    matchLabels: &labels {app: notebook}
  template:
    metadata:
      labels: *labels
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: notebook
          image: IMAGE
          imagePullPolicy: Never
          command: [sleep, "1000000"]
          volumeMounts:
            - {name: data, mountPath: /data}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        storageClassName: local-path
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Mi}
