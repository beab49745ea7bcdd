/** Compares durable writes through Skep's API with those through etcd's. */
import { flag, type Values, whole, wholes } from "../../lib/options.ts";
import { declare } from "../../programs/program.ts";
import { type BenchCluster, startCluster } from "./cluster.ts";
import { type Etcd, startEtcd } from "./etcd.ts";
import { median, quantile } from "./quantile.ts";
import { type SkepApi, startSkepApi } from "./skep-api.ts";

const METHOD = `
Three clusters take turns, and all sync to the same disk. This process is the client of both APIs,
and checks at the end that each has every write that it acknowledged.

- Skep gets POST /configs/create with a new name, as from docker config create, over kept HTTP
  connections to the socket of the leader's skepd. The manager validates the JSON, checks that the
  name is free, and commits the config. Its members speak TLS with each other.
- Debian's etcd gets a Put of a new key, over one gRPC connection to the leader. It has no TLS.
- Skep's Raft alone has its writers in the leader's process, and no store. That is less work than
  etcd does, so it gets no ratio.
`;

const OPTIONS = {
  managers: wholes("the sizes of the clusters", [1, 3]),
  writers: wholes("the numbers of writers", [1, 16, 256, 1_000]),
  seconds: whole("the length of a round", 2),
  rounds: whole("how often each cluster takes its turn", 3),
  bytes: whole("the size of a value", 512),
  noEtcd: flag("leaves etcd out"),
};
type Settings = Values<typeof OPTIONS>;

const WARM_UP_WRITERS = [64, 1];

interface Result {
  readonly rate: number;
  readonly p50: number;
  readonly p99: number;
}

type Contender = (writers: number) => Promise<Result>;

function summary(latencies: number[], elapsedSeconds: number): Result {
  const sorted = latencies.sort((a, b) => a - b);
  const rate = sorted.length / elapsedSeconds;
  return { rate, p50: quantile(sorted, 0.5), p99: quantile(sorted, 0.99) };
}

function raftAlone(cluster: BenchCluster, { seconds, bytes }: Settings): Contender {
  return async (writers) => {
    const leader = await cluster.leader();
    const written = leader.next("written");
    leader.send({ kind: "write", writers, seconds, bytes });
    const { latencies, failure } = await written;
    if (failure !== "") throw new Error(failure);
    return summary(latencies, seconds);
  };
}

/** `check` throws unless the cluster has every write that it acknowledged. */
function through(name: string, api: Etcd | SkepApi, { seconds, bytes }: Settings) {
  let acknowledged = 0;
  const write: Contender = async (writers) => {
    const latencies: number[] = [];
    const startMs = performance.now();
    const writer = async (): Promise<void> => {
      while (performance.now() < startMs + seconds * 1000) {
        const since = performance.now();
        await api.put(bytes);
        latencies.push(performance.now() - since);
      }
    };
    await Promise.all(Array.from({ length: writers }, writer));
    acknowledged += latencies.length;
    return summary(latencies, (performance.now() - startMs) / 1000);
  };
  const check = async (): Promise<void> => {
    const stored = await api.stored();
    if (stored !== acknowledged) throw new Error(`${name} has ${stored} of ${acknowledged} writes`);
  };
  return { write, check };
}

async function inTurns(
  contenders: readonly Contender[],
  writers: number,
  repeats: number,
): Promise<Result[]> {
  const rounds: Result[][] = contenders.map(() => []);
  for (let round = 0; round < repeats; round++) {
    for (const [i, contender] of contenders.entries()) rounds[i]?.push(await contender(writers));
  }
  return rounds.map((results) => ({
    rate: median(results.map((one) => one.rate)),
    p50: median(results.map((one) => one.p50)),
    p99: median(results.map((one) => one.p99)),
  }));
}

function cells(result: Result | undefined): string {
  if (result === undefined) return "-".padStart(26);
  const { rate, p50, p99 } = result;
  return `${rate.toFixed(0).padStart(8)} ${p50.toFixed(2).padStart(8)} ${p99.toFixed(2).padStart(8)}`;
}

const running: { stop(): Promise<void> }[] = [];
let stopping: Promise<unknown> = Promise.resolve();

/** Also waits for an earlier call: after Ctrl-C the writers fail while the clusters still stop. */
function stopAll(): Promise<unknown> {
  stopping = Promise.all([stopping, ...running.splice(0).map((one) => one.stop())]);
  return stopping;
}

function kept<T extends (typeof running)[number] | undefined>(cluster: T): T {
  if (cluster !== undefined) running.push(cluster);
  return cluster;
}

async function compare(count: number, settings: Settings): Promise<void> {
  const raft = kept(await startCluster(count));
  const apis = [through("Skep", kept(await startSkepApi(count)), settings)];
  const etcd = settings.noEtcd ? undefined : kept(await startEtcd(count));
  if (etcd !== undefined) apis.push(through("etcd", etcd, settings));
  else if (!settings.noEtcd) console.log("etcd is not installed here: Debian has etcd-server");
  const contenders = [raftAlone(raft, settings), ...apis.map(({ write }) => write)];
  for (const writers of WARM_UP_WRITERS) for (const one of contenders) await one(writers);
  for (const writers of settings.writers) {
    const [alone, ours, theirs] = await inTurns(contenders, writers, settings.rounds);
    const ratio = ours && theirs ? `${(ours.rate / theirs.rate).toFixed(2)} x` : "-";
    const name = `${count} manager${count === 1 ? "" : "s"}`;
    const row = `${name.padEnd(11)} ${String(writers).padStart(7)}`;
    console.log([row, cells(ours), cells(theirs), ratio.padStart(11), cells(alone)].join(" | "));
  }
  for (const { check } of apis) await check();
}

function printHead({ bytes, rounds, seconds }: Settings): void {
  console.log("skep: POST /configs/create with a new name, at the socket of the leader's skepd");
  console.log("etcd: Put of a new key, over gRPC at the leader");
  console.log("raft: Skep's Raft alone, with the writers in the leader's process");
  console.log(`${bytes} B values, fsync on, median of ${rounds} rounds of ${seconds} s`);
  const heads = (name: string): string => `${name} /s   p50 ms   p99 ms`.padStart(26);
  const columns = [
    "writers".padStart(19),
    heads("skep"),
    heads("etcd"),
    "skep : etcd",
    heads("raft"),
  ];
  console.log(columns.join(" | "));
}

export const program = declare({
  needs: "debian",
  method: METHOD,
  options: OPTIONS,
  async run(settings, run) {
    run.atEnd(stopAll);
    printHead(settings);
    for (const count of settings.managers) {
      await compare(count, settings);
      await stopAll();
    }
  },
});
