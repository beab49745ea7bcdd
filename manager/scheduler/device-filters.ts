/** Keeps a task off nodes that can't give its container what the service's labels ask for. */
import {
  type DeviceNeeds,
  deviceNeedsOf,
  lackOf,
  needsContainer,
} from "../../shared/domain/devices/node-devices.ts";
import type { Filter } from "./filters.ts";
import type { SchedulerNode } from "./scheduler-node.ts";

export const CONTAINER_FILTER: Filter<true> = {
  name: "container",
  demand: ({ ContainerSpec }) => needsContainer(ContainerSpec?.FromLabels) || undefined,
  refuses: (_wanted, { node }) => node.description?.runtime === "process",
  detail: () =>
    "it runs tasks as processes, which can't have the labels for devices, privileges, " +
    "shared memory or engine options",
};

export const DEVICE_FILTER: Filter<DeviceNeeds> = {
  name: "devices",
  demand: ({ ContainerSpec }) => deviceNeedsOf(ContainerSpec?.FromLabels),
  refuses: (needs, node) => refusalOf(needs, node) !== undefined,
  detail: (needs, node) => refusalOf(needs, node) ?? "",
};

function refusalOf(needs: DeviceNeeds, { node }: SchedulerNode): string | undefined {
  const { devices, runtime } = node.description ?? {};
  if (devices === undefined) {
    return runtime === "fake" ? undefined : "the managers have no report of its devices yet";
  }
  const lack = lackOf(needs, devices);
  return lack && `it lacks ${lack}`;
}
