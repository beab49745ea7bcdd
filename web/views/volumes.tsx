/** `/volumes` lists the local volumes with their homes and backups, and their moves. */
import type { JSX } from "preact";
import type { MoveReport } from "../../shared/features/volume-moves/move-report.ts";
import { formatDuration } from "../../shared/util/duration.ts";
import { formatShortBytes } from "../../shared/util/size.ts";
import { formatCount } from "../format.ts";
import { Badge } from "../parts/badge.tsx";
import { Card } from "../parts/card.tsx";
import { Empty } from "../parts/empty.tsx";
import { PageHeader } from "../parts/page-header.tsx";
import { Table } from "../parts/table.tsx";
import { Search } from "../search.tsx";
import { useAnswer } from "./answer-client.ts";
import { Ago, isFound, ProblemsNow, Unanswered, useFirst } from "./lists.tsx";
import { troubleText } from "./trouble-first.ts";
import { CAUSES, STEPS, volumeRows } from "./volumes/volume-rows.ts";
import { useVolumes, VolumeTable } from "./volumes/volume-table.tsx";

const REFRESH_MS = 3_000;

export function VolumesView(): JSX.Element {
  const moves = useAnswer("/skep/v1/volume-moves", undefined, REFRESH_MS);
  const { value, problem } = useVolumes(moves.value?.map(({ Step }) => Step).join());
  const rows = volumeRows(value ?? [], moves.value);
  const found = rows.filter(({ volume }) => isFound(volume.Name, volume.Node, ...volume.Services));
  const saved = rows.filter(({ volume }) => volume.Backup?.Last !== undefined).length;
  const summary = `${formatCount(rows.length, "volume")}, ${saved || "none"} with a backup${troubleText(rows.map(({ state }) => state))}`;
  const foundMoves = moves.value?.filter(({ Volumes, From, To, Services }) =>
    isFound(...Volumes, From, To, ...Services),
  );
  return (
    <div class="view">
      <PageHeader title="Volumes" summary={rows.length > 0 && summary}>
        {rows.length > 0 && <Search label="Find volumes" placeholder="Volume, node or service" />}
      </PageHeader>
      <ProblemsNow kinds={["waiting-volume", "left-data", "failed-backup", "restore-on-loss"]} />
      {value === undefined ? (
        <Unanswered what="The volumes" problem={problem} />
      ) : rows.length === 0 ? (
        <Empty
          icon="volume"
          title="No volumes yet"
          command="docker service create --name db --mount source=db-data,target=/data redis"
        >
          A volume gets a home on the node where its first task runs, and its service stays with it.
        </Empty>
      ) : (
        <Card flush>
          {found.length === 0 ? <Empty title="No volume matches" /> : <VolumeTable rows={found} />}
        </Card>
      )}
      {foundMoves !== undefined && foundMoves.length > 0 && (
        <Moves moves={foundMoves.toReversed()} />
      )}
      {value !== undefined && moves.problem !== undefined && (
        <Unanswered what="The moves" problem={moves.problem} />
      )}
    </div>
  );
}

function Moves({ moves }: { readonly moves: readonly MoveReport[] }): JSX.Element {
  const [shown, more] = useFirst(moves, "move", 10);
  return (
    <Card title="Moves and restores" flush>
      <Table
        caption="Moves and restores"
        class="listing"
        columns={["Volume", "State", ["From and to", "wide-only"], ["Why", "wide-only"], "Began"]}
      >
        {shown.map((move) => (
          <Move key={move.ID} move={move} />
        ))}
      </Table>
      {more}
    </Card>
  );
}

function Move({ move }: { readonly move: MoveReport }): JSX.Element {
  const { Volumes, From, To, Cause, Step, Bytes, BytesDone, DowntimeMs, CreatedAt } = move;
  const [word, tone] = STEPS[Step];
  const downtime =
    DowntimeMs !== undefined && `The tasks were down for ${formatDuration(DowntimeMs)}`;
  return (
    <tr>
      <th scope="row">
        <strong>{Volumes.join(", ")}</strong>
      </th>
      <td>
        <Badge tone={move.TaskError === undefined ? tone : "critical"} plain>
          {word}
        </Badge>
        {(Step === "copying" || Step === "finishing") && Bytes > 0 && (
          <label class="progress" data-tone={tone}>
            {formatShortBytes(BytesDone)} of {formatShortBytes(Bytes)}
            <progress max={Bytes} value={BytesDone} />
          </label>
        )}
        <div class="detail">{move.Error ?? move.TaskError ?? move.Waits ?? downtime}</div>
      </td>
      <td class="wide-only">
        {Cause === "restore" ? "backup" : From} → {To}
      </td>
      <td class="wide-only">{CAUSES[Cause]}</td>
      <td>
        <Ago at={CreatedAt} />
      </td>
    </tr>
  );
}
