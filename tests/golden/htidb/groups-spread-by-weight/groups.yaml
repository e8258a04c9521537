kind: Cluster
metadata: {name: shop, namespace: db}
spec: {}
---
kind: TiKVGroup
metadata: {name: kv}
spec:
  cluster: {name: shop}
  replicas: 5
  schedulePolicies:
  - type: EvenlySpread
    evenlySpread:
      topologies:
      - {topology: {topology.kubernetes.io/zone: az-1}, weight: 3}
      - {topology: {topology.kubernetes.io/zone: az-2}, weight: 2}
  template: {spec: {version: v8.5.1, resources: {cpu: 2, memory: 8Gi}, volumes: [{name: data, mounts: [{type: data}], storage: 100Gi}]}}
