apiVersion: apps.foundationdb.org/v1beta2
kind: FoundationDBCluster
metadata: {name: shop}
spec:
  version: 7.3.63
  processGroupIDPrefix: a
  processGroupsToRemove: [storage]
  databaseConfiguration: {proxies: 1, storage_migration_type: gradually}
  processes:
    general:
      customParameters: [restart_delay=5]
      podTemplate: {spec: {nodeSelector: {disk: nvme}}}
    log:
      podTemplate: {spec: {containers: [{name: foundationdb, image: "mirror:5000/fdb"}]}}
