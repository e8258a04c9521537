# Checks all TiDB and FoundationDB clusters every 5 minutes, and pushes the metrics to a Prometheus Pushgateway.
# It uses the account from "Set up a read-only account" in docs/kubernetes.md. Set the image and PUSHGATEWAY before you apply it.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: ballast-status
  namespace: ballast
spec:
  schedule: "*/5 * * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 0
      activeDeadlineSeconds: 280
      template:
        spec:
          serviceAccountName: ci
          restartPolicy: Never
          securityContext:
            runAsNonRoot: true
            runAsUser: 65534
            seccompProfile: {type: RuntimeDefault}
          containers:
          - name: status
            image: REGISTRY/ballast:VERSION
            command:
            - sh
            - -c
            - |
              # The alerts report an unhealthy database, so the job fails only if the check does.
              kubectl ballast status -A --fail-on never --metrics "$HOME/databases.prom"
              status=$?
              # A failed check writes metrics too, which must replace the earlier ones.
              curl --fail --silent --show-error -X PUT --data-binary "@$HOME/databases.prom" "$PUSHGATEWAY/metrics/job/ballast" || exit
              exit "$status"
            env:
            - {name: PUSHGATEWAY, value: "http://pushgateway.monitoring:9091"}
            - {name: HOME, value: /tmp}
            resources:
              requests: {cpu: 100m, memory: 256Mi}
            securityContext:
              allowPrivilegeEscalation: false
              readOnlyRootFilesystem: true
              capabilities: {drop: [ALL]}
            volumeMounts:
            - {name: tmp, mountPath: /tmp}
          volumes:
          - {name: tmp, emptyDir: {}}
