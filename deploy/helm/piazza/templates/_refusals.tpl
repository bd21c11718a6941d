{{/* Values with which the cluster cannot work. */}}
{{- define "piazza.refuseValues" -}}
{{- $machines := int .Values.machines -}}
{{- $options := .Values.options | default dict -}}
{{- if eq $machines 2 -}}
  {{- fail "machines=2 would stop with the loss of either machine: set machines to 1, or to 3 or more" -}}
{{- end -}}
{{- range $name, $_ := $options -}}
  {{- if not (regexMatch "^[a-z][a-z0-9-]*$" $name) -}}
    {{- fail (printf "options.%s cannot be checked: write it in lower case, with hyphens" $name) -}}
  {{- end -}}
  {{- if has $name (list "partitions" "password" "password-file" "requirepass" "secret" "secret-file" "user" "users-file" "aclfile") -}}
    {{- fail (printf "options.%s would contradict the chart: use its values partitions and auth.existingSecret" $name) -}}
  {{- end -}}
{{- end -}}
{{- range list "servers" "advertise" "bind" "port" "http-port" -}}
  {{- if and (hasKey $options .) (not (has (printf "%s=%v" . (get $options .)) (list "bind=0.0.0.0" "bind=::" "port=6379" "http-port=6459"))) -}}
    {{- fail (printf "with options.%s, the pods would not be reached: remove it, and leave ports and addresses to the chart" .) -}}
  {{- end -}}
{{- end -}}
{{- $dir := $options.dir | default "/data" | toString -}}
{{- if not (hasPrefix "/data/" (print (clean (ternary $dir (print "/data/" $dir) (isAbs $dir))) "/")) -}}
  {{- fail "options.dir is outside the volume, so a restart would lose the data: remove it" -}}
{{- end -}}
{{- $byDefault := ternary $machines 3 (or (eq (toString $options.replication) "two-phase") (eq (toString $options.replicas) "all")) -}}
{{- $replicas := min $machines (int $options.replicas | default $byDefault) -}}
{{- range list "min-replicas" "min-copies" "min-replicas-to-write" "min-slaves-to-write" -}}
  {{- if gt (add (get $options . | default 0) (ternary 1 0 (hasSuffix "-to-write" .))) (max 1 (sub $replicas 1)) -}}
    {{- fail (printf "with options.%s, %d replicas would refuse writes whenever a pod stops: lower it first, or raise machines and options.replicas" . $replicas) -}}
  {{- end -}}
{{- end -}}
{{- $isOneEnough := and (ne (toString $options.replication) "raft") (has "1" (list (toString (get $options "min-replicas")) (toString (get $options "min-copies")))) -}}
{{- if and (gt $machines 1) (eq $replicas 2) (not $isOneEnough) -}}
  {{- fail "with options.replicas=2, writes would stop whenever a pod does: raise it to 3 or, without raft, set options.min-replicas=1" -}}
{{- end -}}
{{- if and (gt (max $machines (int $options.replicas)) 1) (lt (int .Values.safeWaitSeconds) 60) -}}
  {{- fail "with safeWaitSeconds below 60, a pod could stop before the last one is in sync again: raise it" -}}
{{- end -}}
{{- $limits := dig "limits" dict (.Values.resources | default dict) | default dict -}}
{{- if and $limits.memory (lt (float64 (include "piazza.amount" $limits.memory)) 500e6) -}}
  {{- fail "with resources.limits.memory below 512Mi, the servers would be killed: give them 1Gi or more" -}}
{{- end -}}
{{- if and $limits.cpu (lt (float64 (include "piazza.amount" $limits.cpu)) 1.0) -}}
  {{- fail "with resources.limits.cpu below 1, a throttled server is declared dead: remove that limit, and keep the request" -}}
{{- end -}}
{{- if and .Values.leaving (eq $machines 1) -}}
  {{- fail (include "piazza.notToOne" .) -}}
{{- end -}}
{{- if and (gt $machines 1) (eq (int $options.replicas) 1) -}}
  {{- fail "with options.replicas=1, a pod that stops has the only replica of its keys: raise that first, and wait for /safez" -}}
{{- end -}}
{{- end -}}

