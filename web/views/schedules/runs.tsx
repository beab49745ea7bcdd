/** Shows a job's schedule, and how each of its runs ended. */
import type { JSX } from "preact";
import type { ScheduledRun } from "../../../shared/domain/api/service-report.ts";
import type { LiveService, LiveTask } from "../../../shared/features/live/protocol.ts";
import { link } from "../../address-client.ts";
import { formatMoment } from "../../format.ts";
import { Badge } from "../../parts/badge.tsx";
import { Card } from "../../parts/card.tsx";
import { Empty } from "../../parts/empty.tsx";
import { Table } from "../../parts/table.tsx";
import { useAnswer } from "../answer-client.ts";
import { None, Unanswered, useFirst } from "../lists.tsx";
import { failureText } from "../service/task-words.ts";
import { tasksOf } from "../service-tasks.ts";
import { resultOf, scheduleText, timeOf, tookOf } from "./schedule-words.ts";

/** The live state has no runs, so the page asks again after this time. */
export const REFRESH_MS = 3_000;

export function Runs({ service }: { readonly service: LiveService }): JSX.Element {
  const path = `/skep/v1/schedules/${service.id}` as const;
  const { value, problem } = useAnswer(path, service.nextRunMs, REFRESH_MS);
  const [shown, more] = useFirst(value?.Runs.toReversed() ?? [], "run", 10);
  const tasks = tasksOf(service);
  const aside =
    value && `${scheduleText(value.Cron)} (${value.Timezone})${value.Paused ? ", paused" : ""}`;
  return (
    <Card title="Runs" aside={aside} flush>
      {value === undefined ? (
        <Unanswered what="The runs" problem={problem} />
      ) : shown.length === 0 ? (
        <Empty title="This job has not run yet" />
      ) : (
        <Table
          caption="Runs"
          class="listing"
          columns={["Started", "Result", "Took", ["Links", "unnamed"]]}
        >
          {shown.map((run) => (
            <Run key={`${run.DueAt} ${run.StartedAt}`} run={run} task={taskOf(run, tasks)} />
          ))}
        </Table>
      )}
      {more}
    </Card>
  );
}

/** Returns the run's last task. The cluster keeps only the tasks of the newest runs. */
export function taskOf(
  { StartedAt, EndedAt }: ScheduledRun,
  tasks: readonly LiveTask[],
): LiveTask | undefined {
  if (StartedAt === undefined) return undefined;
  const [start, end] = [
    Date.parse(StartedAt),
    EndedAt ? Date.parse(EndedAt) : Number.POSITIVE_INFINITY,
  ];
  return tasks
    .filter(({ createdMs }) => createdMs >= start && createdMs < end)
    .sort((a, b) => b.createdMs - a.createdMs)[0];
}

function Run({ run, task }: { readonly run: ScheduledRun; readonly task: LiveTask | undefined }) {
  const [word, tone, why] = resultOf(run);
  const time = formatMoment(timeOf(run));
  return (
    <tr>
      <th scope="row">
        {time} {run.DueAt === undefined && <span class="tag">by hand</span>}
      </th>
      <td>
        <Badge tone={tone} plain>
          {word}
        </Badge>
        <div class="detail">{why ?? (task && tone !== "good" && failureText(task))}</div>
      </td>
      <td class="nowrap">{tookOf(run) || <None />}</td>
      <td class="row-links">
        {task !== undefined && (
          <a href={link(`/logs/${task.id}`)} aria-label={`Logs of the run at ${time}`}>
            Logs
          </a>
        )}
      </td>
    </tr>
  );
}
