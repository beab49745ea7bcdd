/**
 * The form of an allow-list over a spec. A table has a rule for each field of its type, so a new
 * field does not compile until it has one. A field that no table knows needs an admin.
 */
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import type { Allowance } from "../../../../shared/features/access/grants.ts";
import { show } from "../../../../shared/util/document.ts";
import type { ReadTx } from "../../../store/types.ts";

/** Something in a spec that a limited caller may have only with a grant. */
export interface Need {
  readonly field: string;
  /** Empty where the value may be a password. */
  readonly value: string;
  /** Undefined if no grant covers it, so that it takes an admin. */
  readonly grant: string | undefined;
  /** The caller's stack that lacks the grant. */
  readonly stack?: string | undefined;
}

export interface Scene {
  readonly tx: ReadTx;
  /** Of a network, a secret or a config, the rules read only `Name` and `Labels`. */
  readonly spec: ServiceSpec;
  /** The stack that the object belongs to. */
  readonly stack: string;
  readonly isOwn: (owner: string | undefined) => boolean;
  /** True if a refusal must not tell this name of another stack's network. */
  readonly hides?: (network: string) => boolean;
}

/** Without a field or a value of its own, a finding has those of its rule's field. */
export type Finding = Pick<Need, "grant"> & Partial<Need>;

/** Judges one field. It runs also if the field is absent, since that may mean something too. */
export class Rule<Parent> {
  /** For the reference. */
  readonly needs: string;
  readonly find: (parent: Parent, scene: Scene, value: unknown) => readonly Finding[];

  constructor(needs: string, find: Rule<Parent>["find"] = () => []) {
    this.needs = needs;
    this.find = find;
  }
}

type RuleFor<Value, Parent> = [Value] extends [readonly (infer Item)[]]
  ? RuleFor<Item, Parent>
  : [Value] extends [object]
    ? string extends keyof Value
      ? Rule<Parent>
      : Rules<Value>
    : Rule<Parent>;

export type Rules<Of> = {
  readonly [Name in keyof Of]-?: RuleFor<Exclude<Of[Name], undefined>, Of>;
};

export const FREE: Rule<unknown> = new Rule("");
export const ADMIN: Finding = { grant: undefined };

/** The docker CLI sends many fields with such a value. */
function isEmpty(value: unknown): boolean {
  return typeof value === "object" && value !== null ? Object.keys(value).length === 0 : !value;
}

export const ONLY_ADMIN: Rule<unknown> = new Rule("admin", (_parent, _scene, value) =>
  isEmpty(value) ? [] : [ADMIN],
);

/** @param isHarmless tells the values that need no grant, besides the empty ones */
export function allowance<Parent>(
  word: Allowance,
  isHarmless: (parent: Parent) => boolean = () => false,
): Rule<Parent> {
  return new Rule(`--allow ${word}`, (parent, _scene, value) =>
    isEmpty(value) || isHarmless(parent) ? [] : [allow(word)],
  );
}

export function allow(word: Allowance): Finding {
  return { grant: `allow=${word}` };
}

export function walk<Of extends object>(
  object: Of,
  rules: Rules<Of>,
  scene: Scene,
  prefix = "",
): readonly Need[] {
  const values = new Map<string, unknown>(Object.entries(object));
  const table = new Map<string, object>(Object.entries(rules));
  return [...new Set([...table.keys(), ...values.keys()])].flatMap((name) => {
    const [field, value, rule = ONLY_ADMIN] = [prefix + name, values.get(name), table.get(name)];
    if (rule instanceof Rule) {
      return rule.find(object, scene, value).map((one) => ({ field, value: show(value), ...one }));
    }
    if (!Array.isArray(value)) return value ? walk(value, rule, scene, `${field}.`) : [];
    return value.flatMap((item: object, at) => walk(item, rule, scene, `${field}[${at}].`));
  });
}
