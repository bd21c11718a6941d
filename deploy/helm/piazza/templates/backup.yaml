{{- if .Values.backup.enabled }}
{{- $name := printf "%s-backup" (include "piazza.name" .) }}
{{- $hasCa := and .Values.tls.existingSecret .Values.tls.caKey }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}
  labels: {{- include "piazza.labels" . | nindent 4 }}
  annotations: { helm.sh/resource-policy: keep }
spec: {{- include "piazza.claim" .Values.backup | nindent 2 }}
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
              # A step that fails ends the job, so no backup is removed before the new one is whole.
              command:
                - sh
                - -ec
                - |
                  piazza-client backup new.rdb
                  piazza-client restore --check new.rdb
                  mv new.rdb "`date -u +%Y-%m-%dT%H%M%SZ`.rdb"
                  ls -r 20*.rdb | tail -n +{{ add1 .Values.backup.keep }} | xargs -r rm --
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
              persistentVolumeClaim: { claimName: {{ $name }} }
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
