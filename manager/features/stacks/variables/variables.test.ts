// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are Compose's templates
import { describe, expect, test } from "vitest";
import { finished } from "../../../orchestrator/update-status.ts";
import { app, changesOf, file, replicas, secret, shopForTest } from "../testing.ts";

const PATH = "/skep/v1/stacks/shop/variables";
const named = (values) => Object.entries(values).map(([Name, Value]) => ({ Name, Value }));
const VALUES = { MODE: "a", PW: "old", KEY: "k1", TAG: "1" };

/** What the CLI would send for the shop's file. The password is also in the database's command. */
function resolved({ MODE, PW, KEY, TAG }) {
  const Spec = {
    Secrets: [file("key", KEY)],
    Services: [
      app("web", { Env: [`DSN=db:${PW}/${MODE}`, `MODE=${MODE}`, "OWN=1"], ...secret("shop_key") }),
      app("worker", { Env: [`MODE=${MODE}`], Labels: { tag: TAG } }),
      app("db", { Args: ["--password", PW] }),
    ],
  };
  const Environment = [{ Name: "DSN", Template: "db:${PW:?}/${MODE:-none}" }, { Name: "MODE" }];
  const Uses = {
    Services: [
      { Name: "shop_web", Environment },
      { Name: "shop_worker", Environment: [{ Name: "MODE" }], Fixed: ["TAG"] },
      { Name: "shop_db", Fixed: ["PW"] },
    ],
    Files: [{ Kind: "secret", Name: "shop_key", Template: "${KEY}" }],
  };
  return { Spec, Uses };
}

function withEnvFile(values) {
  const Env = Object.entries({ ...values, PW: "own" }).map((pair) => pair.join("="));
  const Uses = { Services: [{ Name: "shop_web", AllBut: ["PW"] }] };
  return { Spec: { Services: [app("web", { Env: Env.sort() })] }, Uses };
}

async function shopWithVariables(resolve = resolved) {
  const shop = await shopForTest();
  const report = () => shop.ok("GET", `${PATH}/values`);
  const values = async () =>
    Object.fromEntries((await report()).Variables.map(({ Name, Value }) => [Name, Value]));
  const set = (given, rest = {}) => shop.ok("POST", PATH, { Set: named(given), ...rest });
  /** Resolves now, and deploys when the result is called. */
  const prepare = async (given = {}) => {
    const Began = await shop.ok("GET", "/skep/v1/command-start");
    const { Revision } = await report();
    const { Spec, Uses } = resolve({ ...(await values()), ...given });
    const Variables = { Revision, Set: named(given), Uses };
    return async () => ({ ...(await shop.deploy(Spec, { Began, Variables })), Began });
  };
  const up = async (given) => (await prepare(given))();
  await set(VALUES, { IsImport: true });
  await up();
  const goBack = (guard, body = {}) =>
    shop.ok("POST", `/skep/v1/stacks/shop/rollback?guard=${guard}`, body);
  return { ...shop, report, values, set, prepare, up, goBack };
}

test("a stack's first set asks for an import", async () => {
  const { ok } = await shopForTest();
  await expect(ok("POST", PATH, { Set: named({ A: "1" }) })).rejects.toThrow("skep env import");
  expect(await ok("GET", PATH)).toEqual({ Revision: 0, Variables: [], ForPreviews: [] });
});

test("a new value reaches all its services as one version, which the next deploy leaves", async () => {
  const shop = await shopWithVariables();
  const result = await shop.set({ MODE: "b" });
  expect(changesOf(result)).toEqual(["update shop_web", "update shop_worker"]);
  expect(shop.envOf("shop_web")).toEqual(["DSN=db:old/b", "MODE=b", "OWN=1"]);
  expect(await shop.history()).toMatchObject([{ Version: 2, Cause: "change of MODE" }, {}]);
  expect(changesOf(await shop.up())).toEqual([]);
});

