/** Converts `devices`, `gpus` and the devices that a service reserves. */

import { deviceNeedsOf, GPU, lackOf } from "../../../shared/domain/devices/node-devices.ts";
import { LABELS } from "../../../shared/domain/gen/labels.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import type { Device, DeviceRequest } from "../read/model.ts";
import type { Remark } from "../remark.ts";
import { listLabel, type Part, type ServiceScope } from "./scope.ts";

export interface DevicesPart extends Part {
  /** How many GPUs of its own each task gets. */
  readonly gpus: number;
}

interface Request extends DeviceRequest {
  readonly path: Remark["path"];
}

const RESERVED = ["deploy", "resources", "reservations", "devices"] as const;

export function devicesOf(scope: ServiceScope): DevicesPart {
  const { service } = scope;
  const reserved = service.deploy?.resources?.reservations?.devices ?? [];
  const requests: readonly Request[] = [
    ...(service.gpus ?? []).map((one, at) => ({
      ...one,
      capabilities: ["gpu"],
      path: ["gpus", at],
    })),
    ...reserved.map((one, at) => ({ ...one, path: [...RESERVED, at] })),
  ];
  const byName = requests.filter(({ driver }) => driver === "cdi");
  const gpus = requests.filter((one) => one.driver !== "cdi" && isGpuOfCluster(one, scope));
  const ids = gpus.flatMap((one) => one.device_ids ?? (countOf(one) === "all" ? ["all"] : []));
  const names = byName.flatMap(({ device_ids = [] }) => device_ids);
  const devicesPath = service.devices ? ["devices"] : (byName[0]?.path ?? []);
  const devices = [...(service.devices ?? []).map(deviceText), ...names].filter((device) =>
    isDeviceOfCluster(device, devicesPath, scope),
  );
  const counts = gpus.filter(({ device_ids }) => device_ids === undefined).map(countOf);
  return {
    gpus: counts.reduce<number>((sum, count) => sum + (count === "all" ? 0 : count), 0),
    labels: {
      ...listLabel(LABELS.device.name, devices),
      ...listLabel(LABELS.gpus.name, ids.includes("all") ? ["all"] : ids),
    },
    engine: { DeviceCgroupRules: service.device_cgroup_rules },
  };
}

/**
 * A deploy must not stop a service that runs for a task that no node can take. A service that has
 * the device already keeps it, since a stick may be pulled out for a moment.
 */
function isDeviceOfCluster(
  device: string,
  path: Remark["path"],
  { cluster, stored, say }: ServiceScope,
): boolean {
  const needs = deviceNeedsOf({ Devices: [device] });
  const reports = cluster.nodes?.flatMap(({ devices }) => devices ?? []) ?? [];
  const isKept = stored?.Labels?.[LABELS.device.name]?.split(",").includes(device) === true;
  if (needs === undefined || reports.length === 0 || isKept) return true;
  if (reports.some((report) => lackOf(needs, report) === undefined)) return true;
  say(
    "lost",
    path,
    `no node reports ${device.split(":")[0]}. Attach it to a node, or remove the line`,
    { awaitsDevice: true },
  );
  return false;
}

function asksForGpu({ Labels, TaskTemplate: task }: ServiceSpec): boolean {
  const reserved = task?.Resources?.Reservations?.GenericResources ?? [];
  return (
    Labels?.[LABELS.gpus.name] !== undefined ||
    reserved.some(({ DiscreteResourceSpec: one }) => one?.Kind === GPU)
  );
}

function isGpuOfCluster(
  { capabilities = [], driver, path }: Request,
  { cluster, stored = {}, say }: ServiceScope,
): boolean {
  if (!capabilities.includes("gpu") && driver !== "nvidia") {
    const instead = "Use the driver cdi, with the devices' names as device_ids";
    say(
      "lost",
      path,
      `nodes report GPUs and CDI devices, but not ${capabilities.join(", ")}. ${instead}`,
    );
    return false;
  }
  if (cluster.nodes === undefined || asksForGpu(stored)) return true;
  if (cluster.nodes.some(({ hasGpu }) => hasGpu)) return true;
  const setPolicy = "skep settings set volume-policy home";
  const instead = cluster.nodes.some(({ devices }) => devices !== undefined)
    ? "Write its CDI specification on a node that has one (nvidia-ctk cdi generate), or remove the request"
    : `Nodes report devices if they have an engine, and after an upgrade once \`${setPolicy}\` has run`;
  say("lost", path, `no node reports a GPU. ${instead}`, { awaitsDevice: true });
  return false;
}

function countOf({ count = "all" }: DeviceRequest): number | "all" {
  return count === "all" || Number(count) < 0 ? "all" : Number(count);
}

function deviceText(device: Device | string): string {
  if (typeof device === "string") return device;
  const { source, target = source, permissions = "rwm" } = device;
  if (permissions !== "rwm") return `${source}:${target}:${permissions}`;
  return target === source ? source : `${source}:${target}`;
}
