kind: List
items:
- kind: Pod
  metadata:
    name: demo-storage-1
    namespace: fdb
    labels:
      foundationdb.org/fdb-cluster-name: demo
      foundationdb.org/fdb-process-class: storage
      foundationdb.org/fdb-process-group-id: storage-1
      foundationdb.org/distribution-key: storage-0
    annotations: {foundationdb.org/image-type: unified}
  spec:
    nodeName: node-1
    containers: [{name: foundationdb}]
  status: {phase: Running, podIP: 10.1.0.1}
- kind: Pod
  metadata:
    name: demo-storage-2
    namespace: fdb
    labels:
      foundationdb.org/fdb-cluster-name: demo
      foundationdb.org/fdb-process-class: storage
      foundationdb.org/fdb-process-group-id: storage-2
      foundationdb.org/distribution-key: storage-1
    annotations: {foundationdb.org/image-type: unified}
  spec:
    nodeName: node-3
    containers: [{name: foundationdb}]
  status: {phase: Running, podIP: 10.1.0.2}
- kind: Pod
  metadata:
    name: demo-storage-3
    namespace: fdb
    labels:
      foundationdb.org/fdb-cluster-name: demo
      foundationdb.org/fdb-process-class: storage
      foundationdb.org/fdb-process-group-id: storage-3
      foundationdb.org/distribution-key: storage-2
    annotations: {foundationdb.org/image-type: unified}
  spec:
    nodeName: node-3
    containers: [{name: foundationdb}]
  status: {phase: Running, podIP: 10.1.0.3}
- kind: Pod
  metadata:
    name: demo-storage-4
    namespace: fdb
    labels:
      foundationdb.org/fdb-cluster-name: demo
      foundationdb.org/fdb-process-class: storage
      foundationdb.org/fdb-process-group-id: storage-4
      foundationdb.org/distribution-key: storage-0
    annotations: {foundationdb.org/image-type: unified}
  spec:
    nodeName: node-2
    containers: [{name: foundationdb}]
  status: {phase: Running, podIP: 10.1.0.4}
- kind: Pod
  metadata:
    name: demo-storage-5
    namespace: fdb
    labels:
      foundationdb.org/fdb-cluster-name: demo
      foundationdb.org/fdb-process-class: storage
      foundationdb.org/fdb-process-group-id: storage-5
      foundationdb.org/distribution-key: storage-1
    annotations: {foundationdb.org/image-type: unified}
  spec:
    nodeName: node-3
    containers: [{name: foundationdb}]
  status: {phase: Running, podIP: 10.1.0.5}
- kind: Pod
  metadata:
    name: demo-storage-6
    namespace: fdb
    labels:
      foundationdb.org/fdb-cluster-name: demo
      foundationdb.org/fdb-process-class: storage
      foundationdb.org/fdb-process-group-id: storage-6
      foundationdb.org/distribution-key: storage-2
    annotations: {foundationdb.org/image-type: unified}
  spec:
    nodeName: node-4
    containers: [{name: foundationdb}]
  status: {phase: Running, podIP: 10.1.0.6}
- kind: Pod
  metadata:
    name: demo-storage-1-copy
    namespace: fdb
    labels:
      foundationdb.org/fdb-cluster-name: demo
      foundationdb.org/fdb-process-class: storage
      foundationdb.org/fdb-process-group-id: storage-1
      foundationdb.org/distribution-key: storage-0
    annotations: {foundationdb.org/image-type: unified}
  spec:
    nodeName: node-1
    containers: [{name: foundationdb}]
  status: {phase: Running, podIP: 10.1.0.1}
