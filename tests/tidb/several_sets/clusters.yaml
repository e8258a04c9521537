apiVersion: pingcap.com/v1alpha1
kind: TidbCluster
metadata: {name: shop, namespace: db}
spec:
  version: v8.5.1
  configUpdateStrategy: RollingUpdate
  pd:
    replicas: 3
    requests: {storage: 10Gi}
    config: {}
  tikv:
    replicas: 3
    storageClassName: local
    requests: {cpu: "4", storage: 100Gi}
    nodeSelector: {pool: old}
    config: {}
  tidb:
    replicas: 2
    service: {type: NodePort, mysqlNodePort: 30400}
    config: {}
