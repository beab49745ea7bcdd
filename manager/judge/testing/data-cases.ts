/** The cases (cases.ts) of the rules that protect data. */

import { app, replicas } from "../../features/stacks/testing.ts";
import { placeOf } from "../../features/volume-backups/place.ts";
import { NODE_ID } from "../../gateway/testing/gateway.ts";
import { newMeta } from "../../store/new-meta.ts";
import { DEPLOYS, edit, label, labelled, only, sending, volume } from "./case-parts.ts";
import { doorsOf, ROLLBACK_DOORS, SPEC_DOORS } from "./world.ts";

const DB = app("db", volume("data"));
const AWAY = {
  ...DB,
  TaskTemplate: { ...DB.TaskTemplate, Placement: { Constraints: ["node.id!=w"] } },
};
const LEAVE = [
  "`skep volume leave data`",
  (world) => world.ok("POST", "/skep/v1/volumes/leave", { Names: ["data"] }).then(() => ({})),
];
const SHARED = { "skep.volume": "shared" };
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

export const DATA_CASES = {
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
  "kept-image": [
    edit(DB, DB, [["pull_policy: missing", () => ({ Outdated: [] })]], DEPLOYS, {
      Outdated: ["shop_db"],
    }),
  ],
  "hidden-files": [
    edit(LASTING("db:1"), LASTING("db:2"), [
      label("skep.image-volumes", "keep"),
      label("skep.image-volumes", "discard"),
    ]),
  ],
  "unkept-database": [
    { Args: ["redis-server", "--appendonly", "yes"] },
    { Args: ["sh", "-c", "redis-server --save 60 1"] },
    { Env: ["REDIS_AOF_ENABLED=yes"] },
  ].map((told) => {
    const redis = (more) => app("redis", { Image: "redis:8.6", ...told, ...more });
    return edit(
      DB,
      [DB, redis()],
      [
        ["Mount a volume", sending(DB, redis(volume("aof")))],
        label("skep.image-volumes", "discard"),
      ],
      SPEC_DOORS,
      { SeenVolumes: { shop_redis: { Paths: ["/tmp"] } } },
    );
  }),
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
  "held-task": [
    edit(DB, AWAY, [label("skep.volume", "follow"), label("skep.volume", "anywhere")]),
    {
      async scene(world) {
        await world.up([AWAY]);
        await world.up([DB]);
        await world.written("data");
      },
      doors: ROLLBACK_DOORS,
      request: { name: "shop_db" },
      ways: [
        [
          "`skep volume move data ",
          (world) => world.change("volumeHome", "data", (home) => ({ ...home, nodeId: NODE_ID })),
        ],
      ],
    },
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
