import {
  headingOf,
  PROBLEM_KINDS,
  type Problem,
  SEVERITIES,
} from "../../../shared/domain/verdict/problem.ts";
import type { Verdict } from "../../../shared/domain/verdict/verdict.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { gauge, type MetricFamily } from "../../../shared/util/metrics.ts";
import type { ReadTx } from "../../store/types.ts";
import type { ViewReader } from "../../topics/duty-views.ts";
import { evidenceOf } from "./evidence/items.ts";
import { evidenceFamilies } from "./evidence/metrics.ts";
import { rebootingFamily } from "./nodes/reboots.ts";
import { PROBLEMS_VIEW } from "./source.ts";

export function problemFamilies(tx: ReadTx, now: Instant, views: ViewReader): MetricFamily[] {
  const keeper = views.read(PROBLEMS_VIEW);
  const problems = keeper?.list().problems ?? [];
  return [
    problemsFamily(problems),
    problemInfoFamily(problems),
    problemSubjectFamily(problems),
    rebootingFamily(tx, now),
    ...evidenceFamilies(evidenceOf(tx, views, tx.all("node"))),
    ...verdictFamilies(keeper?.verdicts() ?? []),
  ];
}

function problemsFamily(problems: readonly Problem[]): MetricFamily {
  const samples = PROBLEM_KINDS.flatMap((kind) =>
    SEVERITIES.map((severity) => ({
      labels: { kind, severity },
      value: problems.filter((one) => one.kind === kind && one.severity === severity).length,
    })),
  );
  return gauge("skep_problems", "Problems in the list that `skep status` shows.", samples);
}

function problemInfoFamily(problems: readonly Problem[]): MetricFamily {
  const samples = problems.map((problem) => {
    const { id, kind, severity, isExpected = false, impact } = problem;
    const words = { summary: headingOf(problem), outlook: impact?.outlook ?? "" };
    return { labels: { id, kind, severity, expected: String(isExpected), ...words }, value: 1 };
  });
  return gauge("skep_problem_info", "Always 1; the labels describe one current problem.", samples);
}

/** Lets Alertmanager hold back the alerts about those services and nodes that a problem names. */
function problemSubjectFamily(problems: readonly Problem[]): MetricFamily {
  const samples = problems.flatMap(({ id, kind, services, nodes }) =>
    [
      ...[...new Set(services.map(({ name }) => name))].map((service) => ({ service })),
      ...nodes.map(({ id: node_id, name: hostname }) => ({ node_id, hostname })),
    ].map((subject) => ({ labels: { id, kind, ...subject }, value: 1 })),
  );
  return gauge("skep_problem_subject", "1 for each service and node of a problem.", samples);
}

function verdictFamilies(verdicts: readonly Verdict[]): readonly MetricFamily[] {
  const labelsOf = ({ id, name }: Verdict): Record<string, string> => ({
    service_id: id,
    service: name,
  });
  const states = verdicts.map((one) => ({
    labels: { ...labelsOf(one), state: one.state },
    value: 1,
  }));
  const oks = verdicts.map((one) => ({ labels: labelsOf(one), value: Number(one.isOk) }));
  return [
    gauge("skep_service_state", "1 for the state that `skep status` shows.", states),
    gauge(
      "skep_service_ok",
      "1 for a service that is healthy, asleep, or has ended as it should.",
      oks,
    ),
  ];
}
