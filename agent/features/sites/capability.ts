/** Serves the sites on an edge. A node that gets no orders runs no process and no timer for it. */
import { join } from "node:path";
import type { Rows } from "../../../shared/domain/topic.ts";
import { CERTIFICATES_TOPIC } from "../../../shared/features/sites/certificates-topic.ts";
import { SITES_TOPIC } from "../../../shared/features/sites/sites-topic.ts";
import { clearFailures, noteLeftOut } from "../../../shared/node/loop-health.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import type { Capability, CapabilityNode, RunningCapability } from "../../capability/capability.ts";
import { openProbe } from "../../capability/probe.ts";
import type { SkepdConfig } from "../../config/config-schema.ts";
import { dialDirectly } from "../../sockets/dial/dial-driver.ts";
import type { RequestSink } from "../logs/request-log-driver.ts";
import { EdgeLoop } from "./edge-loop.ts";
import { edgeFindings } from "./findings.ts";
import { EdgeFirewall } from "./firewall-driver.ts";
import { STANDARD_PORTS } from "./haproxy/configuration.ts";
import { Program, type ProgramOptions } from "./haproxy/program-driver.ts";
import { type Orders, parseCertificateOrder, parseSitesOrder, rowsParser } from "./orders.ts";
import { Reports } from "./reports.ts";
import { removeSavedOrders, SavedOrders } from "./saved-orders-loop.ts";
import { edgeFamilies } from "./traffic.ts";

export function edge(requests: RequestSink): Capability {
  return { name: "edge", start: (node) => startEdge(node, {}, requests) };
}

const ROUTING = { name: "routing the sites" };

type Roots = Pick<SkepdConfig, "dataRoot" | "execRoot">;

const savedIn = ({ dataRoot }: Roots): string => join(dataRoot, "swarm", "edge");
const runningIn = ({ execRoot }: Roots): string => join(execRoot, "edge");

/**
 * Ends HAProxy and deletes the keys on a node that is in no cluster. A locked node, or one whose
 * certificate has expired, leaves its cluster while this capability does not run.
 */
export async function removeEdge(roots: Roots): Promise<void> {
  const options = { folder: runningIn(roots), ports: STANDARD_PORTS, namespacePid: undefined };
  await Promise.all([removeSavedOrders(savedIn(roots)), new Program(options).removeAll()]);
}

/** Tests choose the ports and the program. */
export type EdgeChoices = Partial<Pick<ProgramOptions, "ports" | "programFolders">>;

export async function startEdge(
  node: CapabilityNode,
  choices: EdgeChoices = {},
  requests?: RequestSink,
): Promise<RunningCapability> {
  const { config, kernel, session, logger } = node;
  const skip = (key: string, err: string): void =>
    logger.warn({ key, err }, "the edge has skipped an order that it cannot use");
  const parseSites = rowsParser(parseSitesOrder, skip);
  const parseCertificates = rowsParser(parseCertificateOrder, skip);
  const saved = new SavedOrders({ ...node, folder: savedIn(config) });
  const loaded = await saved.load();
  let orders: Orders = {
    sites: loaded.sites && parseSites(loaded.sites),
    certificates: loaded.certificates && parseCertificates(loaded.certificates),
  };
  let hasLeadersSites = false;
  const take = (part: Partial<Orders>): void => {
    orders = { ...orders, ...part };
    if (orders.sites === undefined) return;
    saved.save(orders);
    loop.order(orders, hasLeadersSites || orders.certificates !== undefined);
  };
  const takeSites = (rows: Rows<object>): void => {
    hasLeadersSites = true;
    const sites = parseSites(rows);
    const neededBy = [...rows.keys()].filter((key) => !sites.has(key)) as ServiceId[];
    if (neededBy.length === 0) clearFailures(ROUTING);
    else
      noteLeftOut({ ...ROUTING, neededBy }, "the edge cannot use an order. skepd's log says why");
    take({ sites });
  };
  const reports = new Reports(
    session.topics.follow(SITES_TOPIC, takeSites),
    session.topics.follow(CERTIFICATES_TOPIC, (rows) =>
      take({ certificates: parseCertificates(rows) }),
    ),
    (problem) => logger.warn({ problem }, "the edge has a problem"),
  );
  const program = new Program({
    folder: runningIn(config),
    ports: STANDARD_PORTS,
    namespacePid: kernel?.namespace.pid,
    ...choices,
  });
  const firewall = new EdgeFirewall(kernel, node.signal);
  const loop = new EdgeLoop({
    ...node,
    program,
    reports,
    requests,
    dial: kernel?.dial ?? dialDirectly,
    firewall,
    firewallMemory: saved,
    probe: openProbe(node, "site"),
  });
  return {
    // An HAProxy that has outlived skepd must keep its tasks, so the model comes first.
    run: async () => take({}),
    apply: (change) => loop.apply(change),
    async diagnose() {
      const report = loop.status.state;
      if (report === undefined) return [];
      const closed = await firewall.readClosedPorts();
      return edgeFindings({
        report,
        sites: loop.status.figures.length,
        unsaved: saved.failure,
        closed,
      });
    },
    metrics() {
      const { state } = loop.status;
      return state === undefined
        ? []
        : edgeFamilies(state.state === "running", loop.status.figures);
    },
    async prepareStop(why) {
      if (why === "shutdown" || why === "leave") await loop.giveNotice();
    },
    async stop(why) {
      clearFailures(ROUTING);
      try {
        await Promise.all([loop.close(), saved.close()]);
      } finally {
        if (why === "leave") await removeEdge(config);
        await firewall.removeCounters();
      }
    },
  };
}
