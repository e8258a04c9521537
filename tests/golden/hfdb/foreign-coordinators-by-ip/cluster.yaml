apiVersion: apps.foundationdb.org/v1beta2
kind: FoundationDBCluster
metadata: {name: orders-kc2, namespace: db}
spec:
  version: 7.3.69
  processGroupIDPrefix: kc2
  faultDomain: {key: foundationdb.org/kubernetes-cluster, value: kc2, zoneIndex: 2, zoneCount: 3}
  processCounts: {stateless: -1}
  seedConnectionString: "orders:c0ffee11@10.2.0.4:4501,10.3.0.5:4501,10.4.0.6:4501"
