/** The leader keeps a preview apart from all other stacks, from its creation to its removal. */
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { outdatedInPreview } from "../../../manager/features/stacks/variables/inherited.ts";
import { reportVariables } from "../../../manager/features/stacks/variables/routes.ts";
import { imageOfData } from "../../../manager/volumes/image-of-data.ts";
import { usualNameOf } from "../../../manager/volumes/lasting-mounts.ts";
import { SNAPSHOT_WRITES } from "../../lib/model-disk.ts";
import {
  app,
  base64,
  inStack,
  mounting,
  PreviewCluster,
  SITE,
  STACK,
  shopIn,
} from "./preview-cluster.ts";

let cluster: PreviewCluster;
let admin: ReturnType<PreviewCluster["client"]>;

beforeEach(async () => {
  cluster = await PreviewCluster.withStaging();
  admin = cluster.client();
});
afterEach(() => cluster.stop());

const keptFor = (spec) => cluster.store.view((tx) => imageOfData(tx, spec))?.image;
const contentOf = (volume) => cluster.disk(cluster.homes()[volume]).contentOf(volume);
const enable = (change) => admin.act("enable-previews", "staging", change);
const remove = async (stack = STACK) => {
  await admin.act("remove-preview", stack);
  await cluster.run(10);
};

describe("a preview", () => {
  const secret = (SecretName) => ({
    Secrets: [
      { SecretName, SecretID: cluster.named("secret", SecretName).id, File: { Name: "key" } },
    ],
  });
  const REACHES = {
    "production's volume": [() => ({ container: mounting("shop_data") }), "--volume shop_data"],
    "its parent's volume": [
      () => ({ container: mounting("staging_data") }),
      "--volume staging_data",
    ],
    "production's network": [
      () => ({ Networks: [{ Target: "shop_default" }] }),
      "--network shop_default",
    ],
    "production's secret": [() => ({ container: secret("shop_key") }), "--secret shop_key"],
    "the visitors' passwords": [() => ({ container: secret("users") }), "--secret users"],
    "a folder of the nodes": [
      () => ({ container: { Mounts: [{ Type: "bind", Source: "/srv", Target: "/srv" }] } }),
      "skep preview enable staging --path /srv",
    ],
    "a port": [
      () => ({ EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 8080 }] } }),
      "no preview can have that",
    ],
    "production's host": [
      () => ({ Labels: { ...SITE, "skep.http": "shop.test:80/new" } }),
      "shop.test",
    ],
    "another preview's host": [
      () => ({ Labels: { ...SITE, "skep.http": "web-pr-43.preview.test:80" } }),
      "expected a host of this preview",
    ],
    "a site without the password": [
      () => ({ Labels: { "skep.http": "api-pr-42.preview.test:80" } }),
      "expected secret:users",
    ],
    "an exception to the password": [
      () => ({ Labels: { ...SITE, "skep.http.auth.except": "198.51.100.0/24" } }),
      "has no exceptions",
    ],
    "a schedule": [
      () => ({ Labels: { "skep.cron": "@daily" }, Mode: { ReplicatedJob: {} } }),
      "has no schedules",
    ],
    backups: [() => ({ Labels: { "skep.backup": "manual" } }), "has no backups"],
  };

  test.each(Object.entries(REACHES))(
    "can't have %s, through any request",
    async (_, [fields, why]) => {
      const { ID } = await admin.open("pr-42", { Empty: true });
      const spec = app(STACK, "web", fields());
      await expect(admin.deploy(STACK, { Services: [spec] }, { Preview: ID })).rejects.toThrow(why);
      await expect(admin.deploy(STACK, { Services: [spec] })).rejects.toThrow(why);
      await expect(admin.create("service", spec)).rejects.toThrow(why);
      await admin.create("service", app(STACK, "web", { Mode: spec.Mode }));
      await expect(admin.update(spec.Name, () => spec)).rejects.toThrow(why);
    },
  );

  test("can't reach the other stacks of the login that deploys it", async () => {
    const jane = await cluster.login("jane", ["staging", "shop"]);
    for (const stack of ["staging", "shop"]) await admin.act("hand-over-stack", stack);
    await cluster.up("pr-42", jane);
    const spec = app(STACK, "thief", { container: mounting("shop_data") });
    await expect(jane.deploy(STACK, { Services: [spec] })).rejects.toThrow("--volume shop_data");
    await expect(jane.create("service", spec)).rejects.toThrow("--volume shop_data");
    const named = await cluster.login("named", [STACK, "shop"]);
    await expect(named.create("service", { ...spec, Labels: {} })).rejects.toThrow("begins with");
  });

  test("can't give production's secret new data, or take its names", async () => {
    await admin.open("pr-42", { Empty: true });
    const key = inStack(STACK, "key", { Name: "shop_key", Data: base64("new") });
    await expect(admin.deploy(STACK, { Services: [], Secrets: [key] })).rejects.toThrow("shop_key");
    const network = inStack(STACK, "net", { Name: "shop_backend" });
    await expect(admin.create("network", network)).rejects.toThrow(`begins with ${STACK}_`);
  });

  test("can't have a password of its own under the admin's name", async () => {
    await admin.open("pr-42", { Empty: true });
    const Secrets = [inStack(STACK, "users", { Data: base64("x") })];
    const Services = [app(STACK, "web", { Labels: SITE })];
    await expect(admin.deploy(STACK, { Services, Secrets })).rejects.toThrow(
      "in the preview itself",
    );
  });

  test("gets no other stack's volume and no grant by the commands for teams", async () => {
    await cluster.up();
    const given = admin.act("hand-over-stack", STACK, { Volumes: ["shop_data"] });
    await expect(given).rejects.toThrow("is a preview");
    const granted = admin.act("change-stack-grants", STACK, { Grants: ["port=80"] });
    await expect(granted).rejects.toThrow("is a preview");
  });

  test("uses what is granted to previews, which its removal leaves", async () => {
    await enable({ Grants: ["volume=shop_data:ro", "network=shop_default"] });
    await admin.open("pr-42", { Empty: true });
    const Mounts = [{ Type: "volume", Source: "shop_data", Target: "/data", ReadOnly: true }];
    const fields = { container: { Mounts }, Networks: [{ Target: "shop_default" }] };
    await admin.deploy(STACK, { Services: [app(STACK, "report", fields)] });
    await cluster.run(5);
    await remove();
    expect(cluster.tracesOf(STACK)).toEqual([]);
    expect(contentOf("shop_data")).toBeGreaterThan(0);
    expect(cluster.named("network", "shop_default")).toBeDefined();
  });
});

