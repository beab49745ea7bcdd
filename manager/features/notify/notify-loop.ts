/** The leader's duty: tells each receiver of the cluster's problems and deploys. */
import type { Receiver } from "../../../shared/domain/objects.ts";
import type { ProblemSource } from "../../api/problem-source.ts";
import { onChange } from "../../store/on-change.ts";
import { type CourierPorts, startCourier } from "./courier-loop.ts";
import { isLostQuorum } from "./lost-quorum.ts";
import type { Situation } from "./outbox.ts";
import { deploysAfter, managerName, problemsFor } from "./situation.ts";

export function startNotifying(
  ports: CourierPorts,
  source: ProblemSource,
  signal: AbortSignal,
): void {
  const { store, consensus } = ports;
  /** By the receiver's id: an index after which no deploy was found. It saves a scan per pass. */
  const searched = new Map<string, number>();
  onChange(
    store,
    ({ table, kind }) =>
      kind === "create" && (table === "specRevision" || table === "stackVersion"),
    () => searched.clear(),
    signal,
  );
  const deploysFor = ({ id, wantsDeploys }: Receiver, index: number): Partial<Situation> => {
    if (!wantsDeploys || searched.get(id) === index) return {};
    const deploys = store.view((tx) => deploysAfter(tx, index));
    if (deploys.list.length === 0) searched.set(id, index);
    return { deploys };
  };
  startCourier(
    ports,
    {
      read: ({ outbox }) => outbox,
      change: ({ id }, change) =>
        store.update((tx) => {
          const stored = tx.get("receiver", id);
          if (stored) tx.update("receiver", { ...stored, outbox: change(stored.outbox) });
        }, signal),
      look: () => {
        if (!source.isSettled()) return undefined;
        const { cluster, problems: all } = source.list();
        const problems = all.filter((problem) => !isLostQuorum(problem));
        const manager = store.view((tx) => managerName(tx, consensus.status()));
        return (receiver, outbox) => ({
          cluster,
          manager,
          problems: problemsFor(receiver, outbox, problems),
          ended: source.ended(),
          verdicts: () => source.verdicts(),
          ...deploysFor(receiver, outbox.deploysIndex),
        });
      },
    },
    signal,
  );
}
