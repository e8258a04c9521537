apiVersion: pingcap.com/v1alpha1
kind: TidbCluster
metadata:
  name: shop
  namespace: db
spec:
  version: v8.5.2
  configUpdateStrategy: RollingUpdate
  pd:
    baseImage: pingcap/pd
    replicas: 3
    requests: {cpu: 500m, storage: 10Gi}
    config: {}
  tikv:
    baseImage: pingcap/tikv
    replicas: 5
    requests: {cpu: "2", storage: 100Gi}
    config:
      storage: {reserve-space: 1GB}
  tidb:
    baseImage: pingcap/tidb
    replicas: 2
    requests: {cpu: "1"}
    config: {}
