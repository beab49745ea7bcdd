/** What the scripted simulations do to a cluster. */

import { updateRequest } from "../../manager/api/requests.ts";
import type { Control } from "../../manager/control/control-server.ts";
import type { Store } from "../../manager/store/types.ts";
import { jsonBytes } from "../../shared/domain/api/json-bytes.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { Simulation } from "./simulation.ts";

/** Asks the leader until it has answered. */
export async function askLeader(
  { world, managers }: Simulation,
  call: (control: Control, signal: AbortSignal, store: Store) => Promise<unknown>,
): Promise<void> {
  let isDone = false;
  while (!isDone) {
    const leader = managers.leader?.process;
    leader?.life.enter(() => {
      if (leader.duties === undefined) return;
      call(leader.duties.control, new AbortController().signal, leader.store).then(
        () => {
          isDone = true;
        },
        (error: Error) => world.note(`the scenario's call failed: ${error.message}`),
      );
    });
    await world.sleep(500);
  }
}

export function setAvailability(
  simulation: Simulation,
  id: string,
  Availability: "active" | "pause" | "drain",
): Promise<void> {
  return askLeader(simulation, (control, signal, store) => {
    const node = store.view((tx) => tx.get("node", id as NodeId));
    const specJson = jsonBytes({ ...node?.spec, Availability });
    const versionIndex = node?.meta.versionIndex ?? 0;
    return control.writes.update(
      updateRequest({ kind: "node", id, versionIndex, specJson }),
      signal,
    );
  });
}

/** Cuts a manager or a worker off from all other machines. */
export function cutOff(
  { world, network, managers, services }: Simulation,
  name: string,
  forMs: number,
): void {
  world.note(`${name} is cut for ${Math.round(forMs)} ms`);
  const others = [...managers.hosts, ...(services?.agents ?? [])].filter(
    (one) => one.name !== name,
  );
  world.after(
    forMs,
    network.cut(others.flatMap((one) => [`${name}>${one.name}`, `${one.name}>${name}`])),
  );
}
