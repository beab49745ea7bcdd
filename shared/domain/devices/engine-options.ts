/**
 * Lists the fields of the engine's create request that a spec can't say, and that the label
 * `skep.engine-options` may set. The names are those of Docker's API.
 */
import {
  boolean,
  choice,
  conform,
  integer,
  list,
  map,
  object,
  refuse,
  type Shape,
  show,
  string,
  type TypeOf,
} from "../../util/document.ts";
import { ClusterError, messageOf } from "../../util/errors.ts";
import { lettersOf, nearestTo } from "../../util/spelling.ts";

const AMOUNT = integer(0, Number.MAX_SAFE_INTEGER, "an integer of at least 0");
const AMOUNT_OR_UNLIMITED = integer(-1, Number.MAX_SAFE_INTEGER, "an integer of at least -1");
const WEIGHT = integer(0, 1000);
const RATES = list(object({ Path: string, Rate: AMOUNT }));

const OPTIONS = object({
  Annotations: map(string),
  BlkioDeviceReadBps: RATES,
  BlkioDeviceReadIOps: RATES,
  BlkioDeviceWriteBps: RATES,
  BlkioDeviceWriteIOps: RATES,
  BlkioWeight: WEIGHT,
  BlkioWeightDevice: list(object({ Path: string, Weight: WEIGHT })),
  CgroupParent: string,
  CgroupnsMode: choice("host", "private"),
  CpuPeriod: integer(0, 1_000_000),
  CpuQuota: AMOUNT_OR_UNLIMITED,
  CpuRealtimePeriod: AMOUNT,
  CpuRealtimeRuntime: AMOUNT_OR_UNLIMITED,
  CpuShares: integer(0, 262_144),
  CpusetCpus: string,
  DeviceCgroupRules: list(string),
  // This is the only option of the container's Config. All others belong to its HostConfig.
  Domainname: string,
  IpcMode: choice("host", "private", "shareable", "none"),
  MemorySwap: AMOUNT_OR_UNLIMITED,
  MemorySwappiness: integer(0, 100),
  OomKillDisable: boolean,
  PidMode: choice("host"),
  Runtime: string,
  SecurityOpt: list(string),
  StorageOpt: map(string),
  Tmpfs: map(string),
  UTSMode: choice("host"),
  UsernsMode: choice("host"),
});

export type EngineOptions = TypeOf<typeof OPTIONS>;
const ENGINE_OPTIONS: Shape<EngineOptions> = OPTIONS;

const ABSOLUTE = /^\/./;
const CPU_SET = /^\d+(?:-\d+)?(?:,\d+(?:-\d+)?)*$/;
const CGROUP_RULE = /^[abc] (?:\d+|\*):(?:\d+|\*) [rwm]{1,3}$/;
const SECURITY_OPTION =
  /^(?:no-new-privileges|(?:no-new-privileges|writable-cgroups)[=:](?:true|false)|(?:apparmor|label|mask|unmask)[=:].+|seccomp[=:](?:unconfined|builtin|\{.*\})|systempaths[=:]unconfined)$/s;

/** Returns the options with the names as declared and in one order, or why the text is invalid. */
export function parseEngineOptions(text: string): EngineOptions | { readonly problem: string } {
  let document: unknown;
  try {
    document = JSON.parse(text);
  } catch (error) {
    return { problem: `the text is not JSON (${messageOf(error)})` };
  }
  if (typeof document !== "object" || document === null || Array.isArray(document)) {
    return { problem: "the text is JSON, but no object" };
  }
  try {
    const options = conform(document, ENGINE_OPTIONS, "");
    checkNames(options, ENGINE_OPTIONS, "");
    checkTexts(options);
    return sorted(options) as EngineOptions;
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    return { problem: error.message };
  }
}

/** `conform` keeps unknown fields, but here they would reach the engine. */
function checkNames(value: unknown, shape: Shape, path: string): void {
  if (shape.kind === "list") {
    for (const [at, item] of (value as readonly unknown[]).entries()) {
      checkNames(item, shape.of, `${path}[${at}].`);
    }
  }
  if (shape.kind !== "object") return;
  const names = Object.keys(shape.fields);
  for (const [name, inner] of Object.entries(value as object)) {
    const field = names.includes(name) ? shape.fields[name] : undefined;
    if (field !== undefined) {
      checkNames(inner, field, path + name);
      continue;
    }
    const known = names.map((one) => ({ name: lettersOf(one), one }));
    const meant = nearestTo(lettersOf(name), known)?.one;
    const hint = meant ? `did you mean ${meant}?` : `expected one of ${names.join(", ")}`;
    refuse(path + show(name), `unknown option: ${hint}`);
  }
}

/** The engine would refuse these texts only when a node creates the container. */
function checkTexts(options: EngineOptions): void {
  const check = (field: string, texts: readonly string[], form: RegExp, expected: string): void => {
    const wrong = texts.find((text) => !form.test(text));
    if (wrong !== undefined) refuse(field, `${show(wrong)}: expected ${expected}`);
  };
  const { CpusetCpus, DeviceCgroupRules = [], SecurityOpt = [], Tmpfs = {} } = options;
  check("CpusetCpus", CpusetCpus ? [CpusetCpus] : [], CPU_SET, "processors like 0-3 or 0,2");
  check("DeviceCgroupRules", DeviceCgroupRules, CGROUP_RULE, 'a rule like "c 188:* rwm"');
  check("SecurityOpt", SecurityOpt, SECURITY_OPTION, "an option like apparmor=PROFILE");
  check("Tmpfs", Object.keys(Tmpfs), ABSOLUTE, "an absolute path other than /");
  for (const [field, value] of Object.entries(options)) {
    if (!field.startsWith("Blkio") || !Array.isArray(value)) continue;
    const paths = (value as readonly { Path?: string }[]).map(({ Path = "" }) => Path);
    check(`${field}.Path`, paths, ABSOLUTE, "the path of a block device");
  }
}

function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted);
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(entries.map(([name, inner]) => [name, sorted(inner)]));
}

/** Reads the options of a stored spec, which a manager has validated. */
export function engineOptionsOf(json: string | undefined): EngineOptions {
  return json === undefined ? {} : (JSON.parse(json) as EngineOptions);
}
