import { expect, test } from "vitest";
import { reasonInText } from "./refusal.ts";

const NO_ENGINE =
  "no container engine on this node: its tasks run as processes of the host (start skepd with --engine unix:///var/run/docker.sock to use one)";

test.each([
  ["page not found", "no-route"],
  ["/skep.v1.Control/ActOnCluster is not known here", "unknown-call"],
  ["action: stop-services: expected one of task-limit, deploy-stack", "unknown-call"],
  ["service b is ambiguous (2 matches found)", "ambiguous"],
  ["service abc does not have a previous spec", "no-previous-spec"],
  ["service web has no schedule", "no-schedule"],
  ["update out of sequence", "out-of-sequence"],
  ["update out of sequence: the home of data has changed", "out-of-sequence"],
  ["a write of 9000000 bytes: expected at most 8388608", "too-large"],
  ["No such container: web", "no-container"],
  [`No such container: ${NO_ENGINE}`, "no-container"],
  [NO_ENGINE, "no-engine"],
  ["its skepd drives no container engine", "no-engine"],
  ["removal of container abc is already in progress", "removal-under-way"],
  ["no quorum of managers answered: reads cannot be served", "no-leader"],
  [
    "The swarm does not have a leader. It's possible that too few managers are online.",
    "no-leader",
  ],
  ["node lost leader status", "no-leader"],
  ["this manager does not lead", "no-leader"],
  ["this manager does not lead, 10.0.0.1:2377 does", "no-leader"],
  ["this manager does not reach a leader", "no-leader"],
  ["this manager is not the leader", "no-leader"],
  ["this manager no longer leads", "no-leader"],
  ["the manager is starting", "not-running"],
  ["skepd is stopping", "not-running"],
  ["node berlin is not connected to the leader", "node-not-connected"],
  ["context deadline exceeded", "deadline"],
  ["Deadline exceeded after 30.001s", "deadline"],
  ["the write was cancelled; it may still take effect", "may-take-effect"],
  ["the leadership was lost: outcome unknown", "outcome-unknown"],
  ["this raft member was removed from the cluster", "member-removed"],
  [
    "This node is not a swarm manager. Worker nodes can't be used to view or modify cluster state.",
    "is-worker",
  ],
  [
    "This node is not a swarm manager. The node is still joining the swarm: please try again.",
    "not-manager",
  ],
  ['This node is not a swarm manager. Use "docker swarm init" or', "no-swarm"],
  ["This node is not part of a swarm", "not-in-swarm"],
  [
    'This node is already part of a swarm. Use "docker swarm leave" to leave this swarm',
    "already-in-swarm",
  ],
  ["Swarm is encrypted and locked. Please unlock it first or use `--force`", "leave-needs-force"],
  [
    "You are attempting to leave the swarm on a node that is participating as a manager. ",
    "leave-needs-force",
  ],
  [
    "Timeout was reached before node joined. The attempt to join the swarm will continue",
    "join-timeout",
  ],
  ["invalid join token: expected SWMTKN-1-…", "bad-join-token"],
  ["swarm is not locked", "not-locked"],
  ["swarm could not be unlocked: invalid key provided", "wrong-unlock-key"],
])("%s has the kind %s", (text, kind) => {
  expect(reasonInText(text)).toEqual({ kind });
});

test.each([
  ["service web not found", { kind: "not-found", object: "service", name: "web" }],
  ["secret not found: key", { kind: "not-found", object: "secret", name: "key" }],
  [
    "Networks[0].Target: network back not found",
    { kind: "not-found", object: "network", name: "back", field: "Networks[0].Target" },
  ],
  [
    "name conflicts with an existing object: service web already exists",
    { kind: "exists", object: "service", name: "web" },
  ],
  ["config site already exists", { kind: "exists", object: "config", name: "site" }],
  [
    "secret 'key' is in use by the following services: a, b",
    { kind: "in-use", object: "secret", name: "key" },
  ],
  [
    "volume data is in use by service db; remove that first",
    { kind: "in-use", object: "volume", name: "data" },
  ],
  [
    "a container mounts volume data. Remove that container",
    { kind: "in-use", object: "volume", name: "data" },
  ],
  ["network abc is in use by task def", { kind: "held-by-task", task: "def" }],
  [
    "port '80' is already in use by service 'web' (abc) as an ingress port",
    { kind: "port-taken", service: "web" },
  ],
  ["web is not updated: expected paused", { kind: "no-update", service: "web" }],
  ["node abc is not down and can't be removed", { kind: "node-not-down", node: "abc" }],
  [
    "node abc is a cluster manager and is a member of the raft cluster",
    { kind: "node-is-manager", node: "abc" },
  ],
  [
    "nothing was changed, because of what would follow:\n  a\n  b",
    { kind: "guarded", doubts: ["a", "b"] },
  ],
  [
    'Labels["skep.cron"]: "x": expected five fields',
    { kind: "bad-field", field: 'Labels["skep.cron"]' },
  ],
  [
    "Limits: invalid cpu value 0: Must be at least 0.001",
    { kind: "bad-field", field: "Limits", part: "NanoCPUs" },
  ],
  [
    "ContainerSpec: Timeout in HealthConfig cannot be less than 1ms: 5ns",
    { kind: "bad-field", field: "ContainerSpec", part: "Healthcheck.Timeout" },
  ],
  [
    'TaskTemplate: expanding ContainerSpec.Env "{{": template: unclosed action',
    { kind: "bad-field", field: "TaskTemplate", part: "ContainerSpec.Env" },
  ],
  [
    "or keep the two apart:\n- repeat this command with: --listen-addr :2378",
    { kind: "swarm-has-port", address: ":2378" },
  ],
  ["renaming services is not supported", undefined],
])("%s gives its values", (text, reason) => {
  expect(reasonInText(text)).toEqual(reason);
});
