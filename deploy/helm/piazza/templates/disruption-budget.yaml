{{- if gt (int .Values.machines) 1 }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "piazza.name" . }}
  labels: {{- include "piazza.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "piazza.servers" . | nindent 6 }}
{{- end }}
