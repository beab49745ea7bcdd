import { expect, test } from "vitest";
import { mountsOf, withKeptMounts } from "../../../../shared/domain/volumes/kept-mounts.ts";
import { obstaclesOf } from "../swarm/obstacles.ts";
import { service, swarmOf } from "../swarm/testing.ts";
import { withKeptVolumes } from "./kept-volumes.ts";
import { withData } from "./places.ts";
import { isSameSpec, isStopped, originalSpec, specDigest, started, stopped } from "./swarm-spec.ts";
import { spec } from "./testing.ts";

const at = (slot, nodeId, name) => ({ slot, nodeId, volumes: [{ target: "/data", name }] });
const UNNAMED = { Type: "volume", Target: "/data/", VolumeOptions: { Labels: { a: "b" } } };
const same = (id) => id;

function constrained(base, ...Constraints) {
  return { ...base, TaskTemplate: { ...base.TaskTemplate, Placement: { Constraints } } };
}

test.each([
  ["replicas", spec("db", { replicas: 3 })],
  ["a global service", spec("db", { Mode: { Global: {} } })],
  ["the user's own constraint for that node", constrained(spec("db"), "node.id==n1")],
  ["an unnamed mount", spec("db", { Mounts: [UNNAMED] })],
  ["start-first", spec("db", { UpdateConfig: { Order: "start-first" } })],
])("a stop and a start can be undone, with %s", (_what, original) => {
  const down = stopped(original);
  const up = started(withKeptVolumes(down, [at(1, "n1", "v1")], same), 1, "n1");
  expect([original, down, up, stopped(up)].map(isStopped)).toEqual([false, true, false, true]);
  for (const changed of [down, up, stopped(up)]) {
    expect(specDigest(changed)).toBe(specDigest(original));
  }
  expect(isSameSpec(originalSpec(down), original)).toBe(true);
});

test("the digest changes with the image, and with the count of a service that runs", () => {
  const other = { ...spec("db"), TaskTemplate: { ContainerSpec: { Image: "app:2" } } };
  expect(new Set([spec("db"), other, spec("db", { replicas: 2 })].map(specDigest)).size).toBe(3);
});

test("only the slot, or the node, that had an anonymous volume gets its name", () => {
  const sourceOf = (places) =>
    mountsOf(withKeptVolumes(spec("db"), places, (id) => `${id}!`))[0].Source;
  expect(sourceOf([at(1, "a", "v1"), at(2, "b", "v2")])).toBe(
    '{{if eq .Task.Slot "1"}}v1{{end}}{{if eq .Task.Slot "2"}}v2{{end}}',
  );
  expect(sourceOf([at(0, "a", "v1")])).toBe('{{if eq .Node.ID "a!"}}v1{{end}}');
});

test("a global service that went back can be imported again", () => {
  const agent = service("agent", { Mode: { Global: {} } });
  const returned = { ...agent, Spec: withKeptVolumes(agent.Spec, [at(0, "a", "v1")], same) };
  expect(obstaclesOf(swarmOf([returned]))).toEqual([]);
});

test("an update does not start first once the old and the new task would share a volume", () => {
  const given = spec("db", { UpdateConfig: { Order: "start-first" } });
  expect(withKeptVolumes(given, [at(1, "a", "v1")], same).UpdateConfig.Order).toBe("stop-first");
});

test("a later deploy keeps such a volume, unless it mounts something else there", () => {
  const stored = withKeptVolumes(spec("db"), [at(1, "a", "v1")], same);
  const named = { Type: "volume", Source: "other", Target: "/data" };
  const after = (Mounts) => mountsOf(withKeptMounts(spec("db", { Mounts }), stored));
  expect([after(), after([UNNAMED]), after([named])]).toEqual([
    mountsOf(stored),
    mountsOf(stored),
    [named],
  ]);
});

test("the node becomes the home of the folders that the service writes", () => {
  const bind = (Source, more) => ({ Type: "bind", Source, Target: "/x", ...more });
  const Mounts = [
    bind("/srv/pg"),
    bind("/srv/conf", { ReadOnly: true }),
    bind("/var/run/docker.sock"),
  ];
  const labelsOn = (...nodes) =>
    withData(
      spec("db", { Mounts }),
      nodes.map((nodeId, at) => ({ slot: at + 1, nodeId, volumes: [] })),
    ).Labels;
  expect(labelsOn("a")).toEqual({ "skep.paths": '{"/srv/pg":{"Node":"a"}}' });
  expect(labelsOn("a", "b")).toEqual({});
});