describe("a preview's data", () => {
  test("are the parent's snapshot, its own from then on, and outlast a second deploy", async () => {
    await cluster.up("pr-1");
    await cluster.run(20);
    await cluster.up("pr-2");
    const [first, second] = ["staging-pr-1_data", "staging-pr-2_data"].map(contentOf);
    expect(second).toBeGreaterThan(SNAPSHOT_WRITES);
    expect(first).toBeGreaterThan(second);
    expect(contentOf("staging_data")).toBeLessThan(SNAPSHOT_WRITES);
    expect((await admin.open("pr-1")).Restores).toEqual([]);
    await cluster.up("pr-1");
    expect(contentOf("staging-pr-1_data")).toBeGreaterThan(first);
  });

  test("keep the image that has written them in the parent", async () => {
    const Image = `app:1@sha256:${"1".repeat(64)}`;
    await admin.update("staging_db", ({ TaskTemplate: task }) => ({
      TaskTemplate: { ...task, ContainerSpec: { ...task.ContainerSpec, Image } },
    }));
    await cluster.run(20);
    await admin.open();
    await cluster.run(5);
    const images = [...shopIn(STACK).Services, app(STACK, "other", { container: { Image: "b" } })];
    expect(images.map(keptFor)).toEqual([Image, Image, undefined]);
  });

  test("in an image's VOLUME keep that image too", async () => {
    const Image = `wiki:1@sha256:${"2".repeat(64)}`;
    const Labels = cluster.named("service", "staging_db").spec.Labels;
    const Services = [app("staging", "wiki", { Labels, container: { Image } })];
    const SeenVolumes = { staging_wiki: { Paths: ["/pages"] } };
    await admin.act("deploy-stack", "staging", {
      Spec: { Services },
      AnonymousVolumes: "keep",
      SeenVolumes,
    });
    await cluster.run(20);
    await cluster.noteBackup(usualNameOf(Services[0], "/pages"), 1, "staging_wiki");
    await admin.open();
    await cluster.run(5);
    expect(keptFor(app(STACK, "wiki", { container: { Image: "wiki:1" } }))).toBe(Image);
  });

  test.each(["hangs", "fails", "is cancelled"])(
    "let no service start while their restore %s",
    async (fate) => {
      const disks = ["a", "b", "c"].map((id) => cluster.disk(id));
      for (const disk of disks)
        fate === "fails" ? disk.failing.set("fill", "no route") : disk.hanging.add("fill");
      const { Restores } = await admin.open();
      await cluster.run(5);
      if (fate === "is cancelled") await cluster.ask("cancel-volume-move", Restores[0].ID);
      await cluster.run(5);
      const why = "does not have the data of staging_data yet";
      await expect(admin.deploy(STACK, shopIn(STACK))).rejects.toThrow(why);
      await expect(
        admin.create("service", app(STACK, "db", { container: mounting(`${STACK}_data`) })),
      ).rejects.toThrow(why);
      await admin.deploy(STACK, shopIn(STACK), { Check: true });
      for (const disk of disks) for (const faults of [disk.failing, disk.hanging]) faults.clear();
      await cluster.up();
      expect(contentOf(`${STACK}_data`)).toBeGreaterThan(SNAPSHOT_WRITES);
    },
  );

  test("need a paused snapshot, or --empty", async () => {
    await admin.update("staging_db", ({ Labels }) => ({
      Labels: { ...Labels, "skep.backup.pause": "off" },
    }));
    await cluster.run(1);
    await cluster.noteBackup("staging_data", 0);
    await expect(admin.open()).rejects.toThrow(/no paused snapshot of staging_data.*--empty/);
    expect(cluster.tracesOf(STACK)).toEqual([]);
    await admin.open("pr-42", { Empty: true });
    await cluster.up();
    expect(contentOf(`${STACK}_data`)).toBeLessThan(SNAPSHOT_WRITES);
  });

  test("leave out a cache without backups, and say so", async () => {
    await admin.create(
      "service",
      app("staging", "cache", { container: mounting("staging_cache") }),
    );
    expect((await admin.open()).Notes).toEqual([
      `${STACK}_cache starts empty, because staging_cache has no backups`,
      expect.stringContaining(`${STACK}_data starts on snapshot 5c1f09ab of staging_data`),
    ]);
  });
});

