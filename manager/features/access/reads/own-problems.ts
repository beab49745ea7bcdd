/** Tells a limited caller its own problems, and of the others only what concerns its stacks. */

import {
  type Problem,
  type ProblemKind,
  type ProblemList,
  withAlternatives,
} from "../../../../shared/domain/verdict/problem.ts";
import type { Verdict } from "../../../../shared/domain/verdict/verdict.ts";
import type { ServiceId } from "../../../../shared/util/ids.ts";
import { namesOf } from "../../../checks/wording.ts";
import type { ReadTx } from "../../../store/types.ts";
import { Verdicts } from "../../problems/verdicts/verdicts.ts";
import { type Rights, sees, seesValues } from "../rights.ts";
import { problemWithoutQuotes, withoutQuotes } from "./quoted-commands.ts";

/**
 * What a caller learns of a problem that is not its team's own.
 *
 * - `words`: the title and the cause, which name only nodes.
 * - `title`: the title. The cause may name other stacks, or quote what they have printed.
 * - `effect`: only that its services are affected, and nothing if none is.
 */
const TOLD: Readonly<Record<ProblemKind, "words" | "title" | "effect">> = {
  quorum: "words",
  "lost-node": "words",
  reboot: "words",
  engine: "words",
  "lost-rules": "words",
  "stalled-writes": "title",
  "failing-disk": "title",
  "no-evidence": "words",
  network: "effect",
  "unreachable-site": "effect",
  "failing-site": "effect",
  "frozen-tasks": "effect",
  "failing-loop": "effect",
  "second-cluster": "title",
  "differing-states": "title",
  disk: "title",
  memory: "title",
  edge: "title",
  "crash-loop": "effect",
  "missing-replicas": "effect",
  "waiting-tasks": "effect",
  "rejected-tasks": "effect",
  update: "effect",
  "failed-job": "effect",
  "failed-backup": "effect",
  "restore-on-loss": "effect",
  certificate: "effect",
  "waiting-volume": "effect",
  "left-data": "effect",
  "closed-ports": "effect",
  "failing-check": "effect",
  "mixed-versions": "effect",
  notifications: "effect",
  "access-port": "title",
  "full-audit": "effect",
  "waiting-logins": "effect",
};

export function problemsFor(rights: Rights, problems: readonly Problem[]): readonly Problem[] {
  const own = rights.seesAll ? problems : problems.flatMap((one) => problemFor(rights, one) ?? []);
  return seesValues(rights) ? own : own.map(problemWithoutQuotes);
}

function problemFor(rights: Rights, problem: Problem): Problem | undefined {
  const { id, kind, severity, startedMs, endedMs, needsAction, nodes } = problem;
  const services = problem.services.filter(({ owner }) => sees(rights, owner));
  const isOwn = sees(rights, problem.owner);
  const consequences = problem.consequences.filter(({ service }) =>
    service === undefined ? isOwn || kind === "quorum" : services.some((one) => one.id === service),
  );
  if (isOwn) return { ...problem, services, consequences };
  const told = TOLD[kind];
  const isOthers = services.length === 0 && problem.services.length > 0;
  // A lost node counts for all, but a site's broken rule only for that site.
  if (services.length === 0 && (told === "effect" || (isOthers && kind === "edge")))
    return undefined;
  const names = namesOf(services.map(({ name }) => name));
  const affected = `${names} ${services.length === 1 ? "is" : "are"} affected by a problem`;
  return {
    id,
    kind,
    severity: isOthers ? "warning" : severity,
    title: told === "effect" ? affected : problem.title,
    cause: told === "words" ? problem.cause : "The cause is not in this login's stacks alone.",
    startedMs,
    ...(endedMs !== undefined && { endedMs }),
    ...(needsAction && { needsAction }),
    evidence: {},
    consequences,
    next: withAlternatives({ text: "Tell an admin of the cluster, whose skep status says more." }),
    services,
    nodes,
  };
}

/** The notice about backups counts the volumes of all stacks, so it is left out. */
export function problemListFor(rights: Rights, list: ProblemList): ProblemList {
  const ofPreviews = list.previewProblems && {
    previewProblems: problemsFor(
      rights,
      list.previewProblems.filter(({ owner }) => sees(rights, owner)),
    ),
  };
  if (rights.seesAll)
    return { ...list, problems: problemsFor(rights, list.problems), ...ofPreviews };
  const { cluster, atMs, problems, settling } = list;
  const stacks = [...rights.owners.values()];
  const twinWriters = list.twinWriters?.filter(({ owner }) => sees(rights, owner)) ?? [];
  const notices = list.notices?.filter(({ owner }) => sees(rights, owner)) ?? [];
  return {
    cluster,
    stacks,
    atMs,
    problems: problemsFor(rights, problems),
    ...(ofPreviews?.previewProblems.length && ofPreviews),
    ...(twinWriters.length > 0 && { twinWriters }),
    ...(notices.length > 0 && { notices }),
    ...(settling && { settling }),
  };
}

/**
 * A verdict keeps its state. Its reason may quote a problem's title or a task's error, so it is
 * worded again from what the caller sees.
 */
export function verdictsFor(
  rights: Rights,
  visible: ReadTx,
  all: readonly Verdict[],
  problems: readonly Problem[],
): readonly Verdict[] {
  if (rights.seesAll) return withoutQuotes(all);
  const [shown, own] = [problemsFor(rights, problems), new Verdicts()];
  return all.flatMap((verdict) => {
    const service = visible.get("service", verdict.id as ServiceId);
    if (service === undefined) return [];
    return verdict.isOk ? verdict : { ...verdict, reason: own.of(visible, service, shown).reason };
  });
}
