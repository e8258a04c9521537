# Prometheus alerts on the metrics of `kubectl ballast status --metrics`. Test them with: promtool test rules alerts-test.yaml
# They work with the read-only account of cronjob.yaml.
groups:
- name: ballast
  rules:
  - alert: DatabaseUnhealthy
    expr: ballast_health{verdict=~"unhealthy|error"} == 1
    for: 10m
    labels: {severity: critical}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.cluster }} is unhealthy, or cannot be read. Run kubectl ballast status."

  # This covers the verdict `caution` and failed queries. It keeps counting while the verdict changes.
  - alert: DatabaseNeedsAttention
    expr: ballast_cluster_needs_attention == 1
    for: 1h
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.namespace }}/{{ $labels.cluster }} has had a problem or an unfinished change for an hour. Run kubectl ballast status."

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
