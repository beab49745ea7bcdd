/** Takes one run of a client's write through the rules. README.md has the picture. */

import { blocks, findingText } from "../../shared/domain/api/findings.ts";
import type { Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { alteration, type Harm, judge, type Yes } from "../../shared/node/judge.ts";
import { cached } from "../../shared/util/cached.ts";
import type { Finding } from "../../shared/util/error-reason.ts";
import { stateBefore } from "../store/state-before.ts";
import type { Change, WriteTx } from "../store/types.ts";
import type { ChangeRule, ClientChange, Fact, Intent, ServiceChange } from "./change.ts";
import { refusalFor } from "./refusal.ts";

export interface Table {
  readonly rules: readonly ChangeRule[];
  /** Finds what Skep has altered without a warning. */
  readonly alterations: (change: ClientChange) => readonly Harm[];
}

type Asked = Pick<ServiceChange, "stored" | "asked">;

export class Review {
  intent: Intent = "edit";
  /** The request only asks what a change would do. */
  isCheck = false;
  readonly table: Table;
  readonly yes: Yes;
  readonly #setting: Pick<ClientChange, "now" | "views">;
  /** By the service's name. */
  readonly #asked = new Map<string, Asked>();
  readonly #facts = new Map<Fact<unknown>, unknown[]>();
  readonly #altered: Finding[] = [];
  readonly #lastSteps: ((tx: WriteTx) => void)[] = [];
  #findings: readonly Finding[] | undefined;

  constructor(table: Table, yes: Yes, setting: Pick<ClientChange, "now" | "views">) {
    this.table = table;
    this.yes = yes;
    this.#setting = setting;
  }

  /** Empty until the write has been judged. */
  get findings(): readonly Finding[] {
    return this.#findings ?? [];
  }

  /** Tells the rules a client's own spec. Without that, they take the spec that the write stores. */
  ask(asked: ServiceSpec, stored: Service | undefined): void {
    this.#asked.set(asked.Name ?? "", { asked, stored });
  }

  note<Value>(fact: Fact<Value>, value: Value): void {
    cached(this.#facts, fact, () => []).push(value);
  }

  /** Lists what Skep has changed in the request. Returns the warning for the client. */
  alter(harm: Harm): string {
    const finding = alteration(harm, this.yes.client);
    this.#altered.push(finding);
    return findingText(finding, this.yes.client);
  }

  /** True if the request accepts whatever this rule may find. */
  accepts(rule: string): boolean {
    return this.yes.acceptsAll || this.yes.accepted.has(rule);
  }

  /** For a last step that must not come before the rules. It runs unless a finding blocks the write. */
  afterRules(step: (tx: WriteTx) => void): void {
    this.#lastSteps.push(step);
  }

  /** Returns all findings. Call it once, when the write has made its changes. */
  judge(tx: WriteTx): readonly Finding[] {
    const { table, yes } = this;
    const written = tx.changes();
    const change: ClientChange = {
      ...this.#setting,
      before: stateBefore(tx, written),
      after: tx,
      written,
      services: this.#servicesIn(tx, written),
      intent: this.intent,
      client: yes.client,
      facts: <Value>(fact: Fact<Value>) => (this.#facts.get(fact) ?? []) as Value[],
    };
    const mild = yes.client === "docker" ? table.rules.filter(({ isMild }) => isMild) : [];
    const accepted = new Set([...yes.accepted, ...mild.map(({ id }) => id)]);
    this.#findings = [
      ...judge(table.rules, change, { ...yes, accepted }),
      ...this.#altered,
      ...table.alterations(change).map((harm) => alteration(harm, yes.client)),
    ];
    if (!this.#findings.some(blocks)) for (const step of this.#lastSteps) step(tx);
    return this.#findings;
  }

  /**
   * Throws if a finding blocks the write, and adds the accepted ones to its warnings. A write that
   * has called `judge` has its findings in its result already.
   */
  pass<Result>(tx: WriteTx, result: Result): Result {
    if (this.#findings !== undefined) return result;
    const findings = this.judge(tx);
    if (findings.some(blocks)) throw refusalFor(findings, this);
    const warnings = findings.flatMap((one) => (one.IsAccepted ? this.warningOf(one) : []));
    return warnings.length === 0 ? result : (withWarnings(result, warnings) as Result);
  }

  ruleOf({ Rule }: Finding): ChangeRule | undefined {
    return this.table.rules.find(({ id }) => id === Rule);
  }

  warningOf(finding: Finding): string {
    const { Harm, WayAhead } = finding;
    return this.ruleOf(finding)?.isMild ? `${Harm}. ${WayAhead}` : Harm;
  }

  #servicesIn(tx: WriteTx, written: readonly Change[]): readonly ServiceChange[] {
    const stored = written.flatMap(({ table, before, after }): [string, Asked][] =>
      table === "service" && after !== undefined && after.spec !== before?.spec
        ? [[after.spec.Name ?? "", { asked: after.spec, stored: before }]]
        : [],
    );
    return Array.from(new Map([...stored, ...this.#asked]), ([name, one]) => ({
      ...one,
      name,
      service: tx.by("service", "name", name)[0],
    }));
  }
}

/** A write returns its warnings, or a document that may have some, or nothing. */
function withWarnings(result: unknown, more: readonly string[]): unknown {
  if (result === undefined || Array.isArray(result)) return [...(result ?? []), ...more];
  const { answer } = result as { readonly answer: { readonly Warnings?: readonly string[] } };
  if (answer.Warnings === undefined) return result;
  return { answer: { ...answer, Warnings: [...answer.Warnings, ...more] } };
}