test("a new value gives a secret new data", async () => {
  const shop = await shopWithVariables();
  expect(changesOf(await shop.set({ KEY: "k2" }))).toEqual(["update shop_key", "update shop_web"]);
  expect(shop.dataOf("shop_web")).toEqual(["k2"]);
  expect(changesOf(await shop.up())).toEqual([]);
  expect(await shop.set({ KEY: "" })).toMatchObject({ Waits: expect.stringContaining("empty") });
});

test("a password that is also in a command is never half applied", async () => {
  const shop = await shopWithVariables();
  const result = await shop.set({ PW: "new" });
  expect(result).toMatchObject({ Changes: [], Waits: "shop_db has PW outside its environment" });
  await shop.set({ MODE: "b" });
  expect(shop.envOf("shop_web")).toContain("DSN=db:old/b");
  const waiting = async () => (await shop.report()).Variables.filter(({ Waits }) => Waits);
  expect(await waiting()).toMatchObject([{ Name: "PW", UsedBy: ["shop_db", "shop_web"] }]);
  expect(changesOf(await shop.up())).toEqual(["update shop_db", "update shop_web"]);
  expect(await waiting()).toEqual([]);
});

test("a set keeps what other commands have changed", async () => {
  const shop = await shopWithVariables();
  await shop.update("shop_web", (spec) => {
    spec.TaskTemplate.ContainerSpec.Env.push("BY_HAND=1");
    return { ...spec, ...replicas(5) };
  });
  await shop.set({ MODE: "b" });
  expect(shop.envOf("shop_web")).toEqual(["BY_HAND=1", "DSN=db:old/b", "MODE=b", "OWN=1"]);
  expect(shop.service("shop_web").spec.Mode).toEqual(replicas(5).Mode);
});

test("a removal brings the file's default, and is refused without one", async () => {
  const shop = await shopWithVariables();
  await shop.set({}, { Remove: ["MODE"] });
  expect(shop.envOf("shop_web")).toEqual(["DSN=db:old/none", "MODE", "OWN=1"]);
  await expect(shop.set({}, { Remove: ["KEY"] })).rejects.toThrow("needs a value for KEY");
  await expect(shop.set({}, { Remove: ["KYE"] })).rejects.toThrow('no variable "KYE"');
  expect(await shop.values()).toHaveProperty("KEY", "k1");
});

test("a service with env_file: .env gets new variables, and loses removed ones", async () => {
  const shop = await shopWithVariables(withEnvFile);
  await shop.set({ NEW: "{{.Task.Slot}}", PW: "other" }, { Remove: ["KEY", "TAG"] });
  expect(shop.envOf("shop_web")).toEqual(["MODE=a", 'NEW={{"{{"}}.Task.Slot}}', "PW=own"]);
});

test("a deploy that was resolved before a set does not undo it", async () => {
  const shop = await shopWithVariables();
  const slow = await shop.prepare();
  await shop.set({ MODE: "b" });
  await expect(slow()).rejects.toThrow("the variables of shop have changed");
  await expect(shop.deploy(resolved(VALUES).Spec)).rejects.toThrow("made without them");
  expect(shop.envOf("shop_worker")).toEqual(["MODE=b"]);
});

test("the --set of a slow deploy does not overrule a later set", async () => {
  const shop = await shopWithVariables();
  const Began = await shop.ok("GET", "/skep/v1/command-start");
  await shop.set({ MODE: "later" });
  const { Spec, Uses } = resolved({ ...VALUES, MODE: "slow" });
  const Variables = {
    Revision: (await shop.report()).Revision,
    Set: named({ MODE: "slow" }),
    Uses,
  };
  await expect(shop.deploy(Spec, { Began, Variables })).rejects.toThrow("since this deploy began");
});