describe("a preview's variables", () => {
  const set = (stack, given, rest = {}) =>
    admin.act("change-variables", stack, {
      Set: Object.entries(given).map(([Name, Value]) => ({ Name, Value })),
      NoDeploy: true,
      ...rest,
    });
  const values = () => {
    const all = cluster.store.view((tx) => tx.get("stackVariables", STACK).values);
    return Object.fromEntries(all.map(({ name, value }) => [name, value]));
  };

  test("are the parent's with its own hosts, then those for previews, then its own", async () => {
    await set(
      "staging",
      { A: "1", B: "1", C: "1", SITE: "https://staging.test/a" },
      { IsImport: true },
    );
    await set("staging", { B: "2", C: "2" }, { ForPreviews: true });
    await admin.open();
    await set(STACK, { C: "3" });
    await set("staging", { A: "new" });
    await admin.open();
    expect(values()).toEqual({
      A: "new",
      B: "2",
      C: "3",
      SITE: "https://web-pr-42.preview.test/a",
      SKEP_PREVIEW: "pr-42",
      SKEP_PREVIEW_HOST: "web-pr-42.preview.test",
    });
    await remove();
    expect(cluster.tracesOf(STACK)).toEqual([]);
  });

  test("include its name and host, also if only the preview stores variables", async () => {
    await admin.open();
    expect(cluster.store.view((tx) => tx.get("stackVariables", STACK))).toBeUndefined();
    await set(STACK, { A: "1" }, { IsImport: true });
    await admin.open();
    expect(values()).toEqual({
      A: "1",
      SKEP_PREVIEW: "pr-42",
      SKEP_PREVIEW_HOST: "web-pr-42.preview.test",
    });
  });

  test("are marked as waiting from a change in the parent until the next deploy", async () => {
    const waiting = () => cluster.store.view((tx) => outdatedInPreview(tx, STACK));
    const marked = () => cluster.store.view((tx) => reportVariables(tx, "staging", true));
    const first = { A: "1", KEY: "1", OWN: "1", SITE: "https://staging.test/a" };
    await set("staging", first, { IsImport: true });
    await admin.open();
    await set(STACK, { OWN: "mine" });
    expect(waiting()).toEqual([]);
    await set("staging", { KEY: "2", OWN: "2" }, { ForPreviews: true });
    await set("staging", { SITE: "https://staging.test/b" });
    expect(waiting()).toEqual(["KEY", "SITE"]);
    expect(marked().ForPreviews.map(({ Waits }) => Waits)).toEqual([true, undefined]);
    await admin.open();
    expect(waiting()).toEqual([]);
    await admin.act("change-variables", "staging", { Remove: ["KEY"], ForPreviews: true });
    expect(waiting()).toEqual(["KEY"]);
  });

  test("name no outside host where all are open, unless they are overridden or shared", async () => {
    await enable({ OpenHosts: ["all"] });
    const outside = {
      SMTP_HOST: "smtp.example.com",
      DB: "postgres://u:pw@10.1.1.1/x",
      DSN: "https://k@sentry.io/1",
    };
    await set("staging", { ...outside, CACHE: "redis://redis:6379" }, { IsImport: true });
    const all = "DB names 10.1.1.1, DSN names sentry.io, SMTP_HOST names smtp.example.com. ";
    await expect(admin.open()).rejects.toThrow(all);
    expect((await enable({})).Warnings).toEqual([expect.stringContaining(all)]);
    expect(cluster.previews()).toEqual([]);
    await set("staging", { SMTP_HOST: "mailpit" }, { ForPreviews: true });
    await enable({ SharedVariables: ["DSN"] });
    expect((await admin.open("pr-42", { Overridden: ["DB"] })).AcceptedHosts).toEqual([
      "sentry.io",
      "mailpit",
    ]);
  });

  const openHosts = () => cluster.store.view((tx) => tx.get("ownedStack", STACK).preview.openHosts);

  test("open no host, and refuse no preview, unless an admin has given them", async () => {
    const values = {
      RELAY: "[smtp.example.com]:587",
      DB_HOST_READ: "replica.db.example",
      OPTIONS: '{"host":"search.example.com","from":"x"}',
      MEDIA: "s3://shop-media",
    };
    await set("staging", values, { IsImport: true });
    expect(await admin.open()).toMatchObject({ IsConfined: true });
    expect(openHosts()).toBeUndefined();
    const { Warnings } = await enable({ SharedVariables: ["RELAY", "DB_HOST_READ", "OPTIONS"] });
    expect(Warnings).toEqual([]);
    expect(openHosts()).toEqual(["replica.db.example", "search.example.com", "smtp.example.com"]);
    await enable({ RemoveSharedVariables: ["DB_HOST_READ", "OPTIONS"] });
    await set("staging", { RELAY: "10.1.1.1:25", FROM: "a@example.org" }, { ForPreviews: true });
    await set(STACK, { OWN: "https://own.example.com" });
    await cluster.store.update((tx) => {
      const stored = tx.get("stackVariables", "staging");
      const theirs = { name: "THEIRS", value: "https://a.example", setIndex: 1, login: "team" };
      tx.update("stackVariables", { ...stored, forPreviews: [...stored.forPreviews, theirs] });
    });
    await admin.open();
    expect(openHosts()).toEqual(["10.1.1.1"]);
  });
});

