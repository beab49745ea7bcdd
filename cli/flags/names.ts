/** Reads the flags that name hosts, networks, secrets and configs. */
import { type Parse, parsePair, usageError } from "../base/units.ts";
import { type KeyRule, longForm, parseItem } from "./long-form.ts";

/** Splits `db:10.0.0.9`, `db=10.0.0.9` or `db=[::1]`. The address is empty for a name alone. */
function splitHost(value: string): readonly [name: string, address: string] {
  const [, name = "", address = ""] = /^([^:=]*)[:=]?(.*)$/s.exec(value) ?? [];
  return [name, address.replace(/^\[(.+)\]$/, "$1")];
}

/** The API wants the order of hosts(5): the address, then the name. */
export const parseHost: Parse = (value, flag) => {
  const [name, address] = splitHost(value);
  if (name === "" || address === "") throw usageError(flag, value, "name:ip or name=ip");
  return `${address} ${name}`;
};

/** Removes a name from all lines, or from those of one address. A line's other names stay. */
export function withoutHost(lines: readonly unknown[], value: string): unknown[] {
  const [name, only] = splitHost(value);
  return lines.flatMap((line) => {
    if (line === value) return [];
    const [address, ...names] = String(line).trim().split(/\s+/);
    if (!names.includes(name) || (only !== "" && only !== address)) return [line];
    const kept = names.filter((one) => one !== name);
    return kept.length === 0 ? [] : [[address, ...kept].join(" ")];
  });
}

const NETWORK_KEYS: Readonly<Record<string, KeyRule>> = {
  name: ["Target"],
  alias: ["Aliases", parseItem],
  "driver-opt": ["DriverOpts", parsePair],
};

export function parseNetwork(value: string, flag: string): { readonly Target: string } {
  if (!value.includes("=")) return { Target: value };
  const expected = "name, alias or driver-opt; the label skep.address sets an address";
  const network = longForm(value.replace(/\s*([,=])\s*/g, "$1"), flag, NETWORK_KEYS, expected);
  if (!network["Target"]) throw usageError(flag, value, "name=NETWORK in it");
  return { ...network, Target: String(network["Target"]) };
}

/** Like docker, this reads a number as octal only after a `0`. */
const parseMode: Parse = (digits, flag) => {
  const mode = Number(digits.replace(/^0(?=\d)/, "0o"));
  if (!/^\d\w{0,11}$/.test(digits) || !Number.isInteger(mode)) {
    throw usageError(flag, digits, "an octal mode, like 0440");
  }
  return mode;
};

const FILE_KEYS: Readonly<Record<string, KeyRule>> = {
  source: ["source"],
  src: ["source"],
  target: ["Name"],
  uid: ["UID"],
  gid: ["GID"],
  mode: ["Mode", parseMode],
};

/** Reads `NAME` or `source=NAME,target=PATH,…`. lookups-driver.ts adds the object's id. */
export function fileReference(kind: "Secret" | "Config"): Parse {
  return (value, flag) => {
    const { source, ...file } = value.includes("=")
      ? longForm(value, flag, FILE_KEYS, "source, target, uid, gid or mode")
      : { source: value, Name: value };
    if (!source) throw usageError(flag, value, "a name, or source=NAME in it");
    const File = { UID: "0", GID: "0", Mode: 0o444, ...file, Name: file["Name"] || source };
    return { File, [`${kind}Name`]: source };
  };
}
