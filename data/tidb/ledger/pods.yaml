apiVersion: v1
kind: List
items:
- {kind: Pod, metadata: {name: ledger-pd-0, namespace: db}, spec: {nodeName: node-0}, status: {phase: Running, conditions: [{type: Ready, status: "True"}]}}
- {kind: Pod, metadata: {name: ledger-pd-1, namespace: db}, spec: {nodeName: node-1}, status: {phase: Running, conditions: [{type: Ready, status: "True"}]}}
- {kind: Pod, metadata: {name: ledger-pd-2, namespace: db}, spec: {nodeName: node-2}, status: {phase: Running, conditions: [{type: Ready, status: "True"}]}}
- {kind: Pod, metadata: {name: ledger-tikv-0, namespace: db}, spec: {nodeName: node-0}, status: {phase: Running, conditions: [{type: Ready, status: "True"}]}}
- {kind: Pod, metadata: {name: ledger-tikv-1, namespace: db}, spec: {nodeName: node-1}, status: {phase: Running, conditions: [{type: Ready, status: "True"}]}}
- {kind: Pod, metadata: {name: ledger-tikv-2, namespace: db}, spec: {nodeName: node-2}, status: {phase: Running, conditions: [{type: Ready, status: "True"}]}}
- {kind: Pod, metadata: {name: ledger-tikv-3, namespace: db}, spec: {nodeName: node-3}, status: {phase: Running, conditions: [{type: Ready, status: "True"}]}}
- {kind: Pod, metadata: {name: ledger-tikv-4, namespace: db}, spec: {nodeName: node-4}, status: {phase: Running, conditions: [{type: Ready, status: "True"}]}}
- {kind: Pod, metadata: {name: ledger-tikv-5, namespace: db}, spec: {nodeName: node-5}, status: {phase: Running, conditions: [{type: Ready, status: "True"}]}}
- {kind: Pod, metadata: {name: ledger-tidb-0, namespace: db}, spec: {nodeName: node-0}, status: {phase: Running, conditions: [{type: Ready, status: "True"}]}}
- {kind: Pod, metadata: {name: ledger-tidb-1, namespace: db}, spec: {nodeName: node-1}, status: {phase: Running, conditions: [{type: Ready, status: "True"}]}}
