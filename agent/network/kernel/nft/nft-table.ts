/**
 * Describes an nftables table as a value, and renders it whole or as the commands between two
 * states. nft runs a script as one transaction, so packets never see a half-changed table.
 */
import {
  type CommandPart,
  type CommandText,
  cmd,
  identifier,
  joined,
} from "../commands/command-text.ts";

export type Elements = ReadonlyMap<CommandText, CommandText>;

export interface NftSet {
  /** The type is written as nft declares it, such as `type ipv4_addr : verdict`. */
  readonly type: CommandText;
  readonly kind: "set" | "map";
  readonly elements: Elements;
  /** The same elements, in parts that have no key in common. A diff skips the parts that stay. */
  readonly parts?: readonly Elements[];
  /** Returns all keys under which a script writes an element. By default it writes only `key`. */
  readonly spellings?: (key: CommandText) => readonly CommandText[];
}

export interface NftChain {
  /** A chain without a hook is reached by jumps from other chains. */
  readonly hook?: CommandText;
  readonly rules: readonly CommandText[];
}

export interface NftTable {
  /** The name includes the family, such as `inet skep`. */
  readonly name: CommandText;
  readonly sets: ReadonlyMap<CommandText, NftSet>;
  readonly chains: ReadonlyMap<CommandText, NftChain>;
}

export const NOTHING: CommandText = cmd``;

type Element = readonly [key: CommandText, value: CommandText];

/** @param type such as `type ipv4_addr : verdict` */
export const nftMap = (type: CommandText, elements: Iterable<Element>): NftSet => ({
  ...{ kind: "map", type, elements: new Map(elements) },
});

/** For a large map that changes little. The caller keeps the objects of unchanged parts. */
export const nftMapInParts = (type: CommandText, parts: readonly Elements[]): NftSet => ({
  kind: "map",
  type,
  parts,
  get elements(): Elements {
    return merged(parts);
  },
});

export const nftSet = (type: CommandText, elements: readonly CommandPart[]): NftSet => ({
  ...{ kind: "set", type, elements: new Map(elements.map((one) => [cmd`${one}`, NOTHING])) },
});

/**
 * Declares a set that rules fill. The kernel limits it to 65,535 elements. With that limit as its
 * `size`, even an empty set would take 2 MiB, and each lookup would miss the processor's cache.
 */
export const learningSet = (type: CommandText, timeoutSeconds: number): NftSet =>
  nftSet(cmd`type ${type}; flags dynamic, timeout; timeout ${timeoutSeconds}s`, []);

/** Turns an object of sets or chains into a map, and checks their names. */
export function named<Part>(parts: Readonly<Record<string, Part>>): Map<CommandText, Part> {
  return new Map(Object.entries(parts).map(([name, part]) => [identifier(name), part]));
}

/** @param hook such as `filter hook input priority 0` */
export const baseChain = (hook: CommandText, rules: readonly CommandText[]): NftChain => ({
  ...{ hook: cmd`type ${hook}; policy accept;`, rules },
});

export function emptyTable(name: CommandText): NftTable {
  return { name, sets: new Map(), chains: new Map() };
}

/** Returns a script that creates the table, and replaces any table of that name. */
export function renderTable(table: NftTable): CommandText {
  const { name } = table;
  // `removeTable` adds the table before deleting it, since nft cannot delete a missing table.
  const changes = diffTable(emptyTable(name), table);
  return cmd`${removeTable(name)}add table ${name}\n${changes}`;
}

export function removeTable(name: CommandText): CommandText {
  return cmd`add table ${name}\ndelete table ${name}\n`;
}

/**
 * Returns the commands that turn `before` into `after`. Each refers only to what exists by then.
 */
