import { describe, expect, test } from "vitest";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { expandTemplate } from "../../../shared/domain/specs/template.ts";
import {
  bind,
  FILE,
  FILLED,
  file,
  type Given,
  nodes,
  ON_NFS,
  plain,
  plan,
  SOCKET,
  service,
  task,
} from "./testing.ts";

const GLOBAL: ServiceSpec = { Mode: { Global: {} } };
const THREE: ServiceSpec = { Mode: { Replicated: { Replicas: 3 } } };
const ON_WORKERS: ServiceSpec = {
  TaskTemplate: { Placement: { Constraints: ["node.role==worker"] } },
};
const CONF = "/app/run.sh:/run.sh:ro";
const DATA = "/app/data:/data";
const WITH_DATA = { paths: { "/app/data": FILLED } };

describe("a read-only file of the project", () => {
  const configOf = (text: string, folder = "/app") =>
    plan([service([bind(`${folder}/run.sh:/run.sh:ro`)])], {
      folder,
      files: { [`${folder}/run.sh`]: file(text) },
    }).spec.Configs[0];

  test("travels with its mode and owner, also from another machine", () => {
    const files = { "/app/run.sh": file("echo", 0o750) };
    const services = [service([bind(CONF)], GLOBAL), service([bind(CONF)], { Name: "shop_b" })];
    const { spec, container, said } = plan(services, { files, seesProject: false });
    const Name = spec.Configs[0]?.Name;
    expect(spec.Configs).toEqual([
      { Name, Data: btoa("echo"), Labels: { "com.docker.stack.namespace": "shop" } },
    ]);
    const File = { Name: "/run.sh", UID: "1000", GID: "100", Mode: 0o750 };
    expect([container, said]).toEqual([
      { Image: "app", Configs: [{ ConfigName: Name, File }] },
      "",
    ]);
  });

  test("keeps its name when the data or the checkout change", () => {
    expect(configOf("one")?.Name).toMatch(/^shop_run\.sh-[0-9a-f]{8}$/);
    expect(configOf("two", "/home/b/app")?.Name).toBe(configOf("one")?.Name);
  });

  test("is a template that prints nothing if it is empty", () => {
    const { Name, Data = "", Templating } = configOf("") ?? {};
    expect([expandTemplate(atob(Data), { dot: {} }), Templating]).toEqual(["", { Name: "golang" }]);
    expect(Name).not.toBe(configOf("one")?.Name);
  });

  test("gets a valid name, whatever the file's is", () => {
    const path = `/app/${"ä ".repeat(50)}`;
    const { spec } = plan([service([bind(`${path}:/x:ro`)])], { files: { [path]: file("x") } });
    expect(spec.Configs[0]?.Name).toMatch(/^shop_-{50}-[0-9a-f]{8}$/);
  });

  test("stays a bind mount if another service writes it", () => {
    const writer = service([bind(DATA)], { Name: "shop_writer" });
    const files = { "/app/data/x": file("x") };
    const { notes } = plan([service([bind("/app/data/x:/x:ro")]), writer], { ...WITH_DATA, files });
    expect(notes).toEqual({ "/app/data/x": { Node: "m1" } });
  });
});

