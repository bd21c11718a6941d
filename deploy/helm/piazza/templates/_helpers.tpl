{{/* Kubernetes adds up to 11 characters to the names of StatefulSets and CronJobs, and allows 63. */}}
{{- define "piazza.name" -}}
{{- $name := ternary .Release.Name (printf "%s-piazza" .Release.Name) (contains "piazza" .Release.Name) -}}
{{- if gt (len $name) 45 -}}
{{- $name = printf "%s-%s" (trunc 36 $name) (sha256sum $name | trunc 8) -}}
{{- end -}}
{{- $name -}}
{{- end -}}

{{- define "piazza.domain" -}}
{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{- define "piazza.host" -}}
{{ include "piazza.name" . }}.{{ include "piazza.domain" . }}
{{- end -}}

{{- define "piazza.podCount" -}}
{{ add .Values.machines (.Values.leaving | default 0) }}
{{- end -}}

{{- define "piazza.secretName" -}}
{{ .Values.auth.existingSecret | default (include "piazza.name" .) }}
{{- end -}}

{{- define "piazza.instance" -}}
app.kubernetes.io/name: piazza
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "piazza.servers" -}}
{{ include "piazza.instance" . }}
app.kubernetes.io/component: server
{{- end -}}

{{- define "piazza.labels" -}}
{{ include "piazza.instance" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end -}}

{{/* What the pods of servers and of backups have in common. */}}
{{- define "piazza.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  {{- with .Values.runAsUser }}
  runAsUser: {{ int64 . }}
  runAsGroup: {{ int64 . }}
  {{- end }}
  {{- with .Values.fsGroup }}
  fsGroup: {{ int64 . }}
  {{- end }}
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- end -}}

{{- define "piazza.container" -}}
{{- $repository := required "set image.repository: build deploy/Dockerfile, and push it to your registry" .Values.image.repository -}}
image: {{ printf "%s:%v" $repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: { drop: [ALL] }
{{- end -}}

{{- define "piazza.claim" -}}
accessModes: [ReadWriteOnce]
resources:
  requests:
    storage: {{ .size }}
{{- with .storageClass }}
storageClassName: {{ quote . }}
{{- end }}
{{- end -}}

{{/* YAML makes booleans of yes and no, and Helm would print a large number as 1e+06. */}}
{{- define "piazza.optionValue" -}}
{{- if kindIs "bool" . }}{{ ternary "yes" "no" . }}{{ else if kindIs "string" . }}{{ . }}{{ else }}{{ int64 . }}{{ end -}}
{{- end -}}
