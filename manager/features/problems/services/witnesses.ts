/** Chooses the tasks whose output is read as evidence. */

import type { ServiceId, TaskId } from "../../../../shared/util/ids.ts";
import type { CheckedService } from "./service-check.ts";
import type { Troubled } from "./service-findings.ts";
import type { EvidenceScene, Trouble } from "./trouble.ts";

const MAX_WITNESSES = 100;

export class Witnesses {
  /** The tasks whose output the next pass wants. */
  ids: readonly TaskId[] = [];
  #awaited: ReadonlyMap<ServiceId, Trouble> = new Map();

  /** @param troubled the most important first */
  choose({ outputs }: EvidenceScene, troubled: readonly Troubled[]): void {
    this.ids = troubled.flatMap(({ trouble }) => trouble.witness ?? []).slice(0, MAX_WITNESSES);
    const unread = new Set(this.ids.filter((id) => !outputs.has(id)));
    const awaited = troubled.filter(
      ({ trouble }) => trouble.witness && unread.has(trouble.witness),
    );
    this.#awaited = new Map(awaited.map(({ service, trouble }) => [service.id, trouble]));
  }

  /**
   * A witness stays until a pass has used its output. A service may fail in every pass, and the
   * output of its newest task would then always come too late.
   */
  keptIn({ outputs }: EvidenceScene, checked: CheckedService): CheckedService {
    const { service, trouble } = checked;
    if (trouble?.witness === undefined || outputs.has(trouble.witness)) return checked;
    const awaited = this.#awaited.get(service.id);
    if (awaited?.witness === undefined) return checked;
    if (awaited.kind !== trouble.kind || awaited.specVersion !== trouble.specVersion)
      return checked;
    const { witness, evidence = {} } = awaited;
    return { ...checked, trouble: { ...trouble, witness, evidence } };
  }
}
