import { describe, expect, test } from "vitest";
import { START_PATH } from "../../../shared/domain/api/stack.ts";
import { finished } from "../../orchestrator/update-status.ts";
import { rotatedSecretNotices } from "../secret-rollouts/notices.ts";
import { rollOut } from "../secret-rollouts/roll-out.ts";
import { app, config, file, LABELS, secret, shopForTest } from "./testing.ts";

const DOUBT = "earlier data of the secret shop_key, which were replaced outside a deploy";

async function shopWithKey() {
  const shop = await shopForTest();
  /** Stands in for the orchestrator. */
  const finish = () =>
    shop.store.update((tx) => {
      for (const service of [...tx.all("service")]) tx.update("service", finished(service));
    });
  const follow = () => shop.store.update((tx) => rollOut(tx, Number.MAX_SAFE_INTEGER));
  const up = async (version: number, key: string, guard = "refuse") => {
    const Began = await shop.ok("GET", START_PATH);
    const Spec = {
      Secrets: [file("key", key)],
      Configs: [file("site", "old")],
      Services: [
        app("web", { Env: [`V=${version}`], ...secret("shop_key"), ...config("shop_site") }),
      ],
    };
    const path = `/skep/v1/stacks/shop/deploy?guard=${guard}`;
    const result = await shop.ok("POST", path, { Spec, Began });
    await finish();
    return { ...result, Began };
  };
  const set = async (kind: string, name: string, data = "new", api = "/skep/v1") => {
    const { Version } = await shop.ok("GET", `/${kind}s/shop_${name}`);
    const path = `${api}/${kind}s/shop_${name}/update?version=${Version.Index}`;
    await shop.ok("POST", path, file(name, data));
  };
  const rotate = async (data = "new") => {
    await set("secret", "key", data);
    await follow();
    await finish();
  };
  /** As `docker service rollback` does. */
  const goBack = async (query = "") => {
    const { ID, Version, Spec } = await shop.ok("GET", "/services/shop_web");
    const path = `/services/${ID}/update?version=${Version.Index}&rollback=previous${query}`;
    return shop.ok("POST", path, Spec);
  };
  const key = () => shop.dataOf("shop_web")[0];
  const notices = () => shop.store.view((tx) => rotatedSecretNotices({ tx }));
  await up(1, "old");
  await up(2, "old");
  return { ...shop, up, set, follow, finish, rotate, goBack, key, notices };
}

test.each([undefined, 1])(
  "a rollback to %s asks before it revives a rotated secret",
  async (To) => {
    const shop = await shopWithKey();
    await shop.set("secret", "key");
    const before = shop.index();
    const { json } = await shop.ask("POST", "/skep/v1/stacks/shop/rollback?guard=refuse", { To });
    expect(json.reason).toMatchObject({
      kind: "guarded",
      doubts: [expect.stringContaining(DOUBT)],
    });
    expect(shop.index()).toBe(before);
    const back = await shop.ok("POST", "/skep/v1/stacks/shop/rollback?guard=accept", { To });
    expect(back.Warnings).toMatchObject([{ Message: expect.stringContaining(DOUBT) }]);
    expect(shop.dataOf("shop_web")).toEqual(["old", "old"]);
  },
);

test("only a version from before the rotation asks, also after later deploys", async () => {
  const shop = await shopWithKey();
  await shop.set("secret", "key");
  await shop.follow();
  await shop.up(3, "new");
  await expect(shop.rollBack(2)).rejects.toThrow(DOUBT);
  await shop.rollBack();
  expect([shop.envOf("shop_web"), shop.dataOf("shop_web")]).toEqual([["V=2"], ["new", "old"]]);
});

test("a deploy's own secret and a config go back without a question", async () => {
  const shop = await shopWithKey();
  await shop.up(3, "wrong");
  await shop.set("config", "site");
  expect((await shop.rollBack(2)).Warnings).toEqual([]);
  expect(shop.dataOf("shop_web")).toEqual(["old", "old"]);
});

test("a stack's rollback asks if a deploy has followed the rotation at once", async () => {
  const shop = await shopWithKey();
  await shop.set("secret", "key");
  await shop.up(3, "new");
  await expect(shop.rollBack()).rejects.toThrow(DOUBT);
});

test("a stack's rollback does not ask about the data of docker stack deploy", async () => {
  const shop = await shopWithKey();
  await shop.set("secret", "key", "new", "");
  await shop.follow();
  expect((await shop.rollBack(2)).Warnings).toEqual([]);
});

