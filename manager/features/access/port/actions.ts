/** The leader's actions for `skep access listen`. */
import { hostnameOf } from "../../../../shared/domain/nodes/hostname.ts";
import type { AccessPort, Node } from "../../../../shared/domain/objects.ts";
import {
  DEFAULT_ACCESS_PORT,
  type ManagerPort,
  type PortStatus,
} from "../../../../shared/features/access/api.ts";
import type { PortReport } from "../../../../shared/features/access/port-topic.ts";
import { parseHostName, respellHostName } from "../../../../shared/features/sites/host-name.ts";
import { fingerprintOfCa } from "../../../../shared/node/fingerprint.ts";
import { compareNames } from "../../../../shared/util/compare-names.ts";
import {
  boolean,
  conform,
  integer,
  list,
  object,
  onlyKnown,
  refuse,
  show,
  string,
} from "../../../../shared/util/document.ts";
import { portOf } from "../../../../shared/util/host-port.ts";
import { formatIp, parseIp } from "../../../../shared/util/ip.ts";
import { isSame } from "../../../../shared/util/is-same.ts";
import { ACCESS_PORTS } from "../../../api/access-ports.ts";
import type { AnsweringAction, ClusterAction } from "../../../api/action.ts";
import { bareAddress } from "../../../api/json.ts";
import { onlyCluster } from "../../../store/the-cluster.ts";
import type { ReadTx } from "../../../store/types.ts";
import { beginTeams, type WithCa } from "../logins/ca.ts";

const SETTINGS = object({
  Port: integer(1, 65_535),
  Names: list(string),
  RemoveNames: list(string),
  NewCA: boolean,
});
const MAX_NAMES = 50;

/** Returns the spelling of a host's name or address for a certificate, or undefined. */
export function certifiedName(typed: string): string | undefined {
  const ip = parseIp(typed.replace(/^\[(.*)\]$/, "$1"));
  if (ip !== undefined) return formatIp(ip);
  const name = respellHostName(typed);
  return parseHostName(name) ?? (/^[a-z][a-z0-9-]{0,62}$/.test(name) ? name : undefined);
}

function parseName(typed: string): string {
  const expected = "expected a host's name or address, like cluster.example.com";
  return certifiedName(typed) ?? refuse("Names", `${show(typed)}: ${expected}`);
}

export const openPort: ClusterAction = (document) => {
  const { given, ca } = document as WithCa;
  const settings = onlyKnown(conform(given, SETTINGS, ""), SETTINGS.fields);
  const [added = [], removed = []] = [settings.Names, settings.RemoveNames].map((names) =>
    names?.map(parseName),
  );
  return (tx) => {
    const before: AccessPort | undefined = onlyCluster(tx).accessPort;
    const port = settings.Port ?? before?.port ?? DEFAULT_ACCESS_PORT;
    const kept = (before?.names ?? []).filter((name) => !removed.includes(name));
    const names = [...new Set([...kept, ...added])];
    if (names.length > MAX_NAMES) refuse("Names", `expected at most ${MAX_NAMES}`);
    if (managersOf(tx).some(({ manager }) => portOf(manager?.addr ?? "") === port)) {
      refuse("Port", `${port} is the cluster's own port, expected another`);
    }
    if (isSame(before, { port, names }) && settings.NewCA !== true) return [];
    beginTeams(tx, ca, { accessPort: { port, names }, ...(settings.NewCA && { accessCa: ca }) });
    return [];
  };
};

export const closePort: ClusterAction = () => (tx) => {
  const { accessPort, ...cluster } = onlyCluster(tx);
  if (accessPort !== undefined) tx.update("cluster", cluster);
  return [];
};

/** Writes nothing. */
export const showPort: AnsweringAction<PortStatus> =
  () =>
  (tx, _now, { views }) => {
    const { accessPort, accessCa } = onlyCluster(tx);
    const reportOf = views.read(ACCESS_PORTS);
    const managers = managersOf(tx).map((node) => statusOf(node, reportOf?.(node.id)));
    const answer: PortStatus = {
      Port: accessPort?.port,
      Names: accessPort?.names ?? [],
      Fingerprint: accessCa && fingerprintOfCa(accessCa.certPem),
      Managers: managers.sort((a, b) => compareNames(a.Node, b.Node)),
    };
    return { answer };
  };

function managersOf(tx: ReadTx): readonly Node[] {
  return tx.by("node", "role", "manager");
}

function statusOf(node: Node, report: PortReport | undefined): ManagerPort {
  const { names = [], error } = report ?? {};
  const told = report === undefined ? "unknown" : error === undefined ? "listening" : "failed";
  return {
    ID: node.id,
    Node: hostnameOf(node),
    Address: bareAddress(node.manager?.addr ?? node.status.addr),
    State: node.status.state === "down" ? "down" : told,
    Error: error,
    Names: names,
  };
}
