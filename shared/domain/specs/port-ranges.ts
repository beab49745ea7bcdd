/** Finds ranges in a list of ports: the API has one entry for each port of `-p 1-9:1-9`. */

export interface Mapping {
  readonly protocol: string;
  readonly targetPort: number;
  /** 0: not chosen yet, or chosen by each node. */
  readonly publishedPort: number;
}

/** Ports of one protocol, each with the next numbers after the one before. */
export type PortRange<Port> = readonly [Port, ...Port[]];

/** Sorted by protocol and number: a stack file's ports arrive in any order. */
export function rangesOf<Port extends Mapping>(ports: readonly Port[]): readonly PortRange<Port>[] {
  const ranges: [Port, ...Port[]][] = [];
  for (const port of ports.toSorted(byNumber)) {
    const range = ranges.at(-1);
    if (range !== undefined && continues(range, port)) range.push(port);
    else ranges.push([port]);
  }
  return ranges;
}

function byNumber(a: Mapping, b: Mapping): number {
  if (a.protocol !== b.protocol) return a.protocol < b.protocol ? -1 : 1;
  return a.publishedPort - b.publishedPort || a.targetPort - b.targetPort;
}

function continues({ 0: first, length }: PortRange<Mapping>, port: Mapping): boolean {
  return (
    port.protocol === first.protocol &&
    port.targetPort === first.targetPort + length &&
    port.publishedPort === (first.publishedPort === 0 ? 0 : first.publishedPort + length)
  );
}

/** Up to this many ports are shown one by one, in their own order. */
const MAX_LISTED = 16;

/** Such as `*:8080->80/tcp`, `*:16384-32768->16384-32768/udp`, or `80/tcp` without a number. */
export function portTexts(ports: readonly Mapping[], host = "*"): readonly string[] {
  const ranges = ports.length > MAX_LISTED ? rangesOf(ports) : ports.map((port) => [port] as const);
  return ranges.map(({ 0: { protocol, targetPort, publishedPort }, length }) => {
    const from = (first: number): string =>
      length === 1 ? `${first}` : `${first}-${first + length - 1}`;
    const target = `${from(targetPort)}/${protocol}`;
    return publishedPort === 0 ? target : `${host}:${from(publishedPort)}->${target}`;
  });
}
