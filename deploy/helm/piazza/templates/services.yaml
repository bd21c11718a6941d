# "The Redis": every pod that is ready takes every command.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "piazza.name" . }}
  labels: {{- include "piazza.labels" . | nindent 4 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "piazza.servers" . | nindent 4 }}
  ports:
    - { name: redis, port: 6379, targetPort: redis }
    - { name: http, port: 6459, targetPort: http }
    # It names pods, which only clients inside Kubernetes can reach.
    {{- if eq .Values.service.type "ClusterIP" }}
    - { name: sentinel, port: 26379, targetPort: sentinel }
    {{- end }}
---
# The names by which the pods find each other, and they must before any is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "piazza.name" . }}-pods
  labels:
    {{- include "piazza.labels" . | nindent 4 }}
    app.kubernetes.io/component: server
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "piazza.servers" . | nindent 4 }}
  ports:
    - { name: redis, port: 6379, targetPort: redis }
    - { name: http, port: 6459, targetPort: http }