describe("what can't travel", () => {
  test.for([
    ["a missing folder", DATA, {}, "is missing and becomes a folder"],
    ["a read-only folder", `${DATA}:ro`, WITH_DATA, "is a folder of the project"],
    ["a writable file", DATA, { files: { "/app/data": file("x") } }, "is writable"],
    ["a large file", `${DATA}:ro`, { paths: { "/app/data": FILE } }, "too large"],
    ["a socket", DATA, { paths: { "/app/data": SOCKET } }, "is a socket"],
  ] as const)("keeps the replicas on the machine: %s", ([, mount, given, why]) => {
    const { container, notes, remarks, said } = plan([service([bind(mount)], THREE)], given);
    expect([container?.Mounts, notes]).toEqual([[bind(mount)], { "/app/data": { Node: "m1" } }]);
    expect(remarks).toMatchObject([{ verdict: "notice", path: ["services", "app", "volumes", 0] }]);
    expect(said).toContain(why);
  });

  const ELSEWHERE: readonly (readonly [string, ServiceSpec, Given])[] = [
    ["a global service", GLOBAL, {}],
    ["does not meet the service's constraints", ON_WORKERS, {}],
    ["has the availability drain", {}, { nodes: nodes("m1") }],
    ["max_replicas_per_node", { ...THREE, TaskTemplate: { Placement: { MaxReplicas: 1 } } }, {}],
  ];

  test.for(ELSEWHERE)("is lost, and no node makes it empty: %s", ([why, spec, given]) => {
    const { container, said } = plan([service([bind(DATA)], spec)], { ...given, ...WITH_DATA });
    expect(container?.Mounts).toEqual([plain(DATA)]);
    expect(said).toMatch(new RegExp(`^lost: .*${why}.*copy it into the image`));
  });

  test.for(ELSEWHERE)("is made on another node if it is missing: %s", ([, spec, given]) => {
    const { container, notes, said } = plan([service([bind(DATA)], spec)], given);
    expect([container?.Mounts, notes]).toEqual([[bind(DATA)], { "/app/data": {} }]);
    expect(said).toMatch(/^notice: .* makes /);
  });

  test.for([
    ["from another machine", {}, { seesProject: false }, "host-m1 does not have this file"],
    ["under a login", {}, { seesProject: false, isLimited: true }, "only an admin can"],
    ["for other nodes", ON_WORKERS, {}, "it is only on host-m1"],
  ])("a writable file is refused as a file, with :ro first: %s", ([, spec, given, why]) => {
    const files = { "/app/data": file("x") };
    const { said, remarks } = plan([service([bind(DATA)], spec)], { files, ...given });
    expect(said).toMatch(
      /^lost: \/app\/data is a writable file\. If the service only reads it, add :ro/,
    );
    expect(said).toContain(`Without :ro, ${why}`);
    expect(said).not.toContain("folder");
    expect(remarks[0].isDenied).toBe(given.isLimited);
  });

  test("is lost from another machine, and placed by the next deploy from the right one", () => {
    const services = [service([bind(DATA)])];
    const remote = plan(services, { ...WITH_DATA, seesProject: false });
    expect(remote.said).toMatch(
      /^lost: .*host-m1 does not have this folder: deploy from a manager/,
    );
    const tasks = [task("w1", "/app/data", "never")];
    const { notes } = plan(services, { ...WITH_DATA, running: remote.spec.Services, tasks });
    expect(notes).toEqual({ "/app/data": { Node: "m1" } });
  });

  test("goes to the data that outlasted `stack rm` on another manager", () => {
    const home = { Name: "/app/data", NodeID: "m2", Node: "host-m2", State: "ready", Services: [] };
    const notesAfter = (owner: string) =>
      plan([service([bind(DATA)])], { homes: [{ ...home, Homes: [`${owner}:/app/data`] }] }).notes;
    expect(notesAfter("shop_app")).toEqual({ "/app/data": { Node: "m2" } });
    expect(notesAfter("staging_app")).toEqual({ "/app/data": { Node: "m1" } });
  });

  test("gets the label in place of the constraint that a deploy under 0.2.0 has stored", () => {
    const services = [service([bind(DATA)])];
    const pinned = { TaskTemplate: { Placement: { Constraints: ["node.id==m1"] } } };
    const fromM2 = { running: [service([bind(DATA)], pinned)], ownNodeId: "m2" };
    expect(plan(services, fromM2).notes).toEqual({ "/app/data": { Node: "m1" } });
  });
});

describe("a path outside the project", () => {
  const PG = "/srv/pg:/data";
  test.for([
    ["the engine's socket", "/var/run/docker.sock:/s", {}, SOCKET, bind, undefined],
    ["a missing folder", PG, {}, undefined, bind, undefined],
    ["a folder with data", PG, {}, FILLED, plain, { Node: "m1", Found: true }],
    ["a folder with data, for replicas", PG, THREE, FILLED, plain, {}],
    ["a folder that a global service writes", PG, GLOBAL, FILLED, bind, undefined],
    ["a folder on NFS", PG, {}, ON_NFS, plain, {}],
  ] as const)("%s", ([, text, spec, path, expected, note]) => {
    const paths = path && { [text.split(":")[0] ?? ""]: path };
    const { container, notes, said } = plan([service([bind(text)], spec)], { paths });
    expect([container?.Mounts, notes["/srv/pg"]]).toEqual([[expected(text)], note]);
    expect(said).not.toContain("lost");
  });
});

