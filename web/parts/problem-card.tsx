/** Shows problems: what is wrong, since when, why, the next step, and the evidence. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import {
  adviceOf,
  type Consequence,
  type Evidence,
  headingOf,
  type Problem,
  type RecentDeploy,
  versionText,
} from "../../shared/domain/verdict/problem.ts";
import { formatDuration } from "../../shared/util/duration.ts";
import { link } from "../address-client.ts";
import { shownAt } from "../cluster.ts";
import { formatCount, formatMoment, formatWhen, shortDigests } from "../format.ts";
import { pathOf } from "../verdict.ts";
import { describeChanges } from "../views/timeline/changes.ts";
import { Choice } from "./choice.tsx";
import { Sentences } from "./command.tsx";
import { Icon } from "./icon.tsx";

/** With more problems than this, each shows less evidence, so that four fit on the first screen. */
const MOST_IN_FULL = 2;
/** With more than this, only the first ones show evidence, so that more of them are in sight. */
const MOST_WITH_EVIDENCE = 4;
const MOST_AT_FIRST = 10;
const LOG_LINES = { full: 10, brief: 3 } as const;
const CONSEQUENCES = { full: 5, brief: 3 } as const;
type Size = keyof typeof LOG_LINES;

export function ProblemCards(props: { readonly problems: readonly Problem[] }): JSX.Element | null {
  const { problems } = props;
  const [showsAll, setShowsAll] = useState(false);
  if (problems.length === 0) return null;
  const shown = showsAll ? problems : problems.slice(0, MOST_AT_FIRST);
  const size = problems.length > MOST_IN_FULL ? "brief" : "full";
  const isCut = !showsAll && problems.length > MOST_WITH_EVIDENCE;
  return (
    <section class={`problem-cards ${size}`} aria-label="Problems">
      {shown.map((problem, i) => (
        <ProblemCard
          key={problem.id}
          problem={problem}
          size={size}
          isBare={isCut && i >= MOST_IN_FULL}
        />
      ))}
      {isCut && (
        <button type="button" onClick={() => setShowsAll(true)}>
          Show all {formatCount(problems.length, "problem")} with their evidence
        </button>
      )}
    </section>
  );
}

interface ProblemProps {
  readonly problem: Problem;
  readonly size: Size;
}

function ProblemCard({
  problem,
  size,
  isBare,
}: ProblemProps & { readonly isBare: boolean }): JSX.Element {
  const { kind, severity, impact, cause, evidence, next } = problem;
  const title = shortDigests(headingOf(problem));
  const path = pathOf(problem);
  // Only a lost node's outlook says enough to be worth its room among many cards.
  const outlook = size === "full" || kind === "lost-node" ? impact?.outlook : undefined;
  return (
    <article class="card problem-card" data-problem={kind} data-tone={severity}>
      <div class="problem-story">
        <header>
          <Icon name={severity} tone={severity} />
          <h2>{path === undefined ? title : <a href={link(path)}>{title}</a>}</h2>
          <Since problem={problem} />
        </header>
        <p class="problem-cause">
          <Sentences text={shortDigests(outlook ? `${outlook} ${cause}` : cause)} />
        </p>
        {!isBare && evidence.deploy !== undefined && <Deploy deploy={evidence.deploy} />}
        <Choice advice={adviceOf(next)} label="Next step:" />
      </div>
      {!isBare && <EvidenceColumn problem={problem} size={size} />}
    </article>
  );
}

/** This is a component of its own, because it is drawn again every second. */
function Since({ problem }: { readonly problem: Problem }): JSX.Element {
  const { severity, startedMs } = problem;
  return (
    <span class="problem-since" title={formatMoment(startedMs)}>
      <strong>{severity === "critical" ? "Critical" : "Warning"}</strong> for{" "}
      {formatDuration(shownAt.value - startedMs)}, since {formatWhen(startedMs, shownAt.value)}
    </span>
  );
}

function EvidenceColumn({ problem, size }: ProblemProps): JSX.Element | null {
  const { evidence, consequences, services } = problem;
  const { healthOutput, logLines = [] } = evidence;
  const tags = tagsOf(evidence);
  const hasOutput = logLines.length > 0 || Boolean(healthOutput);
  if (!hasOutput && tags.length + consequences.length === 0) return null;
  const service = services[0]?.name;
  return (
    <div class="problem-evidence">
      {(hasOutput || tags.length > 0) && (
        <div class="row">
          <h3>Last failure</h3>
          {tags.map((tag) => (
            <span key={tag} class="tag">
              {tag}
            </span>
          ))}
          <span class="grow" />
          {service !== undefined && <a href={link(`/logs/${service}`)}>All logs</a>}
        </div>
      )}
      {healthOutput && <Output lines={[`Health check: ${healthOutput.trim()}`]} />}
      {logLines.length > 0 && <Output lines={logLines.slice(-LOG_LINES[size])} />}
      {consequences.length > 0 && <Consequences all={consequences} most={CONSEQUENCES[size]} />}
    </div>
  );
}

function tagsOf({ exitCode, outOfMemory }: Evidence): readonly string[] {
  return [
    ...(exitCode === undefined ? [] : [`exit code ${exitCode}`]),
    ...(outOfMemory ? ["out of memory"] : []),
  ];
}

function Output({ lines }: { readonly lines: readonly string[] }): JSX.Element {
  return (
    <pre class="output">
      {lines.map((line, i) => (
        <span key={i}>{line}</span>
      ))}
    </pre>
  );
}

function Deploy({ deploy }: { readonly deploy: RecentDeploy }): JSX.Element {
  const { version, atMs, by, changed } = deploy;
  const when = `${formatWhen(atMs, shownAt.peek())}${by === undefined ? "" : `, by ${by}`}`;
  const what = changed.length === 0 ? "." : `: ${describeChanges(changed)}`;
  return (
    <p class="muted small">
      {version === 1
        ? `It began after the service was created (${when}).`
        : `It began after the deploy of ${versionText(deploy)} (${when})${what}`}
    </p>
  );
}

function Consequences(props: { readonly all: readonly Consequence[]; readonly most: number }) {
  const { all, most } = props;
  const list = (some: readonly Consequence[]) => (
    <ul>
      {some.map(({ text }, i) => (
        <li key={i}>
          <Sentences text={shortDigests(text)} />
        </li>
      ))}
    </ul>
  );
  return (
    <>
      <h3>As a result</h3>
      {list(all.slice(0, most))}
      {all.length > most && (
        <details>
          <summary>{all.length - most} more</summary>
          {list(all.slice(most))}
        </details>
      )}
    </>
  );
}
