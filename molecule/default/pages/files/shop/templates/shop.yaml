---
apiVersion: v1
kind: Secret
metadata:
  name: shop
stringData:
  password: "{{ .Values.password }}"
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
spec:
  replicas: !!int "{{ .Values.replicas }}"
  selector:
    matchLabels: {app: shop}
  template:
    metadata:
      labels: {app: shop}
    spec:
      containers:
        - name: shop
          image: "{{ .Values.image }}"
          args: [-dns.port=1053]
