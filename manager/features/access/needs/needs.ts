/** Lists what the spec of a service, a network, a secret or a config needs. */

import { STACK_LABEL } from "../../../../shared/domain/labels/service-labels.ts";
import { SWARM_SUBNETS_LABEL } from "../../../../shared/domain/network/swarm-subnets.ts";
import {
  DEFAULTS,
  type Driver,
  type NetworkAttachmentConfig,
  type NetworkSpec,
  type SecretSpec,
  type ServiceSpec,
  type TaskSpec,
  type UpdateConfig,
} from "../../../../shared/domain/spec.ts";
import type { PortConfig } from "../../../../shared/domain/specs/published-ports.ts";
import { show } from "../../../../shared/util/document.ts";
import type { NetworkId } from "../../../../shared/util/ids.ts";
import { CONTAINER_RULES } from "./container.ts";
import { otherLabels, serviceLabels } from "./labels.ts";
import { ifForeign, isSharedNetwork, sharedName } from "./names.ts";
import {
  allowance,
  type Finding,
  FREE,
  type Need,
  ONLY_ADMIN,
  Rule,
  type Rules,
  type Scene,
  walk,
} from "./rules.ts";

const NETWORK_OPTIONS = allowance("network-options");

const ATTACHMENT_RULES: Rules<NetworkAttachmentConfig> = {
  Target: new Rule("--network", ({ Target = "" }, scene) => {
    const network = scene.tx.get("network", Target as NetworkId);
    const isHidden = !scene.isOwn(network?.owner) && scene.hides?.(network?.spec.Name ?? "");
    return Target === "none"
      ? []
      : ifForeign(scene, "network", isHidden ? undefined : network, Target);
  }),
  Aliases: new Rule("--allow shared-names", ({ Target, Aliases = [] }, scene) =>
    isSharedNetwork(scene, Target) ? Aliases.flatMap((alias) => sharedName(scene, alias)) : [],
  ),
  DriverOpts: NETWORK_OPTIONS,
  Addresses: ONLY_ADMIN,
};

/** Other drivers connect to an address, and other options may name a file of the node. */
const LOCAL_LOG_DRIVERS = ["", "json-file", "local", "journald", "none"];
const LOCAL_LOG_OPTIONS = [
  ...["max-size", "max-file", "compress", "mode", "max-buffer-size", "tag"],
  ...["labels", "labels-regex", "env", "env-regex"],
];

const LOG_RULES: Rules<Driver> = {
  Name: new Rule("--log-driver", ({ Name = "" }) =>
    LOCAL_LOG_DRIVERS.includes(Name) ? [] : [{ grant: `log-driver=${Name}` }],
  ),
  Options: new Rule("--log-driver", ({ Name, Options = {} }) =>
    Object.keys(Options)
      .filter((option) => !LOCAL_LOG_OPTIONS.includes(option))
      .map((option) => ({ grant: `log-driver=${Name || "default"}`, value: show(option) })),
  ),
};

const RESOURCE_RULES = {
  Kind: new Rule<{ readonly Kind?: string }>("--device", ({ Kind }) =>
    Kind ? [{ grant: `device=${Kind.includes("/") ? Kind : Kind.toLowerCase()}` }] : [],
  ),
  Value: FREE,
};

const TASK_RULES: Rules<TaskSpec> = {
  ContainerSpec: CONTAINER_RULES,
  PluginSpec: ONLY_ADMIN,
  NetworkAttachmentSpec: { ContainerID: ONLY_ADMIN },
  Resources: {
    Limits: { NanoCPUs: FREE, MemoryBytes: FREE, Pids: FREE },
    Reservations: {
      NanoCPUs: FREE,
      MemoryBytes: FREE,
      GenericResources: { NamedResourceSpec: RESOURCE_RULES, DiscreteResourceSpec: RESOURCE_RULES },
    },
    SwapBytes: FREE,
    MemorySwappiness: FREE,
  },
  RestartPolicy: { Condition: FREE, Delay: FREE, MaxAttempts: FREE, Window: FREE },
  Placement: {
    Constraints: FREE,
    Preferences: { Spread: { SpreadDescriptor: FREE } },
    MaxReplicas: FREE,
    Platforms: { Architecture: FREE, OS: FREE },
  },
  ForceUpdate: FREE,
  Runtime: new Rule("", (task, scene, value) =>
    value === DEFAULTS.task.Runtime ? [] : ONLY_ADMIN.find(task, scene, value),
  ),
  Networks: ATTACHMENT_RULES,
  LogDriver: LOG_RULES,
};