export function diffTable(before: NftTable, after: NftTable): CommandText {
  const { name } = after;
  const lines: CommandText[] = [];
  for (const [key, set] of after.sets) {
    const old = before.sets.get(key);
    if (old === undefined) lines.push(addSet(name, key, set));
    else assertSameType(old, set);
  }
  for (const [key, chain] of after.chains) {
    if (!before.chains.has(key)) lines.push(addChain(name, key, chain));
  }
  for (const [key, chain] of after.chains) lines.push(...diffChain(name, key, before, chain));
  for (const [key, chain] of before.chains) {
    // A chain is flushed before the maps that it uses.
    if (!after.chains.has(key) && chain.rules.length > 0) {
      lines.push(cmd`flush chain ${name} ${key}`);
    }
  }
  for (const [key, set] of after.sets) {
    lines.push(...diffElements(name, key, before.sets.get(key), set));
  }
  for (const [key, set] of before.sets) {
    if (after.sets.has(key)) continue;
    if (set.elements.size > 0) lines.push(cmd`flush ${KIND[set.kind]} ${name} ${key}`);
  }
  for (const key of before.chains.keys()) {
    if (!after.chains.has(key)) lines.push(cmd`delete chain ${name} ${key}`);
  }
  for (const [key, set] of before.sets) {
    if (!after.sets.has(key)) lines.push(cmd`delete ${KIND[set.kind]} ${name} ${key}`);
  }
  return lines.length === 0 ? NOTHING : cmd`${joined(lines, "\n")}\n`;
}

const KIND = { set: cmd`set`, map: cmd`map` } as const;

/**
 * INVARIANT: a set never changes its type, since its name includes all that the type depends on.
 */
function assertSameType(before: NftSet, after: NftSet): void {
  if (before.type === after.type && before.kind === after.kind) return;
  throw new Error(`nft: ${after.kind} ${after.type} cannot replace ${before.type}`);
}

function addSet(table: CommandText, key: CommandText, { kind, type }: NftSet): CommandText {
  return cmd`add ${KIND[kind]} ${table} ${key} { ${type}; }`;
}

function addChain(table: CommandText, key: CommandText, { hook }: NftChain): CommandText {
  return hook === undefined
    ? cmd`add chain ${table} ${key}`
    : cmd`add chain ${table} ${key} { ${hook} }`;
}

function diffChain(
  table: CommandText,
  key: CommandText,
  before: NftTable,
  { rules }: NftChain,
): readonly CommandText[] {
  const old = before.chains.get(key)?.rules ?? [];
  if (old.length === rules.length && rules.every((rule, at) => rule === old[at])) return [];
  const added = rules.map((rule) => cmd`add rule ${table} ${key} ${rule}`);
  return old.length === 0 ? added : [cmd`flush chain ${table} ${key}`, ...added];
}

function diffElements(
  table: CommandText,
  key: CommandText,
  before: NftSet | undefined,
  after: NftSet,
): readonly CommandText[] {
  const { kind, spellings = (key) => [key] } = after;
  const [old, elements] = [unshared(before, after), unshared(after, before)];
  const gone = differing(old, elements).flatMap(([one]) => spellings(one));
  const added = differing(elements, old);
  const lines: CommandText[] = [];
  if (gone.length > 0) lines.push(cmd`delete element ${table} ${key} { ${joined(gone, ", ")} }`);
  if (added.length > 0) {
    const texts = added.flatMap(([own, value]) =>
      spellings(own).map((one) => (kind === "map" ? cmd`${one} : ${value}` : one)),
    );
    lines.push(cmd`add element ${table} ${key} { ${joined(texts, ", ")} }`);
  }
  return lines;
}

const partsOf = (set: NftSet | undefined): readonly Elements[] =>
  set === undefined ? [] : (set.parts ?? [set.elements]);

/** Returns the elements of those parts of `set` that `other` does not have too. */
function unshared(set: NftSet | undefined, other: NftSet | undefined): Elements {
  const shared = new Set(partsOf(other));
  return merged(partsOf(set).filter((part) => !shared.has(part)));
}

function merged(parts: readonly Elements[]): Elements {
  return parts.length === 1 && parts[0] ? parts[0] : new Map(parts.flatMap((part) => [...part]));
}

/** Returns the elements that `other` lacks, or has with another value. */
function differing(elements: Elements, other: Elements): readonly Element[] {
  const found: Element[] = [];
  elements.forEach((value, key) => {
    if (other.get(key) !== value) found.push([key, value]);
  });
  return found;
}
