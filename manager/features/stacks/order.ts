/**
 * Orders a stack's commands by when they began, so that a slow deploy does not undo a later one.
 * A command leaves a record only with its write, so one that is killed blocks nobody.
 */

import type { CommandStart, ProjectSource, StackResult } from "../../../shared/domain/api/stack.ts";
import type { Service, StackCommand } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { writtenReplicas } from "../../../shared/domain/specs/replica-range.ts";
import { withReplicasOf } from "../../../shared/domain/specs/spec-parts.ts";
import { isStopped } from "../../../shared/domain/specs/stopped.ts";
import type { Harm } from "../../../shared/node/judge.ts";
import { refuse } from "../../../shared/util/document.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import type { AnsweringAction } from "../../api/action.ts";
import { addsWriters } from "../../control/kept-count.ts";
import { clientName } from "../../control/service-writes.ts";
import type { ChangeRule, Fact } from "../../judge/change.ts";
import { isPaused } from "../../orchestrator/policy.ts";
import { newMeta } from "../../store/new-meta.ts";
import { nameKey } from "../../store/schema.ts";
import type { ReadTx } from "../../store/types.ts";
import type { Sharing } from "../../volumes/sharing.ts";
import { PRUNE } from "./docker-deploys.ts";
import { nameOf } from "./members.ts";
import { allOrNothing, type StackWrite } from "./outcome.ts";
import { type Deploy, STACK_NAME } from "./parse-deploy.ts";
import { runsAsIn } from "./versions.ts";

const MAX_COMMANDS_PER_STACK = 50;
const MAX_COMMANDS = 1_000;

/** The kind of a command on single objects (changes.ts). */
export const CHANGE = "change";
/** These stand in a change's objects, in place of `service`, for a service whose settings stay. */
export const STOP = "stop";
export const PAUSE = "pause";
export const SCALE = "scale";

/** A deploy notes these between its steps, because its own later writes would look like more. */
const CONFLICTS: Fact<Harm> = { name: "conflicts with later commands" };

export const OVERTAKEN: ChangeRule = {
  id: "overtaken",
  verdict: "refuses",
  protects: "a colleague's change",
  finds: "undo a deploy, an update, a stop, a pause or a scaling that began after this deploy",
  instead: "deploy again, to override that change",
  reason: "overtaken",
  check: ({ facts }) => facts(CONFLICTS),
};

/** What a deploy would end, although it changes nothing else about the service. */
const HALTS = [
  { kind: STOP, lasts: isStopped, deed: "stopped it" },
  { kind: PAUSE, lasts: isPaused, deed: "paused its update" },
] as const;

interface Asked {
  readonly kind: "deploy" | "rollback" | "removal" | typeof CHANGE;
  /** A command that builds nothing begins with its write. */
  readonly began?: CommandStart;
  readonly version?: number | undefined;
  readonly objects: readonly { readonly kind: string; readonly name: string }[];
  readonly prunes: boolean;
  readonly kept?: readonly string[];
  readonly source?: ProjectSource | undefined;
}

/** Need not survive this process, because the next leader begins with a greater index. */
let begun = 0;

export const beginCommand: AnsweringAction<CommandStart> = () => {
  const Count = ++begun;
  return (tx) => ({ answer: { Index: tx.index, Count } });
};

export const announceRemoval: AnsweringAction<StackResult> = () => (tx, _now, context) => {
  const answer = allOrNothing(tx, context, false, (write) => {
    // The docker CLI makes stacks with names that no deploy can have.
    if (STACK_NAME.test(write.stack))
      noteCommand(write, { kind: "removal", objects: [], prunes: true });
    return write.outcome.result(undefined);
  });
  return { answer };
};

type Start = Pick<StackCommand, "beganIndex" | "beganCount">;

function latestFirst(a: Start, b: Start): number {
  return b.beganIndex - a.beganIndex || b.beganCount - a.beganCount;
}

