# SPDX-License-Identifier: BSD-2-Clause
# Small stand-ins for the operators' CRDs, with a few defaults and one closed mapping each.
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: tidbclusters.pingcap.com}
spec:
  group: pingcap.com
  scope: Namespaced
  names: {kind: TidbCluster, plural: tidbclusters, shortNames: [tc]}
  versions:
  - name: v1alpha1
    served: true
    storage: true
    schema:
      openAPIV3Schema:
        type: object
        properties:
          status: {type: object, x-kubernetes-preserve-unknown-fields: true}
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              pd:
                type: object
                x-kubernetes-preserve-unknown-fields: true
                properties:
                  startTimeout: {type: integer, default: 30}
                  initWaitTime: {type: integer, default: 0}
              suspendAction: {type: object, properties: {suspendStatefulSet: {type: boolean}}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: foundationdbclusters.apps.foundationdb.org}
spec:
  group: apps.foundationdb.org
  scope: Namespaced
  names: {kind: FoundationDBCluster, plural: foundationdbclusters, shortNames: [fdb]}
  versions:
  - name: v1beta2
    served: true
    storage: true
    subresources: {status: {}}
    schema:
      openAPIV3Schema:
        type: object
        properties:
          status: {type: object, x-kubernetes-preserve-unknown-fields: true}
          spec:
            type: object
            x-kubernetes-preserve-unknown-fields: true
            properties:
              imageType: {type: string, default: unified}
              skip: {type: boolean, default: false}
              processCounts: {type: object, additionalProperties: {type: integer}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: clusters.core.pingcap.com}
spec:
  group: core.pingcap.com
  scope: Namespaced
  names: {kind: Cluster, plural: clusters}
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    schema:
      openAPIV3Schema:
        {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: pdgroups.core.pingcap.com}
spec:
  group: core.pingcap.com
  scope: Namespaced
  names: {kind: PDGroup, plural: pdgroups}
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    schema:
      openAPIV3Schema:
        {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: tikvgroups.core.pingcap.com}
spec:
  group: core.pingcap.com
  scope: Namespaced
  names: {kind: TiKVGroup, plural: tikvgroups}
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    schema:
      openAPIV3Schema:
        {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: tidbgroups.core.pingcap.com}
spec:
  group: core.pingcap.com
  scope: Namespaced
  names: {kind: TiDBGroup, plural: tidbgroups}
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    schema:
      openAPIV3Schema:
        {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: pds.core.pingcap.com}
spec:
  group: core.pingcap.com
  scope: Namespaced
  names: {kind: PD, plural: pds}
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    schema:
      openAPIV3Schema:
        {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: tikvs.core.pingcap.com}
spec:
  group: core.pingcap.com
  scope: Namespaced
  names: {kind: TiKV, plural: tikvs}
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    schema:
      openAPIV3Schema:
        {type: object, x-kubernetes-preserve-unknown-fields: true}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: tidbs.core.pingcap.com}
spec:
  group: core.pingcap.com
  scope: Namespaced
  names: {kind: TiDB, plural: tidbs}
  versions:
  - name: v1alpha1
    served: true
    storage: true
    subresources: {status: {}}
    schema:
      openAPIV3Schema:
        {type: object, x-kubernetes-preserve-unknown-fields: true}
