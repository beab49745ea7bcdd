/**
 * For each rule, the changes that it finds. A case has a `scene`, the `doors` that can make its
 * change, and the `request` for them. Each of its `ways` has words of the finding's advice, and a
 * function that does what they say. That returns the fields of the request that it changes.
 */

import { rollOut } from "../../features/secret-rollouts/roll-out.ts";
import { bundleFor, DAY_MS, START_MS } from "../../features/sites/certificates/testing/bundles.ts";
import { app, file, NETWORK, replicas, secret } from "../../features/stacks/testing.ts";
import { placeOf } from "../../features/volume-backups/place.ts";
import { NODE_ID } from "../../gateway/testing/gateway.ts";
import { newMeta } from "../../store/new-meta.ts";
import { doorsOf, ROLLBACK_DOORS, SPEC_DOORS, STACK } from "./world.ts";

const only = (doors, ...words) =>
  Object.fromEntries(
    Object.entries(doors).filter(([name]) => words.some((one) => name.includes(one))),
  );
const DEPLOYS = only(SPEC_DOORS, "skep up", "API");
const OF_SKEP = only(SPEC_DOORS, "skep");
const OF_FILES = only(SPEC_DOORS, "docker stack deploy");

const volume = (Source) => ({ Mounts: [{ Type: "volume", Source, Target: "/data" }] });
const bind = (Source) => ({ Mounts: [{ Type: "bind", Source, Target: Source, ReadOnly: true }] });
const ports = (...Ports) => ({ EndpointSpec: { Ports } });
const port = (PublishedPort, TargetPort, PublishMode = "ingress") => ({
  Protocol: "tcp",
  PublishedPort,
  TargetPort,
  PublishMode,
});
const labelled = (spec, Labels) => ({ ...spec, Labels: { ...spec.Labels, ...Labels } });
const pinned = (digit) => `postgres:latest@sha256:${digit.repeat(64)}`;

const sending =
  (...specs) =>
  () => ({ specs });
/** The way ahead that is a label on the request's last service. */
const label = (name, value) => [
  `${name}=${value}`,
  (_world, { specs }) => ({
    specs: [...specs.slice(0, -1), labelled(specs.at(-1), { [name]: value })],
  }),
];

/** A case in which the stack runs `first`, and its volume `data` has been written. */
function edit(first, next, ways, doors = SPEC_DOORS, more = {}) {
  const scene = async (world) => {
    await world.up([first].flat());
    await world.written("data");
  };
  return { scene, doors, request: { specs: [next].flat(), ...more }, ways };
}

const DB = app("db", volume("data"));
const LEAVE = [
  "`skep volume leave data`",
  (world) => world.ok("POST", "/skep/v1/volumes/leave", { Names: ["data"] }).then(() => ({})),
];
const SITE = app("web", {}, { Labels: { "skep.http": "shop.test:80" } });
const PRIVATE = labelled(SITE, { "skep.http.allow": "192.0.2.0/24" });
const LIMITED = app("web", {}, ports(port(8080, 80)));
const LOCAL = { "skep.publish.bind": "127.0.0.1:8080:80/tcp" };
const ADDRESS = { Labels: { "skep.publish.address": "192.0.2.1" } };
const SHARED = { "skep.volume": "shared" };
const POSTGRES = (digit) =>
  app(
    "db",
    { Image: pinned(digit), ...volume("data") },
    { Labels: { "com.docker.stack.image": "postgres:latest" } },
  );
const withKey = (version) => app("web", { Env: [`V=${version}`], ...secret("shop_key") });
const keyFile = (text) => ({ Secrets: [file("key", text)] });

async function setSecret(world, name, text, query = "") {
  const path = `/skep/v1${await world.pathOf("secret", `shop_${name}`)}`;
  return world.post(path, query, file(name, text));
}

async function rotated(world) {
  await world.up([withKey(1)], keyFile("leaked"));
  await setSecret(world, "key", "new");
  await world.store.update((tx) => rollOut(tx, Number.MAX_SAFE_INTEGER));
  await world.finish();
}

/** The way ahead of a rollback that is a deploy. */
const deploying = (request) => () => ({ door: SPEC_DOORS["skep up"], ...request });

const VARIABLES = `${STACK}/variables`;
const setMode = (Value, more = {}) => ({ Set: [{ Name: "MODE", Value }], ...more });
const withMode = (value) => app("web", { Env: [`MODE=${value}`] });

