apiVersion: apps.foundationdb.org/v1beta2
kind: FoundationDBCluster
metadata: {name: shop}
spec:
  version: 7.3.63
  dataCenter: 'dc 1; "a"'
  databaseConfiguration:
    regions: [{datacenters: [{id: 'dc 1; "a"', priority: 1}]}]
