import { expect, test } from "vitest";
import { node } from "../../test/lib/objects.ts";
import { AdmittedEdges } from "./admitted-edges.ts";

test("a new leader takes only the nodes with the newest specs for former edges", () => {
  const meta = { versionIndex: 1, createdMs: 0, updatedMs: 1_000 };
  const nodes = Array.from({ length: 100 }, (_, at) => ({
    ...node(`n${at}`),
    meta,
    specSince: at,
  }));
  const edges = new AdmittedEdges();
  edges.inherit(nodes, 2_000);
  expect(nodes.filter(({ id }) => edges.mayServe(id))).toEqual(nodes.slice(-8));
  expect(nodes.filter(({ id }) => edges.has(id))).toEqual([]);
});
