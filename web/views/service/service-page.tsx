/** Shows one service: its state and the reason, its charts, tasks, spec and versions. */

import type { JSX } from "preact";
import { describeVerdict } from "../../../shared/domain/verdict/verdict.ts";
import type { LiveService } from "../../../shared/features/live/protocol.ts";
import { link, moment } from "../../address-client.ts";
import { shownAt, taskName } from "../../cluster.ts";
import { shortDigests } from "../../format.ts";
import { canAct } from "../../live-client.ts";
import { Badge } from "../../parts/badge.tsx";
import { Sentences } from "../../parts/command.tsx";
import { Icon } from "../../parts/icon.tsx";
import { PageHeader } from "../../parts/page-header.tsx";
import { ProblemCards } from "../../parts/problem-card.tsx";
import { problems } from "../../problems.ts";
import { isJob, isScheduled, type ServiceRow, stateText } from "../../service-state.ts";
import { rowOf } from "../../standings.ts";
import { Ago, stackPath } from "../lists.tsx";
import { Runs } from "../schedules/runs.tsx";
import { tasksOf } from "../service-tasks.ts";
import { VolumesOf } from "../volumes/volume-table.tsx";
import { Actions } from "./actions.tsx";
import { Activity } from "./activity.tsx";
import { Addresses } from "./addresses.tsx";
import { Versions } from "./history.tsx";
import { LastFailure } from "./last-failure.tsx";
import { followsLoad, LoadPanel } from "./load-panel.tsx";
import { lastFailure, slotRows } from "./slots.ts";
import { SlotsTable } from "./slots-table.tsx";
import { Spec } from "./spec.tsx";
import { UpdatePanel } from "./update-panel.tsx";
import { Waiting } from "./waiting.tsx";

export function ServicePage({ service }: { readonly service: LiveService }): JSX.Element {
  const tasks = tasksOf(service);
  const rows = slotRows(service, tasks, taskName);
  const state = rowOf(service, problems.value);
  const failed = lastFailure(tasks, state, shownAt.value);
  const isLive = moment.value === undefined;
  return (
    <div class="view service">
      <Header service={service} state={state} slots={rows.length} />
      {state.verdict.reason !== "" && (
        <p class="text">
          <Sentences text={shortDigests(describeVerdict(state.verdict))} />
        </p>
      )}
      <ProblemCards problems={state.problems} />
      {failed !== undefined && <LastFailure key={failed.id} task={failed} />}
      {!isJob(service) && <UpdatePanel service={service} rows={rows} />}
      <Waiting service={service} rows={rows} />
      {!isJob(service) && <Activity service={service} state={state} />}
      {followsLoad(service) && isLive && <LoadPanel service={service} />}
      {/* The API has only the present runs and volumes, so a view of the past omits them. */}
      {isScheduled(service) && isLive && <Runs service={service} />}
      {(rows.length > 0 || !isJob(service)) && (
        <SlotsTable
          rows={rows}
          isCrashing={state.problems.some(({ kind }) => kind === "crash-loop")}
        />
      )}
      {isLive && <VolumesOf services={[service]} />}
      <Spec service={service} />
      <Versions service={service} />
    </div>
  );
}

interface HeaderProps {
  readonly service: LiveService;
  readonly state: ServiceRow;
  readonly slots: number;
}

function Header({ service, state, slots }: HeaderProps): JSX.Element {
  const { name, stack, image, nextRunMs } = service;
  return (
    <PageHeader
      title={name}
      parents={[["Services", "/services"], ...(stack ? [[stack, stackPath(stack)] as const] : [])]}
      state={
        <span class="row standing" data-service-state={state.tone}>
          <Badge tone={state.tone}>{stateText(state)}</Badge> {state.count}
        </span>
      }
      summary={
        <div class="links">
          <code title={image}>{shortDigests(image)}</code>
          <Addresses of={[service]} most={6} />
          {nextRunMs !== undefined && (
            <span>
              Next run <Ago at={nextRunMs} from={shownAt.value} />
            </span>
          )}
        </div>
      }
    >
      <a class="button" href={link(`/logs/${name}`)}>
        <Icon name="logs" /> Logs
      </a>
      {canAct.value && <Actions service={service} tasks={slots} />}
    </PageHeader>
  );
}
