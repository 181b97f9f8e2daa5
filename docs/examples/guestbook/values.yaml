---
host: guestbook.example.com
image: docker.io/library/busybox:1.38.0
maxReplicas: 3
# The volume stays on the node of the first pod, and all later pods run there.
nodeSelector: {}
