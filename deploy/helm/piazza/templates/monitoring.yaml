{{- $labels := merge (include "piazza.labels" . | fromYaml) .Values.monitoring.labels }}
{{- if .Values.monitoring.serviceMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "piazza.name" . }}
  labels: {{ toJson $labels }}
spec:
  # The Service of all pods: those that are not ready matter most.
  selector:
    matchLabels: {{- include "piazza.servers" . | nindent 6 }}
  endpoints:
    - port: http
      {{- with .Values.tls.existingSecret }}
      scheme: https
      tlsConfig:
        serverName: {{ include "piazza.host" $ }}
        {{- if $.Values.tls.caKey }}
        ca:
          secret: { name: {{ quote . }}, key: {{ quote $.Values.tls.caKey }} }
        {{- end }}
      {{- end }}
{{- end }}
{{- if .Values.monitoring.alerts }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "piazza.name" . }}
  labels: {{ toJson $labels }}
spec: {{- .Values.monitoring.alerts | nindent 2 }}
{{- end }}
{{- if .Values.monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "piazza.name" . }}-dashboard
  labels: {{ toJson (merge (dict "grafana_dashboard" "1") $labels) }}
data:
  piazza.json: {{ toJson .Values.monitoring.dashboard }}
{{- end }}
