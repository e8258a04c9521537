apiVersion: apps.foundationdb.org/v1beta1
kind: FoundationDBCluster
metadata:
  name: sample-cluster
  namespace: fdb
  generation: 9
spec:
  version: 6.2.20
  instanceIDPrefix: ''
  processCounts:
    storage: 1
    log: -1
    stateless: -1
  instancesToRemove:
  - storage-2
  updatePodsByReplacement: false
  databaseConfiguration:
    redundancy_mode: double
    storage_engine: ssd
  automationOptions:
    replacements:
      enabled: false
  processes:
    general:
      volumeClaim:
        spec:
          resources:
            requests:
              storage: 128G
status:
  storageServersPerDisk:
  - 1
  requiredAddresses:
    nonTLS: true
  configured: true
  runningVersion: 6.2.20
  connectionString: sample_cluster:Ab12Cd34@10.1.3.6:4501,10.1.3.8:4501,10.1.4.1:4501
  health:
    available: true
    healthy: false
    fullReplication: false
    dataMovementPriority: 140
  generations:
    reconciled: 8
  processGroups:
    storage-1:
      processClass: storage
      addresses:
      - 10.1.3.6
    storage-3:
      processClass: storage
      addresses:
      - 10.1.3.8
    storage-2:
      processClass: storage
      addresses:
      - 10.1.3.7
      removalTimestamp: '2026-03-01T11:00:00Z'
    log-1:
      processClass: log
      addresses:
      - 10.1.4.1
    log-2:
      processClass: log
      addresses:
      - 10.1.4.2
    log-4:
      processClass: log
      addresses:
      - 10.1.4.4
    log-3:
      processClass: log
      addresses:
      - 10.1.4.3
