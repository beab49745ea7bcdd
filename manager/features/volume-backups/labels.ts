/** The labels that give a service's volumes backups, and the settings that follow from them. */

import { labelOf } from "../../../shared/domain/labels/label-values.ts";
import {
  DURATION,
  HOOK_LABEL_NAMES,
  type Label,
  lacks,
  SWITCH,
} from "../../../shared/domain/labels/service-labels.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import {
  BACKUP_LABEL_NAME,
  NO_BACKUP,
  SECRET_LABELS,
} from "../../../shared/features/volume-backups/backup-secrets.ts";
import {
  KEEP_UNITS,
  type KeepRule,
} from "../../../shared/features/volume-backups/backups-topic.ts";
import { cached } from "../../../shared/util/cached.ts";
import { jsonIn } from "../../../shared/util/json.ts";
import { MINUTE_MS } from "../../../shared/util/time-units.ts";
import { parseSwitch } from "../../../shared/util/typed-text.ts";
import { RESTORE_LABEL } from "../../volumes/labels.ts";
import { parseCron } from "../cron/cron-times.ts";
import { TIMEZONE_LABEL } from "../cron/labels.ts";
import { respellCron, zoneIn } from "../cron/respell-cron.ts";

export const MANUAL = "manual";
export const DEFAULT_KEEP = "last=3,daily=7,weekly=4,monthly=6";
const HOURLY_KEEP = `${DEFAULT_KEEP},hourly=24`;
export const DEFAULT_PAUSE_MS = 60_000;
const MAX_PAUSE_MS = 24 * 3_600_000;

const ofBackups = {
  misplaced: (spec: ServiceSpec): string | undefined => lacks(spec, BACKUP_LABEL_NAME),
};

/** The schedule of the cluster's backups takes these values too. */
export const SCHEDULE_LABEL: Label<string> = {
  name: BACKUP_LABEL_NAME,
  otherWords: ["backups", "backupschedule", "backupcron"],
  expected: `a cron expression, like 0 3 * * *, or ${MANUAL}`,
  examples: ["0 3 * * *", "@daily", MANUAL],
  parse: (text) => (text === MANUAL || parseCron(text) !== undefined ? text : undefined),
  respell: (text) => (text.toLowerCase() === MANUAL ? MANUAL : respellCron(text)),
  implies: (text) => {
    const zone = zoneIn(text);
    return zone === undefined ? {} : { [ZONE_LABEL.name]: zone };
  },
  about: "The service's volumes are [backed up](../guides/volume-backups.md) at these times.",
};

const BACKUP_LABEL: Label<string> = {
  ...SCHEDULE_LABEL,
  expected: `a cron expression, like 0 3 * * *, or ${MANUAL}, or ${NO_BACKUP}`,
  examples: [...SCHEDULE_LABEL.examples, NO_BACKUP],
  parse: (text) => (text === NO_BACKUP ? text : SCHEDULE_LABEL.parse(text)),
  respell: (text) =>
    /^(none|never)$/i.test(text) || parseSwitch(text) === false
      ? NO_BACKUP
      : (SCHEDULE_LABEL.respell?.(text) ?? text),
  about: `${SCHEDULE_LABEL.about} \`${NO_BACKUP}\` says that they need no backup.`,
};

const ZONE_LABEL: Label<string> = {
  ...TIMEZONE_LABEL,
  ...ofBackups,
  name: `${BACKUP_LABEL_NAME}.timezone`,
  otherWords: ["backuptz"],
  about: "The times of the backups are in this time zone. The default is UTC.",
};

export const KEEP_LABEL: Label<KeepRule> = {
  ...ofBackups,
  name: `${BACKUP_LABEL_NAME}.keep`,
  otherWords: ["backupretention"],
  expected: `a number of at least 1, or such numbers for ${KEEP_UNITS.join(", ")}, like daily=7,weekly=4`,
  examples: ["14", "daily=7,weekly=4"],
  parse: parseKeep,
  about: `[These snapshots stay](../guides/volume-backups.md#old-snapshots). The default is \`${DEFAULT_KEEP}\`, and with \`skep.backup.restore\` also \`hourly=24\`.`,
};

const COMMAND_LABEL: Label<readonly string[]> = {
  ...ofBackups,
  name: HOOK_LABEL_NAMES.backup,
  expected: 'a line for the shell, or a JSON list like ["redis-cli","save"]',
  examples: ["pg_dumpall -U postgres -f /data/dump.sql"],
  parse: parseCommand,
  about: "[This command](../guides/volume-backups.md#a-pause-or-a-command) runs in the task first.",
};

const DUMP_ONLY_LABEL: Label<"on" | "off"> = {
  ...ofBackups,
  name: `${BACKUP_LABEL_NAME}.dump-only`,
  ...SWITCH,
  about:
    "Says that the volumes hold [only a dump of other services' data](../guides/volume-backups.md#a-pause-or-a-command).",
};

