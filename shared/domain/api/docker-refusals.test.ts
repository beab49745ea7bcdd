import { expect, test } from "vitest";
import { reasonInText } from "./docker-refusals.ts";

test.each([
  ["page not found", "no-route"],
  ["service b is ambiguous (2 matches found)", "ambiguous"],
  ["service abc does not have a previous spec", "no-previous-spec"],
  ["update out of sequence", "out-of-sequence"],
  ["update out of sequence: the home of data has changed", "out-of-sequence"],
  ["No such container: web", "no-container"],
  ["removal of container abc is already in progress", "removal-under-way"],
  [
    "The swarm does not have a leader. It's possible that too few managers are online.",
    "no-leader",
  ],
  ["node lost leader status", "no-leader"],
  ["context deadline exceeded", "deadline"],
  ["Deadline exceeded after 30.001s", "deadline"],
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
  ["network abc is in use by task def", { kind: "held-by-task", task: "def" }],
  [
    "port '80' is already in use by service 'web' (abc) as an ingress port",
    { kind: "port-taken", service: "web" },
  ],
  ["node abc is not down and can't be removed", { kind: "node-not-down", node: "abc" }],
  [
    "node abc is a cluster manager and is a member of the raft cluster",
    { kind: "node-is-manager", node: "abc" },
  ],
  [
    'Labels["skep.cron"]: "x": expected five fields',
    { kind: "bad-field", field: 'Labels["skep.cron"]' },
  ],
  ["renaming services is not supported", undefined],
])("%s gives its values", (text, reason) => {
  expect(reasonInText(text)).toEqual(reason);
});
