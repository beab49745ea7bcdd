/** Judges what the engines recorded. Times are milliseconds of the clock that all hosts share. */

/** One container, from its start to its end. */
export interface Life {
  readonly id: string;
  readonly service: string;
  readonly host: string;
  readonly startedMs: number;
  endedMs?: number;
  /** When each of a client's rows was acknowledged, by the row's id. */
  readonly rows: Map<string, number>;
}

/** One step of the scenario. It lasts until the next one begins. */
export interface Period {
  readonly what: string;
  readonly fromMs: number;
  /** Whether the step gives a reason to end a container that ran before it. */
  readonly mayEnd: (life: Life) => boolean;
}

export function nameOf({ service, id, host }: Life): string {
  return `${service} ${id.slice(0, 12)} on ${host}`;
}

/** Containers that were ended although nobody asked for it. */
export function unaskedEnds(lives: readonly Life[], periods: readonly Period[]): readonly string[] {
  return lives.flatMap((life) => {
    const { startedMs, endedMs } = life;
    if (endedMs === undefined) return [];
    const period = periods.findLast(({ fromMs }) => fromMs <= endedMs);
    // A client's replacement goes when the container that it replaces turns out to be alive.
    const isReplacement = life.service === "client" && startedMs > (period?.fromMs ?? endedMs);
    if (isReplacement || period?.mayEnd(life) === true) return [];
    const after = ((endedMs - (period?.fromMs ?? startedMs)) / 1000).toFixed(1);
    return [`${nameOf(life)} ended ${after} s after: ${period?.what ?? "its start"}`];
  });
}

export function secondServers(lives: readonly Life[], name = "db"): readonly string[] {
  const servers = lives.filter(({ service }) => service === name);
  servers.sort((a, b) => a.startedMs - b.startedMs);
  return servers.flatMap((later, at) =>
    servers
      .slice(0, at)
      .filter(({ endedMs }) => endedMs === undefined || endedMs > later.startedMs)
      .map((earlier) => `${nameOf(later)} started while ${nameOf(earlier)} ran`),
  );
}

export function lostRows(lives: readonly Life[], stored: ReadonlySet<string>): readonly string[] {
  return lives.flatMap((life) => {
    const lost = [...life.rows.keys()].filter((id) => !stored.has(id));
    return lost.length === 0
      ? []
      : [`${lost.length} rows of ${nameOf(life)} are lost: ${lost[0]}…`];
  });
}

export function wroteBetween({ rows }: Life, fromMs: number, toMs: number): boolean {
  return [...rows.values()].some((atMs) => atMs > fromMs && atMs < toMs);
}
