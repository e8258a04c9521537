# Further alerts. Load them only if the check may run fdbcli and pd-ctl in the pods, which the account of cronjob.yaml may not.
groups:
- name: ballast-exec
  rules:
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