async function variablesOf(world) {
  const { Revision } = await world.ok("GET", VARIABLES);
  const Uses = { Services: [{ Name: "shop_web", Environment: [{ Name: "MODE" }] }] };
  return { Variables: { Revision, Set: [], Uses } };
}

async function withVariables(world, ...later) {
  await world.ok("POST", VARIABLES, setMode("a", { IsImport: true }));
  await world.up([withMode("a")], {}, await variablesOf(world));
  for (const value of later) {
    await world.ok("POST", VARIABLES, setMode(value));
    await world.finish();
  }
}

const withVariablesAsSet = (value) => async (world) => ({
  door: SPEC_DOORS["skep up"],
  specs: [withMode(value)],
  ...(await variablesOf(world)),
});

function ending(verb, more = {}) {
  return (world, query, body) =>
    world.post(`/skep/v1/${verb}`, query, { Services: ["shop_db"], ...more, ...body });
}

async function pair(world) {
  await world.up([app("db", {}, replicas(2))]);
  for (const slot of [1, 2]) await world.run("shop_db", slot);
  world.nodes.volumesOf = async ({ slot }) => ({ "/data": `a${slot}`.repeat(32) });
}

const DISCARD = ["--discard-anon-volumes", () => ({ Discard: true })];
const STRICT = {
  ...doorsOf("stop", ending("stop", { Strict: true })),
  ...doorsOf("restart", ending("restart", { Strict: true })),
};

async function running(world, spec) {
  await world.up([spec]);
  await world.written("data");
  await world.run("shop_db");
}

async function drain(world, query) {
  const { Spec } = await world.ok("GET", "/nodes/w");
  return world.post(await world.pathOf("node", "w"), query, { ...Spec, Availability: "drain" });
}

const VALID = (await bundleFor(["shop.test"])).text;
const RENEWED = (await bundleFor(["shop.test"])).text;
const EXPIRED = (await bundleFor(["shop.test"], { fromMs: START_MS - 100 * DAY_MS })).text;
const OWN_TLS = labelled(SITE, { "skep.http.tls": "secret:shop_tls" });
const LASTING = (Image) =>
  app("db", {
    Image,
    Mounts: [
      {
        Type: "volume",
        Source: "data",
        Target: "/data",
        VolumeOptions: { Labels: { "skep.lasting": "image" } },
      },
    ],
  });

