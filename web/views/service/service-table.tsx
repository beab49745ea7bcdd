/** Lists services with their state, their addresses and what they use. */
import type { JSX } from "preact";
import type { LiveService } from "../../../shared/features/live/protocol.ts";
import { formatShortBytes } from "../../../shared/util/size.ts";
import { services, shownAt, tasks, usageOf } from "../../cluster.ts";
import { formatCores, shortDigests } from "../../format.ts";
import { Badge } from "../../parts/badge.tsx";
import { Table } from "../../parts/table.tsx";
import { problems } from "../../problems.ts";
import { Ago, None, ServiceLink, useFirst } from "../lists.tsx";
import { isTrouble, type ServiceRow, type Summary, summaryOf } from "../overview/summary.ts";
import { Addresses } from "./addresses.tsx";
import { capitalized, shortImage } from "./change-words.ts";

/** Redraws the caller once a second instead of on each change, because jumping rows can't be read. */
export function statesOf(isWanted: (service: LiveService) => boolean): Summary {
  shownAt.value;
  services.ids.value;
  return summaryOf({
    nodes: [],
    services: services.peekAll().filter(isWanted),
    tasks: tasks.peekAll(),
    problems: problems.value,
  });
}

export function ServiceTable({ rows }: { readonly rows: readonly ServiceRow[] }): JSX.Element {
  const [shown, more] = useFirst(rows, "service");
  return (
    <>
      <Table
        caption="Services"
        class="listing services"
        columns={[
          "Service",
          "State",
          "Replicas",
          ["Addresses", "wide-only"],
          ["CPU", "number wide-only"],
          ["Memory", "number wide-only"],
        ]}
      >
        {shown.map((row) => (
          <Row key={row.service.id} {...row} />
        ))}
      </Table>
      {more}
    </>
  );
}

function Row({ service, ...state }: ServiceRow): JSX.Element {
  const { id, name, image, nextRunMs, waitsFor } = service;
  const [cpu, bytes] = usageOf("services", id) ?? [];
  const [problem] = isTrouble(state) ? state.problems : [];
  // The title of the service's own problem would only repeat the row's name and state.
  const reason =
    (problem?.title.startsWith(`${name} `) ? problem.cause : problem?.title) ?? waitsFor;
  return (
    <tr>
      <th scope="row">
        <ServiceLink name={name} />
        <div class="detail mono clip" title={shortDigests(image)}>
          {shortImage(image)}
        </div>
      </th>
      <td>
        <Badge tone={state.tone} plain>
          {state.word}
        </Badge>
        {reason !== undefined && (
          <div class="detail reason wide-only">
            {shortDigests(problem ? reason : capitalized(reason))}
          </div>
        )}
      </td>
      <td class="nowrap">
        {state.count ||
          (nextRunMs === undefined ? (
            <None />
          ) : (
            <span class="muted">
              <span class="wide-only">runs</span> <Ago at={nextRunMs} from={shownAt.value} />
            </span>
          ))}
      </td>
      <td class="wide-only">
        <Addresses of={[service]} most={2} otherwise={<None />} />
      </td>
      <td class="number nowrap wide-only">{cpu === undefined ? <None /> : formatCores(cpu)}</td>
      <td class="number nowrap wide-only">
        {bytes === undefined ? <None /> : formatShortBytes(bytes)}
      </td>
    </tr>
  );
}