describe("an ordinary stack with a preview's name", () => {
  test("is never adopted or removed, also when only its data are left", async () => {
    await admin.deploy(STACK, {
      Services: [app(STACK, "db", { container: mounting(`${STACK}_old`) })],
    });
    await cluster.run(5);
    await expect(admin.open()).rejects.toThrow("is the name of another stack");
    await expect(remove()).rejects.toThrow("not found");
    await cluster.remove(`${STACK}_db`);
    await cluster.run(5);
    await expect(admin.open()).rejects.toThrow("has left data");
  });
});

describe("previews", () => {
  test.each(["", "a b", "https://a.example", "a.example:25", "*", "10.0.0.300", "10.0.0.0/33"])(
    "can't open the host %j",
    async (host) => {
      await expect(enable({ OpenHosts: [host] })).rejects.toThrow("expected a host like");
    },
  );

  test("use no network of a node, unless all hosts are open", async () => {
    await enable({ Grants: ["network=bridge"] });
    await admin.open();
    const create = (name, Networks) => admin.create("service", app(STACK, name, { Networks }));
    await expect(create("a", [{ Target: "bridge" }])).rejects.toThrow("--open all");
    await expect(create("b", [])).rejects.toThrow("--open all");
    await create("c", [{ Target: "none" }]);
    await enable({ OpenHosts: ["all"] });
    await create("a", [{ Target: "bridge" }]);
  });

  test("from before their confinement keep their way out", async () => {
    await admin.open();
    await cluster.store.update((tx) => {
      const {
        preview: { isConfined, ...preview },
        ...stack
      } = tx.get("ownedStack", STACK);
      tx.update("ownedStack", { ...stack, preview });
    });
    await enable({ OpenHosts: ["a.example"] });
    expect((await admin.open()).IsConfined).toBeUndefined();
    expect((await admin.open("pr-43")).IsConfined).toBe(true);
  });

  test("have a cap", async () => {
    await enable({ Max: 1 });
    await admin.open("pr-1");
    await admin.open("pr-1");
    await expect(admin.open("pr-2")).rejects.toThrow("at most 1 preview. ");
    await admin.act("remove-preview", "staging-pr-1");
    await admin.open("pr-2");
  });

  test("can be all that a login has", async () => {
    const ci = await cluster.login("ci", [], ["previews=staging"]);
    await cluster.up("pr-42", ci);
    await expect(ci.deploy("staging", { Services: [] })).rejects.toThrow("is no stack of ci");
    await expect(ci.act("enable-previews", "staging", { Max: 99 })).rejects.toThrow(
      "expected admin",
    );
    const other = await cluster.login("max", ["blog"]);
    await expect(other.open()).rejects.toThrow("skep access update max --previews staging");
    await expect(other.act("remove-preview", STACK)).rejects.toThrow("not found");
    await expect(other.deploy(STACK, { Services: [] })).rejects.toThrow("is no stack of max");
    await ci.act("remove-preview", STACK);
  });

  test.each([
    [{ Domain: "preview.example.net" }, "--tls: missing"],
    [{ Domain: "no domain" }, "expected a domain like"],
    [{ TLSSecret: "nothing" }, "the secret nothing does not exist"],
    [{ AuthSecret: "password" }, "--auth: the secret password"],
    [{ Grants: ["port=80"] }, "no preview can have that grant"],
    [{ Max: 0 }, "Max"],
  ])("refuse the settings %j", async (change, why) => {
    await expect(enable(change)).rejects.toThrow(why);
  });

  test("need an admin's word, which can be taken back when none is left", async () => {
    await expect(admin.act("open-preview", "shop", { Name: "a" })).rejects.toThrow("not enabled");
    await expect(admin.open("PR_42")).rejects.toThrow("expected up to 30 lower-case");
    await admin.open();
    await expect(admin.act("disable-previews", "staging")).rejects.toThrow("still has previews");
    await remove();
    await admin.act("disable-previews", "staging");
    await expect(admin.open()).rejects.toThrow("not enabled");
  });
});

test("a preview's database has the host name under which staging wrote its data", async () => {
  await cluster.up();
  const [staging, preview] = ["staging_db", `${STACK}_db`].map((name) =>
    cluster.tasks(name).at(-1),
  );
  expect(staging.hostname).toMatch(/^[0-9a-f]{12}$/);
  expect(preview.hostname).toBe(staging.hostname);
});
