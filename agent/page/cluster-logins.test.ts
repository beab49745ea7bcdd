import { beforeEach, expect, test } from "vitest";
import type { UiTokens } from "../../shared/features/access/ui-tokens.ts";
import type { Login } from "../../shared/node/page-server/logins.ts";
import { digestOf } from "../../shared/node/page-server/one-time-logins.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { HandClock } from "../../test/lib/hand-clock.ts";
import { ClusterLogins } from "./cluster-logins-loop.ts";

const HOUR_MS = 3_600_000;
const OPS = tokenOf("ops", HOUR_MS);

let clock: HandClock;
let logins: ClusterLogins;
let answer: UiTokens | Error;
let asked: number;

function tokenOf(name: string, expiresMs: number, Role = "operator"): UiTokens["Tokens"][number] {
  const ExpiresAt = new Date(expiresMs).toISOString();
  return { ID: `id of ${name}`, Name: name, Role, Digest: digestOf(name), ExpiresAt };
}

beforeEach(() => {
  clock = new HandClock();
  asked = 0;
  answer = { Confirmed: true, Tokens: [OPS] };
  logins = new ClusterLogins({
    list: async () => {
      asked++;
      if (answer instanceof Error) throw answer;
      return answer;
    },
    clock,
    logger: silentLogger,
  });
});

/** Moves the clock, since unknown tokens wait for each other. */
async function find(token: string): Promise<Login | undefined> {
  const found = logins.find(token);
  found.catch(() => {});
  await clock.advance(250);
  return found;
}

test("a token of the cluster is its own session", async () => {
  const begun = logins.begin("ops");
  await clock.advance(250);
  expect(await begun).toMatchObject({ session: "ops", login: { name: "ops", role: "admin" } });
  expect(await find("other")).toBeUndefined();
});

test("unknown tokens ask the manager together", async () => {
  const found = Array.from({ length: 100 }, (_, i) => logins.find(`guess ${i}`));
  await clock.advance(250);
  expect(new Set(await Promise.all(found))).toEqual(new Set([undefined]));
  expect(asked).toBe(1);
});

test("unknown tokens delay no other login while the manager is slow", async () => {
  let answerNow = (): void => {};
  const slow = new ClusterLogins({
    list: async () => {
      await new Promise<void>((resolve) => {
        answerNow = resolve;
      });
      return { Confirmed: false, Tokens: [OPS] };
    },
    clock,
    logger: silentLogger,
  });
  for (let i = 0; i < 20; i++) {
    slow.find(`guess ${i}`).catch(() => {});
    await clock.advance(250);
  }
  let found: Login | undefined;
  void slow.find("ops").then((login) => {
    found = login;
  });
  for (let i = 0; i < 2; i++) {
    answerNow();
    await clock.advance(250);
  }
  expect(found?.name).toBe("ops");
});

test("a removed token's login ends within two seconds", async () => {
  const login = await find("ops");
  answer = { Confirmed: true, Tokens: [] };
  await clock.advance(2_000);
  expect(login?.over.reason).toMatchObject({ code: "UNAUTHENTICATED" });
  const before = asked;
  await clock.advance(60_000);
  expect(asked, "asks on, although there are no tokens").toBe(before);
});

test("an expired login ends, also while the manager does not answer", async () => {
  answer = { Confirmed: true, Tokens: [tokenOf("short", clock.now() + 5_000)] };
  const login = await find("short");
  answer = new Error("down");
  await clock.advance(4_000);
  expect(login?.over.aborted).toBe(false);
  await clock.advance(2_000);
  expect(login?.over.aborted).toBe(true);
});

test("without a quorum, a login loses its consoles after ten seconds, and gets them back", async () => {
  const login = await find("ops");
  answer = { Confirmed: false, Tokens: [OPS] };
  await clock.advance(8_000);
  expect(login?.unconfirmed.aborted).toBe(false);
  await clock.advance(4_000);
  expect(login?.unconfirmed.aborted).toBe(true);
  expect(login?.over.aborted).toBe(false);
  answer = { Confirmed: true, Tokens: [OPS] };
  await clock.advance(2_000);
  expect(login?.unconfirmed.aborted).toBe(false);
});

test("a login outlives a manager that is away, and ends with the node's demotion", async () => {
  const login = await find("ops");
  answer = new Error("down");
  await clock.advance(8_000);
  expect(await logins.find("ops")).toBe(login);
  await expect(find("other")).rejects.toThrow("down");
  logins.endAll();
  expect(login?.over.aborted).toBe(true);
});

test("a role that this version does not know may only read", async () => {
  answer = { Confirmed: true, Tokens: [tokenOf("new", clock.now() + HOUR_MS, "owner")] };
  expect((await find("new"))?.role).toBe("read");
});

test("a token that waits ends its sessions, says why, and works once it is confirmed", async () => {
  const login = await find("ops");
  answer = { Confirmed: true, Tokens: [{ ...OPS, Waits: true }] };
  await clock.advance(2_000);
  expect(login?.over.aborted).toBe(true);
  await expect(find("ops")).rejects.toThrow("skep access confirm");
  answer = { Confirmed: true, Tokens: [OPS] };
  expect(await find("ops")).toMatchObject({ name: "ops" });
});