const PAUSE_LABEL: Label<number> = {
  ...ofBackups,
  name: `${BACKUP_LABEL_NAME}.pause`,
  expected: "off, or a duration from 1s to 24h, like 2m",
  examples: ["2m", "off"],
  parse: (text) => {
    const ms = text === "off" ? 0 : DURATION.parse(text);
    return ms !== undefined && ms <= MAX_PAUSE_MS ? ms : undefined;
  },
  respell: (text) => {
    const isOn = /^\d/.test(text) && text !== "0" ? undefined : parseSwitch(text);
    if (isOn === undefined) return DURATION.respell?.(text) ?? text;
    return isOn ? `${DEFAULT_PAUSE_MS / 1000}s` : "off";
  },
  about:
    "A backup [pauses the tasks](../guides/volume-backups.md#a-pause-or-a-command) for at most that long. " +
    "The default is `1m`, and `off` beside a command.",
};

export const BACKUP_LABELS: readonly Label[] = [
  BACKUP_LABEL,
  ZONE_LABEL,
  ...Object.values(SECRET_LABELS),
  KEEP_LABEL,
  COMMAND_LABEL,
  DUMP_ONLY_LABEL,
  PAUSE_LABEL,
];

function parseKeep(text: string): KeepRule | undefined {
  const rule: Record<string, number> = {};
  for (const part of text.split(",")) {
    const [, unit = "last", count] = /^\s*(?:([a-z]+)\s*=\s*)?([1-9]\d{0,5})\s*$/.exec(part) ?? [];
    const isNew = KEEP_UNITS.some((one) => one === unit) && rule[unit] === undefined;
    if (count === undefined || !isNew) return undefined;
    rule[unit] = Number(count);
  }
  return rule;
}

/** @param text a rule that was checked before it was stored */
export function keepRuleOf(text: string): KeepRule {
  return parseKeep(text) ?? {};
}

function parseCommand(text: string): readonly string[] | undefined {
  if (text.trim() === "" || text.includes("\0")) return undefined;
  // A line for the shell may begin with its test, as in `[ -d /data ] && …`.
  if (!/^\s*\[(\s*["'\]]|\S)/.test(text) || /^\s*\[\[?\s+["']?\$/.test(text)) {
    return ["/bin/sh", "-c", text];
  }
  const words = jsonIn(text);
  const isText = (word: unknown): word is string => typeof word === "string";
  return Array.isArray(words) && words[0] && words.every(isText) ? words : undefined;
}

export interface BackupSettings {
  /** A cron expression, or `MANUAL`. */
  readonly expression: string;
  readonly timezone: string;
  readonly keep: KeepRule;
  readonly command: readonly string[] | undefined;
  readonly pauseMs: number;
  /** True if a scheduled run is skipped while the volumes stay as they are. */
  readonly skipsUnchanged: boolean;
  /** No backup can be made during a prune, so `skep.backup.restore` limits the work of each. */
  readonly maxRepackMiB: number | undefined;
}

/** A link of 20 Mbit/s downloads and uploads this much in under a third of the allowed age. */
const REPACK_MIB_PER_MINUTE = 20;
/** restic rewrites whole files, which have about 16 MiB. */
const MIN_REPACK_MIB = 100;

function maxRepackMiB(maxAgeMs: number): number {
  return Math.max(MIN_REPACK_MIB, Math.ceil(maxAgeMs / MINUTE_MS) * REPACK_MIB_PER_MINUTE);
}

const knownSettings: WeakMap<ServiceSpec, BackupSettings> = new WeakMap();

/** Returns undefined for a service without backups. */
export function settingsOf(spec: ServiceSpec): BackupSettings | undefined {
  const expression = labelOf(spec, BACKUP_LABEL);
  if (expression === undefined || expression === NO_BACKUP) return undefined;
  return cached(knownSettings, spec, () => readSettings(spec, expression));
}

function readSettings(spec: ServiceSpec, expression: string): BackupSettings {
  const command = labelOf(spec, COMMAND_LABEL);
  const maxAgeMs = labelOf(spec, RESTORE_LABEL);
  const restores = maxAgeMs !== undefined;
  const keep = labelOf(spec, KEEP_LABEL) ?? keepRuleOf(restores ? HOURLY_KEEP : DEFAULT_KEEP);
  const pauseMs = labelOf(spec, PAUSE_LABEL) ?? (command === undefined ? DEFAULT_PAUSE_MS : 0);
  return {
    expression,
    timezone: labelOf(spec, ZONE_LABEL) ?? "UTC",
    // A node that is cut off ends its run unheard, and must leave the snapshot that the leader knows.
    keep: restores ? { ...keep, last: Math.max(2, keep.last ?? 0) } : keep,
    command,
    pauseMs,
    skipsUnchanged: restores && command === undefined && pauseMs > 0,
    maxRepackMiB: restores ? maxRepackMiB(maxAgeMs) : undefined,
  };
}

/** True if the service's backups copy its files while it runs, and rely on their command's dump. */
export function reliesOnDump(service: { readonly spec: ServiceSpec } | undefined): boolean {
  const { command, pauseMs } = (service && settingsOf(service.spec)) ?? {};
  return command !== undefined && pauseMs === 0;
}

/** Only a label can say so, because a command may also save data that live in the volume, as Redis does. */
export function holdsOnlyDump(service: { readonly spec: ServiceSpec }): boolean {
  const { spec } = service;
  return labelOf(spec, DUMP_ONLY_LABEL) === "on" && labelOf(spec, COMMAND_LABEL) !== undefined;
}
