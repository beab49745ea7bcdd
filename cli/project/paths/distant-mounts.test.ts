import { describe, expect, test } from "vitest";
import { isFolderVolume } from "../../../shared/domain/volumes/folder-volumes.ts";
import { bind, FILLED, file, plain, plan, service, task } from "./testing.ts";

const LAPTOP = { seesProject: false };
const DATA = "/app/data:/data";
const HTML = "/app/html:/srv:ro";
const WITH_DATA = { ...LAPTOP, paths: { "/app/data": FILLED } };
const packed = (bytes: number, source = "/app/html") => ({
  paths: { [source]: FILLED },
  folders: new Map([[source, { data: new Uint8Array(bytes), uid: 0, gid: 0 }]]),
});
const home = (Name: string, more = {}) => ({ Name, NodeID: "m2", Services: [], ...more });
const first = plan([service([bind(DATA)])], LAPTOP);
const VOLUME = first.container.Mounts[0].Source;

describe("a data folder that no node has", () => {
  test("becomes a volume that waits for its home, with one name in all checkouts", () => {
    expect([isFolderVolume(VOLUME), isFolderVolume("shop_data")]).toEqual([true, false]);
    expect(first.spec.Services[0].Labels).toEqual({ "skep.volume": "home" });
    const bare = { paths: { "/b/data": FILLED }, bareFolders: new Set(["/b/data"]), folder: "/b" };
    expect(plan([service([bind("/b/data:/data")])], { ...LAPTOP, ...bare }).spec).toEqual(
      first.spec,
    );
  });

  test("has another name than a path that looks alike", () => {
    const { container } = plan([service([bind("/app/a/b:/1"), bind("/app/a-b:/2")])], LAPTOP);
    expect(new Set(container.Mounts.map(({ Source }) => Source)).size).toBe(2);
  });

  test.for([
    ["a laptop with content", { ...WITH_DATA, running: first.spec.Services }],
    ["a manager that has the project", { running: first.spec.Services }],
    ["a manager, after stack rm", { homes: [home(VOLUME)] }],
    ["a laptop, after the import", { ...WITH_DATA, homes: [home(VOLUME)] }],
  ])("stays that volume from %s", ([, given]) => {
    expect(plan([service([bind(DATA)])], given).spec).toEqual(first.spec);
  });

  test("is refused with the command for an import if it has content", () => {
    const Placement = { Constraints: ["node.role==worker"] };
    const { said } = plan([service([bind(DATA)], { TaskTemplate: { Placement } })], WITH_DATA);
    expect(said).toMatch(RegExp(`^lost: .*skep volume import --node host-w1 ${VOLUME} /app/data$`));
  });

  test.for([
    ["the file forbids to make it", plain(DATA), {}],
    ["it is the whole project", bind("/app:/app"), {}],
  ])("is no volume if %s", ([, mount, given]) => {
    const { container, said } = plan([service([mount])], { ...LAPTOP, ...given });
    expect([container.Mounts[0].Type, said.slice(0, 5)]).toEqual(["bind", "lost:"]);
  });

  test("is shared with a reader, also through a folder around it", () => {
    const reader = service([bind("/app/data:/r:ro"), bind("/app:/all:ro")], { Name: "shop_r" });
    const { container } = plan([reader, service([bind(DATA)])], {
      ...LAPTOP,
      ...packed(9, "/app"),
    });
    expect(container.Mounts).toMatchObject([
      { Source: VOLUME, Target: "/r", ReadOnly: true },
      { Source: VOLUME, Target: "/all/data", ReadOnly: true },
    ]);
    expect(container.Configs).toMatchObject([{ File: { Name: "/all" } }]);
  });

  test("keeps its data when the file names a folder inside it, or around it", () => {
    const inner = [service([bind("/app/data/db:/db")])];
    expect(plan(inner, { ...LAPTOP, running: first.spec.Services }).container.Mounts).toMatchObject(
      [{ Source: VOLUME, VolumeOptions: { Subpath: "db" } }],
    );
    const { spec, container } = plan(inner, LAPTOP);
    const outer = plan([service([bind(DATA)])], { ...LAPTOP, running: spec.Services });
    expect(outer.container.Mounts[1]).toEqual({ ...container.Mounts[0], Target: "/data/db" });
    const again = plan([service([bind(DATA)])], { ...LAPTOP, running: outer.spec.Services });
    expect(again.spec).toEqual(outer.spec);
  });
});

