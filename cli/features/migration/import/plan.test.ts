import { describe, expect, test } from "vitest";
import { specDigest, stopped } from "../move/swarm-spec.ts";
import { file, network, node, service, swarmOf, task } from "../swarm/testing.ts";
import { planFiles } from "./plan-files.ts";
import { checkSubnets, planNetworks } from "./plan-networks.ts";
import { planNodes } from "./plan-nodes.ts";
import { planRemovals, planServices } from "./plan-services.ts";

const EMPTY = { nodes: [], networks: [], secrets: [], configs: [], services: [], migrating: [] };

function sidesOf(swarm, skep = {}, hidden = {}) {
  const services = [...(skep.services ?? []), ...(skep.migrating ?? [])];
  return {
    swarm,
    subnets: new Map(),
    skep: { ...EMPTY, ...skep, services },
    hidden: { secrets: new Map(), logins: new Map(), ...hidden },
  };
}

function imported(theirs, migration = {}) {
  const Migration = { swarmId: theirs.ID, swarmDigest: specDigest(theirs.Spec), stage: "held" };
  const { Spec } = theirs;
  return { ID: "ours", Name: Spec.Name, Spec, Migration: { ...Migration, ...migration } };
}

const requests = ({ steps }) => steps.map(({ request, path }) => `${request.method} ${path}`);
const texts = (remarks) => remarks.map(({ text }) => text).join("\n");
const skepNode = (name, more = {}, spec = {}) => ({
  ...node(name, spec),
  ID: `skep-${name}`,
  swarmId: `${name}-id`,
  hasTasks: false,
  ...more,
});

describe("a secret", () => {
  const user = service("db", { container: { Secrets: [{ SecretName: "key" }] } });
  const swarm = swarmOf([user], { secrets: [file("key", { Labels: { a: "b" } })] });
  const readable = { secrets: new Map([["key-id", Uint8Array.of(0, 255)]]) };
  const ours = (Labels) => ({ secrets: [{ ...file("key", { Labels }), ID: "s" }] });
  const from = (id) => ours({ a: "b", "skep.migrate.source": id });

  test("is created with its data and labels, once", () => {
    expect(planFiles(sidesOf(swarm, {}, readable)).steps[0].request.body).toEqual({
      Name: "key",
      Data: "AP8=",
      Labels: from("key-id").secrets[0].Spec.Labels,
    });
    expect(planFiles(sidesOf(swarm, from("key-id"), readable)).steps).toEqual([]);
  });

  test("that can't be read is asked for, and its service waits", () => {
    const sides = sidesOf(swarm);
    const { left } = planFiles(sides);
    expect(texts(left)).toMatch(/was not read.*`skep secret set key FILE`/);
    expect(planServices(sides, left)).toMatchObject({
      steps: [],
      left: [{ name: "db", text: "waits for secret key" }],
    });
  });

  test("that the user has given gets the Swarm's labels, and keeps its data", () => {
    const [step] = planFiles(sidesOf(swarm, ours({}))).steps;
    expect(step.request.body).toEqual({ Name: "key", Labels: expect.objectContaining({ a: "b" }) });
  });

  test("is never mistaken for another one of its name", () => {
    const sides = sidesOf(swarm, ours({}), readable);
    const { steps, left } = planFiles(sides);
    expect([steps, texts(left)]).toEqual([[], expect.stringContaining("does not come from")]);
    expect(planServices(sides, left).steps).toEqual([]);
  });

  test("that lost its labels in a deploy is imported again while its services are held", () => {
    const plan = planFiles(sidesOf(swarm, { ...ours({}), migrating: [imported(user)] }, readable));
    expect(requests(plan).at(-1)).toBe("POST /secrets/create");
  });

  test("that the Swarm has replaced is replaced, unless a service may run with it", () => {
    const planWith = (skep) => planFiles(sidesOf(swarm, { ...from("old"), ...skep }, readable));
    expect(requests(planWith({ migrating: [imported(user)] }))).toEqual([
      "DELETE /services/ours",
      "DELETE /secrets/s",
      "POST /secrets/create",
    ]);
    for (const skep of [
      { migrating: [imported(user, { stage: "serving" })] },
      { migrating: [imported(user, { heading: "in" })] },
      { services: [user] },
    ]) {
      expect(planWith(skep)).toMatchObject({ steps: [], left: [{ name: "key" }] });
    }
  });
});

