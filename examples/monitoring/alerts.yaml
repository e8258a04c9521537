# Prometheus alerts on the metrics of `kubectl ballast status --metrics`. Test them with: promtool test rules alerts-test.yaml
groups:
- name: ballast
  rules:
  - alert: DatabaseUnhealthy
    expr: ballast_health{verdict=~"unhealthy|error"} == 1
    for: 10m
    labels: {severity: critical}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.cluster }} is unhealthy, or cannot be read. Run kubectl ballast status."

  - alert: DatabaseCannotLoseHost
    expr: ballast_cluster_host_failures < 1
    for: 30m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.cluster }} would not survive the loss of a host."

  # A missing value must not pass for a good one.
  - alert: DatabaseToleranceUnknown
    expr: max by (namespace, cluster, kind) (ballast_health{verdict!="error"}) unless on (namespace, cluster, kind) ballast_cluster_host_failures
    for: 1h
    labels: {severity: info}
    annotations:
      summary: "The fault tolerance of {{ $labels.namespace }}/{{ $labels.cluster }} is not known. The check must be allowed to run fdbcli or pd-ctl."

  - alert: DatabaseLostZoneProtection
    expr: ballast_cluster_survives_zone_loss == 0 and max_over_time(ballast_cluster_survives_zone_loss[7d]) == 1
    for: 1h
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.cluster }} no longer survives the loss of an availability zone."

  - alert: DatabaseLowOnSpace
    expr: ballast_cluster_growth_factor < 1.1
    for: 1h
    labels: {severity: warning}
    annotations:
      summary: "With 10 % more data, {{ $labels.namespace }}/{{ $labels.cluster }} could not restore the replicas of a failed host."

  - alert: DatabaseChangeStalled
    expr: ballast_cluster_pods_left > 0 and changes(ballast_cluster_pods_left[1h]) == 0
    for: 11h
    labels: {severity: warning}
    annotations:
      summary: "No pod of {{ $labels.namespace }}/{{ $labels.cluster }} has finished its change for 12 hours."

  # The Pushgateway and the textfile collector keep serving the last values of a job that has stopped.
  - alert: DatabaseCheckStopped
    expr: >-
      time() - max(push_time_seconds{job="ballast"} or node_textfile_mtime_seconds{file=~".*databases.prom"}) > 3600
      or absent(ballast_health)
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: The databases have not been checked for an hour, or the check has reported none.
