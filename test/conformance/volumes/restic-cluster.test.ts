/** A node's backups of the cluster with real restic. A server of the test stands in for the manager. */
import { execFileSync } from "node:child_process";
import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { backUpCluster } from "../../../agent/features/cluster-backups/back-up-driver.ts";
import { LocalManager } from "../../../agent/features/cluster-backups/manager-driver.ts";
import { clusterSnapshots } from "../../../agent/features/cluster-backups/snapshots.ts";
import { Images } from "../../../agent/images/images-driver.ts";
import { parseAccess } from "../../../shared/features/volume-backups/repository.ts";
import { encodeBackup } from "../../../shared/node/backup-file.ts";
import { systemClock as clock } from "../../../shared/node/clock.ts";
import { ContentStore } from "../../../shared/node/images/content-store.ts";
import { silentLogger as logger } from "../../../shared/util/logger.ts";
import { LONG } from "../../lib/later.ts";
import { unavailable } from "../../lib/machine.ts";
import { tempFolder } from "../../lib/temp-folder.ts";

const { signal } = new AbortController();
const FACTS = { clusterId: "c", index: 1, term: 1, createdMs: 1, skepVersion: "0.4.0" };
const STATE = Buffer.concat([...encodeBackup(FACTS, [randomBytes(300_000), randomBytes(9)])]);
let root: string;
let server: Server;
let images: Images;
let used: string[];
/** What goes wrong with the next requests for the state. */
let faults: ("no leader" | "dies" | "cut short")[];
let runs = 0;

const access = () => parseAccess({ repository: join(root, "b"), password: "sesame" }, "_cluster");
const restic = (...args: string[]) =>
  execFileSync("restic", ["--no-cache", "--quiet", "-r", access().location, ...args], {
    env: { PATH: process.env.PATH, RESTIC_PASSWORD: "sesame" },
  });
const snapshots = () => JSON.parse(restic("snapshots", "--json"));

async function openImages(name: string): Promise<void> {
  images?.close();
  mkdirSync(join(root, name));
  images = new Images({ dataRoot: join(root, name), hostname: "h", clock, logger });
  await images.join({ has: async () => false, read: async () => undefined });
}

async function build(name: string): Promise<{ image: string; layer: string }> {
  const add = async (text: string) => {
    const digest = `sha256:${createHash("sha256").update(text).digest("hex")}`;
    await images.store.add(digest, [Buffer.from(text)]);
    return { digest, size: text.length };
  };
  const [config, layer] = [await add("{}"), await add(`layer of ${name}`)];
  const mediaType = "application/vnd.oci.image.manifest.v1+json";
  const manifest = { schemaVersion: 2, mediaType, config, layers: [layer] };
  const { digest } = await add(JSON.stringify(manifest));
  await images.keep({ digest, name, source: "h" }, signal);
  return { image: `${name}@${digest}`, layer: layer.digest };
}

function backUp(more: object = {}) {
  const own = { name: "_cluster", series: "s", clusterId: "c", runId: `run${runs++}` };
  const order = { ...own, access: access(), keep: { last: 1 }, deadHosts: [], ...more };
  const manager = new LocalManager(join(root, "manager.sock"), clock);
  const host = { config: { dataRoot: root }, clock };
  return backUpCluster({ host, manager, images, order, onProgress: () => {} }, signal);
}

describe.skipIf(unavailable("restic"))("a backup of the cluster", { timeout: 180_000 }, () => {
  beforeEach(async () => {
    root = tempFolder();
    [used, faults] = [[], []];
    await openImages("node");
    server = createServer(({ url }, response) => {
      const services = used.map((Image) => ({
        Spec: { TaskTemplate: { ContainerSpec: { Image } } },
      }));
      if (url !== "/skep/v1/backup")
        return response.end(JSON.stringify(url === "/services" ? services : used));
      const fault = faults.shift();
      if (fault === "no leader") return response.writeHead(503).end('{"message":"no leader"}');
      if (fault === "dies")
        return response.write(STATE.subarray(0, -20), () => response.socket.destroy());
      response.end(fault === "cut short" ? STATE.subarray(0, -20) : STATE);
    });
    await once(server.listen(join(root, "manager.sock")), "listening");
  });
  afterEach(() => {
    images.close();
    server.close();
  });

  test(
    "holds the state and the built images, and shares the images until they change",
    LONG,
    async () => {
      const [shop, unused] = [await build("shop:1"), await build("unused:1")];
      used = [shop.image, `nginx:1@sha256:${"0".repeat(64)}`, "redis:7"];
      await backUp();
      const [first] = clusterSnapshots(snapshots());
      const { message, snapshots: made } = await backUp();
      expect(message).toMatch(/^images without a digest are left out.*: redis:7$/);
      expect(clusterSnapshots(snapshots())).toMatchObject([{ ...made[0], images: first.images }]);
      expect(restic("dump", made[0].id, "/state.backup").equals(STATE)).toBe(true);
      restic("restore", first.images.id, "--target", join(root, "back"));
      const store = new ContentStore(join(root, "back/images"));
      expect(`${await store.read(shop.layer)}`).toBe("layer of shop:1");
      expect(await store.sizeOf(unused.layer)).toBeUndefined();
      const index = JSON.parse(readFileSync(join(root, "back/images/index.json")));
      expect(index.map(({ name }) => name)).toEqual([shop.image]);

      used = [unused.image];
      await backUp();
      const left = snapshots();
      expect(left).toHaveLength(2);
      expect(clusterSnapshots(left)[0].images.id).not.toBe(first.images.id);
      expect(readdirSync(join(root, "node/swarm/images/incoming"))).toEqual([]);
    },
  );

  test("has one snapshot after an election, and none of a state that was cut short", async () => {
    faults = ["cut short"];
    await expect(backUp()).rejects.toThrow("it ends too early");
    expect(snapshots()).toEqual([]);
    faults = ["no leader", "dies"];
    const first = await backUp({ runId: "moved", keep: { last: 9 } });
    const again = await backUp({ runId: "moved", keep: { last: 9 } });
    expect(again.snapshots).toEqual(first.snapshots);
    expect(snapshots().map(({ id }) => id)).toEqual([first.snapshots[0].id]);
  });

  test(
    "removes nothing of another cluster or a volume, and never drops a used image",
    LONG,
    async () => {
      const shop = await build("shop:1");
      used = [shop.image];
      await backUp();
      writeFileSync(join(root, "file"), "rows");
      for (const tags of ["skep-series=volume,skep-bytes=4", "skep-unfinished"])
        restic("backup", "--tag", tags, join(root, "file"));
      const before = snapshots().map(({ id }) => id);

      await openImages("restored");
      await expect(backUp({ series: "restored" })).rejects.toThrow(
        "no manager has the image shop:1",
      );
      used = [];
      await backUp({ series: "new", clusterId: "new" });
      await backUp({ series: "new", clusterId: "new" });
      const after = snapshots();
      expect(after.map(({ id }) => id)).toEqual(expect.arrayContaining(before));
      expect(clusterSnapshots(after).map(({ series }) => series)).toEqual(["s", "new"]);
    },
  );
});