describe("a folder's volume", () => {
  const TWO = { Mode: { Replicated: { Replicas: 2 } } };

  test.for(["db", "my d.b/ä/.x"])("is found inside an outer folder after stack rm: %s", (path) => {
    const [inner] = plan([service([bind(`/app/data/${path}:/db`)])], LAPTOP).container.Mounts;
    const { container } = plan([service([bind(DATA)])], { ...LAPTOP, homes: [home(inner.Source)] });
    expect(container.Mounts[1]).toEqual({ ...inner, Target: `/data/${path}` });
  });

  test("is not begun for a global service, even if that only reads it", () => {
    const reader = service([bind(`${DATA}:ro`)], { Name: "shop_r", Mode: { Global: {} } });
    const { container, said } = plan([service([bind(DATA)]), reader], LAPTOP);
    expect([container.Mounts, said]).toEqual([
      [bind(DATA)],
      expect.stringMatching(/^lost: .*shop_r is global/),
    ]);
  });

  test.each([
    ["is begun for", LAPTOP],
    ["stays with", { ...LAPTOP, running: first.spec.Services, homes: [home(VOLUME)] }],
  ])("%s several replicas", (_name, given) => {
    const { container, said } = plan([service([bind(DATA)], TWO)], given);
    expect([container.Mounts[0].Source, said]).toEqual([VOLUME, expect.not.stringMatching(/lost/)]);
  });
});

test("a checkout that lacks a copied file does not put a folder in its place", () => {
  const services = [service([bind("/app/.env:/.env:ro")])];
  const running = plan(services, { ...LAPTOP, files: { "/app/.env": file("A=1") } }).spec.Services;
  expect(plan(services, { ...LAPTOP, running }).said).toMatch(/^refused: .*env does not exist/);
});

describe("a folder that a node has from an earlier deploy", () => {
  const OLD = "/srv/shop/data:/data";
  const folder = "/srv/shop";

  test.for([
    ["of a manager", {}, []],
    ["of stack deploy from a laptop", { seesProject: false }, [task("w1", "/srv/shop/data")]],
    ["of that, with no task left", { seesProject: false }, []],
  ])("stays the service's: %s", ([, given, tasks]) => {
    const running = plan([service([bind(OLD)])], { folder, ...given }).spec.Services;
    const { spec } = plan([service([bind(DATA)])], { ...LAPTOP, running, tasks });
    expect(spec.Services).toEqual(running);
  });

  test.for([
    ["stack rm", { homes: [home("/srv/shop/data", { Homes: ["shop_app:/srv/shop/data"] })] }],
    ["a new name for the service", { running: [service([plain(OLD)], { Name: "shop_old" })] }],
  ])("is not replaced by an empty volume after %s", ([, given]) => {
    const { said } = plan([service([bind(DATA)])], { ...LAPTOP, ...given });
    expect(said).toMatch(/^lost: .*\/srv\/shop\/data .*may have its data/);
  });
});

describe("a read-only folder", () => {
  const copied = plan([service([bind(HTML)])], { ...LAPTOP, ...packed(1_500_000) });

  test("is copied in parts that fit into configs", () => {
    expect(copied.container.Mounts).toBeUndefined();
    expect(copied.container.Configs.map(({ File }) => File.Name)).toEqual([
      "/srv",
      "/srv/.skep-part-1",
    ]);
    expect(copied.spec.Configs.map(({ Data }) => atob(Data).length)).toEqual([1_000_000, 500_000]);
  });

  test("is still copied from a manager that has the project", () => {
    const given = { ...packed(1_500_000), running: copied.spec.Services };
    expect(plan([service([bind(HTML)])], given).spec).toEqual(copied.spec);
  });

  test("is mounted on a manager that has the project, unless other nodes need it", () => {
    const given = { ...packed(9) };
    expect(plan([service([bind(HTML)])], given).container.Mounts).toEqual([bind(HTML)]);
    const global = service([bind(HTML)], { Mode: { Global: {} } });
    expect(plan([global], given).container.Configs).toHaveLength(1);
  });

  test("is not copied if a service writes a folder inside it that is no volume", () => {
    const writer = service([bind("/app/html/up:/up")], { Name: "shop_w" });
    const given = {
      ...LAPTOP,
      ...packed(9),
      paths: { "/app/html": FILLED, "/app/html/up": FILLED },
    };
    expect(plan([service([bind(HTML)]), writer], given).spec.Configs).toEqual([]);
  });

  test("is not copied in place of a node's folder that a service outside the file writes", () => {
    const running = [service([bind("/srv/shop/html/db:/db")], { Name: "shop_db" })];
    const { said } = plan([service([bind(HTML)])], { ...LAPTOP, ...packed(9), running });
    expect(said).toMatch(/^lost: .*not copied, because \/srv\/shop\/html\/db may have its data/);
  });

  test("is lost above the limit, and no node makes an empty one", () => {
    const folders = new Map([["/app/html", { why: "it is large" }]]);
    const { container, said } = plan([service([bind(HTML)])], { ...LAPTOP, ...packed(9), folders });
    expect(container.Mounts).toEqual([plain(HTML)]);
    expect(said).toMatch(/^lost: .*it is large.*skep volume import/);
  });
});
