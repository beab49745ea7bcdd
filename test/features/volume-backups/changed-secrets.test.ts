/** A change of the place or of a secret is tried soon, and a backup that can't run is a problem at once. */
import { beforeEach, expect, test } from "vitest";
import { checkSecret } from "../../../manager/features/volume-backups/check.ts";
import {
  act,
  backUp,
  cluster,
  createSecret,
  deploy,
  LABELS,
  ordered,
  problems,
  report,
  setSecret,
  startLeader,
  succeed,
} from "./backup-leader.ts";

beforeEach(startLeader);

test("a backup runs once, a minute after the last change of its secrets", async () => {
  await deploy();
  await backUp();
  await cluster.clock.advance(1_000);
  await setSecret("url", "/mnt/c");
  await cluster.clock.advance(40_000);
  await setSecret("password", "second");
  await cluster.clock.advance(40_000);
  expect(ordered()).toEqual([]);
  await cluster.clock.advance(30_000);
  expect(ordered()[0].volumes[0].access).toMatchObject({ password: "second" });
  await succeed();
  await cluster.clock.advance(600_000);
  expect(ordered()).toEqual([]);
});

test.each([
  ["0 3 * * *", 1],
  ["manual", 0],
])(
  "with the schedule %s, a secret that changes during a run starts %i more",
  async (cron, count) => {
    await deploy({ "skep.backup": cron });
    await act("back-up-volume", { Name: "data" });
    await cluster.clock.advance(1_000);
    await setSecret("password", "second");
    await cluster.clock.advance(1_000);
    await succeed();
    expect([ordered(), problems()]).toEqual([[], []]);
    await cluster.clock.advance(70_000);
    expect(ordered()).toHaveLength(count);
    if (count > 0) await succeed();
    await cluster.clock.advance(600_000);
    expect(ordered()).toEqual([]);
  },
);

test("a new password that opens nothing is a problem within minutes", async () => {
  await deploy();
  await backUp();
  await cluster.clock.advance(1_000);
  await setSecret("password", "wrong");
  await cluster.clock.advance(30_000);
  await cluster.clock.advance(40_000);
  await report({ state: "failed", message: "wrong password" });
  expect(problems()).toEqual([expect.stringContaining("wrong password")]);
});

test.each([
  ["0 3 * * *", 1],
  ["manual", 0],
])(
  "with the schedule %s, a label that names another place starts %i backup",
  async (cron, count) => {
    await createSecret("other", "/mnt/c");
    await deploy({ "skep.backup": cron });
    await backUp();
    const Labels = { ...LABELS, "skep.backup": cron, "skep.backup.repository": "other" };
    await cluster.update("db", { Labels });
    await cluster.clock.advance(1);
    expect(ordered()).toHaveLength(count);
  },
);

test("a backup that lacks a secret is a problem before its next run", async () => {
  await deploy({ "skep.backup": "manual" });
  await backUp();
  await setSecret("url", "sftp:me@store.example.com:/x");
  expect(problems()).toEqual([expect.stringMatching(/data can't run.*skep.backup.ssh-key/)]);
  await setSecret("url", "/mnt/b");
  expect(problems()).toEqual([]);
});

const set = (name: string, text: string) => () =>
  cluster.store.view((tx) => {
    const [stored] = tx.by("secret", "name", name);
    checkSecret(tx, { kind: "set", stored, data: Buffer.from(text), now: 0 });
  });

test("a password that has made a backup takes no other data", async () => {
  await deploy();
  expect(set("password", "second")).not.toThrow();
  await backUp();
  expect(set("password", "second")).toThrow("name another secret in skep.backup.password");
  expect(set("password", "first\n")).not.toThrow();
  expect(set("url", "/mnt/c")).not.toThrow();
  // An earlier release has accepted a wrong password.
  await cluster.clock.advance(1_000);
  await setSecret("password", "wrong");
  expect(set("password", "first")).not.toThrow();
});

test("an older secret can be corrected until it has made a backup", async () => {
  const name = async (secret: string) => {
    await cluster.clock.advance(1_000);
    await cluster.update("db", { Labels: { ...LABELS, "skep.backup.password": secret } });
    await cluster.run();
  };
  await createSecret("next", "mistyped");
  await deploy();
  await backUp();
  await name("next");
  expect(set("next", "second")).not.toThrow();
  await name("password");
  expect(set("password", "second")).toThrow("the only key");
  await name("next");
  expect(set("next", "second")).not.toThrow();
  await backUp();
  expect(set("next", "second")).toThrow("the only key");
  // The first password still opens the earlier backups, although it has not made the last one.
  await name("password");
  expect(set("password", "second")).toThrow("the only key");
});
