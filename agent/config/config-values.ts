/** Parses one option's value, whether it comes from a flag, the environment or the file. */
import { parseDuration } from "../../shared/util/duration.ts";
import { parseIp } from "../../shared/util/ip.ts";
import { isObject } from "../../shared/util/json.ts";
import { parseSize } from "../../shared/util/size.ts";
import { findPoolProblem } from "./address-pools.ts";
import type { OptionSchema, OptionValue, TextForm } from "./config-schema.ts";

export class ConfigRefusal extends Error {}

const MAX_SHOWN_CHARACTERS = 300;

/** @param where the flag, the variable, or the file and its key */
export function refusal(where: string, value: unknown, expected: string): ConfigRefusal {
  // A URL may hold a password.
  const shown = JSON.stringify(value).replace(/^("\w+:\/\/).*@/, "$1…@");
  const short =
    shown.length > MAX_SHOWN_CHARACTERS ? `${shown.slice(0, MAX_SHOWN_CHARACTERS)}…` : shown;
  return new ConfigRefusal(`${where}: invalid value ${short}: expected ${expected}`);
}

const BOOLEANS: ReadonlyMap<string, boolean> = new Map([
  ...["true", "1", "yes", "on"].map((word) => [word, true] as const),
  ...["false", "0", "no", "off"].map((word) => [word, false] as const),
]);
/** dockerd's other names for log levels. */
const SYNONYMS: ReadonlyMap<string, string> = new Map([
  ["trace", "debug"],
  ["warning", "warn"],
  ["panic", "fatal"],
]);

export function parseValue(schema: OptionSchema, value: unknown, where: string): OptionValue {
  const word = textOf(value)?.trim().toLowerCase() ?? "";
  switch (schema.kind) {
    case "boolean": {
      const isOn = typeof value === "boolean" ? value : BOOLEANS.get(word);
      if (isOn === undefined) throw refusal(where, value, "true or false");
      return isOn;
    }
    case "duration": {
      const { mostHours = 1, mayBeOff = false } = schema;
      const ms = parseDuration(word.replaceAll(" ", ""));
      if (mayBeOff && (ms === 0 || ["0", "off", "never"].includes(word))) return 0;
      if (ms !== undefined && ms >= 100 && ms <= mostHours * 3_600_000) return Math.round(ms);
      const expected = `a duration of 100ms to ${mostHours}h with its unit, like 5s or 1m30s`;
      throw refusal(where, value, mayBeOff ? `${expected}, or 0` : expected);
    }
    case "size": {
      const bytes = parseSize(word.replace(/^([\d.]+) ?([kmgt]?)(?:i?b)?$/, "$1$2"));
      if (bytes === undefined) throw refusal(where, value, "a size, like 64m or 1g");
      return bytes;
    }
    case "strings": {
      const items = itemsOf(schema, value).map((item) => parseText(schema, item, where));
      if (schema.form === "pool") parsePools(items, where);
      return items;
    }
    case "string": {
      const { choices } = schema;
      if (choices === undefined) return parseText(schema, value, where);
      const choice = SYNONYMS.get(word) ?? word;
      if (!choices.includes(choice)) throw refusal(where, value, `one of ${choices.join(", ")}`);
      return choice;
    }
  }
}

function textOf(value: unknown): string | undefined {
  return typeof value === "string" || typeof value === "number" ? String(value) : undefined;
}

/** Returns a list's items. Also accepts a single item, and labels or pools written as objects. */
function itemsOf({ form }: OptionSchema, value: unknown): readonly unknown[] {
  const pairs = (object: object): readonly string[] =>
    Object.entries(object).map(([key, one]) => `${key}=${textOf(one) ?? JSON.stringify(one)}`);
  if (form === "pair" && isObject(value)) return pairs(value);
  const items: readonly unknown[] = Array.isArray(value) ? value : [value];
  return items.map((item) => (form === "pool" && isObject(item) ? pairs(item).join() : item));
}

function parseText(schema: OptionSchema, value: unknown, where: string): string {
  const { expected, parse } = FORMS[schema.form ?? "text"];
  const text = textOf(value);
  const parsed = text === undefined || text.includes("\0") ? undefined : parse(text);
  if (parsed === undefined) throw refusal(where, value, expected);
  return parsed;
}

interface Form {
  readonly expected: string;
  /** Returns the text in its usual spelling, or undefined if it is invalid. */
  readonly parse: (text: string) => string | undefined;
}

/** Builds a form that ignores spaces around the text. */
function form(expected: string, isValid: (text: string) => boolean): Form {
  return { expected, parse: (text) => (isValid(text.trim()) ? text.trim() : undefined) };
}

const FORMS: Readonly<Record<TextForm, Form>> = {
  text: { expected: "a string", parse: (text) => text },
  folder: { expected: "a directory's path", parse: (text) => text || undefined },
  name: form("a name without control characters", (text) => !/\p{Cc}/u.test(text)),
  pair: { expected: "key=value", parse: (text) => (/^[^=]+=.*$/.test(text) ? text : undefined) },
  pool: {
    expected: "base=CIDR,size=BITS",
    parse: (text) => {
      const pool = poolOf(text);
      return pool && `base=${pool.base},size=${pool.size}`;
    },
  },
  port: form("a port from 1 to 65535", (text) => isPort(text, 1, 65_535)),
  "port or 0": form("a port up to 65535, or 0 for a free one", (text) => isPort(text, 0, 65_535)),
  "two ports": form("a port from 1 to 65534", (text) => isPort(text, 1, 65_534)),
  listen: form(
    "IP:PORT with a port up to 65535, or nothing to turn it off",
    (text) => text === "" || isHostAndPort(text, 0),
  ),
  api: { expected: "unix:///PATH or tcp://IP:PORT with a port up to 65535", parse: apiAddress },
  engine: form("unix:///PATH, tcp://HOST:PORT or none", (text) =>
    /^tcp:\/\/[^:]/.test(text)
      ? isHostAndPort(text.slice(6), 1)
      : /^(none$|unix:\/\/\/.)/.test(text),
  ),
  advertise: form("an IP address or an interface's name, without a port", isAdvertisable),
  redis: form(
    "redis://[:PASSWORD@]HOST:PORT[/DB] or rediss://…, with a percent-encoded password",
    (text) => text === "" || isRedisUrl(text),
  ),
};

function isPort(text: string, lowest: number, highest: number): boolean {
  return /^\d{1,5}$/.test(text) && Number(text) >= lowest && Number(text) <= highest;
}

/** True for `HOST:PORT`, where the host may be empty. */
function isHostAndPort(text: string, lowestPort: number): boolean {
  const [, ipv6, host = "", port = ""] =
    /^(?:\[([^%]+)(?:%.+)?\]|([\w.-]*)):(\d+)$/.exec(text) ?? [];
  const mustBeIp = ipv6 !== undefined || /^\d+(\.\d+){3,}$/.test(host);
  return isPort(port, lowestPort, 65_535) && (!mustBeIp || parseIp(ipv6 ?? host) !== undefined);
}

/** As in dockerd, `tcp://` and the port are optional, and no host means this machine alone. */
function apiAddress(given: string): string | undefined {
  const text = given.trim();
  if (/^unix:\/\/\/./.test(text)) return text;
  const address = text.replace(/^tcp:\/\/(.*?)\/?$/, "$1").replace(/^:/, "127.0.0.1:");
  const lacksPort = text.startsWith("tcp://") && address !== "" && isHostAndPort(`${address}:0`, 0);
  return lacksPort || isHostAndPort(address, 0) ? `tcp://${address}` : undefined;
}

/** An interface may come up after skepd, so its name is only looked up at an init or a join. */
function isAdvertisable(text: string): boolean {
  const ip = parseIp(text);
  if (ip !== undefined) return ip.bits !== 0n;
  return /^[^\s/]{0,15}$/.test(text) && !/^[\d.]+(:\d+)?$|^\[/.test(text);
}

function isRedisUrl(text: string): boolean {
  if (!/^rediss?:\/\/\S+$/.test(text) || !URL.canParse(text)) return false;
  const { hostname, port, pathname, hash } = new URL(text);
  const hasBareSign = /%(?![0-9a-f]{2})/i.test(text) || hash !== "";
  return hostname !== "" && port !== "0" && /^\/?\d*$/.test(pathname) && !hasBareSign;
}

/** Reads `base=CIDR,size=BITS`, in either order. */
function poolOf(text: string): { readonly base: string; readonly size: number } | undefined {
  const fields = text.split(",").map((field) => field.trim().toLowerCase());
  const [, base, size] = /^base=([^,]+),size=(\d{1,2})$/.exec(fields.sort().join()) ?? [];
  return base === undefined ? undefined : { base, size: Number(size) };
}

export interface AddressPools {
  readonly defaultAddrPool: readonly string[];
  readonly subnetSize: number;
}

export function parsePools(texts: readonly string[], where: string): AddressPools {
  const pools = texts.flatMap((text) => poolOf(text) ?? []);
  const subnetSize = pools[0]?.size ?? 0;
  const other = pools.findIndex(({ size }) => size !== subnetSize);
  if (other >= 0) {
    throw refusal(where, texts[other], `size ${subnetSize}: a cluster has one size for all pools`);
  }
  const defaultAddrPool = pools.map(({ base }) => base);
  const problem = findPoolProblem(defaultAddrPool, subnetSize);
  if (problem === undefined) return { defaultAddrPool, subnetSize };
  const what = problem.at === undefined ? "a size of " : "";
  throw refusal(where, texts[problem.at ?? 0], `${what}${problem.expected}`);
}