export const CASES = {
  "mistyped-label": [
    edit(app("web"), labelled(app("web"), { "skep.lb.stiky": "on" }), [
      ["did you mean skep.lb.sticky", sending(labelled(app("web"), { "skep.lb.sticky": "on" }))],
    ]),
  ],
  "site-bypass": [
    edit(PRIVATE, { ...PRIVATE, ...ports(port(8080, 80)) }, [
      ["remove it from the service's ports", sending(PRIVATE)],
    ]),
    {
      async scene(world) {
        await world.up([{ ...SITE, ...ports(port(8080, 80)) }]);
        await world.up([PRIVATE]);
      },
      doors: ROLLBACK_DOORS,
      request: { name: "shop_web" },
      ways: [["remove it from the service's ports", deploying({ specs: [PRIVATE] })]],
    },
  ],
  "expired-certificate": [
    {
      scene: (world) => world.up([OWN_TLS], { Secrets: [file("tls", VALID)] }),
      doors: {
        ...DEPLOYS,
        "docker stack deploy": [
          "",
          async (world, query, { Spec }) =>
            world.post(await world.pathOf("secret", "shop_tls"), query, Spec.Secrets[0]),
        ],
        "skep secret set": [
          "",
          (world, query, { Spec }) => setSecret(world, "tls", atob(Spec.Secrets[0].Data), query),
        ],
      },
      request: { specs: [OWN_TLS], Spec: { Secrets: [file("tls", EXPIRED)] } },
      ways: [["a valid certificate", () => ({ Spec: { Secrets: [file("tls", RENEWED)] } })]],
    },
    {
      scene: (world) => world.up([SITE], { Secrets: [file("tls", EXPIRED), file("next", VALID)] }),
      doors: SPEC_DOORS,
      request: { specs: [OWN_TLS] },
      ways: [
        [
          "Name a secret with a valid certificate",
          sending(labelled(SITE, { "skep.http.tls": "secret:shop_next" })),
        ],
      ],
    },
  ],
  "anonymous-volumes": [
    {
      scene: pair,
      doors: { ...doorsOf("stop", ending("stop")), ...doorsOf("restart", ending("restart")) },
      request: {},
      ways: [DISCARD],
    },
    {
      scene: pair,
      doors: doorsOf("restart of a service", ending("services/shop_db/restart")),
      request: {},
      ways: [
        [
          "skep.image-volumes=discard",
          (world) =>
            world.up([
              app("db", {}, { ...replicas(2), Labels: { "skep.image-volumes": "discard" } }),
            ]),
        ],
      ],
    },
  ],
  "unkept-volumes": [{ scene: pair, doors: STRICT, request: {}, ways: [DISCARD] }],
  "unseen-volumes": [
    {
      async scene(world) {
        await pair(world);
        world.nodes.volumesOf = () => Promise.reject(new Error("it does not answer"));
        world.nodes.pathsOf = async () => ["/data"];
      },
      doors: STRICT,
      request: {},
      ways: [
        DISCARD,
        [
          "when its node answers",
          ({ nodes }) => void Object.assign(nodes, { volumesOf: async () => ({}) }),
        ],
      ],
    },
  ],
  "only-copy": [
    {
      scene: (world) => world.written("data"),
      doors: doorsOf("volume rm", (world, query) =>
        world.post("/skep/v1/volumes/data/remove", query),
      ),
      request: {},
      ways: [
        [
          "copy them from that node first",
          ({ nodes }) => void Object.assign(nodes, { look: async () => ({ kind: "none" }) }),
        ],
      ],
    },
  ],
  "backup-password": [
    {
      async scene(world) {
        for (const [Name, text] of Object.entries({
          url: "rest:https://b.example.com/",
          first: "1",
          next: "2",
        }))
          await world.ok("POST", "/secrets/create", { Name, Data: btoa(text) });
        const Secrets = { repository: "url", password: "first" };
        await world.ok("POST", "/skep/v1/backup/schedule", {
          Schedule: "@daily",
          Secrets,
          Stacks: true,
        });
        await world.store.update((tx) => {
          const place = `${placeOf(tx, { ...Secrets, team: "" })}shop`;
          const fields = { place, volume: "data", series: "s", nodeId: "w", endedMs: 1 };
          tx.create("backupRepository", { id: `${place}/data`, meta: newMeta(), ...fields });
        });
      },
      doors: doorsOf("backup schedule", (world, query, { password }) =>
        world.post("/skep/v1/backup/schedule", query, { Secrets: { password } }),
      ),
      request: { password: "next" },
      // Skep can't see a repository's keys, so the advice ends in a yes.
      ways: [["`restic key add`", () => ({ yes: "accept=backup-password" })]],
    },
  ],
  overtaken: [
    {
      async scene(world) {
        const Began = await world.ok("GET", "/skep/v1/command-start");
        await world.up(
          [app("web")],
          {},
          { Began: await world.ok("GET", "/skep/v1/command-start") },
        );
        return { Began };
      },
      doors: DEPLOYS,
      request: { specs: [withMode("slow")] },
      ways: [
        [
          "deploy again",
          async (world) => ({ Began: await world.ok("GET", "/skep/v1/command-start") }),
        ],
      ],
    },
  ],
  "fixed-network": [
    {
      scene: (world) => world.up([], { Networks: [NETWORK] }),
      doors: DEPLOYS,
      request: { specs: [], Spec: { Networks: [{ ...NETWORK, Internal: true }] } },
      ways: [
        [
          "another name",
          () => ({ Spec: { Networks: [{ ...NETWORK, Name: "shop_inner", Internal: true }] } }),
        ],
      ],
    },
  ],
  "stack-variables": [
    {
      scene: (world) => withVariables(world),
      doors: OF_FILES,
      request: { specs: [withMode("")] },
      ways: [
        ["`skep up shop`", withVariablesAsSet("a")],
        ["`skep env rm --all -p shop`", (world) => world.ok("DELETE", VARIABLES).then(() => ({}))],
      ],
    },
  ],
  "earlier-variable": [
    {
      scene: (world) => withVariables(world, "b", "c"),
      doors: only(ROLLBACK_DOORS, "--to", "API", "stack"),
      request: { name: "shop_web" },
      ways: [["deploy the earlier version's files", withVariablesAsSet("c")]],
    },
  ],
  "import-overwrites": [
    {
      scene: (world) => withVariables(world, "b"),
      doors: doorsOf("env import", (world, query, body) => world.post(VARIABLES, query, body)),
      request: {
        Set: [
          { Name: "MODE", Value: "a" },
          { Name: "NEW", Value: "1" },
        ],
        IsImport: true,
      },
      ways: [["Take those lines out", (_world, request) => ({ Set: request.Set.slice(1) })]],
    },
  ],
  "site-protection": [
    edit(PRIVATE, SITE, [
      label("skep.http.allow", "192.0.2.0/24"),
      label("skep.http.allow", "off"),
    ]),
  ],
  "port-address": [
    edit(
      labelled(LIMITED, LOCAL),
      LIMITED,
      [
        ["publish it as 127.0.0.1:8080:80", sending(labelled(LIMITED, LOCAL))],
        [
          "publish it as 0.0.0.0:8080:80",
          sending(labelled(LIMITED, { "skep.publish.bind": "0.0.0.0:8080:80/tcp" })),
        ],
      ],
      OF_SKEP,
    ),
    edit(
      labelled(LIMITED, LOCAL),
      app("web", {}, ports(port(9090, 90))),
      [label("skep.publish.bind", "127.0.0.1:9090:90"), label("skep.publish.bind", "off")],
      only(SPEC_DOORS, "docker", "API"),
    ),
  ],
  "database-port": [
    edit(
      app("db"),
      app("db", {}, ports(port(5432, 5432))),
      ["127.0.0.1", "0.0.0.0"].map((address) => [
        `${address}:5432:5432`,
        label("skep.publish.bind", `${address}:5432:5432`)[1],
      ]),
    ),
  ],
  "host-port": [
    edit(
      app("web", {}, ADDRESS),
      app("web", {}, { ...ADDRESS, ...ports(port(8080, 80, "host")) }),
      ["192.0.2.1", "0.0.0.0"].map((address) => [
        `${address}:8080:80`,
        label("skep.publish.bind", `${address}:8080:80`)[1],
      ]),
    ),
  ],
  "second-port": [
    edit(
      labelled(LIMITED, LOCAL),
      app("web", {}, ports(port(8080, 80), port(8081, 80))),
      ["127.0.0.1", "0.0.0.0"].map((address) =>
        label("skep.publish.bind", `127.0.0.1:8080:80/tcp,${address}:8081:80`),
      ),
      only(SPEC_DOORS, "docker stack deploy", "API"),
    ),
  ],
  "read-only-socket": [
    edit(app("web"), app("web", bind("/var/run/docker.sock")), [
      label("skep.api", "monitor"),
      label("skep.api", "full"),
    ]),
  ],
  "socket-folder": [edit(app("web"), app("web", bind("/var/run")), [label("skep.api", "engine")])],
  "rotated-secret": [
    {
      scene: rotated,
      doors: {
        ...DEPLOYS,
        "docker stack deploy": [
          "",
          async (world, query, { Spec }) =>
            world.post(await world.pathOf("secret", "shop_key"), query, Spec.Secrets[0]),
        ],
      },
      request: { specs: [withKey(2)], Spec: keyFile("leaked") },
      ways: [["Put the new data into the secret's file", () => ({ Spec: keyFile("new") })]],
    },
    {
      scene: rotated,
      doors: ROLLBACK_DOORS,
      request: { name: "shop_web" },
      ways: [
        [
          "deploy the earlier version's files",
          deploying({ specs: [withKey(1)], Spec: keyFile("new") }),
        ],
      ],
    },
  ],
  "moved-tag": [
    edit(
      POSTGRES("1"),
      POSTGRES("2"),
      [["Keep its image", sending(POSTGRES("1"))]],
      { ...DEPLOYS, ...OF_FILES },
      { GuardedTags: ["shop_db"] },
    ),
    edit(
      POSTGRES("1"),
      POSTGRES("2"),
      [["pull_policy: always", () => ({ GuardedTags: [] })]],
      only(SPEC_DOORS, "skep up"),
      { GuardedTags: ["shop_db"] },
    ),
    edit(
      POSTGRES("1"),
      POSTGRES("2"),
      [["docker service update --image", () => ({ door: SPEC_DOORS["docker service update"] })]],
      OF_FILES,
    ),
  ],
  "emptied-credential": [
    edit(app("db", { Env: ["DB_PASSWORD=x"] }), app("db", { Env: ["DB_PASSWORD="] }), [
      ["variables are set", sending(app("db", { Env: ["DB_PASSWORD=y"] }))],
      ["service update --env-rm DB_PASSWORD shop_db", (world) => world.up([app("db")])],
    ]),
  ],
  "hidden-files": [
    edit(LASTING("db:1"), LASTING("db:2"), [
      label("skep.image-volumes", "keep"),
      label("skep.image-volumes", "discard"),
    ]),
  ],
  "renamed-writer": [
    edit(
      DB,
      app("pg", volume("data")),
      [["--prune", () => ({ Prune: true })], label("skep.volume", "shared")],
      DEPLOYS,
      { Files: [], Orphans: ["shop_db"] },
    ),
  ],
  "second-writer": [
    edit(
      DB,
      { ...DB, Name: "other", Labels: {} },
      [
        ["`skep service rm shop_db`", (world) => world.ok("DELETE", "/services/shop_db")],
        label("skep.volume", "shared"),
      ],
      only(SPEC_DOORS, "docker", "skep service"),
    ),
  ],
  "replica-writers": [edit(DB, { ...DB, ...replicas(2) }, [label("skep.volume", "shared")])],
  "left-data": [
    edit(DB, app("db", volume("other")), [["mount it at /data", sending(DB)], LEAVE]),
    {
      async scene(world) {
        await world.up([app("db", volume("other"))]);
        await world.up([DB]);
        await world.written("data");
      },
      doors: ROLLBACK_DOORS,
      request: { name: "shop_db" },
      ways: [LEAVE],
    },
  ],
  "split-data": [
    {
      async scene(world) {
        await running(world, DB);
        await world.ok("DELETE", "/services/shop_db");
      },
      doors: SPEC_DOORS,
      request: { specs: [{ ...DB, Mode: { Global: {} } }] },
      ways: [
        ["Run one replica", sending(DB)],
        [
          "node.hostname==host-w",
          sending({
            ...DB,
            Mode: { Global: {} },
            TaskTemplate: {
              ...DB.TaskTemplate,
              Placement: { Constraints: ["node.hostname==host-w"] },
            },
          }),
        ],
        label("skep.volume", "anywhere"),
      ],
    },
  ],
  "replicas-apart": [
    edit(
      labelled(DB, SHARED),
      labelled(
        {
          ...DB,
          ...replicas(2),
          TaskTemplate: { ...DB.TaskTemplate, Placement: { MaxReplicas: 1 } },
        },
        SHARED,
      ),
      [
        ["Remove that limit", sending(labelled({ ...DB, ...replicas(2) }, SHARED))],
        label("skep.volume", "anywhere"),
      ],
    ),
  ],
  "node-answers": [
    {
      async scene(world) {
        await running(world, DB);
        await world.change("node", "w", (node) => ({
          ...node,
          status: { ...node.status, state: "down", witness: "host-m" },
        }));
      },
      doors: doorsOf("volume forget", (world, query) =>
        world.post("/skep/v1/volumes/forget", query, { Names: ["data"] }),
      ),
      request: {},
      ways: [
        [
          "switch the machine off",
          (world) =>
            world.change("node", "w", ({ status: { witness, ...status }, ...node }) => ({
              ...node,
              status,
            })),
        ],
      ],
    },
  ],
  drain: [
    {
      scene: (world) =>
        running(
          world,
          app("db", {}, { TaskTemplate: { Placement: { Constraints: ["node.role==worker"] } } }),
        ),
      doors: { "skep node update, or the page": ["guard=refuse", drain] },
      request: {},
      ways: [
        [
          "add an active node that meets its constraints",
          (world) =>
            world.store.update((tx) => tx.create("node", { ...tx.get("node", "w"), id: "w2" })),
        ],
      ],
    },
    {
      scene: (world) => running(world, labelled(DB, { "skep.volume": "home" })),
      doors: { "skep node update, or the page": ["guard=refuse", drain] },
      request: {},
      ways: [
        // A move ends with the task on the volume's new home.
        [
          "`skep volume move data NODE`",
          (world) => world.change("task", "shop_db-1", (task) => ({ ...task, nodeId: NODE_ID })),
        ],
      ],
    },
  ],
};
