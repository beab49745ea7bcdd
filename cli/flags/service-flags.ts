/** Maps the docker CLI's flags to the ServiceSpec. Update changes lists by NAME-add and NAME-rm. */

import {
  FORMATS,
  type Parse,
  parseInteger,
  parseMemory,
  parsePair,
  usageError,
} from "../base/units.ts";
import { capabilityName } from "./capabilities.ts";
import { getAt } from "./document-path.ts";
import { oneOf, parseBoolean } from "./long-form.ts";
import { parseMount } from "./mount.ts";
import { fileReference, parseHost, parseNetwork, withoutHost } from "./names.ts";
import { parsePorts, portKey, withoutPorts } from "./publish.ts";
import { parseWords } from "./shell-words.ts";

export interface SingleFlag {
  /** For commander: `-w, --workdir <dir>`. */
  readonly syntax: string;
  readonly name: string;
  readonly path: string;
  readonly help: string;
  readonly parse: Parse;
}

export interface ListFlag extends SingleFlag {
  /** NAME-add replaces the entries that have the same key. */
  readonly keyOf: (entry: unknown) => string;
  /** Applies one NAME-rm. */
  readonly without: (entries: readonly unknown[], value: string, flag: string) => unknown[];
  /** For labels: an object, not a list. */
  readonly asMap: boolean;
}

const text: Parse = (value) => value;
const matching =
  (pattern: RegExp, expected: string, build: (parts: readonly string[]) => unknown): Parse =>
  (value, flag) => {
    const match = pattern.exec(value);
    if (match === null) throw usageError(flag, value, expected);
    return build(match);
  };

const parseUlimit = matching(
  /^([a-z]+)=(-?\d+)(?::(-?\d+))?$/,
  "name=soft or name=soft:hard",
  ([, Name, soft, hard = soft]) => ({ Name, Soft: Number(soft), Hard: Number(hard) }),
);
const parsePreference = matching(
  /^spread=(.+)$/i,
  "spread=node.labels.NAME",
  ([, SpreadDescriptor]) => ({ Spread: { SpreadDescriptor } }),
);
const parseGeneric = matching(/^([^=]+)=(\d+)$/, "kind=count", ([, Kind, count]) => ({
  DiscreteResourceSpec: { Kind, Value: Number(count) },
}));

/** Without a command, the image's own check runs. */
const parseHealthCommand: Parse = (command) => (command === "" ? [] : ["CMD-SHELL", command]);
const parseSwap: Parse = (value, flag) => (value === "-1" ? -1 : parseMemory(value, flag));

type Rule = readonly [path: string, help: string, parse?: Parse];

function single(at: string, syntax: string, path: string, help: string, parse?: Parse): SingleFlag {
  const [, name = "", placeholder] = /--([\w-]+)(?: <(.+)>)?$/.exec(syntax) ?? [];
  const usual = placeholder === undefined ? parseBoolean : (FORMATS[placeholder] ?? text);
  return { syntax, name, path: `${at}${path}`, help, parse: parse ?? usual };
}

/** @param at the path of the object that has the rules' fields */
function singles(at: string, rules: Readonly<Record<string, Rule>>): readonly SingleFlag[] {
  return Object.entries(rules).map(([syntax, rule]) => single(at, syntax, ...rule));
}

const CONTAINER = "TaskTemplate.ContainerSpec.";
const RESOURCES = "TaskTemplate.Resources.";

function policy(
  kind: string,
  of: string,
  at: string,
  ...actions: readonly string[]
): readonly SingleFlag[] {
  return singles(at, {
    [`--${kind}-parallelism <n>`]: ["Parallelism", `Tasks at once in ${of}; 0: all`],
    [`--${kind}-delay <duration>`]: ["Delay", `Pause between tasks in ${of}`],
    [`--${kind}-monitor <duration>`]: ["Monitor", "Watch each new task this long"],
    [`--${kind}-failure-action <action>`]: [
      "FailureAction",
      `On failure (${actions.join("|")})`,
      oneOf(...actions),
    ],
    [`--${kind}-max-failure-ratio <ratio>`]: ["MaxFailureRatio", "Failures to tolerate"],
    [`--${kind}-order <order>`]: [
      "Order",
      "stop-first or start-first",
      oneOf("stop-first", "start-first"),
    ],
  });
}

