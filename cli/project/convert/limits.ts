/** Converts the limits on a container's CPU, memory, processes and disks. */

import { GPU } from "../../../shared/domain/devices/node-devices.ts";
import { LABELS } from "../../../shared/domain/gen/labels.ts";
import type { ResourceRequirements, Ulimit } from "../../../shared/domain/spec.ts";
import type { Amount, BlockLimits, BlockRate, Service } from "../read/model.ts";
import {
  byText,
  defined,
  type EngineOption,
  labelFor,
  numberOf,
  type Part,
  type ServiceScope,
  someOf,
} from "./scope.ts";

type Limits = NonNullable<ResourceRequirements["Limits"]>;
type Reservations = NonNullable<ResourceRequirements["Reservations"]>;

/** The fields that are one number of the engine's, which a service's spec does not have. */
const ENGINE_NUMBERS = {
  cpu_shares: "CpuShares",
  cpu_period: "CpuPeriod",
  cpu_quota: "CpuQuota",
  cpu_rt_period: "CpuRealtimePeriod",
  cpu_rt_runtime: "CpuRealtimeRuntime",
  memswap_limit: "MemorySwap",
  mem_swappiness: "MemorySwappiness",
} as const;

/** @param gpus how many GPUs of its own each task gets */
export function limitsOf({ service }: ServiceScope, gpus: number): Part {
  const Resources = resourcesOf(service, gpus);
  const Ulimits = someOf(ulimitsOf(service));
  const { shm_size: shm, oom_score_adj: OomScoreAdj } = service;
  const numbers = Object.keys(ENGINE_NUMBERS) as (keyof typeof ENGINE_NUMBERS)[];
  return {
    ...(Resources && { task: { Resources } }),
    container: { ...(Ulimits && { Ulimits }), ...(OomScoreAdj !== undefined && { OomScoreAdj }) },
    labels: shm === undefined ? [] : [labelFor("shm_size", LABELS.shmSize.name, String(shm))],
    engine: [
      ...numbers.map((field) => ({
        field,
        name: ENGINE_NUMBERS[field],
        value: numberOf(service[field]),
      })),
      { field: "cpuset", name: "CpusetCpus", value: service.cpuset },
      { field: "cgroup_parent", name: "CgroupParent", value: service.cgroup_parent },
      { field: "oom_kill_disable", name: "OomKillDisable", value: service.oom_kill_disable },
      ...blockOptions(service.blkio_config ?? {}),
    ],
  };
}

function resourcesOf(service: Service, gpus: number): ResourceRequirements | undefined {
  const { limits, reservations } = service.deploy?.resources ?? {};
  const generic = (reservations?.generic_resources ?? []).map(
    ({ discrete_resource_spec: one }) => ({
      DiscreteResourceSpec: { Kind: one?.kind ?? "", Value: Number(one?.value ?? 0) },
    }),
  );
  const ownGpus = gpus > 0 ? [{ DiscreteResourceSpec: { Kind: GPU, Value: gpus } }] : [];
  return defined<ResourceRequirements>({
    Limits: defined<Limits>({
      NanoCPUs: nanoCpus(limits?.cpus ?? service.cpus),
      MemoryBytes: numberOf(limits?.memory ?? service.mem_limit),
      Pids: numberOf(limits?.pids ?? service.pids_limit),
    }),
    Reservations: defined<Reservations>({
      NanoCPUs: nanoCpus(reservations?.cpus),
      MemoryBytes: numberOf(reservations?.memory ?? service.mem_reservation),
      GenericResources: someOf([...generic, ...ownGpus]),
    }),
  });
}

function nanoCpus(cpus: Amount | undefined): number | undefined {
  return cpus === undefined ? undefined : Math.round(Number(cpus) * 1e9);
}

/** Compose prints a limit of 0 as an empty object. */
function ulimitsOf({ ulimits = {} }: Service): readonly Ulimit[] {
  return Object.entries(ulimits)
    .toSorted(byText(([name]) => name))
    .map(([Name, limit]) =>
      typeof limit === "number"
        ? { Name, Soft: limit, Hard: limit }
        : { Name, Soft: limit.soft ?? 0, Hard: limit.hard ?? 0 },
    );
}

function blockOptions(limits: BlockLimits): readonly EngineOption[] {
  const rates = (given: readonly BlockRate[] | undefined): unknown =>
    given?.map(({ path, rate }) => ({ Path: path, Rate: Number(rate) }));
  return Object.entries({
    BlkioWeight: numberOf(limits.weight),
    BlkioWeightDevice: limits.weight_device?.map(({ path, weight }) => ({
      Path: path,
      Weight: Number(weight),
    })),
    BlkioDeviceReadBps: rates(limits.device_read_bps),
    BlkioDeviceReadIOps: rates(limits.device_read_iops),
    BlkioDeviceWriteBps: rates(limits.device_write_bps),
    BlkioDeviceWriteIOps: rates(limits.device_write_iops),
  }).map(([name, value]) => ({ field: "blkio_config", name, value }));
}