{{/* A quantity of Kubernetes, such as 500m or 1Gi, as a number. */}}
{{- define "piazza.amount" -}}
{{- $unit := regexFind "[a-zA-Z]*$" (toString .) -}}
{{- $factors := dict "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 -}}
{{- mulf (trimSuffix $unit (toString .)) (get $factors $unit | default 1) -}}
{{- end -}}

{{- define "piazza.notToOne" -}}
one machine of several has no quorum, so machines cannot be lowered to 1: keep 3, or restore a backup into a new release
{{- end -}}

{{/*
Changes that the running cluster would not survive. `lookup` finds nothing under `helm template`, and a rollback renders nothing.
Then only the hook before a stop protects the cluster, for safeWaitSeconds.
*/}}
{{- define "piazza.refuseChange" -}}
{{- $root := .root -}}
{{- $name := include "piazza.name" $root -}}
{{- $live := lookup "apps/v1" "StatefulSet" $root.Release.Namespace $name -}}
{{- $count := int (include "piazza.podCount" $root) -}}
{{- if $live -}}
  {{- $pods := list -}}
  {{- range until (int $live.spec.replicas) -}}
    {{- $pods = append $pods (lookup "v1" "Pod" $root.Release.Namespace (printf "%s-%d" $name .)) -}}
  {{- end -}}
  {{- $change := dict "root" $root "name" $name "live" $live "pods" $pods "count" $count -}}
  {{- $_ := set $change "args" (first $live.spec.template.spec.containers).args -}}
  {{- $_ = set $change "isNewPod" (ne .checksum (dig "metadata" "annotations" "checksum/pod" "" $live)) -}}
  {{- include "piazza.refuseProtocol" $change -}}
  {{- include "piazza.refuseFixed" $change -}}
  {{- include "piazza.refuseMore" $change -}}
  {{- include "piazza.refuseFewer" $change -}}
  {{- include "piazza.refuseWhileDown" $change -}}
{{- else if lookup "v1" "PersistentVolumeClaim" $root.Release.Namespace (printf "data-%s-%d" $name $count) -}}
  {{- fail (printf "the claim data-%s-%d is left of a cluster with more than %d machines: install as many as that had. If the machine had left it, delete the claim" $name $count $count) -}}
{{- end -}}
{{- end -}}

{{/* A pod of another protocol cannot join the others. The charts of 0.5 and earlier name no protocol. */}}
{{- define "piazza.refuseProtocol" -}}
{{- if ne (dig "metadata" "annotations" "piazza/protocol" "" .live) .root.Chart.Annotations.protocol -}}
  {{- $release := printf "%s --namespace %s" .root.Release.Name .root.Release.Namespace -}}
  {{- fail (join "\n    " (list
    (printf "Piazza %s has another protocol than the pods that run, so all must stop together. Nothing was changed. Make a backup, and then run these commands, with this chart and its image's tag. They keep the volumes and the Secret:" .root.Chart.AppVersion)
    (printf "helm get values %s --output yaml > values.yaml" $release)
    (printf "helm uninstall %s" $release)
    (printf "kubectl wait --for=delete pod --namespace %s --selector app.kubernetes.io/instance=%s --timeout 1h" .root.Release.Namespace .root.Release.Name)
    (printf "helm install %s CHART --values values.yaml --set image.tag=NEW" $release))) -}}
{{- end -}}
{{- end -}}

{{/* What is fixed when a cluster is created. A pod that has never been ready may have a value that the server does not take. */}}
{{- define "piazza.refuseFixed" -}}
{{- $was := dict "replication" "" "dir" "/data" -}}
{{- range .args -}}
  {{- $parts := splitn "=" 2 (trimPrefix "--" .) -}}
  {{- $_ := set $was $parts._0 $parts._1 -}}
{{- end -}}
{{- $now := merge (dict) (.root.Values.options | default dict) (dict "partitions" (int .root.Values.partitions) "replication" "" "dir" "/data") -}}
{{- $status := .live.status -}}
{{- if and $status.readyReplicas (eq (toString $status.currentRevision) (toString $status.updateRevision)) -}}
  {{- range list "partitions" "replication" "dir" -}}
    {{- if ne (get $was .) (include "piazza.optionValue" (get $now .)) -}}
      {{- fail (printf "%s cannot change once the cluster has data: leave it %s, or restore a backup into a new release" . (get $was . | default "unset")) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- end -}}

{{/* The cluster keeps the number of replicas that the first pod gave it: a new pod takes the lead when that one restarts. */}}
{{- define "piazza.refuseMore" -}}
{{- if and (eq (len .pods) 1) (gt .count 1) -}}
  {{- $args := (first (dig "spec" "containers" (list dict) (first .pods))).args | default list -}}
  {{- if not (regexMatch "--replicas=([2-9]|1[0-9])" (join " " $args)) -}}
    {{- fail "the first pod would stop with the only replica of each key: first upgrade with machines=1,options.replicas=3, and raise machines when the pod has restarted" -}}
  {{- end -}}
{{- end -}}
{{- end -}}

{{/* A pod may go if no other lists it, and if no other stops meanwhile. */}}
{{- define "piazza.refuseFewer" -}}
{{- $machines := int .root.Values.machines -}}
{{- $pods := int .live.spec.replicas -}}
{{- $status := .live.status -}}
{{- if and (lt .count $pods) (not (include "piazza.isSurplusPending" .)) -}}
  {{- if eq $machines 1 -}}
    {{- fail (include "piazza.notToOne" .) -}}
  {{- end -}}
  {{- if or .isNewPod (lt .count (sub $pods 1)) -}}
    {{- fail (printf "going from %d pods to %d would stop several at once. To lower machines, upgrade with machines=%d,leaving=%d. Then lower leaving by one at a time, change nothing else, and wait for /safez in between" $pods .count $machines (sub $pods $machines)) -}}
  {{- end -}}
  {{- $isRolledOut := and (eq (int $status.observedGeneration) (int .live.metadata.generation)) (eq (int $status.replicas) $pods) (eq (int $status.updatedReplicas) $pods) -}}
  {{- if not $isRolledOut -}}
    {{- fail (printf "the last change is still under way, and two pods could stop at once: wait until all %d pods are updated, no other is left, and /safez answers ok" $pods) -}}
  {{- end -}}
{{- end -}}
{{- end -}}

{{/* As after a raise for which there were no nodes. The first pod is updated last, so it still has the short list. */}}
{{- define "piazza.isSurplusPending" -}}
{{- $isPending := false -}}
{{- with (first .pods).spec -}}
  {{- $isPending = le (len (splitList "," (first (first .containers).args))) $.count -}}
{{- end -}}
{{- range slice .pods .count -}}
  {{- $isPending = and $isPending (eq (dig "status" "phase" "Pending" .) "Pending") -}}
{{- end -}}
{{- ternary "yes" "" $isPending -}}
{{- end -}}

{{/* The controller stops pods from the highest ordinal down, whatever the state of the lower ones. */}}
{{- define "piazza.refuseWhileDown" -}}
{{- $isRolling := ne (toString .root.Values.updateStrategy) "OnDelete" -}}
{{- $isUpdate := and $isRolling (or .isNewPod (eq .live.spec.updateStrategy.type "OnDelete")) -}}
{{- if or $isUpdate (lt .count (len .pods)) -}}
  {{- $down := "" -}}
  {{- range $ordinal, $pod := .pods -}}
    {{- $isReady := false -}}
    {{- range dig "status" "conditions" list $pod -}}
      {{- $isReady = or $isReady (and (eq .type "Ready") (eq .status "True") (not $pod.metadata.deletionTimestamp)) -}}
    {{- end -}}
    {{- if not $isReady -}}
      {{- $down = printf "%s-%d" $.name $ordinal -}}
    {{- else if $down -}}
      {{- fail (printf "%s is not ready, and this upgrade would stop another pod: wait until all are ready. If it takes new values to mend it, upgrade with updateStrategy=OnDelete, delete that pod, and return to RollingUpdate when it is ready" $down) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- end -}}