export const SINGLE_FLAGS: readonly SingleFlag[] = [
  ...singles(CONTAINER, {
    "--entrypoint <command>": ["Command", "Instead of the image's entrypoint", parseWords],
    "-w, --workdir <dir>": ["Dir", "Working directory"],
    "-u, --user <user[:group]>": ["User", "User of the process"],
    "--hostname <name>": ["Hostname", "Hostname of the container; may be a template"],
    "-t, --tty": ["TTY", "Give it a terminal"],
    "--init": ["Init", "Run an init inside that reaps processes"],
    "--read-only": ["ReadOnly", "Mount the root file system read-only"],
    "--stop-signal <signal>": ["StopSignal", "Signal that asks it to stop"],
    "--stop-grace-period <duration>": ["StopGracePeriod", "Time before it is killed"],
    "--isolation <technology>": ["Isolation", "Isolation", oneOf("default", "process", "hyperv")],
    "--oom-score-adj <n>": ["OomScoreAdj", "OOM score adjustment", parseInteger],
  }),
  ...singles("TaskTemplate.", {
    "--replicas-max-per-node <n>": ["Placement.MaxReplicas", "Maximum replicas per node"],
  }),
  ...singles(RESOURCES, {
    "--limit-cpu <cores>": ["Limits.NanoCPUs", "CPU limit"],
    "--limit-memory <bytes>": ["Limits.MemoryBytes", "Memory limit"],
    "--limit-pids <n>": ["Limits.Pids", "Process limit"],
    "--memory-swap <bytes>": ["SwapBytes", "Swap beyond the memory limit; -1: any", parseSwap],
    "--memory-swappiness <n>": ["MemorySwappiness", "Swappiness, 0 to 100", parseInteger],
    "--reserve-cpu <cores>": ["Reservations.NanoCPUs", "CPU reservation"],
    "--reserve-memory <bytes>": ["Reservations.MemoryBytes", "Memory reservation"],
  }),
  ...singles("EndpointSpec.", {
    "--endpoint-mode <mode>": ["Mode", "vip or dnsrr", oneOf("vip", "dnsrr")],
  }),
  ...singles("TaskTemplate.RestartPolicy.", {
    "--restart-condition <when>": [
      "Condition",
      "none, on-failure or any",
      oneOf("none", "on-failure", "any"),
    ],
    "--restart-delay <duration>": ["Delay", "Wait before a restart"],
    "--restart-max-attempts <n>": ["MaxAttempts", "Restarts before giving up"],
    "--restart-window <duration>": ["Window", "Count restarts within this time"],
  }),
  ...singles(`${CONTAINER}Healthcheck.`, {
    "--health-cmd <command>": ["Test", "Command that checks health", parseHealthCommand],
    "--no-healthcheck": ["Test", "No health check, whatever the image says", () => ["NONE"]],
    "--health-interval <duration>": ["Interval", "Time between checks"],
    "--health-timeout <duration>": ["Timeout", "Timeout of a check"],
    "--health-start-period <duration>": ["StartPeriod", "Initial period that ignores failures"],
    "--health-start-interval <duration>": ["StartInterval", "Interval in the start period"],
    "--health-retries <n>": ["Retries", "Failures in a row to be unhealthy"],
  }),
  ...singles("TaskTemplate.", {
    "--log-driver <driver>": ["LogDriver.Name", "Log driver of the engine"],
  }),
  ...policy("update", "an update", "UpdateConfig.", "pause", "continue", "rollback"),
  ...policy("rollback", "a rollback", "RollbackConfig.", "pause", "continue"),
];

type KeyOf = ListFlag["keyOf"];
const itself: KeyOf = (entry) => String(entry);
const beforeEquals: KeyOf = (entry) => itself(entry).split("=", 1)[0] ?? "";
const by =
  (path: string): KeyOf =>
  (entry) =>
    String(getAt(entry, path));

