# Each alert must fire for the cluster "shop", but not too early, and never for "other".
rule_files: [alerts.yaml, alerts-exec.yaml]
evaluation_interval: 5m
tests:
- interval: 5m
  input_series:
  - {series: 'ballast_health{namespace="db", cluster="shop", kind="tc", verdict="unhealthy"}', values: 1+0x6}
  - {series: 'ballast_health{namespace="db", cluster="other", kind="tc", verdict="healthy"}', values: 1+0x6}
  alert_rule_test:
  - {alertname: DatabaseUnhealthy, eval_time: 5m, exp_alerts: []}
  - alertname: DatabaseUnhealthy
    eval_time: 15m
    exp_alerts:
    - exp_labels: {namespace: db, cluster: shop, kind: tc, verdict: unhealthy, severity: critical}
      exp_annotations: {summary: "db/shop is unhealthy, or cannot be read. Run kubectl ballast status."}

- interval: 5m
  input_series:
  - {series: 'ballast_cluster_needs_attention{namespace="db", cluster="shop", kind="tc"}', values: 1+0x18}
  - {series: 'ballast_cluster_needs_attention{namespace="db", cluster="other", kind="tc"}', values: 1+0x6 0 1+0x10}
  alert_rule_test:
  - {alertname: DatabaseNeedsAttention, eval_time: 55m, exp_alerts: []}
  - alertname: DatabaseNeedsAttention
    eval_time: 70m
    exp_alerts:
    - exp_labels: {namespace: db, cluster: shop, kind: tc, severity: warning}
      exp_annotations: {summary: "db/shop has had a problem or an unfinished change for an hour. Run kubectl ballast status."}

- interval: 5m
  input_series:
  - {series: 'ballast_cluster_host_failures{namespace="db", cluster="shop", kind="tc"}', values: 1 0+0x12}
  - {series: 'ballast_cluster_host_failures{namespace="db", cluster="other", kind="tc"}', values: 1 0 0 1+0x12}
  alert_rule_test:
  - {alertname: DatabaseCannotLoseHost, eval_time: 20m, exp_alerts: []}
  - alertname: DatabaseCannotLoseHost
    eval_time: 40m
    exp_alerts:
    - exp_labels: {namespace: db, cluster: shop, kind: tc, severity: warning}
      exp_annotations: {summary: "db/shop would not survive the loss of a host."}

- interval: 5m
  input_series:
  - {series: 'ballast_health{namespace="db", cluster="shop", kind="tc", verdict="unchecked"}', values: 1+0x18}
  - {series: 'ballast_health{namespace="db", cluster="other", kind="tc", verdict="healthy"}', values: 1+0x18}
  - {series: 'ballast_cluster_host_failures{namespace="db", cluster="other", kind="tc"}', values: 1+0x18}
  alert_rule_test:
  - {alertname: DatabaseToleranceUnknown, eval_time: 30m, exp_alerts: []}
  - alertname: DatabaseToleranceUnknown
    eval_time: 70m
    exp_alerts:
    - exp_labels: {namespace: db, cluster: shop, kind: tc, severity: info}
      exp_annotations: {summary: "The fault tolerance of db/shop is not known. The check must be allowed to run fdbcli or pd-ctl."}

- interval: 5m
  input_series:
  - {series: 'ballast_cluster_survives_zone_loss{namespace="db", cluster="shop", kind="tc"}', values: 1 0+0x18}
  - {series: 'ballast_cluster_survives_zone_loss{namespace="db", cluster="other", kind="tc"}', values: 0+0x19}
  alert_rule_test:
  - {alertname: DatabaseLostZoneProtection, eval_time: 30m, exp_alerts: []}
  - alertname: DatabaseLostZoneProtection
    eval_time: 80m
    exp_alerts:
    - exp_labels: {namespace: db, cluster: shop, kind: tc, severity: warning}
      exp_annotations: {summary: "db/shop no longer survives the loss of an availability zone."}

- interval: 5m
  input_series:
  - {series: 'ballast_cluster_growth_factor{namespace="db", cluster="shop", kind="tc"}', values: 1.2 1.05+0x18}
  - {series: 'ballast_cluster_growth_factor{namespace="db", cluster="other", kind="tc"}', values: 1.5+0x19}
  alert_rule_test:
  - {alertname: DatabaseLowOnSpace, eval_time: 30m, exp_alerts: []}
  - alertname: DatabaseLowOnSpace
    eval_time: 80m
    exp_alerts:
    - exp_labels: {namespace: db, cluster: shop, kind: tc, severity: warning}
      exp_annotations: {summary: "With 10 % more data, db/shop could not restore the replicas of a failed host."}

- interval: 5m
  input_series:
  - {series: 'ballast_cluster_pods_left{namespace="db", cluster="shop", kind="tc"}', values: 6 5+0x160}
  - {series: 'ballast_cluster_pods_left{namespace="db", cluster="other", kind="tc"}', values: 200-1x161}
  alert_rule_test:
  - {alertname: DatabaseChangeStalled, eval_time: 11h, exp_alerts: []}
  - alertname: DatabaseChangeStalled
    eval_time: 13h
    exp_alerts:
    - exp_labels: {namespace: db, cluster: shop, kind: tc, severity: warning}
      exp_annotations: {summary: "No pod of db/shop has finished its change for 12 hours."}

- interval: 5m
  input_series:
  - {series: 'ballast_health{namespace="db", cluster="shop", kind="tc", verdict="healthy"}', values: 1+0x24}
  - {series: 'push_time_seconds{job="ballast"}', values: 0 300 600+0x22}
  alert_rule_test:
  - {alertname: DatabaseCheckStopped, eval_time: 1h, exp_alerts: []}
  - alertname: DatabaseCheckStopped
    eval_time: 90m
    exp_alerts:
    - exp_labels: {severity: warning}
      exp_annotations: {summary: "The databases have not been checked for an hour, or the check has reported none."}
