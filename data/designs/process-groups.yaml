apiVersion: apps.foundationdb.org/v1beta2
kind: FoundationDBCluster
metadata:
  name: sample-cluster
  namespace: fdb
spec:
  version: 7.3.69
  processCounts: {storage: 3, log: 4, stateless: -1}
  routing: {useDNSInClusterFile: false}
status:
  configured: true
  runningVersion: 7.3.69
  connectionString: sample_cluster:Xq3Zk9LmT0@10.1.0.11:4501,10.1.0.12:4501,10.1.0.13:4501
  processGroups:
    log-1: {processClass: log, addresses: [10.1.0.11]}
    log-2: {processClass: log, addresses: [10.1.0.12]}
    log-3: {processClass: log, addresses: [10.1.0.13]}
    log-4: {processClass: log, addresses: [10.1.0.14]}
    storage-1: {processClass: storage, addresses: [10.1.0.1]}
    storage-2: {processClass: storage, addresses: [10.1.0.2]}
    storage-3:
      processClass: storage
      addresses: [10.1.0.3, 10.1.0.23]
      removalTimestamp: "2026-12-01T11:00:00Z"
      processGroupConditions:
      - {condition: podFailing, timestamp: "2026-12-01T10:30:00Z"}