export function isChange({ kind }: StackCommand): boolean {
  return kind === CHANGE;
}

/** True if the last command on the whole stack was its removal. */
export function isRemoved(tx: ReadTx, stack: string): boolean {
  const commands = tx.by("stackCommand", "stack", stack);
  const whole = commands.filter((one) => one.kind !== PRUNE && !isChange(one));
  return whole.sort(latestFirst)[0]?.kind === "removal";
}

function keyOf(kind: string, name: string): string {
  return `${kind} ${nameKey(name)}`;
}

/** A client derives parts of a spec from the stored one, such as the digest of a kept image. */
export function refuseStaleRead(tx: ReadTx, { documents, readAfter }: Deploy): void {
  if (readAfter === undefined) return;
  for (const { Name = "" } of documents.service) {
    const [{ specSince = -1 } = {}] = tx.by("service", "name", Name);
    if (specSince < readAfter || tx.hides("service", Name)) continue;
    const message = `service ${Name} has changed since the client has read it`;
    refuse("", message, "INVALID_ARGUMENT", { kind: "out-of-sequence" });
  }
}

/** Returns the latest first. No client can claim a start that would block commands yet to begin. */
export function laterCommands(
  { tx, stack }: StackWrite,
  began: CommandStart | undefined,
): readonly StackCommand[] {
  if (began === undefined) return [];
  const { Index: beganIndex, Count: beganCount } = began;
  if (beganIndex > tx.index) refuse("Began.Index", `${beganIndex}: expected at most ${tx.index}`);
  return tx
    .by("stackCommand", "stack", stack)
    .filter(
      (command) => command.kind !== PRUNE && latestFirst(command, { beganIndex, beganCount }) < 0,
    )
    .sort(latestFirst);
}

/** Returns the first command that has asked for the object, or for the absence of a service. */
function askerOf(
  commands: readonly StackCommand[],
  kind: string,
  name: string,
): StackCommand | undefined {
  return commands.find(
    ({ objects, prunes, kept }) =>
      objects.includes(keyOf(kind, name)) ||
      (prunes && kind === "service" && !kept.includes(nameKey(name))),
  );
}

function describe({ kind, client }: StackCommand): string {
  return `a ${kind}${client && ` by ${client}`} that began later`;
}

/** True, with a warning, if a prune must leave the service because a later command wants it. */
export function spares(
  { outcome }: StackWrite,
  later: readonly StackCommand[],
  service: Service,
): boolean {
  const name = nameOf(service);
  const asker = askerOf(later, "service", name);
  if (!asker?.objects.includes(keyOf("service", name))) return false;
  outcome.warn("service", name, [`${name} stays, because ${describe(asker)} has asked for it`]);
  return true;
}

/**
 * Refuses each change so far that goes against a later command.
 * @param isListed false for a service that only follows the deploy's secrets and configs
 */
export function refuseOvertaken(
  { tx, stack, outcome, review }: StackWrite,
  later: readonly StackCommand[],
  isListed: (service: string) => boolean,
): void {
  for (const { Kind, Name, ID, Action } of outcome.changes) {
    const asker = askerOf(later, Kind, Name);
    if (asker === undefined || Action === "none" || (Kind === "service" && !isListed(Name)))
      continue;
    // Both may want the same, although the service was scaled or has gone back in between.
    const service = tx.get("service", ID as ServiceId);
    const version = tx.get("stackVersion", `${stack}@${asker.version}`);
    if (service && runsAsIn(version, service.spec)) continue;
    const which = asker.version > 0 ? ` (version ${asker.version})` : "";
    const what = asker.objects.includes(keyOf(Kind, Name)) ? "something else" : "its removal";
    review.note(CONFLICTS, {
      kind: Kind,
      ...overtakenBy(asker, Name, `asked for ${what}${which}`),
    });
  }
}