test("a rollback past a set needs a yes, and takes the value back", async () => {
  const shop = await shopWithVariables();
  await shop.set({ KEY: "k2" });
  await shop.set({ UNUSED: "1", PW: "waits" }, { NoDeploy: true });
  await expect(shop.goBack("refuse")).rejects.toThrow("an earlier value of KEY");
  expect(await shop.goBack("accept")).toMatchObject({ Variables: ["KEY"] });
  expect(shop.dataOf("shop_web")).toEqual(["k1"]);
  expect(await shop.values()).toEqual({ ...VALUES, UNUSED: "1", PW: "waits" });
});

describe("a service's rollback", () => {
  async function shopAfterSet(given) {
    const shop = await shopWithVariables();
    const finish = () =>
      shop.store.update((tx) => {
        for (const service of [...tx.all("service")]) tx.update("service", finished(service));
      });
    await shop.set(given);
    await finish();
    const waiting = async () =>
      (await shop.report()).Variables.flatMap(({ Name, Waits }) => (Waits ? Name : []));
    const toFirst = (guard) =>
      shop.ok("POST", `/skep/v1/services/shop_web/rollback?guard=${guard}`, { To: 1 });
    return { ...shop, finish, waiting, toFirst };
  }

  test.each(["MODE", "KEY"])("that undoes the set of %s shows that it waits", async (name) => {
    const shop = await shopAfterSet({ [name]: "new" });
    expect(await shop.waiting()).toEqual([]);
    const { ID, Version, Spec } = await shop.ok("GET", "/services/shop_web");
    const path = `/services/${ID}/update?version=${Version.Index}&rollback=previous`;
    const { Warnings } = await shop.ok("POST", path, Spec);
    expect(await shop.waiting()).toEqual([name]);
    expect(Warnings).toEqual([expect.stringContaining(`an earlier value of ${name}, but shop`)]);
    await shop.set({ UNUSED: "1" });
    expect(await shop.waiting()).toEqual([name]);
    await shop.set({ [name]: "new" });
    expect(await shop.waiting()).toEqual([]);
  });

  test.each(["MODE", "KEY"])(
    "asks before it goes further back past the set of %s",
    async (name) => {
      const shop = await shopAfterSet({ [name]: "new" });
      await shop.update("shop_web", (spec) => ({ ...spec, ...replicas(2) }));
      await shop.finish();
      await expect(shop.toFirst("refuse")).rejects.toThrow(`a change of the stack's ${name},`);
      await shop.toFirst("accept");
      expect(await shop.waiting()).toEqual([name]);
    },
  );

  test.each(["MODE", "KEY"])("asks before it goes back past two sets of %s", async (name) => {
    const shop = await shopAfterSet({ [name]: "second" });
    await shop.set({ [name]: "third" });
    await shop.finish();
    await expect(shop.toFirst("refuse")).rejects.toThrow(`a change of the stack's ${name},`);
    await shop.ok("POST", "/skep/v1/services/shop_web/rollback?guard=refuse", { To: 2 });
  });

  test("does not ask about a deploy's own values", async () => {
    const shop = await shopAfterSet({ UNUSED: "1" });
    for (const MODE of ["b", "c"]) {
      await shop.up({ MODE });
      await shop.finish();
    }
    await shop.update("shop_web", (spec) => ({ ...spec, ...replicas(2) }));
    await shop.toFirst("refuse");
    expect(await shop.waiting()).toEqual(["MODE"]);
  });
});

test("any text survives a set and a rollback", async () => {
  const shop = await shopWithVariables();
  const text = `$$ \${PW} "a" 'b' # c\n{{.Node.ID}}`;
  await shop.set({ KEY: text });
  await shop.set({ KEY: "k3" });
  await shop.goBack("accept");
  expect(shop.dataOf("shop_web")).toEqual([text]);
  expect(await shop.values()).toHaveProperty("KEY", text);
});

