apiVersion: pingcap.com/v1alpha1
kind: TidbCluster
metadata: {name: one, namespace: db}
spec:
  pd: {replicas: 1, image: "pd:v8.5.2", requests: {storage: 10Gi}}
  tidb: {replicas: 1, image: "tidb:v8.5.2"}
status:
  pd:
    phase: Upgrade
    synced: false
    members: {one-pd-0: {name: one-pd-0, id: "1", health: true}}