describe("a redeploy", () => {
  test.for([
    [DATA, {}, {}],
    [DATA, THREE, WITH_DATA],
    [DATA, ON_WORKERS, WITH_DATA],
    [DATA, {}, { seesProject: false }],
    ["/srv/pg:/data", {}, {}],
    ["/srv/pg:/data", THREE, { paths: { "/srv/pg": FILLED } }],
    ["/srv/pg:/data", {}, { paths: { "/srv/pg": FILLED } }],
  ] as const)(
    "changes nothing, before and after the start, from any manager: %#",
    ([text, spec, given]) => {
      const services = [service([bind(text)], spec)];
      const running = plan(services, given).spec.Services;
      expect(plan(services, { ...given, running }).spec.Services).toEqual(running);
      const source = text.split(":")[0] ?? "";
      const later = { running, tasks: [task("w1", source)], paths: { [source]: FILLED } };
      expect(plan(services, { ...later, ownNodeId: "m2" }).spec.Services).toEqual(running);
    },
  );

  test("from another checkout keeps the folders, and gives them to a new sharer", () => {
    const running = plan([service([bind(DATA), bind("/logs:/logs")])]).spec.Services;
    const services = [
      service([bind("/ci/7/app/data:/data"), bind("/ci/7/logs:/logs")]),
      service([bind("/ci/7/app/data/wal:/wal:ro")], { Name: "shop_backup" }),
    ];
    const { spec, said } = plan(services, { running, folder: "/ci/7/app", ownNodeId: "m2" });
    const Labels = { "skep.paths": '{"/app/data/wal":{"Node":"m1"}}' };
    const backup = service([bind("/app/data/wal:/wal:ro")], { Name: "shop_backup", Labels });
    expect(spec.Services).toEqual([...running, backup]);
    expect(said).toContain(
      "keeps /app/data on host-m1, where it runs. To change to /ci/7/app/data",
    );
  });

  test.for([
    ["/app/mysql/data:/var/lib/mysql", "/app/data:/www/uploads", {}],
    ["/app/mysql/data:/var/lib/mysql", "/ci/7/data:/www/uploads", { folder: "/ci/7" }],
    ["/app/mysql/data:/data", DATA, {}],
    ["/app/src:/code", "/app:/code", {}],
    ["/srv/pg/data:/data", DATA, {}],
    [DATA, "/ci/data:/data", { folder: "/ci/7" }],
    [
      "/srv/old/data:/data",
      "/srv/data:/data",
      { folder: "/srv/shop", absoluteSources: new Set(["/srv/data"]) },
    ],
  ] as const)("does not take %s for %s", ([before, after, given]) => {
    const running = plan([service([bind(before)])]).spec.Services;
    const { container } = plan([service([bind(after)])], { ...given, running });
    expect(container?.Mounts).toEqual([bind(after)]);
  });

  test("does not take a folder that it found outside the project for one of the project", () => {
    const paths = { "/srv/pg/data": FILLED };
    const running = plan([service([bind("/srv/pg/data:/data")])], { paths }).spec.Services;
    expect(plan([service([bind(DATA)])], { running }).container?.Mounts).toEqual([bind(DATA)]);
  });

  test("keeps the folder of a checkout inside the project", () => {
    const inner = [bind("/app/next/data:/data")];
    const running = plan([service(inner)], { folder: "/app/next" }).spec.Services;
    const { container } = plan([service([bind(DATA)])], { running, innerCheckouts: ["/app/next"] });
    expect(container?.Mounts).toEqual(inner);
  });

  test("applies a path that the file has changed", () => {
    const running = plan([service([bind(DATA), bind("/srv/logs:/logs")])]).spec.Services;
    const mounts = [bind("/app/data2:/data"), bind("/mnt/logs:/logs")];
    expect(plan([service(mounts)], { running }).container?.Mounts).toEqual(mounts);
  });
});

