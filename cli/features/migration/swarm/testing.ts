/** Builds small Swarms for tests. An object's id is its name with "-id". */
import { STACK_LABEL } from "../../../../shared/domain/labels/service-labels.ts";

export function network(Name, more = {}) {
  return { Id: `${Name}-id`, Name, Driver: "overlay", Scope: "swarm", ...more };
}

export function node(Hostname, { Role = "worker", Addr = "192.0.2.1", ...spec } = {}) {
  return {
    ID: `${Hostname}-id`,
    Version: { Index: 1 },
    Spec: { Role, Availability: "active", Labels: {}, ...spec },
    Description: { Hostname, Platform: { OS: "linux" }, Engine: { EngineVersion: "28.5.2" } },
    Status: { State: "ready", Addr },
    ...(Role === "manager" && {
      ManagerStatus: { Reachability: "reachable", Addr: `${Addr}:2377` },
    }),
  };
}

export function file(Name, more = {}) {
  return { ID: `${Name}-id`, Version: { Index: 7 }, Spec: { Name, Labels: {}, ...more } };
}

/** A name such as "shop_web" puts the service into the stack "shop". */
export function service(Name, { networks = [], container = {}, task = {}, ...spec } = {}) {
  const [stack, rest] = Name.split("_");
  return {
    ID: `${Name}-id`,
    Version: { Index: 9 },
    Spec: {
      Name,
      Labels: rest === undefined ? {} : { [STACK_LABEL]: stack },
      Mode: { Replicated: { Replicas: 1 } },
      TaskTemplate: {
        ContainerSpec: { Image: "app:1", ...container },
        Networks: networks.map((name) => ({ Target: `${name}-id` })),
        ...task,
      },
      ...spec,
    },
  };
}

export function task(name, State = "running", more = {}) {
  const ids = { ID: `${name}-task`, ServiceID: `${name}-id`, NodeID: "one-id" };
  return { ...ids, Slot: 1, Status: { State }, DesiredState: "running", ...more };
}

/** Unless `more` says otherwise, each service runs a task of an image without volumes. */
export function swarmOf(services, more = {}) {
  return {
    cluster: { ID: "swarm-id", Version: { Index: 1 }, Spec: {}, DataPathPort: 4789 },
    manager: { nodeId: "one-id", dataRoot: "/var/lib/docker" },
    nodes: [node("one", { Role: "manager" })],
    services,
    tasks: services.map(({ Spec }) => task(Spec.Name)),
    attachments: [],
    networks: [],
    engineSubnets: [],
    configs: [],
    secrets: [],
    volumes: [],
    images: Object.fromEntries(services.map(({ ID }) => [ID, { volumes: [] }])),
    ...more,
  };
}