/** Refuses to start a service that a later command has stopped, or to end its pause of an update. */
export function refuseHalted(
  { review }: StackWrite,
  later: readonly StackCommand[],
  services: readonly Service[],
): void {
  for (const { kind, lasts, deed } of HALTS) {
    for (const Name of services.filter(lasts).map(nameOf)) {
      const asker = askerOf(later, kind, Name);
      if (asker !== undefined) review.note(CONFLICTS, overtakenBy(asker, Name, deed));
    }
  }
}

/**
 * Keeps the replicas that a later command has set. A refusal would let an autoscaler block each
 * deploy. But neither command has asked for several writers of a single replica's new mount.
 * @param sharing decides whether the replicas would share their volumes on one node
 */
export function withLaterScaling(
  write: StackWrite,
  { began }: Deploy,
  stored: Service | undefined,
  spec: ServiceSpec,
  sharing: Sharing,
): ServiceSpec {
  if (stored === undefined) return spec;
  const scaled = withReplicasOf(stored.spec, spec);
  const [Name, kept, asked] = [nameOf(stored), writtenReplicas(scaled), writtenReplicas(spec)];
  const scaler = kept === asked ? undefined : askerOf(laterCommands(write, began), SCALE, Name);
  if (scaler === undefined) return spec;
  if (asked <= 1 && kept > 1 && addsWriters(stored, scaled, sharing)) {
    const deed = `scaled it to ${kept} replicas, which would all write its new mount`;
    write.review.note(CONFLICTS, overtakenBy(scaler, Name, deed));
    return spec;
  }
  const text = `${describe(scaler)} has scaled it, so it keeps ${kept} ${kept === 1 ? "replica" : "replicas"}`;
  const ahead = `To scale it to ${asked}, deploy again`;
  write.outcome.warn("service", Name, [write.review.alter({ name: Name, text, ahead })]);
  return scaled;
}

/** One conflict of a service says it all, so they have one id. */
function overtakenBy(command: StackCommand, name: string, deed: string): Harm {
  const text = `${describe(command)} has ${deed}`;
  return { name, text, essence: "", ahead: "To override it, deploy again" };
}

/**
 * Stores the command, and forgets those that it makes needless, and the oldest of too many. Changes
 * are counted apart and push no other command out, because a deploy's record also has its source.
 */
export function noteCommand(
  write: Pick<StackWrite, "tx" | "stack" | "client" | "newId">,
  asked: Asked,
): void {
  const { tx, stack } = write;
  const { began = { Index: tx.index, Count: Number.MAX_SAFE_INTEGER }, prunes, kept = [] } = asked;
  const { source } = asked;
  const command: StackCommand = {
    id: write.newId(),
    meta: newMeta(),
    stack,
    beganIndex: began.Index,
    beganCount: began.Count,
    kind: asked.kind,
    client: clientName(write.client),
    version: asked.version ?? 0,
    objects: asked.objects.map(({ kind, name }) => keyOf(kind, name)),
    prunes,
    kept,
    ...(source && { source }),
  };
  const named = new Set(command.objects);
  const isNeedless = (old: StackCommand): boolean =>
    latestFirst(command, old) <= 0 &&
    (prunes || !old.prunes) &&
    (isChange(old) || !isChange(command)) &&
    (source !== undefined || old.source === undefined) &&
    old.objects.every((key) => named.has(key));
  const forget = (commands: readonly StackCommand[]): void => {
    for (const { id } of commands) tx.remove("stackCommand", id);
  };
  const own = (): readonly StackCommand[] => tx.by("stackCommand", "stack", stack);
  forget(own().filter(isNeedless));
  tx.create("stackCommand", command);
  const alike = (commands: Iterable<StackCommand>): readonly StackCommand[] =>
    [...commands].filter((one) => isChange(one) === isChange(command)).sort(latestFirst);
  forget(alike(own()).slice(MAX_COMMANDS_PER_STACK));
  if (tx.count("stackCommand") > MAX_COMMANDS)
    forget(alike(tx.all("stackCommand")).slice(MAX_COMMANDS));
}