type Without = ListFlag["without"];
/** @param keyIn returns the key that the value of a NAME-rm names */
const dropping =
  (keyOf: KeyOf, keyIn: (value: string) => string = itself): Without =>
  (entries, value) =>
    entries.filter((entry) => keyOf(entry) !== keyIn(value));

const capabilityOf: KeyOf = (entry) => capabilityName(String(entry));
const CAPABILITY = [capabilityName, capabilityOf, dropping(capabilityOf, capabilityName)] as const;

type ListRule = readonly [path: string, help: string, parse?: Parse, KeyOf?, Without?];

function lists(at: string, rules: Readonly<Record<string, ListRule>>): readonly ListFlag[] {
  return Object.entries(rules).map(([syntax, rule]) => {
    const [path, help, parse, keyOf = itself, without = dropping(keyOf)] = rule;
    const flag = single(at, syntax, path, help, parse);
    return { ...flag, keyOf, without, asMap: flag.parse === parsePair };
  });
}

export const LIST_FLAGS: readonly ListFlag[] = [
  ...lists("", { "-l, --label <key=value>": ["Labels", "Label of the service"] }),
  ...lists(CONTAINER, {
    "--container-label <key=value>": ["Labels", "Label of its containers"],
    "-e, --env <KEY=value>": ["Env", "Environment variable", text, beforeEquals],
    "--group <group>": ["Groups", "Supplementary group of the process"],
    "--cap-add <capability>": ["CapabilityAdd", "Add a Linux capability", ...CAPABILITY],
    "--cap-drop <capability>": ["CapabilityDrop", "Drop a Linux capability", ...CAPABILITY],
    "--sysctl <key=value>": ["Sysctls", "Kernel parameter"],
  }),
  ...lists("TaskTemplate.", {
    "--log-opt <key=value>": ["LogDriver.Options", "Option of the log driver"],
  }),
  ...lists(CONTAINER, {
    "--ulimit <name=soft[:hard]>": [
      "Ulimits",
      "Resource limit",
      parseUlimit,
      by("Name"),
      dropping(by("Name"), beforeEquals),
    ],
    "--mount <type=…,source=…,target=…>": ["Mounts", "Mount", parseMount, by("Target")],
    "--host <name:ip>": ["Hosts", "Line of /etc/hosts", parseHost, itself, withoutHost],
    "--secret <name|source=…,target=…>": [
      "Secrets",
      "Secret to mount",
      fileReference("Secret"),
      by("File.Name"),
      dropping(by("SecretName")),
    ],
    "--config <name|source=…,target=…>": [
      "Configs",
      "Config to mount",
      fileReference("Config"),
      by("File.Name"),
      dropping(by("ConfigName")),
    ],
    "--dns <ip>": ["DNSConfig.Nameservers", "Name server"],
    "--dns-option <option>": ["DNSConfig.Options", "Resolver option"],
    "--dns-search <domain>": ["DNSConfig.Search", "Search domain"],
  }),
  ...lists("TaskTemplate.", {
    "--constraint <expression>": ["Placement.Constraints", "node.labels.zone==a and the like"],
    "--placement-pref <spread=label>": [
      "Placement.Preferences",
      "Spread over a label's values",
      parsePreference,
      by("Spread.SpreadDescriptor"),
      dropping(by("Spread.SpreadDescriptor"), (value) => value.replace(/^spread=/i, "")),
    ],
    "--generic-resource <kind=count>": [
      "Resources.Reservations.GenericResources",
      "User-defined resource",
      parseGeneric,
      by("DiscreteResourceSpec.Kind"),
    ],
    "--network <name>": ["Networks", "Network to join", parseNetwork, by("Target")],
  }),
  ...lists("EndpointSpec.", {
    "-p, --publish <[address:][published:]target[/protocol]>": [
      "Ports",
      "Publish a port (mode=host|ingress in the long form)",
      parsePorts,
      portKey,
      withoutPorts,
    ],
  }),
];
