# A release's public surface: see ../surface/README.md. Do not edit.
release: 0.7.0
"* /configs/*":
  takes:
    role: '"admin"'
"* /nodes/*":
  takes:
    role: '"admin"'
"* /secrets/*":
  takes:
    role: '"admin"'
"* /services/*":
  takes:
    role: '"admin"'
"* /skep/*":
  takes:
    role: '"admin"'
"* /skep/v1/live/*":
  takes:
    role: '"admin"'
"* /skep/v1/migration/nodes/{}/*":
  takes:
    role: '"admin"'
"* /skep/v1/page/*":
  takes:
    role: '"admin"'
"* /swarm/*":
  takes:
    role: '"admin"'
"* /tasks/*":
  takes:
    role: '"admin"'
DELETE /configs/{}:
  takes:
    role: '"admin" | "deploy"'
DELETE /networks/{}:
  takes:
    role: '"admin" | "deploy"'
DELETE /nodes/{}:
  takes:
    role: '"admin"'
DELETE /secrets/{}:
  takes:
    role: '"admin" | "deploy"'
DELETE /services/{}:
  takes:
    role: '"admin" | "deploy"'
DELETE /skep/v1/access/logins/{}:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: object
DELETE /skep/v1/access/port:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: object
    answer.Warnings: array
    answer.Warnings[]: optional string
DELETE /skep/v1/backup/schedule:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: object
DELETE /skep/v1/http/acme:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: object
    answer.Warnings: array
    answer.Warnings[]: optional string
DELETE /skep/v1/http/addresses/{}:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: object
DELETE /skep/v1/plans/{}:
  takes:
    role: '"admin" | "deploy"'
  gives:
    status: "204"
DELETE /skep/v1/plans/{}/docker/*:
  takes:
    role: '"admin" | "deploy"'
DELETE /skep/v1/previews/{}:
  takes:
    role: '"admin" | "deploy"'
    query unused: optional string
  gives:
    status: "200"
    answer: object
DELETE /skep/v1/receivers/{}:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: object
    answer.Name: string
DELETE /skep/v1/stacks/{}/preview-settings:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: object
DELETE /skep/v1/stacks/{}/variables:
  takes:
    role: '"admin" | "deploy"'
  gives:
    status: "200"
    answer: object
    answer.Removed: array
    answer.Removed[]: optional string
DELETE /skep/v1/ui/tokens/{}:
  takes:
    role: '"admin"'
  gives:
    status: "204"
DELETE /skep/v1/uploads/{}:
  takes:
    role: '"admin" | "deploy"'
    query name: string
  gives:
    status: "200"
    answer: object
DELETE /tasks/{}:
  takes:
    role: '"admin"'
GET /_ping:
  takes:
    role: '"admin" | "deploy" | "read"'
GET /configs:
  takes:
    role: '"admin" | "deploy" | "read"'
GET /configs/{}:
  takes:
    role: '"admin" | "deploy" | "read"'
GET /distribution/*/json:
  takes:
    role: '"admin" | "deploy"'
GET /events:
  takes:
    role: '"admin" | "deploy" | "read"'
GET /healthz:
  takes:
    role: '"admin"'
GET /info:
  takes:
    role: '"admin" | "deploy" | "read"'
GET /networks:
  takes:
    role: '"admin" | "deploy" | "read"'
GET /networks/{}:
  takes:
    role: '"admin" | "deploy" | "read"'
GET /nodes:
  takes:
    role: '"admin" | "deploy" | "read"'
GET /nodes/{}:
  takes:
    role: '"admin" | "deploy" | "read"'
GET /readyz:
  takes:
    role: '"admin"'
GET /secrets:
  takes:
    role: '"admin" | "deploy" | "read"'
GET /secrets/{}:
  takes:
    role: '"admin" | "deploy" | "read"'
GET /services:
  takes:
    role: '"admin" | "deploy" | "read"'
GET /services/{}:
  takes:
    role: '"admin" | "deploy" | "read"'
GET /services/{}/logs:
  takes:
    role: '"admin" | "deploy" | "read"'
GET /skep/v1/access/logins:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: array
    answer[]: optional object
    answer[].CreatedAt: string
    answer[].ExpiresAt: string
    answer[].Grants: array
    answer[].Grants[]: optional string
    answer[].ID: string
    answer[].KeyDigest: optional string
    answer[].Kind: '"certificate" | "ci" | "page"'
    answer[].Name: string
    answer[].Role: '"admin" | "deploy" | "read"'
    answer[].StackGrants: optional object
    answer[].StackGrants.*: optional array
    answer[].StackGrants.*[]: optional string
    answer[].Stacks: array
    answer[].Stacks[]: optional string
    answer[].Trust: optional object
    answer[].Trust.Audience: optional string
    answer[].Trust.CA: optional string
    answer[].Trust.CertificateSeconds: optional number
    answer[].Trust.Claims: array
    answer[].Trust.Claims[]: optional string
    answer[].Trust.Issuer: string
    answer[].Waits: optional boolean
GET /skep/v1/access/logins/{}:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: object
    answer.Confirmed: boolean
    answer.CreatedAt: string
    answer.ExpiresAt: string
    answer.Grants: array
    answer.Grants[]: optional string
    answer.ID: string
    answer.KeyDigest: optional string
    answer.Kind: '"certificate" | "ci" | "page"'
    answer.Name: string
    answer.Role: '"admin" | "deploy" | "read"'
    answer.StackGrants: optional object
    answer.StackGrants.*: optional array
    answer.StackGrants.*[]: optional string
    answer.Stacks: array
    answer.Stacks[]: optional string
    answer.Trust: optional object
    answer.Trust.Audience: optional string
    answer.Trust.CA: optional string
    answer.Trust.CertificateSeconds: optional number
    answer.Trust.Claims: array
    answer.Trust.Claims[]: optional string
    answer.Trust.Issuer: string
    answer.Waits: optional boolean
GET /skep/v1/access/port:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: object
    answer.Fingerprint: optional string
    answer.Managers: array
    answer.Managers[]: optional object
    answer.Managers[].Address: string
    answer.Managers[].Error: optional string
    answer.Managers[].ID: string
    answer.Managers[].Names: array
    answer.Managers[].Names[]: optional string
    answer.Managers[].Node: string
    answer.Managers[].State: '"down" | "failed" | "listening" | "unknown"'
    answer.Names: array
    answer.Names[]: optional string
    answer.Port: optional number
GET /skep/v1/access/self:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: object
    answer.Careful: optional boolean
    answer.ExpiresAt: optional string
    answer.Grants: array
    answer.Grants[]: optional string
    answer.Name: string
    answer.Role: '"admin" | "deploy" | "read"'
    answer.StackGrants: optional object
    answer.StackGrants.*: optional array
    answer.StackGrants.*[]: optional string
    answer.Stacks: array
    answer.Stacks[]: optional string
GET /skep/v1/access/tasks/{}:
  takes:
    role: '"admin" | "deploy" | "read"'
    query use: optional "attach" | "continue" | "cp" | "exec" | "forward" | "kill" | "read" | "watch"
    query task-ids: optional "0" | "1"
    query program: optional string
  gives:
    status: "200"
    answer: object
    answer.Name: string
GET /skep/v1/audit:
  takes:
    role: '"admin" | "deploy" | "read"'
    query stack: optional string
    query who: optional string
    query since: optional string
    query until: optional string
    query refused: optional boolean
    query limit: optional number
  gives:
    status: "200"
    answer: object
    answer.KeepSeconds: optional number
    answer.Older: number
    answer.Records: array
    answer.Records[]: optional object
    answer.Records[].Action: string
    answer.Records[].Changes: array
    answer.Records[].Changes[]: optional object
    answer.Records[].Changes[].Fields: array
    answer.Records[].Changes[].Fields[]: optional string
    answer.Records[].Changes[].Kind: string
    answer.Records[].Changes[].Name: string
    answer.Records[].Changes[].Verb: string
    answer.Records[].From: string
    answer.Records[].ID: string
    answer.Records[].Omitted: optional number
    answer.Records[].Refusal: optional string
    answer.Records[].Stacks: array
    answer.Records[].Stacks[]: optional string
    answer.Records[].Subject: string
    answer.Records[].Time: string
    answer.Records[].Who: string
GET /skep/v1/backup:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: bytes
GET /skep/v1/backup/drill:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: object
    answer.Last: optional object
    answer.Last.Changed: array
    answer.Last.Changed[]: optional string
    answer.Last.EndedAt: string
    answer.Last.Error: optional string
    answer.Last.Node: string
    answer.Last.Omitted: number
    answer.Last.Parts: array
    answer.Last.Parts[]: optional object
    answer.Last.Parts[].Bytes: number
    answer.Last.Parts[].Name: string
    answer.Last.Parts[].Note: string
    answer.Last.Parts[].Result: '"failed" | "no backup" | "restored"'
    answer.Last.Parts[].Seconds: number
    answer.Last.Parts[].Time: optional string
    answer.Last.RestoreSeconds: number
    answer.Last.Run: string
    answer.Last.StartedAt: string
    answer.Next: optional string
    answer.Run: optional object
    answer.Run.ID: string
    answer.Run.Node: string
    answer.Run.Step: string
    answer.Schedule: string
    answer.Timezone: string
GET /skep/v1/backup/local:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: array
    answer[]: optional object
    answer[].Bytes: number
    answer[].ClusterID: string
    answer[].Index: number
    answer[].IsLocked: boolean
    answer[].Name: string
    answer[].Time: string
    answer[].UpgradeFrom: optional string
GET /skep/v1/backup/run:
  takes:
    role: '"admin"'
    query run: string
  gives:
    status: "200"
    answer: object
    answer.DoneBytes: optional number
    answer.LeftOut: optional array
    answer.LeftOut[]: optional string
    answer.Message: optional string
    answer.PausedSeconds: optional number
    answer.Snapshot: optional string
    answer.State: '"command" | "copying" | "done" | "failed" | "opening" | "paused" | "pruning" | "queued"'
    answer.TotalBytes: optional number
GET /skep/v1/backup/schedule:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: object
    answer.Drop: optional string
    answer.Error: optional string
    answer.IsRunning: boolean
    answer.Keep: string
    answer.Last: optional object
    answer.Last.Bytes: number
    answer.Last.Snapshot: string
    answer.Last.Time: string
    answer.Next: optional string
    answer.Node: optional string
    answer.Restore: optional string
    answer.Schedule: string
    answer.Secrets: object
    answer.Secrets.ca: optional string
    answer.Secrets.credentials: optional string
    answer.Secrets.knownHosts: optional string
    answer.Secrets.password: optional string
    answer.Secrets.repository: optional string
    answer.Secrets.sshKey: optional string
    answer.Secrets.team: optional string
    answer.Stacks: optional boolean
    answer.Stopped: optional string
    answer.Teams: optional boolean
    answer.Warning: optional string
GET /skep/v1/command-start:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: object
    answer.Count: number
    answer.Index: number
    answer.WithVariables: optional array
    answer.WithVariables[]: optional string
GET /skep/v1/configs/{}/history:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: array
    answer[]: optional object
    answer[].CreatedAt: string
    answer[].ID: string
    answer[].Newest: boolean
    answer[].Services: array
    answer[].Services[]: optional string
    answer[].Tasks: array
    answer[].Tasks[]: optional string
    answer[].Version: number
GET /skep/v1/disks:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: object
    answer.nodes: object
    answer.nodes.*: optional array
    answer.nodes.*[]: optional object
    answer.nodes.*[].freeBytes: number
    answer.nodes.*[].inodesUsed: number
    answer.nodes.*[].path: string
    answer.nodes.*[].use: '"engine" | "images" | "skepd"'
    answer.nodes.*[].usedBytes: number
    answer.nodes.*[].users: optional array
    answer.nodes.*[].users[]: optional object
    answer.nodes.*[].users[].bytes: number
    answer.nodes.*[].users[].kind: '"build-cache" | "folder" | "images" | "layer" | "logs" | "old-copy" | "other" | "skepd" | "volume"'
    answer.nodes.*[].users[].name: string
    answer.nodes.*[].users[].path: string
    answer.nodes.*[].users[].serviceId: string
GET /skep/v1/evidence:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: object
    answer.evidence: array
    answer.evidence[]: optional object
    answer.evidence[].ageMs: optional number
    answer.evidence[].detail: optional string
    answer.evidence[].kind: '"commit" | "disk" | "loop" | "network" | "path" | "site"'
    answer.evidence[].node: optional object
    answer.evidence[].node.id: string
    answer.evidence[].node.isDown: optional boolean
    answer.evidence[].node.isUnreachable: optional boolean
    answer.evidence[].node.name: string
    answer.evidence[].node.owner: optional string
    answer.evidence[].node.steadyReplicas: optional number
    answer.evidence[].state: '"failing" | "not-checked" | "ok" | "overdue"'
    answer.evidence[].subject: optional string
GET /skep/v1/http:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: object
    answer.AccessLog: boolean
    answer.Claims: optional array
    answer.Claims[]: optional object
    answer.Claims[].Place: string
    answer.Claims[].Rules: array
    answer.Claims[].Rules[]: optional string
    answer.Claims[].Service: string
    answer.Edges: array
    answer.Edges[]: optional object
    answer.Edges[].Addr: string
    answer.Edges[].Node: string
    answer.Edges[].NodeID: string
    answer.Edges[].Problem: string
    answer.Edges[].State: '"failed" | "missing" | "port-taken" | "running" | "starting" | "unknown"'
    answer.Edges[].Version: string
    answer.Routes: array
    answer.Routes[]: optional object
    answer.Routes[].CanaryPercent: optional number
    answer.Routes[].Certificate: optional object
    answer.Routes[].Certificate.Issuer: optional string
    answer.Routes[].Certificate.NextTry: optional string
    answer.Routes[].Certificate.NotAfter: optional string
    answer.Routes[].Certificate.Problem: optional string
    answer.Routes[].Certificate.Secret: optional string
    answer.Routes[].Certificate.Source: '"acme" | "local" | "secret"'
    answer.Routes[].Certificate.State: '"expired" | "failed" | "valid" | "waiting"'
    answer.Routes[].Host: string
    answer.Routes[].Path: string
    answer.Routes[].Port: optional number
    answer.Routes[].Problem: string
    answer.Routes[].Protocol: optional "h2c" | "http"
    answer.Routes[].ReadyTasks: number
    answer.Routes[].RedirectTo: optional string
    answer.Routes[].Rules: optional object
    answer.Routes[].Rules.*: optional string
    answer.Routes[].Service: string
    answer.Routes[].ServiceID: string
    answer.Routes[].TakenBy: optional string
    answer.Routes[].WantedTasks: number
    answer.Trust: optional object
    answer.Trust.Header: string
    answer.Trust.Networks: array
    answer.Trust.Networks[]: optional string
    answer.Trust.ProxyProtocol: boolean
    answer.Warnings: array
    answer.Warnings[]: optional string
GET /skep/v1/http/acme:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: object
    answer.AccountURL: optional string
    answer.BindingKeyID: optional string
    answer.Directory: optional string
    answer.Email: optional string
    answer.NextTry: optional string
    answer.PrivateCA: optional boolean
    answer.Problem: optional string
    answer.SelfCheck: optional boolean
    answer.State: '"failed" | "off" | "registered" | "registering"'
    answer.TermsOfService: optional string
GET /skep/v1/http/addresses:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: object
    answer.Addresses: array
    answer.Addresses[]: optional object
    answer.Addresses[].Address: string
    answer.Addresses[].AskLeader: optional boolean
    answer.Addresses[].Edges: array
    answer.Addresses[].Edges[]: optional object
    answer.Addresses[].Edges[].Node: string
    answer.Addresses[].Edges[].NodeID: string
    answer.Addresses[].Edges[].Problem: string
    answer.Addresses[].Edges[].State: '"holding" | "not-serving" | "ready" | "unable" | "unknown"'
    answer.Addresses[].Interface: optional string
    answer.Addresses[].Problem: string
    answer.Addresses[].Script: boolean
GET /skep/v1/http/logs:
  takes:
    role: '"admin" | "deploy" | "read"'
    query name: optional string
    query name, repeated: optional any
    query status: optional string
    query status, repeated: optional any
    query slower: optional string
    query grep: optional string
    query fixed: optional boolean
    query ignore-case: optional boolean
    query since: optional string
    query until: optional string
    query last: optional number
  gives:
    status: "200"
    answer: object
    answer.createdMs: optional number
    answer.host: optional string
    answer.id: optional string
    answer.isRemoved: optional boolean
    answer.kind: '"dropped" | "end" | "line" | "missing" | "start" | "task"'
    answer.node: optional string
    answer.nowMs: optional number
    answer.runOf: optional string
    answer.service: optional string
    answer.serviceId: optional string
    answer.slot: optional number
    answer.stack: optional string
    answer.stream: optional "stderr" | "stdout"
    answer.task: optional string
    answer.text: optional string
    answer.time: optional string
    answer.version: optional number
GET /skep/v1/images:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: array
    answer[]: optional object
    answer[].BuiltOn: string
    answer[].Digest: string
    answer[].InUse: boolean
    answer[].KeptAt: string
    answer[].Name: string
    answer[].Size: number
GET /skep/v1/images/builds:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: object
    answer.OutOfMemoryAgoMs: optional number
GET /skep/v1/images/missing:
  takes:
    role: '"admin"'
    query node: string
  gives:
    status: "200"
    answer: array
    answer[]: optional string
GET /skep/v1/images/progress:
  takes:
    role: '"admin" | "deploy"'
  gives:
    status: "200"
    answer: array
    answer[]: optional object
    answer[].Bytes: number
    answer[].Name: string
    answer[].Node: string
    answer[].Size: number
    answer[].Step: '"copying" | "packing" | "pulling"'
GET /skep/v1/indispensable-nodes:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: object
    answer.nodes: array
    answer.nodes[]: optional string
    answer.soleImages: optional array
    answer.soleImages[]: optional object
    answer.soleImages[].name: string
    answer.soleImages[].nodeId: string
    answer.soleImages[].why: string
    answer.text: string
GET /skep/v1/live:
  takes:
    role: '"admin" | "deploy" | "read"'
    query since: optional number
  gives:
    status: "200"
    answer: object
    answer.atMs: number
    answer.backups: optional object
    answer.backups.cluster: optional object
    answer.backups.cluster.lacksVolumes: boolean
    answer.backups.cluster.mayBeOnCluster: boolean
    answer.backups.cluster.takenMs: number
    answer.backups.hasExempt: optional boolean
    answer.backups.hasLocal: optional boolean
    answer.backups.isClusterScheduled: boolean
    answer.backups.stopped: optional number
    answer.backups.unsaved: number
    answer.backups.unsavedNames: array
    answer.backups.unsavedNames[]: optional string
    answer.backups.volumes: number
    answer.changes: optional object
    answer.changes.removed: optional object
    answer.changes.removed.nodes: optional array
    answer.changes.removed.nodes[]: optional string
    answer.changes.removed.services: optional array
    answer.changes.removed.services[]: optional string
    answer.changes.removed.tasks: optional array
    answer.changes.removed.tasks[]: optional string
    answer.changes.set: optional object
    answer.changes.set.nodes: optional array
    answer.changes.set.nodes[]: optional object
    answer.changes.set.nodes[].addr: optional null | string
    answer.changes.set.nodes[].availability: optional "active" | "drain" | "pause" | null
    answer.changes.set.nodes[].cpus: optional null | number
    answer.changes.set.nodes[].description: optional null | object
    answer.changes.set.nodes[].description.architecture: string
    answer.changes.set.nodes[].description.engineLabels: object
    answer.changes.set.nodes[].description.engineLabels.*: optional string
    answer.changes.set.nodes[].description.hostname: string
    answer.changes.set.nodes[].description.os: string
    answer.changes.set.nodes[].engine: optional null | string
    answer.changes.set.nodes[].id: string
    answer.changes.set.nodes[].isAnswering: optional boolean | null
    answer.changes.set.nodes[].labels: optional null | object
    answer.changes.set.nodes[].labels.*: optional string
    answer.changes.set.nodes[].memoryBytes: optional null | number
    answer.changes.set.nodes[].message: optional null | string
    answer.changes.set.nodes[].name: optional null | string
    answer.changes.set.nodes[].reachability: optional "leader" | "reachable" | "unreachable" | null
    answer.changes.set.nodes[].reason: optional null | object
    answer.changes.set.nodes[].reason.address: optional string
    answer.changes.set.nodes[].reason.kind: '"address-gone" | "address-taken" | "left" | "lost" | "manager-moved" | "no-heartbeat" | "restored" | "shutdown"'
    answer.changes.set.nodes[].role: optional "manager" | "worker" | null
    answer.changes.set.nodes[].skep: optional null | string
    answer.changes.set.nodes[].state: optional "disconnected" | "down" | "ready" | "unknown" | null
    answer.changes.set.services: optional array
    answer.changes.set.services[]: optional object
    answer.changes.set.services[].constraints: optional array | null
    answer.changes.set.services[].constraints[]: optional string
    answer.changes.set.services[].createdMs: optional null | number
    answer.changes.set.services[].heldBy: optional null | string
    answer.changes.set.services[].id: string
    answer.changes.set.services[].image: optional null | string
    answer.changes.set.services[].invalidLabels: optional array | null
    answer.changes.set.services[].invalidLabels[]: optional string
    answer.changes.set.services[].labels: optional null | object
    answer.changes.set.services[].labels.*: optional string
    answer.changes.set.services[].limitBytes: optional null | number
    answer.changes.set.services[].limitCpus: optional null | number
    answer.changes.set.services[].mode: optional "global" | "global-job" | "replicated" | "replicated-job" | null
    answer.changes.set.services[].name: optional null | string
    answer.changes.set.services[].nextRunMs: optional null | number
    answer.changes.set.services[].owner: optional null | string
    answer.changes.set.services[].ports: optional array | null
    answer.changes.set.services[].ports[]: optional string
    answer.changes.set.services[].replicas: optional null | number
    answer.changes.set.services[].reservedBytes: optional null | number
    answer.changes.set.services[].reservedCpus: optional null | number
    answer.changes.set.services[].role: optional "command" | "elsewhere" | "one-off" | "periodic" | "scheduled" | "server" | "stopped" | null
    answer.changes.set.services[].serve: optional "all" | "one" | null
    answer.changes.set.services[].stack: optional null | string
    answer.changes.set.services[].update: optional null | object
    answer.changes.set.services[].update.canary: optional "promoted" | "replacing" | "waiting"
    answer.changes.set.services[].update.completedMs: optional number
    answer.changes.set.services[].update.message: string
    answer.changes.set.services[].update.reason: optional object
    answer.changes.set.services[].update.reason.detail: optional string
    answer.changes.set.services[].update.reason.kind: '"awaits-services" | "canary-waits" | "no-place" | "ran-before" | "task-failed" | "timed-out"'
    answer.changes.set.services[].update.reason.taskId: optional string
    answer.changes.set.services[].update.reason.timeout: optional string
    answer.changes.set.services[].update.replaces: optional number
    answer.changes.set.services[].update.startedMs: number
    answer.changes.set.services[].update.state: '"completed" | "paused" | "rollback_completed" | "rollback_paused" | "rollback_started" | "updating"'
    answer.changes.set.services[].version: optional null | number
    answer.changes.set.services[].waitsFor: optional null | string
    answer.changes.set.tasks: optional array
    answer.changes.set.tasks[]: optional object
    answer.changes.set.tasks[].check: optional null | object
    answer.changes.set.tasks[].check.detail: string
    answer.changes.set.tasks[].check.isUnfit: optional boolean
    answer.changes.set.tasks[].check.passes: boolean
    answer.changes.set.tasks[].createdMs: optional null | number
    answer.changes.set.tasks[].desired: optional "complete" | "ready" | "remove" | "running" | "shutdown" | null
    answer.changes.set.tasks[].exitCode: optional null | number
    answer.changes.set.tasks[].id: string
    answer.changes.set.tasks[].message: optional null | string
    answer.changes.set.tasks[].node: optional null | string
    answer.changes.set.tasks[].outOfTouch: optional boolean | null
    answer.changes.set.tasks[].reason: optional null | object
    answer.changes.set.tasks[].reason.address: optional string
    answer.changes.set.tasks[].reason.bytes: optional number
    answer.changes.set.tasks[].reason.call: optional "start" | "stop"
    answer.changes.set.tasks[].reason.cause: optional "out-of-memory" | "unhealthy"
    answer.changes.set.tasks[].reason.code: optional number
    answer.changes.set.tasks[].reason.dependencies: optional array
    answer.changes.set.tasks[].reason.dependencies[]: optional object
    answer.changes.set.tasks[].reason.dependencies[].condition: '"completed" | "healthy" | "started"'
    answer.changes.set.tasks[].reason.dependencies[].service: string
    answer.changes.set.tasks[].reason.detail: optional string
    answer.changes.set.tasks[].reason.fault: optional "missing" | "replaced"
    answer.changes.set.tasks[].reason.filter: optional "address" | "constraints" | "container" | "devices" | "encryption" | "hostPort" | "level" | "maxReplicas" | "networks" | "platform" | "plugins" | "ready" | "resources" | "runtime" | "volumes"
    answer.changes.set.tasks[].reason.hostname: optional string
    answer.changes.set.tasks[].reason.hostnames: optional array
    answer.changes.set.tasks[].reason.hostnames[]: optional string
    answer.changes.set.tasks[].reason.image: optional string
    answer.changes.set.tasks[].reason.isRestore: optional boolean
    answer.changes.set.tasks[].reason.kind: '"address-in-use" | "cannot-take-over" | "copy-in-use" | "device-in-use" | "disputed" | "dump-only" | "earlier-writer" | "engine-ended" | "exit" | "home" | "home-soon" | "leftover-writer" | "migration" | "no-address" | "no-container" | "no-image" | "no-longer-fits" | "no-node" | "node-down" | "node-refuses" | "node-shutdown" | "nodes-unheard" | "not-healthy-yet" | "not-listening" | "not-recovered" | "other" | "outdated-copy" | "port-taken" | "pulling" | "services" | "silent-path" | "slow-engine" | "split-homes" | "start-period" | "unpacking" | "update-held" | "volume-fault" | "volume-moving"'
    answer.changes.set.tasks[].reason.mounts: optional array
    answer.changes.set.tasks[].reason.mounts[]: optional string
    answer.changes.set.tasks[].reason.ms: optional number
    answer.changes.set.tasks[].reason.network: optional string
    answer.changes.set.tasks[].reason.networkName: optional string
    answer.changes.set.tasks[].reason.node: optional string
    answer.changes.set.tasks[].reason.noteFile: optional string
    answer.changes.set.tasks[].reason.obstacle: optional object
    answer.changes.set.tasks[].reason.otherPorts: optional array
    answer.changes.set.tasks[].reason.otherPorts[]: optional number
    answer.changes.set.tasks[].reason.path: optional string
    answer.changes.set.tasks[].reason.port: optional number
    answer.changes.set.tasks[].reason.refusal: optional string
    answer.changes.set.tasks[].reason.refusals: optional array
    answer.changes.set.tasks[].reason.refusals[]: optional object
    answer.changes.set.tasks[].reason.refusals[].filter: '"address" | "constraints" | "container" | "devices" | "encryption" | "hostPort" | "level" | "maxReplicas" | "networks" | "platform" | "plugins" | "ready" | "resources" | "runtime" | "volumes"'
    answer.changes.set.tasks[].reason.refusals[].nodes: optional number
    answer.changes.set.tasks[].reason.run: optional string
    answer.changes.set.tasks[].reason.size: optional number
    answer.changes.set.tasks[].reason.swarmService: optional string
    answer.changes.set.tasks[].reason.task: optional string
    answer.changes.set.tasks[].reason.taskName: optional string
    answer.changes.set.tasks[].reason.unmounted: optional string
    answer.changes.set.tasks[].reason.volumes: optional array
    answer.changes.set.tasks[].reason.volumes[]: optional string
    answer.changes.set.tasks[].reason.writer: optional string
    answer.changes.set.tasks[].service: optional null | string
    answer.changes.set.tasks[].sinceMs: optional null | number
    answer.changes.set.tasks[].slot: optional null | number
    answer.changes.set.tasks[].state: optional "accepted" | "assigned" | "complete" | "failed" | "new" | "orphaned" | "pending" | "preparing" | "ready" | "rejected" | "remove" | "running" | "shutdown" | "starting" | null
    answer.changes.set.tasks[].unhealthy: optional boolean | null
    answer.changes.set.tasks[].version: optional null | number
    answer.cluster: optional string
    answer.events: optional array
    answer.events[]: optional object
    answer.events[].atMs: number
    answer.events[].count: optional number
    answer.events[].deploy: optional object
    answer.events[].deploy.by: optional string
    answer.events[].deploy.changed: array
    answer.events[].deploy.changed[]: optional string
    answer.events[].deploy.version: number
    answer.events[].id: string
    answer.events[].kind: '"deploy" | "election" | "failure" | "health" | "node"'
    answer.events[].lastMs: optional number
    answer.events[].node: optional string
    answer.events[].owner: optional string
    answer.events[].parts: optional array
    answer.events[].parts[]: optional object
    answer.events[].parts[].atMs: number
    answer.events[].parts[].text: string
    answer.events[].service: optional string
    answer.events[].task: optional string
    answer.events[].text: string
    answer.hasLeader: optional boolean
    answer.index: optional number
    answer.indispensable: optional object
    answer.indispensable.nodes: array
    answer.indispensable.nodes[]: optional string
    answer.indispensable.soleImages: optional array
    answer.indispensable.soleImages[]: optional object
    answer.indispensable.soleImages[].name: string
    answer.indispensable.soleImages[].nodeId: string
    answer.indispensable.soleImages[].why: string
    answer.indispensable.text: string
    answer.kind: '"alive" | "changes" | "problems" | "state" | "usage"'
    answer.needReboot: optional array
    answer.needReboot[]: optional object
    answer.needReboot[].id: string
    answer.needReboot[].isDown: optional boolean
    answer.needReboot[].isUnreachable: optional boolean
    answer.needReboot[].name: string
    answer.needReboot[].owner: optional string
    answer.needReboot[].steadyReplicas: optional number
    answer.nodes: optional object
    answer.nodes.*: optional array
    answer.nodes.*[]: optional number
    answer.notices: optional array
    answer.notices[]: optional object
    answer.notices[].command: optional string
    answer.notices[].kind: string
    answer.notices[].nodes: array
    answer.notices[].nodes[]: optional object
    answer.notices[].nodes[].id: string
    answer.notices[].nodes[].isDown: optional boolean
    answer.notices[].nodes[].isUnreachable: optional boolean
    answer.notices[].nodes[].name: string
    answer.notices[].nodes[].owner: optional string
    answer.notices[].nodes[].steadyReplicas: optional number
    answer.notices[].owner: optional string
    answer.notices[].services: array
    answer.notices[].services[]: optional object
    answer.notices[].services[].id: string
    answer.notices[].services[].isDown: optional boolean
    answer.notices[].services[].isUnreachable: optional boolean
    answer.notices[].services[].name: string
    answer.notices[].services[].owner: optional string
    answer.notices[].services[].steadyReplicas: optional number
    answer.notices[].text: string
    answer.notices[].title: optional string
    answer.previewProblems: optional array
    answer.previewProblems[]: optional object
    answer.previewProblems[].cause: string
    answer.previewProblems[].consequences: array
    answer.previewProblems[].consequences[]: optional object
    answer.previewProblems[].consequences[].service: optional string
    answer.previewProblems[].consequences[].text: string
    answer.previewProblems[].endedMs: optional number
    answer.previewProblems[].evidence: object
    answer.previewProblems[].evidence.deploy: optional object
    answer.previewProblems[].evidence.deploy.atMs: number
    answer.previewProblems[].evidence.deploy.by: optional string
    answer.previewProblems[].evidence.deploy.changed: array
    answer.previewProblems[].evidence.deploy.changed[]: optional string
    answer.previewProblems[].evidence.deploy.stack: optional string
    answer.previewProblems[].evidence.deploy.stackVersion: optional number
    answer.previewProblems[].evidence.deploy.version: number
    answer.previewProblems[].evidence.exitCode: optional number
    answer.previewProblems[].evidence.healthOutput: optional string
    answer.previewProblems[].evidence.logLines: optional array
    answer.previewProblems[].evidence.logLines[]: optional string
    answer.previewProblems[].evidence.outOfMemory: optional boolean
    answer.previewProblems[].evidence.task: optional string
    answer.previewProblems[].id: string
    answer.previewProblems[].impact: optional object
    answer.previewProblems[].impact.outages: optional array
    answer.previewProblems[].impact.outages[]: optional object
    answer.previewProblems[].impact.outages[].endedMs: optional number
    answer.previewProblems[].impact.outages[].name: string
    answer.previewProblems[].impact.outages[].node: optional string
    answer.previewProblems[].impact.outages[].service: string
    answer.previewProblems[].impact.outages[].startedMs: number
    answer.previewProblems[].impact.outlook: string
    answer.previewProblems[].impact.summary: optional string
    answer.previewProblems[].isExpected: optional boolean
    answer.previewProblems[].isOfPreview: optional boolean
    answer.previewProblems[].kind: '"access-port" | "certificate" | "closed-ports" | "crash-loop" | "differing-states" | "disk" | "edge" | "engine" | "failed-backup" | "failed-job" | "failing-check" | "failing-disk" | "failing-loop" | "failing-site" | "frozen-tasks" | "full-audit" | "left-data" | "lost-node" | "lost-rules" | "missing-replicas" | "mixed-versions" | "network" | "no-evidence" | "notifications" | "quorum" | "reboot" | "rejected-tasks" | "restore-on-loss" | "second-cluster" | "stalled-writes" | "unreachable-site" | "update" | "waiting-logins" | "waiting-tasks" | "waiting-volume"'
    answer.previewProblems[].lostManagers: optional array
    answer.previewProblems[].lostManagers[]: optional string
    answer.previewProblems[].needsAction: optional boolean
    answer.previewProblems[].next: object
    answer.previewProblems[].next.alternatives: optional array
    answer.previewProblems[].next.alternatives[]: optional object
    answer.previewProblems[].next.alternatives[].command: string
    answer.previewProblems[].next.alternatives[].loses: optional string
    answer.previewProblems[].next.alternatives[].runsOn: optional object
    answer.previewProblems[].next.alternatives[].runsOn.kind: '"cluster" | "manager-root" | "skepd" | "system" | "user-shell"'
    answer.previewProblems[].next.alternatives[].runsOn.node: optional object
    answer.previewProblems[].next.alternatives[].runsOn.node.id: string
    answer.previewProblems[].next.alternatives[].runsOn.node.name: string
    answer.previewProblems[].next.alternatives[].text: string
    answer.previewProblems[].next.command: optional string
    answer.previewProblems[].next.intro: optional string
    answer.previewProblems[].next.runsOn: optional object
    answer.previewProblems[].next.runsOn.kind: '"cluster" | "manager-root" | "skepd" | "system" | "user-shell"'
    answer.previewProblems[].next.runsOn.node: optional object
    answer.previewProblems[].next.runsOn.node.id: string
    answer.previewProblems[].next.runsOn.node.name: string
    answer.previewProblems[].next.text: string
    answer.previewProblems[].nodes: array
    answer.previewProblems[].nodes[]: optional object
    answer.previewProblems[].nodes[].id: string
    answer.previewProblems[].nodes[].isDown: optional boolean
    answer.previewProblems[].nodes[].isUnreachable: optional boolean
    answer.previewProblems[].nodes[].name: string
    answer.previewProblems[].nodes[].owner: optional string
    answer.previewProblems[].nodes[].steadyReplicas: optional number
    answer.previewProblems[].owner: optional string
    answer.previewProblems[].services: array
    answer.previewProblems[].services[]: optional object
    answer.previewProblems[].services[].id: string
    answer.previewProblems[].services[].isDown: optional boolean
    answer.previewProblems[].services[].isUnreachable: optional boolean
    answer.previewProblems[].services[].name: string
    answer.previewProblems[].services[].owner: optional string
    answer.previewProblems[].services[].steadyReplicas: optional number
    answer.previewProblems[].severity: '"critical" | "warning"'
    answer.previewProblems[].startedMs: number
    answer.previewProblems[].title: string
    answer.problems: optional array
    answer.problems[]: optional object
    answer.problems[].cause: string
    answer.problems[].consequences: array
    answer.problems[].consequences[]: optional object
    answer.problems[].consequences[].service: optional string
    answer.problems[].consequences[].text: string
    answer.problems[].endedMs: optional number
    answer.problems[].evidence: object
    answer.problems[].evidence.deploy: optional object
    answer.problems[].evidence.deploy.atMs: number
    answer.problems[].evidence.deploy.by: optional string
    answer.problems[].evidence.deploy.changed: array
    answer.problems[].evidence.deploy.changed[]: optional string
    answer.problems[].evidence.deploy.stack: optional string
    answer.problems[].evidence.deploy.stackVersion: optional number
    answer.problems[].evidence.deploy.version: number
    answer.problems[].evidence.exitCode: optional number
    answer.problems[].evidence.healthOutput: optional string
    answer.problems[].evidence.logLines: optional array
    answer.problems[].evidence.logLines[]: optional string
    answer.problems[].evidence.outOfMemory: optional boolean
    answer.problems[].evidence.task: optional string
    answer.problems[].id: string
    answer.problems[].impact: optional object
    answer.problems[].impact.outages: optional array
    answer.problems[].impact.outages[]: optional object
    answer.problems[].impact.outages[].endedMs: optional number
    answer.problems[].impact.outages[].name: string
    answer.problems[].impact.outages[].node: optional string
    answer.problems[].impact.outages[].service: string
    answer.problems[].impact.outages[].startedMs: number
    answer.problems[].impact.outlook: string
    answer.problems[].impact.summary: optional string
    answer.problems[].isExpected: optional boolean
    answer.problems[].isOfPreview: optional boolean
    answer.problems[].kind: '"access-port" | "certificate" | "closed-ports" | "crash-loop" | "differing-states" | "disk" | "edge" | "engine" | "failed-backup" | "failed-job" | "failing-check" | "failing-disk" | "failing-loop" | "failing-site" | "frozen-tasks" | "full-audit" | "left-data" | "lost-node" | "lost-rules" | "missing-replicas" | "mixed-versions" | "network" | "no-evidence" | "notifications" | "quorum" | "reboot" | "rejected-tasks" | "restore-on-loss" | "second-cluster" | "stalled-writes" | "unreachable-site" | "update" | "waiting-logins" | "waiting-tasks" | "waiting-volume"'
    answer.problems[].lostManagers: optional array
    answer.problems[].lostManagers[]: optional string
    answer.problems[].needsAction: optional boolean
    answer.problems[].next: object
    answer.problems[].next.alternatives: optional array
    answer.problems[].next.alternatives[]: optional object
    answer.problems[].next.alternatives[].command: string
    answer.problems[].next.alternatives[].loses: optional string
    answer.problems[].next.alternatives[].runsOn: optional object
    answer.problems[].next.alternatives[].runsOn.kind: '"cluster" | "manager-root" | "skepd" | "system" | "user-shell"'
    answer.problems[].next.alternatives[].runsOn.node: optional object
    answer.problems[].next.alternatives[].runsOn.node.id: string
    answer.problems[].next.alternatives[].runsOn.node.name: string
    answer.problems[].next.alternatives[].text: string
    answer.problems[].next.command: optional string
    answer.problems[].next.intro: optional string
    answer.problems[].next.runsOn: optional object
    answer.problems[].next.runsOn.kind: '"cluster" | "manager-root" | "skepd" | "system" | "user-shell"'
    answer.problems[].next.runsOn.node: optional object
    answer.problems[].next.runsOn.node.id: string
    answer.problems[].next.runsOn.node.name: string
    answer.problems[].next.text: string
    answer.problems[].nodes: array
    answer.problems[].nodes[]: optional object
    answer.problems[].nodes[].id: string
    answer.problems[].nodes[].isDown: optional boolean
    answer.problems[].nodes[].isUnreachable: optional boolean
    answer.problems[].nodes[].name: string
    answer.problems[].nodes[].owner: optional string
    answer.problems[].nodes[].steadyReplicas: optional number
    answer.problems[].owner: optional string
    answer.problems[].services: array
    answer.problems[].services[]: optional object
    answer.problems[].services[].id: string
    answer.problems[].services[].isDown: optional boolean
    answer.problems[].services[].isUnreachable: optional boolean
    answer.problems[].services[].name: string
    answer.problems[].services[].owner: optional string
    answer.problems[].services[].steadyReplicas: optional number
    answer.problems[].severity: '"critical" | "warning"'
    answer.problems[].startedMs: number
    answer.problems[].title: string
    answer.services: optional array | object
    answer.services.*: optional array
    answer.services.*[]: optional number
    answer.services[]: optional object
    answer.services[].id: string
    answer.services[].isOk: boolean
    answer.services[].name: string
    answer.services[].problem: optional string
    answer.services[].ready: number
    answer.services[].reason: string
    answer.services[].state: '"asleep" | "degraded" | "down" | "ended" | "starting" | "stopped" | "updating" | "well"'
    answer.services[].wanted: number
    answer.settling: optional boolean
    answer.shown: optional object
    answer.shown.atMs: number
    answer.shown.backups: optional object
    answer.shown.backups.cluster: optional object
    answer.shown.backups.cluster.lacksVolumes: boolean
    answer.shown.backups.cluster.mayBeOnCluster: boolean
    answer.shown.backups.cluster.takenMs: number
    answer.shown.backups.hasExempt: optional boolean
    answer.shown.backups.hasLocal: optional boolean
    answer.shown.backups.isClusterScheduled: boolean
    answer.shown.backups.stopped: optional number
    answer.shown.backups.unsaved: number
    answer.shown.backups.unsavedNames: array
    answer.shown.backups.unsavedNames[]: optional string
    answer.shown.backups.volumes: number
    answer.shown.cluster: string
    answer.shown.indispensable: optional object
    answer.shown.indispensable.nodes: array
    answer.shown.indispensable.nodes[]: optional string
    answer.shown.indispensable.soleImages: optional array
    answer.shown.indispensable.soleImages[]: optional object
    answer.shown.indispensable.soleImages[].name: string
    answer.shown.indispensable.soleImages[].nodeId: string
    answer.shown.indispensable.soleImages[].why: string
    answer.shown.indispensable.text: string
    answer.shown.needReboot: optional array
    answer.shown.needReboot[]: optional object
    answer.shown.needReboot[].id: string
    answer.shown.needReboot[].isDown: optional boolean
    answer.shown.needReboot[].isUnreachable: optional boolean
    answer.shown.needReboot[].name: string
    answer.shown.needReboot[].owner: optional string
    answer.shown.needReboot[].steadyReplicas: optional number
    answer.shown.notices: optional array
    answer.shown.notices[]: optional object
    answer.shown.notices[].command: optional string
    answer.shown.notices[].kind: string
    answer.shown.notices[].nodes: array
    answer.shown.notices[].nodes[]: optional object
    answer.shown.notices[].nodes[].id: string
    answer.shown.notices[].nodes[].isDown: optional boolean
    answer.shown.notices[].nodes[].isUnreachable: optional boolean
    answer.shown.notices[].nodes[].name: string
    answer.shown.notices[].nodes[].owner: optional string
    answer.shown.notices[].nodes[].steadyReplicas: optional number
    answer.shown.notices[].owner: optional string
    answer.shown.notices[].services: array
    answer.shown.notices[].services[]: optional object
    answer.shown.notices[].services[].id: string
    answer.shown.notices[].services[].isDown: optional boolean
    answer.shown.notices[].services[].isUnreachable: optional boolean
    answer.shown.notices[].services[].name: string
    answer.shown.notices[].services[].owner: optional string
    answer.shown.notices[].services[].steadyReplicas: optional number
    answer.shown.notices[].text: string
    answer.shown.notices[].title: optional string
    answer.shown.previewProblems: optional array
    answer.shown.previewProblems[]: optional object
    answer.shown.previewProblems[].cause: string
    answer.shown.previewProblems[].consequences: array
    answer.shown.previewProblems[].consequences[]: optional object
    answer.shown.previewProblems[].consequences[].service: optional string
    answer.shown.previewProblems[].consequences[].text: string
    answer.shown.previewProblems[].endedMs: optional number
    answer.shown.previewProblems[].evidence: object
    answer.shown.previewProblems[].evidence.deploy: optional object
    answer.shown.previewProblems[].evidence.deploy.atMs: number
    answer.shown.previewProblems[].evidence.deploy.by: optional string
    answer.shown.previewProblems[].evidence.deploy.changed: array
    answer.shown.previewProblems[].evidence.deploy.changed[]: optional string
    answer.shown.previewProblems[].evidence.deploy.stack: optional string
    answer.shown.previewProblems[].evidence.deploy.stackVersion: optional number
    answer.shown.previewProblems[].evidence.deploy.version: number
    answer.shown.previewProblems[].evidence.exitCode: optional number
    answer.shown.previewProblems[].evidence.healthOutput: optional string
    answer.shown.previewProblems[].evidence.logLines: optional array
    answer.shown.previewProblems[].evidence.logLines[]: optional string
    answer.shown.previewProblems[].evidence.outOfMemory: optional boolean
    answer.shown.previewProblems[].evidence.task: optional string
    answer.shown.previewProblems[].id: string
    answer.shown.previewProblems[].impact: optional object
    answer.shown.previewProblems[].impact.outages: optional array
    answer.shown.previewProblems[].impact.outages[]: optional object
    answer.shown.previewProblems[].impact.outages[].endedMs: optional number
    answer.shown.previewProblems[].impact.outages[].name: string
    answer.shown.previewProblems[].impact.outages[].node: optional string
    answer.shown.previewProblems[].impact.outages[].service: string
    answer.shown.previewProblems[].impact.outages[].startedMs: number
    answer.shown.previewProblems[].impact.outlook: string
    answer.shown.previewProblems[].impact.summary: optional string
    answer.shown.previewProblems[].isExpected: optional boolean
    answer.shown.previewProblems[].isOfPreview: optional boolean
    answer.shown.previewProblems[].kind: '"access-port" | "certificate" | "closed-ports" | "crash-loop" | "differing-states" | "disk" | "edge" | "engine" | "failed-backup" | "failed-job" | "failing-check" | "failing-disk" | "failing-loop" | "failing-site" | "frozen-tasks" | "full-audit" | "left-data" | "lost-node" | "lost-rules" | "missing-replicas" | "mixed-versions" | "network" | "no-evidence" | "notifications" | "quorum" | "reboot" | "rejected-tasks" | "restore-on-loss" | "second-cluster" | "stalled-writes" | "unreachable-site" | "update" | "waiting-logins" | "waiting-tasks" | "waiting-volume"'
    answer.shown.previewProblems[].lostManagers: optional array
    answer.shown.previewProblems[].lostManagers[]: optional string
    answer.shown.previewProblems[].needsAction: optional boolean
    answer.shown.previewProblems[].next: object
    answer.shown.previewProblems[].next.alternatives: optional array
    answer.shown.previewProblems[].next.alternatives[]: optional object
    answer.shown.previewProblems[].next.alternatives[].command: string
    answer.shown.previewProblems[].next.alternatives[].loses: optional string
    answer.shown.previewProblems[].next.alternatives[].runsOn: optional object
    answer.shown.previewProblems[].next.alternatives[].runsOn.kind: '"cluster" | "manager-root" | "skepd" | "system" | "user-shell"'
    answer.shown.previewProblems[].next.alternatives[].runsOn.node: optional object
    answer.shown.previewProblems[].next.alternatives[].runsOn.node.id: string
    answer.shown.previewProblems[].next.alternatives[].runsOn.node.name: string
    answer.shown.previewProblems[].next.alternatives[].text: string
    answer.shown.previewProblems[].next.command: optional string
    answer.shown.previewProblems[].next.intro: optional string
    answer.shown.previewProblems[].next.runsOn: optional object
    answer.shown.previewProblems[].next.runsOn.kind: '"cluster" | "manager-root" | "skepd" | "system" | "user-shell"'
    answer.shown.previewProblems[].next.runsOn.node: optional object
    answer.shown.previewProblems[].next.runsOn.node.id: string
    answer.shown.previewProblems[].next.runsOn.node.name: string
    answer.shown.previewProblems[].next.text: string
    answer.shown.previewProblems[].nodes: array
    answer.shown.previewProblems[].nodes[]: optional object
    answer.shown.previewProblems[].nodes[].id: string
    answer.shown.previewProblems[].nodes[].isDown: optional boolean
    answer.shown.previewProblems[].nodes[].isUnreachable: optional boolean
    answer.shown.previewProblems[].nodes[].name: string
    answer.shown.previewProblems[].nodes[].owner: optional string
    answer.shown.previewProblems[].nodes[].steadyReplicas: optional number
    answer.shown.previewProblems[].owner: optional string
    answer.shown.previewProblems[].services: array
    answer.shown.previewProblems[].services[]: optional object
    answer.shown.previewProblems[].services[].id: string
    answer.shown.previewProblems[].services[].isDown: optional boolean
    answer.shown.previewProblems[].services[].isUnreachable: optional boolean
    answer.shown.previewProblems[].services[].name: string
    answer.shown.previewProblems[].services[].owner: optional string
    answer.shown.previewProblems[].services[].steadyReplicas: optional number
    answer.shown.previewProblems[].severity: '"critical" | "warning"'
    answer.shown.previewProblems[].startedMs: number
    answer.shown.previewProblems[].title: string
    answer.shown.problems: array
    answer.shown.problems[]: optional object
    answer.shown.problems[].cause: string
    answer.shown.problems[].consequences: array
    answer.shown.problems[].consequences[]: optional object
    answer.shown.problems[].consequences[].service: optional string
    answer.shown.problems[].consequences[].text: string
    answer.shown.problems[].endedMs: optional number
    answer.shown.problems[].evidence: object
    answer.shown.problems[].evidence.deploy: optional object
    answer.shown.problems[].evidence.deploy.atMs: number
    answer.shown.problems[].evidence.deploy.by: optional string
    answer.shown.problems[].evidence.deploy.changed: array
    answer.shown.problems[].evidence.deploy.changed[]: optional string
    answer.shown.problems[].evidence.deploy.stack: optional string
    answer.shown.problems[].evidence.deploy.stackVersion: optional number
    answer.shown.problems[].evidence.deploy.version: number
    answer.shown.problems[].evidence.exitCode: optional number
    answer.shown.problems[].evidence.healthOutput: optional string
    answer.shown.problems[].evidence.logLines: optional array
    answer.shown.problems[].evidence.logLines[]: optional string
    answer.shown.problems[].evidence.outOfMemory: optional boolean
    answer.shown.problems[].evidence.task: optional string
    answer.shown.problems[].id: string
    answer.shown.problems[].impact: optional object
    answer.shown.problems[].impact.outages: optional array
    answer.shown.problems[].impact.outages[]: optional object
    answer.shown.problems[].impact.outages[].endedMs: optional number
    answer.shown.problems[].impact.outages[].name: string
    answer.shown.problems[].impact.outages[].node: optional string
    answer.shown.problems[].impact.outages[].service: string
    answer.shown.problems[].impact.outages[].startedMs: number
    answer.shown.problems[].impact.outlook: string
    answer.shown.problems[].impact.summary: optional string
    answer.shown.problems[].isExpected: optional boolean
    answer.shown.problems[].isOfPreview: optional boolean
    answer.shown.problems[].kind: '"access-port" | "certificate" | "closed-ports" | "crash-loop" | "differing-states" | "disk" | "edge" | "engine" | "failed-backup" | "failed-job" | "failing-check" | "failing-disk" | "failing-loop" | "failing-site" | "frozen-tasks" | "full-audit" | "left-data" | "lost-node" | "lost-rules" | "missing-replicas" | "mixed-versions" | "network" | "no-evidence" | "notifications" | "quorum" | "reboot" | "rejected-tasks" | "restore-on-loss" | "second-cluster" | "stalled-writes" | "unreachable-site" | "update" | "waiting-logins" | "waiting-tasks" | "waiting-volume"'
    answer.shown.problems[].lostManagers: optional array
    answer.shown.problems[].lostManagers[]: optional string
    answer.shown.problems[].needsAction: optional boolean
    answer.shown.problems[].next: object
    answer.shown.problems[].next.alternatives: optional array
    answer.shown.problems[].next.alternatives[]: optional object
    answer.shown.problems[].next.alternatives[].command: string
    answer.shown.problems[].next.alternatives[].loses: optional string
    answer.shown.problems[].next.alternatives[].runsOn: optional object
    answer.shown.problems[].next.alternatives[].runsOn.kind: '"cluster" | "manager-root" | "skepd" | "system" | "user-shell"'
    answer.shown.problems[].next.alternatives[].runsOn.node: optional object
    answer.shown.problems[].next.alternatives[].runsOn.node.id: string
    answer.shown.problems[].next.alternatives[].runsOn.node.name: string
    answer.shown.problems[].next.alternatives[].text: string
    answer.shown.problems[].next.command: optional string
    answer.shown.problems[].next.intro: optional string
    answer.shown.problems[].next.runsOn: optional object
    answer.shown.problems[].next.runsOn.kind: '"cluster" | "manager-root" | "skepd" | "system" | "user-shell"'
    answer.shown.problems[].next.runsOn.node: optional object
    answer.shown.problems[].next.runsOn.node.id: string
    answer.shown.problems[].next.runsOn.node.name: string
    answer.shown.problems[].next.text: string
    answer.shown.problems[].nodes: array
    answer.shown.problems[].nodes[]: optional object
    answer.shown.problems[].nodes[].id: string
    answer.shown.problems[].nodes[].isDown: optional boolean
    answer.shown.problems[].nodes[].isUnreachable: optional boolean
    answer.shown.problems[].nodes[].name: string
    answer.shown.problems[].nodes[].owner: optional string
    answer.shown.problems[].nodes[].steadyReplicas: optional number
    answer.shown.problems[].owner: optional string
    answer.shown.problems[].services: array
    answer.shown.problems[].services[]: optional object
    answer.shown.problems[].services[].id: string
    answer.shown.problems[].services[].isDown: optional boolean
    answer.shown.problems[].services[].isUnreachable: optional boolean
    answer.shown.problems[].services[].name: string
    answer.shown.problems[].services[].owner: optional string
    answer.shown.problems[].services[].steadyReplicas: optional number
    answer.shown.problems[].severity: '"critical" | "warning"'
    answer.shown.problems[].startedMs: number
    answer.shown.problems[].title: string
    answer.shown.services: optional array
    answer.shown.services[]: optional object
    answer.shown.services[].id: string
    answer.shown.services[].isOk: boolean
    answer.shown.services[].name: string
    answer.shown.services[].problem: optional string
    answer.shown.services[].ready: number
    answer.shown.services[].reason: string
    answer.shown.services[].state: '"asleep" | "degraded" | "down" | "ended" | "starting" | "stopped" | "updating" | "well"'
    answer.shown.services[].wanted: number
    answer.shown.settling: optional boolean
    answer.shown.stacks: optional array
    answer.shown.stacks[]: optional string
    answer.shown.twinWriters: optional array
    answer.shown.twinWriters[]: optional object
    answer.shown.twinWriters[].owner: optional string
    answer.shown.twinWriters[].services: array
    answer.shown.twinWriters[].services[]: optional string
    answer.shown.twinWriters[].storage: string
    answer.stacks: optional array
    answer.stacks[]: optional string
    answer.state: optional object
    answer.state.nodes: array
    answer.state.nodes[]: optional object
    answer.state.nodes[].addr: string
    answer.state.nodes[].availability: '"active" | "drain" | "pause"'
    answer.state.nodes[].cpus: number
    answer.state.nodes[].description: optional object
    answer.state.nodes[].description.architecture: string
    answer.state.nodes[].description.engineLabels: object
    answer.state.nodes[].description.engineLabels.*: optional string
    answer.state.nodes[].description.hostname: string
    answer.state.nodes[].description.os: string
    answer.state.nodes[].engine: string
    answer.state.nodes[].id: string
    answer.state.nodes[].isAnswering: optional boolean
    answer.state.nodes[].labels: object
    answer.state.nodes[].labels.*: optional string
    answer.state.nodes[].memoryBytes: number
    answer.state.nodes[].message: optional string
    answer.state.nodes[].name: string
    answer.state.nodes[].reachability: optional "leader" | "reachable" | "unreachable"
    answer.state.nodes[].reason: optional object
    answer.state.nodes[].reason.address: optional string
    answer.state.nodes[].reason.kind: '"address-gone" | "address-taken" | "left" | "lost" | "manager-moved" | "no-heartbeat" | "restored" | "shutdown"'
    answer.state.nodes[].role: '"manager" | "worker"'
    answer.state.nodes[].skep: string
    answer.state.nodes[].state: '"disconnected" | "down" | "ready" | "unknown"'
    answer.state.services: array
    answer.state.services[]: optional object
    answer.state.services[].constraints: optional array
    answer.state.services[].constraints[]: optional string
    answer.state.services[].createdMs: number
    answer.state.services[].heldBy: optional string
    answer.state.services[].id: string
    answer.state.services[].image: string
    answer.state.services[].invalidLabels: optional array
    answer.state.services[].invalidLabels[]: optional string
    answer.state.services[].labels: object
    answer.state.services[].labels.*: optional string
    answer.state.services[].limitBytes: number
    answer.state.services[].limitCpus: number
    answer.state.services[].mode: '"global" | "global-job" | "replicated" | "replicated-job"'
    answer.state.services[].name: string
    answer.state.services[].nextRunMs: optional number
    answer.state.services[].owner: optional string
    answer.state.services[].ports: array
    answer.state.services[].ports[]: optional string
    answer.state.services[].replicas: optional number
    answer.state.services[].reservedBytes: number
    answer.state.services[].reservedCpus: number
    answer.state.services[].role: optional "command" | "elsewhere" | "one-off" | "periodic" | "scheduled" | "server" | "stopped"
    answer.state.services[].serve: optional "all" | "one"
    answer.state.services[].stack: optional string
    answer.state.services[].update: optional object
    answer.state.services[].update.canary: optional "promoted" | "replacing" | "waiting"
    answer.state.services[].update.completedMs: optional number
    answer.state.services[].update.message: string
    answer.state.services[].update.reason: optional object
    answer.state.services[].update.reason.detail: optional string
    answer.state.services[].update.reason.kind: '"awaits-services" | "canary-waits" | "no-place" | "ran-before" | "task-failed" | "timed-out"'
    answer.state.services[].update.reason.taskId: optional string
    answer.state.services[].update.reason.timeout: optional string
    answer.state.services[].update.replaces: optional number
    answer.state.services[].update.startedMs: number
    answer.state.services[].update.state: '"completed" | "paused" | "rollback_completed" | "rollback_paused" | "rollback_started" | "updating"'
    answer.state.services[].version: number
    answer.state.services[].waitsFor: optional string
    answer.state.tasks: array
    answer.state.tasks[]: optional object
    answer.state.tasks[].check: optional object
    answer.state.tasks[].check.detail: string
    answer.state.tasks[].check.isUnfit: optional boolean
    answer.state.tasks[].check.passes: boolean
    answer.state.tasks[].createdMs: number
    answer.state.tasks[].desired: '"complete" | "ready" | "remove" | "running" | "shutdown"'
    answer.state.tasks[].exitCode: optional number
    answer.state.tasks[].id: string
    answer.state.tasks[].message: optional string
    answer.state.tasks[].node: string
    answer.state.tasks[].outOfTouch: optional boolean
    answer.state.tasks[].reason: optional object
    answer.state.tasks[].reason.address: optional string
    answer.state.tasks[].reason.bytes: optional number
    answer.state.tasks[].reason.call: optional "start" | "stop"
    answer.state.tasks[].reason.cause: optional "out-of-memory" | "unhealthy"
    answer.state.tasks[].reason.code: optional number
    answer.state.tasks[].reason.dependencies: optional array
    answer.state.tasks[].reason.dependencies[]: optional object
    answer.state.tasks[].reason.dependencies[].condition: '"completed" | "healthy" | "started"'
    answer.state.tasks[].reason.dependencies[].service: string
    answer.state.tasks[].reason.detail: optional string
    answer.state.tasks[].reason.fault: optional "missing" | "replaced"
    answer.state.tasks[].reason.filter: optional "address" | "constraints" | "container" | "devices" | "encryption" | "hostPort" | "level" | "maxReplicas" | "networks" | "platform" | "plugins" | "ready" | "resources" | "runtime" | "volumes"
    answer.state.tasks[].reason.hostname: optional string
    answer.state.tasks[].reason.hostnames: optional array
    answer.state.tasks[].reason.hostnames[]: optional string
    answer.state.tasks[].reason.image: optional string
    answer.state.tasks[].reason.isRestore: optional boolean
    answer.state.tasks[].reason.kind: '"address-in-use" | "cannot-take-over" | "copy-in-use" | "device-in-use" | "disputed" | "dump-only" | "earlier-writer" | "engine-ended" | "exit" | "home" | "home-soon" | "leftover-writer" | "migration" | "no-address" | "no-container" | "no-image" | "no-longer-fits" | "no-node" | "node-down" | "node-refuses" | "node-shutdown" | "nodes-unheard" | "not-healthy-yet" | "not-listening" | "not-recovered" | "other" | "outdated-copy" | "port-taken" | "pulling" | "services" | "silent-path" | "slow-engine" | "split-homes" | "start-period" | "unpacking" | "update-held" | "volume-fault" | "volume-moving"'
    answer.state.tasks[].reason.mounts: optional array
    answer.state.tasks[].reason.mounts[]: optional string
    answer.state.tasks[].reason.ms: optional number
    answer.state.tasks[].reason.network: optional string
    answer.state.tasks[].reason.networkName: optional string
    answer.state.tasks[].reason.node: optional string
    answer.state.tasks[].reason.noteFile: optional string
    answer.state.tasks[].reason.obstacle: optional object
    answer.state.tasks[].reason.otherPorts: optional array
    answer.state.tasks[].reason.otherPorts[]: optional number
    answer.state.tasks[].reason.path: optional string
    answer.state.tasks[].reason.port: optional number
    answer.state.tasks[].reason.refusal: optional string
    answer.state.tasks[].reason.refusals: optional array
    answer.state.tasks[].reason.refusals[]: optional object
    answer.state.tasks[].reason.refusals[].filter: '"address" | "constraints" | "container" | "devices" | "encryption" | "hostPort" | "level" | "maxReplicas" | "networks" | "platform" | "plugins" | "ready" | "resources" | "runtime" | "volumes"'
    answer.state.tasks[].reason.refusals[].nodes: optional number
    answer.state.tasks[].reason.run: optional string
    answer.state.tasks[].reason.size: optional number
    answer.state.tasks[].reason.swarmService: optional string
    answer.state.tasks[].reason.task: optional string
    answer.state.tasks[].reason.taskName: optional string
    answer.state.tasks[].reason.unmounted: optional string
    answer.state.tasks[].reason.volumes: optional array
    answer.state.tasks[].reason.volumes[]: optional string
    answer.state.tasks[].reason.writer: optional string
    answer.state.tasks[].service: string
    answer.state.tasks[].sinceMs: number
    answer.state.tasks[].slot: number
    answer.state.tasks[].state: '"accepted" | "assigned" | "complete" | "failed" | "new" | "orphaned" | "pending" | "preparing" | "ready" | "rejected" | "remove" | "running" | "shutdown" | "starting"'
    answer.state.tasks[].unhealthy: optional boolean
    answer.state.tasks[].version: number
    answer.twinWriters: optional array
    answer.twinWriters[]: optional object
    answer.twinWriters[].owner: optional string
    answer.twinWriters[].services: array
    answer.twinWriters[].services[]: optional string
    answer.twinWriters[].storage: string
    answer.usage: optional object
    answer.usage.nodes: object
    answer.usage.nodes.*: optional array
    answer.usage.nodes.*[]: optional number
    answer.usage.services: object
    answer.usage.services.*: optional array
    answer.usage.services.*[]: optional number
GET /skep/v1/live/activity:
  takes:
    role: '"admin" | "deploy" | "read"'
    query from: optional number
    query to: optional number
    query points: optional number
    query service: string
  gives:
    status: "200"
    answer: object
    answer.running: array
    answer.running[]: optional null | number
    answer.timesMs: array
    answer.timesMs[]: optional number
    answer.traffic: optional object
    answer.traffic.errors: array
    answer.traffic.errors[]: optional null | number
    answer.traffic.requests: array
    answer.traffic.requests[]: optional null | number
    answer.traffic.totalErrors: number
    answer.traffic.totalRequests: number
    answer.wanted: array
    answer.wanted[]: optional null | number
GET /skep/v1/live/at:
  takes:
    role: '"admin" | "deploy" | "read"'
    query time: number
  gives:
    status: "200"
    answer: object
    answer.atMs: number
    answer.index: number
    answer.kind: '"state"'
    answer.shown: optional object
    answer.shown.atMs: number
    answer.shown.backups: optional object
    answer.shown.backups.cluster: optional object
    answer.shown.backups.cluster.lacksVolumes: boolean
    answer.shown.backups.cluster.mayBeOnCluster: boolean
    answer.shown.backups.cluster.takenMs: number
    answer.shown.backups.hasExempt: optional boolean
    answer.shown.backups.hasLocal: optional boolean
    answer.shown.backups.isClusterScheduled: boolean
    answer.shown.backups.stopped: optional number
    answer.shown.backups.unsaved: number
    answer.shown.backups.unsavedNames: array
    answer.shown.backups.unsavedNames[]: optional string
    answer.shown.backups.volumes: number
    answer.shown.cluster: string
    answer.shown.indispensable: optional object
    answer.shown.indispensable.nodes: array
    answer.shown.indispensable.nodes[]: optional string
    answer.shown.indispensable.soleImages: optional array
    answer.shown.indispensable.soleImages[]: optional object
    answer.shown.indispensable.soleImages[].name: string
    answer.shown.indispensable.soleImages[].nodeId: string
    answer.shown.indispensable.soleImages[].why: string
    answer.shown.indispensable.text: string
    answer.shown.needReboot: optional array
    answer.shown.needReboot[]: optional object
    answer.shown.needReboot[].id: string
    answer.shown.needReboot[].isDown: optional boolean
    answer.shown.needReboot[].isUnreachable: optional boolean
    answer.shown.needReboot[].name: string
    answer.shown.needReboot[].owner: optional string
    answer.shown.needReboot[].steadyReplicas: optional number
    answer.shown.notices: optional array
    answer.shown.notices[]: optional object
    answer.shown.notices[].command: optional string
    answer.shown.notices[].kind: string
    answer.shown.notices[].nodes: array
    answer.shown.notices[].nodes[]: optional object
    answer.shown.notices[].nodes[].id: string
    answer.shown.notices[].nodes[].isDown: optional boolean
    answer.shown.notices[].nodes[].isUnreachable: optional boolean
    answer.shown.notices[].nodes[].name: string
    answer.shown.notices[].nodes[].owner: optional string
    answer.shown.notices[].nodes[].steadyReplicas: optional number
    answer.shown.notices[].owner: optional string
    answer.shown.notices[].services: array
    answer.shown.notices[].services[]: optional object
    answer.shown.notices[].services[].id: string
    answer.shown.notices[].services[].isDown: optional boolean
    answer.shown.notices[].services[].isUnreachable: optional boolean
    answer.shown.notices[].services[].name: string
    answer.shown.notices[].services[].owner: optional string
    answer.shown.notices[].services[].steadyReplicas: optional number
    answer.shown.notices[].text: string
    answer.shown.notices[].title: optional string
    answer.shown.previewProblems: optional array
    answer.shown.previewProblems[]: optional object
    answer.shown.previewProblems[].cause: string
    answer.shown.previewProblems[].consequences: array
    answer.shown.previewProblems[].consequences[]: optional object
    answer.shown.previewProblems[].consequences[].service: optional string
    answer.shown.previewProblems[].consequences[].text: string
    answer.shown.previewProblems[].endedMs: optional number
    answer.shown.previewProblems[].evidence: object
    answer.shown.previewProblems[].evidence.deploy: optional object
    answer.shown.previewProblems[].evidence.deploy.atMs: number
    answer.shown.previewProblems[].evidence.deploy.by: optional string
    answer.shown.previewProblems[].evidence.deploy.changed: array
    answer.shown.previewProblems[].evidence.deploy.changed[]: optional string
    answer.shown.previewProblems[].evidence.deploy.stack: optional string
    answer.shown.previewProblems[].evidence.deploy.stackVersion: optional number
    answer.shown.previewProblems[].evidence.deploy.version: number
    answer.shown.previewProblems[].evidence.exitCode: optional number
    answer.shown.previewProblems[].evidence.healthOutput: optional string
    answer.shown.previewProblems[].evidence.logLines: optional array
    answer.shown.previewProblems[].evidence.logLines[]: optional string
    answer.shown.previewProblems[].evidence.outOfMemory: optional boolean
    answer.shown.previewProblems[].evidence.task: optional string
    answer.shown.previewProblems[].id: string
    answer.shown.previewProblems[].impact: optional object
    answer.shown.previewProblems[].impact.outages: optional array
    answer.shown.previewProblems[].impact.outages[]: optional object
    answer.shown.previewProblems[].impact.outages[].endedMs: optional number
    answer.shown.previewProblems[].impact.outages[].name: string
    answer.shown.previewProblems[].impact.outages[].node: optional string
    answer.shown.previewProblems[].impact.outages[].service: string
    answer.shown.previewProblems[].impact.outages[].startedMs: number
    answer.shown.previewProblems[].impact.outlook: string
    answer.shown.previewProblems[].impact.summary: optional string
    answer.shown.previewProblems[].isExpected: optional boolean
    answer.shown.previewProblems[].isOfPreview: optional boolean
    answer.shown.previewProblems[].kind: '"access-port" | "certificate" | "closed-ports" | "crash-loop" | "differing-states" | "disk" | "edge" | "engine" | "failed-backup" | "failed-job" | "failing-check" | "failing-disk" | "failing-loop" | "failing-site" | "frozen-tasks" | "full-audit" | "left-data" | "lost-node" | "lost-rules" | "missing-replicas" | "mixed-versions" | "network" | "no-evidence" | "notifications" | "quorum" | "reboot" | "rejected-tasks" | "restore-on-loss" | "second-cluster" | "stalled-writes" | "unreachable-site" | "update" | "waiting-logins" | "waiting-tasks" | "waiting-volume"'
    answer.shown.previewProblems[].lostManagers: optional array
    answer.shown.previewProblems[].lostManagers[]: optional string
    answer.shown.previewProblems[].needsAction: optional boolean
    answer.shown.previewProblems[].next: object
    answer.shown.previewProblems[].next.alternatives: optional array
    answer.shown.previewProblems[].next.alternatives[]: optional object
    answer.shown.previewProblems[].next.alternatives[].command: string
    answer.shown.previewProblems[].next.alternatives[].loses: optional string
    answer.shown.previewProblems[].next.alternatives[].runsOn: optional object
    answer.shown.previewProblems[].next.alternatives[].runsOn.kind: '"cluster" | "manager-root" | "skepd" | "system" | "user-shell"'
    answer.shown.previewProblems[].next.alternatives[].runsOn.node: optional object
    answer.shown.previewProblems[].next.alternatives[].runsOn.node.id: string
    answer.shown.previewProblems[].next.alternatives[].runsOn.node.name: string
    answer.shown.previewProblems[].next.alternatives[].text: string
    answer.shown.previewProblems[].next.command: optional string
    answer.shown.previewProblems[].next.intro: optional string
    answer.shown.previewProblems[].next.runsOn: optional object
    answer.shown.previewProblems[].next.runsOn.kind: '"cluster" | "manager-root" | "skepd" | "system" | "user-shell"'
    answer.shown.previewProblems[].next.runsOn.node: optional object
    answer.shown.previewProblems[].next.runsOn.node.id: string
    answer.shown.previewProblems[].next.runsOn.node.name: string
    answer.shown.previewProblems[].next.text: string
    answer.shown.previewProblems[].nodes: array
    answer.shown.previewProblems[].nodes[]: optional object
    answer.shown.previewProblems[].nodes[].id: string
    answer.shown.previewProblems[].nodes[].isDown: optional boolean
    answer.shown.previewProblems[].nodes[].isUnreachable: optional boolean
    answer.shown.previewProblems[].nodes[].name: string
    answer.shown.previewProblems[].nodes[].owner: optional string
    answer.shown.previewProblems[].nodes[].steadyReplicas: optional number
    answer.shown.previewProblems[].owner: optional string
    answer.shown.previewProblems[].services: array
    answer.shown.previewProblems[].services[]: optional object
    answer.shown.previewProblems[].services[].id: string
    answer.shown.previewProblems[].services[].isDown: optional boolean
    answer.shown.previewProblems[].services[].isUnreachable: optional boolean
    answer.shown.previewProblems[].services[].name: string
    answer.shown.previewProblems[].services[].owner: optional string
    answer.shown.previewProblems[].services[].steadyReplicas: optional number
    answer.shown.previewProblems[].severity: '"critical" | "warning"'
    answer.shown.previewProblems[].startedMs: number
    answer.shown.previewProblems[].title: string
    answer.shown.problems: array
    answer.shown.problems[]: optional object
    answer.shown.problems[].cause: string
    answer.shown.problems[].consequences: array
    answer.shown.problems[].consequences[]: optional object
    answer.shown.problems[].consequences[].service: optional string
    answer.shown.problems[].consequences[].text: string
    answer.shown.problems[].endedMs: optional number
    answer.shown.problems[].evidence: object
    answer.shown.problems[].evidence.deploy: optional object
    answer.shown.problems[].evidence.deploy.atMs: number
    answer.shown.problems[].evidence.deploy.by: optional string
    answer.shown.problems[].evidence.deploy.changed: array
    answer.shown.problems[].evidence.deploy.changed[]: optional string
    answer.shown.problems[].evidence.deploy.stack: optional string
    answer.shown.problems[].evidence.deploy.stackVersion: optional number
    answer.shown.problems[].evidence.deploy.version: number
    answer.shown.problems[].evidence.exitCode: optional number
    answer.shown.problems[].evidence.healthOutput: optional string
    answer.shown.problems[].evidence.logLines: optional array
    answer.shown.problems[].evidence.logLines[]: optional string
    answer.shown.problems[].evidence.outOfMemory: optional boolean
    answer.shown.problems[].evidence.task: optional string
    answer.shown.problems[].id: string
    answer.shown.problems[].impact: optional object
    answer.shown.problems[].impact.outages: optional array
    answer.shown.problems[].impact.outages[]: optional object
    answer.shown.problems[].impact.outages[].endedMs: optional number
    answer.shown.problems[].impact.outages[].name: string
    answer.shown.problems[].impact.outages[].node: optional string
    answer.shown.problems[].impact.outages[].service: string
    answer.shown.problems[].impact.outages[].startedMs: number
    answer.shown.problems[].impact.outlook: string
    answer.shown.problems[].impact.summary: optional string
    answer.shown.problems[].isExpected: optional boolean
    answer.shown.problems[].isOfPreview: optional boolean
    answer.shown.problems[].kind: '"access-port" | "certificate" | "closed-ports" | "crash-loop" | "differing-states" | "disk" | "edge" | "engine" | "failed-backup" | "failed-job" | "failing-check" | "failing-disk" | "failing-loop" | "failing-site" | "frozen-tasks" | "full-audit" | "left-data" | "lost-node" | "lost-rules" | "missing-replicas" | "mixed-versions" | "network" | "no-evidence" | "notifications" | "quorum" | "reboot" | "rejected-tasks" | "restore-on-loss" | "second-cluster" | "stalled-writes" | "unreachable-site" | "update" | "waiting-logins" | "waiting-tasks" | "waiting-volume"'
    answer.shown.problems[].lostManagers: optional array
    answer.shown.problems[].lostManagers[]: optional string
    answer.shown.problems[].needsAction: optional boolean
    answer.shown.problems[].next: object
    answer.shown.problems[].next.alternatives: optional array
    answer.shown.problems[].next.alternatives[]: optional object
    answer.shown.problems[].next.alternatives[].command: string
    answer.shown.problems[].next.alternatives[].loses: optional string
    answer.shown.problems[].next.alternatives[].runsOn: optional object
    answer.shown.problems[].next.alternatives[].runsOn.kind: '"cluster" | "manager-root" | "skepd" | "system" | "user-shell"'
    answer.shown.problems[].next.alternatives[].runsOn.node: optional object
    answer.shown.problems[].next.alternatives[].runsOn.node.id: string
    answer.shown.problems[].next.alternatives[].runsOn.node.name: string
    answer.shown.problems[].next.alternatives[].text: string
    answer.shown.problems[].next.command: optional string
    answer.shown.problems[].next.intro: optional string
    answer.shown.problems[].next.runsOn: optional object
    answer.shown.problems[].next.runsOn.kind: '"cluster" | "manager-root" | "skepd" | "system" | "user-shell"'
    answer.shown.problems[].next.runsOn.node: optional object
    answer.shown.problems[].next.runsOn.node.id: string
    answer.shown.problems[].next.runsOn.node.name: string
    answer.shown.problems[].next.text: string
    answer.shown.problems[].nodes: array
    answer.shown.problems[].nodes[]: optional object
    answer.shown.problems[].nodes[].id: string
    answer.shown.problems[].nodes[].isDown: optional boolean
    answer.shown.problems[].nodes[].isUnreachable: optional boolean
    answer.shown.problems[].nodes[].name: string
    answer.shown.problems[].nodes[].owner: optional string
    answer.shown.problems[].nodes[].steadyReplicas: optional number
    answer.shown.problems[].owner: optional string
    answer.shown.problems[].services: array
    answer.shown.problems[].services[]: optional object
    answer.shown.problems[].services[].id: string
    answer.shown.problems[].services[].isDown: optional boolean
    answer.shown.problems[].services[].isUnreachable: optional boolean
    answer.shown.problems[].services[].name: string
    answer.shown.problems[].services[].owner: optional string
    answer.shown.problems[].services[].steadyReplicas: optional number
    answer.shown.problems[].severity: '"critical" | "warning"'
    answer.shown.problems[].startedMs: number
    answer.shown.problems[].title: string
    answer.shown.services: optional array
    answer.shown.services[]: optional object
    answer.shown.services[].id: string
    answer.shown.services[].isOk: boolean
    answer.shown.services[].name: string
    answer.shown.services[].problem: optional string
    answer.shown.services[].ready: number
    answer.shown.services[].reason: string
    answer.shown.services[].state: '"asleep" | "degraded" | "down" | "ended" | "starting" | "stopped" | "updating" | "well"'
    answer.shown.services[].wanted: number
    answer.shown.settling: optional boolean
    answer.shown.stacks: optional array
    answer.shown.stacks[]: optional string
    answer.shown.twinWriters: optional array
    answer.shown.twinWriters[]: optional object
    answer.shown.twinWriters[].owner: optional string
    answer.shown.twinWriters[].services: array
    answer.shown.twinWriters[].services[]: optional string
    answer.shown.twinWriters[].storage: string
    answer.state: object
    answer.state.nodes: array
    answer.state.nodes[]: optional object
    answer.state.nodes[].addr: string
    answer.state.nodes[].availability: '"active" | "drain" | "pause"'
    answer.state.nodes[].cpus: number
    answer.state.nodes[].description: optional object
    answer.state.nodes[].description.architecture: string
    answer.state.nodes[].description.engineLabels: object
    answer.state.nodes[].description.engineLabels.*: optional string
    answer.state.nodes[].description.hostname: string
    answer.state.nodes[].description.os: string
    answer.state.nodes[].engine: string
    answer.state.nodes[].id: string
    answer.state.nodes[].isAnswering: optional boolean
    answer.state.nodes[].labels: object
    answer.state.nodes[].labels.*: optional string
    answer.state.nodes[].memoryBytes: number
    answer.state.nodes[].message: optional string
    answer.state.nodes[].name: string
    answer.state.nodes[].reachability: optional "leader" | "reachable" | "unreachable"
    answer.state.nodes[].reason: optional object
    answer.state.nodes[].reason.address: optional string
    answer.state.nodes[].reason.kind: '"address-gone" | "address-taken" | "left" | "lost" | "manager-moved" | "no-heartbeat" | "restored" | "shutdown"'
    answer.state.nodes[].role: '"manager" | "worker"'
    answer.state.nodes[].skep: string
    answer.state.nodes[].state: '"disconnected" | "down" | "ready" | "unknown"'
    answer.state.services: array
    answer.state.services[]: optional object
    answer.state.services[].constraints: optional array
    answer.state.services[].constraints[]: optional string
    answer.state.services[].createdMs: number
    answer.state.services[].heldBy: optional string
    answer.state.services[].id: string
    answer.state.services[].image: string
    answer.state.services[].invalidLabels: optional array
    answer.state.services[].invalidLabels[]: optional string
    answer.state.services[].labels: object
    answer.state.services[].labels.*: optional string
    answer.state.services[].limitBytes: number
    answer.state.services[].limitCpus: number
    answer.state.services[].mode: '"global" | "global-job" | "replicated" | "replicated-job"'
    answer.state.services[].name: string
    answer.state.services[].nextRunMs: optional number
    answer.state.services[].owner: optional string
    answer.state.services[].ports: array
    answer.state.services[].ports[]: optional string
    answer.state.services[].replicas: optional number
    answer.state.services[].reservedBytes: number
    answer.state.services[].reservedCpus: number
    answer.state.services[].role: optional "command" | "elsewhere" | "one-off" | "periodic" | "scheduled" | "server" | "stopped"
    answer.state.services[].serve: optional "all" | "one"
    answer.state.services[].stack: optional string
    answer.state.services[].update: optional object
    answer.state.services[].update.canary: optional "promoted" | "replacing" | "waiting"
    answer.state.services[].update.completedMs: optional number
    answer.state.services[].update.message: string
    answer.state.services[].update.reason: optional object
    answer.state.services[].update.reason.detail: optional string
    answer.state.services[].update.reason.kind: '"awaits-services" | "canary-waits" | "no-place" | "ran-before" | "task-failed" | "timed-out"'
    answer.state.services[].update.reason.taskId: optional string
    answer.state.services[].update.reason.timeout: optional string
    answer.state.services[].update.replaces: optional number
    answer.state.services[].update.startedMs: number
    answer.state.services[].update.state: '"completed" | "paused" | "rollback_completed" | "rollback_paused" | "rollback_started" | "updating"'
    answer.state.services[].version: number
    answer.state.services[].waitsFor: optional string
    answer.state.tasks: array
    answer.state.tasks[]: optional object
    answer.state.tasks[].check: optional object
    answer.state.tasks[].check.detail: string
    answer.state.tasks[].check.isUnfit: optional boolean
    answer.state.tasks[].check.passes: boolean
    answer.state.tasks[].createdMs: number
    answer.state.tasks[].desired: '"complete" | "ready" | "remove" | "running" | "shutdown"'
    answer.state.tasks[].exitCode: optional number
    answer.state.tasks[].id: string
    answer.state.tasks[].message: optional string
    answer.state.tasks[].node: string
    answer.state.tasks[].outOfTouch: optional boolean
    answer.state.tasks[].reason: optional object
    answer.state.tasks[].reason.address: optional string
    answer.state.tasks[].reason.bytes: optional number
    answer.state.tasks[].reason.call: optional "start" | "stop"
    answer.state.tasks[].reason.cause: optional "out-of-memory" | "unhealthy"
    answer.state.tasks[].reason.code: optional number
    answer.state.tasks[].reason.dependencies: optional array
    answer.state.tasks[].reason.dependencies[]: optional object
    answer.state.tasks[].reason.dependencies[].condition: '"completed" | "healthy" | "started"'
    answer.state.tasks[].reason.dependencies[].service: string
    answer.state.tasks[].reason.detail: optional string
    answer.state.tasks[].reason.fault: optional "missing" | "replaced"
    answer.state.tasks[].reason.filter: optional "address" | "constraints" | "container" | "devices" | "encryption" | "hostPort" | "level" | "maxReplicas" | "networks" | "platform" | "plugins" | "ready" | "resources" | "runtime" | "volumes"
    answer.state.tasks[].reason.hostname: optional string
    answer.state.tasks[].reason.hostnames: optional array
    answer.state.tasks[].reason.hostnames[]: optional string
    answer.state.tasks[].reason.image: optional string
    answer.state.tasks[].reason.isRestore: optional boolean
    answer.state.tasks[].reason.kind: '"address-in-use" | "cannot-take-over" | "copy-in-use" | "device-in-use" | "disputed" | "dump-only" | "earlier-writer" | "engine-ended" | "exit" | "home" | "home-soon" | "leftover-writer" | "migration" | "no-address" | "no-container" | "no-image" | "no-longer-fits" | "no-node" | "node-down" | "node-refuses" | "node-shutdown" | "nodes-unheard" | "not-healthy-yet" | "not-listening" | "not-recovered" | "other" | "outdated-copy" | "port-taken" | "pulling" | "services" | "silent-path" | "slow-engine" | "split-homes" | "start-period" | "unpacking" | "update-held" | "volume-fault" | "volume-moving"'
    answer.state.tasks[].reason.mounts: optional array
    answer.state.tasks[].reason.mounts[]: optional string
    answer.state.tasks[].reason.ms: optional number
    answer.state.tasks[].reason.network: optional string
    answer.state.tasks[].reason.networkName: optional string
    answer.state.tasks[].reason.node: optional string
    answer.state.tasks[].reason.noteFile: optional string
    answer.state.tasks[].reason.obstacle: optional object
    answer.state.tasks[].reason.otherPorts: optional array
    answer.state.tasks[].reason.otherPorts[]: optional number
    answer.state.tasks[].reason.path: optional string
    answer.state.tasks[].reason.port: optional number
    answer.state.tasks[].reason.refusal: optional string
    answer.state.tasks[].reason.refusals: optional array
    answer.state.tasks[].reason.refusals[]: optional object
    answer.state.tasks[].reason.refusals[].filter: '"address" | "constraints" | "container" | "devices" | "encryption" | "hostPort" | "level" | "maxReplicas" | "networks" | "platform" | "plugins" | "ready" | "resources" | "runtime" | "volumes"'
    answer.state.tasks[].reason.refusals[].nodes: optional number
    answer.state.tasks[].reason.run: optional string
    answer.state.tasks[].reason.size: optional number
    answer.state.tasks[].reason.swarmService: optional string
    answer.state.tasks[].reason.task: optional string
    answer.state.tasks[].reason.taskName: optional string
    answer.state.tasks[].reason.unmounted: optional string
    answer.state.tasks[].reason.volumes: optional array
    answer.state.tasks[].reason.volumes[]: optional string
    answer.state.tasks[].reason.writer: optional string
    answer.state.tasks[].service: string
    answer.state.tasks[].sinceMs: number
    answer.state.tasks[].slot: number
    answer.state.tasks[].state: '"accepted" | "assigned" | "complete" | "failed" | "new" | "orphaned" | "pending" | "preparing" | "ready" | "rejected" | "remove" | "running" | "shutdown" | "starting"'
    answer.state.tasks[].unhealthy: optional boolean
    answer.state.tasks[].version: number
    answer.usage: optional object
    answer.usage.nodes: object
    answer.usage.nodes.*: optional array
    answer.usage.nodes.*[]: optional number
    answer.usage.services: object
    answer.usage.services.*: optional array
    answer.usage.services.*[]: optional number
GET /skep/v1/live/timeline:
  takes:
    role: '"admin" | "deploy" | "read"'
    query from: optional number
    query to: optional number
    query buckets: optional number
  gives:
    status: "200"
    answer: object
    answer.counts: object
    answer.counts.deploy: array
    answer.counts.deploy[]: optional number
    answer.counts.election: array
    answer.counts.election[]: optional number
    answer.counts.failure: array
    answer.counts.failure[]: optional number
    answer.counts.health: array
    answer.counts.health[]: optional number
    answer.counts.node: array
    answer.counts.node[]: optional number
    answer.events: array
    answer.events[]: optional object
    answer.events[].atMs: number
    answer.events[].count: optional number
    answer.events[].deploy: optional object
    answer.events[].deploy.by: optional string
    answer.events[].deploy.changed: array
    answer.events[].deploy.changed[]: optional string
    answer.events[].deploy.version: number
    answer.events[].id: string
    answer.events[].kind: '"deploy" | "election" | "failure" | "health" | "node"'
    answer.events[].lastMs: optional number
    answer.events[].node: optional string
    answer.events[].owner: optional string
    answer.events[].parts: optional array
    answer.events[].parts[]: optional object
    answer.events[].parts[].atMs: number
    answer.events[].parts[].text: string
    answer.events[].service: optional string
    answer.events[].task: optional string
    answer.events[].text: string
    answer.gaps: array
    answer.gaps[]: optional array
    answer.gaps[][]: optional number
    answer.problems: optional array
    answer.problems[]: optional object
    answer.problems[].cause: string
    answer.problems[].consequences: array
    answer.problems[].consequences[]: optional object
    answer.problems[].consequences[].service: optional string
    answer.problems[].consequences[].text: string
    answer.problems[].endedMs: optional number
    answer.problems[].evidence: object
    answer.problems[].evidence.deploy: optional object
    answer.problems[].evidence.deploy.atMs: number
    answer.problems[].evidence.deploy.by: optional string
    answer.problems[].evidence.deploy.changed: array
    answer.problems[].evidence.deploy.changed[]: optional string
    answer.problems[].evidence.deploy.stack: optional string
    answer.problems[].evidence.deploy.stackVersion: optional number
    answer.problems[].evidence.deploy.version: number
    answer.problems[].evidence.exitCode: optional number
    answer.problems[].evidence.healthOutput: optional string
    answer.problems[].evidence.logLines: optional array
    answer.problems[].evidence.logLines[]: optional string
    answer.problems[].evidence.outOfMemory: optional boolean
    answer.problems[].evidence.task: optional string
    answer.problems[].id: string
    answer.problems[].impact: optional object
    answer.problems[].impact.outages: optional array
    answer.problems[].impact.outages[]: optional object
    answer.problems[].impact.outages[].endedMs: optional number
    answer.problems[].impact.outages[].name: string
    answer.problems[].impact.outages[].node: optional string
    answer.problems[].impact.outages[].service: string
    answer.problems[].impact.outages[].startedMs: number
    answer.problems[].impact.outlook: string
    answer.problems[].impact.summary: optional string
    answer.problems[].isExpected: optional boolean
    answer.problems[].isOfPreview: optional boolean
    answer.problems[].kind: '"access-port" | "certificate" | "closed-ports" | "crash-loop" | "differing-states" | "disk" | "edge" | "engine" | "failed-backup" | "failed-job" | "failing-check" | "failing-disk" | "failing-loop" | "failing-site" | "frozen-tasks" | "full-audit" | "left-data" | "lost-node" | "lost-rules" | "missing-replicas" | "mixed-versions" | "network" | "no-evidence" | "notifications" | "quorum" | "reboot" | "rejected-tasks" | "restore-on-loss" | "second-cluster" | "stalled-writes" | "unreachable-site" | "update" | "waiting-logins" | "waiting-tasks" | "waiting-volume"'
    answer.problems[].lostManagers: optional array
    answer.problems[].lostManagers[]: optional string
    answer.problems[].needsAction: optional boolean
    answer.problems[].next: object
    answer.problems[].next.alternatives: optional array
    answer.problems[].next.alternatives[]: optional object
    answer.problems[].next.alternatives[].command: string
    answer.problems[].next.alternatives[].loses: optional string
    answer.problems[].next.alternatives[].runsOn: optional object
    answer.problems[].next.alternatives[].runsOn.kind: '"cluster" | "manager-root" | "skepd" | "system" | "user-shell"'
    answer.problems[].next.alternatives[].runsOn.node: optional object
    answer.problems[].next.alternatives[].runsOn.node.id: string
    answer.problems[].next.alternatives[].runsOn.node.name: string
    answer.problems[].next.alternatives[].text: string
    answer.problems[].next.command: optional string
    answer.problems[].next.intro: optional string
    answer.problems[].next.runsOn: optional object
    answer.problems[].next.runsOn.kind: '"cluster" | "manager-root" | "skepd" | "system" | "user-shell"'
    answer.problems[].next.runsOn.node: optional object
    answer.problems[].next.runsOn.node.id: string
    answer.problems[].next.runsOn.node.name: string
    answer.problems[].next.text: string
    answer.problems[].nodes: array
    answer.problems[].nodes[]: optional object
    answer.problems[].nodes[].id: string
    answer.problems[].nodes[].isDown: optional boolean
    answer.problems[].nodes[].isUnreachable: optional boolean
    answer.problems[].nodes[].name: string
    answer.problems[].nodes[].owner: optional string
    answer.problems[].nodes[].steadyReplicas: optional number
    answer.problems[].owner: optional string
    answer.problems[].services: array
    answer.problems[].services[]: optional object
    answer.problems[].services[].id: string
    answer.problems[].services[].isDown: optional boolean
    answer.problems[].services[].isUnreachable: optional boolean
    answer.problems[].services[].name: string
    answer.problems[].services[].owner: optional string
    answer.problems[].services[].steadyReplicas: optional number
    answer.problems[].severity: '"critical" | "warning"'
    answer.problems[].startedMs: number
    answer.problems[].title: string
    answer.recordedFromMs: number
GET /skep/v1/live/usage:
  takes:
    role: '"admin" | "deploy" | "read"'
    query by: optional "node" | "service"
    query node: optional string
    query service: optional string
    query tasks: optional string
    query from: optional number
    query to: optional number
    query points: optional number
  gives:
    status: "200"
    answer: object
    answer.lines: array
    answer.lines[]: optional object
    answer.lines[].cpu: array
    answer.lines[].cpu[]: optional null | number
    answer.lines[].id: string
    answer.lines[].memoryBytes: array
    answer.lines[].memoryBytes[]: optional null | number
    answer.timesMs: array
    answer.timesMs[]: optional number
GET /skep/v1/logs:
  takes:
    role: '"admin" | "deploy" | "read"'
    query name: optional string
    query name, repeated: optional any
    query stack: optional string
    query stack, repeated: optional any
    query task: optional string
    query task, repeated: optional any
    query slot: optional number
    query node: optional string
    query grep: optional string
    query fixed: optional boolean
    query ignore-case: optional boolean
    query since: optional string
    query until: optional string
    query tail: optional string
    query last: optional number
    query kept: optional boolean
    query follow: optional boolean
  gives:
    status: "200"
    answer: object
    answer.createdMs: optional number
    answer.host: optional string
    answer.id: optional string
    answer.isRemoved: optional boolean
    answer.kind: '"dropped" | "end" | "line" | "missing" | "start" | "task"'
    answer.node: optional string
    answer.nowMs: optional number
    answer.runOf: optional string
    answer.service: optional string
    answer.serviceId: optional string
    answer.slot: optional number
    answer.stack: optional string
    answer.stream: optional "stderr" | "stdout"
    answer.task: optional string
    answer.text: optional string
    answer.time: optional string
    answer.version: optional number
GET /skep/v1/managers:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: object
    answer.Fingerprint: optional string
    answer.Managers: array
    answer.Managers[]: optional object
    answer.Managers[].Address: string
    answer.Managers[].Error: optional string
    answer.Managers[].ID: string
    answer.Managers[].Names: array
    answer.Managers[].Names[]: optional string
    answer.Managers[].Node: string
    answer.Managers[].State: '"down" | "failed" | "listening" | "unknown"'
    answer.Names: array
    answer.Names[]: optional string
    answer.Port: optional number
GET /skep/v1/migration/services:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: array
    answer[]: optional object
    answer[].ID: string
    answer[].Migration: object
    answer[].Migration.heading: optional "out" | "skep" | "swarm"
    answer[].Migration.places: array
    answer[].Migration.places[]: optional object
    answer[].Migration.places[].nodeId: string
    answer[].Migration.places[].slot: number
    answer[].Migration.places[].volumes: array
    answer[].Migration.places[].volumes[]: optional object
    answer[].Migration.places[].volumes[].name: string
    answer[].Migration.places[].volumes[].target: string
    answer[].Migration.skepDigest: optional string
    answer[].Migration.stage: '"held" | "prepared" | "serving" | "standby"'
    answer[].Migration.swarmDigest: string
    answer[].Migration.swarmId: string
    answer[].Migration.way: optional "idle" | "overlap" | "restart"
    answer[].Name: string
    answer[].Spec: object
    answer[].Spec.EndpointSpec: optional object
    answer[].Spec.EndpointSpec.Mode: optional "dnsrr" | "vip"
    answer[].Spec.EndpointSpec.Ports: optional array
    answer[].Spec.EndpointSpec.Ports[]: optional object
    answer[].Spec.EndpointSpec.Ports[].Name: optional string
    answer[].Spec.EndpointSpec.Ports[].Protocol: optional "sctp" | "tcp" | "udp"
    answer[].Spec.EndpointSpec.Ports[].PublishMode: optional "host" | "ingress"
    answer[].Spec.EndpointSpec.Ports[].PublishedPort: optional number
    answer[].Spec.EndpointSpec.Ports[].TargetPort: optional number
    answer[].Spec.Labels: optional object
    answer[].Spec.Labels.*: optional string
    answer[].Spec.Mode: optional object
    answer[].Spec.Mode.Global: optional object
    answer[].Spec.Mode.GlobalJob: optional object
    answer[].Spec.Mode.Replicated: optional object
    answer[].Spec.Mode.Replicated.Replicas: optional number
    answer[].Spec.Mode.ReplicatedJob: optional object
    answer[].Spec.Mode.ReplicatedJob.MaxConcurrent: optional number
    answer[].Spec.Mode.ReplicatedJob.TotalCompletions: optional number
    answer[].Spec.Name: optional string
    answer[].Spec.Networks: optional array
    answer[].Spec.Networks[]: optional object
    answer[].Spec.Networks[].Addresses: optional array
    answer[].Spec.Networks[].Addresses[]: optional string
    answer[].Spec.Networks[].Aliases: optional array
    answer[].Spec.Networks[].Aliases[]: optional string
    answer[].Spec.Networks[].DriverOpts: optional object
    answer[].Spec.Networks[].DriverOpts.*: optional string
    answer[].Spec.Networks[].Target: optional string
    answer[].Spec.RollbackConfig: optional object
    answer[].Spec.RollbackConfig.Delay: optional number
    answer[].Spec.RollbackConfig.FailureAction: optional "continue" | "pause" | "rollback"
    answer[].Spec.RollbackConfig.MaxFailureRatio: optional number
    answer[].Spec.RollbackConfig.Monitor: optional number
    answer[].Spec.RollbackConfig.Order: optional "start-first" | "stop-first"
    answer[].Spec.RollbackConfig.Parallelism: optional number
    answer[].Spec.TaskTemplate: optional object
    answer[].Spec.TaskTemplate.ContainerSpec: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.Args: optional array
    answer[].Spec.TaskTemplate.ContainerSpec.Args[]: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.CapabilityAdd: optional array
    answer[].Spec.TaskTemplate.ContainerSpec.CapabilityAdd[]: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.CapabilityDrop: optional array
    answer[].Spec.TaskTemplate.ContainerSpec.CapabilityDrop[]: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Command: optional array
    answer[].Spec.TaskTemplate.ContainerSpec.Command[]: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Configs: optional array
    answer[].Spec.TaskTemplate.ContainerSpec.Configs[]: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.Configs[].ConfigID: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Configs[].ConfigName: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Configs[].File: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.Configs[].File.GID: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Configs[].File.Mode: optional number
    answer[].Spec.TaskTemplate.ContainerSpec.Configs[].File.Name: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Configs[].File.UID: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Configs[].Runtime: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.DNSConfig: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.DNSConfig.Nameservers: optional array
    answer[].Spec.TaskTemplate.ContainerSpec.DNSConfig.Nameservers[]: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.DNSConfig.Options: optional array
    answer[].Spec.TaskTemplate.ContainerSpec.DNSConfig.Options[]: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.DNSConfig.Search: optional array
    answer[].Spec.TaskTemplate.ContainerSpec.DNSConfig.Search[]: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Dir: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Env: optional array
    answer[].Spec.TaskTemplate.ContainerSpec.Env[]: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.Check: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.Check.Cmd: optional array
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.Check.Cmd[]: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.Check.IntervalMs: optional number
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.Check.Path: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.Check.Port: optional number
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.Check.Standby: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Cmd: optional array
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Cmd[]: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Path: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Port: optional number
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.Devices: optional array
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.Devices[]: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.EngineOptions: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.Gpus: optional array
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.Gpus[]: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.PostStart: optional array
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.PostStart[]: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Cmd: optional array
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Cmd[]: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Env: optional array
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Env[]: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Privileged: optional boolean
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.PostStart[].User: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.PostStart[].WorkingDir: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.PreStop: optional array
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.PreStop[]: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Cmd: optional array
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Cmd[]: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Env: optional array
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Env[]: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Privileged: optional boolean
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.PreStop[].User: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.PreStop[].WorkingDir: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.Privileged: optional boolean
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.ShmSize: optional number
    answer[].Spec.TaskTemplate.ContainerSpec.FromLabels.StdinOnce: optional boolean
    answer[].Spec.TaskTemplate.ContainerSpec.Groups: optional array
    answer[].Spec.TaskTemplate.ContainerSpec.Groups[]: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Healthcheck: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.Healthcheck.Interval: optional number
    answer[].Spec.TaskTemplate.ContainerSpec.Healthcheck.Retries: optional number
    answer[].Spec.TaskTemplate.ContainerSpec.Healthcheck.StartInterval: optional number
    answer[].Spec.TaskTemplate.ContainerSpec.Healthcheck.StartPeriod: optional number
    answer[].Spec.TaskTemplate.ContainerSpec.Healthcheck.Test: optional array
    answer[].Spec.TaskTemplate.ContainerSpec.Healthcheck.Test[]: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Healthcheck.Timeout: optional number
    answer[].Spec.TaskTemplate.ContainerSpec.Hostname: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Hosts: optional array
    answer[].Spec.TaskTemplate.ContainerSpec.Hosts[]: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Image: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Init: optional boolean
    answer[].Spec.TaskTemplate.ContainerSpec.Isolation: optional "default" | "hyperv" | "process"
    answer[].Spec.TaskTemplate.ContainerSpec.Labels: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.Labels.*: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts: optional array
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[]: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].BindOptions: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].BindOptions.CreateMountpoint: optional boolean
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].BindOptions.NonRecursive: optional boolean
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].BindOptions.Propagation: optional "private" | "rprivate" | "rshared" | "rslave" | "shared" | "slave"
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].BindOptions.ReadOnlyForceRecursive: optional boolean
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].BindOptions.ReadOnlyNonRecursive: optional boolean
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].ClusterOptions: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].Consistency: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].ImageOptions: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].ImageOptions.Subpath: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].ReadOnly: optional boolean
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].Source: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].Target: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Mode: optional number
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options: optional array
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options[]: optional array
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options[][]: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.SizeBytes: optional number
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].Type: optional "bind" | "cluster" | "image" | "npipe" | "tmpfs" | "volume"
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Name: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Options: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Options.*: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Labels: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Labels.*: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.NoCopy: optional boolean
    answer[].Spec.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Subpath: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.OomScoreAdj: optional number
    answer[].Spec.TaskTemplate.ContainerSpec.OpenStdin: optional boolean
    answer[].Spec.TaskTemplate.ContainerSpec.Privileges: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.Privileges.AppArmor: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.Privileges.AppArmor.Mode: optional "default" | "disabled"
    answer[].Spec.TaskTemplate.ContainerSpec.Privileges.CredentialSpec: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.Privileges.CredentialSpec.Config: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Privileges.CredentialSpec.File: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Privileges.CredentialSpec.Registry: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Privileges.NoNewPrivileges: optional boolean
    answer[].Spec.TaskTemplate.ContainerSpec.Privileges.SELinuxContext: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Disable: optional boolean
    answer[].Spec.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Level: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Role: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Type: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.User: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Privileges.Seccomp: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.Privileges.Seccomp.Mode: optional "custom" | "default" | "unconfined"
    answer[].Spec.TaskTemplate.ContainerSpec.Privileges.Seccomp.Profile: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.ReadOnly: optional boolean
    answer[].Spec.TaskTemplate.ContainerSpec.Secrets: optional array
    answer[].Spec.TaskTemplate.ContainerSpec.Secrets[]: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.Secrets[].File: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.Secrets[].File.GID: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Secrets[].File.Mode: optional number
    answer[].Spec.TaskTemplate.ContainerSpec.Secrets[].File.Name: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Secrets[].File.UID: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Secrets[].SecretID: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Secrets[].SecretName: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.StopGracePeriod: optional number
    answer[].Spec.TaskTemplate.ContainerSpec.StopSignal: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Sysctls: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.Sysctls.*: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.TTY: optional boolean
    answer[].Spec.TaskTemplate.ContainerSpec.Ulimits: optional array
    answer[].Spec.TaskTemplate.ContainerSpec.Ulimits[]: optional object
    answer[].Spec.TaskTemplate.ContainerSpec.Ulimits[].Hard: optional number
    answer[].Spec.TaskTemplate.ContainerSpec.Ulimits[].Name: optional string
    answer[].Spec.TaskTemplate.ContainerSpec.Ulimits[].Soft: optional number
    answer[].Spec.TaskTemplate.ContainerSpec.User: optional string
    answer[].Spec.TaskTemplate.ForceUpdate: optional number
    answer[].Spec.TaskTemplate.LogDriver: optional object
    answer[].Spec.TaskTemplate.LogDriver.Name: optional string
    answer[].Spec.TaskTemplate.LogDriver.Options: optional object
    answer[].Spec.TaskTemplate.LogDriver.Options.*: optional string
    answer[].Spec.TaskTemplate.NetworkAttachmentSpec: optional object
    answer[].Spec.TaskTemplate.NetworkAttachmentSpec.ContainerID: optional string
    answer[].Spec.TaskTemplate.Networks: optional array
    answer[].Spec.TaskTemplate.Networks[]: optional object
    answer[].Spec.TaskTemplate.Networks[].Addresses: optional array
    answer[].Spec.TaskTemplate.Networks[].Addresses[]: optional string
    answer[].Spec.TaskTemplate.Networks[].Aliases: optional array
    answer[].Spec.TaskTemplate.Networks[].Aliases[]: optional string
    answer[].Spec.TaskTemplate.Networks[].DriverOpts: optional object
    answer[].Spec.TaskTemplate.Networks[].DriverOpts.*: optional string
    answer[].Spec.TaskTemplate.Networks[].Target: optional string
    answer[].Spec.TaskTemplate.Placement: optional object
    answer[].Spec.TaskTemplate.Placement.Constraints: optional array
    answer[].Spec.TaskTemplate.Placement.Constraints[]: optional string
    answer[].Spec.TaskTemplate.Placement.MaxReplicas: optional number
    answer[].Spec.TaskTemplate.Placement.Platforms: optional array
    answer[].Spec.TaskTemplate.Placement.Platforms[]: optional object
    answer[].Spec.TaskTemplate.Placement.Platforms[].Architecture: optional string
    answer[].Spec.TaskTemplate.Placement.Platforms[].OS: optional string
    answer[].Spec.TaskTemplate.Placement.Preferences: optional array
    answer[].Spec.TaskTemplate.Placement.Preferences[]: optional object
    answer[].Spec.TaskTemplate.Placement.Preferences[].Spread: optional object
    answer[].Spec.TaskTemplate.Placement.Preferences[].Spread.SpreadDescriptor: optional string
    answer[].Spec.TaskTemplate.PluginSpec: optional any
    answer[].Spec.TaskTemplate.Resources: optional object
    answer[].Spec.TaskTemplate.Resources.Limits: optional object
    answer[].Spec.TaskTemplate.Resources.Limits.MemoryBytes: optional number
    answer[].Spec.TaskTemplate.Resources.Limits.NanoCPUs: optional number
    answer[].Spec.TaskTemplate.Resources.Limits.Pids: optional number
    answer[].Spec.TaskTemplate.Resources.MemorySwappiness: optional number
    answer[].Spec.TaskTemplate.Resources.Reservations: optional object
    answer[].Spec.TaskTemplate.Resources.Reservations.GenericResources: optional array
    answer[].Spec.TaskTemplate.Resources.Reservations.GenericResources[]: optional object
    answer[].Spec.TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec: optional object
    answer[].Spec.TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec.Kind: optional string
    answer[].Spec.TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec.Value: optional number
    answer[].Spec.TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec: optional object
    answer[].Spec.TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec.Kind: optional string
    answer[].Spec.TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec.Value: optional string
    answer[].Spec.TaskTemplate.Resources.Reservations.MemoryBytes: optional number
    answer[].Spec.TaskTemplate.Resources.Reservations.NanoCPUs: optional number
    answer[].Spec.TaskTemplate.Resources.SwapBytes: optional number
    answer[].Spec.TaskTemplate.RestartPolicy: optional object
    answer[].Spec.TaskTemplate.RestartPolicy.Condition: optional "any" | "none" | "on-failure"
    answer[].Spec.TaskTemplate.RestartPolicy.Delay: optional number
    answer[].Spec.TaskTemplate.RestartPolicy.MaxAttempts: optional number
    answer[].Spec.TaskTemplate.RestartPolicy.Window: optional number
    answer[].Spec.TaskTemplate.Runtime: optional "attachment" | "container" | "plugin"
    answer[].Spec.UpdateConfig: optional object
    answer[].Spec.UpdateConfig.Delay: optional number
    answer[].Spec.UpdateConfig.FailureAction: optional "continue" | "pause" | "rollback"
    answer[].Spec.UpdateConfig.MaxFailureRatio: optional number
    answer[].Spec.UpdateConfig.Monitor: optional number
    answer[].Spec.UpdateConfig.Order: optional "start-first" | "stop-first"
    answer[].Spec.UpdateConfig.Parallelism: optional number
    answer[].Version: number
GET /skep/v1/network/doctor:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: array
    answer[]: optional object
    answer[].level: '"ok" | "problem" | "warning"'
    answer[].message: string
    answer[].subject: string
GET /skep/v1/nodes/{}/evidence:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: object
    answer.evidence: array
    answer.evidence[]: optional object
    answer.evidence[].ageMs: optional number
    answer.evidence[].detail: optional string
    answer.evidence[].kind: '"commit" | "disk" | "loop" | "network" | "path" | "site"'
    answer.evidence[].node: optional object
    answer.evidence[].node.id: string
    answer.evidence[].node.isDown: optional boolean
    answer.evidence[].node.isUnreachable: optional boolean
    answer.evidence[].node.name: string
    answer.evidence[].node.owner: optional string
    answer.evidence[].node.steadyReplicas: optional number
    answer.evidence[].state: '"failing" | "not-checked" | "ok" | "overdue"'
    answer.evidence[].subject: optional string
GET /skep/v1/nodes/{}/loss:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: object
    answer.costs: array
    answer.costs[]: optional object
    answer.costs[].backupMs: optional number
    answer.costs[].kind: '"degraded" | "down" | "images" | "jobs" | "managers" | "replaced" | "sites" | "volumes"'
    answer.costs[].left: optional number
    answer.costs[].name: optional string
    answer.costs[].text: string
    answer.headline: string
    answer.isIndispensable: boolean
    answer.nodeId: string
GET /skep/v1/page/{}:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: bytes
GET /skep/v1/path:
  takes:
    role: '"admin"'
    query path: string
  gives:
    status: "200"
    answer: object
    answer.HasContent: boolean
    answer.IsShared: boolean
    answer.Kind: '"file" | "folder" | "missing" | "other" | "unknown"'
    answer.Stamp: string
GET /skep/v1/plans/{}:
  takes:
    role: '"admin" | "deploy"'
    query values: optional boolean
  gives:
    status: "200"
    answer: object
    answer.Finished: boolean
    answer.Objects: array
    answer.Objects[]: optional object
    answer.Objects[].Action: '"create" | "none" | "remove" | "update"'
    answer.Objects[].After: optional array
    answer.Objects[].After[]: optional string
    answer.Objects[].Changes: array
    answer.Objects[].Changes[]: optional object
    answer.Objects[].Changes[].Field: string
    answer.Objects[].Changes[].From: optional boolean | number | string
    answer.Objects[].Changes[].IsPrivate: optional boolean
    answer.Objects[].Changes[].To: optional boolean | number | string
    answer.Objects[].ID: string
    answer.Objects[].Kind: '"config" | "network" | "node" | "secret" | "service" | "swarm"'
    answer.Objects[].Left: optional number
    answer.Objects[].Moves: optional array
    answer.Objects[].Moves[]: optional object
    answer.Objects[].Moves[].Bytes: optional number
    answer.Objects[].Moves[].From: string
    answer.Objects[].Moves[].To: string
    answer.Objects[].Moves[].Volume: string
    answer.Objects[].Name: string
    answer.Objects[].Replaced: optional number
    answer.Objects[].Scale: optional object
    answer.Objects[].Scale.Max: number
    answer.Objects[].Scale.Min: number
    answer.Objects[].Scale.Pinned: boolean
    answer.Objects[].Scale.Replicas: number
    answer.Objects[].Started: optional number
    answer.Objects[].Stopped: optional number
    answer.Objects[].Tasks: optional array
    answer.Objects[].Tasks[]: optional object
    answer.Objects[].Tasks[].Action: '"replace" | "start" | "stop"'
    answer.Objects[].Tasks[].From: optional string
    answer.Objects[].Tasks[].Name: string
    answer.Objects[].Tasks[].To: optional string
    answer.Objects[].UpdateRules: optional object
    answer.Objects[].UpdateRules.DelayMs: number
    answer.Objects[].UpdateRules.FailureAction: '"continue" | "pause" | "rollback"'
    answer.Objects[].UpdateRules.MaxParallelism: optional number
    answer.Objects[].UpdateRules.Order: '"start-first" | "stop-first"'
    answer.Objects[].UpdateRules.Parallelism: number
    answer.Objects[].Waiting: optional array
    answer.Objects[].Waiting[]: optional object
    answer.Objects[].Waiting[].Cause: optional string
    answer.Objects[].Waiting[].Choice: optional object
    answer.Objects[].Waiting[].Choice.alternatives: array
    answer.Objects[].Waiting[].Choice.alternatives[]: optional object
    answer.Objects[].Waiting[].Choice.alternatives[].command: string
    answer.Objects[].Waiting[].Choice.alternatives[].loses: optional string
    answer.Objects[].Waiting[].Choice.alternatives[].runsOn: optional object
    answer.Objects[].Waiting[].Choice.alternatives[].runsOn.kind: '"cluster" | "manager-root" | "skepd" | "system" | "user-shell"'
    answer.Objects[].Waiting[].Choice.alternatives[].runsOn.node: optional object
    answer.Objects[].Waiting[].Choice.alternatives[].runsOn.node.id: string
    answer.Objects[].Waiting[].Choice.alternatives[].runsOn.node.name: string
    answer.Objects[].Waiting[].Choice.alternatives[].text: string
    answer.Objects[].Waiting[].Choice.intro: optional string
    answer.Objects[].Waiting[].Count: number
    answer.Objects[].Waiting[].Nodes: optional array
    answer.Objects[].Waiting[].Nodes[]: optional object
    answer.Objects[].Waiting[].Nodes[].Failures: optional number
    answer.Objects[].Waiting[].Nodes[].ID: string
    answer.Objects[].Waiting[].Nodes[].Node: string
    answer.Objects[].Waiting[].Nodes[].Refusal: optional string
    answer.Objects[].Waiting[].Nodes[].ServiceTasks: number
    answer.Objects[].Waiting[].Nodes[].Sickness: optional string
    answer.Objects[].Waiting[].Nodes[].Spread: optional array
    answer.Objects[].Waiting[].Nodes[].Spread[]: optional string
    answer.Objects[].Waiting[].Nodes[].Tasks: number
    answer.Objects[].Waiting[].Reason: string
    answer.Objects[].Waiting[].Tasks: array
    answer.Objects[].Waiting[].Tasks[]: optional string
    answer.Objects[].Warnings: optional array
    answer.Objects[].Warnings[]: optional string
GET /skep/v1/plans/{}/docker/*:
  takes:
    role: '"admin" | "deploy"'
GET /skep/v1/previews:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: array
    answer[]: optional object
    answer[].CreatedAt: string
    answer[].ExpiresAt: string
    answer[].ID: string
    answer[].Name: string
    answer[].Parent: string
    answer[].Stack: string
    answer[].State: '"deployed" | "new" | "removing" | "resetting"'
    answer[].URLs: array
    answer[].URLs[]: optional string
    answer[].WaitsFor: optional array
    answer[].WaitsFor[]: optional string
GET /skep/v1/problems:
  takes:
    role: '"admin" | "deploy" | "read"'
    query indispensable: optional "1"
  gives:
    status: "200"
    answer: object
    answer.atMs: number
    answer.backups: optional object
    answer.backups.cluster: optional object
    answer.backups.cluster.lacksVolumes: boolean
    answer.backups.cluster.mayBeOnCluster: boolean
    answer.backups.cluster.takenMs: number
    answer.backups.hasExempt: optional boolean
    answer.backups.hasLocal: optional boolean
    answer.backups.isClusterScheduled: boolean
    answer.backups.stopped: optional number
    answer.backups.unsaved: number
    answer.backups.unsavedNames: array
    answer.backups.unsavedNames[]: optional string
    answer.backups.volumes: number
    answer.cluster: string
    answer.indispensable: optional object
    answer.indispensable.nodes: array
    answer.indispensable.nodes[]: optional string
    answer.indispensable.soleImages: optional array
    answer.indispensable.soleImages[]: optional object
    answer.indispensable.soleImages[].name: string
    answer.indispensable.soleImages[].nodeId: string
    answer.indispensable.soleImages[].why: string
    answer.indispensable.text: string
    answer.needReboot: optional array
    answer.needReboot[]: optional object
    answer.needReboot[].id: string
    answer.needReboot[].isDown: optional boolean
    answer.needReboot[].isUnreachable: optional boolean
    answer.needReboot[].name: string
    answer.needReboot[].owner: optional string
    answer.needReboot[].steadyReplicas: optional number
    answer.notices: optional array
    answer.notices[]: optional object
    answer.notices[].command: optional string
    answer.notices[].kind: string
    answer.notices[].nodes: array
    answer.notices[].nodes[]: optional object
    answer.notices[].nodes[].id: string
    answer.notices[].nodes[].isDown: optional boolean
    answer.notices[].nodes[].isUnreachable: optional boolean
    answer.notices[].nodes[].name: string
    answer.notices[].nodes[].owner: optional string
    answer.notices[].nodes[].steadyReplicas: optional number
    answer.notices[].owner: optional string
    answer.notices[].services: array
    answer.notices[].services[]: optional object
    answer.notices[].services[].id: string
    answer.notices[].services[].isDown: optional boolean
    answer.notices[].services[].isUnreachable: optional boolean
    answer.notices[].services[].name: string
    answer.notices[].services[].owner: optional string
    answer.notices[].services[].steadyReplicas: optional number
    answer.notices[].text: string
    answer.notices[].title: optional string
    answer.previewProblems: optional array
    answer.previewProblems[]: optional object
    answer.previewProblems[].cause: string
    answer.previewProblems[].consequences: array
    answer.previewProblems[].consequences[]: optional object
    answer.previewProblems[].consequences[].service: optional string
    answer.previewProblems[].consequences[].text: string
    answer.previewProblems[].endedMs: optional number
    answer.previewProblems[].evidence: object
    answer.previewProblems[].evidence.deploy: optional object
    answer.previewProblems[].evidence.deploy.atMs: number
    answer.previewProblems[].evidence.deploy.by: optional string
    answer.previewProblems[].evidence.deploy.changed: array
    answer.previewProblems[].evidence.deploy.changed[]: optional string
    answer.previewProblems[].evidence.deploy.stack: optional string
    answer.previewProblems[].evidence.deploy.stackVersion: optional number
    answer.previewProblems[].evidence.deploy.version: number
    answer.previewProblems[].evidence.exitCode: optional number
    answer.previewProblems[].evidence.healthOutput: optional string
    answer.previewProblems[].evidence.logLines: optional array
    answer.previewProblems[].evidence.logLines[]: optional string
    answer.previewProblems[].evidence.outOfMemory: optional boolean
    answer.previewProblems[].evidence.task: optional string
    answer.previewProblems[].id: string
    answer.previewProblems[].impact: optional object
    answer.previewProblems[].impact.outages: optional array
    answer.previewProblems[].impact.outages[]: optional object
    answer.previewProblems[].impact.outages[].endedMs: optional number
    answer.previewProblems[].impact.outages[].name: string
    answer.previewProblems[].impact.outages[].node: optional string
    answer.previewProblems[].impact.outages[].service: string
    answer.previewProblems[].impact.outages[].startedMs: number
    answer.previewProblems[].impact.outlook: string
    answer.previewProblems[].impact.summary: optional string
    answer.previewProblems[].isExpected: optional boolean
    answer.previewProblems[].isOfPreview: optional boolean
    answer.previewProblems[].kind: '"access-port" | "certificate" | "closed-ports" | "crash-loop" | "differing-states" | "disk" | "edge" | "engine" | "failed-backup" | "failed-job" | "failing-check" | "failing-disk" | "failing-loop" | "failing-site" | "frozen-tasks" | "full-audit" | "left-data" | "lost-node" | "lost-rules" | "missing-replicas" | "mixed-versions" | "network" | "no-evidence" | "notifications" | "quorum" | "reboot" | "rejected-tasks" | "restore-on-loss" | "second-cluster" | "stalled-writes" | "unreachable-site" | "update" | "waiting-logins" | "waiting-tasks" | "waiting-volume"'
    answer.previewProblems[].lostManagers: optional array
    answer.previewProblems[].lostManagers[]: optional string
    answer.previewProblems[].needsAction: optional boolean
    answer.previewProblems[].next: object
    answer.previewProblems[].next.alternatives: optional array
    answer.previewProblems[].next.alternatives[]: optional object
    answer.previewProblems[].next.alternatives[].command: string
    answer.previewProblems[].next.alternatives[].loses: optional string
    answer.previewProblems[].next.alternatives[].runsOn: optional object
    answer.previewProblems[].next.alternatives[].runsOn.kind: '"cluster" | "manager-root" | "skepd" | "system" | "user-shell"'
    answer.previewProblems[].next.alternatives[].runsOn.node: optional object
    answer.previewProblems[].next.alternatives[].runsOn.node.id: string
    answer.previewProblems[].next.alternatives[].runsOn.node.name: string
    answer.previewProblems[].next.alternatives[].text: string
    answer.previewProblems[].next.command: optional string
    answer.previewProblems[].next.intro: optional string
    answer.previewProblems[].next.runsOn: optional object
    answer.previewProblems[].next.runsOn.kind: '"cluster" | "manager-root" | "skepd" | "system" | "user-shell"'
    answer.previewProblems[].next.runsOn.node: optional object
    answer.previewProblems[].next.runsOn.node.id: string
    answer.previewProblems[].next.runsOn.node.name: string
    answer.previewProblems[].next.text: string
    answer.previewProblems[].nodes: array
    answer.previewProblems[].nodes[]: optional object
    answer.previewProblems[].nodes[].id: string
    answer.previewProblems[].nodes[].isDown: optional boolean
    answer.previewProblems[].nodes[].isUnreachable: optional boolean
    answer.previewProblems[].nodes[].name: string
    answer.previewProblems[].nodes[].owner: optional string
    answer.previewProblems[].nodes[].steadyReplicas: optional number
    answer.previewProblems[].owner: optional string
    answer.previewProblems[].services: array
    answer.previewProblems[].services[]: optional object
    answer.previewProblems[].services[].id: string
    answer.previewProblems[].services[].isDown: optional boolean
    answer.previewProblems[].services[].isUnreachable: optional boolean
    answer.previewProblems[].services[].name: string
    answer.previewProblems[].services[].owner: optional string
    answer.previewProblems[].services[].steadyReplicas: optional number
    answer.previewProblems[].severity: '"critical" | "warning"'
    answer.previewProblems[].startedMs: number
    answer.previewProblems[].title: string
    answer.problems: array
    answer.problems[]: optional object
    answer.problems[].cause: string
    answer.problems[].consequences: array
    answer.problems[].consequences[]: optional object
    answer.problems[].consequences[].service: optional string
    answer.problems[].consequences[].text: string
    answer.problems[].endedMs: optional number
    answer.problems[].evidence: object
    answer.problems[].evidence.deploy: optional object
    answer.problems[].evidence.deploy.atMs: number
    answer.problems[].evidence.deploy.by: optional string
    answer.problems[].evidence.deploy.changed: array
    answer.problems[].evidence.deploy.changed[]: optional string
    answer.problems[].evidence.deploy.stack: optional string
    answer.problems[].evidence.deploy.stackVersion: optional number
    answer.problems[].evidence.deploy.version: number
    answer.problems[].evidence.exitCode: optional number
    answer.problems[].evidence.healthOutput: optional string
    answer.problems[].evidence.logLines: optional array
    answer.problems[].evidence.logLines[]: optional string
    answer.problems[].evidence.outOfMemory: optional boolean
    answer.problems[].evidence.task: optional string
    answer.problems[].id: string
    answer.problems[].impact: optional object
    answer.problems[].impact.outages: optional array
    answer.problems[].impact.outages[]: optional object
    answer.problems[].impact.outages[].endedMs: optional number
    answer.problems[].impact.outages[].name: string
    answer.problems[].impact.outages[].node: optional string
    answer.problems[].impact.outages[].service: string
    answer.problems[].impact.outages[].startedMs: number
    answer.problems[].impact.outlook: string
    answer.problems[].impact.summary: optional string
    answer.problems[].isExpected: optional boolean
    answer.problems[].isOfPreview: optional boolean
    answer.problems[].kind: '"access-port" | "certificate" | "closed-ports" | "crash-loop" | "differing-states" | "disk" | "edge" | "engine" | "failed-backup" | "failed-job" | "failing-check" | "failing-disk" | "failing-loop" | "failing-site" | "frozen-tasks" | "full-audit" | "left-data" | "lost-node" | "lost-rules" | "missing-replicas" | "mixed-versions" | "network" | "no-evidence" | "notifications" | "quorum" | "reboot" | "rejected-tasks" | "restore-on-loss" | "second-cluster" | "stalled-writes" | "unreachable-site" | "update" | "waiting-logins" | "waiting-tasks" | "waiting-volume"'
    answer.problems[].lostManagers: optional array
    answer.problems[].lostManagers[]: optional string
    answer.problems[].needsAction: optional boolean
    answer.problems[].next: object
    answer.problems[].next.alternatives: optional array
    answer.problems[].next.alternatives[]: optional object
    answer.problems[].next.alternatives[].command: string
    answer.problems[].next.alternatives[].loses: optional string
    answer.problems[].next.alternatives[].runsOn: optional object
    answer.problems[].next.alternatives[].runsOn.kind: '"cluster" | "manager-root" | "skepd" | "system" | "user-shell"'
    answer.problems[].next.alternatives[].runsOn.node: optional object
    answer.problems[].next.alternatives[].runsOn.node.id: string
    answer.problems[].next.alternatives[].runsOn.node.name: string
    answer.problems[].next.alternatives[].text: string
    answer.problems[].next.command: optional string
    answer.problems[].next.intro: optional string
    answer.problems[].next.runsOn: optional object
    answer.problems[].next.runsOn.kind: '"cluster" | "manager-root" | "skepd" | "system" | "user-shell"'
    answer.problems[].next.runsOn.node: optional object
    answer.problems[].next.runsOn.node.id: string
    answer.problems[].next.runsOn.node.name: string
    answer.problems[].next.text: string
    answer.problems[].nodes: array
    answer.problems[].nodes[]: optional object
    answer.problems[].nodes[].id: string
    answer.problems[].nodes[].isDown: optional boolean
    answer.problems[].nodes[].isUnreachable: optional boolean
    answer.problems[].nodes[].name: string
    answer.problems[].nodes[].owner: optional string
    answer.problems[].nodes[].steadyReplicas: optional number
    answer.problems[].owner: optional string
    answer.problems[].services: array
    answer.problems[].services[]: optional object
    answer.problems[].services[].id: string
    answer.problems[].services[].isDown: optional boolean
    answer.problems[].services[].isUnreachable: optional boolean
    answer.problems[].services[].name: string
    answer.problems[].services[].owner: optional string
    answer.problems[].services[].steadyReplicas: optional number
    answer.problems[].severity: '"critical" | "warning"'
    answer.problems[].startedMs: number
    answer.problems[].title: string
    answer.services: optional array
    answer.services[]: optional object
    answer.services[].id: string
    answer.services[].isOk: boolean
    answer.services[].name: string
    answer.services[].problem: optional string
    answer.services[].ready: number
    answer.services[].reason: string
    answer.services[].state: '"asleep" | "degraded" | "down" | "ended" | "starting" | "stopped" | "updating" | "well"'
    answer.services[].wanted: number
    answer.settling: optional boolean
    answer.stacks: optional array
    answer.stacks[]: optional string
    answer.twinWriters: optional array
    answer.twinWriters[]: optional object
    answer.twinWriters[].owner: optional string
    answer.twinWriters[].services: array
    answer.twinWriters[].services[]: optional string
    answer.twinWriters[].storage: string
GET /skep/v1/prometheus/targets:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: array
    answer[]: optional object
    answer[].labels: object
    answer[].labels.*: optional string
    answer[].targets: array
    answer[].targets[]: optional string
GET /skep/v1/raft/members/{}/backup:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: bytes
GET /skep/v1/raft/status:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: object
    answer.Applied: number
    answer.Commit: number
    answer.Comparison: null | object
    answer.Comparison.Compared: array
    answer.Comparison.Compared[]: optional string
    answer.Comparison.ComparedAt: string
    answer.Comparison.DifferenceCount: number
    answer.Comparison.Differences: array
    answer.Comparison.Differences[]: optional object
    answer.Comparison.Differences[].Fields: array
    answer.Comparison.Differences[].Fields[]: optional string
    answer.Comparison.Differences[].ID: string
    answer.Comparison.Differences[].Kind: string
    answer.Comparison.Differences[].Name: string
    answer.Comparison.Differences[].Variants: array
    answer.Comparison.Differences[].Variants[]: optional object
    answer.Comparison.Differences[].Variants[].Lacks: array
    answer.Comparison.Differences[].Variants[].Lacks[]: optional string
    answer.Comparison.Differences[].Variants[].Missing: boolean
    answer.Comparison.Differences[].Variants[].NodeIDs: array
    answer.Comparison.Differences[].Variants[].NodeIDs[]: optional string
    answer.Comparison.Differences[].Variants[].Version: number
    answer.Comparison.Index: number
    answer.Comparison.Skipped: array
    answer.Comparison.Skipped[]: optional object
    answer.Comparison.Skipped[].NodeID: string
    answer.Comparison.Skipped[].Reason: string
    answer.DiskFull: boolean
    answer.Elections: number
    answer.FirstIndex: number
    answer.LastIndex: number
    answer.Leader: string
    answer.LeaderChanges: number
    answer.LeaderGapMs: number
    answer.Leads: boolean
    answer.LogBytes: number
    answer.Members: array
    answer.Members[]: optional object
    answer.Members[].Addr: string
    answer.Members[].Hostname: optional string
    answer.Members[].Lag: optional number
    answer.Members[].Level: optional number
    answer.Members[].Match: optional number
    answer.Members[].NodeID: string
    answer.Members[].RaftID: string
    answer.Members[].Reachable: boolean
    answer.Members[].Role: '"follower" | "leader" | "learner"'
    answer.Members[].Version: optional string
    answer.RaftID: string
    answer.Role: '"candidate" | "follower" | "leader" | "learner" | "stopped"'
    answer.SnapshotBytes: number
    answer.SnapshotIndex: number
    answer.Stalls: number
    answer.Term: number
GET /skep/v1/rebalance:
  takes:
    role: '"admin"'
    query service: optional string
    query service, repeated: optional any
  gives:
    status: "200"
    answer: object
    answer.Moves: array
    answer.Moves[]: optional object
    answer.Moves[].From: string
    answer.Moves[].ServiceID: string
    answer.Moves[].Task: string
    answer.Moves[].TaskID: string
    answer.Moves[].To: string
    answer.Moves[].ToID: string
    answer.Services: array
    answer.Services[]: optional object
    answer.Services[].ID: string
    answer.Services[].Name: string
    answer.Services[].Rebalance: optional object
    answer.Services[].Rebalance.Message: string
    answer.Services[].Rebalance.Moved: number
    answer.Services[].Rebalance.StartedAt: string
    answer.Services[].Rebalance.State: '"done" | "failed" | "moving" | "stopped"'
    answer.Services[].StaysBecause: optional string
GET /skep/v1/receivers:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: array
    answer[]: optional object
    answer[].CreatedAt: string
    answer[].Deploys: boolean
    answer[].Format: '"discord" | "heartbeat" | "json" | "ntfy" | "slack"'
    answer[].LastFailure: optional string
    answer[].LastFailureAt: optional string
    answer[].LastSuccessAt: optional string
    answer[].Logs: boolean
    answer[].Name: string
    answer[].NextTryAt: optional string
    answer[].PrivateCA: boolean
    answer[].Severity: '"critical" | "warning"'
    answer[].Waiting: number
GET /skep/v1/scale:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: array
    answer[]: optional object
    answer[].Decision: string
    answer[].ID: string
    answer[].LastChange: optional object
    answer[].LastChange.At: string
    answer[].LastChange.Reason: string
    answer[].Max: number
    answer[].Min: number
    answer[].Name: string
    answer[].Pinned: boolean
    answer[].Replicas: number
    answer[].Running: number
    answer[].Signals: array
    answer[].Signals[]: optional object
    answer[].Signals[].Name: '"cpu" | "memory" | "promql" | "redis" | "requests"'
    answer[].Signals[].Problem: optional string
    answer[].Signals[].Target: optional number
    answer[].Signals[].Text: string
    answer[].Signals[].Total: optional number
    answer[].Signals[].Wish: optional number
    answer[].State: string
    answer[].Wish: optional number
GET /skep/v1/scale/{}:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: object
    answer.Decision: string
    answer.ID: string
    answer.LastChange: optional object
    answer.LastChange.At: string
    answer.LastChange.Reason: string
    answer.Max: number
    answer.Min: number
    answer.Name: string
    answer.Pinned: boolean
    answer.Points: array
    answer.Points[]: optional object
    answer.Points[].atMs: number
    answer.Points[].load: optional number
    answer.Points[].replicas: number
    answer.Replicas: number
    answer.Running: number
    answer.Signals: array
    answer.Signals[]: optional object
    answer.Signals[].Name: '"cpu" | "memory" | "promql" | "redis" | "requests"'
    answer.Signals[].Problem: optional string
    answer.Signals[].Target: optional number
    answer.Signals[].Text: string
    answer.Signals[].Total: optional number
    answer.Signals[].Wish: optional number
    answer.State: string
    answer.Wish: optional number
GET /skep/v1/schedules:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: array
    answer[]: optional object
    answer[].Cron: string
    answer[].ID: string
    answer[].LastSuccess: optional string
    answer[].Name: string
    answer[].NextRun: optional string
    answer[].Overlap: string
    answer[].Paused: boolean
    answer[].Runs: array
    answer[].Runs[]: optional object
    answer[].Runs[].DueAt: optional string
    answer[].Runs[].EndedAt: optional string
    answer[].Runs[].Result: string
    answer[].Runs[].StartedAt: optional string
    answer[].Timezone: string
GET /skep/v1/schedules/{}:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: object
    answer.Cron: string
    answer.ID: string
    answer.LastSuccess: optional string
    answer.Name: string
    answer.NextRun: optional string
    answer.Overlap: string
    answer.Paused: boolean
    answer.Runs: array
    answer.Runs[]: optional object
    answer.Runs[].DueAt: optional string
    answer.Runs[].EndedAt: optional string
    answer.Runs[].Result: string
    answer.Runs[].StartedAt: optional string
    answer.Timezone: string
GET /skep/v1/secrets/{}/history:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: array
    answer[]: optional object
    answer[].CreatedAt: string
    answer[].ID: string
    answer[].Newest: boolean
    answer[].Services: array
    answer[].Services[]: optional string
    answer[].Tasks: array
    answer[].Tasks[]: optional string
    answer[].Version: number
GET /skep/v1/services/{}/history:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: array
    answer[]: optional object
    answer[].Cause: string
    answer[].Changes: array
    answer[].Changes[]: optional string
    answer[].Client: string
    answer[].CreatedAt: string
    answer[].Image: string
    answer[].Origin: optional "automatic-rollback" | "manual-rollback" | "new-files" | "undeployed"
    answer[].State: string
    answer[].Version: number
GET /skep/v1/services/{}/settings:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: array
    answer[]: optional object
    answer[].Group: '"Configs" | "Container labels" | "Container" | "Environment" | "Health check" | "Labels" | "Mounts" | "Networks" | "Placement" | "Resources" | "Restarts" | "Rollbacks" | "Secrets" | "Updates"'
    answer[].IsLiteral: optional boolean
    answer[].IsPrivate: optional boolean
    answer[].Name: string
    answer[].Value: string
GET /skep/v1/stacks:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: array
    answer[]: optional object
    answer[].Name: string
    answer[].UpdatedAt: optional string
    answer[].Version: optional number
GET /skep/v1/stacks/{}/change:
  takes:
    role: '"admin" | "deploy" | "read"'
    query after: optional number
    query ms: optional number
  gives:
    status: "200"
    answer: object
    answer.IsChanged: boolean
GET /skep/v1/stacks/{}/difference:
  takes:
    role: '"admin" | "deploy" | "read"'
    query from: number
    query to: number
  gives:
    status: "200"
    answer: array
    answer[]: optional object
    answer[].Action: '"add" | "change" | "remove"'
    answer[].Changes: array
    answer[].Changes[]: optional object
    answer[].Changes[].Action: '"add" | "change" | "remove"'
    answer[].Changes[].From: optional string
    answer[].Changes[].Group: '"Configs" | "Container labels" | "Container" | "Environment" | "Health check" | "Labels" | "Mounts" | "Networks" | "Placement" | "Resources" | "Restarts" | "Rollbacks" | "Secrets" | "Updates"'
    answer[].Changes[].IsLiteral: optional boolean
    answer[].Changes[].IsPrivate: optional boolean
    answer[].Changes[].Name: string
    answer[].Changes[].To: optional string
    answer[].Service: string
GET /skep/v1/stacks/{}/difference/whole:
  takes:
    role: '"admin" | "deploy"'
    query from: number
    query to: number
  gives:
    status: "200"
    answer: array
    answer[]: optional object
    answer[].Action: '"add" | "change" | "remove"'
    answer[].Changes: array
    answer[].Changes[]: optional object
    answer[].Changes[].Action: '"add" | "change" | "remove"'
    answer[].Changes[].From: optional string
    answer[].Changes[].Group: '"Configs" | "Container labels" | "Container" | "Environment" | "Health check" | "Labels" | "Mounts" | "Networks" | "Placement" | "Resources" | "Restarts" | "Rollbacks" | "Secrets" | "Updates"'
    answer[].Changes[].IsLiteral: optional boolean
    answer[].Changes[].IsPrivate: optional boolean
    answer[].Changes[].Name: string
    answer[].Changes[].To: optional string
    answer[].Service: string
GET /skep/v1/stacks/{}/history:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: array
    answer[]: optional object
    answer[].Cause: string
    answer[].Changes: array
    answer[].Changes[]: optional string
    answer[].Client: string
    answer[].Commit: optional string
    answer[].CreatedAt: string
    answer[].IsDirty: optional boolean
    answer[].Origin: optional "deploy" | "found" | "other-commands" | "rollback"
    answer[].Version: number
GET /skep/v1/stacks/{}/images:
  takes:
    role: '"admin" | "deploy"'
    query version: optional number
  gives:
    status: "200"
    answer: object
    answer.Commit: optional string
    answer.IsDirty: optional boolean
    answer.Services: array
    answer.Services[]: optional object
    answer.Services[].EndpointSpec: optional object
    answer.Services[].EndpointSpec.Mode: optional "dnsrr" | "vip"
    answer.Services[].EndpointSpec.Ports: optional array
    answer.Services[].EndpointSpec.Ports[]: optional object
    answer.Services[].EndpointSpec.Ports[].Name: optional string
    answer.Services[].EndpointSpec.Ports[].Protocol: optional "sctp" | "tcp" | "udp"
    answer.Services[].EndpointSpec.Ports[].PublishMode: optional "host" | "ingress"
    answer.Services[].EndpointSpec.Ports[].PublishedPort: optional number
    answer.Services[].EndpointSpec.Ports[].TargetPort: optional number
    answer.Services[].Labels: optional object
    answer.Services[].Labels.*: optional string
    answer.Services[].Mode: optional object
    answer.Services[].Mode.Global: optional object
    answer.Services[].Mode.GlobalJob: optional object
    answer.Services[].Mode.Replicated: optional object
    answer.Services[].Mode.Replicated.Replicas: optional number
    answer.Services[].Mode.ReplicatedJob: optional object
    answer.Services[].Mode.ReplicatedJob.MaxConcurrent: optional number
    answer.Services[].Mode.ReplicatedJob.TotalCompletions: optional number
    answer.Services[].Name: optional string
    answer.Services[].Networks: optional array
    answer.Services[].Networks[]: optional object
    answer.Services[].Networks[].Addresses: optional array
    answer.Services[].Networks[].Addresses[]: optional string
    answer.Services[].Networks[].Aliases: optional array
    answer.Services[].Networks[].Aliases[]: optional string
    answer.Services[].Networks[].DriverOpts: optional object
    answer.Services[].Networks[].DriverOpts.*: optional string
    answer.Services[].Networks[].Target: optional string
    answer.Services[].RollbackConfig: optional object
    answer.Services[].RollbackConfig.Delay: optional number
    answer.Services[].RollbackConfig.FailureAction: optional "continue" | "pause" | "rollback"
    answer.Services[].RollbackConfig.MaxFailureRatio: optional number
    answer.Services[].RollbackConfig.Monitor: optional number
    answer.Services[].RollbackConfig.Order: optional "start-first" | "stop-first"
    answer.Services[].RollbackConfig.Parallelism: optional number
    answer.Services[].TaskTemplate: optional object
    answer.Services[].TaskTemplate.ContainerSpec: optional object
    answer.Services[].TaskTemplate.ContainerSpec.Args: optional array
    answer.Services[].TaskTemplate.ContainerSpec.Args[]: optional string
    answer.Services[].TaskTemplate.ContainerSpec.CapabilityAdd: optional array
    answer.Services[].TaskTemplate.ContainerSpec.CapabilityAdd[]: optional string
    answer.Services[].TaskTemplate.ContainerSpec.CapabilityDrop: optional array
    answer.Services[].TaskTemplate.ContainerSpec.CapabilityDrop[]: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Command: optional array
    answer.Services[].TaskTemplate.ContainerSpec.Command[]: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Configs: optional array
    answer.Services[].TaskTemplate.ContainerSpec.Configs[]: optional object
    answer.Services[].TaskTemplate.ContainerSpec.Configs[].ConfigID: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Configs[].ConfigName: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Configs[].File: optional object
    answer.Services[].TaskTemplate.ContainerSpec.Configs[].File.GID: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Configs[].File.Mode: optional number
    answer.Services[].TaskTemplate.ContainerSpec.Configs[].File.Name: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Configs[].File.UID: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Configs[].Runtime: optional object
    answer.Services[].TaskTemplate.ContainerSpec.DNSConfig: optional object
    answer.Services[].TaskTemplate.ContainerSpec.DNSConfig.Nameservers: optional array
    answer.Services[].TaskTemplate.ContainerSpec.DNSConfig.Nameservers[]: optional string
    answer.Services[].TaskTemplate.ContainerSpec.DNSConfig.Options: optional array
    answer.Services[].TaskTemplate.ContainerSpec.DNSConfig.Options[]: optional string
    answer.Services[].TaskTemplate.ContainerSpec.DNSConfig.Search: optional array
    answer.Services[].TaskTemplate.ContainerSpec.DNSConfig.Search[]: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Dir: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Env: optional array
    answer.Services[].TaskTemplate.ContainerSpec.Env[]: optional string
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels: optional object
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.Check: optional object
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.Cmd: optional array
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.Cmd[]: optional string
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.IntervalMs: optional number
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.Path: optional string
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.Port: optional number
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.Standby: optional object
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Cmd: optional array
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Cmd[]: optional string
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Path: optional string
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Port: optional number
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.Devices: optional array
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.Devices[]: optional string
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.EngineOptions: optional string
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.Gpus: optional array
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.Gpus[]: optional string
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.PostStart: optional array
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.PostStart[]: optional object
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.PostStart[].Cmd: optional array
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.PostStart[].Cmd[]: optional string
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.PostStart[].Env: optional array
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.PostStart[].Env[]: optional string
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.PostStart[].Privileged: optional boolean
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.PostStart[].User: optional string
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.PostStart[].WorkingDir: optional string
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.PreStop: optional array
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.PreStop[]: optional object
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.PreStop[].Cmd: optional array
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.PreStop[].Cmd[]: optional string
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.PreStop[].Env: optional array
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.PreStop[].Env[]: optional string
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.PreStop[].Privileged: optional boolean
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.PreStop[].User: optional string
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.PreStop[].WorkingDir: optional string
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.Privileged: optional boolean
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.ShmSize: optional number
    answer.Services[].TaskTemplate.ContainerSpec.FromLabels.StdinOnce: optional boolean
    answer.Services[].TaskTemplate.ContainerSpec.Groups: optional array
    answer.Services[].TaskTemplate.ContainerSpec.Groups[]: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Healthcheck: optional object
    answer.Services[].TaskTemplate.ContainerSpec.Healthcheck.Interval: optional number
    answer.Services[].TaskTemplate.ContainerSpec.Healthcheck.Retries: optional number
    answer.Services[].TaskTemplate.ContainerSpec.Healthcheck.StartInterval: optional number
    answer.Services[].TaskTemplate.ContainerSpec.Healthcheck.StartPeriod: optional number
    answer.Services[].TaskTemplate.ContainerSpec.Healthcheck.Test: optional array
    answer.Services[].TaskTemplate.ContainerSpec.Healthcheck.Test[]: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Healthcheck.Timeout: optional number
    answer.Services[].TaskTemplate.ContainerSpec.Hostname: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Hosts: optional array
    answer.Services[].TaskTemplate.ContainerSpec.Hosts[]: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Image: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Init: optional boolean
    answer.Services[].TaskTemplate.ContainerSpec.Isolation: optional "default" | "hyperv" | "process"
    answer.Services[].TaskTemplate.ContainerSpec.Labels: optional object
    answer.Services[].TaskTemplate.ContainerSpec.Labels.*: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Mounts: optional array
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[]: optional object
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].BindOptions: optional object
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].BindOptions.CreateMountpoint: optional boolean
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].BindOptions.NonRecursive: optional boolean
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].BindOptions.Propagation: optional "private" | "rprivate" | "rshared" | "rslave" | "shared" | "slave"
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].BindOptions.ReadOnlyForceRecursive: optional boolean
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].BindOptions.ReadOnlyNonRecursive: optional boolean
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].ClusterOptions: optional object
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].Consistency: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].ImageOptions: optional object
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].ImageOptions.Subpath: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].ReadOnly: optional boolean
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].Source: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].Target: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions: optional object
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Mode: optional number
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options: optional array
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options[]: optional array
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options[][]: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.SizeBytes: optional number
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].Type: optional "bind" | "cluster" | "image" | "npipe" | "tmpfs" | "volume"
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].VolumeOptions: optional object
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig: optional object
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Name: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Options: optional object
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Options.*: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Labels: optional object
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Labels.*: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.NoCopy: optional boolean
    answer.Services[].TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Subpath: optional string
    answer.Services[].TaskTemplate.ContainerSpec.OomScoreAdj: optional number
    answer.Services[].TaskTemplate.ContainerSpec.OpenStdin: optional boolean
    answer.Services[].TaskTemplate.ContainerSpec.Privileges: optional object
    answer.Services[].TaskTemplate.ContainerSpec.Privileges.AppArmor: optional object
    answer.Services[].TaskTemplate.ContainerSpec.Privileges.AppArmor.Mode: optional "default" | "disabled"
    answer.Services[].TaskTemplate.ContainerSpec.Privileges.CredentialSpec: optional object
    answer.Services[].TaskTemplate.ContainerSpec.Privileges.CredentialSpec.Config: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Privileges.CredentialSpec.File: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Privileges.CredentialSpec.Registry: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Privileges.NoNewPrivileges: optional boolean
    answer.Services[].TaskTemplate.ContainerSpec.Privileges.SELinuxContext: optional object
    answer.Services[].TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Disable: optional boolean
    answer.Services[].TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Level: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Role: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Type: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Privileges.SELinuxContext.User: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Privileges.Seccomp: optional object
    answer.Services[].TaskTemplate.ContainerSpec.Privileges.Seccomp.Mode: optional "custom" | "default" | "unconfined"
    answer.Services[].TaskTemplate.ContainerSpec.Privileges.Seccomp.Profile: optional string
    answer.Services[].TaskTemplate.ContainerSpec.ReadOnly: optional boolean
    answer.Services[].TaskTemplate.ContainerSpec.Secrets: optional array
    answer.Services[].TaskTemplate.ContainerSpec.Secrets[]: optional object
    answer.Services[].TaskTemplate.ContainerSpec.Secrets[].File: optional object
    answer.Services[].TaskTemplate.ContainerSpec.Secrets[].File.GID: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Secrets[].File.Mode: optional number
    answer.Services[].TaskTemplate.ContainerSpec.Secrets[].File.Name: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Secrets[].File.UID: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Secrets[].SecretID: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Secrets[].SecretName: optional string
    answer.Services[].TaskTemplate.ContainerSpec.StopGracePeriod: optional number
    answer.Services[].TaskTemplate.ContainerSpec.StopSignal: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Sysctls: optional object
    answer.Services[].TaskTemplate.ContainerSpec.Sysctls.*: optional string
    answer.Services[].TaskTemplate.ContainerSpec.TTY: optional boolean
    answer.Services[].TaskTemplate.ContainerSpec.Ulimits: optional array
    answer.Services[].TaskTemplate.ContainerSpec.Ulimits[]: optional object
    answer.Services[].TaskTemplate.ContainerSpec.Ulimits[].Hard: optional number
    answer.Services[].TaskTemplate.ContainerSpec.Ulimits[].Name: optional string
    answer.Services[].TaskTemplate.ContainerSpec.Ulimits[].Soft: optional number
    answer.Services[].TaskTemplate.ContainerSpec.User: optional string
    answer.Services[].TaskTemplate.ForceUpdate: optional number
    answer.Services[].TaskTemplate.LogDriver: optional object
    answer.Services[].TaskTemplate.LogDriver.Name: optional string
    answer.Services[].TaskTemplate.LogDriver.Options: optional object
    answer.Services[].TaskTemplate.LogDriver.Options.*: optional string
    answer.Services[].TaskTemplate.NetworkAttachmentSpec: optional object
    answer.Services[].TaskTemplate.NetworkAttachmentSpec.ContainerID: optional string
    answer.Services[].TaskTemplate.Networks: optional array
    answer.Services[].TaskTemplate.Networks[]: optional object
    answer.Services[].TaskTemplate.Networks[].Addresses: optional array
    answer.Services[].TaskTemplate.Networks[].Addresses[]: optional string
    answer.Services[].TaskTemplate.Networks[].Aliases: optional array
    answer.Services[].TaskTemplate.Networks[].Aliases[]: optional string
    answer.Services[].TaskTemplate.Networks[].DriverOpts: optional object
    answer.Services[].TaskTemplate.Networks[].DriverOpts.*: optional string
    answer.Services[].TaskTemplate.Networks[].Target: optional string
    answer.Services[].TaskTemplate.Placement: optional object
    answer.Services[].TaskTemplate.Placement.Constraints: optional array
    answer.Services[].TaskTemplate.Placement.Constraints[]: optional string
    answer.Services[].TaskTemplate.Placement.MaxReplicas: optional number
    answer.Services[].TaskTemplate.Placement.Platforms: optional array
    answer.Services[].TaskTemplate.Placement.Platforms[]: optional object
    answer.Services[].TaskTemplate.Placement.Platforms[].Architecture: optional string
    answer.Services[].TaskTemplate.Placement.Platforms[].OS: optional string
    answer.Services[].TaskTemplate.Placement.Preferences: optional array
    answer.Services[].TaskTemplate.Placement.Preferences[]: optional object
    answer.Services[].TaskTemplate.Placement.Preferences[].Spread: optional object
    answer.Services[].TaskTemplate.Placement.Preferences[].Spread.SpreadDescriptor: optional string
    answer.Services[].TaskTemplate.PluginSpec: optional any
    answer.Services[].TaskTemplate.Resources: optional object
    answer.Services[].TaskTemplate.Resources.Limits: optional object
    answer.Services[].TaskTemplate.Resources.Limits.MemoryBytes: optional number
    answer.Services[].TaskTemplate.Resources.Limits.NanoCPUs: optional number
    answer.Services[].TaskTemplate.Resources.Limits.Pids: optional number
    answer.Services[].TaskTemplate.Resources.MemorySwappiness: optional number
    answer.Services[].TaskTemplate.Resources.Reservations: optional object
    answer.Services[].TaskTemplate.Resources.Reservations.GenericResources: optional array
    answer.Services[].TaskTemplate.Resources.Reservations.GenericResources[]: optional object
    answer.Services[].TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec: optional object
    answer.Services[].TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec.Kind: optional string
    answer.Services[].TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec.Value: optional number
    answer.Services[].TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec: optional object
    answer.Services[].TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec.Kind: optional string
    answer.Services[].TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec.Value: optional string
    answer.Services[].TaskTemplate.Resources.Reservations.MemoryBytes: optional number
    answer.Services[].TaskTemplate.Resources.Reservations.NanoCPUs: optional number
    answer.Services[].TaskTemplate.Resources.SwapBytes: optional number
    answer.Services[].TaskTemplate.RestartPolicy: optional object
    answer.Services[].TaskTemplate.RestartPolicy.Condition: optional "any" | "none" | "on-failure"
    answer.Services[].TaskTemplate.RestartPolicy.Delay: optional number
    answer.Services[].TaskTemplate.RestartPolicy.MaxAttempts: optional number
    answer.Services[].TaskTemplate.RestartPolicy.Window: optional number
    answer.Services[].TaskTemplate.Runtime: optional "attachment" | "container" | "plugin"
    answer.Services[].UpdateConfig: optional object
    answer.Services[].UpdateConfig.Delay: optional number
    answer.Services[].UpdateConfig.FailureAction: optional "continue" | "pause" | "rollback"
    answer.Services[].UpdateConfig.MaxFailureRatio: optional number
    answer.Services[].UpdateConfig.Monitor: optional number
    answer.Services[].UpdateConfig.Order: optional "start-first" | "stop-first"
    answer.Services[].UpdateConfig.Parallelism: optional number
    answer.Stack: string
    answer.Version: number
GET /skep/v1/stacks/{}/rollback:
  takes:
    role: '"admin" | "deploy"'
    query guard: optional "accept" | "refuse"
    query to: optional number
  gives:
    status: "200"
    answer: object
    answer.Basis: optional string
    answer.Changes: array
    answer.Changes[]: optional object
    answer.Changes[].Action: '"create" | "none" | "remove" | "update"'
    answer.Changes[].ID: string
    answer.Changes[].Kind: '"config" | "network" | "secret" | "service"'
    answer.Changes[].Name: string
    answer.DeployedAt: optional string
    answer.Difference: optional array
    answer.Difference[]: optional object
    answer.Difference[].Action: '"add" | "change" | "remove"'
    answer.Difference[].Changes: array
    answer.Difference[].Changes[]: optional object
    answer.Difference[].Changes[].Action: '"add" | "change" | "remove"'
    answer.Difference[].Changes[].From: optional string
    answer.Difference[].Changes[].Group: '"Configs" | "Container labels" | "Container" | "Environment" | "Health check" | "Labels" | "Mounts" | "Networks" | "Placement" | "Resources" | "Restarts" | "Rollbacks" | "Secrets" | "Updates"'
    answer.Difference[].Changes[].IsLiteral: optional boolean
    answer.Difference[].Changes[].IsPrivate: optional boolean
    answer.Difference[].Changes[].Name: string
    answer.Difference[].Changes[].To: optional string
    answer.Difference[].Service: string
    answer.LastImages: optional object
    answer.LastImages.*: optional string
    answer.LastSource: optional object
    answer.LastSource.ComposeFiles: array
    answer.LastSource.ComposeFiles[]: optional string
    answer.LastSource.EnvFiles: array
    answer.LastSource.EnvFiles[]: optional string
    answer.LastSource.Folder: string
    answer.LastSource.FolderID: optional string
    answer.Mounts: optional array
    answer.Mounts[]: optional object
    answer.Mounts[].Outcome: '"adds-writer" | "goes-on" | "leaves" | "new" | "splits"'
    answer.Mounts[].Service: string
    answer.Mounts[].Storage: string
    answer.Mounts[].Target: string
    answer.Namesakes: optional array
    answer.Namesakes[]: optional object
    answer.Namesakes[].Files: array
    answer.Namesakes[].Files[]: optional string
    answer.Namesakes[].Repository: optional object
    answer.Namesakes[].Repository.Commit: string
    answer.Namesakes[].Repository.Remotes: array
    answer.Namesakes[].Repository.Remotes[]: optional string
    answer.Namesakes[].Repository.Root: optional string
    answer.Namesakes[].Service: string
    answer.Namesakes[].Source: optional object
    answer.Namesakes[].Source.ComposeFiles: array
    answer.Namesakes[].Source.ComposeFiles[]: optional string
    answer.Namesakes[].Source.EnvFiles: array
    answer.Namesakes[].Source.EnvFiles[]: optional string
    answer.Namesakes[].Source.Folder: string
    answer.Namesakes[].Source.FolderID: optional string
    answer.Namesakes[].Stack: string
    answer.Refusals: array
    answer.Refusals[]: optional object
    answer.Refusals[].IsDenied: optional boolean
    answer.Refusals[].IsGuarded: optional boolean
    answer.Refusals[].Kind: '"config" | "network" | "secret" | "service" | "variables"'
    answer.Refusals[].Message: string
    answer.Refusals[].Name: string
    answer.Refusals[].Reason: optional object
    answer.Refusals[].Reason.address: optional string
    answer.Refusals[].Reason.doubts: optional array
    answer.Refusals[].Reason.doubts[]: optional string
    answer.Refusals[].Reason.field: optional string
    answer.Refusals[].Reason.kind: '"already-in-swarm" | "ambiguous" | "bad-field" | "bad-join-token" | "deadline" | "docker-failed" | "docker-missing" | "exists" | "guarded" | "held-by-task" | "in-use" | "is-worker" | "join-timeout" | "leave-needs-force" | "may-take-effect" | "member-removed" | "no-container" | "no-engine" | "no-leader" | "no-previous-spec" | "no-route" | "no-schedule" | "no-swarm" | "no-update" | "node-is-manager" | "node-not-connected" | "node-not-down" | "not-found" | "not-in-swarm" | "not-locked" | "not-manager" | "not-running" | "not-sent" | "out-of-sequence" | "outcome-unknown" | "overtaken" | "port-taken" | "pull-under-way" | "removal-under-way" | "stale-variables" | "swarm-has-port" | "too-large" | "unknown-call" | "wrong-unlock-key"'
    answer.Refusals[].Reason.name: optional string
    answer.Refusals[].Reason.node: optional string
    answer.Refusals[].Reason.object: optional string
    answer.Refusals[].Reason.part: optional string
    answer.Refusals[].Reason.service: optional string
    answer.Refusals[].Reason.task: optional string
    answer.Repository: optional object
    answer.Repository.Commit: string
    answer.Repository.Remotes: array
    answer.Repository.Remotes[]: optional string
    answer.Repository.Root: optional string
    answer.Specs: optional object
    answer.Specs.*: optional object
    answer.Specs.*.EndpointSpec: optional object
    answer.Specs.*.EndpointSpec.Mode: optional "dnsrr" | "vip"
    answer.Specs.*.EndpointSpec.Ports: optional array
    answer.Specs.*.EndpointSpec.Ports[]: optional object
    answer.Specs.*.EndpointSpec.Ports[].Name: optional string
    answer.Specs.*.EndpointSpec.Ports[].Protocol: optional "sctp" | "tcp" | "udp"
    answer.Specs.*.EndpointSpec.Ports[].PublishMode: optional "host" | "ingress"
    answer.Specs.*.EndpointSpec.Ports[].PublishedPort: optional number
    answer.Specs.*.EndpointSpec.Ports[].TargetPort: optional number
    answer.Specs.*.Labels: optional object
    answer.Specs.*.Labels.*: optional string
    answer.Specs.*.Mode: optional object
    answer.Specs.*.Mode.Global: optional object
    answer.Specs.*.Mode.GlobalJob: optional object
    answer.Specs.*.Mode.Replicated: optional object
    answer.Specs.*.Mode.Replicated.Replicas: optional number
    answer.Specs.*.Mode.ReplicatedJob: optional object
    answer.Specs.*.Mode.ReplicatedJob.MaxConcurrent: optional number
    answer.Specs.*.Mode.ReplicatedJob.TotalCompletions: optional number
    answer.Specs.*.Name: optional string
    answer.Specs.*.Networks: optional array
    answer.Specs.*.Networks[]: optional object
    answer.Specs.*.Networks[].Addresses: optional array
    answer.Specs.*.Networks[].Addresses[]: optional string
    answer.Specs.*.Networks[].Aliases: optional array
    answer.Specs.*.Networks[].Aliases[]: optional string
    answer.Specs.*.Networks[].DriverOpts: optional object
    answer.Specs.*.Networks[].DriverOpts.*: optional string
    answer.Specs.*.Networks[].Target: optional string
    answer.Specs.*.RollbackConfig: optional object
    answer.Specs.*.RollbackConfig.Delay: optional number
    answer.Specs.*.RollbackConfig.FailureAction: optional "continue" | "pause" | "rollback"
    answer.Specs.*.RollbackConfig.MaxFailureRatio: optional number
    answer.Specs.*.RollbackConfig.Monitor: optional number
    answer.Specs.*.RollbackConfig.Order: optional "start-first" | "stop-first"
    answer.Specs.*.RollbackConfig.Parallelism: optional number
    answer.Specs.*.TaskTemplate: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Args: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Args[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.CapabilityAdd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.CapabilityAdd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.CapabilityDrop: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.CapabilityDrop[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Command: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Command[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].ConfigID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].ConfigName: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File.GID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File.Mode: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File.Name: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File.UID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].Runtime: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Nameservers: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Nameservers[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Options: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Options[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Search: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Search[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Dir: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Env: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Env[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Cmd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Cmd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.IntervalMs: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Path: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Port: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Cmd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Cmd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Path: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Port: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Devices: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Devices[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.EngineOptions: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Gpus: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Gpus[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Cmd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Cmd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Env: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Env[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Privileged: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].User: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].WorkingDir: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Cmd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Cmd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Env: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Env[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Privileged: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].User: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].WorkingDir: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Privileged: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.ShmSize: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.StdinOnce: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Groups: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Groups[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Interval: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Retries: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.StartInterval: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.StartPeriod: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Test: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Test[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Timeout: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Hostname: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Hosts: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Hosts[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Image: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Init: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Isolation: optional "default" | "hyperv" | "process"
    answer.Specs.*.TaskTemplate.ContainerSpec.Labels: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Labels.*: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.CreateMountpoint: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.NonRecursive: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.Propagation: optional "private" | "rprivate" | "rshared" | "rslave" | "shared" | "slave"
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.ReadOnlyForceRecursive: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.ReadOnlyNonRecursive: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].ClusterOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].Consistency: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].ImageOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].ImageOptions.Subpath: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].ReadOnly: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].Source: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].Target: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Mode: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options[]: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options[][]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.SizeBytes: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].Type: optional "bind" | "cluster" | "image" | "npipe" | "tmpfs" | "volume"
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Name: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Options: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Options.*: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Labels: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Labels.*: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.NoCopy: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Subpath: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.OomScoreAdj: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.OpenStdin: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.AppArmor: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.AppArmor.Mode: optional "default" | "disabled"
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.CredentialSpec: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.CredentialSpec.Config: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.CredentialSpec.File: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.CredentialSpec.Registry: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.NoNewPrivileges: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Disable: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Level: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Role: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Type: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.User: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.Seccomp: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.Seccomp.Mode: optional "custom" | "default" | "unconfined"
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.Seccomp.Profile: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.ReadOnly: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File.GID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File.Mode: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File.Name: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File.UID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].SecretID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].SecretName: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.StopGracePeriod: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.StopSignal: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Sysctls: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Sysctls.*: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.TTY: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits[].Hard: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits[].Name: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits[].Soft: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.User: optional string
    answer.Specs.*.TaskTemplate.ForceUpdate: optional number
    answer.Specs.*.TaskTemplate.LogDriver: optional object
    answer.Specs.*.TaskTemplate.LogDriver.Name: optional string
    answer.Specs.*.TaskTemplate.LogDriver.Options: optional object
    answer.Specs.*.TaskTemplate.LogDriver.Options.*: optional string
    answer.Specs.*.TaskTemplate.NetworkAttachmentSpec: optional object
    answer.Specs.*.TaskTemplate.NetworkAttachmentSpec.ContainerID: optional string
    answer.Specs.*.TaskTemplate.Networks: optional array
    answer.Specs.*.TaskTemplate.Networks[]: optional object
    answer.Specs.*.TaskTemplate.Networks[].Addresses: optional array
    answer.Specs.*.TaskTemplate.Networks[].Addresses[]: optional string
    answer.Specs.*.TaskTemplate.Networks[].Aliases: optional array
    answer.Specs.*.TaskTemplate.Networks[].Aliases[]: optional string
    answer.Specs.*.TaskTemplate.Networks[].DriverOpts: optional object
    answer.Specs.*.TaskTemplate.Networks[].DriverOpts.*: optional string
    answer.Specs.*.TaskTemplate.Networks[].Target: optional string
    answer.Specs.*.TaskTemplate.Placement: optional object
    answer.Specs.*.TaskTemplate.Placement.Constraints: optional array
    answer.Specs.*.TaskTemplate.Placement.Constraints[]: optional string
    answer.Specs.*.TaskTemplate.Placement.MaxReplicas: optional number
    answer.Specs.*.TaskTemplate.Placement.Platforms: optional array
    answer.Specs.*.TaskTemplate.Placement.Platforms[]: optional object
    answer.Specs.*.TaskTemplate.Placement.Platforms[].Architecture: optional string
    answer.Specs.*.TaskTemplate.Placement.Platforms[].OS: optional string
    answer.Specs.*.TaskTemplate.Placement.Preferences: optional array
    answer.Specs.*.TaskTemplate.Placement.Preferences[]: optional object
    answer.Specs.*.TaskTemplate.Placement.Preferences[].Spread: optional object
    answer.Specs.*.TaskTemplate.Placement.Preferences[].Spread.SpreadDescriptor: optional string
    answer.Specs.*.TaskTemplate.PluginSpec: optional any
    answer.Specs.*.TaskTemplate.Resources: optional object
    answer.Specs.*.TaskTemplate.Resources.Limits: optional object
    answer.Specs.*.TaskTemplate.Resources.Limits.MemoryBytes: optional number
    answer.Specs.*.TaskTemplate.Resources.Limits.NanoCPUs: optional number
    answer.Specs.*.TaskTemplate.Resources.Limits.Pids: optional number
    answer.Specs.*.TaskTemplate.Resources.MemorySwappiness: optional number
    answer.Specs.*.TaskTemplate.Resources.Reservations: optional object
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources: optional array
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[]: optional object
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec: optional object
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec.Kind: optional string
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec.Value: optional number
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec: optional object
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec.Kind: optional string
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec.Value: optional string
    answer.Specs.*.TaskTemplate.Resources.Reservations.MemoryBytes: optional number
    answer.Specs.*.TaskTemplate.Resources.Reservations.NanoCPUs: optional number
    answer.Specs.*.TaskTemplate.Resources.SwapBytes: optional number
    answer.Specs.*.TaskTemplate.RestartPolicy: optional object
    answer.Specs.*.TaskTemplate.RestartPolicy.Condition: optional "any" | "none" | "on-failure"
    answer.Specs.*.TaskTemplate.RestartPolicy.Delay: optional number
    answer.Specs.*.TaskTemplate.RestartPolicy.MaxAttempts: optional number
    answer.Specs.*.TaskTemplate.RestartPolicy.Window: optional number
    answer.Specs.*.TaskTemplate.Runtime: optional "attachment" | "container" | "plugin"
    answer.Specs.*.UpdateConfig: optional object
    answer.Specs.*.UpdateConfig.Delay: optional number
    answer.Specs.*.UpdateConfig.FailureAction: optional "continue" | "pause" | "rollback"
    answer.Specs.*.UpdateConfig.MaxFailureRatio: optional number
    answer.Specs.*.UpdateConfig.Monitor: optional number
    answer.Specs.*.UpdateConfig.Order: optional "start-first" | "stop-first"
    answer.Specs.*.UpdateConfig.Parallelism: optional number
    answer.Started: optional array
    answer.Started[]: optional string
    answer.To: number
    answer.Variables: optional array
    answer.Variables[]: optional string
    answer.Version: optional number
    answer.Warnings: array
    answer.Warnings[]: optional object
    answer.Warnings[].IsDenied: optional boolean
    answer.Warnings[].IsGuarded: optional boolean
    answer.Warnings[].Kind: '"config" | "network" | "secret" | "service" | "variables"'
    answer.Warnings[].Message: string
    answer.Warnings[].Name: string
    answer.Warnings[].Reason: optional object
    answer.Warnings[].Reason.address: optional string
    answer.Warnings[].Reason.doubts: optional array
    answer.Warnings[].Reason.doubts[]: optional string
    answer.Warnings[].Reason.field: optional string
    answer.Warnings[].Reason.kind: '"already-in-swarm" | "ambiguous" | "bad-field" | "bad-join-token" | "deadline" | "docker-failed" | "docker-missing" | "exists" | "guarded" | "held-by-task" | "in-use" | "is-worker" | "join-timeout" | "leave-needs-force" | "may-take-effect" | "member-removed" | "no-container" | "no-engine" | "no-leader" | "no-previous-spec" | "no-route" | "no-schedule" | "no-swarm" | "no-update" | "node-is-manager" | "node-not-connected" | "node-not-down" | "not-found" | "not-in-swarm" | "not-locked" | "not-manager" | "not-running" | "not-sent" | "out-of-sequence" | "outcome-unknown" | "overtaken" | "port-taken" | "pull-under-way" | "removal-under-way" | "stale-variables" | "swarm-has-port" | "too-large" | "unknown-call" | "wrong-unlock-key"'
    answer.Warnings[].Reason.name: optional string
    answer.Warnings[].Reason.node: optional string
    answer.Warnings[].Reason.object: optional string
    answer.Warnings[].Reason.part: optional string
    answer.Warnings[].Reason.service: optional string
    answer.Warnings[].Reason.task: optional string
GET /skep/v1/stacks/{}/variables:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: object
    answer.ForPreviews: array
    answer.ForPreviews[]: optional object
    answer.ForPreviews[].Login: optional string
    answer.ForPreviews[].Name: string
    answer.ForPreviews[].UsedBy: optional array
    answer.ForPreviews[].UsedBy[]: optional string
    answer.ForPreviews[].Value: optional string
    answer.ForPreviews[].Waits: optional boolean
    answer.Revision: number
    answer.Variables: array
    answer.Variables[]: optional object
    answer.Variables[].Login: optional string
    answer.Variables[].Name: string
    answer.Variables[].UsedBy: optional array
    answer.Variables[].UsedBy[]: optional string
    answer.Variables[].Value: optional string
    answer.Variables[].Waits: optional boolean
GET /skep/v1/stacks/{}/variables/values:
  takes:
    role: '"admin" | "deploy"'
  gives:
    status: "200"
    answer: object
    answer.ForPreviews: array
    answer.ForPreviews[]: optional object
    answer.ForPreviews[].Login: optional string
    answer.ForPreviews[].Name: string
    answer.ForPreviews[].UsedBy: optional array
    answer.ForPreviews[].UsedBy[]: optional string
    answer.ForPreviews[].Value: optional string
    answer.ForPreviews[].Waits: optional boolean
    answer.Revision: number
    answer.Variables: array
    answer.Variables[]: optional object
    answer.Variables[].Login: optional string
    answer.Variables[].Name: string
    answer.Variables[].UsedBy: optional array
    answer.Variables[].UsedBy[]: optional string
    answer.Variables[].Value: optional string
    answer.Variables[].Waits: optional boolean
GET /skep/v1/swarm-info:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: object
    answer.Cluster: object
    answer.Cluster.CreatedAt: string
    answer.Cluster.DataPathPort: number
    answer.Cluster.DefaultAddrPool: array
    answer.Cluster.DefaultAddrPool[]: optional string
    answer.Cluster.ID: string
    answer.Cluster.RootRotationInProgress: boolean
    answer.Cluster.Spec: object
    answer.Cluster.Spec.CAConfig: optional object
    answer.Cluster.Spec.CAConfig.ExternalCAs: optional array
    answer.Cluster.Spec.CAConfig.ExternalCAs[]: optional object
    answer.Cluster.Spec.CAConfig.ExternalCAs[].CACert: optional string
    answer.Cluster.Spec.CAConfig.ExternalCAs[].Options: optional object
    answer.Cluster.Spec.CAConfig.ExternalCAs[].Options.*: optional string
    answer.Cluster.Spec.CAConfig.ExternalCAs[].Protocol: optional string
    answer.Cluster.Spec.CAConfig.ExternalCAs[].URL: optional string
    answer.Cluster.Spec.CAConfig.ForceRotate: optional number
    answer.Cluster.Spec.CAConfig.NodeCertExpiry: optional number
    answer.Cluster.Spec.CAConfig.SigningCACert: optional string
    answer.Cluster.Spec.CAConfig.SigningCAKey: optional string
    answer.Cluster.Spec.ClientDefaults: optional object
    answer.Cluster.Spec.ClientDefaults.Careful: optional boolean
    answer.Cluster.Spec.Dispatcher: optional object
    answer.Cluster.Spec.Dispatcher.HeartbeatPeriod: optional number
    answer.Cluster.Spec.EncryptionConfig: optional object
    answer.Cluster.Spec.EncryptionConfig.AutoLockManagers: optional boolean
    answer.Cluster.Spec.ImageCopies: optional object
    answer.Cluster.Spec.ImageCopies.Off: optional boolean
    answer.Cluster.Spec.Labels: optional object
    answer.Cluster.Spec.Labels.*: optional string
    answer.Cluster.Spec.MetricsPort: optional object
    answer.Cluster.Spec.MetricsPort.Open: optional boolean
    answer.Cluster.Spec.Name: optional string
    answer.Cluster.Spec.NetworkDefaults: optional object
    answer.Cluster.Spec.NetworkDefaults.Encrypted: optional boolean
    answer.Cluster.Spec.Orchestration: optional object
    answer.Cluster.Spec.Orchestration.TaskHistoryRetentionLimit: optional number
    answer.Cluster.Spec.Raft: optional object
    answer.Cluster.Spec.Raft.ElectionTick: optional number
    answer.Cluster.Spec.Raft.HeartbeatTick: optional number
    answer.Cluster.Spec.Raft.KeepOldSnapshots: optional number
    answer.Cluster.Spec.Raft.LogEntriesForSlowFollowers: optional number
    answer.Cluster.Spec.Raft.SnapshotInterval: optional number
    answer.Cluster.Spec.TaskDefaults: optional object
    answer.Cluster.Spec.TaskDefaults.LogDriver: optional object
    answer.Cluster.Spec.TaskDefaults.LogDriver.Name: optional string
    answer.Cluster.Spec.TaskDefaults.LogDriver.Options: optional object
    answer.Cluster.Spec.TaskDefaults.LogDriver.Options.*: optional string
    answer.Cluster.Spec.TaskDefaults.LogLimit: optional object
    answer.Cluster.Spec.TaskDefaults.LogLimit.MaxFiles: optional number
    answer.Cluster.Spec.TaskDefaults.LogLimit.MaxSize: optional string
    answer.Cluster.Spec.TaskDefaults.LogLimit.Off: optional boolean
    answer.Cluster.SubnetSize: number
    answer.Cluster.TLSInfo: object
    answer.Cluster.TLSInfo.CertIssuerPublicKey: string
    answer.Cluster.TLSInfo.CertIssuerSubject: string
    answer.Cluster.TLSInfo.TrustRoot: string
    answer.Cluster.UpdatedAt: string
    answer.Cluster.Version: object
    answer.Cluster.Version.Index: number
    answer.FeatureLevel: number
    answer.Managers: number
    answer.Nodes: number
    answer.Warnings: array | null
    answer.Warnings[]: optional string
GET /skep/v1/task-limit:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: object
    answer.Capacity: optional object
    answer.Capacity.Bound: '"heap" | "memory"'
    answer.Capacity.Bytes: number
    answer.Capacity.Manager: string
    answer.Capacity.Tasks: number
    answer.MaxTasks: null | number
    answer.Source: '"memory" | "set"'
    answer.Tasks: number
    answer.Warnings: array
    answer.Warnings[]: optional string
GET /skep/v1/top:
  takes:
    role: '"admin" | "deploy" | "read"'
    query by: optional "node" | "service" | "task"
  gives:
    status: "200"
    answer: array
    answer[]: optional object
    answer[].Cpu: number
    answer[].Cpus: optional number
    answer[].IoReadBytes: number
    answer[].IoWriteBytes: number
    answer[].MemoryBytes: number
    answer[].MemoryLimitBytes: number
    answer[].Name: string
    answer[].NetworkRxBytes: number
    answer[].NetworkTxBytes: number
    answer[].Node: optional string
    answer[].Pids: number
    answer[].Service: optional string
    answer[].Tasks: number
GET /skep/v1/trace/{}:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: object
    answer.resourceSpans: array
    answer.resourceSpans[]: optional object
    answer.resourceSpans[].resource: object
    answer.resourceSpans[].resource.attributes: array
    answer.resourceSpans[].resource.attributes[]: optional object
    answer.resourceSpans[].resource.attributes[].key: string
    answer.resourceSpans[].resource.attributes[].value: object
    answer.resourceSpans[].resource.attributes[].value.stringValue: string
    answer.resourceSpans[].scopeSpans: array
    answer.resourceSpans[].scopeSpans[]: optional object
    answer.resourceSpans[].scopeSpans[].scope: object
    answer.resourceSpans[].scopeSpans[].scope.name: string
    answer.resourceSpans[].scopeSpans[].spans: array
    answer.resourceSpans[].scopeSpans[].spans[]: optional object
    answer.resourceSpans[].scopeSpans[].spans[].endTimeUnixNano: string
    answer.resourceSpans[].scopeSpans[].spans[].name: string
    answer.resourceSpans[].scopeSpans[].spans[].parentSpanId: optional string
    answer.resourceSpans[].scopeSpans[].spans[].spanId: string
    answer.resourceSpans[].scopeSpans[].spans[].startTimeUnixNano: string
    answer.resourceSpans[].scopeSpans[].spans[].status: object
    answer.resourceSpans[].scopeSpans[].spans[].status.code: number
    answer.resourceSpans[].scopeSpans[].spans[].status.message: optional string
    answer.resourceSpans[].scopeSpans[].spans[].traceId: string
GET /skep/v1/ui:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: object
    answer.Address: string
    answer.Fingerprint: string
GET /skep/v1/ui/tokens:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: object
    answer.Confirmed: boolean
    answer.Tokens: array
    answer.Tokens[]: optional object
    answer.Tokens[].CreatedAt: string
    answer.Tokens[].Digest: string
    answer.Tokens[].ExpiresAt: string
    answer.Tokens[].Grants: optional array
    answer.Tokens[].Grants[]: optional string
    answer.Tokens[].ID: string
    answer.Tokens[].Name: string
    answer.Tokens[].Role: '"admin" | "deploy" | "operator" | "read" | "read-only"'
    answer.Tokens[].StackGrants: optional object
    answer.Tokens[].StackGrants.*: optional array
    answer.Tokens[].StackGrants.*[]: optional string
    answer.Tokens[].Stacks: optional array
    answer.Tokens[].Stacks[]: optional string
    answer.Tokens[].Waits: optional boolean
GET /skep/v1/uploads:
  takes:
    role: '"admin" | "deploy"'
    query stack: optional string
  gives:
    status: "200"
    answer: array
    answer[]: optional object
    answer[].Owner: string
    answer[].ServiceIDs: array
    answer[].ServiceIDs[]: optional string
    answer[].Stack: string
    answer[].Uploads: array
    answer[].Uploads[]: optional object
    answer[].Uploads[].Architecture: string
    answer[].Uploads[].CreatedAt: string
    answer[].Uploads[].Digest: string
    answer[].Uploads[].EngineID: string
    answer[].Uploads[].Name: string
    answer[].Uploads[].OS: string
    answer[].Used: array
    answer[].Used[]: optional string
GET /skep/v1/usage:
  takes:
    role: '"admin" | "deploy" | "read"'
    query since: optional string
    query until: optional string
    query task: optional string
    query task, repeated: optional any
  gives:
    status: "200"
    answer: object
    answer.nodes: array
    answer.nodes[]: optional object
    answer.nodes[].cpuRatio: number
    answer.nodes[].memoryBytes: number
    answer.nodes[].memoryTotalBytes: number
    answer.nodes[].nodeId: string
    answer.nodes[].timestampMs: number
    answer.tasks: array
    answer.tasks[]: optional object
    answer.tasks[].cpuRatio: number
    answer.tasks[].cpuSeconds: number
    answer.tasks[].ioReadBytes: number
    answer.tasks[].ioWriteBytes: number
    answer.tasks[].memoryBytes: number
    answer.tasks[].memoryLimitBytes: number
    answer.tasks[].networkRxBytes: number
    answer.tasks[].networkTxBytes: number
    answer.tasks[].nodeId: string
    answer.tasks[].pids: number
    answer.tasks[].taskId: string
    answer.tasks[].timestampMs: number
GET /skep/v1/used-images:
  takes:
    role: '"admin"'
    query current: optional boolean
  gives:
    status: "200"
    answer: array
    answer[]: optional string
GET /skep/v1/volume-copies:
  takes:
    role: '"admin" | "deploy" | "read"'
    query volume: optional string
    query refresh: optional 0 | 1 | boolean
  gives:
    status: "200"
    answer: object
    answer.IsDone: boolean
    answer.Volumes: array
    answer.Volumes[]: optional object
    answer.Volumes[].Copies: array
    answer.Volumes[].Copies[]: optional object
    answer.Volumes[].Copies[].Bytes: optional number
    answer.Volumes[].Copies[].HeldBy: optional string
    answer.Volumes[].Copies[].ID: string
    answer.Volumes[].Copies[].IsUnique: boolean
    answer.Volumes[].Copies[].KeptUntil: optional string
    answer.Volumes[].Copies[].LastWrite: optional string
    answer.Volumes[].Copies[].Name: string
    answer.Volumes[].Copies[].Node: string
    answer.Volumes[].Copies[].NodeID: string
    answer.Volumes[].Copies[].PrecedesBackup: optional boolean
    answer.Volumes[].Copies[].Role: '"current" | "incoming" | "old" | "other"'
    answer.Volumes[].Copies[].State: optional "being deleted" | "disputed" | "incomplete" | "not yet set aside"
    answer.Volumes[].Fault: optional "missing" | "replaced"
    answer.Volumes[].Name: string
GET /skep/v1/volume-copies/{}/deletion:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: object
    answer.Error: optional string
    answer.IsDeferred: optional boolean
    answer.IsDone: boolean
    answer.IsInUse: optional boolean
GET /skep/v1/volume-moves:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: array
    answer[]: optional object
    answer[].Bytes: number
    answer[].BytesDone: number
    answer[].CanCancel: boolean
    answer[].Cause: '"command" | "constraint" | "drain" | "rebalance" | "restore" | "use"'
    answer[].CreatedAt: string
    answer[].DowntimeMs: optional number
    answer[].Error: optional string
    answer[].From: string
    answer[].ID: string
    answer[].Pass: number
    answer[].Services: array
    answer[].Services[]: optional string
    answer[].Step: '"adopting" | "copying" | "discarding" | "failed" | "finishing" | "keeping" | "probed" | "probing" | "starting" | "stopping" | "undoing"'
    answer[].TaskError: optional string
    answer[].To: string
    answer[].ToID: optional string
    answer[].Volumes: array
    answer[].Volumes[]: optional string
    answer[].Waits: optional string
    answer[].WaitsFor: optional object
    answer[].WaitsFor.detail: optional string
    answer[].WaitsFor.image: optional string
    answer[].WaitsFor.isInUse: optional boolean
    answer[].WaitsFor.kind: '"backup" | "container-end" | "node-down" | "order" | "outdated-copy" | "pull" | "task-end" | "task-start" | "turn"'
    answer[].WaitsFor.node: optional string
    answer[].WaitsFor.runsOnce: optional boolean
    answer[].WaitsFor.slot: optional string
    answer[].WaitsFor.volume: optional string
GET /skep/v1/volume-moves/{}:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: object
    answer.Bytes: number
    answer.BytesDone: number
    answer.CanCancel: boolean
    answer.Cause: '"command" | "constraint" | "drain" | "rebalance" | "restore" | "use"'
    answer.CreatedAt: string
    answer.DowntimeMs: optional number
    answer.Error: optional string
    answer.From: string
    answer.ID: string
    answer.Pass: number
    answer.Services: array
    answer.Services[]: optional string
    answer.Step: '"adopting" | "copying" | "discarding" | "failed" | "finishing" | "keeping" | "probed" | "probing" | "starting" | "stopping" | "undoing"'
    answer.TaskError: optional string
    answer.To: string
    answer.ToID: optional string
    answer.Volumes: array
    answer.Volumes[]: optional string
    answer.Waits: optional string
    answer.WaitsFor: optional object
    answer.WaitsFor.detail: optional string
    answer.WaitsFor.image: optional string
    answer.WaitsFor.isInUse: optional boolean
    answer.WaitsFor.kind: '"backup" | "container-end" | "node-down" | "order" | "outdated-copy" | "pull" | "task-end" | "task-start" | "turn"'
    answer.WaitsFor.node: optional string
    answer.WaitsFor.runsOnce: optional boolean
    answer.WaitsFor.slot: optional string
    answer.WaitsFor.volume: optional string
GET /skep/v1/volumes:
  takes:
    role: '"admin" | "deploy" | "read"'
    query service: optional string
  gives:
    status: "200"
    answer: array
    answer[]: optional object
    answer[].Advice: optional string
    answer[].Backup: optional object
    answer[].Backup.Drop: optional string
    answer[].Backup.Error: optional string
    answer[].Backup.IsRunning: boolean
    answer[].Backup.Last: optional object
    answer[].Backup.Last.Bytes: number
    answer[].Backup.Last.Snapshot: string
    answer[].Backup.Last.Time: string
    answer[].Backup.Restore: optional string
    answer[].Backup.Schedule: string
    answer[].Backup.Stopped: optional string
    answer[].Backup.Warning: optional string
    answer[].Beside: optional array
    answer[].Beside[]: optional string
    answer[].Choice: optional object
    answer[].Choice.alternatives: array
    answer[].Choice.alternatives[]: optional object
    answer[].Choice.alternatives[].command: string
    answer[].Choice.alternatives[].loses: optional string
    answer[].Choice.alternatives[].runsOn: optional object
    answer[].Choice.alternatives[].runsOn.kind: '"cluster" | "manager-root" | "skepd" | "system" | "user-shell"'
    answer[].Choice.alternatives[].runsOn.node: optional object
    answer[].Choice.alternatives[].runsOn.node.id: string
    answer[].Choice.alternatives[].runsOn.node.name: string
    answer[].Choice.alternatives[].text: string
    answer[].Choice.intro: optional string
    answer[].Copies: optional array
    answer[].Copies[]: optional object
    answer[].Copies[].Bytes: optional number
    answer[].Copies[].HeldBy: optional string
    answer[].Copies[].ID: string
    answer[].Copies[].IsUnique: boolean
    answer[].Copies[].KeptUntil: optional string
    answer[].Copies[].LastWrite: optional string
    answer[].Copies[].Name: string
    answer[].Copies[].Node: string
    answer[].Copies[].NodeID: string
    answer[].Copies[].PrecedesBackup: optional boolean
    answer[].Copies[].Role: '"current" | "incoming" | "old" | "other"'
    answer[].Copies[].State: optional "being deleted" | "disputed" | "incomplete" | "not yet set aside"
    answer[].FailsOver: optional array
    answer[].FailsOver[]: optional string
    answer[].Homes: optional array
    answer[].Homes[]: optional string
    answer[].Identity: optional string
    answer[].Move: optional object
    answer[].Move.Error: optional string
    answer[].Move.Step: string
    answer[].Move.To: string
    answer[].Moving: optional object
    answer[].Moving.IsRestore: boolean
    answer[].Moving.To: string
    answer[].Name: string
    answer[].Node: string
    answer[].NodeID: string
    answer[].OldCopies: optional array
    answer[].OldCopies[]: optional object
    answer[].OldCopies[].IsUnique: optional boolean
    answer[].OldCopies[].KeptUntil: optional string
    answer[].OldCopies[].Name: optional string
    answer[].OldCopies[].Node: string
    answer[].Services: array
    answer[].Services[]: optional string
    answer[].Source: optional object
    answer[].Source.Copy: optional string
    answer[].Source.Kind: '"backup" | "copy" | "none" | "replicas" | "unknown" | "unneeded"'
    answer[].Source.Node: optional string
    answer[].Source.NodeID: optional string
    answer[].Source.Snapshot: optional string
    answer[].Source.Time: optional string
    answer[].State: '"disputed" | "missing" | "new" | "no home yet" | "node disconnected" | "node down" | "node drained" | "node paused" | "node ready" | "node removed" | "node unknown" | "not local" | "ready" | "replaced" | string'
    answer[].StaysBecause: optional string
    answer[].Warning: optional string
GET /skep/v1/volumes/backup:
  takes:
    role: '"admin" | "deploy"'
    query name: string
    query run: string
  gives:
    status: "200"
    answer: object
    answer.DoneBytes: optional number
    answer.LeftOut: optional array
    answer.LeftOut[]: optional string
    answer.Message: optional string
    answer.PausedSeconds: optional number
    answer.Snapshot: optional string
    answer.State: '"command" | "copying" | "done" | "failed" | "opening" | "paused" | "pruning" | "queued"'
    answer.TotalBytes: optional number
GET /skep/v1/volumes/backup/folders:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: array
    answer[]: optional object
    answer[].NodeID: string
    answer[].Secret: string
    answer[].Volume: string
GET /skep/v1/volumes/extract:
  takes:
    role: '"admin" | "deploy"'
    query name: string
    query id: string
    query path: string
    query node: optional string
    query repository: optional string
    query password: optional string
    query credentials: optional string
    query sshKey: optional string
    query knownHosts: optional string
    query ca: optional string
  gives:
    status: "200"
    answer: bytes
GET /skep/v1/volumes/policy:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: object
    answer.Policy: '"anywhere" | "home"'
GET /skep/v1/volumes/{}/size:
  takes:
    role: '"admin" | "deploy"'
  gives:
    status: "200"
    answer: object
    answer.Bytes: optional number
    answer.Error: optional string
GET /skep/v1/why/{}:
  takes:
    role: '"admin" | "deploy" | "read"'
  gives:
    status: "200"
    answer: object
    answer.IsStopped: optional boolean
    answer.Kind: '"service" | "task"'
    answer.Limit: optional string
    answer.Name: string
    answer.Next: optional object
    answer.Next.alternatives: array
    answer.Next.alternatives[]: optional object
    answer.Next.alternatives[].command: string
    answer.Next.alternatives[].loses: optional string
    answer.Next.alternatives[].runsOn: optional object
    answer.Next.alternatives[].runsOn.kind: '"cluster" | "manager-root" | "skepd" | "system" | "user-shell"'
    answer.Next.alternatives[].runsOn.node: optional object
    answer.Next.alternatives[].runsOn.node.id: string
    answer.Next.alternatives[].runsOn.node.name: string
    answer.Next.alternatives[].text: string
    answer.Next.intro: optional string
    answer.Nodes: optional array
    answer.Nodes[]: optional object
    answer.Nodes[].Failures: optional number
    answer.Nodes[].ID: string
    answer.Nodes[].Node: string
    answer.Nodes[].Refusal: optional string
    answer.Nodes[].ServiceTasks: number
    answer.Nodes[].Sickness: optional string
    answer.Nodes[].Spread: optional array
    answer.Nodes[].Spread[]: optional string
    answer.Nodes[].Tasks: number
    answer.Notices: optional array
    answer.Notices[]: optional string
    answer.Running: number
    answer.Scale: optional object
    answer.Scale.Decision: string
    answer.Scale.ID: string
    answer.Scale.LastChange: optional object
    answer.Scale.LastChange.At: string
    answer.Scale.LastChange.Reason: string
    answer.Scale.Max: number
    answer.Scale.Min: number
    answer.Scale.Name: string
    answer.Scale.Pinned: boolean
    answer.Scale.Replicas: number
    answer.Scale.Running: number
    answer.Scale.Signals: array
    answer.Scale.Signals[]: optional object
    answer.Scale.Signals[].Name: '"cpu" | "memory" | "promql" | "redis" | "requests"'
    answer.Scale.Signals[].Problem: optional string
    answer.Scale.Signals[].Target: optional number
    answer.Scale.Signals[].Text: string
    answer.Scale.Signals[].Total: optional number
    answer.Scale.Signals[].Wish: optional number
    answer.Scale.State: string
    answer.Scale.Wish: optional number
    answer.Tasks: array
    answer.Tasks[]: optional object
    answer.Tasks[].CreatedAt: string
    answer.Tasks[].DesiredState: string
    answer.Tasks[].Err: optional string
    answer.Tasks[].ExitCode: optional number
    answer.Tasks[].ID: string
    answer.Tasks[].Message: string
    answer.Tasks[].Name: string
    answer.Tasks[].Node: string
    answer.Tasks[].Since: string
    answer.Tasks[].State: string
    answer.Update: optional string
    answer.Volumes: optional array
    answer.Volumes[]: optional object
    answer.Volumes[].Advice: optional string
    answer.Volumes[].Backup: optional object
    answer.Volumes[].Backup.Drop: optional string
    answer.Volumes[].Backup.Error: optional string
    answer.Volumes[].Backup.IsRunning: boolean
    answer.Volumes[].Backup.Last: optional object
    answer.Volumes[].Backup.Last.Bytes: number
    answer.Volumes[].Backup.Last.Snapshot: string
    answer.Volumes[].Backup.Last.Time: string
    answer.Volumes[].Backup.Restore: optional string
    answer.Volumes[].Backup.Schedule: string
    answer.Volumes[].Backup.Stopped: optional string
    answer.Volumes[].Backup.Warning: optional string
    answer.Volumes[].Beside: optional array
    answer.Volumes[].Beside[]: optional string
    answer.Volumes[].Choice: optional object
    answer.Volumes[].Choice.alternatives: array
    answer.Volumes[].Choice.alternatives[]: optional object
    answer.Volumes[].Choice.alternatives[].command: string
    answer.Volumes[].Choice.alternatives[].loses: optional string
    answer.Volumes[].Choice.alternatives[].runsOn: optional object
    answer.Volumes[].Choice.alternatives[].runsOn.kind: '"cluster" | "manager-root" | "skepd" | "system" | "user-shell"'
    answer.Volumes[].Choice.alternatives[].runsOn.node: optional object
    answer.Volumes[].Choice.alternatives[].runsOn.node.id: string
    answer.Volumes[].Choice.alternatives[].runsOn.node.name: string
    answer.Volumes[].Choice.alternatives[].text: string
    answer.Volumes[].Choice.intro: optional string
    answer.Volumes[].Copies: optional array
    answer.Volumes[].Copies[]: optional object
    answer.Volumes[].Copies[].Bytes: optional number
    answer.Volumes[].Copies[].HeldBy: optional string
    answer.Volumes[].Copies[].ID: string
    answer.Volumes[].Copies[].IsUnique: boolean
    answer.Volumes[].Copies[].KeptUntil: optional string
    answer.Volumes[].Copies[].LastWrite: optional string
    answer.Volumes[].Copies[].Name: string
    answer.Volumes[].Copies[].Node: string
    answer.Volumes[].Copies[].NodeID: string
    answer.Volumes[].Copies[].PrecedesBackup: optional boolean
    answer.Volumes[].Copies[].Role: '"current" | "incoming" | "old" | "other"'
    answer.Volumes[].Copies[].State: optional "being deleted" | "disputed" | "incomplete" | "not yet set aside"
    answer.Volumes[].FailsOver: optional array
    answer.Volumes[].FailsOver[]: optional string
    answer.Volumes[].Homes: optional array
    answer.Volumes[].Homes[]: optional string
    answer.Volumes[].Identity: optional string
    answer.Volumes[].Move: optional object
    answer.Volumes[].Move.Error: optional string
    answer.Volumes[].Move.Step: string
    answer.Volumes[].Move.To: string
    answer.Volumes[].Moving: optional object
    answer.Volumes[].Moving.IsRestore: boolean
    answer.Volumes[].Moving.To: string
    answer.Volumes[].Name: string
    answer.Volumes[].Node: string
    answer.Volumes[].NodeID: string
    answer.Volumes[].OldCopies: optional array
    answer.Volumes[].OldCopies[]: optional object
    answer.Volumes[].OldCopies[].IsUnique: optional boolean
    answer.Volumes[].OldCopies[].KeptUntil: optional string
    answer.Volumes[].OldCopies[].Name: optional string
    answer.Volumes[].OldCopies[].Node: string
    answer.Volumes[].Services: array
    answer.Volumes[].Services[]: optional string
    answer.Volumes[].Source: optional object
    answer.Volumes[].Source.Copy: optional string
    answer.Volumes[].Source.Kind: '"backup" | "copy" | "none" | "replicas" | "unknown" | "unneeded"'
    answer.Volumes[].Source.Node: optional string
    answer.Volumes[].Source.NodeID: optional string
    answer.Volumes[].Source.Snapshot: optional string
    answer.Volumes[].Source.Time: optional string
    answer.Volumes[].State: '"disputed" | "missing" | "new" | "no home yet" | "node disconnected" | "node down" | "node drained" | "node paused" | "node ready" | "node removed" | "node unknown" | "not local" | "ready" | "replaced" | string'
    answer.Volumes[].StaysBecause: optional string
    answer.Volumes[].Warning: optional string
    answer.Waiting: array
    answer.Waiting[]: optional object
    answer.Waiting[].Cause: optional string
    answer.Waiting[].Choice: optional object
    answer.Waiting[].Choice.alternatives: array
    answer.Waiting[].Choice.alternatives[]: optional object
    answer.Waiting[].Choice.alternatives[].command: string
    answer.Waiting[].Choice.alternatives[].loses: optional string
    answer.Waiting[].Choice.alternatives[].runsOn: optional object
    answer.Waiting[].Choice.alternatives[].runsOn.kind: '"cluster" | "manager-root" | "skepd" | "system" | "user-shell"'
    answer.Waiting[].Choice.alternatives[].runsOn.node: optional object
    answer.Waiting[].Choice.alternatives[].runsOn.node.id: string
    answer.Waiting[].Choice.alternatives[].runsOn.node.name: string
    answer.Waiting[].Choice.alternatives[].text: string
    answer.Waiting[].Choice.intro: optional string
    answer.Waiting[].Count: number
    answer.Waiting[].Nodes: optional array
    answer.Waiting[].Nodes[]: optional object
    answer.Waiting[].Nodes[].Failures: optional number
    answer.Waiting[].Nodes[].ID: string
    answer.Waiting[].Nodes[].Node: string
    answer.Waiting[].Nodes[].Refusal: optional string
    answer.Waiting[].Nodes[].ServiceTasks: number
    answer.Waiting[].Nodes[].Sickness: optional string
    answer.Waiting[].Nodes[].Spread: optional array
    answer.Waiting[].Nodes[].Spread[]: optional string
    answer.Waiting[].Nodes[].Tasks: number
    answer.Waiting[].Reason: string
    answer.Waiting[].Tasks: array
    answer.Waiting[].Tasks[]: optional string
    answer.Wanted: number
GET /swarm:
  takes:
    role: '"admin"'
GET /swarm/unlockkey:
  takes:
    role: '"admin"'
GET /tasks:
  takes:
    role: '"admin" | "deploy" | "read"'
GET /tasks/{}:
  takes:
    role: '"admin" | "deploy" | "read"'
GET /tasks/{}/logs:
  takes:
    role: '"admin" | "deploy" | "read"'
GET /version:
  takes:
    role: '"admin" | "deploy" | "read"'
HEAD /_ping:
  takes:
    role: '"admin" | "deploy" | "read"'
POST /configs/create:
  takes:
    role: '"admin" | "deploy"'
POST /configs/{}/update:
  takes:
    role: '"admin" | "deploy"'
POST /networks/create:
  takes:
    role: '"admin" | "deploy"'
POST /networks/prune:
  takes:
    role: '"admin"'
POST /nodes/{}/update:
  takes:
    role: '"admin"'
POST /secrets/create:
  takes:
    role: '"admin" | "deploy"'
POST /secrets/{}/update:
  takes:
    role: '"admin" | "deploy"'
POST /services/create:
  takes:
    role: '"admin" | "deploy"'
POST /services/{}/update:
  takes:
    role: '"admin" | "deploy"'
POST /skep/v1/access/confirm:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: object
    answer.Warnings: array
    answer.Warnings[]: optional string
POST /skep/v1/access/logins:
  takes:
    role: '"admin"'
    body: object
    body.CSR: optional string
    body.Grants: optional array
    body.Grants[]: optional string
    body.LifetimeSeconds: number
    body.Name: string
    body.Role: '"admin" | "deploy" | "read"'
    body.Stacks: optional array
    body.Stacks[]: optional string
    body.TokenDigest: optional string
    body.Trust: optional object
    body.Trust.Audience: optional string
    body.Trust.CA: optional string
    body.Trust.CertificateSeconds: optional number
    body.Trust.Claims: array
    body.Trust.Claims[]: optional string
    body.Trust.Issuer: string
  gives:
    status: "201"
    answer: object
    answer.CA: string
    answer.Certificate: optional string
    answer.Login: object
    answer.Login.CreatedAt: string
    answer.Login.ExpiresAt: string
    answer.Login.Grants: array
    answer.Login.Grants[]: optional string
    answer.Login.ID: string
    answer.Login.KeyDigest: optional string
    answer.Login.Kind: '"certificate" | "ci" | "page"'
    answer.Login.Name: string
    answer.Login.Role: '"admin" | "deploy" | "read"'
    answer.Login.StackGrants: optional object
    answer.Login.StackGrants.*: optional array
    answer.Login.StackGrants.*[]: optional string
    answer.Login.Stacks: array
    answer.Login.Stacks[]: optional string
    answer.Login.Trust: optional object
    answer.Login.Trust.Audience: optional string
    answer.Login.Trust.CA: optional string
    answer.Login.Trust.CertificateSeconds: optional number
    answer.Login.Trust.Claims: array
    answer.Login.Trust.Claims[]: optional string
    answer.Login.Trust.Issuer: string
    answer.Login.Waits: optional boolean
    answer.Warnings: array
    answer.Warnings[]: optional string
POST /skep/v1/access/logins/{}/update:
  takes:
    role: '"admin"'
    body: optional object
    body.CSR: optional string
    body.Grants: optional array
    body.Grants[]: optional string
    body.LifetimeSeconds: optional number
    body.RemoveGrants: optional array
    body.RemoveGrants[]: optional string
    body.RemoveStacks: optional array
    body.RemoveStacks[]: optional string
    body.Role: optional "admin" | "deploy" | "read"
    body.Stacks: optional array
    body.Stacks[]: optional string
  gives:
    status: "200"
    answer: object
    answer.CA: string
    answer.Certificate: optional string
    answer.Login: object
    answer.Login.CreatedAt: string
    answer.Login.ExpiresAt: string
    answer.Login.Grants: array
    answer.Login.Grants[]: optional string
    answer.Login.ID: string
    answer.Login.KeyDigest: optional string
    answer.Login.Kind: '"certificate" | "ci" | "page"'
    answer.Login.Name: string
    answer.Login.Role: '"admin" | "deploy" | "read"'
    answer.Login.StackGrants: optional object
    answer.Login.StackGrants.*: optional array
    answer.Login.StackGrants.*[]: optional string
    answer.Login.Stacks: array
    answer.Login.Stacks[]: optional string
    answer.Login.Trust: optional object
    answer.Login.Trust.Audience: optional string
    answer.Login.Trust.CA: optional string
    answer.Login.Trust.CertificateSeconds: optional number
    answer.Login.Trust.Claims: array
    answer.Login.Trust.Claims[]: optional string
    answer.Login.Trust.Issuer: string
    answer.Login.Waits: optional boolean
    answer.Warnings: array
    answer.Warnings[]: optional string
POST /skep/v1/access/oidc:
  takes:
    role: '"admin"'
    body: object
    body.CSR: string
    body.Name: optional string
    body.Token: string
  gives:
    status: "200"
    answer: object
    answer.Certificate: string
    answer.CertificateExpiresAt: string
    answer.Login: object
    answer.Login.ExpiresAt: optional string
    answer.Login.Grants: array
    answer.Login.Grants[]: optional string
    answer.Login.Name: string
    answer.Login.Role: '"admin" | "deploy" | "read"'
    answer.Login.StackGrants: optional object
    answer.Login.StackGrants.*: optional array
    answer.Login.StackGrants.*[]: optional string
    answer.Login.Stacks: array
    answer.Login.Stacks[]: optional string
POST /skep/v1/access/port:
  takes:
    role: '"admin"'
    body: optional object
    body.Names: optional array
    body.Names[]: optional string
    body.NewCA: optional boolean
    body.Port: optional number
    body.RemoveNames: optional array
    body.RemoveNames[]: optional string
  gives:
    status: "200"
    answer: object
    answer.Warnings: array
    answer.Warnings[]: optional string
POST /skep/v1/access/port/certificate:
  takes:
    role: '"admin"'
    body: object
    body.CSR: string
    body.Names: optional array
    body.Names[]: optional string
  gives:
    status: "200"
    answer: object
    answer.Confirmed: boolean
    answer.Open: optional object
    answer.Open.CA: string
    answer.Open.Certificate: string
    answer.Open.Names: array
    answer.Open.Names[]: optional string
    answer.Open.Port: number
    answer.Open.Version: string
POST /skep/v1/access/stacks/{}/grants:
  takes:
    role: '"admin"'
    body: optional object
    body.Grants: optional array
    body.Grants[]: optional string
    body.RemoveGrants: optional array
    body.RemoveGrants[]: optional string
  gives:
    status: "200"
    answer: object
    answer.Grants: array
    answer.Grants[]: optional string
    answer.Stack: string
POST /skep/v1/audit:
  takes:
    role: '"admin"'
    body: object
    body.KeepSeconds: number
  gives:
    status: "200"
    answer: object
    answer.Warnings: array
    answer.Warnings[]: optional string
POST /skep/v1/backup/drill:
  takes:
    role: '"admin"'
    body: optional object
    body.Cancel: optional boolean
    body.Node: optional string
    body.Schedule: optional string
    body.Scratch: optional string
    body.Timezone: optional string
  gives:
    status: "200"
    answer: object
    answer.Last: optional object
    answer.Last.Changed: array
    answer.Last.Changed[]: optional string
    answer.Last.EndedAt: string
    answer.Last.Error: optional string
    answer.Last.Node: string
    answer.Last.Omitted: number
    answer.Last.Parts: array
    answer.Last.Parts[]: optional object
    answer.Last.Parts[].Bytes: number
    answer.Last.Parts[].Name: string
    answer.Last.Parts[].Note: string
    answer.Last.Parts[].Result: '"failed" | "no backup" | "restored"'
    answer.Last.Parts[].Seconds: number
    answer.Last.Parts[].Time: optional string
    answer.Last.RestoreSeconds: number
    answer.Last.Run: string
    answer.Last.StartedAt: string
    answer.Next: optional string
    answer.Run: optional object
    answer.Run.ID: string
    answer.Run.Node: string
    answer.Run.Step: string
    answer.Schedule: string
    answer.Timezone: string
POST /skep/v1/backup/local/export:
  takes:
    role: '"admin"'
    body: object
    body.Name: string
    body.UnlockKey: optional string
  gives:
    status: "200"
    answer: bytes
POST /skep/v1/backup/local/leave:
  takes:
    role: '"admin"'
    query listenAddr: optional string
    query advertiseAddr: optional string
    query dataPathAddr: optional string
  gives:
    status: "200"
    answer: object
    answer.advertiseAddr: string
    answer.dataPathAddr: string
    answer.listenAddr: string
POST /skep/v1/backup/place:
  takes:
    role: '"admin"'
    query guard: optional "accept" | "refuse"
    body: object
    body.Schedule: optional string
    body.Texts: object
    body.Texts.ca: optional string
    body.Texts.credentials: optional string
    body.Texts.knownHosts: optional string
    body.Texts.password: optional string
    body.Texts.repository: optional string
    body.Texts.sshKey: optional string
  gives:
    status: "200"
    answer: object
    answer.Drop: optional string
    answer.Error: optional string
    answer.IsRunning: boolean
    answer.Keep: string
    answer.Last: optional object
    answer.Last.Bytes: number
    answer.Last.Snapshot: string
    answer.Last.Time: string
    answer.Next: optional string
    answer.Node: optional string
    answer.Restore: optional string
    answer.Schedule: string
    answer.Secrets: object
    answer.Secrets.ca: optional string
    answer.Secrets.credentials: optional string
    answer.Secrets.knownHosts: optional string
    answer.Secrets.password: optional string
    answer.Secrets.repository: optional string
    answer.Secrets.sshKey: optional string
    answer.Secrets.team: optional string
    answer.ShutOut: array
    answer.ShutOut[]: optional string
    answer.Stacks: optional boolean
    answer.Stopped: optional string
    answer.Teams: optional boolean
    answer.Warning: optional string
    answer.Warnings: array
    answer.Warnings[]: optional string
POST /skep/v1/backup/place/test:
  takes:
    role: '"admin"'
    body: object
    body.Query: optional string
    body.Schedule: optional string
    body.Spare: optional object
    body.Spare.password: optional string
    body.Spare.sshKey: optional string
    body.Texts: object
    body.Texts.ca: optional string
    body.Texts.credentials: optional string
    body.Texts.knownHosts: optional string
    body.Texts.password: optional string
    body.Texts.repository: optional string
    body.Texts.sshKey: optional string
    body.Without: optional array
    body.Without[]: optional string
  gives:
    status: "200"
    answer: object
    answer.KnownHosts: optional string
    answer.Nodes: array
    answer.Nodes[]: optional object
    answer.Nodes[].Fault: optional "password" | "ssh-key"
    answer.Nodes[].ID: string
    answer.Nodes[].IsShare: optional boolean
    answer.Nodes[].Name: string
    answer.Nodes[].Reason: optional string
    answer.Nodes[].State: '"failed" | "passed" | "skipped" | "waiting"'
    answer.PublicKey: optional string
    answer.Query: string
POST /skep/v1/backup/run:
  takes:
    role: '"admin"'
    body: optional object
    body.Cancel: optional boolean
    body.NewRepository: optional boolean
    body.Node: optional string
  gives:
    status: "200"
    answer: object
    answer.Run: string
    answer.Volumes: optional array
    answer.Volumes[]: optional string
    answer.WasUnderWay: boolean
POST /skep/v1/backup/schedule:
  takes:
    role: '"admin"'
    query guard: optional "accept" | "refuse"
    body: optional object
    body.Keep: optional string
    body.Schedule: optional string
    body.Secrets: optional object
    body.Secrets.ca: optional string
    body.Secrets.credentials: optional string
    body.Secrets.knownHosts: optional string
    body.Secrets.password: optional string
    body.Secrets.repository: optional string
    body.Secrets.sshKey: optional string
    body.Secrets.team: optional string
    body.Stacks: optional boolean
    body.Teams: optional boolean
    body.Timezone: optional string
  gives:
    status: "200"
    answer: object
    answer.Drop: optional string
    answer.Error: optional string
    answer.IsRunning: boolean
    answer.Keep: string
    answer.Last: optional object
    answer.Last.Bytes: number
    answer.Last.Snapshot: string
    answer.Last.Time: string
    answer.Next: optional string
    answer.Node: optional string
    answer.Restore: optional string
    answer.Schedule: string
    answer.Secrets: object
    answer.Secrets.ca: optional string
    answer.Secrets.credentials: optional string
    answer.Secrets.knownHosts: optional string
    answer.Secrets.password: optional string
    answer.Secrets.repository: optional string
    answer.Secrets.sshKey: optional string
    answer.Secrets.team: optional string
    answer.ShutOut: array
    answer.ShutOut[]: optional string
    answer.Stacks: optional boolean
    answer.Stopped: optional string
    answer.Teams: optional boolean
    answer.Warning: optional string
    answer.Warnings: array
    answer.Warnings[]: optional string
POST /skep/v1/backup/sheet:
  takes:
    role: '"admin"'
    body: optional object
    body.WithSecrets: optional boolean
  gives:
    status: "200"
    answer: object
    answer.Cluster: string
    answer.ClusterID: string
    answer.HidesLogin: boolean
    answer.IsAutolocked: boolean
    answer.Place: string
    answer.Secrets: object
    answer.Secrets.ca: optional string
    answer.Secrets.credentials: optional string
    answer.Secrets.knownHosts: optional string
    answer.Secrets.password: optional string
    answer.Secrets.repository: optional string
    answer.Secrets.sshKey: optional string
    answer.Secrets.team: optional string
    answer.Texts: optional object
    answer.Texts.ca: optional string
    answer.Texts.credentials: optional string
    answer.Texts.knownHosts: optional string
    answer.Texts.password: optional string
    answer.Texts.repository: optional string
    answer.Texts.sshKey: optional string
    answer.UnlockKey: optional string
POST /skep/v1/configs/{}/update:
  takes:
    role: '"admin" | "deploy"'
    query version: number
    body: optional object
    body.Data: optional string
    body.Labels: optional object
    body.Labels.*: optional string
    body.Name: optional string
    body.Templating: optional object
    body.Templating.Name: optional string
    body.Templating.Options: optional object
    body.Templating.Options.*: optional string
  gives:
    status: "200"
POST /skep/v1/http/access-log:
  takes:
    role: '"admin"'
    body: object
    body.Enabled: boolean
  gives:
    status: "200"
    answer: object
    answer.Warnings: array
    answer.Warnings[]: optional string
POST /skep/v1/http/acme:
  takes:
    role: '"admin"'
    body: optional object
    body.BindingKey: optional string
    body.BindingKeyID: optional string
    body.CA: optional string
    body.Directory: optional string
    body.Email: optional string
    body.SelfCheck: optional boolean
  gives:
    status: "200"
    answer: object
    answer.Warnings: array
    answer.Warnings[]: optional string
POST /skep/v1/http/addresses:
  takes:
    role: '"admin"'
    body: object
    body.Address: string
    body.AskLeader: optional boolean
    body.Interface: optional string
    body.Script: optional boolean
  gives:
    status: "200"
    answer: object
    answer.Warnings: array
    answer.Warnings[]: optional string
POST /skep/v1/http/ca:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: object
    answer.Certificate: string
    answer.Domains: array
    answer.Domains[]: optional string
    answer.NotAfter: string
POST /skep/v1/http/claims/drop:
  takes:
    role: '"admin" | "deploy"'
    body: object
    body.Places: array
    body.Places[]: optional string
  gives:
    status: "200"
    answer: object
    answer.Warnings: array
    answer.Warnings[]: optional string
POST /skep/v1/http/trust:
  takes:
    role: '"admin"'
    body: object
    body.Header: optional string
    body.Networks: array
    body.Networks[]: optional string
    body.ProxyProtocol: optional boolean
  gives:
    status: "200"
    answer: object
    answer.Warnings: array
    answer.Warnings[]: optional string
POST /skep/v1/images/builds:
  takes:
    role: '"admin"'
    body: object
    body.ID: string
    body.Name: string
    body.YieldsTo: optional string
  gives:
    status: "200"
    answer: object
    answer.Image: optional string
    answer.Platforms: array
    answer.Platforms[]: optional object
    answer.Platforms[].Architecture: optional string
    answer.Platforms[].OS: optional string
    answer.Warnings: array
    answer.Warnings[]: optional string
POST /skep/v1/images/prune:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: object
    answer.Error: optional string
    answer.FreedBytes: optional number
    answer.Node: string
POST /skep/v1/migration/services:
  takes:
    role: '"admin"'
    body: object
    body.IsWhole: optional boolean
    body.RegistryAuth: optional string
    body.Spec: object
    body.Spec.EndpointSpec: optional object
    body.Spec.EndpointSpec.Mode: optional "dnsrr" | "vip"
    body.Spec.EndpointSpec.Ports: optional array
    body.Spec.EndpointSpec.Ports[]: optional object
    body.Spec.EndpointSpec.Ports[].Name: optional string
    body.Spec.EndpointSpec.Ports[].Protocol: optional "sctp" | "tcp" | "udp"
    body.Spec.EndpointSpec.Ports[].PublishMode: optional "host" | "ingress"
    body.Spec.EndpointSpec.Ports[].PublishedPort: optional number
    body.Spec.EndpointSpec.Ports[].TargetPort: optional number
    body.Spec.Labels: optional object
    body.Spec.Labels.*: optional string
    body.Spec.Mode: optional object
    body.Spec.Mode.Global: optional object
    body.Spec.Mode.GlobalJob: optional object
    body.Spec.Mode.Replicated: optional object
    body.Spec.Mode.Replicated.Replicas: optional number
    body.Spec.Mode.ReplicatedJob: optional object
    body.Spec.Mode.ReplicatedJob.MaxConcurrent: optional number
    body.Spec.Mode.ReplicatedJob.TotalCompletions: optional number
    body.Spec.Name: optional string
    body.Spec.Networks: optional array
    body.Spec.Networks[]: optional object
    body.Spec.Networks[].Addresses: optional array
    body.Spec.Networks[].Addresses[]: optional string
    body.Spec.Networks[].Aliases: optional array
    body.Spec.Networks[].Aliases[]: optional string
    body.Spec.Networks[].DriverOpts: optional object
    body.Spec.Networks[].DriverOpts.*: optional string
    body.Spec.Networks[].Target: optional string
    body.Spec.RollbackConfig: optional object
    body.Spec.RollbackConfig.Delay: optional number
    body.Spec.RollbackConfig.FailureAction: optional "continue" | "pause" | "rollback"
    body.Spec.RollbackConfig.MaxFailureRatio: optional number
    body.Spec.RollbackConfig.Monitor: optional number
    body.Spec.RollbackConfig.Order: optional "start-first" | "stop-first"
    body.Spec.RollbackConfig.Parallelism: optional number
    body.Spec.TaskTemplate: optional object
    body.Spec.TaskTemplate.ContainerSpec: optional object
    body.Spec.TaskTemplate.ContainerSpec.Args: optional array
    body.Spec.TaskTemplate.ContainerSpec.Args[]: optional string
    body.Spec.TaskTemplate.ContainerSpec.CapabilityAdd: optional array
    body.Spec.TaskTemplate.ContainerSpec.CapabilityAdd[]: optional string
    body.Spec.TaskTemplate.ContainerSpec.CapabilityDrop: optional array
    body.Spec.TaskTemplate.ContainerSpec.CapabilityDrop[]: optional string
    body.Spec.TaskTemplate.ContainerSpec.Command: optional array
    body.Spec.TaskTemplate.ContainerSpec.Command[]: optional string
    body.Spec.TaskTemplate.ContainerSpec.Configs: optional array
    body.Spec.TaskTemplate.ContainerSpec.Configs[]: optional object
    body.Spec.TaskTemplate.ContainerSpec.Configs[].ConfigID: optional string
    body.Spec.TaskTemplate.ContainerSpec.Configs[].ConfigName: optional string
    body.Spec.TaskTemplate.ContainerSpec.Configs[].File: optional object
    body.Spec.TaskTemplate.ContainerSpec.Configs[].File.GID: optional string
    body.Spec.TaskTemplate.ContainerSpec.Configs[].File.Mode: optional number
    body.Spec.TaskTemplate.ContainerSpec.Configs[].File.Name: optional string
    body.Spec.TaskTemplate.ContainerSpec.Configs[].File.UID: optional string
    body.Spec.TaskTemplate.ContainerSpec.Configs[].Runtime: optional object
    body.Spec.TaskTemplate.ContainerSpec.DNSConfig: optional object
    body.Spec.TaskTemplate.ContainerSpec.DNSConfig.Nameservers: optional array
    body.Spec.TaskTemplate.ContainerSpec.DNSConfig.Nameservers[]: optional string
    body.Spec.TaskTemplate.ContainerSpec.DNSConfig.Options: optional array
    body.Spec.TaskTemplate.ContainerSpec.DNSConfig.Options[]: optional string
    body.Spec.TaskTemplate.ContainerSpec.DNSConfig.Search: optional array
    body.Spec.TaskTemplate.ContainerSpec.DNSConfig.Search[]: optional string
    body.Spec.TaskTemplate.ContainerSpec.Dir: optional string
    body.Spec.TaskTemplate.ContainerSpec.Env: optional array
    body.Spec.TaskTemplate.ContainerSpec.Env[]: optional string
    body.Spec.TaskTemplate.ContainerSpec.FromLabels: optional object
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.Check: optional object
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.Check.Cmd: optional array
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.Check.Cmd[]: optional string
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.Check.IntervalMs: optional number
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.Check.Path: optional string
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.Check.Port: optional number
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.Check.Standby: optional object
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Cmd: optional array
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Cmd[]: optional string
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Path: optional string
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Port: optional number
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.Devices: optional array
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.Devices[]: optional string
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.EngineOptions: optional string
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.Gpus: optional array
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.Gpus[]: optional string
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.PostStart: optional array
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.PostStart[]: optional object
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Cmd: optional array
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Cmd[]: optional string
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Env: optional array
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Env[]: optional string
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Privileged: optional boolean
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.PostStart[].User: optional string
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.PostStart[].WorkingDir: optional string
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.PreStop: optional array
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.PreStop[]: optional object
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Cmd: optional array
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Cmd[]: optional string
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Env: optional array
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Env[]: optional string
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Privileged: optional boolean
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.PreStop[].User: optional string
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.PreStop[].WorkingDir: optional string
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.Privileged: optional boolean
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.ShmSize: optional number
    body.Spec.TaskTemplate.ContainerSpec.FromLabels.StdinOnce: optional boolean
    body.Spec.TaskTemplate.ContainerSpec.Groups: optional array
    body.Spec.TaskTemplate.ContainerSpec.Groups[]: optional string
    body.Spec.TaskTemplate.ContainerSpec.Healthcheck: optional object
    body.Spec.TaskTemplate.ContainerSpec.Healthcheck.Interval: optional number
    body.Spec.TaskTemplate.ContainerSpec.Healthcheck.Retries: optional number
    body.Spec.TaskTemplate.ContainerSpec.Healthcheck.StartInterval: optional number
    body.Spec.TaskTemplate.ContainerSpec.Healthcheck.StartPeriod: optional number
    body.Spec.TaskTemplate.ContainerSpec.Healthcheck.Test: optional array
    body.Spec.TaskTemplate.ContainerSpec.Healthcheck.Test[]: optional string
    body.Spec.TaskTemplate.ContainerSpec.Healthcheck.Timeout: optional number
    body.Spec.TaskTemplate.ContainerSpec.Hostname: optional string
    body.Spec.TaskTemplate.ContainerSpec.Hosts: optional array
    body.Spec.TaskTemplate.ContainerSpec.Hosts[]: optional string
    body.Spec.TaskTemplate.ContainerSpec.Image: optional string
    body.Spec.TaskTemplate.ContainerSpec.Init: optional boolean
    body.Spec.TaskTemplate.ContainerSpec.Isolation: optional "default" | "hyperv" | "process"
    body.Spec.TaskTemplate.ContainerSpec.Labels: optional object
    body.Spec.TaskTemplate.ContainerSpec.Labels.*: optional string
    body.Spec.TaskTemplate.ContainerSpec.Mounts: optional array
    body.Spec.TaskTemplate.ContainerSpec.Mounts[]: optional object
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].BindOptions: optional object
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].BindOptions.CreateMountpoint: optional boolean
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].BindOptions.NonRecursive: optional boolean
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].BindOptions.Propagation: optional "private" | "rprivate" | "rshared" | "rslave" | "shared" | "slave"
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].BindOptions.ReadOnlyForceRecursive: optional boolean
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].BindOptions.ReadOnlyNonRecursive: optional boolean
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].ClusterOptions: optional object
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].Consistency: optional string
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].ImageOptions: optional object
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].ImageOptions.Subpath: optional string
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].ReadOnly: optional boolean
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].Source: optional string
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].Target: optional string
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions: optional object
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Mode: optional number
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options: optional array
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options[]: optional array
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options[][]: optional string
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.SizeBytes: optional number
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].Type: optional "bind" | "cluster" | "image" | "npipe" | "tmpfs" | "volume"
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions: optional object
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig: optional object
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Name: optional string
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Options: optional object
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Options.*: optional string
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Labels: optional object
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Labels.*: optional string
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.NoCopy: optional boolean
    body.Spec.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Subpath: optional string
    body.Spec.TaskTemplate.ContainerSpec.OomScoreAdj: optional number
    body.Spec.TaskTemplate.ContainerSpec.OpenStdin: optional boolean
    body.Spec.TaskTemplate.ContainerSpec.Privileges: optional object
    body.Spec.TaskTemplate.ContainerSpec.Privileges.AppArmor: optional object
    body.Spec.TaskTemplate.ContainerSpec.Privileges.AppArmor.Mode: optional "default" | "disabled"
    body.Spec.TaskTemplate.ContainerSpec.Privileges.CredentialSpec: optional object
    body.Spec.TaskTemplate.ContainerSpec.Privileges.CredentialSpec.Config: optional string
    body.Spec.TaskTemplate.ContainerSpec.Privileges.CredentialSpec.File: optional string
    body.Spec.TaskTemplate.ContainerSpec.Privileges.CredentialSpec.Registry: optional string
    body.Spec.TaskTemplate.ContainerSpec.Privileges.NoNewPrivileges: optional boolean
    body.Spec.TaskTemplate.ContainerSpec.Privileges.SELinuxContext: optional object
    body.Spec.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Disable: optional boolean
    body.Spec.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Level: optional string
    body.Spec.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Role: optional string
    body.Spec.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Type: optional string
    body.Spec.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.User: optional string
    body.Spec.TaskTemplate.ContainerSpec.Privileges.Seccomp: optional object
    body.Spec.TaskTemplate.ContainerSpec.Privileges.Seccomp.Mode: optional "custom" | "default" | "unconfined"
    body.Spec.TaskTemplate.ContainerSpec.Privileges.Seccomp.Profile: optional string
    body.Spec.TaskTemplate.ContainerSpec.ReadOnly: optional boolean
    body.Spec.TaskTemplate.ContainerSpec.Secrets: optional array
    body.Spec.TaskTemplate.ContainerSpec.Secrets[]: optional object
    body.Spec.TaskTemplate.ContainerSpec.Secrets[].File: optional object
    body.Spec.TaskTemplate.ContainerSpec.Secrets[].File.GID: optional string
    body.Spec.TaskTemplate.ContainerSpec.Secrets[].File.Mode: optional number
    body.Spec.TaskTemplate.ContainerSpec.Secrets[].File.Name: optional string
    body.Spec.TaskTemplate.ContainerSpec.Secrets[].File.UID: optional string
    body.Spec.TaskTemplate.ContainerSpec.Secrets[].SecretID: optional string
    body.Spec.TaskTemplate.ContainerSpec.Secrets[].SecretName: optional string
    body.Spec.TaskTemplate.ContainerSpec.StopGracePeriod: optional number
    body.Spec.TaskTemplate.ContainerSpec.StopSignal: optional string
    body.Spec.TaskTemplate.ContainerSpec.Sysctls: optional object
    body.Spec.TaskTemplate.ContainerSpec.Sysctls.*: optional string
    body.Spec.TaskTemplate.ContainerSpec.TTY: optional boolean
    body.Spec.TaskTemplate.ContainerSpec.Ulimits: optional array
    body.Spec.TaskTemplate.ContainerSpec.Ulimits[]: optional object
    body.Spec.TaskTemplate.ContainerSpec.Ulimits[].Hard: optional number
    body.Spec.TaskTemplate.ContainerSpec.Ulimits[].Name: optional string
    body.Spec.TaskTemplate.ContainerSpec.Ulimits[].Soft: optional number
    body.Spec.TaskTemplate.ContainerSpec.User: optional string
    body.Spec.TaskTemplate.ForceUpdate: optional number
    body.Spec.TaskTemplate.LogDriver: optional object
    body.Spec.TaskTemplate.LogDriver.Name: optional string
    body.Spec.TaskTemplate.LogDriver.Options: optional object
    body.Spec.TaskTemplate.LogDriver.Options.*: optional string
    body.Spec.TaskTemplate.NetworkAttachmentSpec: optional object
    body.Spec.TaskTemplate.NetworkAttachmentSpec.ContainerID: optional string
    body.Spec.TaskTemplate.Networks: optional array
    body.Spec.TaskTemplate.Networks[]: optional object
    body.Spec.TaskTemplate.Networks[].Addresses: optional array
    body.Spec.TaskTemplate.Networks[].Addresses[]: optional string
    body.Spec.TaskTemplate.Networks[].Aliases: optional array
    body.Spec.TaskTemplate.Networks[].Aliases[]: optional string
    body.Spec.TaskTemplate.Networks[].DriverOpts: optional object
    body.Spec.TaskTemplate.Networks[].DriverOpts.*: optional string
    body.Spec.TaskTemplate.Networks[].Target: optional string
    body.Spec.TaskTemplate.Placement: optional object
    body.Spec.TaskTemplate.Placement.Constraints: optional array
    body.Spec.TaskTemplate.Placement.Constraints[]: optional string
    body.Spec.TaskTemplate.Placement.MaxReplicas: optional number
    body.Spec.TaskTemplate.Placement.Platforms: optional array
    body.Spec.TaskTemplate.Placement.Platforms[]: optional object
    body.Spec.TaskTemplate.Placement.Platforms[].Architecture: optional string
    body.Spec.TaskTemplate.Placement.Platforms[].OS: optional string
    body.Spec.TaskTemplate.Placement.Preferences: optional array
    body.Spec.TaskTemplate.Placement.Preferences[]: optional object
    body.Spec.TaskTemplate.Placement.Preferences[].Spread: optional object
    body.Spec.TaskTemplate.Placement.Preferences[].Spread.SpreadDescriptor: optional string
    body.Spec.TaskTemplate.PluginSpec: optional any
    body.Spec.TaskTemplate.Resources: optional object
    body.Spec.TaskTemplate.Resources.Limits: optional object
    body.Spec.TaskTemplate.Resources.Limits.MemoryBytes: optional number
    body.Spec.TaskTemplate.Resources.Limits.NanoCPUs: optional number
    body.Spec.TaskTemplate.Resources.Limits.Pids: optional number
    body.Spec.TaskTemplate.Resources.MemorySwappiness: optional number
    body.Spec.TaskTemplate.Resources.Reservations: optional object
    body.Spec.TaskTemplate.Resources.Reservations.GenericResources: optional array
    body.Spec.TaskTemplate.Resources.Reservations.GenericResources[]: optional object
    body.Spec.TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec: optional object
    body.Spec.TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec.Kind: optional string
    body.Spec.TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec.Value: optional number
    body.Spec.TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec: optional object
    body.Spec.TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec.Kind: optional string
    body.Spec.TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec.Value: optional string
    body.Spec.TaskTemplate.Resources.Reservations.MemoryBytes: optional number
    body.Spec.TaskTemplate.Resources.Reservations.NanoCPUs: optional number
    body.Spec.TaskTemplate.Resources.SwapBytes: optional number
    body.Spec.TaskTemplate.RestartPolicy: optional object
    body.Spec.TaskTemplate.RestartPolicy.Condition: optional "any" | "none" | "on-failure"
    body.Spec.TaskTemplate.RestartPolicy.Delay: optional number
    body.Spec.TaskTemplate.RestartPolicy.MaxAttempts: optional number
    body.Spec.TaskTemplate.RestartPolicy.Window: optional number
    body.Spec.TaskTemplate.Runtime: optional "attachment" | "container" | "plugin"
    body.Spec.UpdateConfig: optional object
    body.Spec.UpdateConfig.Delay: optional number
    body.Spec.UpdateConfig.FailureAction: optional "continue" | "pause" | "rollback"
    body.Spec.UpdateConfig.MaxFailureRatio: optional number
    body.Spec.UpdateConfig.Monitor: optional number
    body.Spec.UpdateConfig.Order: optional "start-first" | "stop-first"
    body.Spec.UpdateConfig.Parallelism: optional number
    body.SwarmDigest: string
    body.SwarmID: string
  gives:
    status: "200"
    answer: object
    answer.Warnings: array
    answer.Warnings[]: optional string
POST /skep/v1/migration/stages:
  takes:
    role: '"admin"'
    body: array
    body[]: optional object
    body[].Found: optional array
    body[].Found[]: optional object
    body[].Found[].Name: string
    body[].Found[].NodeID: string
    body[].HasEnded: optional boolean
    body[].ID: string
    body[].Migration: optional object
    body[].Migration.heading: optional "out" | "skep" | "swarm"
    body[].Migration.places: array
    body[].Migration.places[]: optional object
    body[].Migration.places[].nodeId: string
    body[].Migration.places[].slot: number
    body[].Migration.places[].volumes: array
    body[].Migration.places[].volumes[]: optional object
    body[].Migration.places[].volumes[].name: string
    body[].Migration.places[].volumes[].target: string
    body[].Migration.skepDigest: optional string
    body[].Migration.stage: '"held" | "prepared" | "serving" | "standby"'
    body[].Migration.swarmDigest: string
    body[].Migration.swarmId: string
    body[].Migration.way: optional "idle" | "overlap" | "restart"
    body[].Seen: optional array
    body[].Seen[]: optional object
    body[].Seen[].Name: string
    body[].Seen[].NodeID: string
    body[].Version: optional number
  gives:
    status: "200"
    answer: object
    answer.Warnings: array
    answer.Warnings[]: optional string
POST /skep/v1/network/encrypt:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: object
    answer.Networks: array
    answer.Networks[]: optional string
POST /skep/v1/plans:
  takes:
    role: '"admin" | "deploy"'
  gives:
    status: "201"
    answer: object
    answer.ID: string
POST /skep/v1/plans/{}/docker/*:
  takes:
    role: '"admin" | "deploy"'
POST /skep/v1/raft/check:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: object
    answer.Compared: array
    answer.Compared[]: optional string
    answer.ComparedAt: string
    answer.DifferenceCount: number
    answer.Differences: array
    answer.Differences[]: optional object
    answer.Differences[].Fields: array
    answer.Differences[].Fields[]: optional string
    answer.Differences[].ID: string
    answer.Differences[].Kind: string
    answer.Differences[].Name: string
    answer.Differences[].Variants: array
    answer.Differences[].Variants[]: optional object
    answer.Differences[].Variants[].Lacks: array
    answer.Differences[].Variants[].Lacks[]: optional string
    answer.Differences[].Variants[].Missing: boolean
    answer.Differences[].Variants[].NodeIDs: array
    answer.Differences[].Variants[].NodeIDs[]: optional string
    answer.Differences[].Variants[].Version: number
    answer.Index: number
    answer.Skipped: array
    answer.Skipped[]: optional object
    answer.Skipped[].NodeID: string
    answer.Skipped[].Reason: string
POST /skep/v1/raft/repair:
  takes:
    role: '"admin"'
    body: object
    body.BackedUp: optional array
    body.BackedUp[]: optional string
    body.DryRun: optional boolean
    body.From: string
  gives:
    status: "200"
    answer: object
    answer.Comparison: object
    answer.Comparison.Compared: array
    answer.Comparison.Compared[]: optional string
    answer.Comparison.ComparedAt: string
    answer.Comparison.DifferenceCount: number
    answer.Comparison.Differences: array
    answer.Comparison.Differences[]: optional object
    answer.Comparison.Differences[].Fields: array
    answer.Comparison.Differences[].Fields[]: optional string
    answer.Comparison.Differences[].ID: string
    answer.Comparison.Differences[].Kind: string
    answer.Comparison.Differences[].Name: string
    answer.Comparison.Differences[].Variants: array
    answer.Comparison.Differences[].Variants[]: optional object
    answer.Comparison.Differences[].Variants[].Lacks: array
    answer.Comparison.Differences[].Variants[].Lacks[]: optional string
    answer.Comparison.Differences[].Variants[].Missing: boolean
    answer.Comparison.Differences[].Variants[].NodeIDs: array
    answer.Comparison.Differences[].Variants[].NodeIDs[]: optional string
    answer.Comparison.Differences[].Variants[].Version: number
    answer.Comparison.Index: number
    answer.Comparison.Skipped: array
    answer.Comparison.Skipped[]: optional object
    answer.Comparison.Skipped[].NodeID: string
    answer.Comparison.Skipped[].Reason: string
    answer.Repaired: number
POST /skep/v1/raft/resume:
  takes:
    role: '"admin"'
  gives:
    status: "200"
POST /skep/v1/receivers:
  takes:
    role: '"admin"'
    body: object
    body.CA: optional string
    body.Deploys: optional boolean
    body.Format: optional "discord" | "json" | "ntfy" | "slack"
    body.Heartbeat: optional boolean
    body.Logs: optional boolean
    body.Name: optional string
    body.Severity: optional "critical" | "warning"
    body.URL: string
  gives:
    status: "200"
    answer: object
    answer.Format: '"discord" | "heartbeat" | "json" | "ntfy" | "slack"'
    answer.Name: string
    answer.Secret: optional string
POST /skep/v1/receivers/{}/test:
  takes:
    role: '"admin"'
  gives:
    status: "200"
    answer: object
    answer.Answer: string
    answer.Delivered: boolean
    answer.DurationMs: number
    answer.Name: string
    answer.Result: string
POST /skep/v1/reconnect:
  takes:
    role: '"admin"'
    body: optional object
    body.AdvertiseAddr: optional string
    body.DataPathAddr: optional string
    body.ListenAddr: optional string
    body.RemoteAddrs: optional array
    body.RemoteAddrs[]: optional string
  gives:
    status: "200"
POST /skep/v1/recovery/folder:
  takes:
    role: '"admin"'
    body: object
    body.Name: string
    body.Snapshot: string
    body.Without: optional array
    body.Without[]: optional string
  gives:
    status: "200"
    answer: object
POST /skep/v1/recovery/nodes:
  takes:
    role: '"admin"'
    body: object
    body.Lost: optional array
    body.Lost[]: optional string
    body.Node: string
    body.Replaced: optional array
    body.Replaced[]: optional string
  gives:
    status: "200"
    answer: object
    answer.Labels: array
    answer.Labels[]: optional string
POST /skep/v1/recovery/state:
  takes:
    role: '"admin"'
    body: optional object
    body.AdvertiseAddr: optional string
    body.DryRun: optional boolean
    body.ListenAddr: optional string
    body.Sheet: optional object
    body.Sheet.ca: optional string
    body.Sheet.credentials: optional string
    body.Sheet.knownHosts: optional string
    body.Sheet.password: optional string
    body.Sheet.repository: optional string
    body.Sheet.sshKey: optional string
    body.Snapshot: optional string
    body.Take: optional object
    body.Take.*: optional string
    body.WithoutImages: optional boolean
  gives:
    status: "200"
    answer: object
    answer.NodeID: string
POST /skep/v1/recovery/survey:
  takes:
    role: '"admin"'
    body: optional object
    body.AdvertiseAddr: optional string
    body.DryRun: optional boolean
    body.ListenAddr: optional string
    body.Sheet: optional object
    body.Sheet.ca: optional string
    body.Sheet.credentials: optional string
    body.Sheet.knownHosts: optional string
    body.Sheet.password: optional string
    body.Sheet.repository: optional string
    body.Sheet.sshKey: optional string
    body.Snapshot: optional string
    body.Take: optional object
    body.Take.*: optional string
    body.WithoutImages: optional boolean
  gives:
    status: "200"
    answer: object
    answer.Backup: optional object
    answer.Backup.Bytes: number
    answer.Backup.How: optional "dump" | "live" | "still"
    answer.Backup.ID: string
    answer.Backup.Time: string
    answer.Backup.Version: string
    answer.ClusterID: string
    answer.FloatingAddresses: array
    answer.FloatingAddresses[]: optional string
    answer.HasAutolock: boolean
    answer.Hosts: array
    answer.Hosts[]: optional string
    answer.Nodes: array
    answer.Nodes[]: optional object
    answer.Nodes[].Addr: string
    answer.Nodes[].Hostname: string
    answer.Nodes[].ID: string
    answer.Nodes[].State: '"answers" | "lost" | "manages" | "silent"'
    answer.Nodes[].WasManager: boolean
    answer.Self: optional object
    answer.Self.Addr: string
    answer.Self.ID: string
    answer.Services: number
    answer.Unsaved: array
    answer.Unsaved[]: optional object
    answer.Unsaved[].Service: string
    answer.Unsaved[].Source: string
    answer.Volumes: array
    answer.Volumes[]: optional object
    answer.Volumes[].Choices: optional array
    answer.Volumes[].Choices[]: optional object
    answer.Volumes[].Choices[].Bytes: number
    answer.Volumes[].Choices[].How: optional "dump" | "live" | "still"
    answer.Volumes[].Choices[].ID: string
    answer.Volumes[].Choices[].Time: string
    answer.Volumes[].Dump: optional "restored" | "saved"
    answer.Volumes[].IsFaulty: optional boolean
    answer.Volumes[].Move: optional string
    answer.Volumes[].Name: string
    answer.Volumes[].NodeIDs: array
    answer.Volumes[].NodeIDs[]: optional string
    answer.Volumes[].Note: optional string
    answer.Volumes[].Path: optional string
    answer.Volumes[].Secrets: optional object
    answer.Volumes[].Secrets.ca: optional string
    answer.Volumes[].Secrets.credentials: optional string
    answer.Volumes[].Secrets.knownHosts: optional string
    answer.Volumes[].Secrets.password: optional string
    answer.Volumes[].Secrets.repository: optional string
    answer.Volumes[].Secrets.sshKey: optional string
    answer.Volumes[].Secrets.team: optional string
    answer.Volumes[].Services: array
    answer.Volumes[].Services[]: optional string
    answer.Volumes[].Snapshot: optional object
    answer.Volumes[].Snapshot.Bytes: number
    answer.Volumes[].Snapshot.How: optional "dump" | "live" | "still"
    answer.Volumes[].Snapshot.ID: string
    answer.Volumes[].Snapshot.Time: string
POST /skep/v1/recovery/volume:
  takes:
    role: '"admin"'
    body: object
    body.From: optional string
    body.FromHow: optional "dump" | "live" | "still"
    body.Name: string
    body.Node: string
    body.Secrets: optional object
    body.Secrets.ca: optional string
    body.Secrets.credentials: optional string
    body.Secrets.knownHosts: optional string
    body.Secrets.password: optional string
    body.Secrets.repository: optional string
    body.Secrets.sshKey: optional string
    body.Secrets.team: optional string
    body.Snapshot: optional object
    body.Snapshot.Bytes: number
    body.Snapshot.How: optional "dump" | "live" | "still"
    body.Snapshot.ID: string
    body.Snapshot.Time: string
    body.Start: optional boolean
  gives:
    status: "200"
    answer: object
    answer.Bytes: optional number
    answer.BytesDone: optional number
    answer.CanCancel: optional boolean
    answer.Cause: optional "command" | "constraint" | "drain" | "rebalance" | "restore" | "use"
    answer.CreatedAt: optional string
    answer.DowntimeMs: optional number
    answer.Error: optional string
    answer.From: optional string
    answer.ID: optional string
    answer.IsHeld: optional boolean
    answer.Pass: optional number
    answer.Services: optional array
    answer.Services[]: optional string
    answer.Step: optional "adopting" | "copying" | "discarding" | "failed" | "finishing" | "keeping" | "probed" | "probing" | "starting" | "stopping" | "undoing"
    answer.TaskError: optional string
    answer.To: optional string
    answer.ToID: optional string
    answer.Volumes: optional array
    answer.Volumes[]: optional string
    answer.Waits: optional string
    answer.WaitsFor: optional object
    answer.WaitsFor.detail: optional string
    answer.WaitsFor.image: optional string
    answer.WaitsFor.isInUse: optional boolean
    answer.WaitsFor.kind: '"backup" | "container-end" | "node-down" | "order" | "outdated-copy" | "pull" | "task-end" | "task-start" | "turn"'
    answer.WaitsFor.node: optional string
    answer.WaitsFor.runsOnce: optional boolean
    answer.WaitsFor.slot: optional string
    answer.WaitsFor.volume: optional string
POST /skep/v1/restart:
  takes:
    role: '"admin" | "deploy"'
    query guard: optional "accept" | "refuse"
    body: object
    body.Again: optional array
    body.Again[]: optional string
    body.Before: optional "down" | "restore"
    body.Check: optional boolean
    body.Discard: optional boolean
    body.OnlyResume: optional boolean
    body.Services: array
    body.Services[]: optional string
    body.Strict: optional boolean
  gives:
    status: "200"
    answer: object
    answer.Notes: optional array
    answer.Notes[]: optional string
    answer.Services: array
    answer.Services[]: optional object
    answer.Services[].Action: '"none" | "restart" | "start" | "stop"'
    answer.Services[].ID: string
    answer.Services[].Name: string
    answer.Services[].Stack: optional string
    answer.Warnings: optional array
    answer.Warnings[]: optional string
POST /skep/v1/restore:
  takes:
    role: '"admin"'
    query listenAddr: optional string
    query advertiseAddr: optional string
    query dataPathAddr: optional string
    body: bytes
  gives:
    status: "200"
    answer: string
POST /skep/v1/runs:
  takes:
    role: '"admin" | "deploy"'
    query service: string
    body: object
    body.Args: optional array
    body.Args[]: optional string
    body.CapabilityAdd: optional array
    body.CapabilityAdd[]: optional string
    body.CapabilityDrop: optional array
    body.CapabilityDrop[]: optional string
    body.Command: optional array
    body.Command[]: optional string
    body.Dir: optional string
    body.End: '"client" | "command" | "day"'
    body.Env: optional array
    body.Env[]: optional string
    body.Labels: optional object
    body.Labels.*: optional string
    body.Mounts: optional array
    body.Mounts[]: optional object
    body.Mounts[].BindOptions: optional object
    body.Mounts[].BindOptions.CreateMountpoint: optional boolean
    body.Mounts[].BindOptions.NonRecursive: optional boolean
    body.Mounts[].BindOptions.Propagation: optional "private" | "rprivate" | "rshared" | "rslave" | "shared" | "slave"
    body.Mounts[].BindOptions.ReadOnlyForceRecursive: optional boolean
    body.Mounts[].BindOptions.ReadOnlyNonRecursive: optional boolean
    body.Mounts[].ClusterOptions: optional object
    body.Mounts[].Consistency: optional string
    body.Mounts[].ImageOptions: optional object
    body.Mounts[].ImageOptions.Subpath: optional string
    body.Mounts[].ReadOnly: optional boolean
    body.Mounts[].Source: optional string
    body.Mounts[].Target: optional string
    body.Mounts[].TmpfsOptions: optional object
    body.Mounts[].TmpfsOptions.Mode: optional number
    body.Mounts[].TmpfsOptions.Options: optional array
    body.Mounts[].TmpfsOptions.Options[]: optional array
    body.Mounts[].TmpfsOptions.Options[][]: optional string
    body.Mounts[].TmpfsOptions.SizeBytes: optional number
    body.Mounts[].Type: optional "bind" | "cluster" | "image" | "npipe" | "tmpfs" | "volume"
    body.Mounts[].VolumeOptions: optional object
    body.Mounts[].VolumeOptions.DriverConfig: optional object
    body.Mounts[].VolumeOptions.DriverConfig.Name: optional string
    body.Mounts[].VolumeOptions.DriverConfig.Options: optional object
    body.Mounts[].VolumeOptions.DriverConfig.Options.*: optional string
    body.Mounts[].VolumeOptions.Labels: optional object
    body.Mounts[].VolumeOptions.Labels.*: optional string
    body.Mounts[].VolumeOptions.NoCopy: optional boolean
    body.Mounts[].VolumeOptions.Subpath: optional string
    body.OpenStdin: optional boolean
    body.TTY: optional boolean
    body.User: optional string
    body.WriteVolumes: optional boolean
  gives:
    status: "201"
    answer: object
    answer.ID: string
    answer.IsProcess: boolean
    answer.Name: string
    answer.Others: array
    answer.Others[]: optional object
    answer.Others[].IsStopping: boolean
    answer.Others[].Name: string
    answer.ReadOnly: array
    answer.ReadOnly[]: optional string
    answer.TaskID: string
POST /skep/v1/runs/{}/start:
  takes:
    role: '"admin" | "deploy"'
  gives:
    status: "200"
    answer: object
POST /skep/v1/runs/{}/watch:
  takes:
    role: '"admin" | "deploy"'
    query after: optional string
    query linger: optional boolean
  gives:
    status: "200"
    answer: object
    answer.ExitCode: optional number
    answer.Mark: string
    answer.Reason: string
    answer.SkepReason: optional object
    answer.SkepReason.address: optional string
    answer.SkepReason.bytes: optional number
    answer.SkepReason.call: optional "start" | "stop"
    answer.SkepReason.cause: optional "out-of-memory" | "unhealthy"
    answer.SkepReason.code: optional number
    answer.SkepReason.dependencies: optional array
    answer.SkepReason.dependencies[]: optional object
    answer.SkepReason.dependencies[].condition: '"completed" | "healthy" | "started"'
    answer.SkepReason.dependencies[].service: string
    answer.SkepReason.detail: optional string
    answer.SkepReason.fault: optional "missing" | "replaced"
    answer.SkepReason.filter: optional "address" | "constraints" | "container" | "devices" | "encryption" | "hostPort" | "level" | "maxReplicas" | "networks" | "platform" | "plugins" | "ready" | "resources" | "runtime" | "volumes"
    answer.SkepReason.hostname: optional string
    answer.SkepReason.hostnames: optional array
    answer.SkepReason.hostnames[]: optional string
    answer.SkepReason.image: optional string
    answer.SkepReason.isRestore: optional boolean
    answer.SkepReason.kind: '"address-in-use" | "cannot-take-over" | "copy-in-use" | "device-in-use" | "disputed" | "dump-only" | "earlier-writer" | "engine-ended" | "exit" | "home" | "home-soon" | "leftover-writer" | "migration" | "no-address" | "no-container" | "no-image" | "no-longer-fits" | "no-node" | "node-down" | "node-refuses" | "node-shutdown" | "nodes-unheard" | "not-healthy-yet" | "not-listening" | "not-recovered" | "other" | "outdated-copy" | "port-taken" | "pulling" | "services" | "silent-path" | "slow-engine" | "split-homes" | "start-period" | "unpacking" | "update-held" | "volume-fault" | "volume-moving"'
    answer.SkepReason.mounts: optional array
    answer.SkepReason.mounts[]: optional string
    answer.SkepReason.ms: optional number
    answer.SkepReason.network: optional string
    answer.SkepReason.networkName: optional string
    answer.SkepReason.node: optional string
    answer.SkepReason.noteFile: optional string
    answer.SkepReason.obstacle: optional object
    answer.SkepReason.otherPorts: optional array
    answer.SkepReason.otherPorts[]: optional number
    answer.SkepReason.path: optional string
    answer.SkepReason.port: optional number
    answer.SkepReason.refusal: optional string
    answer.SkepReason.refusals: optional array
    answer.SkepReason.refusals[]: optional object
    answer.SkepReason.refusals[].filter: '"address" | "constraints" | "container" | "devices" | "encryption" | "hostPort" | "level" | "maxReplicas" | "networks" | "platform" | "plugins" | "ready" | "resources" | "runtime" | "volumes"'
    answer.SkepReason.refusals[].nodes: optional number
    answer.SkepReason.run: optional string
    answer.SkepReason.size: optional number
    answer.SkepReason.swarmService: optional string
    answer.SkepReason.task: optional string
    answer.SkepReason.taskName: optional string
    answer.SkepReason.unmounted: optional string
    answer.SkepReason.volumes: optional array
    answer.SkepReason.volumes[]: optional string
    answer.SkepReason.writer: optional string
    answer.State: '"accepted" | "assigned" | "complete" | "failed" | "new" | "orphaned" | "pending" | "preparing" | "ready" | "rejected" | "remove" | "running" | "shutdown" | "starting"'
POST /skep/v1/secrets/{}/update:
  takes:
    role: '"admin" | "deploy"'
    query version: number
    body: optional object
    body.Data: optional string
    body.Driver: optional object
    body.Driver.Name: optional string
    body.Driver.Options: optional object
    body.Driver.Options.*: optional string
    body.Labels: optional object
    body.Labels.*: optional string
    body.Name: optional string
    body.Templating: optional object
    body.Templating.Name: optional string
    body.Templating.Options: optional object
    body.Templating.Options.*: optional string
  gives:
    status: "200"
POST /skep/v1/services/{}/{}:
  takes:
    role: '"admin" | "deploy"'
    query guard: optional "accept" | "refuse"
    query warnings: optional 1
    body: optional object
    body.Moves: optional array
    body.Moves[]: optional object
    body.Moves[].TaskID: string
    body.Moves[].ToID: string
    body.Replicas: optional number
    body.Seen: optional number
    body.Stop: optional boolean
    body.To: optional number
  gives:
    status: 200 | 204
    answer: object
    answer.Warnings: array
    answer.Warnings[]: optional string
POST /skep/v1/stacks/{}/deploy:
  takes:
    role: '"admin" | "deploy"'
    query resolveImage: optional "always" | "never"
    query guard: optional "accept" | "refuse"
    body: object
    body.AdoptsLater: optional boolean
    body.AnonymousVolumes: optional "keep" | "renew"
    body.Began: optional object
    body.Began.Count: number
    body.Began.Index: number
    body.Check: optional boolean
    body.Checkout: optional object
    body.Checkout.Commit: string
    body.Checkout.IsDirty: optional boolean
    body.Checkout.Remotes: array
    body.Checkout.Remotes[]: optional string
    body.Checkout.Root: optional string
    body.EndSteps: optional boolean
    body.Files: optional array
    body.Files[]: optional string
    body.FoundVolumes: optional object
    body.FoundVolumes.Names: array
    body.FoundVolumes.Names[]: optional string
    body.FoundVolumes.NodeID: string
    body.GuardedTags: optional array
    body.GuardedTags[]: optional string
    body.IsPart: optional boolean
    body.Keep: optional array
    body.Keep[]: optional string
    body.KeptImages: optional object
    body.KeptImages.*: optional string
    body.Orphans: optional array
    body.Orphans[]: optional string
    body.Preview: optional string
    body.Prune: optional boolean
    body.ReadAfter: optional number
    body.RegistryAuth: optional object
    body.RegistryAuth.*: optional string
    body.RerunJobs: optional boolean
    body.SeenVolumes: optional object
    body.SeenVolumes.*: optional object
    body.SeenVolumes.*.Container: optional object
    body.SeenVolumes.*.Container.TaskID: string
    body.SeenVolumes.*.Container.Volumes: object
    body.SeenVolumes.*.Container.Volumes.*: optional string
    body.SeenVolumes.*.Paths: optional array
    body.SeenVolumes.*.Paths[]: optional string
    body.SharesVolumes: optional boolean
    body.Source: optional object
    body.Source.ComposeFiles: array
    body.Source.ComposeFiles[]: optional string
    body.Source.EnvFiles: array
    body.Source.EnvFiles[]: optional string
    body.Source.Folder: string
    body.Source.FolderID: optional string
    body.Spec: object
    body.Spec.Configs: array
    body.Spec.Configs[]: optional object
    body.Spec.Configs[].Data: optional string
    body.Spec.Configs[].Labels: optional object
    body.Spec.Configs[].Labels.*: optional string
    body.Spec.Configs[].Name: optional string
    body.Spec.Configs[].Templating: optional object
    body.Spec.Configs[].Templating.Name: optional string
    body.Spec.Configs[].Templating.Options: optional object
    body.Spec.Configs[].Templating.Options.*: optional string
    body.Spec.Networks: array
    body.Spec.Networks[]: optional object
    body.Spec.Networks[].Attachable: optional boolean
    body.Spec.Networks[].ConfigFrom: optional object
    body.Spec.Networks[].ConfigFrom.Network: optional string
    body.Spec.Networks[].ConfigOnly: optional boolean
    body.Spec.Networks[].Driver: optional string
    body.Spec.Networks[].EnableIPv4: optional boolean
    body.Spec.Networks[].EnableIPv6: optional boolean
    body.Spec.Networks[].IPAM: optional object
    body.Spec.Networks[].IPAM.Config: optional array
    body.Spec.Networks[].IPAM.Config[]: optional object
    body.Spec.Networks[].IPAM.Config[].AuxiliaryAddresses: optional object
    body.Spec.Networks[].IPAM.Config[].AuxiliaryAddresses.*: optional string
    body.Spec.Networks[].IPAM.Config[].Gateway: optional string
    body.Spec.Networks[].IPAM.Config[].IPRange: optional string
    body.Spec.Networks[].IPAM.Config[].Subnet: optional string
    body.Spec.Networks[].IPAM.Driver: optional string
    body.Spec.Networks[].IPAM.Options: optional object
    body.Spec.Networks[].IPAM.Options.*: optional string
    body.Spec.Networks[].Ingress: optional boolean
    body.Spec.Networks[].Internal: optional boolean
    body.Spec.Networks[].Labels: optional object
    body.Spec.Networks[].Labels.*: optional string
    body.Spec.Networks[].Name: optional string
    body.Spec.Networks[].Options: optional object
    body.Spec.Networks[].Options.*: optional string
    body.Spec.Networks[].Scope: optional string
    body.Spec.Secrets: array
    body.Spec.Secrets[]: optional object
    body.Spec.Secrets[].Data: optional string
    body.Spec.Secrets[].Driver: optional object
    body.Spec.Secrets[].Driver.Name: optional string
    body.Spec.Secrets[].Driver.Options: optional object
    body.Spec.Secrets[].Driver.Options.*: optional string
    body.Spec.Secrets[].Labels: optional object
    body.Spec.Secrets[].Labels.*: optional string
    body.Spec.Secrets[].Name: optional string
    body.Spec.Secrets[].Templating: optional object
    body.Spec.Secrets[].Templating.Name: optional string
    body.Spec.Secrets[].Templating.Options: optional object
    body.Spec.Secrets[].Templating.Options.*: optional string
    body.Spec.Services: array
    body.Spec.Services[]: optional object
    body.Spec.Services[].EndpointSpec: optional object
    body.Spec.Services[].EndpointSpec.Mode: optional "dnsrr" | "vip"
    body.Spec.Services[].EndpointSpec.Ports: optional array
    body.Spec.Services[].EndpointSpec.Ports[]: optional object
    body.Spec.Services[].EndpointSpec.Ports[].Name: optional string
    body.Spec.Services[].EndpointSpec.Ports[].Protocol: optional "sctp" | "tcp" | "udp"
    body.Spec.Services[].EndpointSpec.Ports[].PublishMode: optional "host" | "ingress"
    body.Spec.Services[].EndpointSpec.Ports[].PublishedPort: optional number
    body.Spec.Services[].EndpointSpec.Ports[].TargetPort: optional number
    body.Spec.Services[].Labels: optional object
    body.Spec.Services[].Labels.*: optional string
    body.Spec.Services[].Mode: optional object
    body.Spec.Services[].Mode.Global: optional object
    body.Spec.Services[].Mode.GlobalJob: optional object
    body.Spec.Services[].Mode.Replicated: optional object
    body.Spec.Services[].Mode.Replicated.Replicas: optional number
    body.Spec.Services[].Mode.ReplicatedJob: optional object
    body.Spec.Services[].Mode.ReplicatedJob.MaxConcurrent: optional number
    body.Spec.Services[].Mode.ReplicatedJob.TotalCompletions: optional number
    body.Spec.Services[].Name: optional string
    body.Spec.Services[].Networks: optional array
    body.Spec.Services[].Networks[]: optional object
    body.Spec.Services[].Networks[].Addresses: optional array
    body.Spec.Services[].Networks[].Addresses[]: optional string
    body.Spec.Services[].Networks[].Aliases: optional array
    body.Spec.Services[].Networks[].Aliases[]: optional string
    body.Spec.Services[].Networks[].DriverOpts: optional object
    body.Spec.Services[].Networks[].DriverOpts.*: optional string
    body.Spec.Services[].Networks[].Target: optional string
    body.Spec.Services[].RollbackConfig: optional object
    body.Spec.Services[].RollbackConfig.Delay: optional number
    body.Spec.Services[].RollbackConfig.FailureAction: optional "continue" | "pause" | "rollback"
    body.Spec.Services[].RollbackConfig.MaxFailureRatio: optional number
    body.Spec.Services[].RollbackConfig.Monitor: optional number
    body.Spec.Services[].RollbackConfig.Order: optional "start-first" | "stop-first"
    body.Spec.Services[].RollbackConfig.Parallelism: optional number
    body.Spec.Services[].TaskTemplate: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Args: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.Args[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.CapabilityAdd: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.CapabilityAdd[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.CapabilityDrop: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.CapabilityDrop[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Command: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.Command[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Configs: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.Configs[]: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Configs[].ConfigID: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Configs[].ConfigName: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Configs[].File: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Configs[].File.GID: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Configs[].File.Mode: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.Configs[].File.Name: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Configs[].File.UID: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Configs[].Runtime: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.DNSConfig: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.DNSConfig.Nameservers: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.DNSConfig.Nameservers[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.DNSConfig.Options: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.DNSConfig.Options[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.DNSConfig.Search: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.DNSConfig.Search[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Dir: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Env: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.Env[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Check: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.Cmd: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.Cmd[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.IntervalMs: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.Path: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.Port: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.Standby: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Cmd: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Cmd[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Path: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Port: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Devices: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Devices[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.EngineOptions: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Gpus: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Gpus[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PostStart: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PostStart[]: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PostStart[].Cmd: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PostStart[].Cmd[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PostStart[].Env: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PostStart[].Env[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PostStart[].Privileged: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PostStart[].User: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PostStart[].WorkingDir: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PreStop: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PreStop[]: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PreStop[].Cmd: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PreStop[].Cmd[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PreStop[].Env: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PreStop[].Env[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PreStop[].Privileged: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PreStop[].User: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PreStop[].WorkingDir: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Privileged: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.ShmSize: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.StdinOnce: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.Groups: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.Groups[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Healthcheck: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Healthcheck.Interval: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.Healthcheck.Retries: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.Healthcheck.StartInterval: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.Healthcheck.StartPeriod: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.Healthcheck.Test: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.Healthcheck.Test[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Healthcheck.Timeout: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.Hostname: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Hosts: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.Hosts[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Image: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Init: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.Isolation: optional "default" | "hyperv" | "process"
    body.Spec.Services[].TaskTemplate.ContainerSpec.Labels: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Labels.*: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[]: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].BindOptions: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].BindOptions.CreateMountpoint: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].BindOptions.NonRecursive: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].BindOptions.Propagation: optional "private" | "rprivate" | "rshared" | "rslave" | "shared" | "slave"
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].BindOptions.ReadOnlyForceRecursive: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].BindOptions.ReadOnlyNonRecursive: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].ClusterOptions: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].Consistency: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].ImageOptions: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].ImageOptions.Subpath: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].ReadOnly: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].Source: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].Target: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Mode: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options[]: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options[][]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.SizeBytes: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].Type: optional "bind" | "cluster" | "image" | "npipe" | "tmpfs" | "volume"
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].VolumeOptions: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Name: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Options: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Options.*: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Labels: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Labels.*: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.NoCopy: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Subpath: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.OomScoreAdj: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.OpenStdin: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.AppArmor: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.AppArmor.Mode: optional "default" | "disabled"
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.CredentialSpec: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.CredentialSpec.Config: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.CredentialSpec.File: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.CredentialSpec.Registry: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.NoNewPrivileges: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.SELinuxContext: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Disable: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Level: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Role: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Type: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.SELinuxContext.User: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.Seccomp: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.Seccomp.Mode: optional "custom" | "default" | "unconfined"
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.Seccomp.Profile: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.ReadOnly: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.Secrets: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.Secrets[]: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Secrets[].File: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Secrets[].File.GID: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Secrets[].File.Mode: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.Secrets[].File.Name: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Secrets[].File.UID: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Secrets[].SecretID: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Secrets[].SecretName: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.StopGracePeriod: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.StopSignal: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Sysctls: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Sysctls.*: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.TTY: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.Ulimits: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.Ulimits[]: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Ulimits[].Hard: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.Ulimits[].Name: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Ulimits[].Soft: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.User: optional string
    body.Spec.Services[].TaskTemplate.ForceUpdate: optional number
    body.Spec.Services[].TaskTemplate.LogDriver: optional object
    body.Spec.Services[].TaskTemplate.LogDriver.Name: optional string
    body.Spec.Services[].TaskTemplate.LogDriver.Options: optional object
    body.Spec.Services[].TaskTemplate.LogDriver.Options.*: optional string
    body.Spec.Services[].TaskTemplate.NetworkAttachmentSpec: optional object
    body.Spec.Services[].TaskTemplate.NetworkAttachmentSpec.ContainerID: optional string
    body.Spec.Services[].TaskTemplate.Networks: optional array
    body.Spec.Services[].TaskTemplate.Networks[]: optional object
    body.Spec.Services[].TaskTemplate.Networks[].Addresses: optional array
    body.Spec.Services[].TaskTemplate.Networks[].Addresses[]: optional string
    body.Spec.Services[].TaskTemplate.Networks[].Aliases: optional array
    body.Spec.Services[].TaskTemplate.Networks[].Aliases[]: optional string
    body.Spec.Services[].TaskTemplate.Networks[].DriverOpts: optional object
    body.Spec.Services[].TaskTemplate.Networks[].DriverOpts.*: optional string
    body.Spec.Services[].TaskTemplate.Networks[].Target: optional string
    body.Spec.Services[].TaskTemplate.Placement: optional object
    body.Spec.Services[].TaskTemplate.Placement.Constraints: optional array
    body.Spec.Services[].TaskTemplate.Placement.Constraints[]: optional string
    body.Spec.Services[].TaskTemplate.Placement.MaxReplicas: optional number
    body.Spec.Services[].TaskTemplate.Placement.Platforms: optional array
    body.Spec.Services[].TaskTemplate.Placement.Platforms[]: optional object
    body.Spec.Services[].TaskTemplate.Placement.Platforms[].Architecture: optional string
    body.Spec.Services[].TaskTemplate.Placement.Platforms[].OS: optional string
    body.Spec.Services[].TaskTemplate.Placement.Preferences: optional array
    body.Spec.Services[].TaskTemplate.Placement.Preferences[]: optional object
    body.Spec.Services[].TaskTemplate.Placement.Preferences[].Spread: optional object
    body.Spec.Services[].TaskTemplate.Placement.Preferences[].Spread.SpreadDescriptor: optional string
    body.Spec.Services[].TaskTemplate.PluginSpec: optional any
    body.Spec.Services[].TaskTemplate.Resources: optional object
    body.Spec.Services[].TaskTemplate.Resources.Limits: optional object
    body.Spec.Services[].TaskTemplate.Resources.Limits.MemoryBytes: optional number
    body.Spec.Services[].TaskTemplate.Resources.Limits.NanoCPUs: optional number
    body.Spec.Services[].TaskTemplate.Resources.Limits.Pids: optional number
    body.Spec.Services[].TaskTemplate.Resources.MemorySwappiness: optional number
    body.Spec.Services[].TaskTemplate.Resources.Reservations: optional object
    body.Spec.Services[].TaskTemplate.Resources.Reservations.GenericResources: optional array
    body.Spec.Services[].TaskTemplate.Resources.Reservations.GenericResources[]: optional object
    body.Spec.Services[].TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec: optional object
    body.Spec.Services[].TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec.Kind: optional string
    body.Spec.Services[].TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec.Value: optional number
    body.Spec.Services[].TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec: optional object
    body.Spec.Services[].TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec.Kind: optional string
    body.Spec.Services[].TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec.Value: optional string
    body.Spec.Services[].TaskTemplate.Resources.Reservations.MemoryBytes: optional number
    body.Spec.Services[].TaskTemplate.Resources.Reservations.NanoCPUs: optional number
    body.Spec.Services[].TaskTemplate.Resources.SwapBytes: optional number
    body.Spec.Services[].TaskTemplate.RestartPolicy: optional object
    body.Spec.Services[].TaskTemplate.RestartPolicy.Condition: optional "any" | "none" | "on-failure"
    body.Spec.Services[].TaskTemplate.RestartPolicy.Delay: optional number
    body.Spec.Services[].TaskTemplate.RestartPolicy.MaxAttempts: optional number
    body.Spec.Services[].TaskTemplate.RestartPolicy.Window: optional number
    body.Spec.Services[].TaskTemplate.Runtime: optional "attachment" | "container" | "plugin"
    body.Spec.Services[].UpdateConfig: optional object
    body.Spec.Services[].UpdateConfig.Delay: optional number
    body.Spec.Services[].UpdateConfig.FailureAction: optional "continue" | "pause" | "rollback"
    body.Spec.Services[].UpdateConfig.MaxFailureRatio: optional number
    body.Spec.Services[].UpdateConfig.Monitor: optional number
    body.Spec.Services[].UpdateConfig.Order: optional "start-first" | "stop-first"
    body.Spec.Services[].UpdateConfig.Parallelism: optional number
    body.Unbuilt: optional array
    body.Unbuilt[]: optional string
    body.Untimed: optional array
    body.Untimed[]: optional string
    body.Variables: optional object
    body.Variables.Revision: number
    body.Variables.Set: optional array
    body.Variables.Set[]: optional object
    body.Variables.Set[].Name: string
    body.Variables.Set[].Value: string
    body.Variables.Uses: object
    body.Variables.Uses.Files: array
    body.Variables.Uses.Files[]: optional object
    body.Variables.Uses.Files[].Kind: '"config" | "secret"'
    body.Variables.Uses.Files[].Name: string
    body.Variables.Uses.Files[].Template: string
    body.Variables.Uses.Services: array
    body.Variables.Uses.Services[]: optional object
    body.Variables.Uses.Services[].AllBut: optional array
    body.Variables.Uses.Services[].AllBut[]: optional string
    body.Variables.Uses.Services[].Environment: array
    body.Variables.Uses.Services[].Environment[]: optional object
    body.Variables.Uses.Services[].Environment[].Name: string
    body.Variables.Uses.Services[].Environment[].Template: optional string
    body.Variables.Uses.Services[].Fixed: array
    body.Variables.Uses.Services[].Fixed[]: optional string
    body.Variables.Uses.Services[].Name: string
  gives:
    status: "200"
    answer: object
    answer.Changes: array
    answer.Changes[]: optional object
    answer.Changes[].Action: '"create" | "none" | "remove" | "update"'
    answer.Changes[].ID: string
    answer.Changes[].Kind: '"config" | "network" | "secret" | "service"'
    answer.Changes[].Name: string
    answer.DeployedAt: optional string
    answer.LastImages: optional object
    answer.LastImages.*: optional string
    answer.LastSource: optional object
    answer.LastSource.ComposeFiles: array
    answer.LastSource.ComposeFiles[]: optional string
    answer.LastSource.EnvFiles: array
    answer.LastSource.EnvFiles[]: optional string
    answer.LastSource.Folder: string
    answer.LastSource.FolderID: optional string
    answer.Mounts: optional array
    answer.Mounts[]: optional object
    answer.Mounts[].Outcome: '"adds-writer" | "goes-on" | "leaves" | "new" | "splits"'
    answer.Mounts[].Service: string
    answer.Mounts[].Storage: string
    answer.Mounts[].Target: string
    answer.Namesakes: optional array
    answer.Namesakes[]: optional object
    answer.Namesakes[].Files: array
    answer.Namesakes[].Files[]: optional string
    answer.Namesakes[].Repository: optional object
    answer.Namesakes[].Repository.Commit: string
    answer.Namesakes[].Repository.Remotes: array
    answer.Namesakes[].Repository.Remotes[]: optional string
    answer.Namesakes[].Repository.Root: optional string
    answer.Namesakes[].Service: string
    answer.Namesakes[].Source: optional object
    answer.Namesakes[].Source.ComposeFiles: array
    answer.Namesakes[].Source.ComposeFiles[]: optional string
    answer.Namesakes[].Source.EnvFiles: array
    answer.Namesakes[].Source.EnvFiles[]: optional string
    answer.Namesakes[].Source.Folder: string
    answer.Namesakes[].Source.FolderID: optional string
    answer.Namesakes[].Stack: string
    answer.Refusals: array
    answer.Refusals[]: optional object
    answer.Refusals[].IsDenied: optional boolean
    answer.Refusals[].IsGuarded: optional boolean
    answer.Refusals[].Kind: '"config" | "network" | "secret" | "service" | "variables"'
    answer.Refusals[].Message: string
    answer.Refusals[].Name: string
    answer.Refusals[].Reason: optional object
    answer.Refusals[].Reason.address: optional string
    answer.Refusals[].Reason.doubts: optional array
    answer.Refusals[].Reason.doubts[]: optional string
    answer.Refusals[].Reason.field: optional string
    answer.Refusals[].Reason.kind: '"already-in-swarm" | "ambiguous" | "bad-field" | "bad-join-token" | "deadline" | "docker-failed" | "docker-missing" | "exists" | "guarded" | "held-by-task" | "in-use" | "is-worker" | "join-timeout" | "leave-needs-force" | "may-take-effect" | "member-removed" | "no-container" | "no-engine" | "no-leader" | "no-previous-spec" | "no-route" | "no-schedule" | "no-swarm" | "no-update" | "node-is-manager" | "node-not-connected" | "node-not-down" | "not-found" | "not-in-swarm" | "not-locked" | "not-manager" | "not-running" | "not-sent" | "out-of-sequence" | "outcome-unknown" | "overtaken" | "port-taken" | "pull-under-way" | "removal-under-way" | "stale-variables" | "swarm-has-port" | "too-large" | "unknown-call" | "wrong-unlock-key"'
    answer.Refusals[].Reason.name: optional string
    answer.Refusals[].Reason.node: optional string
    answer.Refusals[].Reason.object: optional string
    answer.Refusals[].Reason.part: optional string
    answer.Refusals[].Reason.service: optional string
    answer.Refusals[].Reason.task: optional string
    answer.Repository: optional object
    answer.Repository.Commit: string
    answer.Repository.Remotes: array
    answer.Repository.Remotes[]: optional string
    answer.Repository.Root: optional string
    answer.Specs: optional object
    answer.Specs.*: optional object
    answer.Specs.*.EndpointSpec: optional object
    answer.Specs.*.EndpointSpec.Mode: optional "dnsrr" | "vip"
    answer.Specs.*.EndpointSpec.Ports: optional array
    answer.Specs.*.EndpointSpec.Ports[]: optional object
    answer.Specs.*.EndpointSpec.Ports[].Name: optional string
    answer.Specs.*.EndpointSpec.Ports[].Protocol: optional "sctp" | "tcp" | "udp"
    answer.Specs.*.EndpointSpec.Ports[].PublishMode: optional "host" | "ingress"
    answer.Specs.*.EndpointSpec.Ports[].PublishedPort: optional number
    answer.Specs.*.EndpointSpec.Ports[].TargetPort: optional number
    answer.Specs.*.Labels: optional object
    answer.Specs.*.Labels.*: optional string
    answer.Specs.*.Mode: optional object
    answer.Specs.*.Mode.Global: optional object
    answer.Specs.*.Mode.GlobalJob: optional object
    answer.Specs.*.Mode.Replicated: optional object
    answer.Specs.*.Mode.Replicated.Replicas: optional number
    answer.Specs.*.Mode.ReplicatedJob: optional object
    answer.Specs.*.Mode.ReplicatedJob.MaxConcurrent: optional number
    answer.Specs.*.Mode.ReplicatedJob.TotalCompletions: optional number
    answer.Specs.*.Name: optional string
    answer.Specs.*.Networks: optional array
    answer.Specs.*.Networks[]: optional object
    answer.Specs.*.Networks[].Addresses: optional array
    answer.Specs.*.Networks[].Addresses[]: optional string
    answer.Specs.*.Networks[].Aliases: optional array
    answer.Specs.*.Networks[].Aliases[]: optional string
    answer.Specs.*.Networks[].DriverOpts: optional object
    answer.Specs.*.Networks[].DriverOpts.*: optional string
    answer.Specs.*.Networks[].Target: optional string
    answer.Specs.*.RollbackConfig: optional object
    answer.Specs.*.RollbackConfig.Delay: optional number
    answer.Specs.*.RollbackConfig.FailureAction: optional "continue" | "pause" | "rollback"
    answer.Specs.*.RollbackConfig.MaxFailureRatio: optional number
    answer.Specs.*.RollbackConfig.Monitor: optional number
    answer.Specs.*.RollbackConfig.Order: optional "start-first" | "stop-first"
    answer.Specs.*.RollbackConfig.Parallelism: optional number
    answer.Specs.*.TaskTemplate: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Args: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Args[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.CapabilityAdd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.CapabilityAdd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.CapabilityDrop: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.CapabilityDrop[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Command: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Command[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].ConfigID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].ConfigName: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File.GID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File.Mode: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File.Name: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File.UID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].Runtime: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Nameservers: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Nameservers[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Options: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Options[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Search: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Search[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Dir: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Env: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Env[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Cmd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Cmd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.IntervalMs: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Path: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Port: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Cmd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Cmd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Path: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Port: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Devices: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Devices[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.EngineOptions: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Gpus: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Gpus[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Cmd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Cmd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Env: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Env[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Privileged: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].User: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].WorkingDir: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Cmd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Cmd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Env: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Env[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Privileged: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].User: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].WorkingDir: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Privileged: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.ShmSize: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.StdinOnce: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Groups: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Groups[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Interval: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Retries: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.StartInterval: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.StartPeriod: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Test: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Test[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Timeout: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Hostname: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Hosts: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Hosts[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Image: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Init: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Isolation: optional "default" | "hyperv" | "process"
    answer.Specs.*.TaskTemplate.ContainerSpec.Labels: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Labels.*: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.CreateMountpoint: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.NonRecursive: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.Propagation: optional "private" | "rprivate" | "rshared" | "rslave" | "shared" | "slave"
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.ReadOnlyForceRecursive: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.ReadOnlyNonRecursive: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].ClusterOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].Consistency: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].ImageOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].ImageOptions.Subpath: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].ReadOnly: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].Source: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].Target: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Mode: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options[]: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options[][]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.SizeBytes: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].Type: optional "bind" | "cluster" | "image" | "npipe" | "tmpfs" | "volume"
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Name: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Options: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Options.*: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Labels: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Labels.*: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.NoCopy: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Subpath: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.OomScoreAdj: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.OpenStdin: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.AppArmor: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.AppArmor.Mode: optional "default" | "disabled"
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.CredentialSpec: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.CredentialSpec.Config: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.CredentialSpec.File: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.CredentialSpec.Registry: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.NoNewPrivileges: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Disable: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Level: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Role: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Type: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.User: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.Seccomp: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.Seccomp.Mode: optional "custom" | "default" | "unconfined"
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.Seccomp.Profile: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.ReadOnly: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File.GID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File.Mode: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File.Name: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File.UID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].SecretID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].SecretName: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.StopGracePeriod: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.StopSignal: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Sysctls: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Sysctls.*: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.TTY: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits[].Hard: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits[].Name: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits[].Soft: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.User: optional string
    answer.Specs.*.TaskTemplate.ForceUpdate: optional number
    answer.Specs.*.TaskTemplate.LogDriver: optional object
    answer.Specs.*.TaskTemplate.LogDriver.Name: optional string
    answer.Specs.*.TaskTemplate.LogDriver.Options: optional object
    answer.Specs.*.TaskTemplate.LogDriver.Options.*: optional string
    answer.Specs.*.TaskTemplate.NetworkAttachmentSpec: optional object
    answer.Specs.*.TaskTemplate.NetworkAttachmentSpec.ContainerID: optional string
    answer.Specs.*.TaskTemplate.Networks: optional array
    answer.Specs.*.TaskTemplate.Networks[]: optional object
    answer.Specs.*.TaskTemplate.Networks[].Addresses: optional array
    answer.Specs.*.TaskTemplate.Networks[].Addresses[]: optional string
    answer.Specs.*.TaskTemplate.Networks[].Aliases: optional array
    answer.Specs.*.TaskTemplate.Networks[].Aliases[]: optional string
    answer.Specs.*.TaskTemplate.Networks[].DriverOpts: optional object
    answer.Specs.*.TaskTemplate.Networks[].DriverOpts.*: optional string
    answer.Specs.*.TaskTemplate.Networks[].Target: optional string
    answer.Specs.*.TaskTemplate.Placement: optional object
    answer.Specs.*.TaskTemplate.Placement.Constraints: optional array
    answer.Specs.*.TaskTemplate.Placement.Constraints[]: optional string
    answer.Specs.*.TaskTemplate.Placement.MaxReplicas: optional number
    answer.Specs.*.TaskTemplate.Placement.Platforms: optional array
    answer.Specs.*.TaskTemplate.Placement.Platforms[]: optional object
    answer.Specs.*.TaskTemplate.Placement.Platforms[].Architecture: optional string
    answer.Specs.*.TaskTemplate.Placement.Platforms[].OS: optional string
    answer.Specs.*.TaskTemplate.Placement.Preferences: optional array
    answer.Specs.*.TaskTemplate.Placement.Preferences[]: optional object
    answer.Specs.*.TaskTemplate.Placement.Preferences[].Spread: optional object
    answer.Specs.*.TaskTemplate.Placement.Preferences[].Spread.SpreadDescriptor: optional string
    answer.Specs.*.TaskTemplate.PluginSpec: optional any
    answer.Specs.*.TaskTemplate.Resources: optional object
    answer.Specs.*.TaskTemplate.Resources.Limits: optional object
    answer.Specs.*.TaskTemplate.Resources.Limits.MemoryBytes: optional number
    answer.Specs.*.TaskTemplate.Resources.Limits.NanoCPUs: optional number
    answer.Specs.*.TaskTemplate.Resources.Limits.Pids: optional number
    answer.Specs.*.TaskTemplate.Resources.MemorySwappiness: optional number
    answer.Specs.*.TaskTemplate.Resources.Reservations: optional object
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources: optional array
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[]: optional object
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec: optional object
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec.Kind: optional string
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec.Value: optional number
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec: optional object
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec.Kind: optional string
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec.Value: optional string
    answer.Specs.*.TaskTemplate.Resources.Reservations.MemoryBytes: optional number
    answer.Specs.*.TaskTemplate.Resources.Reservations.NanoCPUs: optional number
    answer.Specs.*.TaskTemplate.Resources.SwapBytes: optional number
    answer.Specs.*.TaskTemplate.RestartPolicy: optional object
    answer.Specs.*.TaskTemplate.RestartPolicy.Condition: optional "any" | "none" | "on-failure"
    answer.Specs.*.TaskTemplate.RestartPolicy.Delay: optional number
    answer.Specs.*.TaskTemplate.RestartPolicy.MaxAttempts: optional number
    answer.Specs.*.TaskTemplate.RestartPolicy.Window: optional number
    answer.Specs.*.TaskTemplate.Runtime: optional "attachment" | "container" | "plugin"
    answer.Specs.*.UpdateConfig: optional object
    answer.Specs.*.UpdateConfig.Delay: optional number
    answer.Specs.*.UpdateConfig.FailureAction: optional "continue" | "pause" | "rollback"
    answer.Specs.*.UpdateConfig.MaxFailureRatio: optional number
    answer.Specs.*.UpdateConfig.Monitor: optional number
    answer.Specs.*.UpdateConfig.Order: optional "start-first" | "stop-first"
    answer.Specs.*.UpdateConfig.Parallelism: optional number
    answer.Started: optional array
    answer.Started[]: optional string
    answer.Version: optional number
    answer.Warnings: array
    answer.Warnings[]: optional object
    answer.Warnings[].IsDenied: optional boolean
    answer.Warnings[].IsGuarded: optional boolean
    answer.Warnings[].Kind: '"config" | "network" | "secret" | "service" | "variables"'
    answer.Warnings[].Message: string
    answer.Warnings[].Name: string
    answer.Warnings[].Reason: optional object
    answer.Warnings[].Reason.address: optional string
    answer.Warnings[].Reason.doubts: optional array
    answer.Warnings[].Reason.doubts[]: optional string
    answer.Warnings[].Reason.field: optional string
    answer.Warnings[].Reason.kind: '"already-in-swarm" | "ambiguous" | "bad-field" | "bad-join-token" | "deadline" | "docker-failed" | "docker-missing" | "exists" | "guarded" | "held-by-task" | "in-use" | "is-worker" | "join-timeout" | "leave-needs-force" | "may-take-effect" | "member-removed" | "no-container" | "no-engine" | "no-leader" | "no-previous-spec" | "no-route" | "no-schedule" | "no-swarm" | "no-update" | "node-is-manager" | "node-not-connected" | "node-not-down" | "not-found" | "not-in-swarm" | "not-locked" | "not-manager" | "not-running" | "not-sent" | "out-of-sequence" | "outcome-unknown" | "overtaken" | "port-taken" | "pull-under-way" | "removal-under-way" | "stale-variables" | "swarm-has-port" | "too-large" | "unknown-call" | "wrong-unlock-key"'
    answer.Warnings[].Reason.name: optional string
    answer.Warnings[].Reason.node: optional string
    answer.Warnings[].Reason.object: optional string
    answer.Warnings[].Reason.part: optional string
    answer.Warnings[].Reason.service: optional string
    answer.Warnings[].Reason.task: optional string
POST /skep/v1/stacks/{}/hand-over:
  takes:
    role: '"admin"'
    body: optional object
    body.Volumes: optional array
    body.Volumes[]: optional string
  gives:
    status: "200"
    answer: object
    answer.Given: array
    answer.Given[]: optional object
    answer.Given[].Kind: string
    answer.Given[].Name: string
    answer.Lacks: optional array
    answer.Lacks[]: optional string
    answer.Logins: array
    answer.Logins[]: optional object
    answer.Logins[].Lacks: array
    answer.Logins[].Lacks[]: optional string
    answer.Logins[].Name: string
    answer.Needs: array
    answer.Needs[]: optional object
    answer.Needs[].Field: string
    answer.Needs[].Grant: optional string
    answer.Needs[].Service: string
POST /skep/v1/stacks/{}/preview-settings:
  takes:
    role: '"admin"'
    body: optional object
    body.ACME: optional boolean
    body.AuthSecret: optional string
    body.Domain: optional string
    body.Grants: optional array
    body.Grants[]: optional string
    body.LifetimeSeconds: optional number
    body.Max: optional number
    body.RemoveGrants: optional array
    body.RemoveGrants[]: optional string
    body.RemoveSharedVariables: optional array
    body.RemoveSharedVariables[]: optional string
    body.SharedVariables: optional array
    body.SharedVariables[]: optional string
    body.TLSSecret: optional string
  gives:
    status: "200"
    answer: object
    answer.AuthSecret: string
    answer.Domain: string
    answer.Grants: array
    answer.Grants[]: optional string
    answer.LifetimeSeconds: number
    answer.Max: number
    answer.SharedVariables: array
    answer.SharedVariables[]: optional string
    answer.Stack: string
    answer.TLSSecret: optional string
    answer.Warnings: array
    answer.Warnings[]: optional string
POST /skep/v1/stacks/{}/previews:
  takes:
    role: '"admin" | "deploy"'
    body: object
    body.Empty: optional boolean
    body.Name: string
    body.Overridden: optional array
    body.Overridden[]: optional string
    body.ResetID: optional string
    body.Resets: optional boolean
  gives:
    status: "200"
    answer: object
    answer.AcceptedHosts: array
    answer.AcceptedHosts[]: optional string
    answer.CreatedAt: string
    answer.ExpiresAt: string
    answer.Hosts: object
    answer.Hosts.*: optional string
    answer.ID: string
    answer.IsCreated: boolean
    answer.Name: string
    answer.Notes: array
    answer.Notes[]: optional string
    answer.Parent: string
    answer.Restores: array
    answer.Restores[]: optional object
    answer.Restores[].Bytes: number
    answer.Restores[].BytesDone: number
    answer.Restores[].CanCancel: boolean
    answer.Restores[].Cause: '"command" | "constraint" | "drain" | "rebalance" | "restore" | "use"'
    answer.Restores[].CreatedAt: string
    answer.Restores[].DowntimeMs: optional number
    answer.Restores[].Error: optional string
    answer.Restores[].From: string
    answer.Restores[].ID: string
    answer.Restores[].Pass: number
    answer.Restores[].Services: array
    answer.Restores[].Services[]: optional string
    answer.Restores[].Step: '"adopting" | "copying" | "discarding" | "failed" | "finishing" | "keeping" | "probed" | "probing" | "starting" | "stopping" | "undoing"'
    answer.Restores[].TaskError: optional string
    answer.Restores[].To: string
    answer.Restores[].ToID: optional string
    answer.Restores[].Volumes: array
    answer.Restores[].Volumes[]: optional string
    answer.Restores[].Waits: optional string
    answer.Restores[].WaitsFor: optional object
    answer.Restores[].WaitsFor.detail: optional string
    answer.Restores[].WaitsFor.image: optional string
    answer.Restores[].WaitsFor.isInUse: optional boolean
    answer.Restores[].WaitsFor.kind: '"backup" | "container-end" | "node-down" | "order" | "outdated-copy" | "pull" | "task-end" | "task-start" | "turn"'
    answer.Restores[].WaitsFor.node: optional string
    answer.Restores[].WaitsFor.runsOnce: optional boolean
    answer.Restores[].WaitsFor.slot: optional string
    answer.Restores[].WaitsFor.volume: optional string
    answer.Settings: object
    answer.Settings.AuthSecret: string
    answer.Settings.Domain: string
    answer.Settings.Grants: array
    answer.Settings.Grants[]: optional string
    answer.Settings.LifetimeSeconds: number
    answer.Settings.Max: number
    answer.Settings.SharedVariables: array
    answer.Settings.SharedVariables[]: optional string
    answer.Settings.Stack: string
    answer.Settings.TLSSecret: optional string
    answer.Stack: string
    answer.State: '"deployed" | "new" | "removing" | "resetting"'
    answer.URLs: array
    answer.URLs[]: optional string
    answer.WaitsFor: optional array
    answer.WaitsFor[]: optional string
POST /skep/v1/stacks/{}/removal:
  takes:
    role: '"admin" | "deploy"'
  gives:
    status: "200"
    answer: object
    answer.Changes: array
    answer.Changes[]: optional object
    answer.Changes[].Action: '"create" | "none" | "remove" | "update"'
    answer.Changes[].ID: string
    answer.Changes[].Kind: '"config" | "network" | "secret" | "service"'
    answer.Changes[].Name: string
    answer.DeployedAt: optional string
    answer.LastImages: optional object
    answer.LastImages.*: optional string
    answer.LastSource: optional object
    answer.LastSource.ComposeFiles: array
    answer.LastSource.ComposeFiles[]: optional string
    answer.LastSource.EnvFiles: array
    answer.LastSource.EnvFiles[]: optional string
    answer.LastSource.Folder: string
    answer.LastSource.FolderID: optional string
    answer.Mounts: optional array
    answer.Mounts[]: optional object
    answer.Mounts[].Outcome: '"adds-writer" | "goes-on" | "leaves" | "new" | "splits"'
    answer.Mounts[].Service: string
    answer.Mounts[].Storage: string
    answer.Mounts[].Target: string
    answer.Namesakes: optional array
    answer.Namesakes[]: optional object
    answer.Namesakes[].Files: array
    answer.Namesakes[].Files[]: optional string
    answer.Namesakes[].Repository: optional object
    answer.Namesakes[].Repository.Commit: string
    answer.Namesakes[].Repository.Remotes: array
    answer.Namesakes[].Repository.Remotes[]: optional string
    answer.Namesakes[].Repository.Root: optional string
    answer.Namesakes[].Service: string
    answer.Namesakes[].Source: optional object
    answer.Namesakes[].Source.ComposeFiles: array
    answer.Namesakes[].Source.ComposeFiles[]: optional string
    answer.Namesakes[].Source.EnvFiles: array
    answer.Namesakes[].Source.EnvFiles[]: optional string
    answer.Namesakes[].Source.Folder: string
    answer.Namesakes[].Source.FolderID: optional string
    answer.Namesakes[].Stack: string
    answer.Refusals: array
    answer.Refusals[]: optional object
    answer.Refusals[].IsDenied: optional boolean
    answer.Refusals[].IsGuarded: optional boolean
    answer.Refusals[].Kind: '"config" | "network" | "secret" | "service" | "variables"'
    answer.Refusals[].Message: string
    answer.Refusals[].Name: string
    answer.Refusals[].Reason: optional object
    answer.Refusals[].Reason.address: optional string
    answer.Refusals[].Reason.doubts: optional array
    answer.Refusals[].Reason.doubts[]: optional string
    answer.Refusals[].Reason.field: optional string
    answer.Refusals[].Reason.kind: '"already-in-swarm" | "ambiguous" | "bad-field" | "bad-join-token" | "deadline" | "docker-failed" | "docker-missing" | "exists" | "guarded" | "held-by-task" | "in-use" | "is-worker" | "join-timeout" | "leave-needs-force" | "may-take-effect" | "member-removed" | "no-container" | "no-engine" | "no-leader" | "no-previous-spec" | "no-route" | "no-schedule" | "no-swarm" | "no-update" | "node-is-manager" | "node-not-connected" | "node-not-down" | "not-found" | "not-in-swarm" | "not-locked" | "not-manager" | "not-running" | "not-sent" | "out-of-sequence" | "outcome-unknown" | "overtaken" | "port-taken" | "pull-under-way" | "removal-under-way" | "stale-variables" | "swarm-has-port" | "too-large" | "unknown-call" | "wrong-unlock-key"'
    answer.Refusals[].Reason.name: optional string
    answer.Refusals[].Reason.node: optional string
    answer.Refusals[].Reason.object: optional string
    answer.Refusals[].Reason.part: optional string
    answer.Refusals[].Reason.service: optional string
    answer.Refusals[].Reason.task: optional string
    answer.Repository: optional object
    answer.Repository.Commit: string
    answer.Repository.Remotes: array
    answer.Repository.Remotes[]: optional string
    answer.Repository.Root: optional string
    answer.Specs: optional object
    answer.Specs.*: optional object
    answer.Specs.*.EndpointSpec: optional object
    answer.Specs.*.EndpointSpec.Mode: optional "dnsrr" | "vip"
    answer.Specs.*.EndpointSpec.Ports: optional array
    answer.Specs.*.EndpointSpec.Ports[]: optional object
    answer.Specs.*.EndpointSpec.Ports[].Name: optional string
    answer.Specs.*.EndpointSpec.Ports[].Protocol: optional "sctp" | "tcp" | "udp"
    answer.Specs.*.EndpointSpec.Ports[].PublishMode: optional "host" | "ingress"
    answer.Specs.*.EndpointSpec.Ports[].PublishedPort: optional number
    answer.Specs.*.EndpointSpec.Ports[].TargetPort: optional number
    answer.Specs.*.Labels: optional object
    answer.Specs.*.Labels.*: optional string
    answer.Specs.*.Mode: optional object
    answer.Specs.*.Mode.Global: optional object
    answer.Specs.*.Mode.GlobalJob: optional object
    answer.Specs.*.Mode.Replicated: optional object
    answer.Specs.*.Mode.Replicated.Replicas: optional number
    answer.Specs.*.Mode.ReplicatedJob: optional object
    answer.Specs.*.Mode.ReplicatedJob.MaxConcurrent: optional number
    answer.Specs.*.Mode.ReplicatedJob.TotalCompletions: optional number
    answer.Specs.*.Name: optional string
    answer.Specs.*.Networks: optional array
    answer.Specs.*.Networks[]: optional object
    answer.Specs.*.Networks[].Addresses: optional array
    answer.Specs.*.Networks[].Addresses[]: optional string
    answer.Specs.*.Networks[].Aliases: optional array
    answer.Specs.*.Networks[].Aliases[]: optional string
    answer.Specs.*.Networks[].DriverOpts: optional object
    answer.Specs.*.Networks[].DriverOpts.*: optional string
    answer.Specs.*.Networks[].Target: optional string
    answer.Specs.*.RollbackConfig: optional object
    answer.Specs.*.RollbackConfig.Delay: optional number
    answer.Specs.*.RollbackConfig.FailureAction: optional "continue" | "pause" | "rollback"
    answer.Specs.*.RollbackConfig.MaxFailureRatio: optional number
    answer.Specs.*.RollbackConfig.Monitor: optional number
    answer.Specs.*.RollbackConfig.Order: optional "start-first" | "stop-first"
    answer.Specs.*.RollbackConfig.Parallelism: optional number
    answer.Specs.*.TaskTemplate: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Args: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Args[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.CapabilityAdd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.CapabilityAdd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.CapabilityDrop: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.CapabilityDrop[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Command: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Command[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].ConfigID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].ConfigName: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File.GID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File.Mode: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File.Name: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File.UID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].Runtime: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Nameservers: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Nameservers[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Options: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Options[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Search: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Search[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Dir: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Env: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Env[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Cmd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Cmd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.IntervalMs: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Path: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Port: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Cmd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Cmd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Path: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Port: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Devices: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Devices[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.EngineOptions: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Gpus: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Gpus[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Cmd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Cmd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Env: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Env[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Privileged: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].User: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].WorkingDir: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Cmd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Cmd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Env: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Env[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Privileged: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].User: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].WorkingDir: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Privileged: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.ShmSize: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.StdinOnce: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Groups: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Groups[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Interval: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Retries: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.StartInterval: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.StartPeriod: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Test: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Test[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Timeout: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Hostname: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Hosts: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Hosts[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Image: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Init: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Isolation: optional "default" | "hyperv" | "process"
    answer.Specs.*.TaskTemplate.ContainerSpec.Labels: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Labels.*: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.CreateMountpoint: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.NonRecursive: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.Propagation: optional "private" | "rprivate" | "rshared" | "rslave" | "shared" | "slave"
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.ReadOnlyForceRecursive: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.ReadOnlyNonRecursive: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].ClusterOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].Consistency: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].ImageOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].ImageOptions.Subpath: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].ReadOnly: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].Source: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].Target: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Mode: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options[]: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options[][]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.SizeBytes: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].Type: optional "bind" | "cluster" | "image" | "npipe" | "tmpfs" | "volume"
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Name: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Options: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Options.*: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Labels: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Labels.*: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.NoCopy: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Subpath: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.OomScoreAdj: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.OpenStdin: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.AppArmor: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.AppArmor.Mode: optional "default" | "disabled"
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.CredentialSpec: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.CredentialSpec.Config: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.CredentialSpec.File: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.CredentialSpec.Registry: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.NoNewPrivileges: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Disable: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Level: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Role: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Type: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.User: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.Seccomp: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.Seccomp.Mode: optional "custom" | "default" | "unconfined"
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.Seccomp.Profile: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.ReadOnly: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File.GID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File.Mode: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File.Name: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File.UID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].SecretID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].SecretName: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.StopGracePeriod: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.StopSignal: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Sysctls: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Sysctls.*: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.TTY: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits[].Hard: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits[].Name: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits[].Soft: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.User: optional string
    answer.Specs.*.TaskTemplate.ForceUpdate: optional number
    answer.Specs.*.TaskTemplate.LogDriver: optional object
    answer.Specs.*.TaskTemplate.LogDriver.Name: optional string
    answer.Specs.*.TaskTemplate.LogDriver.Options: optional object
    answer.Specs.*.TaskTemplate.LogDriver.Options.*: optional string
    answer.Specs.*.TaskTemplate.NetworkAttachmentSpec: optional object
    answer.Specs.*.TaskTemplate.NetworkAttachmentSpec.ContainerID: optional string
    answer.Specs.*.TaskTemplate.Networks: optional array
    answer.Specs.*.TaskTemplate.Networks[]: optional object
    answer.Specs.*.TaskTemplate.Networks[].Addresses: optional array
    answer.Specs.*.TaskTemplate.Networks[].Addresses[]: optional string
    answer.Specs.*.TaskTemplate.Networks[].Aliases: optional array
    answer.Specs.*.TaskTemplate.Networks[].Aliases[]: optional string
    answer.Specs.*.TaskTemplate.Networks[].DriverOpts: optional object
    answer.Specs.*.TaskTemplate.Networks[].DriverOpts.*: optional string
    answer.Specs.*.TaskTemplate.Networks[].Target: optional string
    answer.Specs.*.TaskTemplate.Placement: optional object
    answer.Specs.*.TaskTemplate.Placement.Constraints: optional array
    answer.Specs.*.TaskTemplate.Placement.Constraints[]: optional string
    answer.Specs.*.TaskTemplate.Placement.MaxReplicas: optional number
    answer.Specs.*.TaskTemplate.Placement.Platforms: optional array
    answer.Specs.*.TaskTemplate.Placement.Platforms[]: optional object
    answer.Specs.*.TaskTemplate.Placement.Platforms[].Architecture: optional string
    answer.Specs.*.TaskTemplate.Placement.Platforms[].OS: optional string
    answer.Specs.*.TaskTemplate.Placement.Preferences: optional array
    answer.Specs.*.TaskTemplate.Placement.Preferences[]: optional object
    answer.Specs.*.TaskTemplate.Placement.Preferences[].Spread: optional object
    answer.Specs.*.TaskTemplate.Placement.Preferences[].Spread.SpreadDescriptor: optional string
    answer.Specs.*.TaskTemplate.PluginSpec: optional any
    answer.Specs.*.TaskTemplate.Resources: optional object
    answer.Specs.*.TaskTemplate.Resources.Limits: optional object
    answer.Specs.*.TaskTemplate.Resources.Limits.MemoryBytes: optional number
    answer.Specs.*.TaskTemplate.Resources.Limits.NanoCPUs: optional number
    answer.Specs.*.TaskTemplate.Resources.Limits.Pids: optional number
    answer.Specs.*.TaskTemplate.Resources.MemorySwappiness: optional number
    answer.Specs.*.TaskTemplate.Resources.Reservations: optional object
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources: optional array
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[]: optional object
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec: optional object
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec.Kind: optional string
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec.Value: optional number
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec: optional object
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec.Kind: optional string
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec.Value: optional string
    answer.Specs.*.TaskTemplate.Resources.Reservations.MemoryBytes: optional number
    answer.Specs.*.TaskTemplate.Resources.Reservations.NanoCPUs: optional number
    answer.Specs.*.TaskTemplate.Resources.SwapBytes: optional number
    answer.Specs.*.TaskTemplate.RestartPolicy: optional object
    answer.Specs.*.TaskTemplate.RestartPolicy.Condition: optional "any" | "none" | "on-failure"
    answer.Specs.*.TaskTemplate.RestartPolicy.Delay: optional number
    answer.Specs.*.TaskTemplate.RestartPolicy.MaxAttempts: optional number
    answer.Specs.*.TaskTemplate.RestartPolicy.Window: optional number
    answer.Specs.*.TaskTemplate.Runtime: optional "attachment" | "container" | "plugin"
    answer.Specs.*.UpdateConfig: optional object
    answer.Specs.*.UpdateConfig.Delay: optional number
    answer.Specs.*.UpdateConfig.FailureAction: optional "continue" | "pause" | "rollback"
    answer.Specs.*.UpdateConfig.MaxFailureRatio: optional number
    answer.Specs.*.UpdateConfig.Monitor: optional number
    answer.Specs.*.UpdateConfig.Order: optional "start-first" | "stop-first"
    answer.Specs.*.UpdateConfig.Parallelism: optional number
    answer.Started: optional array
    answer.Started[]: optional string
    answer.Version: optional number
    answer.Warnings: array
    answer.Warnings[]: optional object
    answer.Warnings[].IsDenied: optional boolean
    answer.Warnings[].IsGuarded: optional boolean
    answer.Warnings[].Kind: '"config" | "network" | "secret" | "service" | "variables"'
    answer.Warnings[].Message: string
    answer.Warnings[].Name: string
    answer.Warnings[].Reason: optional object
    answer.Warnings[].Reason.address: optional string
    answer.Warnings[].Reason.doubts: optional array
    answer.Warnings[].Reason.doubts[]: optional string
    answer.Warnings[].Reason.field: optional string
    answer.Warnings[].Reason.kind: '"already-in-swarm" | "ambiguous" | "bad-field" | "bad-join-token" | "deadline" | "docker-failed" | "docker-missing" | "exists" | "guarded" | "held-by-task" | "in-use" | "is-worker" | "join-timeout" | "leave-needs-force" | "may-take-effect" | "member-removed" | "no-container" | "no-engine" | "no-leader" | "no-previous-spec" | "no-route" | "no-schedule" | "no-swarm" | "no-update" | "node-is-manager" | "node-not-connected" | "node-not-down" | "not-found" | "not-in-swarm" | "not-locked" | "not-manager" | "not-running" | "not-sent" | "out-of-sequence" | "outcome-unknown" | "overtaken" | "port-taken" | "pull-under-way" | "removal-under-way" | "stale-variables" | "swarm-has-port" | "too-large" | "unknown-call" | "wrong-unlock-key"'
    answer.Warnings[].Reason.name: optional string
    answer.Warnings[].Reason.node: optional string
    answer.Warnings[].Reason.object: optional string
    answer.Warnings[].Reason.part: optional string
    answer.Warnings[].Reason.service: optional string
    answer.Warnings[].Reason.task: optional string
POST /skep/v1/stacks/{}/rollback:
  takes:
    role: '"admin" | "deploy"'
    query guard: optional "accept" | "refuse"
    body: optional object
    body.Basis: optional string
    body.EndSteps: optional boolean
    body.To: optional number
    body.Undoes: optional object
    body.Undoes.Began: object
    body.Undoes.Began.Count: number
    body.Undoes.Began.Index: number
    body.Undoes.Version: number
    body.WithSpecs: optional boolean
  gives:
    status: "200"
    answer: object
    answer.Basis: optional string
    answer.Changes: array
    answer.Changes[]: optional object
    answer.Changes[].Action: '"create" | "none" | "remove" | "update"'
    answer.Changes[].ID: string
    answer.Changes[].Kind: '"config" | "network" | "secret" | "service"'
    answer.Changes[].Name: string
    answer.DeployedAt: optional string
    answer.Difference: optional array
    answer.Difference[]: optional object
    answer.Difference[].Action: '"add" | "change" | "remove"'
    answer.Difference[].Changes: array
    answer.Difference[].Changes[]: optional object
    answer.Difference[].Changes[].Action: '"add" | "change" | "remove"'
    answer.Difference[].Changes[].From: optional string
    answer.Difference[].Changes[].Group: '"Configs" | "Container labels" | "Container" | "Environment" | "Health check" | "Labels" | "Mounts" | "Networks" | "Placement" | "Resources" | "Restarts" | "Rollbacks" | "Secrets" | "Updates"'
    answer.Difference[].Changes[].IsLiteral: optional boolean
    answer.Difference[].Changes[].IsPrivate: optional boolean
    answer.Difference[].Changes[].Name: string
    answer.Difference[].Changes[].To: optional string
    answer.Difference[].Service: string
    answer.LastImages: optional object
    answer.LastImages.*: optional string
    answer.LastSource: optional object
    answer.LastSource.ComposeFiles: array
    answer.LastSource.ComposeFiles[]: optional string
    answer.LastSource.EnvFiles: array
    answer.LastSource.EnvFiles[]: optional string
    answer.LastSource.Folder: string
    answer.LastSource.FolderID: optional string
    answer.Mounts: optional array
    answer.Mounts[]: optional object
    answer.Mounts[].Outcome: '"adds-writer" | "goes-on" | "leaves" | "new" | "splits"'
    answer.Mounts[].Service: string
    answer.Mounts[].Storage: string
    answer.Mounts[].Target: string
    answer.Namesakes: optional array
    answer.Namesakes[]: optional object
    answer.Namesakes[].Files: array
    answer.Namesakes[].Files[]: optional string
    answer.Namesakes[].Repository: optional object
    answer.Namesakes[].Repository.Commit: string
    answer.Namesakes[].Repository.Remotes: array
    answer.Namesakes[].Repository.Remotes[]: optional string
    answer.Namesakes[].Repository.Root: optional string
    answer.Namesakes[].Service: string
    answer.Namesakes[].Source: optional object
    answer.Namesakes[].Source.ComposeFiles: array
    answer.Namesakes[].Source.ComposeFiles[]: optional string
    answer.Namesakes[].Source.EnvFiles: array
    answer.Namesakes[].Source.EnvFiles[]: optional string
    answer.Namesakes[].Source.Folder: string
    answer.Namesakes[].Source.FolderID: optional string
    answer.Namesakes[].Stack: string
    answer.Refusals: array
    answer.Refusals[]: optional object
    answer.Refusals[].IsDenied: optional boolean
    answer.Refusals[].IsGuarded: optional boolean
    answer.Refusals[].Kind: '"config" | "network" | "secret" | "service" | "variables"'
    answer.Refusals[].Message: string
    answer.Refusals[].Name: string
    answer.Refusals[].Reason: optional object
    answer.Refusals[].Reason.address: optional string
    answer.Refusals[].Reason.doubts: optional array
    answer.Refusals[].Reason.doubts[]: optional string
    answer.Refusals[].Reason.field: optional string
    answer.Refusals[].Reason.kind: '"already-in-swarm" | "ambiguous" | "bad-field" | "bad-join-token" | "deadline" | "docker-failed" | "docker-missing" | "exists" | "guarded" | "held-by-task" | "in-use" | "is-worker" | "join-timeout" | "leave-needs-force" | "may-take-effect" | "member-removed" | "no-container" | "no-engine" | "no-leader" | "no-previous-spec" | "no-route" | "no-schedule" | "no-swarm" | "no-update" | "node-is-manager" | "node-not-connected" | "node-not-down" | "not-found" | "not-in-swarm" | "not-locked" | "not-manager" | "not-running" | "not-sent" | "out-of-sequence" | "outcome-unknown" | "overtaken" | "port-taken" | "pull-under-way" | "removal-under-way" | "stale-variables" | "swarm-has-port" | "too-large" | "unknown-call" | "wrong-unlock-key"'
    answer.Refusals[].Reason.name: optional string
    answer.Refusals[].Reason.node: optional string
    answer.Refusals[].Reason.object: optional string
    answer.Refusals[].Reason.part: optional string
    answer.Refusals[].Reason.service: optional string
    answer.Refusals[].Reason.task: optional string
    answer.Repository: optional object
    answer.Repository.Commit: string
    answer.Repository.Remotes: array
    answer.Repository.Remotes[]: optional string
    answer.Repository.Root: optional string
    answer.Specs: optional object
    answer.Specs.*: optional object
    answer.Specs.*.EndpointSpec: optional object
    answer.Specs.*.EndpointSpec.Mode: optional "dnsrr" | "vip"
    answer.Specs.*.EndpointSpec.Ports: optional array
    answer.Specs.*.EndpointSpec.Ports[]: optional object
    answer.Specs.*.EndpointSpec.Ports[].Name: optional string
    answer.Specs.*.EndpointSpec.Ports[].Protocol: optional "sctp" | "tcp" | "udp"
    answer.Specs.*.EndpointSpec.Ports[].PublishMode: optional "host" | "ingress"
    answer.Specs.*.EndpointSpec.Ports[].PublishedPort: optional number
    answer.Specs.*.EndpointSpec.Ports[].TargetPort: optional number
    answer.Specs.*.Labels: optional object
    answer.Specs.*.Labels.*: optional string
    answer.Specs.*.Mode: optional object
    answer.Specs.*.Mode.Global: optional object
    answer.Specs.*.Mode.GlobalJob: optional object
    answer.Specs.*.Mode.Replicated: optional object
    answer.Specs.*.Mode.Replicated.Replicas: optional number
    answer.Specs.*.Mode.ReplicatedJob: optional object
    answer.Specs.*.Mode.ReplicatedJob.MaxConcurrent: optional number
    answer.Specs.*.Mode.ReplicatedJob.TotalCompletions: optional number
    answer.Specs.*.Name: optional string
    answer.Specs.*.Networks: optional array
    answer.Specs.*.Networks[]: optional object
    answer.Specs.*.Networks[].Addresses: optional array
    answer.Specs.*.Networks[].Addresses[]: optional string
    answer.Specs.*.Networks[].Aliases: optional array
    answer.Specs.*.Networks[].Aliases[]: optional string
    answer.Specs.*.Networks[].DriverOpts: optional object
    answer.Specs.*.Networks[].DriverOpts.*: optional string
    answer.Specs.*.Networks[].Target: optional string
    answer.Specs.*.RollbackConfig: optional object
    answer.Specs.*.RollbackConfig.Delay: optional number
    answer.Specs.*.RollbackConfig.FailureAction: optional "continue" | "pause" | "rollback"
    answer.Specs.*.RollbackConfig.MaxFailureRatio: optional number
    answer.Specs.*.RollbackConfig.Monitor: optional number
    answer.Specs.*.RollbackConfig.Order: optional "start-first" | "stop-first"
    answer.Specs.*.RollbackConfig.Parallelism: optional number
    answer.Specs.*.TaskTemplate: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Args: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Args[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.CapabilityAdd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.CapabilityAdd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.CapabilityDrop: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.CapabilityDrop[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Command: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Command[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].ConfigID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].ConfigName: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File.GID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File.Mode: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File.Name: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File.UID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].Runtime: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Nameservers: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Nameservers[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Options: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Options[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Search: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Search[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Dir: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Env: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Env[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Cmd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Cmd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.IntervalMs: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Path: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Port: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Cmd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Cmd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Path: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Port: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Devices: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Devices[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.EngineOptions: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Gpus: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Gpus[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Cmd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Cmd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Env: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Env[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Privileged: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].User: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].WorkingDir: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Cmd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Cmd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Env: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Env[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Privileged: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].User: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].WorkingDir: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Privileged: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.ShmSize: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.StdinOnce: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Groups: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Groups[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Interval: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Retries: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.StartInterval: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.StartPeriod: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Test: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Test[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Timeout: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Hostname: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Hosts: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Hosts[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Image: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Init: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Isolation: optional "default" | "hyperv" | "process"
    answer.Specs.*.TaskTemplate.ContainerSpec.Labels: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Labels.*: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.CreateMountpoint: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.NonRecursive: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.Propagation: optional "private" | "rprivate" | "rshared" | "rslave" | "shared" | "slave"
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.ReadOnlyForceRecursive: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.ReadOnlyNonRecursive: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].ClusterOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].Consistency: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].ImageOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].ImageOptions.Subpath: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].ReadOnly: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].Source: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].Target: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Mode: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options[]: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options[][]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.SizeBytes: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].Type: optional "bind" | "cluster" | "image" | "npipe" | "tmpfs" | "volume"
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Name: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Options: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Options.*: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Labels: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Labels.*: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.NoCopy: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Subpath: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.OomScoreAdj: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.OpenStdin: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.AppArmor: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.AppArmor.Mode: optional "default" | "disabled"
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.CredentialSpec: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.CredentialSpec.Config: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.CredentialSpec.File: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.CredentialSpec.Registry: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.NoNewPrivileges: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Disable: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Level: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Role: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Type: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.User: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.Seccomp: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.Seccomp.Mode: optional "custom" | "default" | "unconfined"
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.Seccomp.Profile: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.ReadOnly: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File.GID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File.Mode: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File.Name: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File.UID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].SecretID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].SecretName: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.StopGracePeriod: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.StopSignal: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Sysctls: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Sysctls.*: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.TTY: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits[].Hard: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits[].Name: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits[].Soft: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.User: optional string
    answer.Specs.*.TaskTemplate.ForceUpdate: optional number
    answer.Specs.*.TaskTemplate.LogDriver: optional object
    answer.Specs.*.TaskTemplate.LogDriver.Name: optional string
    answer.Specs.*.TaskTemplate.LogDriver.Options: optional object
    answer.Specs.*.TaskTemplate.LogDriver.Options.*: optional string
    answer.Specs.*.TaskTemplate.NetworkAttachmentSpec: optional object
    answer.Specs.*.TaskTemplate.NetworkAttachmentSpec.ContainerID: optional string
    answer.Specs.*.TaskTemplate.Networks: optional array
    answer.Specs.*.TaskTemplate.Networks[]: optional object
    answer.Specs.*.TaskTemplate.Networks[].Addresses: optional array
    answer.Specs.*.TaskTemplate.Networks[].Addresses[]: optional string
    answer.Specs.*.TaskTemplate.Networks[].Aliases: optional array
    answer.Specs.*.TaskTemplate.Networks[].Aliases[]: optional string
    answer.Specs.*.TaskTemplate.Networks[].DriverOpts: optional object
    answer.Specs.*.TaskTemplate.Networks[].DriverOpts.*: optional string
    answer.Specs.*.TaskTemplate.Networks[].Target: optional string
    answer.Specs.*.TaskTemplate.Placement: optional object
    answer.Specs.*.TaskTemplate.Placement.Constraints: optional array
    answer.Specs.*.TaskTemplate.Placement.Constraints[]: optional string
    answer.Specs.*.TaskTemplate.Placement.MaxReplicas: optional number
    answer.Specs.*.TaskTemplate.Placement.Platforms: optional array
    answer.Specs.*.TaskTemplate.Placement.Platforms[]: optional object
    answer.Specs.*.TaskTemplate.Placement.Platforms[].Architecture: optional string
    answer.Specs.*.TaskTemplate.Placement.Platforms[].OS: optional string
    answer.Specs.*.TaskTemplate.Placement.Preferences: optional array
    answer.Specs.*.TaskTemplate.Placement.Preferences[]: optional object
    answer.Specs.*.TaskTemplate.Placement.Preferences[].Spread: optional object
    answer.Specs.*.TaskTemplate.Placement.Preferences[].Spread.SpreadDescriptor: optional string
    answer.Specs.*.TaskTemplate.PluginSpec: optional any
    answer.Specs.*.TaskTemplate.Resources: optional object
    answer.Specs.*.TaskTemplate.Resources.Limits: optional object
    answer.Specs.*.TaskTemplate.Resources.Limits.MemoryBytes: optional number
    answer.Specs.*.TaskTemplate.Resources.Limits.NanoCPUs: optional number
    answer.Specs.*.TaskTemplate.Resources.Limits.Pids: optional number
    answer.Specs.*.TaskTemplate.Resources.MemorySwappiness: optional number
    answer.Specs.*.TaskTemplate.Resources.Reservations: optional object
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources: optional array
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[]: optional object
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec: optional object
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec.Kind: optional string
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec.Value: optional number
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec: optional object
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec.Kind: optional string
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec.Value: optional string
    answer.Specs.*.TaskTemplate.Resources.Reservations.MemoryBytes: optional number
    answer.Specs.*.TaskTemplate.Resources.Reservations.NanoCPUs: optional number
    answer.Specs.*.TaskTemplate.Resources.SwapBytes: optional number
    answer.Specs.*.TaskTemplate.RestartPolicy: optional object
    answer.Specs.*.TaskTemplate.RestartPolicy.Condition: optional "any" | "none" | "on-failure"
    answer.Specs.*.TaskTemplate.RestartPolicy.Delay: optional number
    answer.Specs.*.TaskTemplate.RestartPolicy.MaxAttempts: optional number
    answer.Specs.*.TaskTemplate.RestartPolicy.Window: optional number
    answer.Specs.*.TaskTemplate.Runtime: optional "attachment" | "container" | "plugin"
    answer.Specs.*.UpdateConfig: optional object
    answer.Specs.*.UpdateConfig.Delay: optional number
    answer.Specs.*.UpdateConfig.FailureAction: optional "continue" | "pause" | "rollback"
    answer.Specs.*.UpdateConfig.MaxFailureRatio: optional number
    answer.Specs.*.UpdateConfig.Monitor: optional number
    answer.Specs.*.UpdateConfig.Order: optional "start-first" | "stop-first"
    answer.Specs.*.UpdateConfig.Parallelism: optional number
    answer.Started: optional array
    answer.Started[]: optional string
    answer.To: number
    answer.Variables: optional array
    answer.Variables[]: optional string
    answer.Version: optional number
    answer.Warnings: array
    answer.Warnings[]: optional object
    answer.Warnings[].IsDenied: optional boolean
    answer.Warnings[].IsGuarded: optional boolean
    answer.Warnings[].Kind: '"config" | "network" | "secret" | "service" | "variables"'
    answer.Warnings[].Message: string
    answer.Warnings[].Name: string
    answer.Warnings[].Reason: optional object
    answer.Warnings[].Reason.address: optional string
    answer.Warnings[].Reason.doubts: optional array
    answer.Warnings[].Reason.doubts[]: optional string
    answer.Warnings[].Reason.field: optional string
    answer.Warnings[].Reason.kind: '"already-in-swarm" | "ambiguous" | "bad-field" | "bad-join-token" | "deadline" | "docker-failed" | "docker-missing" | "exists" | "guarded" | "held-by-task" | "in-use" | "is-worker" | "join-timeout" | "leave-needs-force" | "may-take-effect" | "member-removed" | "no-container" | "no-engine" | "no-leader" | "no-previous-spec" | "no-route" | "no-schedule" | "no-swarm" | "no-update" | "node-is-manager" | "node-not-connected" | "node-not-down" | "not-found" | "not-in-swarm" | "not-locked" | "not-manager" | "not-running" | "not-sent" | "out-of-sequence" | "outcome-unknown" | "overtaken" | "port-taken" | "pull-under-way" | "removal-under-way" | "stale-variables" | "swarm-has-port" | "too-large" | "unknown-call" | "wrong-unlock-key"'
    answer.Warnings[].Reason.name: optional string
    answer.Warnings[].Reason.node: optional string
    answer.Warnings[].Reason.object: optional string
    answer.Warnings[].Reason.part: optional string
    answer.Warnings[].Reason.service: optional string
    answer.Warnings[].Reason.task: optional string
POST /skep/v1/stacks/{}/run:
  takes:
    role: '"admin" | "deploy"'
    query resolveImage: optional "always" | "never"
    query guard: optional "accept" | "refuse"
    body: object
    body.AdoptsLater: optional boolean
    body.AnonymousVolumes: optional "keep" | "renew"
    body.Began: optional object
    body.Began.Count: number
    body.Began.Index: number
    body.Check: optional boolean
    body.Checkout: optional object
    body.Checkout.Commit: string
    body.Checkout.IsDirty: optional boolean
    body.Checkout.Remotes: array
    body.Checkout.Remotes[]: optional string
    body.Checkout.Root: optional string
    body.EndSteps: optional boolean
    body.Files: optional array
    body.Files[]: optional string
    body.FoundVolumes: optional object
    body.FoundVolumes.Names: array
    body.FoundVolumes.Names[]: optional string
    body.FoundVolumes.NodeID: string
    body.GuardedTags: optional array
    body.GuardedTags[]: optional string
    body.IsPart: optional boolean
    body.Keep: optional array
    body.Keep[]: optional string
    body.KeptImages: optional object
    body.KeptImages.*: optional string
    body.Orphans: optional array
    body.Orphans[]: optional string
    body.Preview: optional string
    body.Prune: optional boolean
    body.ReadAfter: optional number
    body.RegistryAuth: optional object
    body.RegistryAuth.*: optional string
    body.RerunJobs: optional boolean
    body.Run: object
    body.Run.Args: optional array
    body.Run.Args[]: optional string
    body.Run.CapabilityAdd: optional array
    body.Run.CapabilityAdd[]: optional string
    body.Run.CapabilityDrop: optional array
    body.Run.CapabilityDrop[]: optional string
    body.Run.Command: optional array
    body.Run.Command[]: optional string
    body.Run.Dir: optional string
    body.Run.End: '"client" | "command" | "day"'
    body.Run.Env: optional array
    body.Run.Env[]: optional string
    body.Run.Labels: optional object
    body.Run.Labels.*: optional string
    body.Run.Mounts: optional array
    body.Run.Mounts[]: optional object
    body.Run.Mounts[].BindOptions: optional object
    body.Run.Mounts[].BindOptions.CreateMountpoint: optional boolean
    body.Run.Mounts[].BindOptions.NonRecursive: optional boolean
    body.Run.Mounts[].BindOptions.Propagation: optional "private" | "rprivate" | "rshared" | "rslave" | "shared" | "slave"
    body.Run.Mounts[].BindOptions.ReadOnlyForceRecursive: optional boolean
    body.Run.Mounts[].BindOptions.ReadOnlyNonRecursive: optional boolean
    body.Run.Mounts[].ClusterOptions: optional object
    body.Run.Mounts[].Consistency: optional string
    body.Run.Mounts[].ImageOptions: optional object
    body.Run.Mounts[].ImageOptions.Subpath: optional string
    body.Run.Mounts[].ReadOnly: optional boolean
    body.Run.Mounts[].Source: optional string
    body.Run.Mounts[].Target: optional string
    body.Run.Mounts[].TmpfsOptions: optional object
    body.Run.Mounts[].TmpfsOptions.Mode: optional number
    body.Run.Mounts[].TmpfsOptions.Options: optional array
    body.Run.Mounts[].TmpfsOptions.Options[]: optional array
    body.Run.Mounts[].TmpfsOptions.Options[][]: optional string
    body.Run.Mounts[].TmpfsOptions.SizeBytes: optional number
    body.Run.Mounts[].Type: optional "bind" | "cluster" | "image" | "npipe" | "tmpfs" | "volume"
    body.Run.Mounts[].VolumeOptions: optional object
    body.Run.Mounts[].VolumeOptions.DriverConfig: optional object
    body.Run.Mounts[].VolumeOptions.DriverConfig.Name: optional string
    body.Run.Mounts[].VolumeOptions.DriverConfig.Options: optional object
    body.Run.Mounts[].VolumeOptions.DriverConfig.Options.*: optional string
    body.Run.Mounts[].VolumeOptions.Labels: optional object
    body.Run.Mounts[].VolumeOptions.Labels.*: optional string
    body.Run.Mounts[].VolumeOptions.NoCopy: optional boolean
    body.Run.Mounts[].VolumeOptions.Subpath: optional string
    body.Run.OpenStdin: optional boolean
    body.Run.TTY: optional boolean
    body.Run.User: optional string
    body.Run.WriteVolumes: optional boolean
    body.SeenVolumes: optional object
    body.SeenVolumes.*: optional object
    body.SeenVolumes.*.Container: optional object
    body.SeenVolumes.*.Container.TaskID: string
    body.SeenVolumes.*.Container.Volumes: object
    body.SeenVolumes.*.Container.Volumes.*: optional string
    body.SeenVolumes.*.Paths: optional array
    body.SeenVolumes.*.Paths[]: optional string
    body.SharesVolumes: optional boolean
    body.Source: optional object
    body.Source.ComposeFiles: array
    body.Source.ComposeFiles[]: optional string
    body.Source.EnvFiles: array
    body.Source.EnvFiles[]: optional string
    body.Source.Folder: string
    body.Source.FolderID: optional string
    body.Spec: object
    body.Spec.Configs: array
    body.Spec.Configs[]: optional object
    body.Spec.Configs[].Data: optional string
    body.Spec.Configs[].Labels: optional object
    body.Spec.Configs[].Labels.*: optional string
    body.Spec.Configs[].Name: optional string
    body.Spec.Configs[].Templating: optional object
    body.Spec.Configs[].Templating.Name: optional string
    body.Spec.Configs[].Templating.Options: optional object
    body.Spec.Configs[].Templating.Options.*: optional string
    body.Spec.Networks: array
    body.Spec.Networks[]: optional object
    body.Spec.Networks[].Attachable: optional boolean
    body.Spec.Networks[].ConfigFrom: optional object
    body.Spec.Networks[].ConfigFrom.Network: optional string
    body.Spec.Networks[].ConfigOnly: optional boolean
    body.Spec.Networks[].Driver: optional string
    body.Spec.Networks[].EnableIPv4: optional boolean
    body.Spec.Networks[].EnableIPv6: optional boolean
    body.Spec.Networks[].IPAM: optional object
    body.Spec.Networks[].IPAM.Config: optional array
    body.Spec.Networks[].IPAM.Config[]: optional object
    body.Spec.Networks[].IPAM.Config[].AuxiliaryAddresses: optional object
    body.Spec.Networks[].IPAM.Config[].AuxiliaryAddresses.*: optional string
    body.Spec.Networks[].IPAM.Config[].Gateway: optional string
    body.Spec.Networks[].IPAM.Config[].IPRange: optional string
    body.Spec.Networks[].IPAM.Config[].Subnet: optional string
    body.Spec.Networks[].IPAM.Driver: optional string
    body.Spec.Networks[].IPAM.Options: optional object
    body.Spec.Networks[].IPAM.Options.*: optional string
    body.Spec.Networks[].Ingress: optional boolean
    body.Spec.Networks[].Internal: optional boolean
    body.Spec.Networks[].Labels: optional object
    body.Spec.Networks[].Labels.*: optional string
    body.Spec.Networks[].Name: optional string
    body.Spec.Networks[].Options: optional object
    body.Spec.Networks[].Options.*: optional string
    body.Spec.Networks[].Scope: optional string
    body.Spec.Secrets: array
    body.Spec.Secrets[]: optional object
    body.Spec.Secrets[].Data: optional string
    body.Spec.Secrets[].Driver: optional object
    body.Spec.Secrets[].Driver.Name: optional string
    body.Spec.Secrets[].Driver.Options: optional object
    body.Spec.Secrets[].Driver.Options.*: optional string
    body.Spec.Secrets[].Labels: optional object
    body.Spec.Secrets[].Labels.*: optional string
    body.Spec.Secrets[].Name: optional string
    body.Spec.Secrets[].Templating: optional object
    body.Spec.Secrets[].Templating.Name: optional string
    body.Spec.Secrets[].Templating.Options: optional object
    body.Spec.Secrets[].Templating.Options.*: optional string
    body.Spec.Services: array
    body.Spec.Services[]: optional object
    body.Spec.Services[].EndpointSpec: optional object
    body.Spec.Services[].EndpointSpec.Mode: optional "dnsrr" | "vip"
    body.Spec.Services[].EndpointSpec.Ports: optional array
    body.Spec.Services[].EndpointSpec.Ports[]: optional object
    body.Spec.Services[].EndpointSpec.Ports[].Name: optional string
    body.Spec.Services[].EndpointSpec.Ports[].Protocol: optional "sctp" | "tcp" | "udp"
    body.Spec.Services[].EndpointSpec.Ports[].PublishMode: optional "host" | "ingress"
    body.Spec.Services[].EndpointSpec.Ports[].PublishedPort: optional number
    body.Spec.Services[].EndpointSpec.Ports[].TargetPort: optional number
    body.Spec.Services[].Labels: optional object
    body.Spec.Services[].Labels.*: optional string
    body.Spec.Services[].Mode: optional object
    body.Spec.Services[].Mode.Global: optional object
    body.Spec.Services[].Mode.GlobalJob: optional object
    body.Spec.Services[].Mode.Replicated: optional object
    body.Spec.Services[].Mode.Replicated.Replicas: optional number
    body.Spec.Services[].Mode.ReplicatedJob: optional object
    body.Spec.Services[].Mode.ReplicatedJob.MaxConcurrent: optional number
    body.Spec.Services[].Mode.ReplicatedJob.TotalCompletions: optional number
    body.Spec.Services[].Name: optional string
    body.Spec.Services[].Networks: optional array
    body.Spec.Services[].Networks[]: optional object
    body.Spec.Services[].Networks[].Addresses: optional array
    body.Spec.Services[].Networks[].Addresses[]: optional string
    body.Spec.Services[].Networks[].Aliases: optional array
    body.Spec.Services[].Networks[].Aliases[]: optional string
    body.Spec.Services[].Networks[].DriverOpts: optional object
    body.Spec.Services[].Networks[].DriverOpts.*: optional string
    body.Spec.Services[].Networks[].Target: optional string
    body.Spec.Services[].RollbackConfig: optional object
    body.Spec.Services[].RollbackConfig.Delay: optional number
    body.Spec.Services[].RollbackConfig.FailureAction: optional "continue" | "pause" | "rollback"
    body.Spec.Services[].RollbackConfig.MaxFailureRatio: optional number
    body.Spec.Services[].RollbackConfig.Monitor: optional number
    body.Spec.Services[].RollbackConfig.Order: optional "start-first" | "stop-first"
    body.Spec.Services[].RollbackConfig.Parallelism: optional number
    body.Spec.Services[].TaskTemplate: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Args: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.Args[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.CapabilityAdd: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.CapabilityAdd[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.CapabilityDrop: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.CapabilityDrop[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Command: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.Command[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Configs: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.Configs[]: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Configs[].ConfigID: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Configs[].ConfigName: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Configs[].File: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Configs[].File.GID: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Configs[].File.Mode: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.Configs[].File.Name: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Configs[].File.UID: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Configs[].Runtime: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.DNSConfig: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.DNSConfig.Nameservers: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.DNSConfig.Nameservers[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.DNSConfig.Options: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.DNSConfig.Options[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.DNSConfig.Search: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.DNSConfig.Search[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Dir: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Env: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.Env[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Check: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.Cmd: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.Cmd[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.IntervalMs: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.Path: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.Port: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.Standby: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Cmd: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Cmd[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Path: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Port: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Devices: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Devices[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.EngineOptions: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Gpus: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Gpus[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PostStart: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PostStart[]: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PostStart[].Cmd: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PostStart[].Cmd[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PostStart[].Env: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PostStart[].Env[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PostStart[].Privileged: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PostStart[].User: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PostStart[].WorkingDir: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PreStop: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PreStop[]: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PreStop[].Cmd: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PreStop[].Cmd[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PreStop[].Env: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PreStop[].Env[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PreStop[].Privileged: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PreStop[].User: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.PreStop[].WorkingDir: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.Privileged: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.ShmSize: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.FromLabels.StdinOnce: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.Groups: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.Groups[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Healthcheck: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Healthcheck.Interval: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.Healthcheck.Retries: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.Healthcheck.StartInterval: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.Healthcheck.StartPeriod: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.Healthcheck.Test: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.Healthcheck.Test[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Healthcheck.Timeout: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.Hostname: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Hosts: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.Hosts[]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Image: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Init: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.Isolation: optional "default" | "hyperv" | "process"
    body.Spec.Services[].TaskTemplate.ContainerSpec.Labels: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Labels.*: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[]: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].BindOptions: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].BindOptions.CreateMountpoint: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].BindOptions.NonRecursive: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].BindOptions.Propagation: optional "private" | "rprivate" | "rshared" | "rslave" | "shared" | "slave"
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].BindOptions.ReadOnlyForceRecursive: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].BindOptions.ReadOnlyNonRecursive: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].ClusterOptions: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].Consistency: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].ImageOptions: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].ImageOptions.Subpath: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].ReadOnly: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].Source: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].Target: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Mode: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options[]: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options[][]: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.SizeBytes: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].Type: optional "bind" | "cluster" | "image" | "npipe" | "tmpfs" | "volume"
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].VolumeOptions: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Name: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Options: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Options.*: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Labels: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Labels.*: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.NoCopy: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Subpath: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.OomScoreAdj: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.OpenStdin: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.AppArmor: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.AppArmor.Mode: optional "default" | "disabled"
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.CredentialSpec: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.CredentialSpec.Config: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.CredentialSpec.File: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.CredentialSpec.Registry: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.NoNewPrivileges: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.SELinuxContext: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Disable: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Level: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Role: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Type: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.SELinuxContext.User: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.Seccomp: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.Seccomp.Mode: optional "custom" | "default" | "unconfined"
    body.Spec.Services[].TaskTemplate.ContainerSpec.Privileges.Seccomp.Profile: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.ReadOnly: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.Secrets: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.Secrets[]: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Secrets[].File: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Secrets[].File.GID: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Secrets[].File.Mode: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.Secrets[].File.Name: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Secrets[].File.UID: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Secrets[].SecretID: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Secrets[].SecretName: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.StopGracePeriod: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.StopSignal: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Sysctls: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Sysctls.*: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.TTY: optional boolean
    body.Spec.Services[].TaskTemplate.ContainerSpec.Ulimits: optional array
    body.Spec.Services[].TaskTemplate.ContainerSpec.Ulimits[]: optional object
    body.Spec.Services[].TaskTemplate.ContainerSpec.Ulimits[].Hard: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.Ulimits[].Name: optional string
    body.Spec.Services[].TaskTemplate.ContainerSpec.Ulimits[].Soft: optional number
    body.Spec.Services[].TaskTemplate.ContainerSpec.User: optional string
    body.Spec.Services[].TaskTemplate.ForceUpdate: optional number
    body.Spec.Services[].TaskTemplate.LogDriver: optional object
    body.Spec.Services[].TaskTemplate.LogDriver.Name: optional string
    body.Spec.Services[].TaskTemplate.LogDriver.Options: optional object
    body.Spec.Services[].TaskTemplate.LogDriver.Options.*: optional string
    body.Spec.Services[].TaskTemplate.NetworkAttachmentSpec: optional object
    body.Spec.Services[].TaskTemplate.NetworkAttachmentSpec.ContainerID: optional string
    body.Spec.Services[].TaskTemplate.Networks: optional array
    body.Spec.Services[].TaskTemplate.Networks[]: optional object
    body.Spec.Services[].TaskTemplate.Networks[].Addresses: optional array
    body.Spec.Services[].TaskTemplate.Networks[].Addresses[]: optional string
    body.Spec.Services[].TaskTemplate.Networks[].Aliases: optional array
    body.Spec.Services[].TaskTemplate.Networks[].Aliases[]: optional string
    body.Spec.Services[].TaskTemplate.Networks[].DriverOpts: optional object
    body.Spec.Services[].TaskTemplate.Networks[].DriverOpts.*: optional string
    body.Spec.Services[].TaskTemplate.Networks[].Target: optional string
    body.Spec.Services[].TaskTemplate.Placement: optional object
    body.Spec.Services[].TaskTemplate.Placement.Constraints: optional array
    body.Spec.Services[].TaskTemplate.Placement.Constraints[]: optional string
    body.Spec.Services[].TaskTemplate.Placement.MaxReplicas: optional number
    body.Spec.Services[].TaskTemplate.Placement.Platforms: optional array
    body.Spec.Services[].TaskTemplate.Placement.Platforms[]: optional object
    body.Spec.Services[].TaskTemplate.Placement.Platforms[].Architecture: optional string
    body.Spec.Services[].TaskTemplate.Placement.Platforms[].OS: optional string
    body.Spec.Services[].TaskTemplate.Placement.Preferences: optional array
    body.Spec.Services[].TaskTemplate.Placement.Preferences[]: optional object
    body.Spec.Services[].TaskTemplate.Placement.Preferences[].Spread: optional object
    body.Spec.Services[].TaskTemplate.Placement.Preferences[].Spread.SpreadDescriptor: optional string
    body.Spec.Services[].TaskTemplate.PluginSpec: optional any
    body.Spec.Services[].TaskTemplate.Resources: optional object
    body.Spec.Services[].TaskTemplate.Resources.Limits: optional object
    body.Spec.Services[].TaskTemplate.Resources.Limits.MemoryBytes: optional number
    body.Spec.Services[].TaskTemplate.Resources.Limits.NanoCPUs: optional number
    body.Spec.Services[].TaskTemplate.Resources.Limits.Pids: optional number
    body.Spec.Services[].TaskTemplate.Resources.MemorySwappiness: optional number
    body.Spec.Services[].TaskTemplate.Resources.Reservations: optional object
    body.Spec.Services[].TaskTemplate.Resources.Reservations.GenericResources: optional array
    body.Spec.Services[].TaskTemplate.Resources.Reservations.GenericResources[]: optional object
    body.Spec.Services[].TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec: optional object
    body.Spec.Services[].TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec.Kind: optional string
    body.Spec.Services[].TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec.Value: optional number
    body.Spec.Services[].TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec: optional object
    body.Spec.Services[].TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec.Kind: optional string
    body.Spec.Services[].TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec.Value: optional string
    body.Spec.Services[].TaskTemplate.Resources.Reservations.MemoryBytes: optional number
    body.Spec.Services[].TaskTemplate.Resources.Reservations.NanoCPUs: optional number
    body.Spec.Services[].TaskTemplate.Resources.SwapBytes: optional number
    body.Spec.Services[].TaskTemplate.RestartPolicy: optional object
    body.Spec.Services[].TaskTemplate.RestartPolicy.Condition: optional "any" | "none" | "on-failure"
    body.Spec.Services[].TaskTemplate.RestartPolicy.Delay: optional number
    body.Spec.Services[].TaskTemplate.RestartPolicy.MaxAttempts: optional number
    body.Spec.Services[].TaskTemplate.RestartPolicy.Window: optional number
    body.Spec.Services[].TaskTemplate.Runtime: optional "attachment" | "container" | "plugin"
    body.Spec.Services[].UpdateConfig: optional object
    body.Spec.Services[].UpdateConfig.Delay: optional number
    body.Spec.Services[].UpdateConfig.FailureAction: optional "continue" | "pause" | "rollback"
    body.Spec.Services[].UpdateConfig.MaxFailureRatio: optional number
    body.Spec.Services[].UpdateConfig.Monitor: optional number
    body.Spec.Services[].UpdateConfig.Order: optional "start-first" | "stop-first"
    body.Spec.Services[].UpdateConfig.Parallelism: optional number
    body.Unbuilt: optional array
    body.Unbuilt[]: optional string
    body.Untimed: optional array
    body.Untimed[]: optional string
    body.Variables: optional object
    body.Variables.Revision: number
    body.Variables.Set: optional array
    body.Variables.Set[]: optional object
    body.Variables.Set[].Name: string
    body.Variables.Set[].Value: string
    body.Variables.Uses: object
    body.Variables.Uses.Files: array
    body.Variables.Uses.Files[]: optional object
    body.Variables.Uses.Files[].Kind: '"config" | "secret"'
    body.Variables.Uses.Files[].Name: string
    body.Variables.Uses.Files[].Template: string
    body.Variables.Uses.Services: array
    body.Variables.Uses.Services[]: optional object
    body.Variables.Uses.Services[].AllBut: optional array
    body.Variables.Uses.Services[].AllBut[]: optional string
    body.Variables.Uses.Services[].Environment: array
    body.Variables.Uses.Services[].Environment[]: optional object
    body.Variables.Uses.Services[].Environment[].Name: string
    body.Variables.Uses.Services[].Environment[].Template: optional string
    body.Variables.Uses.Services[].Fixed: array
    body.Variables.Uses.Services[].Fixed[]: optional string
    body.Variables.Uses.Services[].Name: string
  gives:
    status: "200"
    answer: object
    answer.Changes: array
    answer.Changes[]: optional object
    answer.Changes[].Action: '"create" | "none" | "remove" | "update"'
    answer.Changes[].ID: string
    answer.Changes[].Kind: '"config" | "network" | "secret" | "service"'
    answer.Changes[].Name: string
    answer.DeployedAt: optional string
    answer.LastImages: optional object
    answer.LastImages.*: optional string
    answer.LastSource: optional object
    answer.LastSource.ComposeFiles: array
    answer.LastSource.ComposeFiles[]: optional string
    answer.LastSource.EnvFiles: array
    answer.LastSource.EnvFiles[]: optional string
    answer.LastSource.Folder: string
    answer.LastSource.FolderID: optional string
    answer.Mounts: optional array
    answer.Mounts[]: optional object
    answer.Mounts[].Outcome: '"adds-writer" | "goes-on" | "leaves" | "new" | "splits"'
    answer.Mounts[].Service: string
    answer.Mounts[].Storage: string
    answer.Mounts[].Target: string
    answer.Namesakes: optional array
    answer.Namesakes[]: optional object
    answer.Namesakes[].Files: array
    answer.Namesakes[].Files[]: optional string
    answer.Namesakes[].Repository: optional object
    answer.Namesakes[].Repository.Commit: string
    answer.Namesakes[].Repository.Remotes: array
    answer.Namesakes[].Repository.Remotes[]: optional string
    answer.Namesakes[].Repository.Root: optional string
    answer.Namesakes[].Service: string
    answer.Namesakes[].Source: optional object
    answer.Namesakes[].Source.ComposeFiles: array
    answer.Namesakes[].Source.ComposeFiles[]: optional string
    answer.Namesakes[].Source.EnvFiles: array
    answer.Namesakes[].Source.EnvFiles[]: optional string
    answer.Namesakes[].Source.Folder: string
    answer.Namesakes[].Source.FolderID: optional string
    answer.Namesakes[].Stack: string
    answer.Refusals: array
    answer.Refusals[]: optional object
    answer.Refusals[].IsDenied: optional boolean
    answer.Refusals[].IsGuarded: optional boolean
    answer.Refusals[].Kind: '"config" | "network" | "secret" | "service" | "variables"'
    answer.Refusals[].Message: string
    answer.Refusals[].Name: string
    answer.Refusals[].Reason: optional object
    answer.Refusals[].Reason.address: optional string
    answer.Refusals[].Reason.doubts: optional array
    answer.Refusals[].Reason.doubts[]: optional string
    answer.Refusals[].Reason.field: optional string
    answer.Refusals[].Reason.kind: '"already-in-swarm" | "ambiguous" | "bad-field" | "bad-join-token" | "deadline" | "docker-failed" | "docker-missing" | "exists" | "guarded" | "held-by-task" | "in-use" | "is-worker" | "join-timeout" | "leave-needs-force" | "may-take-effect" | "member-removed" | "no-container" | "no-engine" | "no-leader" | "no-previous-spec" | "no-route" | "no-schedule" | "no-swarm" | "no-update" | "node-is-manager" | "node-not-connected" | "node-not-down" | "not-found" | "not-in-swarm" | "not-locked" | "not-manager" | "not-running" | "not-sent" | "out-of-sequence" | "outcome-unknown" | "overtaken" | "port-taken" | "pull-under-way" | "removal-under-way" | "stale-variables" | "swarm-has-port" | "too-large" | "unknown-call" | "wrong-unlock-key"'
    answer.Refusals[].Reason.name: optional string
    answer.Refusals[].Reason.node: optional string
    answer.Refusals[].Reason.object: optional string
    answer.Refusals[].Reason.part: optional string
    answer.Refusals[].Reason.service: optional string
    answer.Refusals[].Reason.task: optional string
    answer.Repository: optional object
    answer.Repository.Commit: string
    answer.Repository.Remotes: array
    answer.Repository.Remotes[]: optional string
    answer.Repository.Root: optional string
    answer.Run: object
    answer.Run.ID: string
    answer.Run.IsProcess: boolean
    answer.Run.Name: string
    answer.Run.Others: array
    answer.Run.Others[]: optional object
    answer.Run.Others[].IsStopping: boolean
    answer.Run.Others[].Name: string
    answer.Run.ReadOnly: array
    answer.Run.ReadOnly[]: optional string
    answer.Run.TaskID: string
    answer.Specs: optional object
    answer.Specs.*: optional object
    answer.Specs.*.EndpointSpec: optional object
    answer.Specs.*.EndpointSpec.Mode: optional "dnsrr" | "vip"
    answer.Specs.*.EndpointSpec.Ports: optional array
    answer.Specs.*.EndpointSpec.Ports[]: optional object
    answer.Specs.*.EndpointSpec.Ports[].Name: optional string
    answer.Specs.*.EndpointSpec.Ports[].Protocol: optional "sctp" | "tcp" | "udp"
    answer.Specs.*.EndpointSpec.Ports[].PublishMode: optional "host" | "ingress"
    answer.Specs.*.EndpointSpec.Ports[].PublishedPort: optional number
    answer.Specs.*.EndpointSpec.Ports[].TargetPort: optional number
    answer.Specs.*.Labels: optional object
    answer.Specs.*.Labels.*: optional string
    answer.Specs.*.Mode: optional object
    answer.Specs.*.Mode.Global: optional object
    answer.Specs.*.Mode.GlobalJob: optional object
    answer.Specs.*.Mode.Replicated: optional object
    answer.Specs.*.Mode.Replicated.Replicas: optional number
    answer.Specs.*.Mode.ReplicatedJob: optional object
    answer.Specs.*.Mode.ReplicatedJob.MaxConcurrent: optional number
    answer.Specs.*.Mode.ReplicatedJob.TotalCompletions: optional number
    answer.Specs.*.Name: optional string
    answer.Specs.*.Networks: optional array
    answer.Specs.*.Networks[]: optional object
    answer.Specs.*.Networks[].Addresses: optional array
    answer.Specs.*.Networks[].Addresses[]: optional string
    answer.Specs.*.Networks[].Aliases: optional array
    answer.Specs.*.Networks[].Aliases[]: optional string
    answer.Specs.*.Networks[].DriverOpts: optional object
    answer.Specs.*.Networks[].DriverOpts.*: optional string
    answer.Specs.*.Networks[].Target: optional string
    answer.Specs.*.RollbackConfig: optional object
    answer.Specs.*.RollbackConfig.Delay: optional number
    answer.Specs.*.RollbackConfig.FailureAction: optional "continue" | "pause" | "rollback"
    answer.Specs.*.RollbackConfig.MaxFailureRatio: optional number
    answer.Specs.*.RollbackConfig.Monitor: optional number
    answer.Specs.*.RollbackConfig.Order: optional "start-first" | "stop-first"
    answer.Specs.*.RollbackConfig.Parallelism: optional number
    answer.Specs.*.TaskTemplate: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Args: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Args[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.CapabilityAdd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.CapabilityAdd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.CapabilityDrop: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.CapabilityDrop[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Command: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Command[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].ConfigID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].ConfigName: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File.GID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File.Mode: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File.Name: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File.UID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].Runtime: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Nameservers: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Nameservers[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Options: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Options[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Search: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Search[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Dir: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Env: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Env[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Cmd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Cmd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.IntervalMs: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Path: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Port: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Cmd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Cmd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Path: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Port: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Devices: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Devices[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.EngineOptions: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Gpus: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Gpus[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Cmd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Cmd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Env: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Env[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Privileged: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].User: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].WorkingDir: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Cmd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Cmd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Env: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Env[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Privileged: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].User: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].WorkingDir: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Privileged: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.ShmSize: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.StdinOnce: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Groups: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Groups[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Interval: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Retries: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.StartInterval: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.StartPeriod: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Test: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Test[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Timeout: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Hostname: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Hosts: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Hosts[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Image: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Init: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Isolation: optional "default" | "hyperv" | "process"
    answer.Specs.*.TaskTemplate.ContainerSpec.Labels: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Labels.*: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.CreateMountpoint: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.NonRecursive: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.Propagation: optional "private" | "rprivate" | "rshared" | "rslave" | "shared" | "slave"
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.ReadOnlyForceRecursive: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.ReadOnlyNonRecursive: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].ClusterOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].Consistency: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].ImageOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].ImageOptions.Subpath: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].ReadOnly: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].Source: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].Target: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Mode: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options[]: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options[][]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.SizeBytes: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].Type: optional "bind" | "cluster" | "image" | "npipe" | "tmpfs" | "volume"
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Name: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Options: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Options.*: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Labels: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Labels.*: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.NoCopy: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Subpath: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.OomScoreAdj: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.OpenStdin: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.AppArmor: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.AppArmor.Mode: optional "default" | "disabled"
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.CredentialSpec: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.CredentialSpec.Config: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.CredentialSpec.File: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.CredentialSpec.Registry: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.NoNewPrivileges: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Disable: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Level: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Role: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Type: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.User: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.Seccomp: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.Seccomp.Mode: optional "custom" | "default" | "unconfined"
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.Seccomp.Profile: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.ReadOnly: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File.GID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File.Mode: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File.Name: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File.UID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].SecretID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].SecretName: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.StopGracePeriod: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.StopSignal: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Sysctls: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Sysctls.*: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.TTY: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits[].Hard: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits[].Name: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits[].Soft: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.User: optional string
    answer.Specs.*.TaskTemplate.ForceUpdate: optional number
    answer.Specs.*.TaskTemplate.LogDriver: optional object
    answer.Specs.*.TaskTemplate.LogDriver.Name: optional string
    answer.Specs.*.TaskTemplate.LogDriver.Options: optional object
    answer.Specs.*.TaskTemplate.LogDriver.Options.*: optional string
    answer.Specs.*.TaskTemplate.NetworkAttachmentSpec: optional object
    answer.Specs.*.TaskTemplate.NetworkAttachmentSpec.ContainerID: optional string
    answer.Specs.*.TaskTemplate.Networks: optional array
    answer.Specs.*.TaskTemplate.Networks[]: optional object
    answer.Specs.*.TaskTemplate.Networks[].Addresses: optional array
    answer.Specs.*.TaskTemplate.Networks[].Addresses[]: optional string
    answer.Specs.*.TaskTemplate.Networks[].Aliases: optional array
    answer.Specs.*.TaskTemplate.Networks[].Aliases[]: optional string
    answer.Specs.*.TaskTemplate.Networks[].DriverOpts: optional object
    answer.Specs.*.TaskTemplate.Networks[].DriverOpts.*: optional string
    answer.Specs.*.TaskTemplate.Networks[].Target: optional string
    answer.Specs.*.TaskTemplate.Placement: optional object
    answer.Specs.*.TaskTemplate.Placement.Constraints: optional array
    answer.Specs.*.TaskTemplate.Placement.Constraints[]: optional string
    answer.Specs.*.TaskTemplate.Placement.MaxReplicas: optional number
    answer.Specs.*.TaskTemplate.Placement.Platforms: optional array
    answer.Specs.*.TaskTemplate.Placement.Platforms[]: optional object
    answer.Specs.*.TaskTemplate.Placement.Platforms[].Architecture: optional string
    answer.Specs.*.TaskTemplate.Placement.Platforms[].OS: optional string
    answer.Specs.*.TaskTemplate.Placement.Preferences: optional array
    answer.Specs.*.TaskTemplate.Placement.Preferences[]: optional object
    answer.Specs.*.TaskTemplate.Placement.Preferences[].Spread: optional object
    answer.Specs.*.TaskTemplate.Placement.Preferences[].Spread.SpreadDescriptor: optional string
    answer.Specs.*.TaskTemplate.PluginSpec: optional any
    answer.Specs.*.TaskTemplate.Resources: optional object
    answer.Specs.*.TaskTemplate.Resources.Limits: optional object
    answer.Specs.*.TaskTemplate.Resources.Limits.MemoryBytes: optional number
    answer.Specs.*.TaskTemplate.Resources.Limits.NanoCPUs: optional number
    answer.Specs.*.TaskTemplate.Resources.Limits.Pids: optional number
    answer.Specs.*.TaskTemplate.Resources.MemorySwappiness: optional number
    answer.Specs.*.TaskTemplate.Resources.Reservations: optional object
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources: optional array
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[]: optional object
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec: optional object
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec.Kind: optional string
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec.Value: optional number
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec: optional object
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec.Kind: optional string
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec.Value: optional string
    answer.Specs.*.TaskTemplate.Resources.Reservations.MemoryBytes: optional number
    answer.Specs.*.TaskTemplate.Resources.Reservations.NanoCPUs: optional number
    answer.Specs.*.TaskTemplate.Resources.SwapBytes: optional number
    answer.Specs.*.TaskTemplate.RestartPolicy: optional object
    answer.Specs.*.TaskTemplate.RestartPolicy.Condition: optional "any" | "none" | "on-failure"
    answer.Specs.*.TaskTemplate.RestartPolicy.Delay: optional number
    answer.Specs.*.TaskTemplate.RestartPolicy.MaxAttempts: optional number
    answer.Specs.*.TaskTemplate.RestartPolicy.Window: optional number
    answer.Specs.*.TaskTemplate.Runtime: optional "attachment" | "container" | "plugin"
    answer.Specs.*.UpdateConfig: optional object
    answer.Specs.*.UpdateConfig.Delay: optional number
    answer.Specs.*.UpdateConfig.FailureAction: optional "continue" | "pause" | "rollback"
    answer.Specs.*.UpdateConfig.MaxFailureRatio: optional number
    answer.Specs.*.UpdateConfig.Monitor: optional number
    answer.Specs.*.UpdateConfig.Order: optional "start-first" | "stop-first"
    answer.Specs.*.UpdateConfig.Parallelism: optional number
    answer.Started: optional array
    answer.Started[]: optional string
    answer.Version: optional number
    answer.Warnings: array
    answer.Warnings[]: optional object
    answer.Warnings[].IsDenied: optional boolean
    answer.Warnings[].IsGuarded: optional boolean
    answer.Warnings[].Kind: '"config" | "network" | "secret" | "service" | "variables"'
    answer.Warnings[].Message: string
    answer.Warnings[].Name: string
    answer.Warnings[].Reason: optional object
    answer.Warnings[].Reason.address: optional string
    answer.Warnings[].Reason.doubts: optional array
    answer.Warnings[].Reason.doubts[]: optional string
    answer.Warnings[].Reason.field: optional string
    answer.Warnings[].Reason.kind: '"already-in-swarm" | "ambiguous" | "bad-field" | "bad-join-token" | "deadline" | "docker-failed" | "docker-missing" | "exists" | "guarded" | "held-by-task" | "in-use" | "is-worker" | "join-timeout" | "leave-needs-force" | "may-take-effect" | "member-removed" | "no-container" | "no-engine" | "no-leader" | "no-previous-spec" | "no-route" | "no-schedule" | "no-swarm" | "no-update" | "node-is-manager" | "node-not-connected" | "node-not-down" | "not-found" | "not-in-swarm" | "not-locked" | "not-manager" | "not-running" | "not-sent" | "out-of-sequence" | "outcome-unknown" | "overtaken" | "port-taken" | "pull-under-way" | "removal-under-way" | "stale-variables" | "swarm-has-port" | "too-large" | "unknown-call" | "wrong-unlock-key"'
    answer.Warnings[].Reason.name: optional string
    answer.Warnings[].Reason.node: optional string
    answer.Warnings[].Reason.object: optional string
    answer.Warnings[].Reason.part: optional string
    answer.Warnings[].Reason.service: optional string
    answer.Warnings[].Reason.task: optional string
POST /skep/v1/stacks/{}/variables:
  takes:
    role: '"admin" | "deploy"'
    query guard: optional "accept" | "refuse"
    body: optional object
    body.ForPreviews: optional boolean
    body.IsImport: optional boolean
    body.NoDeploy: optional boolean
    body.Remove: optional array
    body.Remove[]: optional string
    body.Revision: optional number
    body.Set: optional array
    body.Set[]: optional object
    body.Set[].Name: string
    body.Set[].Value: string
  gives:
    status: "200"
    answer: object
    answer.Changes: array
    answer.Changes[]: optional object
    answer.Changes[].Action: '"create" | "none" | "remove" | "update"'
    answer.Changes[].ID: string
    answer.Changes[].Kind: '"config" | "network" | "secret" | "service"'
    answer.Changes[].Name: string
    answer.DeployedAt: optional string
    answer.LastImages: optional object
    answer.LastImages.*: optional string
    answer.LastSource: optional object
    answer.LastSource.ComposeFiles: array
    answer.LastSource.ComposeFiles[]: optional string
    answer.LastSource.EnvFiles: array
    answer.LastSource.EnvFiles[]: optional string
    answer.LastSource.Folder: string
    answer.LastSource.FolderID: optional string
    answer.Mounts: optional array
    answer.Mounts[]: optional object
    answer.Mounts[].Outcome: '"adds-writer" | "goes-on" | "leaves" | "new" | "splits"'
    answer.Mounts[].Service: string
    answer.Mounts[].Storage: string
    answer.Mounts[].Target: string
    answer.Namesakes: optional array
    answer.Namesakes[]: optional object
    answer.Namesakes[].Files: array
    answer.Namesakes[].Files[]: optional string
    answer.Namesakes[].Repository: optional object
    answer.Namesakes[].Repository.Commit: string
    answer.Namesakes[].Repository.Remotes: array
    answer.Namesakes[].Repository.Remotes[]: optional string
    answer.Namesakes[].Repository.Root: optional string
    answer.Namesakes[].Service: string
    answer.Namesakes[].Source: optional object
    answer.Namesakes[].Source.ComposeFiles: array
    answer.Namesakes[].Source.ComposeFiles[]: optional string
    answer.Namesakes[].Source.EnvFiles: array
    answer.Namesakes[].Source.EnvFiles[]: optional string
    answer.Namesakes[].Source.Folder: string
    answer.Namesakes[].Source.FolderID: optional string
    answer.Namesakes[].Stack: string
    answer.Refusals: array
    answer.Refusals[]: optional object
    answer.Refusals[].IsDenied: optional boolean
    answer.Refusals[].IsGuarded: optional boolean
    answer.Refusals[].Kind: '"config" | "network" | "secret" | "service" | "variables"'
    answer.Refusals[].Message: string
    answer.Refusals[].Name: string
    answer.Refusals[].Reason: optional object
    answer.Refusals[].Reason.address: optional string
    answer.Refusals[].Reason.doubts: optional array
    answer.Refusals[].Reason.doubts[]: optional string
    answer.Refusals[].Reason.field: optional string
    answer.Refusals[].Reason.kind: '"already-in-swarm" | "ambiguous" | "bad-field" | "bad-join-token" | "deadline" | "docker-failed" | "docker-missing" | "exists" | "guarded" | "held-by-task" | "in-use" | "is-worker" | "join-timeout" | "leave-needs-force" | "may-take-effect" | "member-removed" | "no-container" | "no-engine" | "no-leader" | "no-previous-spec" | "no-route" | "no-schedule" | "no-swarm" | "no-update" | "node-is-manager" | "node-not-connected" | "node-not-down" | "not-found" | "not-in-swarm" | "not-locked" | "not-manager" | "not-running" | "not-sent" | "out-of-sequence" | "outcome-unknown" | "overtaken" | "port-taken" | "pull-under-way" | "removal-under-way" | "stale-variables" | "swarm-has-port" | "too-large" | "unknown-call" | "wrong-unlock-key"'
    answer.Refusals[].Reason.name: optional string
    answer.Refusals[].Reason.node: optional string
    answer.Refusals[].Reason.object: optional string
    answer.Refusals[].Reason.part: optional string
    answer.Refusals[].Reason.service: optional string
    answer.Refusals[].Reason.task: optional string
    answer.Repository: optional object
    answer.Repository.Commit: string
    answer.Repository.Remotes: array
    answer.Repository.Remotes[]: optional string
    answer.Repository.Root: optional string
    answer.Specs: optional object
    answer.Specs.*: optional object
    answer.Specs.*.EndpointSpec: optional object
    answer.Specs.*.EndpointSpec.Mode: optional "dnsrr" | "vip"
    answer.Specs.*.EndpointSpec.Ports: optional array
    answer.Specs.*.EndpointSpec.Ports[]: optional object
    answer.Specs.*.EndpointSpec.Ports[].Name: optional string
    answer.Specs.*.EndpointSpec.Ports[].Protocol: optional "sctp" | "tcp" | "udp"
    answer.Specs.*.EndpointSpec.Ports[].PublishMode: optional "host" | "ingress"
    answer.Specs.*.EndpointSpec.Ports[].PublishedPort: optional number
    answer.Specs.*.EndpointSpec.Ports[].TargetPort: optional number
    answer.Specs.*.Labels: optional object
    answer.Specs.*.Labels.*: optional string
    answer.Specs.*.Mode: optional object
    answer.Specs.*.Mode.Global: optional object
    answer.Specs.*.Mode.GlobalJob: optional object
    answer.Specs.*.Mode.Replicated: optional object
    answer.Specs.*.Mode.Replicated.Replicas: optional number
    answer.Specs.*.Mode.ReplicatedJob: optional object
    answer.Specs.*.Mode.ReplicatedJob.MaxConcurrent: optional number
    answer.Specs.*.Mode.ReplicatedJob.TotalCompletions: optional number
    answer.Specs.*.Name: optional string
    answer.Specs.*.Networks: optional array
    answer.Specs.*.Networks[]: optional object
    answer.Specs.*.Networks[].Addresses: optional array
    answer.Specs.*.Networks[].Addresses[]: optional string
    answer.Specs.*.Networks[].Aliases: optional array
    answer.Specs.*.Networks[].Aliases[]: optional string
    answer.Specs.*.Networks[].DriverOpts: optional object
    answer.Specs.*.Networks[].DriverOpts.*: optional string
    answer.Specs.*.Networks[].Target: optional string
    answer.Specs.*.RollbackConfig: optional object
    answer.Specs.*.RollbackConfig.Delay: optional number
    answer.Specs.*.RollbackConfig.FailureAction: optional "continue" | "pause" | "rollback"
    answer.Specs.*.RollbackConfig.MaxFailureRatio: optional number
    answer.Specs.*.RollbackConfig.Monitor: optional number
    answer.Specs.*.RollbackConfig.Order: optional "start-first" | "stop-first"
    answer.Specs.*.RollbackConfig.Parallelism: optional number
    answer.Specs.*.TaskTemplate: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Args: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Args[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.CapabilityAdd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.CapabilityAdd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.CapabilityDrop: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.CapabilityDrop[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Command: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Command[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].ConfigID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].ConfigName: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File.GID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File.Mode: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File.Name: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].File.UID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Configs[].Runtime: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Nameservers: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Nameservers[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Options: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Options[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Search: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.DNSConfig.Search[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Dir: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Env: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Env[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Cmd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Cmd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.IntervalMs: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Path: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Port: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Cmd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Cmd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Path: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Check.Standby.Port: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Devices: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Devices[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.EngineOptions: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Gpus: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Gpus[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Cmd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Cmd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Env: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Env[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].Privileged: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].User: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PostStart[].WorkingDir: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Cmd: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Cmd[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Env: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Env[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].Privileged: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].User: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.PreStop[].WorkingDir: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.Privileged: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.ShmSize: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.FromLabels.StdinOnce: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Groups: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Groups[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Interval: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Retries: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.StartInterval: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.StartPeriod: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Test: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Test[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Healthcheck.Timeout: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Hostname: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Hosts: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Hosts[]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Image: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Init: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Isolation: optional "default" | "hyperv" | "process"
    answer.Specs.*.TaskTemplate.ContainerSpec.Labels: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Labels.*: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.CreateMountpoint: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.NonRecursive: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.Propagation: optional "private" | "rprivate" | "rshared" | "rslave" | "shared" | "slave"
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.ReadOnlyForceRecursive: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].BindOptions.ReadOnlyNonRecursive: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].ClusterOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].Consistency: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].ImageOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].ImageOptions.Subpath: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].ReadOnly: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].Source: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].Target: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Mode: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options[]: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.Options[][]: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].TmpfsOptions.SizeBytes: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].Type: optional "bind" | "cluster" | "image" | "npipe" | "tmpfs" | "volume"
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Name: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Options: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.DriverConfig.Options.*: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Labels: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Labels.*: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.NoCopy: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Mounts[].VolumeOptions.Subpath: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.OomScoreAdj: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.OpenStdin: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.AppArmor: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.AppArmor.Mode: optional "default" | "disabled"
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.CredentialSpec: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.CredentialSpec.Config: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.CredentialSpec.File: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.CredentialSpec.Registry: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.NoNewPrivileges: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Disable: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Level: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Role: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.Type: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.SELinuxContext.User: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.Seccomp: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.Seccomp.Mode: optional "custom" | "default" | "unconfined"
    answer.Specs.*.TaskTemplate.ContainerSpec.Privileges.Seccomp.Profile: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.ReadOnly: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File.GID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File.Mode: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File.Name: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].File.UID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].SecretID: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Secrets[].SecretName: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.StopGracePeriod: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.StopSignal: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Sysctls: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Sysctls.*: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.TTY: optional boolean
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits: optional array
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits[]: optional object
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits[].Hard: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits[].Name: optional string
    answer.Specs.*.TaskTemplate.ContainerSpec.Ulimits[].Soft: optional number
    answer.Specs.*.TaskTemplate.ContainerSpec.User: optional string
    answer.Specs.*.TaskTemplate.ForceUpdate: optional number
    answer.Specs.*.TaskTemplate.LogDriver: optional object
    answer.Specs.*.TaskTemplate.LogDriver.Name: optional string
    answer.Specs.*.TaskTemplate.LogDriver.Options: optional object
    answer.Specs.*.TaskTemplate.LogDriver.Options.*: optional string
    answer.Specs.*.TaskTemplate.NetworkAttachmentSpec: optional object
    answer.Specs.*.TaskTemplate.NetworkAttachmentSpec.ContainerID: optional string
    answer.Specs.*.TaskTemplate.Networks: optional array
    answer.Specs.*.TaskTemplate.Networks[]: optional object
    answer.Specs.*.TaskTemplate.Networks[].Addresses: optional array
    answer.Specs.*.TaskTemplate.Networks[].Addresses[]: optional string
    answer.Specs.*.TaskTemplate.Networks[].Aliases: optional array
    answer.Specs.*.TaskTemplate.Networks[].Aliases[]: optional string
    answer.Specs.*.TaskTemplate.Networks[].DriverOpts: optional object
    answer.Specs.*.TaskTemplate.Networks[].DriverOpts.*: optional string
    answer.Specs.*.TaskTemplate.Networks[].Target: optional string
    answer.Specs.*.TaskTemplate.Placement: optional object
    answer.Specs.*.TaskTemplate.Placement.Constraints: optional array
    answer.Specs.*.TaskTemplate.Placement.Constraints[]: optional string
    answer.Specs.*.TaskTemplate.Placement.MaxReplicas: optional number
    answer.Specs.*.TaskTemplate.Placement.Platforms: optional array
    answer.Specs.*.TaskTemplate.Placement.Platforms[]: optional object
    answer.Specs.*.TaskTemplate.Placement.Platforms[].Architecture: optional string
    answer.Specs.*.TaskTemplate.Placement.Platforms[].OS: optional string
    answer.Specs.*.TaskTemplate.Placement.Preferences: optional array
    answer.Specs.*.TaskTemplate.Placement.Preferences[]: optional object
    answer.Specs.*.TaskTemplate.Placement.Preferences[].Spread: optional object
    answer.Specs.*.TaskTemplate.Placement.Preferences[].Spread.SpreadDescriptor: optional string
    answer.Specs.*.TaskTemplate.PluginSpec: optional any
    answer.Specs.*.TaskTemplate.Resources: optional object
    answer.Specs.*.TaskTemplate.Resources.Limits: optional object
    answer.Specs.*.TaskTemplate.Resources.Limits.MemoryBytes: optional number
    answer.Specs.*.TaskTemplate.Resources.Limits.NanoCPUs: optional number
    answer.Specs.*.TaskTemplate.Resources.Limits.Pids: optional number
    answer.Specs.*.TaskTemplate.Resources.MemorySwappiness: optional number
    answer.Specs.*.TaskTemplate.Resources.Reservations: optional object
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources: optional array
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[]: optional object
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec: optional object
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec.Kind: optional string
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].DiscreteResourceSpec.Value: optional number
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec: optional object
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec.Kind: optional string
    answer.Specs.*.TaskTemplate.Resources.Reservations.GenericResources[].NamedResourceSpec.Value: optional string
    answer.Specs.*.TaskTemplate.Resources.Reservations.MemoryBytes: optional number
    answer.Specs.*.TaskTemplate.Resources.Reservations.NanoCPUs: optional number
    answer.Specs.*.TaskTemplate.Resources.SwapBytes: optional number
    answer.Specs.*.TaskTemplate.RestartPolicy: optional object
    answer.Specs.*.TaskTemplate.RestartPolicy.Condition: optional "any" | "none" | "on-failure"
    answer.Specs.*.TaskTemplate.RestartPolicy.Delay: optional number
    answer.Specs.*.TaskTemplate.RestartPolicy.MaxAttempts: optional number
    answer.Specs.*.TaskTemplate.RestartPolicy.Window: optional number
    answer.Specs.*.TaskTemplate.Runtime: optional "attachment" | "container" | "plugin"
    answer.Specs.*.UpdateConfig: optional object
    answer.Specs.*.UpdateConfig.Delay: optional number
    answer.Specs.*.UpdateConfig.FailureAction: optional "continue" | "pause" | "rollback"
    answer.Specs.*.UpdateConfig.MaxFailureRatio: optional number
    answer.Specs.*.UpdateConfig.Monitor: optional number
    answer.Specs.*.UpdateConfig.Order: optional "start-first" | "stop-first"
    answer.Specs.*.UpdateConfig.Parallelism: optional number
    answer.Started: optional array
    answer.Started[]: optional string
    answer.Version: optional number
    answer.Waits: optional string
    answer.Warnings: array
    answer.Warnings[]: optional object
    answer.Warnings[].IsDenied: optional boolean
    answer.Warnings[].IsGuarded: optional boolean
    answer.Warnings[].Kind: '"config" | "network" | "secret" | "service" | "variables"'
    answer.Warnings[].Message: string
    answer.Warnings[].Name: string
    answer.Warnings[].Reason: optional object
    answer.Warnings[].Reason.address: optional string
    answer.Warnings[].Reason.doubts: optional array
    answer.Warnings[].Reason.doubts[]: optional string
    answer.Warnings[].Reason.field: optional string
    answer.Warnings[].Reason.kind: '"already-in-swarm" | "ambiguous" | "bad-field" | "bad-join-token" | "deadline" | "docker-failed" | "docker-missing" | "exists" | "guarded" | "held-by-task" | "in-use" | "is-worker" | "join-timeout" | "leave-needs-force" | "may-take-effect" | "member-removed" | "no-container" | "no-engine" | "no-leader" | "no-previous-spec" | "no-route" | "no-schedule" | "no-swarm" | "no-update" | "node-is-manager" | "node-not-connected" | "node-not-down" | "not-found" | "not-in-swarm" | "not-locked" | "not-manager" | "not-running" | "not-sent" | "out-of-sequence" | "outcome-unknown" | "overtaken" | "port-taken" | "pull-under-way" | "removal-under-way" | "stale-variables" | "swarm-has-port" | "too-large" | "unknown-call" | "wrong-unlock-key"'
    answer.Warnings[].Reason.name: optional string
    answer.Warnings[].Reason.node: optional string
    answer.Warnings[].Reason.object: optional string
    answer.Warnings[].Reason.part: optional string
    answer.Warnings[].Reason.service: optional string
    answer.Warnings[].Reason.task: optional string
POST /skep/v1/stacks/{}/volumes:
  takes:
    role: '"admin" | "deploy"'
    body: optional object
    body.Declared: optional array
    body.Declared[]: optional string
    body.External: optional array
    body.External[]: optional string
    body.Refresh: optional boolean
  gives:
    status: "200"
    answer: object
    answer.IsDone: boolean
    answer.Repository: optional object
    answer.Repository.Commit: string
    answer.Repository.Remotes: array
    answer.Repository.Remotes[]: optional string
    answer.Repository.Root: optional string
    answer.Unlisted: array
    answer.Unlisted[]: optional string
    answer.Volumes: array
    answer.Volumes[]: optional object
    answer.Volumes[].IsOutOfReach: optional boolean
    answer.Volumes[].Kept: optional string
    answer.Volumes[].MountedBy: optional array
    answer.Volumes[].MountedBy[]: optional string
    answer.Volumes[].Name: string
    answer.Volumes[].Node: string
    answer.Volumes[].NodeID: string
    answer.Volumes[].Repository: optional object
    answer.Volumes[].Repository.Commit: string
    answer.Volumes[].Repository.Remotes: array
    answer.Volumes[].Repository.Remotes[]: optional string
    answer.Volumes[].Repository.Root: optional string
POST /skep/v1/start:
  takes:
    role: '"admin" | "deploy"'
    query guard: optional "accept" | "refuse"
    body: object
    body.Again: optional array
    body.Again[]: optional string
    body.Before: optional "down" | "restore"
    body.Check: optional boolean
    body.Discard: optional boolean
    body.OnlyResume: optional boolean
    body.Services: array
    body.Services[]: optional string
    body.Strict: optional boolean
  gives:
    status: "200"
    answer: object
    answer.Notes: optional array
    answer.Notes[]: optional string
    answer.Services: array
    answer.Services[]: optional object
    answer.Services[].Action: '"none" | "restart" | "start" | "stop"'
    answer.Services[].ID: string
    answer.Services[].Name: string
    answer.Services[].Stack: optional string
    answer.Warnings: optional array
    answer.Warnings[]: optional string
POST /skep/v1/stop:
  takes:
    role: '"admin" | "deploy"'
    query guard: optional "accept" | "refuse"
    body: object
    body.Again: optional array
    body.Again[]: optional string
    body.Before: optional "down" | "restore"
    body.Check: optional boolean
    body.Discard: optional boolean
    body.OnlyResume: optional boolean
    body.Services: array
    body.Services[]: optional string
    body.Strict: optional boolean
  gives:
    status: "200"
    answer: object
    answer.Notes: optional array
    answer.Notes[]: optional string
    answer.Services: array
    answer.Services[]: optional object
    answer.Services[].Action: '"none" | "restart" | "start" | "stop"'
    answer.Services[].ID: string
    answer.Services[].Name: string
    answer.Services[].Stack: optional string
    answer.Warnings: optional array
    answer.Warnings[]: optional string
POST /skep/v1/task-limit:
  takes:
    role: '"admin"'
    body: object
    body.MaxTasks: number
  gives:
    status: "200"
    answer: object
    answer.Capacity: optional object
    answer.Capacity.Bound: '"heap" | "memory"'
    answer.Capacity.Bytes: number
    answer.Capacity.Manager: string
    answer.Capacity.Tasks: number
    answer.MaxTasks: null | number
    answer.Source: '"memory" | "set"'
    answer.Tasks: number
    answer.Warnings: array
    answer.Warnings[]: optional string
POST /skep/v1/ui/tokens:
  takes:
    role: '"admin"'
    body: object
    body.Digest: string
    body.LifetimeSeconds: number
    body.Name: string
    body.Role: string
  gives:
    status: "201"
    answer: object
    answer.ID: string
POST /skep/v1/uploads/{}:
  takes:
    role: '"admin" | "deploy"'
    body: object
    body.Built: optional boolean
    body.Config: optional string
    body.EngineID: string
    body.Name: string
  gives:
    status: "200"
    answer: object
    answer.Image: optional object
    answer.Image.Architecture: string
    answer.Image.Digest: string
    answer.Image.EngineID: string
    answer.Image.Name: string
    answer.Image.OS: string
    answer.Missing: array
    answer.Missing[]: optional string
    answer.Warnings: array
    answer.Warnings[]: optional string
POST /skep/v1/volume-moves:
  takes:
    role: '"admin" | "deploy"'
    body: object
    body.AnyNode: optional boolean
    body.DryRun: optional boolean
    body.Name: string
    body.Node: optional string
  gives:
    status: "200"
    answer: object
    answer.Bytes: number
    answer.BytesDone: number
    answer.CanCancel: boolean
    answer.Cause: '"command" | "constraint" | "drain" | "rebalance" | "restore" | "use"'
    answer.CreatedAt: string
    answer.DowntimeMs: optional number
    answer.Error: optional string
    answer.From: string
    answer.ID: string
    answer.Pass: number
    answer.Services: array
    answer.Services[]: optional string
    answer.Step: '"adopting" | "copying" | "discarding" | "failed" | "finishing" | "keeping" | "probed" | "probing" | "starting" | "stopping" | "undoing"'
    answer.TaskError: optional string
    answer.To: string
    answer.ToID: optional string
    answer.Volumes: array
    answer.Volumes[]: optional string
    answer.Waits: optional string
    answer.WaitsFor: optional object
    answer.WaitsFor.detail: optional string
    answer.WaitsFor.image: optional string
    answer.WaitsFor.isInUse: optional boolean
    answer.WaitsFor.kind: '"backup" | "container-end" | "node-down" | "order" | "outdated-copy" | "pull" | "task-end" | "task-start" | "turn"'
    answer.WaitsFor.node: optional string
    answer.WaitsFor.runsOnce: optional boolean
    answer.WaitsFor.slot: optional string
    answer.WaitsFor.volume: optional string
POST /skep/v1/volume-moves/{}/cancel:
  takes:
    role: '"admin" | "deploy"'
  gives:
    status: "200"
    answer: object
    answer.Bytes: number
    answer.BytesDone: number
    answer.CanCancel: boolean
    answer.Cause: '"command" | "constraint" | "drain" | "rebalance" | "restore" | "use"'
    answer.CreatedAt: string
    answer.DowntimeMs: optional number
    answer.Error: optional string
    answer.From: string
    answer.ID: string
    answer.Pass: number
    answer.Services: array
    answer.Services[]: optional string
    answer.Step: '"adopting" | "copying" | "discarding" | "failed" | "finishing" | "keeping" | "probed" | "probing" | "starting" | "stopping" | "undoing"'
    answer.TaskError: optional string
    answer.To: string
    answer.ToID: optional string
    answer.Volumes: array
    answer.Volumes[]: optional string
    answer.Waits: optional string
    answer.WaitsFor: optional object
    answer.WaitsFor.detail: optional string
    answer.WaitsFor.image: optional string
    answer.WaitsFor.isInUse: optional boolean
    answer.WaitsFor.kind: '"backup" | "container-end" | "node-down" | "order" | "outdated-copy" | "pull" | "task-end" | "task-start" | "turn"'
    answer.WaitsFor.node: optional string
    answer.WaitsFor.runsOnce: optional boolean
    answer.WaitsFor.slot: optional string
    answer.WaitsFor.volume: optional string
POST /skep/v1/volumes/backup:
  takes:
    role: '"admin" | "deploy"'
    body: object
    body.Cancel: optional boolean
    body.Name: string
    body.NewRepository: optional boolean
  gives:
    status: "200"
    answer: object
    answer.Run: string
    answer.Volumes: optional array
    answer.Volumes[]: optional string
    answer.WasUnderWay: boolean
POST /skep/v1/volumes/backup/accept:
  takes:
    role: '"admin" | "deploy"'
    body: object
    body.Change: '"size" | "stop"'
    body.Name: string
  gives:
    status: "200"
    answer: object
POST /skep/v1/volumes/forget:
  takes:
    role: '"admin" | "deploy"'
    query guard: optional "accept" | "refuse"
    body: object
    body.Names: array
    body.Names[]: optional string
  gives:
    status: "200"
    answer: object
    answer.Warnings: array
    answer.Warnings[]: optional string
POST /skep/v1/volumes/leave:
  takes:
    role: '"admin" | "deploy"'
    query guard: optional "accept" | "refuse"
    body: object
    body.Names: array
    body.Names[]: optional string
  gives:
    status: "200"
    answer: object
    answer.Warnings: array
    answer.Warnings[]: optional string
POST /skep/v1/volumes/policy:
  takes:
    role: '"admin"'
    body: object
    body.Policy: '"anywhere" | "home"'
  gives:
    status: "200"
    answer: object
    answer.Warnings: array
    answer.Warnings[]: optional string
POST /skep/v1/volumes/restore:
  takes:
    role: '"admin" | "deploy"'
    query guard: optional "accept" | "refuse"
    body: object
    body.DryRun: optional boolean
    body.HomeIsOff: optional boolean
    body.Node: optional string
    body.Secrets: optional object
    body.Secrets.ca: optional string
    body.Secrets.credentials: optional string
    body.Secrets.knownHosts: optional string
    body.Secrets.password: optional string
    body.Secrets.repository: optional string
    body.Secrets.sshKey: optional string
    body.Secrets.team: optional string
    body.Volumes: array
    body.Volumes[]: optional object
    body.Volumes[].Bytes: optional number
    body.Volumes[].From: optional string
    body.Volumes[].How: optional "dump" | "live" | "still"
    body.Volumes[].ID: string
    body.Volumes[].IsOfPresentData: optional boolean
    body.Volumes[].Name: string
    body.Volumes[].Series: optional string
    body.Volumes[].Time: optional string
  gives:
    status: "200"
    answer: object
    answer.Bytes: number
    answer.BytesDone: number
    answer.CanCancel: boolean
    answer.Cause: '"command" | "constraint" | "drain" | "rebalance" | "restore" | "use"'
    answer.CreatedAt: string
    answer.DowntimeMs: optional number
    answer.Error: optional string
    answer.From: string
    answer.ID: string
    answer.Pass: number
    answer.Services: array
    answer.Services[]: optional string
    answer.Step: '"adopting" | "copying" | "discarding" | "failed" | "finishing" | "keeping" | "probed" | "probing" | "starting" | "stopping" | "undoing"'
    answer.TaskError: optional string
    answer.To: string
    answer.ToID: optional string
    answer.Volumes: array
    answer.Volumes[]: optional string
    answer.Waits: optional string
    answer.WaitsFor: optional object
    answer.WaitsFor.detail: optional string
    answer.WaitsFor.image: optional string
    answer.WaitsFor.isInUse: optional boolean
    answer.WaitsFor.kind: '"backup" | "container-end" | "node-down" | "order" | "outdated-copy" | "pull" | "task-end" | "task-start" | "turn"'
    answer.WaitsFor.node: optional string
    answer.WaitsFor.runsOnce: optional boolean
    answer.WaitsFor.slot: optional string
    answer.WaitsFor.volume: optional string
POST /skep/v1/volumes/snapshots:
  takes:
    role: '"admin" | "deploy"'
    body: object
    body.Name: string
    body.Node: optional string
    body.Prefix: optional string
    body.Query: optional string
    body.Secrets: optional object
    body.Secrets.ca: optional string
    body.Secrets.credentials: optional string
    body.Secrets.knownHosts: optional string
    body.Secrets.password: optional string
    body.Secrets.repository: optional string
    body.Secrets.sshKey: optional string
    body.Secrets.team: optional string
    body.UntilMs: optional number
  gives:
    status: "200"
    answer: object
    answer.Drops: optional array
    answer.Drops[]: optional object
    answer.Drops[].Before: object
    answer.Drops[].Before.Bytes: number
    answer.Drops[].Before.ID: string
    answer.Drops[].Before.Time: string
    answer.Drops[].ID: string
    answer.Drops[].Message: string
    answer.Error: optional string
    answer.Query: string
    answer.ReliesOnDump: optional boolean
    answer.Snapshots: optional array
    answer.Snapshots[]: optional object
    answer.Snapshots[].Bytes: number
    answer.Snapshots[].How: optional "dump" | "live" | "still"
    answer.Snapshots[].ID: string
    answer.Snapshots[].IsOfPresentData: boolean
    answer.Snapshots[].Series: string
    answer.Snapshots[].Time: string
    answer.Warning: optional string
POST /skep/v1/volumes/use:
  takes:
    role: '"admin" | "deploy"'
    query guard: optional "accept" | "refuse"
    body: object
    body.Copies: optional array
    body.Copies[]: optional string
    body.Names: array
    body.Names[]: optional string
    body.Node: string
  gives:
    status: "200"
    answer: object
    answer.Folders: optional array
    answer.Folders[]: optional object
    answer.Folders[].From: string
    answer.Folders[].IsHomeDown: boolean
    answer.Folders[].Path: string
    answer.IsHomeDown: optional boolean
    answer.Move: optional object
    answer.Move.Bytes: number
    answer.Move.BytesDone: number
    answer.Move.CanCancel: boolean
    answer.Move.Cause: '"command" | "constraint" | "drain" | "rebalance" | "restore" | "use"'
    answer.Move.CreatedAt: string
    answer.Move.DowntimeMs: optional number
    answer.Move.Error: optional string
    answer.Move.From: string
    answer.Move.ID: string
    answer.Move.Pass: number
    answer.Move.Services: array
    answer.Move.Services[]: optional string
    answer.Move.Step: '"adopting" | "copying" | "discarding" | "failed" | "finishing" | "keeping" | "probed" | "probing" | "starting" | "stopping" | "undoing"'
    answer.Move.TaskError: optional string
    answer.Move.To: string
    answer.Move.ToID: optional string
    answer.Move.Volumes: array
    answer.Move.Volumes[]: optional string
    answer.Move.Waits: optional string
    answer.Move.WaitsFor: optional object
    answer.Move.WaitsFor.detail: optional string
    answer.Move.WaitsFor.image: optional string
    answer.Move.WaitsFor.isInUse: optional boolean
    answer.Move.WaitsFor.kind: '"backup" | "container-end" | "node-down" | "order" | "outdated-copy" | "pull" | "task-end" | "task-start" | "turn"'
    answer.Move.WaitsFor.node: optional string
    answer.Move.WaitsFor.runsOnce: optional boolean
    answer.Move.WaitsFor.slot: optional string
    answer.Move.WaitsFor.volume: optional string
    answer.Node: string
POST /skep/v1/volumes/{}/copies/discard:
  takes:
    role: '"admin" | "deploy"'
    query guard: optional "accept" | "refuse"
    body: object
    body.Copies: array
    body.Copies[]: optional string
  gives:
    status: "200"
    answer: object
    answer.Copies: array
    answer.Copies[]: optional object
    answer.Copies[].ID: string
    answer.Copies[].Name: string
    answer.Copies[].Node: string
    answer.Copies[].NodeID: string
POST /skep/v1/volumes/{}/discard:
  takes:
    role: '"admin" | "deploy"'
    query guard: optional "accept" | "refuse"
  gives:
    status: "200"
    answer: object
    answer.Copies: array
    answer.Copies[]: optional object
    answer.Copies[].ID: string
    answer.Copies[].Name: string
    answer.Copies[].Node: string
    answer.Copies[].NodeID: string
POST /skep/v1/volumes/{}/remove:
  takes:
    role: '"admin" | "deploy"'
    query guard: optional "accept" | "refuse"
    body: optional object
    body.DryRun: optional boolean
    body.Node: optional string
  gives:
    status: "200"
    answer: object
    answer.Copies: array
    answer.Copies[]: optional object
    answer.Copies[].ID: string
    answer.Copies[].Name: string
    answer.Copies[].Node: string
    answer.Copies[].NodeID: string
POST /swarm/init:
  takes:
    role: '"admin"'
POST /swarm/join:
  takes:
    role: '"admin"'
POST /swarm/leave:
  takes:
    role: '"admin"'
POST /swarm/unlock:
  takes:
    role: '"admin"'
POST /swarm/update:
  takes:
    role: '"admin"'
POST /volumes/create:
  takes:
    role: '"admin"'
PUT /skep/v1/plans/{}/docker/*:
  takes:
    role: '"admin" | "deploy"'
PUT /skep/v1/uploads/{}/layers/{}:
  takes:
    role: '"admin" | "deploy"'
    body: bytes
  gives:
    status: "200"
    answer: object
PUT /volumes/*:
  takes:
    role: '"admin"'
PUT /volumes/{}:
  takes:
    role: '"admin"'
exit codes:
  gives:
    ok: "0"
    failed: "1"
    usage: "2"
    wouldChange: "2"
    notFound: "3"
    unavailable: "4"
    notConverged: "5"
    interrupted: "130"
label skep.address:
  takes:
    value: '"backend=10.1.0.53"'
label skep.after:
  takes:
    value: '"db:healthy" | "db:started,migrate:completed"'
label skep.after.updates:
  takes:
    value: '"off" | "on"'
label skep.api:
  takes:
    value: '"engine" | "full" | "monitor" | "read"'
label skep.backup:
  takes:
    value: '"0 3 * * *" | "@daily" | "manual" | "none"'
label skep.backup.ca:
  takes:
    value: '"backup_ca"'
label skep.backup.command:
  takes:
    value: '"pg_dumpall -U postgres -f /data/dump.sql"'
label skep.backup.credentials:
  takes:
    value: '"backup_keys"'
label skep.backup.dump-only:
  takes:
    value: '"off" | "on"'
label skep.backup.keep:
  takes:
    value: '"14" | "daily=7,weekly=4"'
label skep.backup.known-hosts:
  takes:
    value: '"backup_hosts"'
label skep.backup.password:
  takes:
    value: '"backup_password"'
label skep.backup.pause:
  takes:
    value: '"2m" | "off"'
label skep.backup.repository:
  takes:
    value: '"backup_url"'
label skep.backup.restore:
  takes:
    value: '"15m"'
label skep.backup.ssh-key:
  takes:
    value: '"backup_ssh_key"'
label skep.backup.timezone:
  takes:
    value: '"Europe/Berlin"'
label skep.copied-folders:
  takes:
    value: '"/srv,/etc/nginx/conf.d"'
label skep.cron:
  takes:
    value: '"0 3 * * *" | "@daily"'
label skep.cron.overlap:
  takes:
    value: '"queue" | "replace" | "skip"'
label skep.cron.timezone:
  takes:
    value: '"Europe/Berlin"'
label skep.cron.window:
  takes:
    value: '"10m"'
label skep.device:
  takes:
    value: '"/dev/dri" | "/dev/serial/by-id/usb-stick:/dev/ttyUSB0:rw" | "vendor.com/class=name"'
label skep.engine-options:
  takes:
    value: '"{\"PidMode\":\"host\"}"'
label skep.failover:
  takes:
    value: '"3s" | "5m" | "never"'
label skep.gpus:
  takes:
    value: '"0,1" | "all"'
label skep.http:
  takes:
    value: '"example.com:80,grpc://example.com:9000/shop.Orders" | "shop.example.com:8000"'
label skep.http.allow:
  takes:
    value: '"192.0.2.0/24,2001:db8::/32"'
label skep.http.auth:
  takes:
    value: '"secret:staging-users"'
label skep.http.auth.cookie:
  takes:
    value: '"off" | "on"'
label skep.http.auth.except:
  takes:
    value: '"192.0.2.0/24,2001:db8::/32"'
label skep.http.auth.origins:
  takes:
    value: '"https://app.example.com,http://localhost:5173"'
label skep.http.canary:
  takes:
    value: '"5%"'
label skep.http.rate:
  takes:
    value: '"100/10s"'
label skep.http.redirect:
  takes:
    value: '"old.example.com=example.com" | "www.example.com"'
label skep.http.strip:
  takes:
    value: '"off" | "on"'
label skep.http.tls:
  takes:
    value: '"secret:wildcard"'
label skep.http.wait:
  takes:
    value: '"2m"'
label skep.image-volumes:
  takes:
    value: '"discard" | "keep"'
label skep.ingress.client-ip:
  takes:
    value: '"off" | "on"'
label skep.lb.check:
  takes:
    value: '"8008/primary" | "[\"/app\",\"ready\"]" | "cmd:test -e /run/ready"'
label skep.lb.check.interval:
  takes:
    value: '"5s"'
label skep.lb.check.standby:
  takes:
    value: '"8008/replica"'
label skep.lb.serve:
  takes:
    value: '"all" | "one"'
label skep.lb.sticky:
  takes:
    value: '"off" | "on"'
label skep.paths:
  takes:
    value: '"{\"/srv/data\":{\"Node\":\"x7k2m9q4w1e8r5t3y6u0i2o4p\"}}"'
label skep.post-start:
  takes:
    value: '"[{\"Cmd\":[\"sync\"],\"User\":\"root\"}]"'
label skep.pre-stop:
  takes:
    value: '"[{\"Cmd\":[\"sync\"],\"User\":\"root\"}]"'
label skep.privileged:
  takes:
    value: '"off" | "on"'
label skep.publish.address:
  takes:
    value: '"192.0.2.1"'
label skep.publish.bind:
  takes:
    value: '"127.0.0.1:8081:8080/tcp,[::1]::53/udp"'
label skep.rebalance:
  takes:
    value: '"auto" | "off"'
label skep.run:
  takes:
    value: '"{\"Service\":\"shop_web\",\"Stack\":\"shop\",\"End\":\"client\"}"'
label skep.scale:
  takes:
    value: '"0..10" | "2..20"'
label skep.scale.cpu:
  takes:
    value: '"0.5" | "70%"'
label skep.scale.memory:
  takes:
    value: '"256m" | "70%"'
label skep.scale.promql:
  takes:
    value: '"sum(jobs_waiting)"'
label skep.scale.promql.secret:
  takes:
    value: '"password"'
label skep.scale.promql.target:
  takes:
    value: '"0.5" | "20"'
label skep.scale.promql.url:
  takes:
    value: '"http://prometheus:9090"'
label skep.scale.redis:
  takes:
    value: '"jobs"'
label skep.scale.redis.group:
  takes:
    value: '"workers"'
label skep.scale.redis.secret:
  takes:
    value: '"password"'
label skep.scale.redis.target:
  takes:
    value: '"0.5" | "20"'
label skep.scale.redis.url:
  takes:
    value: '"redis://queue:6379/0"'
label skep.scale.requests:
  takes:
    value: '"0.5" | "20"'
label skep.scale.warmup:
  takes:
    value: '"10m"'
label skep.scale.window:
  takes:
    value: '"10m"'
label skep.shm-size:
  takes:
    value: '"256m"'
label skep.start.timeout:
  takes:
    value: '"10m"'
label skep.update.canary:
  takes:
    value: '"1" | "10%"'
label skep.update.canary.wait:
  takes:
    value: '"10m"'
label skep.update.timeout:
  takes:
    value: '"10m"'
label skep.volume:
  takes:
    value: '"anywhere" | "follow" | "home" | "shared" | "shared,follow"'
label skep.volume.replicated:
  takes:
    value: '"off" | "on"'
metric container_cpu_usage_seconds_total:
  gives:
    type: '"counter"'
    label id: string
    label image: string
    label name: string
    label service: string
    label task: string
    label node: string
    label container_label_com_docker_swarm_service_id: string
    label container_label_com_docker_swarm_service_name: string
    label container_label_com_docker_swarm_task_id: string
    label container_label_com_docker_swarm_task_name: string
    label container_label_com_docker_swarm_node_id: string
    label container_label_com_docker_stack_namespace: string
    label cpu: string
metric container_fs_reads_bytes_total:
  gives:
    type: '"counter"'
    label id: string
    label image: string
    label name: string
    label service: string
    label task: string
    label node: string
    label container_label_com_docker_swarm_service_id: string
    label container_label_com_docker_swarm_service_name: string
    label container_label_com_docker_swarm_task_id: string
    label container_label_com_docker_swarm_task_name: string
    label container_label_com_docker_swarm_node_id: string
    label container_label_com_docker_stack_namespace: string
metric container_fs_writes_bytes_total:
  gives:
    type: '"counter"'
    label id: string
    label image: string
    label name: string
    label service: string
    label task: string
    label node: string
    label container_label_com_docker_swarm_service_id: string
    label container_label_com_docker_swarm_service_name: string
    label container_label_com_docker_swarm_task_id: string
    label container_label_com_docker_swarm_task_name: string
    label container_label_com_docker_swarm_node_id: string
    label container_label_com_docker_stack_namespace: string
metric container_last_seen:
  gives:
    type: '"gauge"'
    label id: string
    label image: string
    label name: string
    label service: string
    label task: string
    label node: string
    label container_label_com_docker_swarm_service_id: string
    label container_label_com_docker_swarm_service_name: string
    label container_label_com_docker_swarm_task_id: string
    label container_label_com_docker_swarm_task_name: string
    label container_label_com_docker_swarm_node_id: string
    label container_label_com_docker_stack_namespace: string
metric container_memory_usage_bytes:
  gives:
    type: '"gauge"'
    label id: string
    label image: string
    label name: string
    label service: string
    label task: string
    label node: string
    label container_label_com_docker_swarm_service_id: string
    label container_label_com_docker_swarm_service_name: string
    label container_label_com_docker_swarm_task_id: string
    label container_label_com_docker_swarm_task_name: string
    label container_label_com_docker_swarm_node_id: string
    label container_label_com_docker_stack_namespace: string
metric container_memory_working_set_bytes:
  gives:
    type: '"gauge"'
    label id: string
    label image: string
    label name: string
    label service: string
    label task: string
    label node: string
    label container_label_com_docker_swarm_service_id: string
    label container_label_com_docker_swarm_service_name: string
    label container_label_com_docker_swarm_task_id: string
    label container_label_com_docker_swarm_task_name: string
    label container_label_com_docker_swarm_node_id: string
    label container_label_com_docker_stack_namespace: string
metric container_network_receive_bytes_total:
  gives:
    type: '"counter"'
    label id: string
    label image: string
    label name: string
    label service: string
    label task: string
    label node: string
    label container_label_com_docker_swarm_service_id: string
    label container_label_com_docker_swarm_service_name: string
    label container_label_com_docker_swarm_task_id: string
    label container_label_com_docker_swarm_task_name: string
    label container_label_com_docker_swarm_node_id: string
    label container_label_com_docker_stack_namespace: string
    label interface: string
metric container_network_transmit_bytes_total:
  gives:
    type: '"counter"'
    label id: string
    label image: string
    label name: string
    label service: string
    label task: string
    label node: string
    label container_label_com_docker_swarm_service_id: string
    label container_label_com_docker_swarm_service_name: string
    label container_label_com_docker_swarm_task_id: string
    label container_label_com_docker_swarm_task_name: string
    label container_label_com_docker_swarm_node_id: string
    label container_label_com_docker_stack_namespace: string
    label interface: string
metric container_oom_events_total:
  gives:
    type: '"counter"'
    label id: string
    label image: string
    label name: string
    label service: string
    label task: string
    label node: string
    label container_label_com_docker_swarm_service_id: string
    label container_label_com_docker_swarm_service_name: string
    label container_label_com_docker_swarm_task_id: string
    label container_label_com_docker_swarm_task_name: string
    label container_label_com_docker_swarm_node_id: string
    label container_label_com_docker_stack_namespace: string
metric container_processes:
  gives:
    type: '"gauge"'
    label id: string
    label image: string
    label name: string
    label service: string
    label task: string
    label node: string
    label container_label_com_docker_swarm_service_id: string
    label container_label_com_docker_swarm_service_name: string
    label container_label_com_docker_swarm_task_id: string
    label container_label_com_docker_swarm_task_name: string
    label container_label_com_docker_swarm_node_id: string
    label container_label_com_docker_stack_namespace: string
metric container_spec_memory_limit_bytes:
  gives:
    type: '"gauge"'
    label id: string
    label image: string
    label name: string
    label service: string
    label task: string
    label node: string
    label container_label_com_docker_swarm_service_id: string
    label container_label_com_docker_swarm_service_name: string
    label container_label_com_docker_swarm_task_id: string
    label container_label_com_docker_swarm_task_name: string
    label container_label_com_docker_swarm_node_id: string
    label container_label_com_docker_stack_namespace: string
metric container_start_time_seconds:
  gives:
    type: '"gauge"'
    label id: string
    label image: string
    label name: string
    label service: string
    label task: string
    label node: string
    label container_label_com_docker_swarm_service_id: string
    label container_label_com_docker_swarm_service_name: string
    label container_label_com_docker_swarm_task_id: string
    label container_label_com_docker_swarm_task_name: string
    label container_label_com_docker_swarm_node_id: string
    label container_label_com_docker_stack_namespace: string
metric process_cpu_seconds_total:
  gives:
    type: '"counter"'
    label process: string
metric process_cpu_system_seconds_total:
  gives:
    type: '"counter"'
    label process: string
metric process_cpu_user_seconds_total:
  gives:
    type: '"counter"'
    label process: string
metric process_heap_bytes:
  gives:
    type: '"gauge"'
    label process: string
metric process_max_fds:
  gives:
    type: '"gauge"'
    label process: string
metric process_open_fds:
  gives:
    type: '"gauge"'
    label process: string
metric process_resident_memory_bytes:
  gives:
    type: '"gauge"'
    label process: string
metric process_start_time_seconds:
  gives:
    type: '"gauge"'
    label process: string
metric process_virtual_memory_bytes:
  gives:
    type: '"gauge"'
    label process: string
metric skep_build_info:
  gives:
    type: '"gauge"'
    label version: string
    label runtime: string
metric skep_cluster_backup_age_seconds:
  gives:
    type: '"gauge"'
metric skep_cluster_backup_failures:
  gives:
    type: '"gauge"'
metric skep_cluster_backup_overdue_seconds:
  gives:
    type: '"gauge"'
metric skep_cluster_backup_size_bytes:
  gives:
    type: '"gauge"'
metric skep_dispatcher_sessions:
  gives:
    type: '"gauge"'
metric skep_edge_up:
  gives:
    type: '"gauge"'
metric skep_event_loop_lag_max_seconds:
  gives:
    type: '"gauge"'
    label process: string
metric skep_event_loop_lag_seconds:
  gives:
    type: '"summary"'
    label quantile: string
    label process: string
metric skep_event_loop_utilization_ratio:
  gives:
    type: '"gauge"'
    label process: string
metric skep_evidence_age_seconds:
  gives:
    type: '"gauge"'
    label kind: string
    label checked_by: string
    label checked_by_id: string
metric skep_evidence_ok:
  gives:
    type: '"gauge"'
    label kind: string
    label checked_by: string
    label checked_by_id: string
metric skep_grpc_request_seconds:
  gives:
    type: '"histogram"'
    label method: string
    label code: string
    label le: string
metric skep_grpc_requests_total:
  gives:
    type: '"counter"'
    label method: string
    label code: string
metric skep_http_certificate_expiry_timestamp_seconds:
  gives:
    type: '"gauge"'
    label host: string
metric skep_http_certificate_failed_attempts:
  gives:
    type: '"gauge"'
    label host: string
metric skep_http_certificate_failures_total:
  gives:
    type: '"counter"'
    label cause: string
metric skep_http_open_requests:
  gives:
    type: '"gauge"'
    label service: string
metric skep_http_ready_tasks:
  gives:
    type: '"gauge"'
    label service: string
metric skep_http_requests_total:
  gives:
    type: '"counter"'
    label service: string
    label code: string
metric skep_http_response_seconds:
  gives:
    type: '"histogram"'
    label service: string
    label le: string
metric skep_images_kept:
  gives:
    type: '"gauge"'
metric skep_images_kept_bytes:
  gives:
    type: '"gauge"'
metric skep_job_runs_total:
  gives:
    type: '"counter"'
    label service_id: string
    label service: string
    label result: string
metric skep_job_since_success_seconds:
  gives:
    type: '"gauge"'
    label service_id: string
    label service: string
metric skep_kept_logs_bytes:
  gives:
    type: '"gauge"'
metric skep_manager_up:
  gives:
    type: '"gauge"'
metric skep_node_certificate_expiry_seconds:
  gives:
    type: '"gauge"'
metric skep_node_cpu_cores_used:
  gives:
    type: '"gauge"'
    label node: string
metric skep_node_cpus:
  gives:
    type: '"gauge"'
    label node: string
metric skep_node_disk_free_bytes:
  gives:
    type: '"gauge"'
    label use: string
metric skep_node_disk_used_bytes:
  gives:
    type: '"gauge"'
    label use: string
metric skep_node_memory_bytes:
  gives:
    type: '"gauge"'
    label node: string
metric skep_node_memory_total_bytes:
  gives:
    type: '"gauge"'
    label node: string
metric skep_node_rebooting:
  gives:
    type: '"gauge"'
    label node_id: string
    label hostname: string
metric skep_node_tasks:
  gives:
    type: '"gauge"'
    label node: string
    label state: string
metric skep_node_tasks_assigned:
  gives:
    type: '"gauge"'
    label node: string
metric skep_node_tasks_running:
  gives:
    type: '"gauge"'
    label node: string
metric skep_nodes_without_metrics:
  gives:
    type: '"gauge"'
metric skep_notifications_failed_attempts:
  gives:
    type: '"gauge"'
    label receiver: string
metric skep_notifications_failed_total:
  gives:
    type: '"counter"'
    label receiver: string
metric skep_notifications_sent_total:
  gives:
    type: '"counter"'
    label receiver: string
metric skep_open_plans:
  gives:
    type: '"gauge"'
metric skep_problem_info:
  gives:
    type: '"gauge"'
    label id: string
    label kind: string
    label severity: string
    label expected: string
    label summary: string
    label outlook: string
metric skep_problem_subject:
  gives:
    type: '"gauge"'
    label id: string
    label kind: string
    label service: string
    label node_id: string
    label hostname: string
metric skep_problems:
  gives:
    type: '"gauge"'
    label kind: string
    label severity: string
metric skep_raft_applied_index:
  gives:
    type: '"gauge"'
metric skep_raft_apply_lag:
  gives:
    type: '"gauge"'
metric skep_raft_commit_index:
  gives:
    type: '"gauge"'
metric skep_raft_disk_full:
  gives:
    type: '"gauge"'
metric skep_raft_elections_total:
  gives:
    type: '"counter"'
metric skep_raft_fsync_seconds:
  gives:
    type: '"histogram"'
    label le: string
metric skep_raft_has_leader:
  gives:
    type: '"gauge"'
metric skep_raft_last_index:
  gives:
    type: '"gauge"'
metric skep_raft_leader_changes_total:
  gives:
    type: '"counter"'
metric skep_raft_leader_gap_seconds:
  gives:
    type: '"gauge"'
metric skep_raft_log_bytes:
  gives:
    type: '"gauge"'
metric skep_raft_member_reachable:
  gives:
    type: '"gauge"'
    label raft_id: string
    label node_id: string
    label addr: string
    label learner: string
metric skep_raft_messages_dropped_total:
  gives:
    type: '"counter"'
metric skep_raft_messages_received_total:
  gives:
    type: '"counter"'
metric skep_raft_messages_sent_total:
  gives:
    type: '"counter"'
metric skep_raft_snapshot_index:
  gives:
    type: '"gauge"'
metric skep_raft_stalls_total:
  gives:
    type: '"counter"'
metric skep_raft_state_compared_timestamp_seconds:
  gives:
    type: '"gauge"'
metric skep_raft_state_differences:
  gives:
    type: '"gauge"'
metric skep_raft_term:
  gives:
    type: '"gauge"'
metric skep_runtime_up:
  gives:
    type: '"gauge"'
    label node: string
metric skep_scale_max_replicas:
  gives:
    type: '"gauge"'
    label service_id: string
    label service: string
metric skep_scale_min_replicas:
  gives:
    type: '"gauge"'
    label service_id: string
    label service: string
metric skep_scale_pinned:
  gives:
    type: '"gauge"'
    label service_id: string
    label service: string
metric skep_scale_signal_load:
  gives:
    type: '"gauge"'
    label service_id: string
    label service: string
    label signal: string
metric skep_scale_signal_target:
  gives:
    type: '"gauge"'
    label service_id: string
    label service: string
    label signal: string
metric skep_scale_signal_up:
  gives:
    type: '"gauge"'
    label service_id: string
    label service: string
    label signal: string
metric skep_scale_steps_total:
  gives:
    type: '"counter"'
    label service_id: string
    label service: string
    label direction: string
metric skep_scale_wished_replicas:
  gives:
    type: '"gauge"'
    label service_id: string
    label service: string
metric skep_scheduler_conflicts_total:
  gives:
    type: '"counter"'
metric skep_scheduler_passes_total:
  gives:
    type: '"counter"'
metric skep_scheduler_placements_total:
  gives:
    type: '"counter"'
metric skep_scheduler_waiting_groups:
  gives:
    type: '"gauge"'
metric skep_service_moves_total:
  gives:
    type: '"counter"'
    label service_id: string
    label service: string
metric skep_service_ok:
  gives:
    type: '"gauge"'
    label service_id: string
    label service: string
metric skep_service_preview:
  gives:
    type: '"gauge"'
    label service: string
metric skep_service_replicas_desired:
  gives:
    type: '"gauge"'
    label service_id: string
    label service: string
metric skep_service_replicas_running:
  gives:
    type: '"gauge"'
    label service_id: string
    label service: string
metric skep_service_restarts_total:
  gives:
    type: '"counter"'
    label service_id: string
    label service: string
metric skep_service_scheduling_delay_seconds:
  gives:
    type: '"histogram"'
    label service_id: string
    label service: string
    label le: string
metric skep_service_state:
  gives:
    type: '"gauge"'
    label service_id: string
    label service: string
    label state: string
metric skep_service_task_failures_total:
  gives:
    type: '"counter"'
    label service_id: string
    label service: string
metric skep_service_tasks_failed:
  gives:
    type: '"gauge"'
    label service_id: string
    label service: string
metric skep_service_update_state:
  gives:
    type: '"gauge"'
    label service_id: string
    label service: string
    label state: string
metric skep_service_waiting:
  gives:
    type: '"gauge"'
    label service_id: string
    label service: string
metric skep_session_connected:
  gives:
    type: '"gauge"'
    label node: string
metric skep_task_streams:
  gives:
    type: '"gauge"'
metric skep_task_streams_total:
  gives:
    type: '"counter"'
metric skep_telemetry_buffered:
  gives:
    type: '"gauge"'
    label store: string
metric skep_telemetry_connected:
  gives:
    type: '"gauge"'
    label store: string
metric skep_telemetry_dropped_total:
  gives:
    type: '"counter"'
    label store: string
metric skep_volume_backup_age_seconds:
  gives:
    type: '"gauge"'
    label volume: string
metric skep_volume_backup_failures:
  gives:
    type: '"gauge"'
    label volume: string
metric skep_volume_backup_overdue_seconds:
  gives:
    type: '"gauge"'
    label volume: string
metric skep_volume_backup_pause_seconds:
  gives:
    type: '"gauge"'
    label volume: string
metric skep_volume_backup_size_bytes:
  gives:
    type: '"gauge"'
    label volume: string
metric skep_volume_moved_bytes_total:
  gives:
    type: '"counter"'
metric skep_volume_moves:
  gives:
    type: '"gauge"'
metric skep_volume_moves_total:
  gives:
    type: '"counter"'
    label result: string
metric skep_volume_old_copies:
  gives:
    type: '"gauge"'
metric skep_volumes_stuck:
  gives:
    type: '"gauge"'
metric swarm_dispatcher_scheduling_delay_seconds:
  gives:
    type: '"histogram"'
    label le: string
metric swarm_manager_configs_total:
  gives:
    type: '"gauge"'
metric swarm_manager_leader:
  gives:
    type: '"gauge"'
metric swarm_manager_networks_total:
  gives:
    type: '"gauge"'
metric swarm_manager_nodes:
  gives:
    type: '"gauge"'
    label state: string
metric swarm_manager_secrets_total:
  gives:
    type: '"gauge"'
metric swarm_manager_services_total:
  gives:
    type: '"gauge"'
metric swarm_manager_tasks_total:
  gives:
    type: '"gauge"'
    label state: string
metric swarm_node_info:
  gives:
    type: '"gauge"'
    label swarm_id: string
    label node_id: string
metric swarm_node_manager:
  gives:
    type: '"gauge"'
metric swarm_raft_snapshot_latency_seconds:
  gives:
    type: '"histogram"'
    label le: string
metric swarm_raft_transaction_latency_seconds:
  gives:
    type: '"histogram"'
    label le: string
metric swarm_store_batch_latency_seconds:
  gives:
    type: '"histogram"'
    label le: string
metric swarm_store_lookup_latency_seconds:
  gives:
    type: '"histogram"'
    label le: string
metric swarm_store_memory_store_lock_duration_seconds:
  gives:
    type: '"histogram"'
    label le: string
metric swarm_store_read_tx_latency_seconds:
  gives:
    type: '"histogram"'
    label le: string
metric swarm_store_write_tx_latency_seconds:
  gives:
    type: '"histogram"'
    label le: string
node label skep.builder: {}
node label skep.edge: {}
node label skep.reboot: {}
service action abort-update: {}
service action accept-data: {}
service action pause-schedule: {}
service action pause-update: {}
service action pin: {}
service action promote-update: {}
service action rebalance: {}
service action restart: {}
service action resume-schedule: {}
service action resume-update: {}
service action rollback: {}
service action run: {}
service action unpin: {}
setting autolock:
  takes:
    value: '"off" | "on"'
setting careful:
  takes:
    value: '"off" | "on"'
setting cert-expiry:
  takes:
    value: string
setting cluster-name:
  takes:
    value: string
setting dispatcher-heartbeat:
  takes:
    value: string
setting http-access-log:
  takes:
    value: '"off" | "on"'
setting image-copies:
  takes:
    value: '"off" | "on"'
setting log-limit:
  takes:
    value: string
setting max-snapshots:
  takes:
    value: string
setting metrics-port:
  takes:
    value: '"off" | "on"'
setting network-encryption:
  takes:
    value: '"off" | "on"'
setting network-ingress:
  takes:
    value: '"closed" | "open"'
setting snapshot-interval:
  takes:
    value: string
setting task-history-limit:
  takes:
    value: string
setting task-limit:
  takes:
    value: string
setting trusted-links:
  takes:
    value: string
setting volume-policy:
  takes:
    value: '"anywhere" | "home"'
skep:
  takes:
    -v: optional switch
    --version: optional switch
    -H: optional string
    --host: optional string
    -c: optional string
    --context: optional string
    --tls: optional switch
    --tlsverify: optional switch
    --tlscacert: optional string
    --tlscert: optional string
    --tlskey: optional string
skep __complete:
  takes:
    argument 1: optional string
    more arguments: optional string
skep access: {}
skep access confirm:
  takes:
    --yes: optional switch
skep access create:
  takes:
    argument 1: string
    --role: '"admin" | "deploy" | "read"'
    --stack: optional string
    --expires: optional string
    --host: optional string
    --port: optional string
    --path: optional none | string
    --socket: optional string
    --device: optional string
    --capability: optional string
    --allow: optional string
    --network: optional string
    --secret: optional string
    --config: optional string
    --volume: optional none | string
    --service: optional string
    --certificate: optional string
    --backup: optional string
    --signal: optional string
    --log-driver: optional string
    --label: optional string
    --previews: optional string
    -o: optional string
    --output: optional string
    --address: optional string
    --json: optional switch
skep access grant:
  takes:
    argument 1: string
    --host: optional string
    --port: optional string
    --path: optional none | string
    --socket: optional string
    --device: optional string
    --capability: optional string
    --allow: optional string
    --network: optional string
    --secret: optional string
    --config: optional string
    --volume: optional none | string
    --service: optional string
    --certificate: optional string
    --backup: optional string
    --signal: optional string
    --log-driver: optional string
    --label: optional string
    --previews: optional string
    --host-rm: optional string
    --port-rm: optional string
    --path-rm: optional none | string
    --socket-rm: optional string
    --device-rm: optional string
    --capability-rm: optional string
    --allow-rm: optional string
    --network-rm: optional string
    --secret-rm: optional string
    --config-rm: optional string
    --volume-rm: optional none | string
    --service-rm: optional string
    --certificate-rm: optional string
    --backup-rm: optional string
    --signal-rm: optional string
    --log-driver-rm: optional string
    --label-rm: optional string
    --previews-rm: optional string
    --json: optional switch
skep access hand-over:
  takes:
    argument 1: string
    --volume: optional string
skep access inspect:
  takes:
    argument 1: string
    more arguments: optional string
skep access list:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep access listen:
  takes:
    --port: optional string
    --name: optional string
    --name-rm: optional string
    --new-ca: optional switch
    --off: optional switch
    --show: optional switch
    --json: optional switch
skep access ls:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep access remove:
  takes:
    argument 1: string
    more arguments: optional string
skep access rm:
  takes:
    argument 1: string
    more arguments: optional string
skep access trust:
  takes:
    argument 1: optional "github" | "gitlab" | "oidc"
    --repository-id: optional string
    --project-id: optional string
    --ref: optional string
    --pull-requests: optional switch
    --environment: optional string
    --issuer: optional string
    --claim: optional string
    --audience: optional string
    --ca: optional string
    --certificate-life: optional string
    --name: optional string
    --role: '"admin" | "deploy" | "read"'
    --stack: optional string
    --expires: optional string
    --host: optional string
    --port: optional string
    --path: optional none | string
    --socket: optional string
    --device: optional string
    --capability: optional string
    --allow: optional string
    --network: optional string
    --secret: optional string
    --config: optional string
    --volume: optional none | string
    --service: optional string
    --certificate: optional string
    --backup: optional string
    --signal: optional string
    --log-driver: optional string
    --label: optional string
    --previews: optional string
    --json: optional switch
skep access update:
  takes:
    argument 1: string
    --role: optional "admin" | "deploy" | "read"
    --stack: optional string
    --expires: optional string
    --host: optional string
    --port: optional string
    --path: optional none | string
    --socket: optional string
    --device: optional string
    --capability: optional string
    --allow: optional string
    --network: optional string
    --secret: optional string
    --config: optional string
    --volume: optional none | string
    --service: optional string
    --certificate: optional string
    --backup: optional string
    --signal: optional string
    --log-driver: optional string
    --label: optional string
    --previews: optional string
    --stack-rm: optional string
    --host-rm: optional string
    --port-rm: optional string
    --path-rm: optional none | string
    --socket-rm: optional string
    --device-rm: optional string
    --capability-rm: optional string
    --allow-rm: optional string
    --network-rm: optional string
    --secret-rm: optional string
    --config-rm: optional string
    --volume-rm: optional none | string
    --service-rm: optional string
    --certificate-rm: optional string
    --backup-rm: optional string
    --signal-rm: optional string
    --log-driver-rm: optional string
    --label-rm: optional string
    --previews-rm: optional string
    --new-key: optional switch
    -o: optional string
    --output: optional string
    --address: optional string
    --json: optional switch
skep access whoami:
  takes:
    --json: optional switch
skep audit:
  takes:
    --format: optional string
    --json: optional switch
    --stack: optional string
    --who: optional string
    --since: optional string
    --until: optional string
    --refused: optional switch
    -n: optional string
    --last: optional string
    --keep: optional string
skep autoscale: {}
skep autoscale list:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep autoscale ls:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep autoscale pin:
  takes:
    argument 1: string
    argument 2: optional string
    -d: optional switch
    --detach: optional switch
    -q: optional switch
    --quiet: optional switch
    --timeout: optional string
skep autoscale unpin:
  takes:
    argument 1: string
    more arguments: optional string
    -d: optional switch
    --detach: optional switch
    -q: optional switch
    --quiet: optional switch
    --timeout: optional string
skep backup: {}
skep backup check:
  takes:
    argument 1: string
skep backup create:
  takes:
    argument 1: string
    --force: optional switch
skep backup drill:
  takes:
    --node: optional string
    --scratch: optional string
    --schedule: optional string
    --timezone: optional string
    --last: optional switch
    --cancel: optional switch
    --json: optional switch
skep backup export:
  takes:
    argument 1: string
    argument 2: string
    --unlock-key-file: optional string
    --data-root: optional string
    --force: optional switch
skep backup list:
  takes:
    --data-root: optional string
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep backup ls:
  takes:
    --data-root: optional string
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep backup now:
  takes:
    --node: optional string
    -d: optional switch
    --detach: optional switch
    --cancel: optional switch
    --new-repository: optional switch
    --json: optional switch
skep backup restore:
  takes:
    argument 1: string
    --local: optional switch
    --unlock-key-file: optional string
    -y: optional switch
    --yes: optional switch
    --advertise-addr: optional string
    --listen-addr: optional string
skep backup schedule:
  takes:
    argument 1: optional string
    --repository: optional string
    --password: optional string
    --credentials: optional string
    --ssh-key: optional string
    --known-hosts: optional string
    --ca: optional string
    --keep: optional string
    --timezone: optional string
    --teams: optional switch
    --no-teams: optional switch
    --stacks: optional switch
    --no-stacks: optional switch
    -y: optional switch
    --yes: optional switch
    -d: optional switch
    --detach: optional switch
    --remove: optional switch
    --json: optional switch
skep backup sheet:
  takes:
    --with-secrets: optional switch
    --json: optional switch
skep backup to:
  takes:
    argument 1: string
    --password-file: optional string
    --credentials-file: optional string
    --ssh-key-file: optional string
    --known-hosts-file: optional string
    --ca-file: optional string
    --schedule: optional string
    --sheet: optional string
    --without: optional string
    -y: optional switch
    --yes: optional switch
skep completion:
  takes:
    argument 1: '"bash" | "fish" | "zsh"'
skep config: {}
skep config create:
  takes:
    argument 1: string
    argument 2: string
    -l: optional string
    --label: optional string
skep config history:
  takes:
    argument 1: string
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep config inspect:
  takes:
    argument 1: string
    more arguments: optional string
    --format: optional string
    --json: optional switch
skep config list:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
    -f: optional string
    --filter: optional string
    --show-values: optional switch
skep config ls:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
    -f: optional string
    --filter: optional string
    --show-values: optional switch
skep config remove:
  takes:
    argument 1: string
    more arguments: optional string
skep config rm:
  takes:
    argument 1: string
    more arguments: optional string
skep config set:
  takes:
    argument 1: string
    argument 2: optional string
skep context: {}
skep context clear: {}
skep context show: {}
skep context update:
  takes:
    argument 1: string
    argument 2: string
skep context use:
  takes:
    argument 1: string
skep cron: {}
skep cron history:
  takes:
    argument 1: string
    --format: optional string
    --json: optional switch
skep cron list:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep cron ls:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep cron pause:
  takes:
    argument 1: string
    more arguments: optional string
skep cron resume:
  takes:
    argument 1: string
    more arguments: optional string
skep cron run:
  takes:
    argument 1: string
    -d: optional switch
    --detach: optional switch
skep diff:
  takes:
    argument 1: optional string
    --build: optional switch
    --no-build: optional switch
    -c: optional string
    --compose-file: optional string
    --env-file: optional string
    --set: optional string
    --images-from: optional none | string
    --profile: optional string
    --pull: optional "always" | "missing" | "never" | none
    --resolve-image: optional "always" | "changed" | "never"
    -f: optional string
    --file: optional string
    -p: optional string
    --project-name: optional string
    --show-values: optional switch
    --json: optional switch
    --exit-code: optional switch
skep down:
  takes:
    argument 1: optional string
    -f: optional string
    --file: optional string
    -p: optional string
    --project-name: optional string
    --env-file: optional string
    --careful: optional switch
    -y: optional switch
    --yes: optional switch
    -v: optional switch
    --volumes: optional switch
    --remove-orphans: optional switch
    --discard-anon-volumes: optional switch
    --timeout: optional string
skep env: {}
skep env export:
  takes:
    -f: optional string
    --file: optional string
    -p: optional string
    --project-name: optional string
    --previews: optional switch
skep env import:
  takes:
    argument 1: string
    -f: optional string
    --file: optional string
    -p: optional string
    --project-name: optional string
    --previews: optional switch
    --careful: optional switch
    -y: optional switch
    --yes: optional switch
    --no-deploy: optional switch
    -d: optional switch
    --detach: optional switch
    --timeout: optional string
skep env list:
  takes:
    -f: optional string
    --file: optional string
    -p: optional string
    --project-name: optional string
    --previews: optional switch
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
    --show-values: optional switch
skep env ls:
  takes:
    -f: optional string
    --file: optional string
    -p: optional string
    --project-name: optional string
    --previews: optional switch
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
    --show-values: optional switch
skep env remove:
  takes:
    argument 1: optional string
    more arguments: optional string
    -f: optional string
    --file: optional string
    -p: optional string
    --project-name: optional string
    --previews: optional switch
    --careful: optional switch
    -y: optional switch
    --yes: optional switch
    --no-deploy: optional switch
    -d: optional switch
    --detach: optional switch
    --timeout: optional string
    --all: optional switch
skep env rm:
  takes:
    argument 1: optional string
    more arguments: optional string
    -f: optional string
    --file: optional string
    -p: optional string
    --project-name: optional string
    --previews: optional switch
    --careful: optional switch
    -y: optional switch
    --yes: optional switch
    --no-deploy: optional switch
    -d: optional switch
    --detach: optional switch
    --timeout: optional string
    --all: optional switch
skep env set:
  takes:
    argument 1: string
    more arguments: optional string
    -f: optional string
    --file: optional string
    -p: optional string
    --project-name: optional string
    --previews: optional switch
    --careful: optional switch
    -y: optional switch
    --yes: optional switch
    --no-deploy: optional switch
    -d: optional switch
    --detach: optional switch
    --timeout: optional string
skep events:
  takes:
    -f: optional string
    --filter: optional string
    --since: optional string
    --until: optional string
    --json: optional switch
    --format: optional string
skep exec:
  takes:
    argument 1: string
    argument 2: string
    more arguments: optional string
    -i: optional switch
    --interactive: optional switch
    -t: optional switch
    --tty: optional switch
    -e: optional string
    --env: optional string
    -w: optional string
    --workdir: optional string
    -u: optional string
    --user: optional string
    --json: optional switch
skep forward:
  takes:
    argument 1: string
    argument 2: string
    more arguments: optional string
    --address: optional string
skep http: {}
skep http acme:
  takes:
    --format: optional string
    --json: optional switch
    --email: optional string
    --directory: optional string
    --ca: optional string
    --eab-kid: optional string
    --eab-key-file: optional string
    --self-check: optional switch
    --no-self-check: optional switch
    --retry: optional switch
    --off: optional switch
skep http address: {}
skep http address add:
  takes:
    argument 1: string
    --interface: optional string
    --script: optional switch
    --ask-leader: optional switch
skep http address list:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep http address ls:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep http address remove:
  takes:
    argument 1: string
    more arguments: optional string
skep http address rm:
  takes:
    argument 1: string
    more arguments: optional string
skep http ca:
  takes:
    --format: optional string
    --json: optional switch
skep http claim: {}
skep http claim list:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep http claim ls:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep http claim remove:
  takes:
    argument 1: string
    more arguments: optional string
skep http claim rm:
  takes:
    argument 1: string
    more arguments: optional string
skep http edges:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep http list:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep http logs:
  takes:
    argument 1: optional string
    more arguments: optional string
    --since: optional string
    --until: optional string
    --status: optional string
    --slower: optional string
    --grep: optional string
    -i: optional switch
    --ignore-case: optional switch
    -F: optional switch
    --fixed-strings: optional switch
    -n: optional string
    --tail: optional string
    --json: optional switch
skep http ls:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep http password:
  takes:
    argument 1: string
    more arguments: optional string
skep http trust:
  takes:
    argument 1: optional string
    more arguments: optional string
    --header: optional string
    --proxy-protocol: optional switch
    --none: optional switch
skep image: {}
skep image ls:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep image prune:
  takes:
    --json: optional switch
skep image push:
  takes:
    argument 1: string
    more arguments: optional string
    --stack: string
skep image rm:
  takes:
    argument 1: string
    more arguments: optional string
    --stack: string
skep info:
  takes:
    --format: optional string
    --json: optional switch
skep init:
  takes:
    --advertise-addr: optional string
    --listen-addr: optional string
    --data-path-addr: optional string
    --availability: optional string
    --force-new-cluster: optional switch
    --autolock: optional switch
    --cert-expiry: optional string
    --task-history-limit: optional string
    --dispatcher-heartbeat: optional string
    --snapshot-interval: optional string
    --max-snapshots: optional string
    --data-path-port: optional string
    --default-addr-pool: optional string
    --default-addr-pool-mask-length: optional string
    --trusted-links: optional string
skep join:
  takes:
    argument 1: string
    --advertise-addr: optional string
    --listen-addr: optional string
    --data-path-addr: optional string
    --availability: optional string
    --token: string
skep join-token:
  takes:
    argument 1: string
    --rotate: optional switch
    -q: optional switch
    --quiet: optional switch
skep leave:
  takes:
    -f: optional switch
    --force: optional switch
skep local: {}
skep local down:
  takes:
    --folder: optional string
skep local up:
  takes:
    --managers: optional string
    --workers: optional string
    --subnet: optional string
    --port: optional string
    --engine: optional string
    --redis: optional string
    --bare: optional switch
    --folder: optional string
skep login:
  takes:
    argument 1: string
    --name: optional string
    --fingerprint: optional string
    --token-file: optional string
    --audience: optional string
    --as: optional string
skep logs:
  takes:
    argument 1: optional string
    more arguments: optional string
    -f: optional switch
    --follow: optional switch
    --since: optional string
    --until: optional string
    -n: optional string
    --tail: optional string
    -t: optional switch
    --timestamps: optional switch
    --raw: optional switch
    --grep: optional string
    -i: optional switch
    --ignore-case: optional switch
    -F: optional switch
    --fixed-strings: optional switch
    --json: optional switch
skep migrate: {}
skep migrate back:
  takes:
    argument 1: optional string
    more arguments: optional string
    --engine: optional string
    -y: optional switch
    --yes: optional switch
    --timeout: optional string
    --force: optional switch
skep migrate check:
  takes:
    --engine: optional string
    --json: optional switch
skep migrate finish:
  takes:
    --engine: optional string
    -y: optional switch
    --yes: optional switch
    -o: optional string
    --output: optional string
skep migrate import:
  takes:
    --engine: optional string
    --subnet: optional string
skep migrate move:
  takes:
    argument 1: optional string
    more arguments: optional string
    --engine: optional string
    -y: optional switch
    --yes: optional switch
    --timeout: optional string
    --force: optional switch
skep migrate status:
  takes:
    --engine: optional string
    --format: optional string
    --json: optional switch
skep network: {}
skep network doctor:
  takes:
    --format: optional string
    --json: optional switch
skep node: {}
skep node add:
  takes:
    argument 1: string
    more arguments: optional string
    --role: optional "manager" | "worker"
    --sudo-password-file: optional string
    --network: optional string
    --package: optional string
    --dry-run: optional switch
    -y: optional switch
    --yes: optional switch
skep node demote:
  takes:
    argument 1: string
    more arguments: optional string
skep node inspect:
  takes:
    argument 1: string
    more arguments: optional string
    --format: optional string
    --json: optional switch
skep node list:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
    -f: optional string
    --filter: optional string
skep node ls:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
    -f: optional string
    --filter: optional string
skep node promote:
  takes:
    argument 1: string
    more arguments: optional string
skep node ps:
  takes:
    argument 1: optional string
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
    -f: optional string
    --filter: optional string
    --show-values: optional switch
    --no-trunc: optional switch
skep node reboot:
  takes:
    argument 1: optional string
    more arguments: optional string
    --all: optional switch
    --upgrade: optional switch
    --if-needed: optional switch
    --cancel: optional switch
    --machine: optional string
    --unlock-key-file: optional string
    --timeout: optional string
    --sudo-password-file: optional string
    --dry-run: optional switch
    -y: optional switch
    --yes: optional switch
skep node remove:
  takes:
    argument 1: string
    more arguments: optional string
    -f: optional switch
    --force: optional switch
skep node replace:
  takes:
    argument 1: string
    argument 2: string
    argument 3: optional string
    more arguments: optional string
    -y: optional switch
    --yes: optional switch
    --dry-run: optional switch
    --abandon-data: optional switch
    --timeout: optional string
    --sudo-password-file: optional string
    --network: optional string
    --package: optional string
skep node retire:
  takes:
    argument 1: string
    argument 2: optional string
    more arguments: optional string
    -y: optional switch
    --yes: optional switch
    --dry-run: optional switch
    --abandon-data: optional switch
    --timeout: optional string
skep node rm:
  takes:
    argument 1: string
    more arguments: optional string
    -f: optional switch
    --force: optional switch
skep node update:
  takes:
    argument 1: string
    --careful: optional switch
    -y: optional switch
    --yes: optional switch
    --role: optional string
    --availability: optional string
    --label-add: optional string
    --label-rm: optional string
skep notify: {}
skep notify add:
  takes:
    argument 1: optional string
    --url-file: optional string
    --name: optional string
    --format: optional "discord" | "json" | "ntfy" | "slack"
    --severity: optional "critical" | "warning"
    --deploys: optional switch
    --logs: optional switch
    --heartbeat: optional switch
    --ca: optional string
    --json: optional switch
skep notify list:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep notify ls:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep notify remove:
  takes:
    argument 1: string
    more arguments: optional string
skep notify rm:
  takes:
    argument 1: string
    more arguments: optional string
skep notify test:
  takes:
    argument 1: optional string
    more arguments: optional string
    --json: optional switch
skep plan:
  takes:
    argument 1: string
    more arguments: optional string
    --show-values: optional switch
    --json: optional switch
    --exit-code: optional switch
skep preview: {}
skep preview disable:
  takes:
    argument 1: string
skep preview enable:
  takes:
    argument 1: string
    --domain: optional string
    --tls: optional string
    --acme: optional switch
    --auth: optional string
    --max: optional string
    --expires: optional string
    --share: optional string
    --share-rm: optional string
    --path: optional none | string
    --socket: optional string
    --device: optional string
    --capability: optional string
    --allow: optional string
    --network: optional string
    --secret: optional string
    --config: optional string
    --volume: optional none | string
    --service: optional string
    --signal: optional string
    --log-driver: optional string
    --label: optional string
    --path-rm: optional none | string
    --socket-rm: optional string
    --device-rm: optional string
    --capability-rm: optional string
    --allow-rm: optional string
    --network-rm: optional string
    --secret-rm: optional string
    --config-rm: optional string
    --volume-rm: optional none | string
    --service-rm: optional string
    --signal-rm: optional string
    --log-driver-rm: optional string
    --label-rm: optional string
    --json: optional switch
skep preview list:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep preview ls:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep preview remove:
  takes:
    argument 1: string
    more arguments: optional string
    -p: optional string
    --project-name: optional string
    --if-exists: optional switch
skep preview rm:
  takes:
    argument 1: string
    more arguments: optional string
    -p: optional string
    --project-name: optional string
    --if-exists: optional switch
skep ps:
  takes:
    argument 1: optional string
    more arguments: optional string
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
    -f: optional string
    --filter: optional string
    --show-values: optional switch
    --no-trunc: optional switch
    -a: optional switch
    --all: optional switch
skep raft: {}
skep raft check:
  takes:
    --format: optional string
    --json: optional switch
skep raft repair:
  takes:
    --from: string
    --backup-dir: optional string
skep raft resume: {}
skep raft status:
  takes:
    --format: optional string
    --json: optional switch
skep rebalance:
  takes:
    argument 1: optional string
    more arguments: optional string
    --dry-run: optional switch
    --json: optional switch
    -d: optional switch
    --detach: optional switch
skep reconnect:
  takes:
    argument 1: optional string
    more arguments: optional string
    --advertise-addr: optional string
    --listen-addr: optional string
    --data-path-addr: optional string
skep recover:
  takes:
    argument 1: optional string
    more arguments: optional string
    --repository: optional string
    --password-file: optional string
    --credentials-file: optional string
    --ssh-key-file: optional string
    --known-hosts-file: optional string
    --ca-file: optional string
    --snapshot: optional string
    --lost: optional string
    --alive: optional string
    --only: optional string
    --take: optional string
    --start: optional string
    --without-images: optional switch
    --advertise-addr: optional string
    --listen-addr: optional string
    --dry-run: optional switch
    -y: optional switch
    --yes: optional switch
    --name: optional string
    --managers: optional string
    --sudo-password-file: optional string
    --network: optional string
    --package: optional string
skep restart:
  takes:
    argument 1: optional string
    more arguments: optional string
    -f: optional string
    --file: optional string
    -p: optional string
    --project-name: optional string
    --env-file: optional string
    --careful: optional switch
    -y: optional switch
    --yes: optional switch
    -d: optional switch
    --detach: optional switch
    --discard-anon-volumes: optional switch
    --timeout: optional string
skep run:
  takes:
    argument 1: string
    argument 2: optional string
    more arguments: optional string
    -d: optional switch
    --detach: optional switch
    --rm: optional switch
    -e: optional string
    --env: optional string
    --env-from-file: optional string
    --entrypoint: optional string
    -u: optional string
    --user: optional string
    -w: optional string
    --workdir: optional string
    -v: optional string
    --volume: optional string
    -l: optional string
    --label: optional string
    --cap-add: optional string
    --cap-drop: optional string
    --write-volumes: optional switch
    -i: optional switch
    --interactive: optional switch
    --no-interactive: optional switch
    -t: optional switch
    --tty: optional switch
    -T: optional switch
    --no-tty: optional switch
    --build: optional switch
    --no-deps: optional switch
    -q: optional switch
    --quiet: optional switch
    --no-TTY: optional switch
    --interactive=false: optional switch
    --quiet-pull: optional switch
    --quiet-build: optional switch
    --remove-orphans: optional switch
    --profile: optional string
    --publish: optional string
    -P: optional switch
    --service-ports: optional switch
    --use-aliases: optional switch
    --name: optional string
    --pull: optional string
    --careful: optional switch
    -y: optional switch
    --yes: optional switch
    -f: optional string
    --file: optional string
    -p: optional string
    --project-name: optional string
    --env-file: optional string
skep scale:
  takes:
    argument 1: string
    more arguments: optional string
    -d: optional switch
    --detach: optional switch
    -q: optional switch
    --quiet: optional switch
    --timeout: optional string
    --careful: optional switch
    -y: optional switch
    --yes: optional switch
    -f: optional string
    --file: optional string
    -p: optional string
    --project-name: optional string
    --env-file: optional string
skep secret: {}
skep secret create:
  takes:
    argument 1: string
    argument 2: string
    -l: optional string
    --label: optional string
skep secret history:
  takes:
    argument 1: string
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep secret inspect:
  takes:
    argument 1: string
    more arguments: optional string
    --format: optional string
    --json: optional switch
skep secret list:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
    -f: optional string
    --filter: optional string
    --show-values: optional switch
skep secret ls:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
    -f: optional string
    --filter: optional string
    --show-values: optional switch
skep secret remove:
  takes:
    argument 1: string
    more arguments: optional string
skep secret rm:
  takes:
    argument 1: string
    more arguments: optional string
skep secret set:
  takes:
    argument 1: string
    argument 2: optional string
skep service: {}
skep service accept-data:
  takes:
    argument 1: string
    more arguments: optional string
skep service create:
  takes:
    argument 1: string
    argument 2: optional string
    more arguments: optional string
    --name: optional string
    --mode: optional string
    --replicas: optional string
    --max-concurrent: optional string
    --env-file: optional string
    --entrypoint: optional string
    -w: optional string
    --workdir: optional string
    -u: optional none | string
    --user: optional none | string
    --hostname: optional string
    -t: optional switch
    --tty: optional switch
    --init: optional switch
    --read-only: optional switch
    --stop-signal: optional string
    --stop-grace-period: optional string
    --isolation: optional string
    --oom-score-adj: optional string
    --replicas-max-per-node: optional string
    --limit-cpu: optional string
    --limit-memory: optional string
    --limit-pids: optional string
    --memory-swap: optional string
    --memory-swappiness: optional string
    --reserve-cpu: optional string
    --reserve-memory: optional string
    --endpoint-mode: optional string
    --restart-condition: optional string
    --restart-delay: optional string
    --restart-max-attempts: optional string
    --restart-window: optional string
    --health-cmd: optional string
    --no-healthcheck: optional switch
    --health-interval: optional string
    --health-timeout: optional string
    --health-start-period: optional string
    --health-start-interval: optional string
    --health-retries: optional string
    --log-driver: optional string
    --update-parallelism: optional string
    --update-delay: optional string
    --update-monitor: optional string
    --update-failure-action: optional string
    --update-max-failure-ratio: optional string
    --update-order: optional string
    --rollback-parallelism: optional string
    --rollback-delay: optional string
    --rollback-monitor: optional string
    --rollback-failure-action: optional string
    --rollback-max-failure-ratio: optional string
    --rollback-order: optional string
    -l: optional string
    --label: optional string
    --container-label: optional string
    -e: optional string
    --env: optional string
    --group: optional string
    --cap-add: optional string
    --cap-drop: optional string
    --sysctl: optional string
    --log-opt: optional string
    --ulimit: optional none | string
    --mount: optional string
    --host: optional string
    --secret: optional string
    --config: optional string
    --dns: optional string
    --dns-option: optional string
    --dns-search: optional string
    --constraint: optional string
    --placement-pref: optional string
    --generic-resource: optional string
    --network: optional string
    -p: optional none | string
    --publish: optional none | string
    --no-resolve-image: optional switch
    -d: optional switch
    --detach: optional switch
    -q: optional switch
    --quiet: optional switch
    --timeout: optional string
    --careful: optional switch
    -y: optional switch
    --yes: optional switch
    --with-registry-auth: optional none | string
skep service history:
  takes:
    argument 1: string
    --format: optional string
    --json: optional switch
skep service inspect:
  takes:
    argument 1: string
    more arguments: optional string
    --format: optional string
    --json: optional switch
skep service list:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
    -f: optional string
    --filter: optional string
    --show-values: optional switch
skep service logs:
  takes:
    argument 1: string
    -f: optional switch
    --follow: optional switch
    --since: optional string
    --until: optional string
    -n: optional string
    --tail: optional string
    -t: optional switch
    --timestamps: optional switch
    --raw: optional switch
skep service ls:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
    -f: optional string
    --filter: optional string
    --show-values: optional switch
skep service ps:
  takes:
    argument 1: string
    more arguments: optional string
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
    -f: optional string
    --filter: optional string
    --show-values: optional switch
    --no-trunc: optional switch
skep service remove:
  takes:
    argument 1: string
    more arguments: optional string
skep service restart:
  takes:
    argument 1: string
    more arguments: optional string
    -d: optional switch
    --detach: optional switch
    -q: optional switch
    --quiet: optional switch
    --timeout: optional string
    --careful: optional switch
    -y: optional switch
    --yes: optional switch
skep service rm:
  takes:
    argument 1: string
    more arguments: optional string
skep service rollback:
  takes:
    argument 1: string
    -d: optional switch
    --detach: optional switch
    -q: optional switch
    --quiet: optional switch
    --timeout: optional string
    --careful: optional switch
    -y: optional switch
    --yes: optional switch
    --to: optional string
skep service scale:
  takes:
    argument 1: string
    more arguments: optional string
    -d: optional switch
    --detach: optional switch
    -q: optional switch
    --quiet: optional switch
    --timeout: optional string
    --careful: optional switch
    -y: optional switch
    --yes: optional switch
skep service update:
  takes:
    argument 1: string
    --image: optional string
    --args: optional string
    --replicas: optional string
    --max-concurrent: optional string
    --force: optional switch
    --rollback: optional switch
    --entrypoint: optional string
    -w: optional string
    --workdir: optional string
    -u: optional none | string
    --user: optional none | string
    --hostname: optional string
    -t: optional switch
    --tty: optional switch
    --init: optional switch
    --read-only: optional switch
    --stop-signal: optional string
    --stop-grace-period: optional string
    --isolation: optional string
    --oom-score-adj: optional string
    --replicas-max-per-node: optional string
    --limit-cpu: optional string
    --limit-memory: optional string
    --limit-pids: optional string
    --memory-swap: optional string
    --memory-swappiness: optional string
    --reserve-cpu: optional string
    --reserve-memory: optional string
    --endpoint-mode: optional string
    --restart-condition: optional string
    --restart-delay: optional string
    --restart-max-attempts: optional string
    --restart-window: optional string
    --health-cmd: optional string
    --no-healthcheck: optional switch
    --health-interval: optional string
    --health-timeout: optional string
    --health-start-period: optional string
    --health-start-interval: optional string
    --health-retries: optional string
    --log-driver: optional string
    --update-parallelism: optional string
    --update-delay: optional string
    --update-monitor: optional string
    --update-failure-action: optional string
    --update-max-failure-ratio: optional string
    --update-order: optional string
    --rollback-parallelism: optional string
    --rollback-delay: optional string
    --rollback-monitor: optional string
    --rollback-failure-action: optional string
    --rollback-max-failure-ratio: optional string
    --rollback-order: optional string
    --label-add: optional string
    --label-rm: optional string
    --container-label-add: optional string
    --container-label-rm: optional string
    --env-add: optional string
    --env-rm: optional string
    --group-add: optional string
    --group-rm: optional string
    --cap-add: optional string
    --cap-add-add: optional string
    --cap-add-rm: optional string
    --cap-drop: optional string
    --cap-drop-add: optional string
    --cap-drop-rm: optional string
    --sysctl-add: optional string
    --sysctl-rm: optional string
    --log-opt: optional string
    --log-opt-add: optional string
    --log-opt-rm: optional string
    --ulimit-add: optional none | string
    --ulimit-rm: optional string
    --mount-add: optional string
    --mount-rm: optional string
    --host-add: optional string
    --host-rm: optional string
    --secret-add: optional string
    --secret-rm: optional string
    --config-add: optional string
    --config-rm: optional string
    --dns-add: optional string
    --dns-rm: optional string
    --dns-option-add: optional string
    --dns-option-rm: optional string
    --dns-search-add: optional string
    --dns-search-rm: optional string
    --constraint-add: optional string
    --constraint-rm: optional string
    --placement-pref-add: optional string
    --placement-pref-rm: optional string
    --generic-resource-add: optional string
    --generic-resource-rm: optional string
    --network-add: optional string
    --network-rm: optional string
    --publish-add: optional none | string
    --publish-rm: optional string
    --no-resolve-image: optional switch
    -d: optional switch
    --detach: optional switch
    -q: optional switch
    --quiet: optional switch
    --timeout: optional string
    --careful: optional switch
    -y: optional switch
    --yes: optional switch
    --with-registry-auth: optional none | string
skep settings: {}
skep settings get:
  takes:
    argument 1: '"autolock" | "careful" | "cert-expiry" | "cluster-name" | "dispatcher-heartbeat" | "http-access-log" | "image-copies" | "log-limit" | "max-snapshots" | "metrics-port" | "network-encryption" | "network-ingress" | "snapshot-interval" | "task-history-limit" | "task-limit" | "trusted-links" | "volume-policy"'
    --format: optional string
    --json: optional switch
skep settings list:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep settings ls:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep settings set: {}
skep settings set autolock:
  takes:
    argument 1: '"off" | "on"'
skep settings set careful:
  takes:
    argument 1: '"off" | "on"'
skep settings set cert-expiry:
  takes:
    argument 1: string
skep settings set cluster-name:
  takes:
    argument 1: string
skep settings set dispatcher-heartbeat:
  takes:
    argument 1: string
skep settings set http-access-log:
  takes:
    argument 1: '"off" | "on"'
skep settings set image-copies:
  takes:
    argument 1: '"off" | "on"'
skep settings set log-limit:
  takes:
    argument 1: string
skep settings set max-snapshots:
  takes:
    argument 1: string
skep settings set metrics-port:
  takes:
    argument 1: '"off" | "on"'
skep settings set network-encryption:
  takes:
    argument 1: '"off" | "on"'
skep settings set network-ingress:
  takes:
    argument 1: '"closed" | "open"'
skep settings set snapshot-interval:
  takes:
    argument 1: string
skep settings set task-history-limit:
  takes:
    argument 1: string
skep settings set task-limit:
  takes:
    argument 1: string
skep settings set trusted-links:
  takes:
    argument 1: string
skep settings set volume-policy:
  takes:
    argument 1: '"anywhere" | "home"'
skep setup:
  takes:
    argument 1: string
    more arguments: optional string
    --name: optional string
    --managers: optional string
    --encrypt: optional switch
    --no-encrypt: optional switch
    --sudo-password-file: optional string
    --network: optional string
    --package: optional string
    --dry-run: optional switch
    -y: optional switch
    --yes: optional switch
skep stack: {}
skep stack deploy:
  takes:
    argument 1: string
    --build: optional switch
    --no-build: optional switch
    -c: optional string
    --compose-file: optional string
    --env-file: optional string
    --set: optional string
    --images-from: optional none | string
    --profile: optional string
    --pull: optional "always" | "missing" | "never" | none
    --resolve-image: optional "always" | "changed" | "never"
    --careful: optional switch
    -y: optional switch
    --yes: optional switch
    --dry-run: optional switch
    --no-cache: optional switch
    --prune: optional switch
    -V: optional switch
    --renew-anon-volumes: optional switch
    --end-steps: optional switch
    --with-registry-auth: optional switch
    --timeout: optional string
    --wait: optional switch
    --strict: optional switch
skep stack down:
  takes:
    argument 1: string
    more arguments: optional string
    --timeout: optional string
skep stack history:
  takes:
    argument 1: string
    --format: optional string
    --json: optional switch
skep stack list:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep stack ls:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep stack ps:
  takes:
    argument 1: string
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
    -f: optional string
    --filter: optional string
    --show-values: optional switch
    --no-trunc: optional switch
skep stack remove:
  takes:
    argument 1: string
    more arguments: optional string
    --timeout: optional string
skep stack rm:
  takes:
    argument 1: string
    more arguments: optional string
    --timeout: optional string
skep stack rollback:
  takes:
    argument 1: string
    --format: optional string
    --json: optional switch
    --careful: optional switch
    -y: optional switch
    --yes: optional switch
    --to: optional string
    -d: optional switch
    --detach: optional switch
    --end-steps: optional switch
    --timeout: optional string
skep start:
  takes:
    argument 1: optional string
    more arguments: optional string
    -f: optional string
    --file: optional string
    -p: optional string
    --project-name: optional string
    --env-file: optional string
    --careful: optional switch
    -y: optional switch
    --yes: optional switch
    -d: optional switch
    --detach: optional switch
    --discard-anon-volumes: optional switch
    --timeout: optional string
skep status:
  takes:
    -w: optional switch
    --watch: optional switch
    --json: optional switch
    -v: optional switch
    --verbose: optional switch
    --fail-on: optional "critical" | "warning"
    --without: optional string
skep stop:
  takes:
    argument 1: optional string
    more arguments: optional string
    -f: optional string
    --file: optional string
    -p: optional string
    --project-name: optional string
    --env-file: optional string
    --careful: optional switch
    -y: optional switch
    --yes: optional switch
    -d: optional switch
    --detach: optional switch
    --discard-anon-volumes: optional switch
    --timeout: optional string
skep top:
  takes:
    argument 1: optional string
    --format: optional string
    --json: optional switch
    --no-stream: optional switch
    --interval: optional string
skep trace:
  takes:
    argument 1: string
    --json: optional switch
skep ui:
  takes:
    --port: optional string
    --no-open: optional switch
    --folder: optional string
skep ui token: {}
skep ui token create:
  takes:
    --role: optional string
    --stack: optional string
    --expires: optional string
    --name: optional string
    --json: optional switch
skep ui token list:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep ui token ls:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep ui token remove:
  takes:
    argument 1: string
    more arguments: optional string
skep ui token rm:
  takes:
    argument 1: string
    more arguments: optional string
skep unlock:
  takes:
    argument 1: string
skep unlock-key:
  takes:
    --rotate: optional switch
    -q: optional switch
    --quiet: optional switch
skep up:
  takes:
    argument 1: optional string
    --build: optional switch
    --no-build: optional switch
    -c: optional string
    --compose-file: optional string
    --env-file: optional string
    --set: optional string
    --images-from: optional none | string
    --profile: optional string
    --pull: optional "always" | "missing" | "never" | none
    --resolve-image: optional "always" | "changed" | "never"
    --careful: optional switch
    -y: optional switch
    --yes: optional switch
    --dry-run: optional switch
    --no-cache: optional switch
    --prune: optional switch
    -V: optional switch
    --renew-anon-volumes: optional switch
    --end-steps: optional switch
    --with-registry-auth: optional switch
    --timeout: optional string
    --preview: optional string
    --empty: optional switch
    --reset-data: optional switch
    --json: optional switch
    -f: optional string
    --file: optional string
    -p: optional string
    --project-name: optional string
    -d: optional switch
    --detach: optional switch
    --rollback: optional switch
    --remove-orphans: optional switch
    --wait: optional switch
skep update: {}
skep update abort:
  takes:
    argument 1: string
    more arguments: optional string
    -d: optional switch
    --detach: optional switch
    -q: optional switch
    --quiet: optional switch
    --timeout: optional string
skep update pause:
  takes:
    argument 1: string
    more arguments: optional string
skep update promote:
  takes:
    argument 1: string
    more arguments: optional string
    -d: optional switch
    --detach: optional switch
    -q: optional switch
    --quiet: optional switch
    --timeout: optional string
skep update resume:
  takes:
    argument 1: string
    more arguments: optional string
    -d: optional switch
    --detach: optional switch
    -q: optional switch
    --quiet: optional switch
    --timeout: optional string
skep upgrade:
  takes:
    argument 1: optional string
    more arguments: optional string
    --package: optional string
    --skip: optional string
    --backup: optional string
    --timeout: optional string
    --sudo-password-file: optional string
    --dry-run: optional switch
    -y: optional switch
    --yes: optional switch
skep version:
  takes:
    --format: optional string
    --json: optional switch
skep volume: {}
skep volume backup:
  takes:
    argument 1: optional string
    --stack: optional none | string
    -d: optional switch
    --detach: optional switch
    --cancel: optional switch
    --new-repository: optional switch
    --accept-size: optional switch
    --accept-stop: optional switch
    --json: optional switch
skep volume discard:
  takes:
    argument 1: string
    --copy: optional string
    -y: optional switch
    --yes: optional switch
skep volume extract:
  takes:
    argument 1: string
    argument 2: string
    argument 3: optional string
    --snapshot: optional string
    --at: optional string
    --node: optional string
    --repository: optional string
    --password: optional string
    --credentials: optional string
    --ssh-key: optional string
    --known-hosts: optional string
    --ca: optional string
skep volume forget:
  takes:
    argument 1: string
    more arguments: optional string
    --careful: optional switch
    -y: optional switch
    --yes: optional switch
skep volume import:
  takes:
    argument 1: string
    argument 2: string
    --node: optional string
skep volume leave:
  takes:
    argument 1: string
    more arguments: optional string
skep volume list:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep volume ls:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep volume move:
  takes:
    argument 1: string
    argument 2: optional string
    --dry-run: optional switch
    -d: optional switch
    --detach: optional switch
    --cancel: optional switch
    --json: optional switch
skep volume moves:
  takes:
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
skep volume remove:
  takes:
    argument 1: string
    more arguments: optional string
    --node: optional string
    -y: optional switch
    --yes: optional switch
skep volume restore:
  takes:
    argument 1: optional string
    more arguments: optional string
    --careful: optional switch
    -y: optional switch
    --yes: optional switch
    --stack: optional none | string
    --snapshot: optional string
    --at: optional string
    --from: optional string
    --node: optional string
    --home-is-off: optional switch
    --dry-run: optional switch
    -d: optional switch
    --detach: optional switch
    --json: optional switch
    --repository: optional string
    --password: optional string
    --credentials: optional string
    --ssh-key: optional string
    --known-hosts: optional string
    --ca: optional string
skep volume rm:
  takes:
    argument 1: string
    more arguments: optional string
    --node: optional string
    -y: optional switch
    --yes: optional switch
skep volume snapshots:
  takes:
    argument 1: string
    --node: optional string
    --format: optional string
    --json: optional switch
    -q: optional switch
    --quiet: optional switch
    --repository: optional string
    --password: optional string
    --credentials: optional string
    --ssh-key: optional string
    --known-hosts: optional string
    --ca: optional string
skep volume use:
  takes:
    argument 1: string
    more arguments: optional string
    --careful: optional switch
    -y: optional switch
    --yes: optional switch
    --copy: optional string
    -d: optional switch
    --detach: optional switch
skep why:
  takes:
    argument 1: string
    --json: optional switch
skepd:
  takes:
    --config-file: optional string
    key config-file: optional string
    SKEPD_CONFIG_FILE: optional string
    --host: optional strings
    -H: optional strings
    key hosts: optional strings
    SKEPD_HOST: optional strings
    --engine: optional string
    key engine: optional string
    SKEPD_ENGINE: optional string
    --runtime: optional "auto" | "docker" | "fake" | "process"
    key runtime: optional "auto" | "docker" | "fake" | "process"
    SKEPD_RUNTIME: optional "auto" | "docker" | "fake" | "process"
    --data-root: optional string
    key data-root: optional string
    SKEPD_DATA_ROOT: optional string
    --exec-root: optional string
    key exec-root: optional string
    SKEPD_EXEC_ROOT: optional string
    --pidfile: optional string
    -p: optional string
    key pidfile: optional string
    SKEPD_PIDFILE: optional string
    --group: optional string
    -G: optional string
    key group: optional string
    SKEPD_GROUP: optional string
    --hostname: optional string
    key hostname: optional string
    SKEPD_HOSTNAME: optional string
    --metrics-addr: optional string
    key metrics-addr: optional string
    SKEPD_METRICS_ADDR: optional string
    --ui-addr: optional string
    key ui-addr: optional string
    SKEPD_UI_ADDR: optional string
    --ui-tls-cert: optional string
    key ui-tls-cert: optional string
    SKEPD_UI_TLS_CERT: optional string
    --ui-tls-key: optional string
    key ui-tls-key: optional string
    SKEPD_UI_TLS_KEY: optional string
    --redis: optional string
    key redis: optional string
    SKEPD_REDIS: optional string
    --usage-interval: optional duration
    key usage-interval: optional duration
    SKEPD_USAGE_INTERVAL: optional duration
    --history-size: optional size
    key history-size: optional size
    SKEPD_HISTORY_SIZE: optional size
    --kept-logs-size: optional size
    key kept-logs-size: optional size
    SKEPD_KEPT_LOGS_SIZE: optional size
    --kept-logs-life: optional duration
    key kept-logs-life: optional duration
    SKEPD_KEPT_LOGS_LIFE: optional duration
    --local-backup-interval: optional duration
    key local-backup-interval: optional duration
    SKEPD_LOCAL_BACKUP_INTERVAL: optional duration
    --raft-port: optional string
    key raft-port: optional string
    SKEPD_RAFT_PORT: optional string
    --registry-port: optional string
    key registry-port: optional string
    SKEPD_REGISTRY_PORT: optional string
    --unused-image-life: optional duration
    key unused-image-life: optional duration
    SKEPD_UNUSED_IMAGE_LIFE: optional duration
    --wireguard-port: optional string
    key wireguard-port: optional string
    SKEPD_WIREGUARD_PORT: optional string
    --wireguard-key-period: optional duration
    key wireguard-key-period: optional duration
    SKEPD_WIREGUARD_KEY_PERIOD: optional duration
    --label: optional strings
    key labels: optional strings
    SKEPD_LABEL: optional strings
    --node-generic-resource: optional strings
    key node-generic-resources: optional strings
    SKEPD_NODE_GENERIC_RESOURCE: optional strings
    --default-address-pool: optional strings
    key default-address-pools: optional strings
    SKEPD_DEFAULT_ADDRESS_POOL: optional strings
    --swarm-default-advertise-addr: optional string
    key swarm-default-advertise-addr: optional string
    SKEPD_SWARM_DEFAULT_ADVERTISE_ADDR: optional string
    --tls: optional boolean
    key tls: optional boolean
    SKEPD_TLS: optional boolean
    --tlsverify: optional boolean
    key tlsverify: optional boolean
    SKEPD_TLSVERIFY: optional boolean
    --tlscacert: optional string
    key tlscacert: optional string
    SKEPD_TLSCACERT: optional string
    --tlscert: optional string
    key tlscert: optional string
    SKEPD_TLSCERT: optional string
    --tlskey: optional string
    key tlskey: optional string
    SKEPD_TLSKEY: optional string
    --debug: optional boolean
    -D: optional boolean
    key debug: optional boolean
    SKEPD_DEBUG: optional boolean
    --log-level: optional "debug" | "error" | "fatal" | "info" | "warn"
    -l: optional "debug" | "error" | "fatal" | "info" | "warn"
    key log-level: optional "debug" | "error" | "fatal" | "info" | "warn"
    SKEPD_LOG_LEVEL: optional "debug" | "error" | "fatal" | "info" | "warn"
    --log-format: optional "auto" | "json" | "text"
    key log-format: optional "auto" | "json" | "text"
    SKEPD_LOG_FORMAT: optional "auto" | "json" | "text"