describe("a stack of 0.2.0", () => {
  const redeploy = (
    text: string,
    ran: readonly string[],
    given: Given = {},
    spec: ServiceSpec = {},
  ) =>
    plan([service([bind(text)], spec)], {
      running: [service([plain(text)], spec)],
      tasks: ran.map((id) => task(id, text.split(":")[0] ?? "")),
      ...given,
    });

  test.for([
    ["on another node", DATA, ["w1"], {}, { Node: "w1" }],
    ["on several nodes", DATA, ["m1", "w1"], THREE, {}],
    ["outside the project", "/srv/pg:/data", ["w1"], {}, { Node: "w1", Found: true }],
    ["the engine's socket", "/var/run/docker.sock:/s", ["w1"], {}, undefined],
  ] as const)("keeps a mount that works: %s", ([, text, ran, spec, note]) => {
    const { container, notes } = redeploy(text, ran, WITH_DATA, spec);
    expect([container?.Mounts, Object.values(notes)[0]]).toEqual([[plain(text)], note]);
  });

  test("stays with its folder when the mount's target changes", () => {
    const running = [service([plain("/app/data:/old")])];
    const { container, notes } = redeploy(DATA, ["w1"], { running });
    expect([container?.Mounts, notes]).toEqual([[plain(DATA)], { "/app/data": { Node: "w1" } }]);
  });

  test("gets a folder made that every node lacked", () => {
    const { container } = redeploy(DATA, [], { tasks: [task("w1", "/app/data", "never")] });
    expect(container?.Mounts).toEqual([bind(DATA)]);
  });

  test("keeps a file's mount until the file changes", () => {
    const files = (text: string): Given => ({ files: { "/app/run.sh": file(text) } });
    const { container, spec } = redeploy(CONF, ["m1"], files("one"));
    expect(container?.Mounts).toEqual([plain(CONF)]);
    const running = spec.Services;
    expect(redeploy(CONF, ["m1"], { ...files("one"), running }).spec).toEqual(spec);
    expect(redeploy(CONF, ["m1"], { ...files("two"), running }).spec.Configs).toHaveLength(1);
  });

  test("lets a file travel that some replica lacks", () => {
    const tasks = [task("m1", "/app/run.sh"), task("w1", "/app/run.sh", "never")];
    const { spec } = redeploy(CONF, [], { files: { "/app/run.sh": file("one") }, tasks }, THREE);
    expect(spec.Configs).toHaveLength(1);
  });
});

test.each([
  ["follows", {}, "/app/data"],
  ["stays while the old folder exists", { goneSources: new Set() }, "/old/data"],
  ["stays if another node had the folder", { ownNodeId: "m2" }, "/old/data"],
  ["stays if the new folder is missing", { paths: {} }, "/old/data"],
  ["stays if that has only a .gitkeep", { bareFolders: new Set(["/app/data"]) }, "/old/data"],
])("the mount of a project that has moved %s", (_, given, source) => {
  const { container } = plan([service([bind("/app/data:/d")])], {
    running: plan([service([bind("/old/data:/d")])], { folder: "/old" }).spec.Services,
    paths: { "/app/data": FILLED },
    goneSources: new Set(["/old/data"]),
    ...given,
  });
  expect(container.Mounts[0].Source).toBe(source);
});

test.each([
  ["is refused while the old name's service writes it", ["old_web"], "refused"],
  ["is deployed once that service is removed", [], "notice"],
])("a folder that has moved to a stack of another name %s", (_, Services, verdict) => {
  const { remarks } = plan([service([bind("/app/data:/d")])], {
    paths: { "/app/data": { ...FILLED, birth: "7-1" } },
    goneSources: new Set(["/old/data"]),
    homes: [{ Name: "/old/data", NodeID: "m1", Identity: "empty:7-1", Services }],
  });
  expect(remarks).toMatchObject([{ verdict }]);
});
