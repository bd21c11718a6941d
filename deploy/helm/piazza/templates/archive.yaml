{{- $archive := .Values.archive | default dict }}
{{- if $archive.to }}
{{- if not (hasPrefix "s3://" $archive.to) }}
{{- fail "archive.to must be s3://BUCKET/PREFIX: a directory would be lost with the pod" }}
{{- end }}
{{- $account := $archive.serviceAccount | default dict }}
{{- if not (or $archive.existingSecret $account.name $account.annotations $archive.useNodeRole) }}
{{- fail "set archive.existingSecret: a Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY; or archive.serviceAccount, or archive.useNodeRole" }}
{{- end }}
{{- $hasCa := and .Values.tls.existingSecret .Values.tls.caKey }}
{{- if and $account.annotations (not $account.name) }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "piazza.name" . }}-archive
  labels: {{- include "piazza.labels" . | nindent 4 }}
  annotations: {{ toJson $account.annotations }}
---
{{- end }}
# While the bucket is away, the spool has the only copy of the log. So it outlasts a pod.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ include "piazza.name" . }}-archive
  labels: {{- include "piazza.labels" . | nindent 4 }}
  annotations: { helm.sh/resource-policy: keep }
spec: {{- include "piazza.claim" (merge (dict) $archive (dict "size" "2Gi")) | nindent 2 }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "piazza.name" . }}-archive
  labels: {{- include "piazza.labels" . | nindent 4 }}
spec:
  replicas: 1
  strategy: { type: Recreate }
  selector:
    matchLabels:
      {{- include "piazza.instance" . | nindent 6 }}
      app.kubernetes.io/component: archive
  template:
    metadata:
      labels:
        {{- include "piazza.instance" . | nindent 8 }}
        app.kubernetes.io/component: archive
    spec:
      {{- include "piazza.archivePod" . | nindent 6 }}
      containers:
        - name: archive
          {{- include "piazza.container" . | nindent 10 }}
          command:
            - piazza-archive
            - run
            - {{ print "--to=" $archive.to | quote }}
            # Another archive needs another spool.
            - --dir=/data/spool-{{ list (trimSuffix "/" $archive.to) (empty $archive.keySecret) | toJson | sha256sum | trunc 8 }}
            - {{ print "--keep=" ($archive.keep | default "7d") | quote }}
            {{- include "piazza.bucketOptions" . | nindent 12 }}
          {{- include "piazza.bucketSecret" . | nindent 10 }}
          env:
            - { name: PIAZZA_CONNECT, value: '{{ include "piazza.host" . }}:6379' }
            - { name: PIAZZA_PASSWORD_FILE, value: /etc/piazza/auth/password }
            {{- if .Values.tls.existingSecret }}
            - { name: PIAZZA_TLS, value: 'true' }
            {{- end }}
            {{- if $hasCa }}
            - { name: PIAZZA_TLS_CA, value: /etc/piazza/tls/ca.crt }
            {{- end }}
            {{- include "piazza.bucketEnv" . | nindent 12 }}
          resources:
            requests: { cpu: 100m, memory: 256Mi }
          volumeMounts:
            - { name: spool, mountPath: /data }
            - { name: auth, mountPath: /etc/piazza/auth, readOnly: true }
            {{- include "piazza.bucketMounts" . | nindent 12 }}
            {{- if $hasCa }}
            - { name: tls, mountPath: /etc/piazza/tls, readOnly: true }
            {{- end }}
      volumes:
        - name: spool
          persistentVolumeClaim: { claimName: {{ include "piazza.name" . }}-archive }
        - name: auth
          secret:
            secretName: {{ include "piazza.secretName" . | quote }}
            defaultMode: 288
            items: [{ key: password, path: password }]
        - { name: scratch, emptyDir: {} }
        {{- include "piazza.bucketVolumes" . | nindent 8 }}
        {{- if $hasCa }}
        - name: tls
          secret:
            secretName: {{ quote .Values.tls.existingSecret }}
            items: [{ key: {{ quote .Values.tls.caKey }}, path: ca.crt }]
        {{- end }}
{{- $verify := $archive.verify | default dict }}
{{- if $verify.schedule }}
---
# Only a replay finds an object that was altered.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "piazza.name" . }}-verify
  labels: {{- include "piazza.labels" . | nindent 4 }}
spec:
  schedule: {{ quote $verify.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 1
      activeDeadlineSeconds: 86400
      # The scratch volume goes with the pod.
      ttlSecondsAfterFinished: 86400
      template:
        metadata:
          labels:
            {{- include "piazza.instance" . | nindent 12 }}
            app.kubernetes.io/component: verify
        spec:
          {{- include "piazza.archivePod" . | nindent 10 }}
          restartPolicy: Never
          containers:
            - name: verify
              {{- include "piazza.container" . | nindent 14 }}
              command:
                - piazza-archive
                - verify
                - {{ print "--from=" $archive.to | quote }}
                {{- include "piazza.bucketOptions" . | nindent 16 }}
              {{- include "piazza.bucketSecret" . | nindent 14 }}
              env: {{- include "piazza.bucketEnv" . | nindent 16 }}
              resources:
                requests: { cpu: 100m, memory: 512Mi }
              volumeMounts: {{- include "piazza.bucketMounts" . | nindent 16 }}
          volumes:
            - name: scratch
              ephemeral:
                volumeClaimTemplate:
                  spec: {{- include "piazza.claim" (dict "size" ($verify.size | default "20Gi") "storageClass" $archive.storageClass) | nindent 20 }}
            {{- include "piazza.bucketVolumes" . | nindent 12 }}
{{- end }}
{{- end }}
