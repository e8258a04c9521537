apiVersion: core.pingcap.com/v1alpha1
kind: Cluster
metadata:
  name: ledger
spec: {}
---
apiVersion: core.pingcap.com/v1alpha1
kind: PDGroup
metadata:
  name: meta
spec:
  cluster: {name: ledger}
  replicas: 3
  template:
    spec:
      version: v8.5.2
      volumes:
      - {name: data, mounts: [{type: data}], storage: 50Gi}
---
apiVersion: core.pingcap.com/v1alpha1
kind: TiKVGroup
metadata:
  name: kv
spec:
  cluster: {name: ledger}
  replicas: 3
  template:
    spec:
      version: v8.5.2
      volumes:
      - {name: data, mounts: [{type: data}], storage: 50Gi}
---
apiVersion: core.pingcap.com/v1alpha1
kind: TiDBGroup
metadata:
  name: sql
spec:
  cluster: {name: ledger}
  replicas: 2
  template:
    spec:
      version: v8.5.2
