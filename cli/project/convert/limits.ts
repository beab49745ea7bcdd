/** Converts the limits on a container's CPU, memory, processes and disks. */

import { GPU } from "../../../shared/domain/devices/node-devices.ts";
import { LABELS } from "../../../shared/domain/gen/labels.ts";
import type { ResourceRequirements, Ulimit } from "../../../shared/domain/spec.ts";
import type { Amount, BlockLimits, BlockRate, Service } from "../read/model.ts";
import {
  byText,
  defined,
  type EngineOptions,
  numberOf,
  type Part,
  type ServiceScope,
  someOf,
} from "./scope.ts";

type Limits = NonNullable<ResourceRequirements["Limits"]>;
type Reservations = NonNullable<ResourceRequirements["Reservations"]>;

/** @param gpus how many GPUs of its own each task gets */
export function limitsOf({ service }: ServiceScope, gpus: number): Part {
  const Resources = resourcesOf(service, gpus);
  const Ulimits = someOf(ulimitsOf(service));
  const { shm_size: shm, oom_score_adj: OomScoreAdj } = service;
  return {
    ...(Resources && { task: { Resources } }),
    container: { ...(Ulimits && { Ulimits }), ...(OomScoreAdj !== undefined && { OomScoreAdj }) },
    labels: shm === undefined ? {} : { [LABELS.shmSize.name]: String(shm) },
    engine: {
      CpuShares: numberOf(service.cpu_shares),
      CpuPeriod: numberOf(service.cpu_period),
      CpuQuota: numberOf(service.cpu_quota),
      CpuRealtimePeriod: numberOf(service.cpu_rt_period),
      CpuRealtimeRuntime: numberOf(service.cpu_rt_runtime),
      MemorySwap: numberOf(service.memswap_limit),
      MemorySwappiness: numberOf(service.mem_swappiness),
      CpusetCpus: service.cpuset,
      CgroupParent: service.cgroup_parent,
      OomKillDisable: service.oom_kill_disable,
      ...blockOptions(service.blkio_config ?? {}),
    },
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

function blockOptions(limits: BlockLimits): EngineOptions {
  const rates = (given: readonly BlockRate[] | undefined): unknown =>
    given?.map(({ path, rate }) => ({ Path: path, Rate: Number(rate) }));
  return {
    BlkioWeight: numberOf(limits.weight),
    BlkioWeightDevice: limits.weight_device?.map(({ path, weight }) => ({
      Path: path,
      Weight: Number(weight),
    })),
    BlkioDeviceReadBps: rates(limits.device_read_bps),
    BlkioDeviceReadIOps: rates(limits.device_read_iops),
    BlkioDeviceWriteBps: rates(limits.device_write_bps),
    BlkioDeviceWriteIOps: rates(limits.device_write_iops),
  };
}
