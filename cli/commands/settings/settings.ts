/** The table of the cluster's settings: how each is read, checked and changed. */
import {
  clusterNameOf,
  isClusterName,
  NAME_LABEL,
  NAME_RULE,
} from "../../../shared/domain/cluster-name.ts";
import { isLevelHeld, LEVEL_HOLD_LABEL } from "../../../shared/domain/level-hold.ts";
import {
  INGRESS_ACCESS,
  INGRESS_LABEL,
  ingressAccessOf,
} from "../../../shared/domain/network/ingress-access.ts";
import {
  parseTrustedLinks,
  TRUSTED_LINKS_LABEL,
  TRUSTED_LINKS_RULE,
  trustedLinksOf,
} from "../../../shared/domain/network/trusted-links.ts";
import type { SwarmSpec } from "../../../shared/domain/spec.ts";
import {
  isLogFileCount,
  isLogSize,
  LOG_FILES_RULE,
  LOG_SIZE_RULE,
  type LogLimitSetting,
  logLimitOf,
} from "../../../shared/domain/specs/log-limit.ts";
import { CLUSTER_NAME } from "../../../shared/domain/swarm-spec.ts";
import { formatGoDuration, parseDurationWithDays } from "../../../shared/util/duration.ts";
import { formatBytes } from "../../../shared/util/size.ts";
import { requirePeers } from "../../api/node-versions.ts";
import { parseCount, parseInteger, usageError } from "../../base/units.ts";
import { type CliContext, warn } from "../../context/context.ts";
import { printUnlockKey } from "../cluster.ts";
import { changeSpec, type Get, withLabel } from "./cluster-spec.ts";
import { setMetricsPort, unscrapedNotes } from "./metrics-port.ts";
import { setEncryption } from "./network-encryption.ts";

export interface Reading {
  /** `write` takes this text back. */
  readonly value: string;
  /** What the value does not tell. */
  readonly notes?: readonly string[];
}

export interface Setting {
  readonly about: string;
  /** All values, which the caller checks, or else a help text, and `write` checks. */
  readonly values: readonly string[] | string;
  read(get: Get): Promise<Reading>;
  /** @param name for the refusal of a bad value, which comes before any request */
  write(context: CliContext, value: string, name: string): Promise<unknown>;
}

const ON_OFF = ["on", "off"];
const TASK_LIMIT_PATH = "/skep/v1/task-limit";
const POLICY_PATH = "/skep/v1/volumes/policy";

const onOff = (isOn: boolean | undefined): string => (isOn === true ? "on" : "off");

function fromSpec(pick: (spec: SwarmSpec) => string | number | undefined): Setting["read"] {
  return async (get) => ({ value: String(pick((await get("/swarm")).Spec) ?? "") });
}

/** For a number in the spec. */
function toSpec(
  parse: (text: string, name: string) => number,
  change: (value: number, spec: SwarmSpec) => SwarmSpec,
): Setting["write"] {
  return (context, text, name) => {
    const value = parse(text, name);
    return changeSpec(context, (spec) => change(value, spec));
  };
}

