/** Shows who changed what in each version of a service, and how each run of a job ended. */
import type { JSX } from "preact";
import type {
  Schedule,
  ScheduledRun,
  ServiceVersion,
} from "../../../shared/domain/service-report.ts";
import type { LiveService } from "../../../shared/live/protocol.ts";
import { formatDuration, formatMoment } from "../../format.ts";
import { useAnswer } from "../answer-client.ts";

interface HistoryProps {
  readonly service: LiveService;
}

export function Versions({ service }: HistoryProps): JSX.Element {
  const { id, version, update } = service;
  const changed = `${version} ${update?.state}`;
  const path = `/skep/v1/services/${id}/history`;
  const { value, problem } = useAnswer<readonly ServiceVersion[]>(path, changed);
  return (
    <section class="stack" aria-label="Versions">
      <h2>Versions</h2>
      {problem !== undefined && <p class="problem">{problem}</p>}
      <div class="scroll">
        <table>
          <thead>
            <tr>
              <th scope="col" class="number">
                Version
              </th>
              <th scope="col">Since</th>
              <th scope="col">Image</th>
              <th scope="col">Change</th>
              <th scope="col">By</th>
            </tr>
          </thead>
          <tbody>
            {value?.map((one) => (
              <tr key={one.Version} aria-current={one.Version === version ? "true" : undefined}>
                <td class="number">{one.Version}</td>
                <td>{formatMoment(Date.parse(one.CreatedAt))}</td>
                <td class="mono">{one.Image.split("@")[0]}</td>
                <td>{[one.Cause, one.Changes.join(", ")].filter(Boolean).join(": ")}</td>
                <td>{one.Client}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </section>
  );
}

export function Runs({ service: { id, nextRunMs, update } }: HistoryProps): JSX.Element {
  const path = `/skep/v1/schedules/${id}`;
  const { value, problem } = useAnswer<Schedule>(path, `${nextRunMs} ${update?.startedMs}`);
  return (
    <section class="stack" aria-label="Runs">
      <h2>Runs</h2>
      {problem !== undefined && <p class="problem">{problem}</p>}
      {value !== undefined && (
        <p>
          <code>{value.Cron}</code> {value.Timezone}.{" "}
          {value.Paused && <strong>The schedule is paused.</strong>}
          {value.NextRun !== undefined && `Next: ${formatMoment(Date.parse(value.NextRun))}.`}
        </p>
      )}
      <div class="scroll">
        <table>
          <thead>
            <tr>
              <th scope="col">Due</th>
              <th scope="col">Started</th>
              <th scope="col">Took</th>
              <th scope="col">Result</th>
            </tr>
          </thead>
          <tbody>
            {value?.Runs.toReversed().map((run) => (
              <tr key={`${run.DueAt} ${run.StartedAt}`}>
                <td>{run.DueAt === undefined ? "by hand" : formatMoment(Date.parse(run.DueAt))}</td>
                <td>{run.StartedAt !== undefined && formatMoment(Date.parse(run.StartedAt))}</td>
                <td>{tookOf(run)}</td>
                <td>{run.Result}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </section>
  );
}

function tookOf({ StartedAt: start, EndedAt: end }: ScheduledRun): string {
  return start && end ? formatDuration(Date.parse(end) - Date.parse(start)) : "";
}
