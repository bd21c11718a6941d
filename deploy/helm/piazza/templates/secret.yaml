{{- if not .Values.auth.existingSecret }}
{{- $kept := (lookup "v1" "Secret" .Release.Namespace (include "piazza.name" .)).data | default dict }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "piazza.name" . }}
  labels: {{- include "piazza.labels" . | nindent 4 }}
  # The volumes outlive the release, too.
  annotations: { helm.sh/resource-policy: keep }
data:
  password: {{ $kept.password | default (randAlphaNum 32 | b64enc) | quote }}
  secret: {{ $kept.secret | default (randAlphaNum 48 | b64enc) | quote }}
{{- end }}