test("a rollback keeps a variable that was added since, for the next deploy", async () => {
  const shop = await shopWithVariables(withEnvFile);
  await shop.set({ NEW: "only copy" });
  await shop.up({ OF_DEPLOY: "too" });
  const { Warnings } = await shop.goBack("refuse", { To: 1 });
  expect(Warnings).toMatchObject([{ Message: expect.stringContaining("without NEW, OF_DEPLOY") }]);
  expect(shop.envOf("shop_web")).toEqual(["KEY=k1", "MODE=a", "PW=own", "TAG=1"]);
  expect(await shop.values()).toEqual({ ...VALUES, NEW: "only copy", OF_DEPLOY: "too" });
  await shop.goBack("refuse", { To: 2 });
  expect(shop.envOf("shop_web")).toContain("NEW=only copy");
});

test("a second import undoes a set or a removal only after a yes", async () => {
  const shop = await shopWithVariables();
  const again = (guard) =>
    shop.ok("POST", `${PATH}?guard=${guard}`, { Set: named(VALUES), IsImport: true });
  await shop.set({ KEY: "k2" }, { Remove: ["MODE"] });
  await expect(again("refuse")).rejects.toThrow(/value of KEY, .*the removed MODE\./s);
  expect(await shop.values()).toEqual({ KEY: "k2", PW: "old", TAG: "1" });
  expect((await again("accept")).Warnings).toHaveLength(2);
  expect(await shop.values()).toEqual(VALUES);
  expect(shop.dataOf("shop_web")).toEqual(["k1"]);
});

test("an import applies its new names, and leaves a value that waits", async () => {
  const shop = await shopWithVariables(withEnvFile);
  await shop.set({ MODE: "later" }, { NoDeploy: true });
  await shop.set({ ...VALUES, MODE: "later", NEW: "1" }, { IsImport: true });
  expect(shop.envOf("shop_web")).toEqual(["KEY=k1", "MODE=a", "NEW=1", "PW=own", "TAG=1"]);
  expect(await shop.history()).toMatchObject([{ Cause: "change of NEW" }, {}]);
});

test.each([true, false])("an unchanged value holds no other back, import: %s", async (IsImport) => {
  const shop = await shopWithVariables();
  const change = { Set: named({ ...VALUES, MODE: "b" }), IsImport };
  const result = await shop.ok("POST", `${PATH}?guard=accept`, change);
  expect(changesOf(result)).toEqual(["update shop_web", "update shop_worker"]);
});

test("a change that names its revision does not undo a later one", async () => {
  const shop = await shopWithVariables();
  const { Revision } = await shop.report();
  await shop.set({ MODE: "b" }, { Revision });
  for (const change of [{ Set: named({ MODE: "c" }) }, { Remove: ["MODE"] }])
    await expect(shop.ok("POST", PATH, { ...change, Revision })).rejects.toThrow("have changed");
  expect(await shop.values()).toHaveProperty("MODE", "b");
});

test("a rollback takes a deploy's own values back without a question", async () => {
  const shop = await shopWithVariables();
  await shop.up({ TAG: "2" });
  expect(await shop.goBack("refuse")).toMatchObject({ Variables: ["TAG"] });
  expect(changesOf(await shop.up())).toEqual([]);
});

test("a failed deploy that takes itself back leaves a colleague's value waiting", async () => {
  const shop = await shopWithVariables();
  await shop.set({ PW: "new" });
  const { Version, Began } = await shop.up({ TAG: "2" });
  await shop.goBack("refuse", { Undoes: { Version, Began } });
  expect(shop.envOf("shop_web")).toContain("DSN=db:old/a");
  expect(await shop.values()).toEqual({ ...VALUES, PW: "new" });
});

test("values for previews change neither the stack nor its revision", async () => {
  const shop = await shopWithVariables();
  const { Revision } = await shop.report();
  expect(changesOf(await shop.set({ MODE: "b" }, { ForPreviews: true }))).toEqual([]);
  expect(await shop.report()).toMatchObject({ Revision, ForPreviews: named({ MODE: "b" }) });
});

