import {
  appendFile,
  mkdir,
  mkdtemp,
  readFile,
  rename,
  rm,
  rmdir,
  writeFile,
} from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { NetworkId, NodeId, ServiceId, TaskId } from "../../shared/util/ids.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { ips } from "../../test/lib/network-values.ts";
import { type NetworkMember, NetworkModel, type NetworkUpdate } from "./model.ts";
import { FileNetworkDb } from "./network-db-driver.ts";
import { NetworkLoop } from "./network-loop.ts";
import { parseUpdate } from "./parse-rows.ts";

let dir = "";
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), "skep-networks-"));
});
afterEach(() => rm(dir, { recursive: true }));

const file = (): string => join(dir, "networks.jsonl");

function update(more: Partial<NetworkUpdate>): NetworkUpdate {
  return { ...new NetworkModel().snapshot(), complete: false, ...more };
}

function member(n: number, ready = true): NetworkMember {
  return {
    id: `t${n}/net`,
    taskId: `t${n}` as TaskId,
    networkId: "net" as NetworkId,
    serviceId: "s" as ServiceId,
    nodeId: "n" as NodeId,
    networkHost: "network host",
    addresses: ips(`10.0.${n >> 8}.${n & 255}`),
    aliases: [],
    taskName: `web.${n}.t${n}`,
    ready,
    hostname: "",
    hostnameFromNode: false,
    containerId: "",
    leaving: false,
    hostAddr: "",
    hostPorts: [],
  };
}

async function loaded(): Promise<NetworkModel> {
  const model = new NetworkModel();
  const db = new FileNetworkDb(dir, silentLogger);
  const network = { apply: async () => {} };
  await new NetworkLoop({ model, network, db, logger: silentLogger }).start();
  return model;
}

async function saved(updates: readonly NetworkUpdate[]): Promise<NetworkModel> {
  const model = new NetworkModel();
  const db = new FileNetworkDb(dir, silentLogger);
  for (const one of await db.load()) model.apply(parseUpdate(one, () => undefined).update);
  for (const one of updates) {
    db.save(one, () => model.snapshot());
    model.apply(one);
    await db.flush();
  }
  return model;
}

test("restores the networks after a restart, without a manager", async () => {
  const model = await saved([
    update({ complete: true, members: [member(1), member(2)] }),
    update({ removedMembers: ["t1/net"], members: [member(2, false)] }),
  ]);
  expect((await loaded()).snapshot()).toEqual(model.snapshot());
  expect([...(await loaded()).members()]).toEqual([member(2, false)]);
});

test("writes a failed update together with the next one", async () => {
  const model = new NetworkModel();
  const db = new FileNetworkDb(dir, silentLogger);
  const save = async (one: NetworkUpdate): Promise<void> => {
    model.apply(one);
    db.save(one, () => model.snapshot());
    await db.flush();
  };
  await save(update({ complete: true, members: [member(1)] }));
  await rename(file(), `${file()}.away`);
  await mkdir(file()); // cannot be appended to
  await save(update({ members: [member(2)] }));
  await rmdir(file());
  await rename(`${file()}.away`, file());
  await save(update({ members: [member(3)] }));
  expect([...(await loaded()).members()]).toEqual([member(1), member(2), member(3)]);
});

test("ignores a half-written last line, and appends after it", async () => {
  await saved([update({ complete: true, members: [member(1)] })]);
  await appendFile(file(), '{"complete":false,"memb');
  expect([...(await loaded()).members()]).toEqual([member(1)]);
  await saved([update({ members: [member(2)] })]);
  expect([...(await loaded()).members()]).toEqual([member(1), member(2)]);
});

test("ignores a corrupted line and all lines after it", async () => {
  const first = update({ complete: true, members: [member(1)] });
  await saved([first, update({ members: [member(2)] }), update({ members: [member(3)] })]);
  const text = await readFile(file(), "utf8");
  await writeFile(file(), text.replace("10.0.0.2", "10.0.0.3"));
  expect([...(await loaded()).members()]).toEqual([member(1)]);
  await saved([update({ members: [member(4)] })]);
  expect([...(await loaded()).members()]).toEqual([member(1), member(4)]);
});

test("compacts the file before it grows too large", async () => {
  const members = Array.from({ length: 300 }, (_, n) => member(n));
  const flips = Array.from({ length: 60 }, (_, n) =>
    update({ members: members.map((one) => ({ ...one, ready: n % 2 === 0 })) }),
  );
  const model = await saved([update({ complete: true, members }), ...flips]);
  expect((await readFile(file(), "utf8")).length).toBeLessThan(2 << 20);
  expect((await loaded()).snapshot()).toEqual(model.snapshot());
});

test("treats an unreadable file as no networks", async () => {
  await writeFile(file(), "\0\0\0");
  expect([...(await loaded()).members()]).toEqual([]);
});
