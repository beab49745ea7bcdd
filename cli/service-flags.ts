/** Maps the docker CLI's flags to the ServiceSpec. Update changes lists by NAME-add and NAME-rm. */
import { DEFAULTS } from "../shared/domain/spec.ts";
import { type Document, getAt, setAt } from "./document-path.ts";
import {
  FORMATS,
  type Parse,
  parseInteger,
  parseMemory,
  parsePair,
  parsePairs,
  parseWords,
  usageError,
} from "./units.ts";

export interface SingleFlag {
  /** For commander: `-w, --workdir <dir>`. */
  readonly syntax: string;
  readonly name: string;
  readonly path: string;
  readonly help: string;
  readonly parse: Parse;
}

export interface ListFlag extends SingleFlag {
  /** What NAME-rm matches. */
  readonly keyOf: (entry: unknown) => string;
  /** For labels: an object, not a list. */
  readonly asMap: boolean;
}

const text: Parse = (value) => value;
const isOn: Parse = (value) => value !== "false";
const oneOf =
  (...choices: readonly string[]): Parse =>
  (value, flag) => {
    if (!choices.includes(value)) throw usageError(flag, value, `one of ${choices.join(", ")}`);
    return value;
  };
const matching =
  (pattern: RegExp, expected: string, build: (parts: readonly string[]) => unknown): Parse =>
  (value, flag) => {
    const match = pattern.exec(value);
    if (match === null) throw usageError(flag, value, expected);
    return build(match);
  };

/** The API wants the hosts(5) order: address, then name. */
const parseHost = matching(/^([^:]+):(.+)$/s, "name:ip", ([, name, ip]) => `${ip} ${name}`);
const parseUlimit = matching(
  /^([a-z]+)=(-?\d+)(?::(-?\d+))?$/,
  "name=soft or name=soft:hard",
  ([, Name, soft, hard = soft]) => ({ Name, Soft: Number(soft), Hard: Number(hard) }),
);
const parsePreference = matching(
  /^spread=(.+)$/,
  "spread=node.labels.NAME",
  ([, SpreadDescriptor]) => ({ Spread: { SpreadDescriptor } }),
);
const parseGeneric = matching(/^([^=]+)=(\d+)$/, "kind=count", ([, Kind, count]) => ({
  DiscreteResourceSpec: { Kind, Value: Number(count) },
}));

/** Docker's long form: type=bind,source=/a,target=/b,readonly. */
function longForm(
  value: string,
  flag: string,
  keys: Readonly<Record<string, readonly [path: string, parse?: Parse]>>,
  expected: string,
): Document {
  const document: Document = {};
  for (const part of value.split(",")) {
    const [, key = "", given = "true"] = /^([^=]*)(?:=(.*))?$/s.exec(part) ?? [];
    const rule = Object.hasOwn(keys, key.toLowerCase()) ? keys[key.toLowerCase()] : undefined;
    if (rule === undefined) throw usageError(flag, key, expected);
    const [path, parse = text] = rule;
    setAt(document, path, parse(given, flag));
  }
  return document;
}

const SOURCE = ["Source"] as const;
const TARGET = ["Target"] as const;
const READ_ONLY = ["ReadOnly", isOn] as const;
const MOUNT_KEYS = {
  type: ["Type", oneOf("bind", "volume", "tmpfs")],
  source: SOURCE,
  src: SOURCE,
  target: TARGET,
  dst: TARGET,
  destination: TARGET,
  readonly: READ_ONLY,
  ro: READ_ONLY,
  "bind-propagation": ["BindOptions.Propagation"],
  "volume-nocopy": ["VolumeOptions.NoCopy", isOn],
  "volume-driver": ["VolumeOptions.DriverConfig.Name"],
  "tmpfs-size": ["TmpfsOptions.SizeBytes", parseMemory],
  "tmpfs-mode": ["TmpfsOptions.Mode", (mode: string) => Number.parseInt(mode, 8)],
} as const;

function parseMount(value: string, flag: string): object {
  const expected = "a key like type, source, target, readonly, tmpfs-size";
  const mount = { Type: "volume", ...longForm(value, flag, MOUNT_KEYS, expected) };
  if (!("Target" in mount)) throw usageError(flag, value, "target=PATH in it");
  return mount;
}

const parsePort: Parse = (digits, flag) => {
  if (!/^\d{1,5}$/.test(digits) || Number(digits) > 65_535) {
    throw usageError(flag, digits, "ports of 1 to 65535");
  }
  return Number(digits);
};
const PORT_KEYS = {
  published: ["PublishedPort", parsePort],
  target: ["TargetPort", parsePort],
  protocol: ["Protocol", oneOf("tcp", "udp", "sctp")],
  mode: ["PublishMode", oneOf("ingress", "host")],
} as const;

