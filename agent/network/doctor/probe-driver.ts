/** Sends probes from the host's network namespace, and from those of containers. */
import { packageFile } from "../../../shared/node/package-file.ts";
import { Slots } from "../../../shared/node/slots.ts";
import type { CommandText } from "../kernel/commands/command-text.ts";
import { enterProcess, NetCommands } from "../kernel/commands/commands-driver.ts";
import type { NetworkModel } from "../model.ts";
import type { TaskProcess } from "../network.ts";
import { namespaceInode } from "../network-namespace-driver.ts";
import { type AskedFact, planQuestions, type Question } from "./containers.ts";
import type { Probe } from "./probe.ts";

const PROGRAM = packageFile("dist/agent/network/doctor/main.js");
const TRANSPORTS = ["udp", "tcp"] as const;
/** A firewall may drop only UDP, only TCP, or only DNS. */
const PEER_PROBES = [{}, { to: "table" }, { to: "node" }] as const;
/** Concurrent containers; each takes a process. */
const WIDTH = 4;

/** Adds the answer's time to each probe. Undefined: no answer. */
export async function probe<Sent extends Probe>(
  probes: readonly Sent[],
  place: NetCommands,
  signal: AbortSignal,
): Promise<readonly (Sent & { readonly ms: number | undefined })[]> {
  if (probes.length === 0) return [];
  // The program parses this as JSON, so no value can become a command.
  const input = JSON.stringify(probes) as CommandText;
  const answers = await place.must(process.execPath, [PROGRAM], signal, input);
  const times = JSON.parse(answers) as readonly (number | null)[];
  return probes.map((one, at) => ({ ...one, ms: times[at] ?? undefined }));
}

/** @param answering other nodes' addresses that answer the host */
export async function askFromContainers(
  model: NetworkModel,
  containers: readonly TaskProcess[],
  answering: readonly string[],
  signal: AbortSignal,
): Promise<readonly AskedFact[]> {
  const slots = new Slots(WIDTH);
  const questions = planQuestions(model, containers, answering);
  const asked = questions.map((one) => slots.run(signal, () => askFrom(one, signal)));
  return (await Promise.all(asked)).flat();
}

/** Empty: the container ended meanwhile. */
export async function askFrom(
  question: Question,
  signal: AbortSignal,
): Promise<readonly AskedFact[]> {
  const { network, pid, name, server, peer, neighbour, gateway } = question;
  const probes: readonly Probe[] = [
    { address: gateway, to: "node" },
    ...(name === "" ? [] : TRANSPORTS.map((transport) => ({ address: server, name, transport }))),
    ...(peer === undefined ? [] : PEER_PROBES.map((way) => ({ address: peer, ...way }))),
    ...(neighbour === undefined ? [] : [{ address: neighbour, to: "table" } as const]),
  ];
  const hasEnded = (): boolean => namespaceInode(pid) === undefined;
  try {
    const answers = await probe(probes, new NetCommands(enterProcess(pid)), signal);
    if (hasEnded()) return [];
    const lost = answers.filter(({ ms }) => ms === undefined);
    const answered = (address: string, to?: Probe["to"]): boolean =>
      !lost.some((one) => one.address === address && one.to === to);
    const reachesByUdp = (address: string): boolean =>
      answered(address) || answered(address, "table");
    return [
      {
        network,
        name,
        unanswered: lost.flatMap(({ transport }) => transport ?? []),
        reachesPeer: peer === undefined ? undefined : answered(peer, "node") && reachesByUdp(peer),
        reachesNeighbour: neighbour === undefined ? undefined : answered(neighbour, "table"),
        reachesHost: answers[0]?.ms !== undefined,
      },
    ];
  } catch (error) {
    if (hasEnded()) return [];
    throw error;
  }
}
