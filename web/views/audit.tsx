/** `/audit` lists who changed what, who entered a task, and who was refused. */

import type { JSX } from "preact";
import { AUDIT_PATH, type AuditEntry, type AuditReport } from "../../shared/features/audit/api.ts";
import { detailsOf, headlineOf } from "../../shared/features/audit/words.ts";
import { DAY_SECONDS } from "../../shared/util/time-units.ts";
import { moment } from "../address-client.ts";
import { formatCount } from "../format.ts";
import { Badge } from "../parts/badge.tsx";
import { Card } from "../parts/card.tsx";
import { Sentences } from "../parts/command.tsx";
import { Empty } from "../parts/empty.tsx";
import { PageHeader } from "../parts/page-header.tsx";
import { Table } from "../parts/table.tsx";
import { Search } from "../search.tsx";
import { useAnswer } from "./answer-client.ts";
import { Ago, isFound, Unanswered, useFirst } from "./lists.tsx";

const MAX_RECORDS = 1_000;
const REFRESH_MS = 5_000;

export function AuditView(): JSX.Element {
  const until =
    moment.value === undefined ? "" : (`&until=${(moment.value / 1_000).toFixed(3)}` as const);
  const path = `${AUDIT_PATH}?limit=${MAX_RECORDS}${until}` as const;
  const { value, problem } = useAnswer(path, undefined, REFRESH_MS);
  const records = value?.Records.toReversed() ?? [];
  const found = records.filter((one) =>
    isFound(one.Who, one.From, headlineOf(one), ...one.Stacks, ...detailsOf(one)),
  );
  const [shown, more] = useFirst(found, "record");
  return (
    <div class="view">
      <PageHeader title="Audit" summary={value && summaryOf(value)}>
        {records.length > 0 && <Search label="Find records" />}
      </PageHeader>
      {value === undefined ? (
        <Unanswered what="The audit" problem={problem} />
      ) : value.KeepSeconds === undefined ? (
        <Empty icon="audit" title="The audit is off" command="skep audit --keep 90d">
          It records who changes what, who enters a task, and who is refused.
        </Empty>
      ) : (
        <Card flush>
          {found.length === 0 ? (
            <Empty title={records.length === 0 ? "No records yet" : "No record matches"} />
          ) : (
            <Table caption="Audit records" class="listing" columns={["When", "Who", "What"]}>
              {shown.map((entry) => (
                <Row key={entry.ID} entry={entry} />
              ))}
            </Table>
          )}
          {more}
        </Card>
      )}
    </div>
  );
}

function summaryOf({ KeepSeconds, Records, Older }: AuditReport): string | undefined {
  if (KeepSeconds === undefined) return undefined;
  const kept = `Records stay for ${formatCount(Math.floor(KeepSeconds / DAY_SECONDS), "day")}`;
  if (Older === 0) return kept;
  return `${kept}. These are the newest ${formatCount(Records.length, "record")}; skep audit has all`;
}

function Row({ entry }: { readonly entry: AuditEntry }): JSX.Element {
  return (
    <tr>
      <td>
        <Ago at={entry.Time} />
      </td>
      <th scope="row">
        <span>{entry.Who}</span>
        <div class="detail">{entry.From}</div>
      </th>
      <td>
        {headlineOf(entry)}{" "}
        {entry.Refusal !== undefined && (
          <Badge tone="warning" plain>
            Refused
          </Badge>
        )}
        {detailsOf(entry).map((line) => (
          <div key={line} class="detail">
            <Sentences text={line} />
          </div>
        ))}
      </td>
    </tr>
  );
}