export const SETTINGS: Readonly<Record<string, Setting>> = {
  "cluster-name": {
    about: "The name on the page, in skep status and in notifications",
    values: `${NAME_RULE}; ${CLUSTER_NAME} removes the name`,
    read: fromSpec(clusterNameOf),
    write(context, value, name) {
      if (!isClusterName(value)) throw usageError(name, value, NAME_RULE);
      return changeSpec(context, withLabel(NAME_LABEL, value === CLUSTER_NAME ? undefined : value));
    },
  },
  "task-limit": {
    about: "How many tasks the cluster may have",
    values: "A number, or auto for the limit that follows from the managers' memory",
    async read(get) {
      const { MaxTasks, Source, Tasks, Capacity: fits, Warnings } = await get(TASK_LIMIT_PATH);
      const limit = MaxTasks === null ? "none" : `${MaxTasks} tasks`;
      const notes = [
        `Limit: ${limit} (${Source === "set" ? "set" : "auto"})`,
        `Services ask for: ${Tasks} tasks`,
      ];
      if (fits) {
        const room = `${formatBytes(fits.Bytes)} of ${fits.Bound} on ${fits.Manager}`;
        notes.push(`Smallest manager: ${fits.Tasks} tasks (${room})`);
      }
      return {
        value: Source === "set" ? String(MaxTasks) : "auto",
        notes: [...notes, ...Warnings],
      };
    },
    write(context, value, name) {
      const body = { MaxTasks: parseTaskLimit(value, name) };
      return context.api().call(TASK_LIMIT_PATH, { method: "POST", body });
    },
  },
  "task-history-limit": {
    about: "How many ended tasks of a replica are kept",
    values: "A number; -1 keeps all",
    read: fromSpec(({ Orchestration }) => Orchestration?.TaskHistoryRetentionLimit),
    write: toSpec(parseInteger, (limit) => ({
      Orchestration: { TaskHistoryRetentionLimit: limit },
    })),
  },
  "log-limit": {
    about: "How many files of what size a new container's log keeps",
    values: "FILESxSIZE, like 3x100m, or off or default",
    async read(get) {
      const { Spec } = await get("/swarm");
      const limit = logLimitOf(Spec.TaskDefaults?.LogLimit);
      if (limit === undefined) return { value: "off" };
      const hasDriver = Boolean(Spec.TaskDefaults?.LogDriver?.Name);
      const notes = hasDriver ? ["The cluster's default log driver comes first."] : [];
      return { value: `${limit.maxFiles}x${limit.maxSize}`, notes };
    },
    async write(context, value, name) {
      const LogLimit = parseLogLimit(value, name);
      await changeSpec(context, ({ TaskDefaults }) => ({
        TaskDefaults: { ...TaskDefaults, LogLimit },
      }));
      context.note("Containers that exist keep their settings.\n");
    },
  },
  "volume-policy": {
    about:
      "Whether tasks wait for the node with their volumes, folders and image volumes, or start anywhere",
    values: ["home", "anywhere"],
    read: async (get) => ({ value: (await get(POLICY_PATH)).Policy }),
    async write(context, value) {
      const Policy = value === "home" ? value : "anywhere";
      const { Warnings } = await context
        .api()
        .call(POLICY_PATH, { method: "POST", body: { Policy } });
      for (const warning of Warnings) warn(context, warning);
    },
  },
  careful: {
    about:
      "Whether skep refuses a change that needs confirmation, instead of asking in an interactive terminal",
    values: ON_OFF,
    read: fromSpec(({ ClientDefaults }) => onOff(ClientDefaults?.Careful)),
    write: (context, value) => setCareful(context, value === "on"),
  },
  "image-copies": {
    about: "Whether a second node gets the image of each running service",
    values: ON_OFF,
    read: fromSpec(({ ImageCopies }) => onOff(ImageCopies?.Off !== true)),
    write: (context, value) => setImageCopies(context, value === "off"),
  },
  "metrics-port": {
    about: "Whether each node serves its metrics to the other nodes",
    values: ON_OFF,
    async read(get) {
      const isOpen = (await get("/swarm")).Spec.MetricsPort?.Open;
      return { value: onOff(isOpen), notes: isOpen ? await unscrapedNotes(get) : [] };
    },
    write: (context, value) => setMetricsPort(context, value === "on"),
  },
  "network-encryption": {
    about: "Whether overlay networks are encrypted. Turning it on also encrypts those that exist",
    values: ON_OFF,
    read: fromSpec(({ NetworkDefaults }) => onOff(NetworkDefaults?.Encrypted)),
    write: (context, value) => setEncryption(context, value === "on"),
  },
  "trusted-links": {
    about: "The public addresses of nodes to which containers' traffic may go unencrypted",
    values: TRUSTED_LINKS_RULE,
    read: fromSpec(trustedLinksOf),
    write(context, value, name) {
      if (parseTrustedLinks(value) === undefined) throw usageError(name, value, TRUSTED_LINKS_RULE);
      const label = value === "none" ? undefined : value;
      return changeSpec(context, withLabel(TRUSTED_LINKS_LABEL, label));
    },
  },
  "network-ingress": {
    about: "Whether tasks on the ingress network reach all of each other's ports",
    values: INGRESS_ACCESS,
    read: fromSpec(ingressAccessOf),
    write: (context, value) =>
      changeSpec(context, withLabel(INGRESS_LABEL, value === "open" ? value : undefined)),
  },
  "http-access-log": {
    about: "Whether the edges log each request",
    values: ON_OFF,
    read: async (get) => ({ value: onOff((await get("/skep/v1/http")).AccessLog) }),
    write({ api }, value) {
      const body = { Enabled: value === "on" };
      return api().call("/skep/v1/http/access-log", { method: "POST", body });
    },
  },
  "feature-level": {
    about: "Whether the feature level rises after an upgrade, or is held so that nodes can go back",
    values: ["auto", "hold"],
    read: fromSpec((spec) => (isLevelHeld(spec) ? "hold" : "auto")),
    write: (context, value) =>
      changeSpec(context, withLabel(LEVEL_HOLD_LABEL, value === "hold" ? value : undefined)),
  },
  autolock: {
    about: "Whether a manager needs the unlock key after a restart",
    values: ON_OFF,
    read: fromSpec(({ EncryptionConfig }) => onOff(EncryptionConfig?.AutoLockManagers)),
    async write(context, value) {
      const AutoLockManagers = value === "on";
      await changeSpec(context, () => ({ EncryptionConfig: { AutoLockManagers } }));
      if (AutoLockManagers) await printUnlockKey(context, false);
    },
  },
  "cert-expiry": {
    about: "How long a node's certificate is valid",
    values: "A duration of at least 1h, like 90d",
    read: fromSpec(({ CAConfig }) => durationText(CAConfig?.NodeCertExpiry)),
    write: toSpec(durationFrom("1h", "90d"), (NodeCertExpiry, { CAConfig }) => ({
      CAConfig: { ...CAConfig, NodeCertExpiry },
    })),
  },
  "dispatcher-heartbeat": {
    about: "The time in which a node sends five heartbeats",
    values: "A duration, like 5s",
    read: fromSpec(({ Dispatcher }) => durationText(Dispatcher?.HeartbeatPeriod)),
    write: toSpec(durationFrom("1ms", "5s"), (HeartbeatPeriod) => ({
      Dispatcher: { HeartbeatPeriod },
    })),
  },
  "snapshot-interval": {
    about: "How many entries the managers' log gets between two snapshots",
    values: "A number of at least 1",
    read: fromSpec(({ Raft }) => Raft?.SnapshotInterval),
    write: toSpec(
      (text, name) => parseCount(text, name, 1),
      (SnapshotInterval, { Raft }) => ({ Raft: { ...Raft, SnapshotInterval } }),
    ),
  },
  "max-snapshots": {
    about: "How many older snapshots a manager keeps",
    values: "A number",
    read: fromSpec(({ Raft }) => Raft?.KeepOldSnapshots),
    write: toSpec(parseCount, (KeepOldSnapshots, { Raft }) => ({
      Raft: { ...Raft, KeepOldSnapshots },
    })),
  },
};

