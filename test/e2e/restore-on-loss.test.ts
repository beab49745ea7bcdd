/** A service with two volumes comes back from S3 without a command, when its machine is cut off. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  createSecrets,
  LABELS,
  type Storage,
  startStorage,
} from "../features/volume-backups/storage.ts";
import { lacksConda } from "../lib/hosts/conda.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const SOON_MS = 90_000;
const RESTORE_LABELS = { ...LABELS, "skep.backup.restore": "15m", "skep.failover": "3s" };

describe.skipIf(unavailable(...HOSTS_NEED) || lacksConda("rclone"))("restore on loss", () => {
  let hosts: Hosts;
  let storage: Storage;
  let [manager, home]: Host[] = [];

  const containerOn = (host: Host): Promise<string> =>
    host.engine("ps", "-q", "--filter", "name=app");
  const runIn = async (host: Host, script: string): Promise<string> => {
    const id = await eventually("it runs", SOON_MS, async () => (await containerOn(host)) || false);
    return host.engine("exec", id, "sh", "-c", script);
  };
  const statusSays = (text: string): Promise<string> =>
    eventually(`the status says "${text}"`, SOON_MS, async () => {
      const status = (await manager.skep("status")).stdout.replace(/\s+/g, " ");
      if (!status.includes(text)) throw new Error(status);
      return status;
    });

  beforeAll(async () => {
    hosts = await startHosts({ count: 2 });
    [manager, home] = [hosts.first, hosts.node(1)];
    hosts.image();
    storage = await startStorage(hosts);
    await hosts.init();
    await createSecrets(manager, storage);
    await manager.dockerOk("node", "update", "--availability", "pause", manager.name);
    await manager.dockerOk(
      ...["service", "create", "--detach", "--name", "app", "--init", "--no-resolve-image"],
      ...Object.entries(RESTORE_LABELS).map((label) => `--label=${label.join("=")}`),
      ...["--mount", "src=rows,dst=/rows", "--mount", "src=files,dst=/files"],
      ...["skep-test/busybox", "sleep", "3600"],
    );
    await runIn(home, "echo saved | tee /rows/a /files/a");
    await manager.dockerOk("node", "update", "--availability", "active", manager.name);
    await manager.skepOk("volume", "backup", "rows");
    await runIn(home, "echo late >> /rows/a");
  }, 300_000);

  afterAll(() => {
    storage?.stop();
    hosts?.stop();
  });

  test("nothing is restored while another node reaches the machine", async () => {
    expect(await manager.skep("status", "--without", home.name)).toMatchObject({
      stdout: expect.stringContaining(`would be restored on ${manager.name}`),
    });
    await home.crash();
    await statusSays(`the machine of ${home.name} still answers ${manager.name}`);
    expect(await containerOn(manager)).toBe("");
  });

  test("the service returns with the backup of both volumes when the machine is cut off", async () => {
    home.cut();
    expect(await runIn(manager, "cat /rows/a /files/a")).toBe("saved\nsaved");
    expect(await statusSays("of writes were lost")).toContain("Skep can't stop a lost machine");
  });

  test("the machine's later writes stay in its old copy", async () => {
    await runIn(home, "echo unfenced >> /rows/a");
    home.heal();
    await home.start();
    const copy = await eventually("the old copy is set aside", SOON_MS, async () => {
      return /^rows\.old\.\S+/m.exec(await home.engine("volume", "ls", "-q"))?.[0];
    });
    expect(await containerOn(home)).toBe("");
    const read = ["run", "--rm", "-v", `${copy}:/old:ro`, "skep-test/busybox", "cat", "/old/a"];
    expect(await home.engine(...read)).toBe("saved\nlate\nunfenced");
  });
});
