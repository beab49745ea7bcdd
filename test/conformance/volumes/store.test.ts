/** Interrupts the volume store at each call to an engine that keeps its volumes as Docker does. */

import * as fs from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { NO_SETTINGS, type RuntimeVolumes } from "../../../agent/runtime/runtime-volumes.ts";
import { HOST_DISK } from "../../../agent/volumes/folder-driver.ts";
import { VolumeStore } from "../../../agent/volumes/volume-store-driver.ts";

const { signal } = new AbortController();
const THERE = { transferId: "there-0", volume: "data" };
const BACK = { transferId: "back-0", volume: "data", replaces: false, labels: {} };

let root: string;
let store: VolumeStore;
/** The engine's call with this number fails after it has had its effect. */
let failing: number;
let calls: number;
/** A stopped container of `docker run` mounts `data`. */
let isHeld: boolean;

const folderOf = (name: string): string => join(root, "volumes", name, "_data");

async function answer<Answer>(value: Answer): Promise<Answer> {
  if (++calls === failing) throw new Error("skepd was killed");
  return value;
}

/** As with Docker's creation time, the identity changes when the volume's folder goes or comes. */
const engine: RuntimeVolumes = {
  root: "",
  basePath: () => answer(root),
  rootUid: () => answer(0),
  users: () => answer([]),
  find(name) {
    const hostPath = folderOf(name);
    if (!fs.existsSync(join(hostPath, ".."))) return answer(undefined);
    const identity = `created:${fs.statSync(hostPath, { throwIfNoEntry: false })?.ino ?? 0}`;
    return answer({ ...NO_SETTINGS, identity, hostPath });
  },
  create(name) {
    const isThere = fs.existsSync(join(folderOf(name), ".."));
    if (!isThere) fs.mkdirSync(folderOf(name), { recursive: true });
    return answer(undefined);
  },
  remove(name) {
    if (isHeld && name === "data") return answer(false);
    fs.rmSync(join(folderOf(name), ".."), { recursive: true, force: true });
    return answer(true);
  },
};

function contents(): Record<string, string> {
  const names = fs.readdirSync(join(root, "volumes"));
  return Object.fromEntries(names.map((name) => [name, fs.readdirSync(folderOf(name)).join()]));
}

function reset(): void {
  for (const name of fs.readdirSync(root)) fs.rmSync(join(root, name), { recursive: true });
  fs.mkdirSync(folderOf("data"), { recursive: true });
  fs.writeFileSync(join(folderOf("data"), "first"), "");
}

async function receive(): Promise<void> {
  const staging = await store.stage(BACK, signal);
  fs.writeFileSync(join(staging.path, "second"), "");
  await store.seal(BACK, staging, NO_SETTINGS, signal);
}

/** Runs the step once for each of its calls, kills it there, and then runs `again` to its end. */
async function expectAfterEachKill(
  prepare: () => Promise<unknown>,
  step: () => Promise<unknown>,
  expected: Record<string, string>,
  again = step,
): Promise<void> {
  for (let at = 1, wasKilled = true; wasKilled; at++) {
    reset();
    await prepare();
    failing = calls + at;
    await step().catch((error: Error) => expect(error.message).toBe("skepd was killed"));
    wasKilled = calls >= failing;
    failing = 0;
    await again();
    expect(contents(), `after a kill at call ${at}`).toEqual(expected);
  }
}

describe("the volume store", () => {
  beforeEach(() => {
    root = fs.mkdtempSync("/dev/shm/skep-store-");
    store = new VolumeStore(engine, root, { ...HOST_DISK, flush: async () => {} });
    [failing, calls, isHeld] = [0, 0, false];
  });
  afterEach(() => fs.rmSync(root, { recursive: true }));

  const setAside = (): Promise<unknown> => store.setAside(THERE, "", signal);
  const adopt = (): Promise<unknown> => store.adopt(BACK, signal);
  const leaveAndReceive = (): Promise<void> => setAside().then(receive);

  test("frees the name of a volume that it sets aside", () =>
    expectAfterEachKill(async () => {}, setAside, { "data.old.there-0": "first" }));

  test.each([false, true])("takes a volume back; a container holds its name: %s", (held) => {
    isHeld = held;
    const expected = { data: "second", "data.old.there-0": "first" };
    return expectAfterEachKill(leaveAndReceive, adopt, expected);
  });

  test("replaces a volume, and keeps the present one", () => {
    const replace = (): Promise<unknown> => store.adopt({ ...BACK, replaces: true }, signal);
    return expectAfterEachKill(receive, replace, { data: "second", "data.old.back-0": "first" });
  });

  const abandon = (): Promise<unknown> => store.abandon(BACK, signal);

  test("frees the name when an adoption is given up, and deletes nothing", () => {
    const expected = { "data.old.there-0": "first", "skep-incoming.back-0": "second" };
    return expectAfterEachKill(leaveAndReceive, adopt, expected, abandon);
  });

  test.each([false, true])(
    "brings a replaced volume back; a container holds it: %s",
    async (held) => {
      isHeld = held;
      const replace = (): Promise<unknown> => store.adopt({ ...BACK, replaces: true }, signal);
      const expected = { data: "first", "skep-incoming.back-0": "second" };
      await expectAfterEachKill(receive, replace, expected, abandon);
      await expectAfterEachKill(() => receive().then(replace), abandon, expected);
    },
  );

  test("swaps a volume for its old copy, and back if that is given up", async () => {
    const USE = { ...BACK, transferId: "use-0", replaces: true };
    const copy = { name: "data.old.there-0", identity: "" };
    const prepare = (): Promise<unknown> => leaveAndReceive().then(adopt);
    const use = (): Promise<unknown> => store.adopt({ ...USE, copy }, signal);
    await expectAfterEachKill(prepare, use, { data: "first", "data.old.use-0": "second" });
    const before = { data: "second", "data.old.there-0": "first" };
    await expectAfterEachKill(prepare, use, before, () => store.abandon(USE, signal));
  });

  test("leaves somebody else's volume that has appeared during the copy", async () => {
    reset();
    await receive();
    await expect(adopt()).rejects.toThrow("it has another volume named data");
    await abandon();
    expect(contents()).toEqual({ data: "first", "skep-incoming.back-0": "second" });
  });
});