function durationText(nanoseconds = 0): string {
  return formatGoDuration(nanoseconds / 1e6);
}

/** The parser returns nanoseconds. The API would take 0 for "no change". */
function durationFrom(least: string, example: string): (text: string, name: string) => number {
  return (text, name) => {
    const [ms = 0, leastMs = 0] = [text, least].map(parseDurationWithDays);
    if (ms >= leastMs) return Math.round(ms * 1e6);
    throw usageError(name, text, `a duration of at least ${least}, like ${example}`);
  };
}

/** The API expects 0 for auto. */
function parseTaskLimit(text: string, name: string): number {
  const isNumber = /^(\d{1,15}|\d{1,3}([,_]\d{3}){1,4})$/.test(text);
  const limit = isNumber ? Number(text.replaceAll(/[,_]/g, "")) : 0;
  if (limit > 0 || text === "auto") return limit;
  throw usageError(name, text, "a number of at least 1, or auto");
}

function parseLogLimit(text: string, name: string): LogLimitSetting {
  if (text === "default") return {};
  if (text === "off") return { Off: true };
  const [, files, MaxSize = ""] = /^(\d+)x(.+)$/.exec(text.toLowerCase()) ?? [];
  const MaxFiles = Number(files);
  if (isLogFileCount(MaxFiles) && isLogSize(MaxSize)) return { MaxSize, MaxFiles };
  const parts = `FILES is ${LOG_FILES_RULE}, and SIZE ${LOG_SIZE_RULE}`;
  throw usageError(name, text, `off, default, or FILESxSIZE like 3x100m. ${parts}`);
}

async function setCareful(context: CliContext, Careful: boolean): Promise<void> {
  const { Spec } = await context.api().call("/swarm");
  if (Careful === (Spec.ClientDefaults?.Careful === true)) return;
  await changeSpec(context, () => ({ ClientDefaults: { Careful } }));
}

async function setImageCopies(context: CliContext, Off: boolean): Promise<void> {
  const { Spec } = await context.api().call("/swarm");
  if (Off === (Spec.ImageCopies?.Off === true)) return;
  await requirePeers(context);
  await changeSpec(context, () => ({ ImageCopies: { Off } }));
}
