/** Shows a node's disks, network and evidence. The live state lacks them, so the page asks. */

import type { JSX } from "preact";
import type { KnownPath } from "../../../shared/contract/lookup.ts";
import { type EvidenceState, evidenceLines } from "../../../shared/domain/verdict/evidence.ts";
import type { LiveNode } from "../../../shared/features/live/protocol.ts";
import { type NodeDisk, percentUsed } from "../../../shared/features/problems/disks-topic.ts";
import { formatDuration } from "../../../shared/util/duration.ts";
import { formatShortBytes } from "../../../shared/util/size.ts";
import { moment } from "../../address-client.ts";
import type { AnswerAt } from "../../api-client.ts";
import { Badge } from "../../parts/badge.tsx";
import { Card } from "../../parts/card.tsx";
import { Sentences } from "../../parts/command.tsx";
import { Fact, Facts, Stat } from "../../parts/facts.tsx";
import { Meter } from "../../parts/meter.tsx";
import type { Tone } from "../../service-state.ts";
import { type Answer, useAnswer } from "../answer-client.ts";

interface NodeProps {
  readonly node: LiveNode;
}

const DISK_NAMES = {
  engine: "The engine's disk",
  images: "The images' disk",
  skepd: "skepd's disk",
} as const;
const POLL_MS = 10_000;

/** The managers keep no past of these answers. */
function usePresent<Path extends string>(
  path: KnownPath<"GET", Path>,
): Answer<AnswerAt<"GET", Path>> {
  return useAnswer<Path>(moment.value === undefined ? path : undefined, undefined, POLL_MS);
}

export function DiskStats({ node }: NodeProps): JSX.Element {
  const { value, problem } = usePresent("/skep/v1/disks");
  const disks = value?.nodes[node.id] ?? [];
  if (disks.length === 0)
    return (
      <Stat name="Disk" value="–">
        <span title={problem}>not known</span>
      </Stat>
    );
  return (
    <>
      {disks.map((disk) => (
        <Disk
          key={disk.use}
          disk={disk}
          name={disks.length === 1 ? "Disk" : DISK_NAMES[disk.use]}
        />
      ))}
    </>
  );
}

function Disk({ disk, name }: { readonly disk: NodeDisk; readonly name: string }): JSX.Element {
  const { path, usedBytes, freeBytes } = disk;
  return (
    <Stat name={name} value={`${percentUsed(disk)}%`}>
      <span title={path}>
        used, <span class="nowrap">{formatShortBytes(freeBytes)} free</span>
      </span>
      <Meter used={usedBytes} whole={usedBytes + freeBytes} />
    </Stat>
  );
}

const EVIDENCE_TONES: Readonly<Record<EvidenceState, Tone>> = {
  ok: "good",
  failing: "critical",
  overdue: "warning",
  "not-checked": "idle",
};

export function EvidenceCard({ node }: NodeProps): JSX.Element | null {
  const { value, problem } = usePresent(`/skep/v1/nodes/${node.id}/evidence`);
  if (moment.value !== undefined) return null;
  // An earlier answer would show as green what nobody sees now.
  const lines = evidenceLines(problem === undefined ? (value?.evidence ?? []) : []);
  return (
    <Card title="Evidence">
      {problem !== undefined && <p class="muted">Not known: {problem}</p>}
      <Facts>
        {lines.map(({ what, state, ageMs, detail }) => (
          <Fact key={what} name={what}>
            <Badge tone={EVIDENCE_TONES[state]}>{state.replace("-", " ")}</Badge>{" "}
            {ageMs !== undefined && <span class="muted">worked {formatDuration(ageMs)} ago</span>}
            {detail !== undefined && (
              <div class="muted">
                <Sentences text={detail} />
              </div>
            )}
          </Fact>
        ))}
      </Facts>
    </Card>
  );
}

export function NetworkCard({ node }: NodeProps): JSX.Element {
  const inspected = usePresent(`/nodes/${node.id}`).value;
  const top = usePresent("/skep/v1/top?by=node");
  const traffic = top.value?.find(({ Name }) => Name === inspected?.Description?.Hostname);
  return (
    <Card title="Network">
      <Facts>
        <Fact name="Address">{node.addr || "Not known yet"}</Fact>
        {inspected?.ManagerStatus && <Fact name="Manager at">{inspected.ManagerStatus.Addr}</Fact>}
        {traffic && (
          <Fact name="Tasks' traffic">
            {formatShortBytes(traffic.NetworkRxBytes)} received,{" "}
            {formatShortBytes(traffic.NetworkTxBytes)} sent since they started
          </Fact>
        )}
        {top.problem !== undefined && <Fact name="Tasks' traffic">Not known: {top.problem}</Fact>}
      </Facts>
    </Card>
  );
}
