/** The overview says whether all is well. If not, it says what is wrong, why, and what to do. */

import { computed } from "@preact/signals";
import type { JSX } from "preact";
import type { ShownNotice } from "../../shared/domain/verdict/notices.ts";
import { INDISPENSABLE_PATH } from "../../shared/features/plan/loss.ts";
import { formatShortBytes } from "../../shared/util/size.ts";
import { moment } from "../address-client.ts";
import { nodes, tasks, usageOf } from "../cluster.ts";
import { formatCount, formatShare } from "../format.ts";
import { Sentences } from "../parts/command.tsx";
import { Stat, Stats } from "../parts/facts.tsx";
import { Icon } from "../parts/icon.tsx";
import { Meter } from "../parts/meter.tsx";
import { ProblemCards } from "../parts/problem-card.tsx";
import { isStale, notices, problems, serviceRows, verdict } from "../problems.ts";
import { type ServiceRow, type Tone, worstTone } from "../service-state.ts";
import { VERDICT_TONES } from "../verdict.ts";
import { useAnswer } from "./answer-client.ts";
import { NoCluster } from "./no-cluster.tsx";
import { NodesCard } from "./overview/nodes-card.tsx";
import { DeploysCard, SolvedCard } from "./overview/recent-cards.tsx";
import { StacksCard } from "./overview/stacks-card.tsx";
import { type Summary, summaryOf } from "./overview/summary.ts";
import { UnwellCard } from "./overview/unwell-card.tsx";
import { useWeek } from "./overview/week-client.ts";
import { isTrouble } from "./trouble-first.ts";

const FAILOVER_EVERY_MS = 30_000;

/** The summary follows the cluster only once a second, because flickering numbers are unreadable. */
const summary = computed(() => {
  nodes.ids.value; // The first state shows at once.
  return summaryOf({
    nodes: nodes.peekAll(),
    services: serviceRows.value,
    tasks: tasks.peekAll(),
    problems: problems.value,
  });
});

export function OverviewView(): JSX.Element {
  const week = useWeek();
  if (nodes.ids.value.length === 0) return <NoCluster />;
  const shown = summary.value;
  return (
    <div class="view">
      <Headline summary={shown} />
      <Notices shown={notices.value.filter(({ title }) => title)} />
      <ProblemCards problems={problems.value} />
      <UnwellCard rows={shown.services} />
      <Totals summary={shown} />
      <FailoverNotice />
      {!isStale.value && <Notices shown={notices.value.filter(({ title }) => !title)} />}
      <div class="columns with-side">
        <div class="stack">
          <StacksCard stacks={shown.stacks} />
          <DeploysCard week={week} />
        </div>
        <div class="stack">
          <NodesCard rows={shown.nodes} />
          <SolvedCard week={week} />
        </div>
      </div>
    </div>
  );
}

function Headline({ summary }: { readonly summary: Summary }): JSX.Element {
  const { kind, text } = verdict.value;
  const tone = VERDICT_TONES[kind];
  return (
    <header class="overview-head" data-tone={tone}>
      <Icon name={tone} tone={tone} />
      <h1>{text}</h1>
      <p class="muted">{sentenceOf(summary)}</p>
    </header>
  );
}

/** It tells of the present. */
function FailoverNotice(): JSX.Element | null {
  const path = moment.value === undefined && !isStale.value ? INDISPENSABLE_PATH : undefined;
  const changed = `${nodes.ids.value.length} ${serviceRows.value.length} ${problems.value.length}`;
  const { value } = useAnswer(path, changed, FAILOVER_EVERY_MS);
  return value === undefined ? null : <p class="muted">Failover: {value.text}.</p>;
}

function Notices({ shown }: { readonly shown: readonly ShownNotice[] }): JSX.Element {
  return (
    <>
      {shown.map(({ label, title, text }) => (
        <p key={`${label} ${text}`} class={title ? undefined : "muted"}>
          {label}: <Sentences text={text} />
        </p>
      ))}
    </>
  );
}

const isWell = (row: ServiceRow): boolean => row.verdict.isOk && !isTrouble(row);

function sentenceOf({ services, nodes }: Summary): string {
  if (isStale.value) return "The page cannot tell how the services are doing now.";
  const size = `${formatCount(services.length, "service")} on ${formatCount(nodes.length, "node")}`;
  if (problems.value.length === 0 || services.length === 0) return size;
  const affected = services.filter((one) => !isWell(one)).length;
  if (affected === 0)
    return services.length === 1
      ? "The service is healthy."
      : `All ${formatCount(services.length, "service")} are healthy.`;
  return `${affected} of ${formatCount(services.length, "service")} ${affected === 1 ? "is" : "are"} affected.`;
}

function Totals({ summary }: { readonly summary: Summary }): JSX.Element {
  const { nodes, services } = summary;
  const sum = <T,>(all: readonly T[], part: (one: T) => number): number =>
    all.reduce((total, one) => total + part(one), 0);
  const up = nodes.filter(({ isSilent }) => !isSilent);
  const managers = nodes.filter(({ node }) => node.role === "manager");
  const managersUp = managers.filter(({ isSilent }) => !isSilent).length;
  const measured = up
    .flatMap(({ node }) => [usageOf("nodes", node.id)])
    .filter((one) => one !== undefined);
  const [cpu, memory] = ([0, 1] as const).map((at) =>
    measured.length === 0 ? undefined : sum(measured, (one) => one[at]),
  );
  const [cpus, bytes] = [sum(up, ({ node }) => node.cpus), sum(up, ({ node }) => node.memoryBytes)];
  const quorum = managersUp * 2 > managers.length ? "warning" : "critical";
  return (
    <Stats>
      <Count
        name="Healthy services"
        part={services.filter(isWell).length}
        whole={services.length}
        lack={worstTone(services.map(({ tone }) => tone))}
      />
      <Count
        name="Tasks running"
        part={sum(services, ({ running }) => running)}
        whole={sum(services, ({ wanted }) => wanted)}
        lack={services.some(isTrouble) ? "warning" : "busy"}
      />
      <Count
        name="Nodes up"
        part={up.length}
        whole={nodes.length}
        lack={worstTone(nodes.map(({ tone }) => tone))}
      />
      <Count name="Managers up" part={managersUp} whole={managers.length} lack={quorum} />
      <Stat name="CPU" value={formatShare(cpu, cpus)}>
        of {formatCount(Math.round(cpus), "core")}
        <Meter used={cpu} whole={cpus} />
      </Stat>
      <Stat name="Memory" value={formatShare(memory, bytes)}>
        of {formatShortBytes(bytes)}
        <Meter used={memory} whole={bytes} />
      </Stat>
    </Stats>
  );
}

interface CountProps {
  readonly name: string;
  readonly part: number;
  readonly whole: number;
  /** The tone if the part is less than the whole. */
  readonly lack: Tone;
}

function Count({ name, part, whole, lack }: CountProps): JSX.Element {
  return (
    <Stat name={name} value={part} tone={part < whole ? lack : "good"}>
      of {whole.toLocaleString("en")}
      <div class="count-meter">
        <Meter used={part} whole={whole} />
      </div>
    </Stat>
  );
}
