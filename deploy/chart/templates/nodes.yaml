{{- if and (gt (int .Values.replicas) 1) (not (and .Values.databaseSecret .Values.certificatesSecret .Values.bucket.url)) }}
{{- fail "more than one node needs databaseSecret, certificatesSecret and bucket.url" }}
{{- end }}
{{- $hasBackups := and .Values.backups.enabled (not .Values.databaseSecret) }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "hongyan.selector" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ .Release.Name }}-nodes
  # No node of a new cluster is ready before all of them run.
  podManagementPolicy: Parallel
  minReadySeconds: 5
  selector:
    matchLabels: {{- include "hongyan.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "hongyan.selector" . | nindent 8 }}
    spec:
      # Kubernetes would add variables such as HONGYAN_PORT.
      enableServiceLinks: false
      automountServiceAccountToken: false
      # Longer than the drain and the last writes to the disk.
      terminationGracePeriodSeconds: 90
      imagePullSecrets: {{- toYaml .Values.image.pullSecrets | nindent 8 }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "hongyan.selector" . | nindent 14 }}
      containers:
        - name: hongyan
          image: "{{ required "set image.repository" .Values.image.repository }}:{{ include "hongyan.text" (list "image.tag" (.Values.image.tag | default .Chart.AppVersion)) }}"
          args: [serve]
          env: {{- include "hongyan.environment" . | nindent 12 }}
          ports:
            - { name: http, containerPort: 8080 }
            - { name: admin, containerPort: 9090 }
            - { name: links, containerPort: 7400, protocol: UDP }
          # The first start after an upgrade can convert the data. It may take an hour.
          startupProbe:
            httpGet: { path: /healthz, port: admin }
            periodSeconds: 2
            failureThreshold: 1800
          livenessProbe:
            httpGet: { path: /healthz, port: admin }
            periodSeconds: 10
            timeoutSeconds: 6
            failureThreshold: 6
          # A single node gets users also while it refuses messages. They can still read, and have nowhere else to go.
          readinessProbe:
            httpGet: { path: {{ gt (int .Values.replicas) 1 | ternary "/readyz" "/healthz" }}, port: admin }
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 2
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
            {{- if $hasBackups }}
            - { name: backups, mountPath: /backups }
            {{- end }}
            {{- if .Values.certificatesSecret }}
            - { name: certs, mountPath: /certs, readOnly: true }
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- with .Values.certificatesSecret }}
        - name: certs
          secret:
            secretName: {{ . | quote }}
            # 0440 in octal.
            defaultMode: 288
        {{- end }}
  volumeClaimTemplates:
    {{- include "hongyan.claim" (list "data" .Values.volume) | nindent 4 }}
    {{- if $hasBackups }}
    {{- include "hongyan.claim" (list "backups" .Values.backups) | nindent 4 }}
    {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "hongyan.selector" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "hongyan.selector" . | nindent 6 }}
