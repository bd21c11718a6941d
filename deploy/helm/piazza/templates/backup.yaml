{{- if .Values.backup.enabled }}
{{- $name := printf "%s-backup" (include "piazza.name" .) }}
{{- $hasCa := and .Values.tls.existingSecret .Values.tls.caKey }}
{{- $claim := .Values.backup.existingClaim | default $name }}
{{- if not .Values.backup.existingClaim }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}
  labels: {{- include "piazza.labels" . | nindent 4 }}
  annotations: { helm.sh/resource-policy: keep }
spec: {{- include "piazza.claim" .Values.backup | nindent 2 }}
{{- if ne (dig "status" "phase" "" (lookup "v1" "PersistentVolumeClaim" .Release.Namespace $name)) "Bound" }}
{{- $pod := include "piazza.pod" . }}
{{- $container := include "piazza.container" . }}
---
# Most classes of storage bind a claim only when a pod uses it, and `helm install --wait` waits for that.
apiVersion: batch/v1
kind: Job
metadata:
  # The pod of a Job cannot be changed.
  name: {{ $name }}-{{ print $pod $container | sha256sum | trunc 8 }}
  labels: {{- include "piazza.labels" . | nindent 4 }}
spec:
  template:
    spec:
      {{- $pod | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: bind
          {{- $container | nindent 10 }}
          command: ['true']
          resources:
            requests: { cpu: 10m, memory: 16Mi }
          volumeMounts: [{ name: backups, mountPath: /data }]
      volumes:
        - name: backups
          persistentVolumeClaim: { claimName: {{ $name }} }
{{- end }}
{{- end }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}
  labels: {{- include "piazza.labels" . | nindent 4 }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: {{ .Values.backup.deadlineSeconds | default 21600 | int64 }}
      template:
        metadata:
          labels:
            {{- include "piazza.instance" . | nindent 12 }}
            app.kubernetes.io/component: backup
        spec:
          {{- include "piazza.pod" . | nindent 10 }}
          restartPolicy: Never
          containers:
            - name: backup
              {{- include "piazza.container" . | nindent 14 }}
              command:
                - sh
                - -ec
                {{- /* In a command, Kubernetes replaces $(NAME), and makes $ of $$. */}}
                - |
                  {{- .Files.Get "files/backup.sh" | replace "$(" "$$(" | trim | nindent 18 }}
                - sh
                - {{ int64 .Values.backup.keep | quote }}
                {{- range .Values.backup.extraArgs }}
                - {{ quote . }}
                {{- end }}
              env:
                - { name: PIAZZA_CONNECT, value: '{{ include "piazza.host" . }}:6379' }
                - { name: PIAZZA_PASSWORD_FILE, value: /etc/piazza/auth/password }
                {{- if .Values.tls.existingSecret }}
                - { name: PIAZZA_TLS, value: 'true' }
                {{- end }}
                {{- if $hasCa }}
                - { name: PIAZZA_TLS_CA, value: /etc/piazza/tls/ca.crt }
                {{- end }}
              resources:
                requests: { cpu: 100m, memory: 256Mi }
              volumeMounts:
                - { name: backups, mountPath: /data }
                - { name: auth, mountPath: /etc/piazza/auth, readOnly: true }
                {{- if $hasCa }}
                - { name: tls, mountPath: /etc/piazza/tls, readOnly: true }
                {{- end }}
          volumes:
            - name: backups
              persistentVolumeClaim: { claimName: {{ quote $claim }} }
            - name: auth
              secret:
                secretName: {{ include "piazza.secretName" . | quote }}
                defaultMode: 288
                items: [{ key: password, path: password }]
            {{- if $hasCa }}
            - name: tls
              secret:
                secretName: {{ quote .Values.tls.existingSecret }}
                items: [{ key: {{ quote .Values.tls.caKey }}, path: ca.crt }]
            {{- end }}
{{- end }}
