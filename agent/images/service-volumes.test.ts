import { expect, test } from "vitest";
import { SKEPD } from "../../shared/domain/api/api-caller.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { ServiceVolumes } from "./service-volumes-driver.ts";

const ANONYMOUS = "a".repeat(64);
const { signal } = new AbortController();
const specOf = (...Constraints: readonly string[]) => ({
  TaskTemplate: { ContainerSpec: { Image: "db:2" }, Placement: { Constraints } },
});
const NODES = ["a", "b"].map((ID) => ({
  ID,
  Spec: { Role: "worker", Labels: {} },
  Description: { Hostname: ID },
  Status: { State: "ready" },
}));

/** `has` lists the nodes that have the image. A pull gets it, if the registry has it. */
function clusterWith({ has = [], isInRegistry = true, runs = "", Mounts = [] }) {
  const pulls: string[] = [];
  const read = async (node: string, pull) => {
    if (pull) pulls.push(`${node} ${pull.credentials}`);
    return has.includes(node) || (pull && isInRegistry) ? [`/of-${node}`] : undefined;
  };
  const task = {
    ID: "t1",
    NodeID: "b",
    DesiredState: "running",
    Spec: { ContainerSpec: { Image: runs } },
    Status: { State: "running", ContainerStatus: { ContainerID: "c1" } },
  };
  const volumes = new ServiceVolumes({
    declared: { read: (_image, pull) => read("self", pull) },
    nodes: {
      api: async (target) => (target === "/nodes" ? NODES : [task]),
      others: async () => NODES,
      ask: (node, _method, _target, _signal, body) => read(node, JSON.parse(body).pull),
      inspect: async () => ({ Mounts, Config: { Volumes: { "/of-container": {} } } }),
    },
    clock: { now: () => 0 },
    logger: silentLogger,
  });
  const survey = (spec = specOf(), root = "", pull = "default") =>
    volumes.survey(
      {
        spec,
        root,
        pull,
        caller: SKEPD,
        serviceId: runs ? "s1" : undefined,
        credentials: async () => "login",
      },
      signal,
    );
  return { volumes, survey, pulls };
}

test.each([
  ["this node has it", { has: ["self"], runs: "db:1" }, specOf(), "/of-self", []],
  ["the service runs it", { runs: "db:2" }, specOf(), "/of-container", []],
  ["the service runs another", { runs: "db:1" }, specOf(), "/of-b", ["b login"]],
  ["one node may run it", {}, specOf("node.id==a"), "/of-a", ["a login"]],
  ["any node may run it", { has: ["a"] }, specOf(), "/of-self", ["self login"]],
  ["only a worker has it", { has: ["b"], isInRegistry: false }, specOf(), "/of-b", ["self login"]],
])("a deploy reads the image when %s", async (_, facts, spec, path, pulled) => {
  const { survey, pulls } = clusterWith(facts);
  expect([(await survey(spec)).Paths, pulls]).toEqual([[path], pulled]);
});

test("a plan and a look pull nothing, and ask no node that the constraints exclude", async () => {
  const { volumes, survey, pulls } = clusterWith({ has: ["b"] });
  expect(await survey(specOf("node.id==a"), "/skep/v1/plans/p/docker")).toEqual({});
  expect([await volumes.look(specOf(), signal), pulls]).toEqual([["/of-b"], []]);
});

test("the policy never has the image read where it is, and pulled nowhere", async () => {
  const { survey, pulls } = clusterWith({ has: ["b"] });
  expect([await survey(specOf(), "", "never"), pulls]).toEqual([{ Paths: ["/of-b"] }, []]);
});

test("only anonymous volumes at plain paths are taken from a node's answer", async () => {
  const Mounts = [
    { Type: "volume", Name: ANONYMOUS, Destination: "/data/" },
    { Type: "volume", Name: "payroll", Destination: "/named" },
    { Type: "volume", Name: ANONYMOUS, Destination: "/../etc" },
    null,
  ];
  const { Container } = await clusterWith({ runs: "db:2", Mounts }).survey();
  expect(Container).toEqual({ TaskID: "t1", Volumes: { "/data": ANONYMOUS } });
});
