---
apiVersion: v1
kind: ConfigMap
metadata:
  name: note
data:
  text: "{{ .Values.text }}"