const UPDATE_RULES: Rules<UpdateConfig> = {
  Parallelism: FREE,
  Delay: FREE,
  FailureAction: FREE,
  Monitor: FREE,
  MaxFailureRatio: FREE,
  Order: FREE,
};

function ofPort({ PublishedPort = 0, Protocol = DEFAULTS.port.Protocol }: PortConfig): Finding[] {
  const grant = PublishedPort === 0 ? "port=auto" : `port=${PublishedPort}/${Protocol}`;
  return [{ grant, value: String(PublishedPort) }];
}

/** ../writes judges an object's name and the label of its stack. */
export const SERVICE_RULES: Rules<ServiceSpec> = {
  Name: FREE,
  Labels: new Rule("--label, and by the label", serviceLabels),
  TaskTemplate: TASK_RULES,
  Mode: {
    Replicated: { Replicas: FREE },
    Global: {},
    ReplicatedJob: { MaxConcurrent: FREE, TotalCompletions: FREE },
    GlobalJob: {},
  },
  UpdateConfig: UPDATE_RULES,
  RollbackConfig: UPDATE_RULES,
  Networks: ATTACHMENT_RULES,
  EndpointSpec: {
    Mode: FREE,
    Ports: {
      Name: FREE,
      Protocol: FREE,
      TargetPort: FREE,
      PublishedPort: new Rule("--port", ofPort),
      PublishMode: FREE,
    },
  },
  SharesHome: FREE,
};

/** Clients send back the labels that `skep migrate` has given to a secret, a config or a network. */
const MIGRATION_MARKS = ["skep.migrate.source", SWARM_SUBNETS_LABEL];
const OBJECT_LABELS = new Rule<Pick<SecretSpec, "Labels">>("--label", ({ Labels }, scene) =>
  otherLabels(Labels, scene, [STACK_LABEL, ...MIGRATION_MARKS]),
);
const OVERLAY_OPTIONS = ["encrypted", "com.docker.network.driver.mtu"];

/** The docker CLI before version 25 sends `CheckDuplicate`. */
const NETWORK_RULES: Rules<NetworkSpec & { readonly CheckDuplicate?: boolean }> = {
  Name: FREE,
  Labels: OBJECT_LABELS,
  CheckDuplicate: FREE,
  Driver: allowance("network-options", ({ Driver }) => Driver === "overlay"),
  Scope: FREE,
  EnableIPv4: FREE,
  EnableIPv6: FREE,
  Internal: FREE,
  // Only a client of a node's engine can attach a container, and that client is root.
  Attachable: FREE,
  Ingress: ONLY_ADMIN,
  ConfigOnly: ONLY_ADMIN,
  ConfigFrom: { Network: NETWORK_OPTIONS },
  IPAM: {
    Driver: allowance("network-options", ({ Driver }) => Driver === "default"),
    Options: NETWORK_OPTIONS,
    // Each node gets a route for a subnet, which could draw the node's own traffic.
    Config: {
      Subnet: NETWORK_OPTIONS,
      IPRange: NETWORK_OPTIONS,
      Gateway: NETWORK_OPTIONS,
      AuxiliaryAddresses: NETWORK_OPTIONS,
    },
  },
  Options: allowance("network-options", ({ Options = {} }) =>
    Object.keys(Options).every((option) => OVERLAY_OPTIONS.includes(option)),
  ),
};

/** A config's fields are among a secret's. A template reads only the task's own files. */
const FILE_RULES: Rules<SecretSpec> = {
  Name: FREE,
  Labels: OBJECT_LABELS,
  Data: FREE,
  Driver: { Name: ONLY_ADMIN, Options: ONLY_ADMIN },
  Templating: { Name: FREE, Options: ONLY_ADMIN },
};

export function needsOfService(scene: Scene): readonly Need[] {
  return walk(scene.spec, SERVICE_RULES, scene);
}

export function needsOfNetwork(spec: NetworkSpec, scene: Scene): readonly Need[] {
  return walk(spec, NETWORK_RULES, scene);
}

export function needsOfFile(spec: SecretSpec, scene: Scene): readonly Need[] {
  return walk(spec, FILE_RULES, scene);
}
