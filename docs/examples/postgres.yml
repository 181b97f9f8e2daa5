---
# PostgreSQL with a consistent backup by Velero: see docs/volumes.md. It needs the Secret database, with the key password.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: database
  labels: {app: database}
spec:
  selector:
    matchLabels: {app: database}
  template:
    metadata:
      labels: {app: database}
      annotations:
        # Before each backup, PostgreSQL writes a consistent copy of itself. It takes writes meanwhile.
        pre.hook.backup.velero.io/command: '["sh", "-c", "rm -rf /data/copy && pg_basebackup --pgdata=/data/copy --checkpoint=fast"]'
        pre.hook.backup.velero.io/timeout: 1h
    spec:
      securityContext:
        runAsUser: 999
        runAsGroup: 999
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
        # Most storage drivers create volumes that only root can write.
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
      initContainers:
        - name: prepare
          image: docker.io/library/postgres:15
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          command:
            - sh
            - -ec
            - |
              cd /data
              if [ ! -e .kopiaignore ]; then
                # A new volume. Velero is to leave the live files out.
                mkdir -p live
                echo /live > .kopiaignore
              elif [ ! -e live ]; then
                # A restored volume. If it has no copy, this fails, and no empty database starts.
                mv copy live
              fi
              # fsGroup lets the group write, which PostgreSQL refuses.
              chmod 0700 live
          volumeMounts:
            - {name: data, mountPath: /data}
      containers:
        - name: postgres
          image: docker.io/library/postgres:15
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          env:
            - {name: PGDATA, value: /data/live}
            - name: POSTGRES_PASSWORD
              valueFrom:
                secretKeyRef: {name: database, key: password}
          readinessProbe:
            exec: {command: [pg_isready]}
          volumeMounts:
            - {name: data, mountPath: /data}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