describe("a network", () => {
  const on = (Subnet) => ({ IPAM: { Config: [{ Subnet, Gateway: "10.0.1.1" }] } });
  const Spec = { IPAMOptions: { Configs: [{ Subnet: "10.0.2.0/24" }] } };
  const fixed = swarmOf([], {
    networks: [
      network("auto", on("10.0.1.0/24")),
      network("ingress", { Ingress: true }),
      network("inside", on("10.0.2.0/24")),
      network("outside", on("172.20.0.0/16")),
    ],
    engineSubnets: ["172.20.0.0/16"],
    tasks: [
      task("a", "running", { NetworksAttachments: [{ Network: { ID: "inside-id", Spec } }] }),
    ],
  });

  test("gets another subnet, with a warning if its user had chosen the old one", () => {
    const { steps, warnings } = planNetworks(sidesOf(fixed));
    expect(steps.map(({ request }) => request.body.IPAM)).toEqual(Array(3).fill(undefined));
    expect(warnings.map(({ name }) => name)).toEqual(["inside", "outside"]);
  });

  test("gets the subnet of --subnet before Skep chooses for the others", () => {
    const subnets = new Map([["outside", "172.21.0.0/16"]]);
    checkSubnets(fixed, subnets);
    const { steps, warnings } = planNetworks({ ...sidesOf(fixed), subnets });
    expect(steps[0].request.body.IPAM).toEqual({ Config: [{ Subnet: "172.21.0.0/16" }] });
    expect(warnings.map(({ name }) => name)).toEqual(["inside"]);
  });

  test.each([
    ["other", "172.21.0.0/16", "a network of the Swarm: auto, inside, outside"],
    ["auto", "172.21.0.0", "a subnet, as in"],
    ["auto", "172.20.4.0/24", "outside 172.20.0.0/16"],
    ["auto", "10.9.0.0/24", "outside 10.0.0.0/8"],
  ])("refuses --subnet %s=%s", (name, subnet, expected) => {
    expect(() => checkSubnets(fixed, new Map([[name, subnet]]))).toThrow(expected);
  });

  test("of Skep's own is used if it is alike, and never removed", () => {
    const swarm = swarmOf([], { networks: [network("back", { Internal: true })] });
    const planWith = (more) => planNetworks(sidesOf(swarm, { networks: [network("back", more)] }));
    expect(planWith({ Internal: true })).toEqual({ steps: [], left: [], warnings: [] });
    const { steps, left } = planWith({});
    expect([steps, texts(left)]).toEqual([[], expect.stringContaining("differs in Internal")]);
  });
});

describe("a node", () => {
  const theirs = { Role: "manager", Availability: "drain", Labels: { disk: "ssd", zone: "a" } };
  const swarm = swarmOf([], { nodes: [node("one", theirs)] });
  const planWith = (more) => {
    const Labels = { zone: "b", old: "x", "skep.edge": "on" };
    return planNodes(sidesOf(swarm, { nodes: [skepNode("one", more, { Labels })] }));
  };

  test("gets the Swarm's role, availability and labels, and keeps Skep's own labels", () => {
    const Labels = { ...theirs.Labels, "skep.edge": "on" };
    expect(planWith({}).steps[0].request.body).toEqual({ ...theirs, Labels });
  });

  test("that runs tasks loses nothing", () => {
    const { steps, warnings } = planWith({ hasTasks: true });
    expect(texts(steps)).toBe("role manager, label disk=ssd");
    expect(texts(warnings)).toContain("availability drain, label zone=a, no label old");
  });
});

