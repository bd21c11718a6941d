{{/* How the archiver and the job that verifies reach the bucket. */}}
{{- define "piazza.archivePod" -}}
{{- $account := .Values.archive.serviceAccount | default dict -}}
{{ include "piazza.pod" . }}
{{- if or $account.name $account.annotations }}
serviceAccountName: {{ $account.name | default (printf "%s-archive" (include "piazza.name" .)) | quote }}
{{- end }}
{{- end -}}

{{- define "piazza.bucketOptions" -}}
{{- with .Values.archive.endpoint }}
- {{ print "--endpoint=" . | quote }}
{{- end }}
{{- with .Values.archive.region }}
- {{ print "--region=" . | quote }}
{{- end }}
{{- with .Values.archive.addressingStyle }}
- {{ print "--addressing-style=" . | quote }}
{{- end }}
{{- if .Values.archive.keySecret }}
- --key-file=/etc/piazza/archive/key
{{- end }}
{{- end -}}

{{- define "piazza.bucketSecret" -}}
{{- with .Values.archive.existingSecret }}
envFrom:
  - secretRef: { name: {{ quote . }} }
{{- end }}
{{- end -}}

{{- define "piazza.bucketEnv" -}}
- { name: TMPDIR, value: /scratch }
{{- if .Values.archive.caSecret }}
- { name: AWS_CA_BUNDLE, value: /etc/piazza/bucket-ca/ca.crt }
{{- end }}
{{- range $name, $value := .Values.archive.env }}
- { name: {{ quote $name }}, value: {{ quote $value }} }
{{- end }}
{{- end -}}

{{- define "piazza.bucketMounts" -}}
- { name: scratch, mountPath: /scratch }
{{- if .Values.archive.keySecret }}
- { name: key, mountPath: /etc/piazza/archive, readOnly: true }
{{- end }}
{{- if .Values.archive.caSecret }}
- { name: bucket-ca, mountPath: /etc/piazza/bucket-ca, readOnly: true }
{{- end }}
{{- end -}}

{{- define "piazza.bucketVolumes" -}}
{{- with .Values.archive.keySecret }}
- name: key
  secret:
    secretName: {{ quote . }}
    defaultMode: 288
    items: [{ key: key, path: key }]
{{- end }}
{{- with .Values.archive.caSecret }}
- name: bucket-ca
  secret:
    secretName: {{ quote . }}
    items: [{ key: ca.crt, path: ca.crt }]
{{- end }}
{{- end -}}
