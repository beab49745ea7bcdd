import { expect, test } from "vitest";
import { convertProject } from "../../../project/testing.ts";
import { existingVolumes } from "./existing-volumes.ts";

const HERE = { onNode: new Map([["shop_data", true]]) };
const ELSEWHERE = { deploy: { placement: { constraints: ["node.role==worker"] } } };

test.each([
  ["a new volume goes anywhere", {}, [], undefined],
  ["a volume with data here stays here", HERE, ["shop_data"], "notice"],
  [
    "a home or a running service decides",
    { ...HERE, known: new Set(["shop_data"]) },
    [],
    undefined,
  ],
  [
    "a volume on a file server binds nothing",
    { onNode: new Map([["shop_data", false]]) },
    [],
    undefined,
  ],
  ["a constraint wins, with a notice", { ...HERE, service: ELSEWHERE }, [], "notice"],
  ["replicas have a volume each", { ...HERE, service: { scale: 3 } }, [], "notice"],
  ["a drained node can't serve its volume", { ...HERE, Availability: "drain" }, [], "lost"],
  ["an external volume must be somewhere", { external: true }, [], "lost"],
  [
    "a constraint says where an external volume is",
    { external: true, service: ELSEWHERE },
    [],
    undefined,
  ],
])("%s", (_, { service, external, Availability, ...facts }, names, verdict) => {
  const db = {
    image: "db",
    volumes: [{ type: "volume", source: "data", target: "/d" }],
    ...service,
  };
  const project = { name: "shop", services: { db }, volumes: { data: { external } } };
  const result = existingVolumes({
    project,
    services: convertProject(project).spec.Services,
    node: { id: "n1", role: "manager", spec: { Availability }, status: { addr: "" } },
    onNode: new Map(),
    known: new Set(),
    ...facts,
  });
  expect([result.names, result.remarks[0]?.verdict]).toEqual([names, verdict]);
});
