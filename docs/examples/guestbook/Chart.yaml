---
apiVersion: v2
name: guestbook
description: An example with a volume, an HTTPRoute and a HorizontalPodAutoscaler. Anybody who reaches it can write to it.
version: 1.0.0
