{{/* The template of the servers' pods. It must not depend on `leaving`: a change of it restarts a pod. */}}
{{- define "piazza.serverPod" -}}
{{- $name := include "piazza.name" . }}
{{- $pods := printf "%s-pods.%s" $name (include "piazza.domain" .) }}
{{- $servers := list }}
{{- range until (int .Values.machines) }}
{{- $servers = append $servers (printf "%s-%d.%s" $name . $pods) }}
{{- end }}
{{- $scheme := ternary "HTTP" "HTTPS" (empty .Values.tls.existingSecret) }}
{{- /* A single pod with more replicas is about to be joined, and must then wait for the copies. */}}
{{- $options := .Values.options | default dict }}
{{- $isJoined := gt (int $options.replicas) 1 }}
{{- $safeWait := ternary (int .Values.safeWaitSeconds) 0 (or $isJoined (gt (len $servers) 1)) }}
metadata:
  labels: {{- include "piazza.servers" . | nindent 4 }}
  annotations: {{ toJson .Values.podAnnotations }}
spec:
  {{- include "piazza.pod" . | nindent 2 }}
  {{- with .Values.priorityClassName }}
  priorityClassName: {{ quote . }}
  {{- end }}
  {{- /* A stop takes as long as its last dump, and the server limits the rest. Karpenter deletes a pod with a long period unasked. */}}
  {{- $hasLastDump := or $options.save (has (lower (toString $options.appendonly)) (list "yes" "true")) (has "save" (splitList " " (lower (toString (get $options "shutdown-on-sigterm"))))) }}
  terminationGracePeriodSeconds: {{ add $safeWait (.Values.stopSeconds | default (ternary 3600 30 (not (empty $hasLastDump)))) }}
  affinity:
    podAntiAffinity:
      {{- $term := dict "topologyKey" .Values.topologyKey "labelSelector" (dict "matchLabels" (include "piazza.servers" . | fromYaml)) }}
      {{- if eq .Values.antiAffinity "required" }}
      requiredDuringSchedulingIgnoredDuringExecution: [{{ toJson $term }}]
      {{- else }}
      preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm: {{ toJson $term }} }]
      {{- end }}
  {{- $spread := (.Values.zones).spread | default "preferred" }}
  {{- if ne $spread "none" }}
  topologySpreadConstraints:
    - topologyKey: topology.kubernetes.io/zone
      maxSkew: 1
      whenUnsatisfiable: {{ ternary "DoNotSchedule" "ScheduleAnyway" (eq $spread "required") }}
      labelSelector:
        matchLabels: {{- include "piazza.servers" . | nindent 10 }}
  {{- end }}
  containers:
    - name: piazza
      {{- include "piazza.container" . | nindent 6 }}
      # A pod that is leaving is in no list but its own. HTTP and the ports between servers are only at the first address of `bind`.
      command:
        - sh
        - -ec
        - |
          servers=$1 own=${2#*=}
          shift
          case $servers, in *[=,]"$own",*) ;; *) servers=$servers,$own ;; esac
          case $POD_IP in *:*) export PIAZZA_BIND='::* -*' ;; esac
          exec docker-entrypoint.sh "$servers" "$@"
        - sh
      args:
        - --servers={{ join "," $servers }}
        - --advertise=$(POD_NAME).{{ $pods }}
        - --partitions={{ int .Values.partitions }}
        - --http-name={{ $name }}.{{ .Release.Namespace }}
        - --http-name={{ $name }}.{{ .Release.Namespace }}.svc
        - --http-name={{ include "piazza.host" . }}
        {{- range $option, $value := .Values.options }}
        - {{ printf "--%s=%s" $option (include "piazza.optionValue" $value) | quote }}
        {{- end }}
      env:
        - name: POD_NAME
          valueFrom:
            fieldRef: { fieldPath: metadata.name }
        - name: POD_IP
          valueFrom:
            fieldRef: { fieldPath: status.podIP }
        {{- if (.Values.zones).fromNode }}
        - name: PIAZZA_ZONE
          valueFrom:
            fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" }
        {{- end }}
        - { name: PIAZZA_SECRET_FILE, value: /etc/piazza/auth/secret }
        - { name: PIAZZA_PASSWORD_FILE, value: /etc/piazza/auth/password }
        {{- if .Values.tls.existingSecret }}
        - { name: PIAZZA_TLS_CERT, value: /etc/piazza/tls/tls.crt }
        - { name: PIAZZA_TLS_KEY, value: /etc/piazza/tls/tls.key }
        {{- end }}
      ports:
        - { name: redis, containerPort: 6379 }
        - { name: http, containerPort: 6459 }
        - { name: sentinel, containerPort: 26379 }
        - { name: reads, containerPort: 16381 }
        - { name: node, containerPort: 16879 }
        - { name: coordination, containerPort: 16379 }
        - { name: heartbeats, containerPort: 16379, protocol: UDP }
        - { name: replication, containerPort: 16380 }
      # The hook before a stop also runs when one of these two has failed, so they cut it short.
      startupProbe:
        httpGet: { path: /healthz, port: http, scheme: {{ $scheme }} }
        periodSeconds: 2
        timeoutSeconds: 2
        failureThreshold: 150
        terminationGracePeriodSeconds: 10
      livenessProbe:
        httpGet: { path: /healthz, port: http, scheme: {{ $scheme }} }
        periodSeconds: 10
        timeoutSeconds: 5
        failureThreshold: 6
        terminationGracePeriodSeconds: 10
      # Not /safez: that fails at every pod while one is down, and would empty the Service.
      readinessProbe:
        httpGet: { path: /readyz, port: http, scheme: {{ $scheme }} }
        periodSeconds: 2
        timeoutSeconds: 2
        failureThreshold: 3
      # A pod stops when the Service sends it no new clients, and the others can do without it.
      lifecycle:
        preStop:
          exec:
            command: [sh, -c, 'sleep 5; piazza-probe /safez {{ $safeWait }} --before-stop {{ include "piazza.host" . }} || true']
      resources: {{ toJson .Values.resources }}
      volumeMounts:
        - { name: data, mountPath: /data }
        - { name: auth, mountPath: /etc/piazza/auth, readOnly: true }
        {{- if .Values.tls.existingSecret }}
        - { name: tls, mountPath: /etc/piazza/tls, readOnly: true }
        {{- end }}
  # Mode 0440: a server refuses a secret that everybody can read.
  volumes:
    - name: auth
      secret: { secretName: {{ include "piazza.secretName" . | quote }}, defaultMode: 288 }
    {{- with .Values.tls.existingSecret }}
    - name: tls
      secret: { secretName: {{ quote . }}, defaultMode: 288 }
    {{- end }}
{{- end -}}
