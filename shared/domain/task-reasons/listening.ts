/** The reason of a site's task that has started, but accepts no connection yet. */

import type { WordsTable } from "./words-table.ts";

const MAX_PORTS = 5;

export interface ListeningReason {
  readonly kind: "not-listening";
  readonly port: number;
  /** The task listens on that port, but only at this address. */
  readonly address?: string;
  /** Without such an address: the ports on which the task listens instead. */
  readonly otherPorts?: readonly number[];
}

/** Where the node has seen the task listen instead. */
export interface Elsewhere {
  /** Other addresses with the awaited port. */
  readonly addresses: readonly string[];
  readonly ports: readonly number[];
}

export function notListening(port: number, elsewhere?: Elsewhere): ListeningReason {
  const { addresses = [], ports = [] } = elsewhere ?? {};
  const reason = { kind: "not-listening", port } as const;
  const address = addresses.find((one) => !isOnLoopback(one)) ?? addresses[0];
  if (address !== undefined) return { ...reason, address };
  return ports.length === 0 ? reason : { ...reason, otherPorts: ports.slice(0, MAX_PORTS) };
}

export function isOnLoopback(address: string): boolean {
  return /^(?:127\.|::1$)/.test(address);
}

/** A task's host name means its address on the stack's network, where no outside traffic arrives. */
export function listenAdvice(address: string): string {
  const advice = "make it listen on 0.0.0.0";
  return isOnLoopback(address)
    ? advice
    : `${advice}. For a server that listens on its host name, set HOSTNAME=0.0.0.0`;
}

/** A task that listens nowhere gets no advice: it starts slowly, or is about to crash. */
export const LISTENING_WORDS: WordsTable<ListeningReason> = {
  "not-listening": ({ port, address, otherPorts }) => {
    const waits = `does not listen on port ${port} yet`;
    if (address !== undefined) return `${waits}, except at ${address}; ${listenAdvice(address)}`;
    if (otherPorts === undefined) return waits;
    return `${waits}, only on ${otherPorts.join(", ")}; check the label skep.http`;
  },
};
