/** Follows a task's attempts to connect to one destination, through samples of its socket tables. */

export interface Socket {
  /** The address and port in the table's own notation, like `remote`. */
  readonly local: string;
  readonly remote: string;
  readonly isAnswered: boolean;
  readonly retransmissions: number;
}

export interface Streak {
  /** Counts the samples that had an unanswered attempt. */
  readonly sightings: number;
  readonly wasIdle: boolean;
  readonly isFailing: boolean;
  readonly known: ReadonlySet<string>;
}

const SOCKET = /^ *\d+: (\w+:\w+) (\w+:\w+) (\w\w) \w+:\w+ \w+:\w+ (\w+) /gm;
const SYN_SENT = "02";
const FAILING_SIGHTINGS = 3;
/** A busy server drops some first packets, but seldom this many of one connection. */
const MANY_RETRANSMISSIONS = 3;

/** @param tables the text of `/proc/net/tcp` and `tcp6` */
export function socketsByRemote(tables: string): ReadonlyMap<string, readonly Socket[]> {
  const sockets = [...tables.matchAll(SOCKET)].map(
    ([, local = "", remote = "", state, count = ""]): Socket => ({
      local,
      remote,
      isAnswered: state !== SYN_SENT,
      retransmissions: Number.parseInt(count, 16),
    }),
  );
  return Map.groupBy(sockets, ({ remote }) => remote);
}

/** Returns undefined if there is no reason to look at the destination again. */
export function nextStreak(
  last: Streak | undefined,
  sockets: readonly Socket[],
): Streak | undefined {
  // An attempt that gets its answer late counts as a new answer.
  const keyOf = ({ local, isAnswered }: Socket): string => `${local} ${isAnswered}`;
  const isNew = (socket: Socket): boolean => !last?.known.has(keyOf(socket));
  const answers = last !== undefined && sockets.some((one) => one.isAnswered && isNew(one));
  const waiting = sockets
    .filter((one) => !one.isAnswered && one.retransmissions > 0)
    .filter((one) => !answers || (isNew(one) && one.retransmissions >= MANY_RETRANSMISSIONS));
  if (waiting.length === 0) {
    // One sample may fall between two attempts.
    return last === undefined || last.wasIdle || answers ? undefined : { ...last, wasIdle: true };
  }
  const sightings = (last?.sightings ?? 0) + 1;
  // An old attempt proves nothing: it stays bound to its first task, even if that one has left.
  const isProven = sightings >= FAILING_SIGHTINGS && waiting.some(isNew);
  const counted = sockets.filter((one) => one.isAnswered || one.retransmissions > 0);
  return {
    sightings,
    wasIdle: false,
    isFailing: isProven || last?.isFailing === true,
    known: new Set(counted.map(keyOf)),
  };
}