test("a stack's rollback asks about a service that alone had the earlier data", async () => {
  const shop = await shopWithKey();
  await shop.rotate();
  await shop.goBack("&guard=accept");
  await shop.deploy({ Secrets: [file("key", "new")], Services: [app("db")] });
  const { Version } = await shop.up(3, "new");
  await expect(shop.rollBack(Version - 1)).rejects.toThrow(`shop_web would get ${DOUBT}`);
});

test("a failed deploy takes itself back, and leaves the rotation before it", async () => {
  const shop = await shopWithKey();
  await shop.set("secret", "key");
  const { Version, Began } = await shop.up(3, "wrong");
  await shop.ok("POST", "/skep/v1/stacks/shop/rollback?guard=refuse", {
    Undoes: { Version, Began },
  });
  expect([shop.envOf("shop_web"), shop.key()]).toEqual([["V=2"], "new"]);
});

describe("a deploy whose file has the rotated data", () => {
  test("asks, and after a yes no longer", async () => {
    const shop = await shopWithKey();
    await shop.rotate();
    await expect(shop.up(3, "old")).rejects.toThrow(`this deploy has ${DOUBT}`);
    expect(shop.key()).toBe("new");
    await shop.up(3, "old", "accept");
    expect((await shop.ok("GET", "/secrets/shop_key")).Spec.Labels).toEqual(LABELS);
    await shop.up(4, "other");
    await shop.up(5, "old");
    expect(shop.key()).toBe("old");
  });

  test("asks after a rotation by 0.6.0 too, which has left no mark", async () => {
    const shop = await shopWithKey();
    await shop.set("secret", "key");
    await shop.store.update((tx) => {
      for (const { isRotated, ...unmarked } of [...tx.all("secret")]) tx.update("secret", unmarked);
    });
    await shop.follow();
    await shop.finish();
    await expect(shop.up(3, "old")).rejects.toThrow(`this deploy has ${DOUBT}`);
    await expect(shop.rollBack(2)).rejects.toThrow(DOUBT);
    await shop.up(3, "old", "accept");
    await shop.up(4, "new");
    await shop.up(5, "old");
  });

  test("shows the doubts about its services too", async () => {
    const shop = await shopWithKey();
    const stack = (password: string) => ({
      Secrets: [file("key", "old")],
      Services: [app("db", { ...secret("shop_key"), Env: [`PASSWORD=${password}`] })],
    });
    await shop.deploy(stack("pw"));
    await shop.rotate();
    await expect(shop.deploy(stack(""))).rejects.toThrow(/this deploy has earlier data.*PASSWORD/s);
  });

  test("is refused for the docker CLI, until the data are set on purpose", async () => {
    const shop = await shopWithKey();
    await shop.rotate();
    const send = () => shop.set("secret", "key", "old", "");
    await expect(send()).rejects.toThrow("first run `skep secret set shop_key FILE`");
    await shop.rotate("old");
    await send();
    await shop.ok("POST", "/skep/v1/services/shop_web/rollback", { To: 1 });
  });
});

describe("a service's rollback", () => {
  test("asks before it brings back rotated data, through any client", async () => {
    const shop = await shopWithKey();
    await shop.rotate();
    await expect(shop.goBack()).rejects.toThrow("skep's flag --accept rotated-secret");
    await expect(shop.goBack("&guard=refuse")).rejects.toThrow(DOUBT);
    const toFirst = shop.ok("POST", "/skep/v1/services/shop_web/rollback?guard=refuse", { To: 1 });
    await expect(toFirst).rejects.toThrow(DOUBT);
    expect([shop.key(), shop.notices()]).toEqual(["new", []]);
    await shop.goBack("&guard=accept");
    expect(shop.key()).toBe("old");
  });

  test("does not ask about a deploy's data", async () => {
    const shop = await shopWithKey();
    await shop.rotate();
    await shop.up(3, "wrong");
    expect((await shop.goBack()).Warnings ?? []).toEqual([]);
    expect(shop.key()).toBe("new");
  });

  test("rescues it from a rotation that does not finish, and the status says so until it is repeated", async () => {
    const shop = await shopWithKey();
    await shop.set("secret", "key");
    expect(shop.notices()).toEqual([]);
    await shop.follow();
    const stale = expect.stringContaining(`shop_web still has ${DOUBT}`);
    expect((await shop.goBack()).Warnings).toEqual([stale]);
    expect([shop.key(), shop.notices()]).toMatchObject(["old", [{ text: stale }]]);
    await shop.rotate();
    expect([shop.key(), shop.notices()]).toEqual(["new", []]);
  });
});