describe("a service", () => {
  const Placement = { Constraints: ["Node.ID == one-id", "node.id!=gone", "node.role==worker"] };
  const Ports = [{ TargetPort: 80, PublishedPort: 8080 }, { TargetPort: 80 }];
  const web = {
    ...service("web", {
      networks: ["back", "host"],
      task: { Placement },
      container: { Image: "app:1@sha256:abc", Configs: [{ ConfigName: "c", ConfigID: "c-id" }] },
      EndpointSpec: { Ports },
    }),
    Endpoint: { Ports: [Ports[0], { TargetPort: 80, PublishedPort: 30_001 }] },
  };
  const networks = [network("back"), network("host", { Driver: "host" })];
  const skep = {
    nodes: [skepNode("one")],
    networks: [{ Id: "new-back", Name: "back" }],
    configs: [{ ...file("c"), ID: "new-c" }],
  };
  const planOf = (one, more, hidden) =>
    planServices(sidesOf(swarmOf([one], { networks }), { ...skep, ...more }, hidden), []);
  const { Spec } = planOf(web).steps[0].request.body;
  const held = (migration) => ({ migrating: [{ ...imported(web, migration), Spec }] });

  test("gets Skep's ids, and keeps its digest and the port that the Swarm chose", () => {
    expect(Spec.TaskTemplate).toEqual({
      ContainerSpec: {
        Image: "app:1@sha256:abc",
        Configs: [{ ConfigName: "c", ConfigID: "new-c" }],
      },
      Networks: [{ Target: "new-back" }, { Target: "host" }],
      Placement: { Constraints: ["node.id==skep-one", "node.id!=gone", "node.role==worker"] },
    });
    expect(Spec.EndpointSpec.Ports.map((port) => port.PublishedPort)).toEqual([8080, 30_001]);
  });

  test("waits for the node that its constraint names", () => {
    expect(texts(planOf(web, { nodes: [] }).left)).toBe("waits for node one");
  });

  test("follows the Swarm only until its move begins", () => {
    const scaled = { ...web, Spec: { ...web.Spec, Mode: { Replicated: { Replicas: 5 } } } };
    expect(planOf(web, held()).steps).toEqual([]);
    expect(texts(planOf(scaled, held()).steps)).toBe("updated");
    expect(planOf(scaled, held({ stage: "serving" }))).toMatchObject({ steps: [], warnings: [{}] });
    const moved = planOf({ ...web, Spec: stopped(web.Spec) }, held({ stage: "serving" }));
    expect(moved).toEqual({ steps: [], left: [], warnings: [] });
  });

  test("gets a new login although its spec is the same", () => {
    const { steps } = planOf(web, held(), { logins: new Map([["web-id", "bmV3"]]) });
    expect(steps[0].request.body).toMatchObject({ Spec, RegistryAuth: "bmV3" });
  });

  test("that the Swarm has lost is removed only while it is held", () => {
    const removals = (migration) => requests(planRemovals(sidesOf(swarmOf([]), held(migration))));
    expect([removals(), removals({ stage: "serving" })]).toEqual([["DELETE /services/ours"], []]);
  });
});

test("a held service loses the digest that a deploy to Skep has pinned, and keeps its labels", () => {
  const theirs = service("db", { container: { Image: "db:7" } });
  const pinned = service("db", { container: { Image: "db:7@sha256:1" } }).Spec;
  const Labels = { ...pinned.Labels, "skep.backup": "@daily" };
  const stepsFor = (Spec) =>
    planServices(sidesOf(swarmOf([theirs]), { migrating: [{ ...imported(theirs), Spec }] }), [])
      .steps;
  const [{ text, request }] = stepsFor({ ...pinned, Labels });
  expect([text, request.body.Spec]).toEqual([
    "has the Swarm's image again",
    { ...theirs.Spec, Labels },
  ]);
  expect(stepsFor(request.body.Spec)).toEqual([]);
});
