/** A leader with the stack `shop` and a worker `w`, and the routes by which clients change it. */

import { task } from "../../../test/lib/objects.ts";
import { shopForTest } from "../../features/stacks/testing.ts";
import { nodeForTest } from "../../gateway/testing/gateway.ts";
import { CONTAINERS } from "../../image-volumes/containers-driver.ts";
import { finished } from "../../orchestrator/update-status.ts";
import { FEATURES } from "../../process/features.ts";
import { homeAt, writeHome } from "../../volumes/home.ts";
import { STORAGE_LOOKS } from "../../volumes/mounts/looks.ts";

export const STACK = "/skep/v1/stacks/shop";
/** Only stored, so that the node counts as public. */
const PUBLIC_ADDRESS = "93.184.216.34";

export async function worldForTest(features = FEATURES) {
  let bytes = 0;
  /** What the nodes answer. Each volume has data, which grow. */
  const nodes = {
    look: async (_look) => ({ kind: "data", size: { bytes: ++bytes, files: 1, lastWriteMs: 0 } }),
    volumesOf: async (_task) => ({}),
    pathsOf: async () => [],
    filesOf: async ({ image }) => ({ digest: image }),
    recognize: async () => false,
    hasOutdatedCopies: async () => false,
  };
  const views = new Map([
    [CONTAINERS, nodes],
    [STORAGE_LOOKS, { ask: (look) => nodes.look(look), lastContentOf() {} }],
  ]);
  const shop = await shopForTest(features, { read: (key) => views.get(key) });
  const { store, ok, service } = shop;
  const change = (table, id, how) => store.update((tx) => tx.update(table, how(tx.get(table, id))));
  await store.update((tx) => {
    const [cluster] = tx.all("cluster");
    tx.update("cluster", { ...cluster, waitsForVolumes: true });
    const status = { state: "ready", message: "", addr: PUBLIC_ADDRESS };
    tx.create("node", nodeForTest("w", { status }));
  });
  /** Stands in for the orchestrator. */
  const finish = () =>
    store.update((tx) => {
      for (const one of [...tx.all("service")]) tx.update("service", finished(one));
    });
  return {
    ...shop,
    nodes,
    change,
    finish,
    /** Resolves with the status, the message and the findings of the answer. */
    async post(path, query, body = {}) {
      const url = `${path}${path.includes("?") ? "&" : "?"}${query}`;
      const { status, text } = await shop.ask("POST", url, body);
      const json = text === "" ? undefined : JSON.parse(text);
      return { status, message: json?.message, findings: json?.reason?.findings ?? [], json };
    },
    /** Sets a scene, whatever the rules ask. */
    async up(Services, Spec = {}, rest = {}) {
      await ok("POST", `${STACK}/deploy?guard=accept`, { Spec: { Services, ...Spec }, ...rest });
      await finish();
    },
    /** Notes that a task has written the volume on `w`. */
    written: (name) =>
      store.update((tx) => {
        const home = homeAt(name, "w", (id) => tx.get("node", id));
        writeHome(tx, undefined, { ...home, used: true });
      }),
    /** Gives the service a running task on `w`. */
    run: (name, slot = 1) =>
      store.update((tx) => {
        const { id, specVersion } = service(name);
        const made = task(`${name}-${slot}`, id, { nodeId: "w", slot, state: "running" });
        const container = { containerId: made.id, pid: 1, exitCode: 0 };
        tx.create("task", { ...made, specVersion, status: { ...made.status, container } });
      }),
    /** The path that updates an object as it is now. */
    async pathOf(kind, name) {
      const { ID, Version } = await ok("GET", `/${kind}s/${name}`);
      return `/${kind}s/${ID}/update?version=${Version.Index}`;
    },
  };
}

function asStack(world, query, { specs, Spec, ...rest }) {
  return world.post(`${STACK}/deploy`, query, { Spec: { Services: specs, ...Spec }, ...rest });
}

/** Sends the last of the specs. A client that has read the service sends its `Runtime` back. */
async function asService(world, query, { specs }, Runtime?) {
  const given = specs.at(-1);
  const spec = { ...given, TaskTemplate: { ...given.TaskTemplate, Runtime } };
  const exists = world.service(spec.Name) !== undefined;
  return world.post(
    exists ? await world.pathOf("service", spec.Name) : "/services/create",
    query,
    spec,
  );
}

const asEdit = (world, query, request) => asService(world, query, request, "container");
const SKEP = "guard=refuse";

/** A client's own query, and how it sends specs. */
export const SPEC_DOORS = {
  "skep up": [SKEP, asStack],
  "the API's deploy": ["", asStack],
  "docker stack deploy": ["", asService],
  "docker service update": ["", asEdit],
  "skep service update, or the page": [SKEP, asEdit],
};

async function toPrevious(world, query, { name }) {
  const path = `${await world.pathOf("service", name)}&rollback=previous`;
  return world.post(path, query, world.service(name).spec);
}
const toFirst = (world, query, { name }) =>
  world.post(`/skep/v1/services/${name}/rollback`, query, { To: 1 });
const stackToFirst = (world, query) => world.post(`${STACK}/rollback`, query, { To: 1 });

/** Each takes a service from its second version back to its first. */
export const ROLLBACK_DOORS = {
  "docker service rollback": ["", toPrevious],
  "skep service rollback": [SKEP, toPrevious],
  "skep service rollback --to": [SKEP, toFirst],
  "the API's rollback of a service": ["", toFirst],
  "skep stack rollback": [SKEP, stackToFirst],
  "the API's rollback of a stack": ["", stackToFirst],
};

/** For a route that both kinds of client may call. */
export function doorsOf(name, send) {
  return { [`skep ${name}`]: [SKEP, send], [`the API's ${name}`]: ["", send] };
}
