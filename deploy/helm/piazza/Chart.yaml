apiVersion: v2
name: piazza
description: A key-value store for Redis clients that loses no write when a machine dies
type: application
version: 0.7.0-alpha.1
appVersion: 0.7.0-alpha.1
kubeVersion: '>=1.27.0-0'
annotations:
  # The protocol of appVersion. Helm refuses to upgrade pods of another one.
  protocol: '6'
