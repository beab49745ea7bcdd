/** Shows how a service with `skep.scale` follows its load, as `skep why` does, and charts both. */

import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { LABELS } from "../../../shared/domain/gen/labels.ts";
import type { ScaleDetails } from "../../../shared/features/autoscale/scale-report.ts";
import type { LiveService } from "../../../shared/features/live/protocol.ts";
import { setParams } from "../../address-client.ts";
import { Card } from "../../parts/card.tsx";
import { Sentences } from "../../parts/command.tsx";
import { useAnswer } from "../answer-client.ts";
import { useLineChart } from "../usage/chart-client.ts";

const REFRESH_MS = 3_000;
const NAMES = ["Replicas", "Load, in tasks"];

export const followsLoad = ({ labels, invalidLabels = [] }: LiveService): boolean =>
  labels[LABELS.scale.name] !== undefined && !invalidLabels.includes(LABELS.scale.name);

export function LoadPanel({ service }: { readonly service: LiveService }): JSX.Element {
  const { value, problem } = useAnswer(
    `/skep/v1/scale/${service.id}`,
    service.replicas,
    REFRESH_MS,
  );
  return (
    <Card title="Load and replicas" aside={`Scales within ${service.labels[LABELS.scale.name]}`}>
      {problem !== undefined && (
        <p class="problem">
          <Sentences text={problem} />
        </p>
      )}
      {value !== undefined && <Load details={value} />}
    </Card>
  );
}

function Load({ details }: { readonly details: ScaleDetails }): JSX.Element {
  const { Signals, Decision, Points } = details;
  const Chart = useLineChart();
  const chart = useMemo(
    () => ({
      timesMs: Points.map(({ atMs }) => atMs),
      lines: [
        { id: "replicas", tasks: Points.map(({ replicas }) => replicas) },
        { id: "load", tasks: Points.map(({ load }) => load ?? null) },
      ],
    }),
    [Points],
  );
  return (
    <>
      <dl class="facts">
        {Signals.map(({ Name, Text, Problem }) => (
          <div key={Name}>
            <dt>{Name}</dt>
            <dd class={Problem === undefined ? "" : "problem"}>{Text}</dd>
          </div>
        ))}
      </dl>
      <p>{Decision}</p>
      {Chart !== undefined && Points.length > 1 && (
        <Chart
          chart={chart}
          quantity="tasks"
          names={NAMES}
          format={String}
          choose={(at) => setParams({ at: String(at) })}
        />
      )}
    </>
  );
}
