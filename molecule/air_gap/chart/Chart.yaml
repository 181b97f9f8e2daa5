---
apiVersion: v2
name: logbook
description: Each pod adds its name to a file on a volume, and serves this file at a LoadBalancer address.
version: 1.0.0
