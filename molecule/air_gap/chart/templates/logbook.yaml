---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: logbook}
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 1Mi}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: logbook}
spec:
  selector:
    matchLabels: {app: logbook}
  template:
    metadata:
      labels: {app: logbook}
    spec:
      # As process 1, httpd ignores SIGTERM.
      terminationGracePeriodSeconds: 1
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        fsGroup: 1000
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: httpd
          image: "{{ .Values.image }}"
          command: [sh, -c, "hostname >>/data/pods && exec httpd -f -p 8080 -h /data"]
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: logbook}
---
apiVersion: v1
kind: Service
metadata: {name: logbook}
spec:
  type: LoadBalancer
  selector: {app: logbook}
  ports:
    - {port: 80, targetPort: 8080}
