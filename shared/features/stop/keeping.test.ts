import { expect, test } from "vitest";
import { decideKeeping, unkeptAmong } from "./keeping.ts";

const NAME = "a".repeat(64);
const LASTING = {
  Type: "volume",
  Source: `{{if eq .Task.Slot "1"}}${NAME}{{end}}`,
  Target: "/data",
  VolumeOptions: { Labels: { "skep.lasting": "image" } },
};
const NAMED = { Type: "volume", Source: "data", Target: "/data" };
const UNNAMED = { Type: "volume", Target: "/data" };

const db = (Replicas, ...Mounts) => ({
  Name: "db",
  Mode: { Replicated: { Replicas } },
  TaskTemplate: { ContainerSpec: { Image: "db", Mounts } },
});
const silent = (imagePaths?) => ({ kind: "silent", why: "b is down", imagePaths });
const SEEN = { kind: "seen", volumes: { "/data": NAME }, areEmpty: false };
const EMPTY = { ...SEEN, areEmpty: true };
const FACTS = { verb: "restart", spec: db(1), isStrict: true, answer: SEEN };

test.for([
  ["A: an image without a VOLUME", "none", { answer: silent([]) }],
  ["A: a mount at the VOLUME", "none", { answer: silent(["/data"]), spec: db(1, NAMED) }],
  ["A: a lasting mount", "none", { answer: silent(), spec: db(1, LASTING) }],
  ["B: the stop of one replica", "later", { answer: silent(["/data"]), verb: "stop" }],
  ["C: the start of an unknown image", "guard", { answer: silent(), verb: "start" }],
  ["C: a stopped service's unknown image", "guard", { answer: silent(), isStopped: true }],
  ["D: the removal of an unknown image", "refuse", { answer: silent(), verb: "down" }],
  ["D: the stop of two", "refuse", { answer: silent(["/data"]), verb: "stop", spec: db(2) }],
  ["D: the spec's own", "refuse", { answer: silent(), verb: "start", spec: db(1, UNNAMED) }],
  ["E: no volume", "none", { answer: { ...SEEN, volumes: {} }, spec: db(2) }],
  ["F: one replica", "keep", {}],
  ["F: one replica's empty volume", "keep", { answer: EMPTY }],
  ["G: empty volumes", "none", { answer: EMPTY, spec: db(2) }],
  ["H: a service that was scaled up", "guard", { spec: db(2, LASTING) }],
  ["I: two replicas", "refuse", { spec: db(2) }],
  ["I: an unfinished update", "refuse", { isUpdating: true }],
])("%s is %s", ([, kind, facts]) => {
  expect(decideKeeping({ ...FACTS, ...facts }).kind).toBe(kind);
  const lenient = decideKeeping({ ...FACTS, ...facts, isStrict: false });
  expect(lenient.kind).toBe(kind === "refuse" ? "guard" : kind);
});

test.for([
  ["stop", "stop"],
  ["down", "stop"],
  ["restore", "stop"],
  ["start", "start"],
  ["restart", "restart"],
])("a refused %s names the %s that gives up the data of one service", ([verb, alone]) => {
  const { ahead } = decideKeeping({ ...FACTS, verb, spec: db(2) });
  expect(ahead).toContain(`\`skep ${alone} --discard-anon-volumes db\``);
});

test("a lasting mount keeps the volume of the first replica alone", () => {
  const second = { "/data": "b".repeat(64) };
  expect(unkeptAmong(db(2, LASTING), SEEN.volumes)).toEqual({});
  expect(unkeptAmong(db(2, LASTING), second)).toEqual(second);
  expect(unkeptAmong(db(2, NAMED), second)).toEqual({});
});
