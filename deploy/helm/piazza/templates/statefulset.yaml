{{- $name := include "piazza.name" . }}
{{- $pod := include "piazza.serverPod" . | trim }}
{{- include "piazza.refuseValues" . }}
{{- include "piazza.refuseChange" (dict "root" . "checksum" (sha256sum $pod)) }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "piazza.labels" . | nindent 4 }}
  annotations: { checksum/pod: {{ sha256sum $pod | quote }}, piazza/protocol: {{ .Chart.Annotations.protocol | quote }} }
spec:
  serviceName: {{ $name }}-pods
  replicas: {{ include "piazza.podCount" . }}
  # No pod is ready before a majority runs. But so the controller deletes all surplus pods at once, and an update waits only for pods
  # with higher ordinals: see _refusals.tpl.
  podManagementPolicy: Parallel
  {{- if eq (.Values.updateStrategy | toString) "OnDelete" }}
  updateStrategy: { type: OnDelete, rollingUpdate: null }
  {{- else }}
  updateStrategy: { type: RollingUpdate, rollingUpdate: { partition: 0 } }
  {{- end }}
  minReadySeconds: 5
  selector:
    matchLabels: {{- include "piazza.servers" . | nindent 6 }}
  template: {{- $pod | nindent 4 }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec: {{- include "piazza.claim" .Values.persistence | nindent 8 }}
