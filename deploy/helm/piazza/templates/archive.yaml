{{- $archive := .Values.archive | default dict }}
{{- if $archive.to }}
{{- if not (hasPrefix "s3://" $archive.to) }}
{{- fail "archive.to must be s3://BUCKET/PREFIX: a directory would be lost with the pod" }}
{{- end }}
{{- $secret := required "set archive.existingSecret: a Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY" $archive.existingSecret }}
{{- $hasCa := and .Values.tls.existingSecret .Values.tls.caKey }}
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
      {{- include "piazza.pod" . | nindent 6 }}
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
            {{- with $archive.endpoint }}
            - {{ print "--endpoint=" . | quote }}
            {{- end }}
            {{- with $archive.region }}
            - {{ print "--region=" . | quote }}
            {{- end }}
            {{- if $archive.keySecret }}
            - --key-file=/etc/piazza/archive/key
            {{- end }}
          envFrom:
            - secretRef: { name: {{ quote $secret }} }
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
            - { name: spool, mountPath: /data }
            - { name: auth, mountPath: /etc/piazza/auth, readOnly: true }
            {{- if $archive.keySecret }}
            - { name: key, mountPath: /etc/piazza/archive, readOnly: true }
            {{- end }}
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
        {{- with $archive.keySecret }}
        - name: key
          secret:
            secretName: {{ quote . }}
            defaultMode: 288
            items: [{ key: key, path: key }]
        {{- end }}
        {{- if $hasCa }}
        - name: tls
          secret:
            secretName: {{ quote .Values.tls.existingSecret }}
            items: [{ key: {{ quote .Values.tls.caKey }}, path: ca.crt }]
        {{- end }}
{{- end }}
