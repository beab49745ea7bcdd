import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { FromLabels } from "../../../shared/domain/spec.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { task } from "../../../test/lib/objects.ts";
import type { EngineInfo } from "../../engine/engine-types.ts";
import { TaskRejected } from "../runtime.ts";
import { EngineDevices } from "./devices-driver.ts";
import { HostFiles } from "./host-files-driver.ts";

const INFO: EngineInfo = { CDISpecDirs: ["/etc/cdi", "/var/run/cdi"], Runtimes: { runc: {} } };
const SPEC = `
cdiVersion: 0.6.0
kind: v.com/gpu
devices:
  - name: 0
    containerEdits: { deviceNodes: [{ path: /dev/card0 }] }
  - name: "1"
    containerEdits: { deviceNodes: [{ path: /dev/card0, hostPath: /dev/card1 }] }
containerEdits:
  deviceNodes: [{ path: /dev/control, type: c, major: 195 }]
  mounts: [{ hostPath: /lib/driver.so, containerPath: /lib/driver.so }]
`;

let root: string;
let devices: EngineDevices;
let warnings: string[];

function place(path: string, text?: string): void {
  mkdirSync(dirname(root + path), { recursive: true });
  // A link stands for a device, since only root can make one.
  if (text === undefined) symlinkSync("/dev/null", root + path);
  else writeFileSync(root + path, text);
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "skep-devices-"));
  warnings = [];
  const warn = (_fields: object, message: string): void => void warnings.push(message);
  devices = new EngineDevices(new HostFiles(root, { ...silentLogger, warn }));
  for (const path of ["/dev/card0", "/dev/card1", "/lib/driver.so"]) place(path);
  place("/run/cdi/v.yaml", SPEC);
});
afterEach(() => rmSync(root, { recursive: true }));

function namesFor(fromLabels: FromLabels, own?: string, info = INFO): Promise<readonly string[]> {
  const generic = own === undefined ? [] : [{ kind: "gpu", value: own, count: 1 }];
  return devices.namesFor(task("t", "web", { generic }), fromLabels, async () => info);
}

test("reports devices, links and folders, but not what changes all the time", async () => {
  for (const path of ["/dev/serial/by-id/usb-stick", "/dev/pts/3"]) place(path);
  place("/dev/notes", "no device");
  expect(await devices.report(INFO)).toEqual({
    paths: "card0 card1 pts serial serial/by-id serial/by-id/usb-stick"
      .split(" ")
      .map((name) => `/dev/${name}`),
    unlistedFolders: ["/dev/pts"],
    missingPaths: [],
    hasCdi: true,
    cdi: ["v.com/gpu=0", "v.com/gpu=1"],
    runtimes: ["runc"],
  });
});

test("a folder with too many devices stays unlisted, and the others are listed", async () => {
  for (let at = 0; at < 700; at++) place(`/dev/disk/${at}`);
  place("/dev/net/tun");
  const { paths, unlistedFolders } = await devices.report(INFO);
  expect(unlistedFolders).toEqual(["/dev/disk"]);
  expect(paths).toEqual(["/dev/card0", "/dev/card1", "/dev/disk", "/dev/net", "/dev/net/tun"]);
});

test("a card or a driver that is gone takes its devices out of the engine's list", async () => {
  const DiscoveredDevices = ["0", "1"].map((id) => ({ Source: "cdi", ID: `v.com/gpu=${id}` }));
  const cdi = async () => (await devices.report({ ...INFO, DiscoveredDevices })).cdi;
  rmSync(`${root}/dev/card1`);
  expect(await cdi()).toEqual(["v.com/gpu=0"]);
  rmSync(`${root}/lib/driver.so`);
  expect(await cdi()).toEqual([]);
});

test("a changed spec is read again, and a broken one is named once and skipped", async () => {
  place("/etc/cdi/empty.json", "");
  place("/etc/cdi/broken.yaml", "devices: [");
  place("/etc/cdi/notes.txt", "{");
  await devices.report(INFO);
  place(
    "/run/cdi/v.yaml",
    '\ufeff{"kind":"v.com/gpu",\r\n"devices":[{"name":"7"},{"name":"a b"}]}',
  );
  expect((await devices.report(INFO)).cdi).toEqual(["v.com/gpu=7"]);
  expect(warnings).toEqual(["cannot read a CDI spec", "cannot read a CDI spec"]);
});

test("a task gets its own card and the shared ones, each once", async () => {
  expect(await namesFor({}, "v.com/gpu=1")).toEqual(["v.com/gpu=1"]);
  expect(await namesFor({ Gpus: ["all"] }, "v.com/gpu=1")).toEqual(["v.com/gpu=1", "v.com/gpu=0"]);
});

test("Swarm's named resources are no devices", async () => {
  expect(await namesFor({}, "GPU-45cbf7b3", {})).toEqual([]);
});

test("an engine without CDI rejects a task with a card", async () => {
  await expect(namesFor({}, "v.com/gpu=0", {})).rejects.toEqual(
    new TaskRejected("this node lacks the device v.com/gpu=0 (its engine has no CDI)"),
  );
});

test("a path that a task did not find is reported as missing until it appears", async () => {
  const wanted = { Devices: ["/opt/stick:/dev/ttyUSB0:rwm"] };
  await expect(namesFor(wanted)).rejects.toThrow("this node lacks the device /opt/stick");
  expect((await devices.report(INFO)).missingPaths).toEqual(["/opt/stick"]);
  place("/opt/stick");
  expect((await devices.report(INFO)).missingPaths).toEqual([]);
  expect(await namesFor(wanted)).toEqual([]);
});

test("an engine on another machine may have any path, and has the devices that it lists", async () => {
  const DiscoveredDevices = [{ Source: "cdi", ID: "v.com/gpu=9" }];
  expect(await new EngineDevices(undefined).report({ ...INFO, DiscoveredDevices })).toMatchObject({
    unlistedFolders: ["/dev"],
    cdi: ["v.com/gpu=9"],
  });
});
