/** The cases (cases.ts) of the rules that protect sites, ports, credentials and colleagues' changes. */

import { rollOut } from "../../features/secret-rollouts/roll-out.ts";
import { bundleFor, DAY_MS, START_MS } from "../../features/sites/certificates/testing/bundles.ts";
import { app, file, NETWORK, secret } from "../../features/stacks/testing.ts";
import { DEPLOYS, edit, label, labelled, OF_FILES, only, sending, volume } from "./case-parts.ts";
import { doorsOf, ROLLBACK_DOORS, SPEC_DOORS, STACK } from "./world.ts";

const OF_SKEP = only(SPEC_DOORS, "skep");
const bind = (Source) => ({ Mounts: [{ Type: "bind", Source, Target: Source, ReadOnly: true }] });
const ports = (...Ports) => ({ EndpointSpec: { Ports } });
const port = (PublishedPort, TargetPort, PublishMode = "ingress") => ({
  Protocol: "tcp",
  PublishedPort,
  TargetPort,
  PublishMode,
});
const SITE = app("web", {}, { Labels: { "skep.http": "shop.test:80" } });
const PRIVATE = labelled(SITE, { "skep.http.allow": "192.0.2.0/24" });
const LIMITED = app("web", {}, ports(port(8080, 80)));
const DATABASE = app("db", {}, ports(port(5432, 5432)));
const LOCAL = { "skep.publish.bind": "127.0.0.1:8080:80/tcp" };
const ADDRESS = { Labels: { "skep.publish.address": "192.0.2.1" } };
const withKey = (version) => app("web", { Env: [`V=${version}`], ...secret("shop_key") });
const postgres = (...Env) => app("db", { Image: "postgres:17", Env, ...volume("data") });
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

const VALID = (await bundleFor(["shop.test"])).text;
const RENEWED = (await bundleFor(["shop.test"])).text;
const EXPIRED = (await bundleFor(["shop.test"], { fromMs: START_MS - 100 * DAY_MS })).text;
const OWN_TLS = labelled(SITE, { "skep.http.tls": "secret:shop_tls" });

export const STACK_CASES = {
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
      app("db", {}, ports(port(5432, 5432, "host"))),
      ["127.0.0.1", "0.0.0.0"].map((address) => [
        `${address}:5432:5432`,
        label("skep.publish.bind", `${address}:5432:5432`)[1],
      ]),
    ),
  ],
  "closed-port": [
    edit(
      labelled(DATABASE, { "skep.publish.bind": "0.0.0.0:5432:5432/tcp" }),
      DATABASE,
      [
        label("skep.publish.bind", "0.0.0.0:5432:5432/tcp"),
        ["--label-rm skep.publish.bind", () => ({ door: SPEC_DOORS["docker service update"] })],
      ],
      OF_FILES,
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
  "database-password": [
    edit(postgres("POSTGRES_PASSWORD=x"), postgres("POSTGRES_PASSWORD=y"), [
      ["service update --env-rm POSTGRES_PASSWORD shop_db", (world) => world.up([postgres()])],
    ]),
  ],
  "emptied-credential": [
    edit(app("db", { Env: ["DB_PASSWORD=x"] }), app("db", { Env: ["DB_PASSWORD="] }), [
      ["variables are set", sending(app("db", { Env: ["DB_PASSWORD=y"] }))],
      ["service update --env-rm DB_PASSWORD shop_db", (world) => world.up([app("db")])],
    ]),
  ],
};
