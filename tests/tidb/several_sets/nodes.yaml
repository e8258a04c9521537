# Each node has one local disk, so it can hold one store.
nodes:
- {name: old-1, zone: a, labels: {pool: old}, allocatable: {cpu: "8", memory: 32Gi}, localVolumes: [{class: local, size: 100Gi}]}
- {name: old-2, zone: a, labels: {pool: old}, allocatable: {cpu: "8", memory: 32Gi}, localVolumes: [{class: local, size: 100Gi}]}
- {name: old-3, zone: a, labels: {pool: old}, allocatable: {cpu: "8", memory: 32Gi}, localVolumes: [{class: local, size: 100Gi}]}
- {name: b-1, zone: b, labels: {pool: new}, allocatable: {cpu: "8", memory: 32Gi}, localVolumes: [{class: local, size: 100Gi}]}
- {name: b-2, zone: b, labels: {pool: new}, allocatable: {cpu: "8", memory: 32Gi}, localVolumes: [{class: local, size: 100Gi}]}
- {name: c-1, zone: c, labels: {pool: new}, allocatable: {cpu: "8", memory: 32Gi}, localVolumes: [{class: local, size: 100Gi}]}
- {name: big-1, zone: a, labels: {pool: new}, allocatable: {cpu: "32", memory: 128Gi}, localVolumes: [{class: local, size: 1Ti}]}
- {name: big-2, zone: a, labels: {pool: new}, allocatable: {cpu: "32", memory: 128Gi}, localVolumes: [{class: local, size: 1Ti}]}
- {name: big-3, zone: a, labels: {pool: new}, allocatable: {cpu: "32", memory: 128Gi}, localVolumes: [{class: local, size: 1Ti}]}
- {name: olap-1, zone: a, labels: {pool: olap}, allocatable: {cpu: "16", memory: 64Gi}}
