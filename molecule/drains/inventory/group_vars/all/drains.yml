---
workers_drain_surge: true
