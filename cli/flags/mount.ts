/** Reads `--mount`. */
import { resolve } from "node:path";
import { type Parse, parseMemory, parsePair, usageError } from "../base/units.ts";
import { type Document, setAt } from "./document-path.ts";
import { type KeyRule, longForm, oneOf, parseBoolean } from "./long-form.ts";

const parseOctal: Parse = (digits, flag) => {
  if (!/^[0-7]{1,10}$/.test(digits)) throw usageError(flag, digits, "an octal mode, like 1777");
  return Number.parseInt(digits, 8);
};
const lowerCase: Parse = (value) => value.toLowerCase();

const KEYS: Readonly<Record<string, KeyRule>> = {
  type: ["Type", oneOf("bind", "volume", "tmpfs", "image")],
  source: ["Source"],
  src: ["Source"],
  target: ["Target"],
  dst: ["Target"],
  destination: ["Target"],
  readonly: ["ReadOnly", parseBoolean],
  ro: ["ReadOnly", parseBoolean],
  consistency: ["Consistency", lowerCase],
  "bind-propagation": ["BindOptions.Propagation", lowerCase],
  "bind-nonrecursive": ["BindOptions.NonRecursive", parseBoolean],
  "bind-recursive": ["recursive", oneOf("enabled", "disabled", "writable", "readonly")],
  "bind-create-src": ["BindOptions.CreateMountpoint", parseBoolean],
  "volume-nocopy": ["VolumeOptions.NoCopy", parseBoolean],
  "volume-subpath": ["VolumeOptions.Subpath"],
  "volume-label": ["VolumeOptions.Labels", parsePair],
  "volume-driver": ["VolumeOptions.DriverConfig.Name"],
  "volume-opt": ["VolumeOptions.DriverConfig.Options", parsePair],
  "image-subpath": ["ImageOptions.Subpath"],
  "tmpfs-size": ["TmpfsOptions.SizeBytes", parseMemory],
  "tmpfs-mode": ["TmpfsOptions.Mode", parseOctal],
};

/** The field of `BindOptions` that each value of `bind-recursive` sets. */
const RECURSION: ReadonlyMap<unknown, string> = new Map([
  ["disabled", "NonRecursive"],
  ["writable", "ReadOnlyNonRecursive"],
  ["readonly", "ReadOnlyForceRecursive"],
]);

const OPTIONS = {
  bind: "BindOptions",
  volume: "VolumeOptions",
  image: "ImageOptions",
  tmpfs: "TmpfsOptions",
};

export function parseMount(value: string, flag: string): object {
  const expected = "a key like type, source, target, readonly, tmpfs-size";
  const { recursive, ...given } = longForm(value.trim(), flag, KEYS, expected);
  const mount: Document = { Type: "volume", ...given };
  if (!("Target" in mount)) throw usageError(flag, value, "target=PATH in it");
  const field = RECURSION.get(recursive);
  if (field !== undefined) setAt(mount, `BindOptions.${field}`, true);
  if (field?.startsWith("ReadOnly") && mount["ReadOnly"] !== true) {
    throw usageError(flag, value, `readonly beside bind-recursive=${recursive}`);
  }
  for (const [type, options] of Object.entries(OPTIONS)) {
    if (options in mount && mount["Type"] !== type) {
      throw usageError(flag, value, `type=${type} beside the keys that begin with ${type}-`);
    }
  }
  const source = String(mount["Source"]);
  return source.startsWith(".") ? { ...mount, Source: resolve(source) } : mount;
}