/** 8080:80/udp, a list for 8000-8010:8000-8010, or published=8080,target=80,protocol=tcp,mode=host. */
function parsePorts(value: string, flag: string): object {
  const usual = DEFAULTS.port;
  if (value.includes("=")) {
    const expected = "published, target, protocol or mode";
    const port = { ...usual, ...longForm(value, flag, PORT_KEYS, expected) };
    if (!("TargetPort" in port)) throw usageError(flag, value, "target=PORT in it");
    return port;
  }
  const match = /^(?:(\d+(?:-\d+)?):)?(\d+(?:-\d+)?)(?:\/(tcp|udp|sctp))?$/.exec(value);
  if (match === null) throw usageError(flag, value, "[published:]target[/protocol]");
  const [, published, target = "", protocol = "tcp"] = match;
  const targets = parseRange(target, flag);
  const numbers = published === undefined ? undefined : parseRange(published, flag);
  if (numbers !== undefined && numbers.length !== targets.length) {
    throw usageError(flag, value, "as many published ports as target ports");
  }
  return targets.map((TargetPort, at) => ({
    ...usual,
    Protocol: protocol,
    TargetPort,
    ...(numbers !== undefined && { PublishedPort: numbers[at] }),
  }));
}

/** 80, or 8000-8010. */
function parseRange(range: string, flag: string): readonly number[] {
  const [first = 0, last = first] = range.split("-").map((one) => Number(parsePort(one, flag)));
  if (last < first) throw usageError(flag, range, "a range from the lower port to the higher");
  return Array.from({ length: last - first + 1 }, (_, at) => first + at);
}

function parseNetwork(value: string, flag: string): object {
  if (!value.includes("=")) return { Target: value };
  const pairs = value.split(",").flatMap((part) => Object.entries(parsePairs([part], flag)));
  const of = (key: string): string[] => pairs.filter(([name]) => name === key).map(([, v]) => v);
  const [Target] = of("name");
  if (Target === undefined) throw usageError(flag, value, "name=NETWORK in it");
  const Aliases = of("alias");
  return { Target, ...(Aliases.length > 0 && { Aliases }) };
}

type Rule = readonly [path: string, help: string, parse?: Parse];

/** @param at the path of the object that has the rules' fields */
function singles(at: string, rules: Readonly<Record<string, Rule>>): readonly SingleFlag[] {
  return Object.entries(rules).map(([syntax, [path, help, parse]]) => {
    const [, name = "", placeholder] = /--([\w-]+)(?: <(.+)>)?$/.exec(syntax) ?? [];
    const usual = placeholder === undefined ? isOn : (FORMATS[placeholder] ?? text);
    return { syntax, name, path: `${at}${path}`, help, parse: parse ?? usual };
  });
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
    "--oom-score-adj <n>": ["OomScoreAdj", "OOM score adjustment", parseInteger],
  }),
  ...singles("TaskTemplate.", {
    "--replicas-max-per-node <n>": ["Placement.MaxReplicas", "Maximum replicas per node"],
  }),
  ...singles(RESOURCES, {
    "--limit-cpu <cores>": ["Limits.NanoCPUs", "CPU limit"],
    "--limit-memory <bytes>": ["Limits.MemoryBytes", "Memory limit"],
    "--limit-pids <n>": ["Limits.Pids", "Process limit"],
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
    "--health-cmd <command>": ["Test", "Command that checks health", (cmd) => ["CMD-SHELL", cmd]],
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

function lists(
  at: string,
  rules: Readonly<Record<string, Rule | readonly [...Required<Rule>, keyOf: KeyOf]>>,
): readonly ListFlag[] {
  const keys = Object.values(rules).map(([, , , keyOf = itself]) => keyOf);
  return singles(at, rules as Readonly<Record<string, Rule>>).map((flag, i) => ({
    ...flag,
    keyOf: keys[i] ?? itself,
    asMap: flag.parse === parsePair,
  }));
}

export const LIST_FLAGS: readonly ListFlag[] = [
  ...lists("", { "-l, --label <key=value>": ["Labels", "Label of the service"] }),
  ...lists(CONTAINER, {
    "--container-label <key=value>": ["Labels", "Label of its containers"],
    "-e, --env <KEY=value>": ["Env", "Environment variable", text, beforeEquals],
    "--group <group>": ["Groups", "Supplementary group of the process"],
    "--cap-add <capability>": ["CapabilityAdd", "Add a Linux capability"],
    "--cap-drop <capability>": ["CapabilityDrop", "Drop a Linux capability"],
    "--sysctl <key=value>": ["Sysctls", "Kernel parameter"],
  }),
  ...lists("TaskTemplate.", {
    "--log-opt <key=value>": ["LogDriver.Options", "Option of the log driver"],
  }),
  ...lists(CONTAINER, {
    "--ulimit <name=soft[:hard]>": ["Ulimits", "Resource limit", parseUlimit, by("Name")],
    "--mount <type=…,source=…,target=…>": ["Mounts", "Mount", parseMount, by("Target")],
    "--host <name:ip>": ["Hosts", "Line of /etc/hosts", parseHost],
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
    "-p, --publish <[published:]target[/protocol]>": [
      "Ports",
      "Publish a port (mode=host|ingress in the long form)",
      parsePorts,
      by("TargetPort"),
    ],
  }),
];
