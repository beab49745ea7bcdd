/** `/schedules` lists the scheduled jobs with their next run and the results of their last runs. */
import type { JSX } from "preact";
import type { Schedule, ScheduledRun } from "../../shared/domain/api/service-report.ts";
import { compareNames } from "../../shared/util/compare-names.ts";
import { link } from "../address-client.ts";
import { services } from "../cluster.ts";
import { formatCount, formatMoment } from "../format.ts";
import { canAct } from "../live-client.ts";
import { Badge } from "../parts/badge.tsx";
import { Card } from "../parts/card.tsx";
import { Empty } from "../parts/empty.tsx";
import { Icon } from "../parts/icon.tsx";
import { PageHeader } from "../parts/page-header.tsx";
import { Table } from "../parts/table.tsx";
import { Search } from "../search.tsx";
import type { Tone } from "../service-state.ts";
import { useAnswer } from "./answer-client.ts";
import { Ago, isFound, None, ProblemsNow, ServiceLink, Unanswered, useFirst } from "./lists.tsx";
import { REFRESH_MS } from "./schedules/runs.tsx";
import { resultOf, scheduleText, timeOf, tookOf } from "./schedules/schedule-words.ts";
import { ActionButton } from "./service/action-button.tsx";
import { Run } from "./service/actions.tsx";
import { ServiceForm } from "./service/seen-service.tsx";
import { byTrouble, troubleText } from "./trouble-first.ts";

const MOST_RUNS = 10;

export function SchedulesView(): JSX.Element {
  const { value, problem } = useAnswer("/skep/v1/schedules", undefined, REFRESH_MS);
  const rows = (value ?? [])
    .map((schedule) => ({ schedule, tone: toneOf(schedule) }))
    .sort((a, b) => byTrouble(a, b) || compareNames(a.schedule.Name, b.schedule.Name));
  const found = rows.filter(({ schedule }) => isFound(schedule.Name));
  const [shown, more] = useFirst(found, "job");
  return (
    <div class="view">
      <PageHeader
        title="Schedules"
        summary={
          rows.length > 0 && `${formatCount(rows.length, "scheduled job")}${troubleText(rows)}`
        }
      >
        {rows.length > 0 && <Search label="Find jobs" />}
      </PageHeader>
      <ProblemsNow kinds={["failed-job"]} />
      {value === undefined ? (
        <Unanswered what="The schedules" problem={problem} />
      ) : rows.length === 0 ? (
        <Empty
          icon="schedule"
          title="No schedules yet"
          command="docker service create --name report --mode replicated-job --label skep.cron=@daily alpine date"
        >
          A job with the label skep.cron runs on a schedule.
        </Empty>
      ) : (
        <Card flush>
          {found.length === 0 ? (
            <Empty title="No job matches" />
          ) : (
            <Table
              caption="Scheduled jobs"
              class="listing"
              columns={[
                "Job",
                "Last run",
                ["Recent runs", "wide-only"],
                "Next run",
                ["Actions", "unnamed wide-only"],
              ]}
            >
              {shown.map(({ schedule }) => (
                <Row key={schedule.ID} schedule={schedule} />
              ))}
            </Table>
          )}
          {more}
        </Card>
      )}
    </div>
  );
}

/** A skipped run says nothing about the job, so the run before it counts. */
function lastRunOf({ Runs }: Schedule): ScheduledRun | undefined {
  return Runs.findLast(({ Result }) => Result !== "skipped");
}

function toneOf(schedule: Schedule): Tone {
  const last = lastRunOf(schedule);
  return last === undefined ? "idle" : resultOf(last)[1];
}

function Row({ schedule }: { readonly schedule: Schedule }): JSX.Element {
  const { ID, Name, Cron, Timezone, Paused, NextRun, Runs } = schedule;
  const service = services.get(ID);
  return (
    <tr>
      <th scope="row">
        <ServiceLink name={Name} />
        <div class="detail" title={Cron}>
          {scheduleText(Cron)} ({Timezone})
        </div>
      </th>
      <td>
        <LastRun schedule={schedule} />
      </td>
      <td class="wide-only">
        <ol class="run-marks">
          {Runs.slice(-MOST_RUNS).map((run) => {
            const [word, tone] = resultOf(run);
            const text = `${formatMoment(timeOf(run))}: ${word}`;
            return (
              <li key={`${run.DueAt} ${run.StartedAt}`} title={text}>
                <Icon name={tone} tone={tone} />
                <span class="unseen">{text}</span>
              </li>
            );
          })}
        </ol>
      </td>
      <td>
        {NextRun === undefined ? <None>{Paused ? "Paused" : "Never"}</None> : <Ago at={NextRun} />}
        {NextRun !== undefined && (
          <div class="detail wide-only">{formatMoment(Date.parse(NextRun))}</div>
        )}
      </td>
      <td class="row-links wide-only">
        <a href={link(`/logs/${Name}`)} aria-label={`Logs of ${Name}`}>
          Logs
        </a>
        {canAct.value && service !== undefined && (
          <ActionButton label="Run now" subject={Name}>
            {(close) => <ServiceForm service={service} Form={Run} close={close} />}
          </ActionButton>
        )}
      </td>
    </tr>
  );
}

function LastRun({ schedule }: { readonly schedule: Schedule }): JSX.Element {
  const last = lastRunOf(schedule);
  if (last === undefined) return <None>None yet</None>;
  const [word, tone] = resultOf(last);
  const took = tookOf(last);
  return (
    <>
      <Badge tone={tone} plain>
        {word}
      </Badge>
      <div class="detail">
        <Ago at={timeOf(last)} />
        {took !== "" && <span class="wide-only">, took {took}</span>}
      </div>
      {tone === "critical" && schedule.LastSuccess !== undefined && (
        <div class="detail">
          Last success <Ago at={schedule.LastSuccess} />
        </div>
      )}
    </>
  );
}