test("a stack whose variables are removed deploys without them again", async () => {
  const shop = await shopWithVariables();
  expect(await shop.ok("DELETE", PATH)).toEqual({ Removed: ["KEY", "MODE", "PW", "TAG"] });
  expect(changesOf(await shop.deploy(resolved(VALUES).Spec))).toEqual([]);
  expect(await shop.set({ MODE: "b" }, { IsImport: true })).toHaveProperty("Waits");
});

test.each([
  [{ "hunter2 x": "" }, "a name is wrong"],
  [{ COMPOSE_FILE: "hunter2" }, "a setting of Compose"],
  [{ A: "hunter2\0" }, "without a NUL"],
  [{ A: ["hunter2"] }, "expected text"],
  [{ A: "hunter2".repeat(20_000) }, "expected at most 100000"],
  [Object.fromEntries([..."ABC"].map((name) => [name, "x".repeat(90_000)])), "at most 256000"],
])("refuses wrong variables without quoting a value: %#", async (given, message) => {
  const shop = await shopWithVariables();
  const { json } = await shop.ask("POST", PATH, { Set: named(given) });
  expect(json.message).toContain(message);
  expect(json.message).not.toContain("hunter2");
  expect(await shop.values()).toEqual(VALUES);
});

/** Sends the file as `docker stack deploy` does from a shell with these values. */
async function deployByDocker(shop, values, resolve = resolved) {
  for (const spec of resolve(values).Spec.Services) {
    const { Secrets } = shop.service(spec.Name).spec.TaskTemplate.ContainerSpec;
    const ContainerSpec = { ...spec.TaskTemplate.ContainerSpec, Secrets };
    await shop.stockDeploy({ ...spec, TaskTemplate: { ContainerSpec } });
  }
}

test.each([
  ["in an entry", { MODE: "a" }, "shop_web would lose the stack's value of MODE"],
  ["that is unset", { PW: "" }, "shop_web would lose the stack's value of PW"],
  ["outside the environment", { TAG: "v2" }, "shop_worker would lose the stack's value of TAG"],
])("docker stack deploy does not replace a value %s", async (_, stale, message) => {
  const shop = await shopWithVariables();
  await shop.up({ TAG: "v3" });
  await shop.set({ MODE: "fast" });
  const shell = { ...(await shop.values()), ...stale };
  await expect(deployByDocker(shop, shell)).rejects.toThrow(message);
  expect(shop.envOf("shop_web")).toContain("DSN=db:old/fast");
  await shop.ok("DELETE", PATH);
  await deployByDocker(shop, { ...shell, PW: "other" });
});

test("docker stack deploy does not drop a variable that the machine's .env lacks", async () => {
  const shop = await shopWithVariables(withEnvFile);
  await shop.set({ ADDED: "1" });
  await expect(deployByDocker(shop, VALUES, withEnvFile)).rejects.toThrow("value of ADDED");
});

test("docker stack deploy may edit a file that has the stack's values", async () => {
  const shop = await shopWithVariables();
  await shop.stockDeploy(app("web", { Env: ["DSN=other:old/a", "OWN=2"] }));
  await shop.set({ PW: "new" });
  await deployByDocker(shop, { ...VALUES, PW: "new" });
  expect(shop.envOf("shop_web")).toContain("DSN=db:new/a");
});

test("docker service update may name another value", async () => {
  const shop = await shopWithVariables();
  await shop.update("shop_worker", (spec) => {
    spec.TaskTemplate.ContainerSpec.Env = ["MODE=debug"];
    return spec;
  });
  expect(shop.envOf("shop_worker")).toEqual(["MODE=debug"]);
});

test("docker stack deploy keeps the stack's values also after it has changed a service", async () => {
  const shop = await shopWithVariables();
  await shop.stockDeploy(app("web", { Env: ["DSN=other:old/a", "OWN=2"] }));
  await expect(shop.stockDeploy(app("web", { Env: ["DSN=other:/a"] }))).rejects.toThrow("of PW");
});
