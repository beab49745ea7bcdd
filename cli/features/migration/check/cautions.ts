/** Finds what can move, but needs a look first. */

import type { ApiNetwork } from "../../../../shared/domain/api/api-types.ts";
import { whyIdle } from "../swarm/choice.ts";
import { subnetCaution } from "../swarm/network-spec.ts";
import type { Remark } from "../swarm/obstacles.ts";
import {
  hostnameOf,
  isJob,
  isLive,
  liveTasksOf,
  type SwarmService,
  type SwarmSnapshot,
} from "../swarm/snapshot.ts";

export function cautionsOf(swarm: SwarmSnapshot): readonly Remark[] {
  const about = (kind: Remark["kind"], name: string, texts: readonly (string | false)[]) =>
    texts.filter((text) => text !== false).map((text): Remark => ({ kind, name, text }));
  return [
    ...swarm.nodes.flatMap((node) =>
      about("node", hostnameOf(node), [
        node.Status.State !== "ready" &&
          `is ${node.Status.State}. Bring it back, or remove it from the Swarm`,
      ]),
    ),
    ...swarm.networks.flatMap((one) => about("network", one.Name, networkCautions(swarm, one))),
    ...swarm.services.flatMap((one) =>
      about("service", one.Spec.Name, serviceCautions(swarm, one)),
    ),
  ];
}

function networkCautions(swarm: SwarmSnapshot, network: ApiNetwork): readonly (string | false)[] {
  const options = Object.keys(network.Options ?? {});
  if (network.Ingress === true) {
    const own = options.filter((name) => name === "encrypted" || name.endsWith(".mtu"));
    const remedy = "Skep has its own ingress network: create that again before the import";
    return [own.length > 0 && `has the option ${own.join(" and ")}. ${remedy}`];
  }
  const attached = swarm.attachments.filter(
    (task) =>
      isLive(task) && task.NetworksAttachments?.some((one) => one.Network.ID === network.Id),
  );
  return [
    attached.length > 0 &&
      `has containers of \`docker run\` (${attached.length}). They stay on the Swarm's network, ` +
        "and lose the services that move. Create them again at skepd's socket",
    options.includes("encrypted") && "is encrypted, so its nodes need wireguard-tools",
    subnetCaution(swarm, network) ?? false,
  ];
}

function serviceCautions(swarm: SwarmSnapshot, service: SwarmService): readonly (string | false)[] {
  const { Spec, UpdateStatus } = service;
  const state = UpdateStatus?.State ?? "completed";
  const wanted = service.ServiceStatus?.DesiredTasks ?? 0;
  const running = liveTasksOf(swarm, service).filter(({ Status }) => Status.State === "running");
  const isBusy = whyIdle(swarm, service) === undefined;
  const constraints = Spec.TaskTemplate?.Placement?.Constraints ?? [];
  return [
    !state.endsWith("completed") &&
      `has an update that is ${state.replace("_", " ")}. Finish it or roll it back: ` +
        "Skep would run the newest spec in all tasks",
    isBusy && isJob(service) && "is a job that still runs. Its group moves only after its end",
    isBusy &&
      !isJob(service) &&
      running.length < wanted &&
      `runs ${running.length} of ${wanted} tasks. Fix it, remove it or scale it to 0`,
    constraints.some((text) => /^\s*node\.id\b/i.test(text)) &&
      "has a constraint on node.id. The import rewrites it; your stack file needs the new id too",
  ];
}
