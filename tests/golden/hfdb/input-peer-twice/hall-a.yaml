apiVersion: apps.foundationdb.org/v1beta2
kind: FoundationDBCluster
metadata:
  name: sample-a
  namespace: fdb
  generation: 4
spec:
  version: 7.3.69
  dataHall: az1
  processGroupIDPrefix: az1
  processCounts:
    storage: 3
    log: 3
    stateless: 2
  databaseConfiguration:
    redundancy_mode: three_data_hall
    logs: 4
  automationOptions:
    replacements:
      enabled: true
  routing:
    useDNSInClusterFile: false
status:
  configured: true
  runningVersion: 7.3.69
  connectionString: sample:Xq3Zk9LmT0@10.1.0.1:4501,10.1.0.2:4501,10.1.0.3:4501,10.2.0.9:4501,10.2.0.10:4501,10.2.0.11:4501,10.3.0.17:4501,10.3.0.18:4501,10.3.0.19:4501
  requiredAddresses:
    nonTLS: true
  storageServersPerDisk: [1]
  logServersPerDisk: [1]
  imageTypes: [unified]
  processGroups:
  - processGroupID: az1-log-1
    processClass: log
    addresses: [10.1.0.1]
    faultDomain: az1-node-1
  - processGroupID: az1-log-2
    processClass: log
    addresses: [10.1.0.2]
    faultDomain: az1-node-2
  - processGroupID: az1-log-3
    processClass: log
    addresses: [10.1.0.3]
    faultDomain: az1-node-3
  - processGroupID: az1-storage-1
    processClass: storage
    addresses: [10.1.0.4]
    faultDomain: az1-node-4
  - processGroupID: az1-storage-2
    processClass: storage
    addresses: [10.1.0.5]
    faultDomain: az1-node-5
  - processGroupID: az1-storage-3
    processClass: storage
    addresses: [10.1.0.6]
    faultDomain: az1-node-6
  - processGroupID: az1-stateless-1
    processClass: stateless
    addresses: [10.1.0.7]
    faultDomain: az1-node-7
  - processGroupID: az1-stateless-2
    processClass: stateless
    addresses: [10.1.0.8]
    faultDomain: az1-node-8
