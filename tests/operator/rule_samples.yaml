# The objects that the examples of the rules patch.
apiVersion: apps.foundationdb.org/v1beta2
kind: FoundationDBCluster
metadata: {name: shop, namespace: db}
spec:
  version: 7.3.63
  processes:
    general:
      podTemplate:
        spec:
          containers:
            - {name: foundationdb, resources: {requests: {cpu: 2, memory: 16Gi}, limits: {cpu: 4, memory: 16Gi}}}
---
apiVersion: pingcap.com/v1alpha1
kind: TidbCluster
metadata: {name: shop, namespace: db}
spec:
  version: v8.5.1
  configUpdateStrategy: RollingUpdate
  pd: {replicas: 3, requests: {storage: 10Gi}, config: ""}
  tikv: {replicas: 3, requests: {cpu: 2, memory: 16Gi, storage: 100Gi}, limits: {cpu: 4, memory: 16Gi}, config: ""}
  tidb: {replicas: 2, config: ""}
---
apiVersion: core.pingcap.com/v1alpha1
kind: TiKVGroup
metadata: {name: kv, namespace: db}
spec:
  cluster: {name: shop}
  replicas: 3
  template:
    spec:
      version: v8.5.2
      resources: {cpu: 4, memory: 16Gi}
      volumes: [{name: data, mounts: [{type: data}], storage: 100Gi}]
---
apiVersion: v1
kind: Node
metadata: {name: node-1}
status:
  allocatable: {cpu: 64, memory: 256Gi, pods: 110}
  conditions: [{type: Ready, status: "True"}]
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: standard}
provisioner: csi.example.com
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: fdb-kubernetes-operator-controller-manager, namespace: db}
spec:
  replicas: 1
  template:
    spec:
      containers: [{name: manager, image: "foundationdb/fdb-kubernetes-operator:v2.33.0", env: [{name: WATCH_NAMESPACE, value: db}]}]
