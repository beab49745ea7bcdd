/** Lists services with their state, their addresses and what they use. */

import type { JSX } from "preact";
import type { LiveService } from "../../../shared/features/live/protocol.ts";
import { formatShortBytes } from "../../../shared/util/size.ts";
import { shownAt, usageOf } from "../../cluster.ts";
import { formatCores, shortDigests } from "../../format.ts";
import { Badge } from "../../parts/badge.tsx";
import { Sentences } from "../../parts/command.tsx";
import { Table } from "../../parts/table.tsx";
import { serviceRows } from "../../problems.ts";
import { type ServiceRow, stateText } from "../../service-state.ts";
import { Ago, None, ServiceLink, useFirst } from "../lists.tsx";
import { type Summary, summaryOf } from "../overview/summary.ts";
import { isTrouble } from "../trouble-first.ts";
import { Addresses } from "./addresses.tsx";
import { capitalized, shortImage } from "./change-words.ts";

/** Redraws the caller once a second instead of on each change, because jumping rows can't be read. */
export function statesOf(isWanted: (service: LiveService) => boolean): Summary {
  const services = serviceRows.value.filter(({ service }) => isWanted(service));
  return summaryOf({ nodes: [], services, tasks: [], problems: [] });
}

/** A service that is well has no reason, but a problem such as a failed backup may name it. */
function reasonOf(row: ServiceRow): string {
  const { name, reason } = row.verdict;
  if (reason === "") return (isTrouble(row) && row.problems[0]?.title) || "";
  return reason.startsWith(name) ? reason : capitalized(reason);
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
          <Row key={row.service.id} state={row} />
        ))}
      </Table>
      {more}
    </>
  );
}

function Row({ state }: { readonly state: ServiceRow }): JSX.Element {
  const { service } = state;
  const { id, name, image, nextRunMs } = service;
  const [cpu, bytes] = usageOf("services", id) ?? [];
  const reason = reasonOf(state);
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
          {stateText(state)}
        </Badge>
        {reason !== "" && (
          <div class="detail reason wide-only">
            <Sentences text={shortDigests(reason)} />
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
        {bytes !== undefined && (
          <div class="detail narrow-only">{formatShortBytes(bytes)} memory</div>
        )}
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
