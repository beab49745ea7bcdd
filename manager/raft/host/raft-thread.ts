/** Runs in the raft thread: connects disk, transport and loop. */
import { performance } from "node:perf_hooks";
import { systemClock, systemRng } from "../../../shared/node/clock.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import { STORE_FORMAT } from "../../store/format.ts";
import { NodeDisk } from "../log/adapters/node-disk.ts";
import { ANY_FORMAT } from "../log/state-format.ts";
import type { FromLoop, ToLoop } from "../loop-protocol.ts";
import type { RaftLoop } from "../node/raft-loop.ts";
import { startLoop } from "../node/start.ts";
import { type ConsensusOptions, DEFAULT_LOG_POLICY, DEFAULT_TIMING } from "../options.ts";
import type { CallJoin } from "../peers/adapters/join-client.ts";
import { TlsTransport } from "../peers/adapters/tls-transport.ts";

export type RaftThreadOptions = Omit<ConsensusOptions, "machine" | "logger" | "signal">;

/** The wall clock may jump. */
const steadyClock: Clock = {
  ...systemClock,
  now: () => performance.timeOrigin + performance.now(),
};

export interface RaftThread {
  /** Messages that come before the loop runs wait for it. */
  readonly handle: (message: ToLoop) => void;
  readonly started: Promise<void>;
}

export function startRaft(
  options: RaftThreadOptions,
  emit: (message: FromLoop) => void,
  logger: Logger,
  callJoin: CallJoin,
): RaftThread {
  let loop: RaftLoop | undefined;
  const early: ToLoop[] = [];
  const started = runRaft(options, emit, logger, callJoin).then((running) => {
    loop = running;
    for (const message of early) loop.handle(message);
  });
  const handle = (message: ToLoop): void => {
    if (loop === undefined) early.push(message);
    else loop.handle(message);
  };
  return { handle, started };
}

async function runRaft(
  options: RaftThreadOptions,
  emit: (message: FromLoop) => void,
  logger: Logger,
  callJoin: CallJoin,
): Promise<RaftLoop> {
  const { nodeId, clusterId, advertiseAddr, raftPort, tls, storeEntries = true } = options;
  const rng = systemRng();
  const clock = steadyClock;
  // This comes first, since the leader checks that a joining node is reachable.
  const transport = await TlsTransport.open({
    ...{ clusterId, nodeId, listenHost: hostOf(options.listenAddr), advertiseAddr, raftPort },
    ...{ tls, callJoin, clock, rng, logger },
  });
  try {
    return await startLoop({
      ...{ ...options, clock, rng, transport, emit, logger },
      disk: new NodeDisk(options.stateDir),
      defer: (run) => void setImmediate(run),
      format: storeEntries ? STORE_FORMAT : ANY_FORMAT,
      policy: options.logPolicy ?? DEFAULT_LOG_POLICY,
      timing: options.timing ?? DEFAULT_TIMING,
    });
  } catch (error) {
    await transport.stop();
    throw error;
  }
}

function hostOf(address: string): string {
  const match = /^(?:\[([^\]]+)\]|([^:]*)):\d+$/.exec(address);
  if (match !== null) return match[1] ?? match[2] ?? "";
  const message = `listenAddr is ${JSON.stringify(address)}, expected host:port`;
  throw new ClusterError("INVALID_ARGUMENT", message);
}
