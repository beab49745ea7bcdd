/** Lists volumes with their homes, sizes and last backups, and says how to get a lost one back. */

import type { JSX } from "preact";
import type { OldCopyReport, VolumeReport } from "../../../shared/domain/api/volume-report.ts";
import type { LiveService } from "../../../shared/features/live/protocol.ts";
import type { BackupSummary } from "../../../shared/features/volume-backups/backup-report.ts";
import { link } from "../../address-client.ts";
import { nodes } from "../../cluster.ts";
import { formatMoment } from "../../format.ts";
import { Badge } from "../../parts/badge.tsx";
import { Card } from "../../parts/card.tsx";
import { Choice } from "../../parts/choice.tsx";
import { Sentences } from "../../parts/command.tsx";
import { Table } from "../../parts/table.tsx";
import { type Answer, useAnswer } from "../answer-client.ts";
import { Ago, NodeLink, None, ServiceLink, Unanswered, useFirst } from "../lists.tsx";
import { scheduleText } from "../schedules/schedule-words.ts";
import { Size } from "./size.tsx";
import { type VolumeRow, volumeRows } from "./volume-rows.ts";

/** The live state has no volumes, so the page asks again after this time. */
const REFRESH_MS = 10_000;

export function useVolumes(changed: unknown, service?: string): Answer<readonly VolumeReport[]> {
  const ready = nodes.all.value.filter(({ state }) => state === "ready").length;
  const query = service === undefined ? "" : (`?service=${encodeURIComponent(service)}` as const);
  return useAnswer(`/skep/v1/volumes${query}`, `${ready} ${changed}`, REFRESH_MS);
}

/** Draws nothing for services without volumes. */
export function VolumesOf({
  services,
}: {
  readonly services: readonly LiveService[];
}): JSX.Element | null {
  const names = services.map(({ name }) => name);
  const versions = services.reduce((sum, { version }) => sum + version, 0);
  const { value = [], problem } = useVolumes(versions, names.length === 1 ? names[0] : undefined);
  const own = value.filter(({ Services }) => Services.some((name) => names.includes(name)));
  if (own.length === 0 && problem === undefined) return null;
  return (
    <Card title="Volumes" aside={<a href={link("/volumes")}>All volumes</a>} flush>
      {problem === undefined ? (
        <VolumeTable rows={volumeRows(own)} />
      ) : (
        <Unanswered what="The volumes" problem={problem} />
      )}
    </Card>
  );
}

export function VolumeTable({ rows }: { readonly rows: readonly VolumeRow[] }): JSX.Element {
  const [shown, more] = useFirst(rows, "volume");
  return (
    <>
      <Table
        caption="Volumes"
        class="listing volumes"
        columns={[
          "Volume",
          "State",
          ["Home", "wide-only"],
          ["Used by", "wide-only"],
          "Backup",
          ["Size", "number wide-only"],
        ]}
      >
        {shown.map((row) => (
          <Row key={`${row.volume.Name} ${row.volume.NodeID}`} row={row} />
        ))}
      </Table>
      {more}
    </>
  );
}

function Row({ row }: { readonly row: VolumeRow }): JSX.Element {
  const { volume, state, notes, advice } = row;
  const { Name, Node, Services, Backup, OldCopies = [] } = volume;
  const hasNotes = notes.length > 0 || advice !== undefined;
  return (
    <>
      <tr class={hasNotes ? "continued" : undefined}>
        <th scope="row">
          <strong>{Name}</strong>
          {Node !== "" && <div class="detail narrow-only">On {Node}</div>}
        </th>
        <td>
          <Badge tone={state.tone} plain>
            {state.word}
          </Badge>
        </td>
        <td class="wide-only">
          {Node === "" ? <None /> : <NodeLink name={Node} />}
          {OldCopies.map((copy) => (
            <OldCopy key={`${copy.Node} ${copy.Name}`} copy={copy} />
          ))}
        </td>
        <td class="wide-only">
          <span class="links">
            {Services.map((name) => (
              <ServiceLink key={name} name={name} />
            ))}
            {Services.length === 0 && <None>No service</None>}
          </span>
        </td>
        <td>
          <LastBackup backup={Backup} />
        </td>
        <td class="number wide-only">
          <Size row={row} />
        </td>
      </tr>
      {hasNotes && (
        <tr class="notes">
          <td colSpan={6}>
            <div class="note" data-tone={state.tone}>
              {notes.map((text) => (
                <p key={text}>
                  <Sentences text={text} />
                </p>
              ))}
              {advice !== undefined && <Choice advice={advice} />}
            </div>
          </td>
        </tr>
      )}
    </>
  );
}

function OldCopy({ copy: { Node, KeptUntil } }: { readonly copy: OldCopyReport }): JSX.Element {
  return (
    <div class="detail" title={KeptUntil && `Kept until ${formatMoment(Date.parse(KeptUntil))}`}>
      An old copy is on {Node}
    </div>
  );
}

function LastBackup({ backup }: { readonly backup: BackupSummary | undefined }): JSX.Element {
  if (backup === undefined) return <None>Not set up</None>;
  const { Last, Schedule, IsRunning } = backup;
  return (
    <>
      {Last === undefined ? "None yet" : <Ago at={Last.Time} />}
      <div class="detail wide-only">
        {IsRunning
          ? "A backup is running"
          : Schedule === ""
            ? "No schedule"
            : scheduleText(Schedule)}
      </div>
    </>
  );
}
