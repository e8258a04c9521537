kind: Cluster
metadata: {name: demo, namespace: db}
spec: {}
---
kind: PDGroup
metadata: {name: pd}
spec: {cluster: {name: demo}, replicas: 3, template: {spec: {version: v8.5.1, volumes: [{name: data, storage: 10Gi}]}}}
---
kind: TiKVGroup
metadata: {name: kv}
spec: {cluster: {name: demo}, replicas: 4, template: {spec: {version: v8.5.1, volumes: [{name: data, storage: 100Gi}]}}}
---
kind: TiDBGroup
metadata: {name: db}
spec: {cluster: {name: demo}, replicas: 2, template: {spec: {version: v8.5.1}}}
