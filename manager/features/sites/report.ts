/** Lists the routes and the edges, and says why a route does not answer. */

import { failsCheck } from "../../../shared/domain/labels/check-labels.ts";
import type { Service, Task } from "../../../shared/domain/objects.ts";
import { wakes } from "../../../shared/domain/specs/replica-range.ts";
import { servedSpec } from "../../../shared/domain/specs/served-spec.ts";
import { isStopped, stoppedText } from "../../../shared/domain/specs/stopped.ts";
import { isTerminal, isWanted } from "../../../shared/domain/task-state.ts";
import type { CertificateStatus } from "../../../shared/features/sites/certificate-report.ts";
import type { HostName } from "../../../shared/features/sites/host-name.ts";
import type { HttpReport, RouteReport } from "../../../shared/features/sites/http-report.ts";
import { redirectsOf, routesOf, taskPortsOf } from "../../../shared/features/sites/labels.ts";
import { ROOT_PATH } from "../../../shared/features/sites/route.ts";
import { placeOf } from "../../../shared/features/sites/route-text.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { compareNames } from "../../../shared/util/compare-names.ts";
import { edgesIn, sitesIn } from "../../store/sites.ts";
import { theCluster } from "../../store/the-cluster.ts";
import type { ReadTx } from "../../store/types.ts";
import type { ViewReader } from "../../topics/duty-views.ts";
import { certificatesOf } from "./certificates/status.ts";
import { ownerOf } from "./claims.ts";
import { closedWarnings, idleClaims, reportClaims } from "./closed-places.ts";
import { portConflicts } from "./edge-ports.ts";
import { EDGE_REPORTS, type EdgeReports } from "./edge-reports.ts";
import { edgeWarnings, statusOfEdge } from "./edges.ts";
import { isProtected } from "./rules/in-force.ts";
import {
  ruleWarnings,
  shownRules,
  silentEdgeWarnings,
  trustOf,
  usersProblem,
} from "./rules/report.ts";
import { planSite } from "./site-order.ts";

export function reportHttp(tx: ReadTx, views: ViewReader, now: Instant): HttpReport {
  const reports = views.read(EDGE_REPORTS);
  const Trust = trustOf(tx);
  const claims = idleClaims(tx);
  const AccessLog = theCluster(tx)?.httpAccessLog === true;
  const settings = { ...reportClaims(claims), AccessLog, ...(Trust && { Trust }) };
  const sites = sitesIn(tx);
  if (sites.length === 0) return { Routes: [], Edges: [], ...settings, Warnings: [] };
  const Edges = edgesIn(tx)
    .map((node) => statusOfEdge(node, reports))
    .sort((a, b) => compareNames(a.Node, b.Node));
  const isServed = Edges.some(({ State }) => State === "running");
  const certificates = certificatesOf(tx, now, views);
  const Routes = sites
    .flatMap((service) => reportSite(tx, service, { reports, certificates, isServed, now }))
    .sort((a, b) => compareNames(a.Host, b.Host) || compareNames(a.Path, b.Path));
  const Warnings = [
    ...edgeWarnings(Edges),
    ...portConflicts(tx),
    ...(sites.some((site) => isProtected(tx, site)) ? silentEdgeWarnings(Edges) : []),
    ...sites.flatMap((service) => ruleWarnings(tx, service)),
    ...closedWarnings(tx, claims),
  ];
  return { Routes, Edges, ...settings, Warnings };
}

interface Around {
  readonly reports: EdgeReports | undefined;
  readonly certificates: ReadonlyMap<HostName, CertificateStatus>;
  /** True if HAProxy runs on at least one edge. */
  readonly isServed: boolean;
  readonly now: Instant;
}

function reportSite(tx: ReadTx, service: Service, around: Around): readonly RouteReport[] {
  const spec = servedSpec(service);
  const tasks = tx.by("task", "service", service.id);
  const wanted = tasks.filter(isWanted);
  const reported = new Set([...(around.reports?.readyTasksOf(service.id).values() ?? [])].flat());
  const ready = wanted.filter(({ id }) => reported.has(id));
  const slotsOf = (some: readonly Task[]): number =>
    new Set(some.map(({ slot, nodeId }) => slot || nodeId)).size;
  const canary = planSite(tx, service, around.now).order?.canary;
  const ofService = {
    Service: spec.Name ?? "",
    ServiceID: service.id,
    ReadyTasks: slotsOf(ready),
    WantedTasks: slotsOf(wanted),
    ...(canary && { CanaryPercent: canary.percent }),
  };
  const problemOf = (place: string, own = ""): Pick<RouteReport, "Problem" | "TakenBy"> => {
    const owner = ownerOf(tx, place);
    if (owner?.id !== service.id) return takenBy(owner?.spec.Name ?? "");
    return { Problem: around.isServed ? own : "no edge runs HAProxy" };
  };
  const ofHost = (Host: HostName): Pick<RouteReport, "Host" | "Certificate"> => {
    const Certificate = around.certificates.get(Host);
    return { Host, ...(Certificate && { Certificate }) };
  };
  const [Rules, ofUsers] = [shownRules(tx, service), usersProblem(tx, service)];
  const ofTasks = ready.length > 0 ? "" : whyNoTask(tx, service, tasks);
  return [
    ...routesOf(spec).map((route) => ({
      ...ofHost(route.host),
      Path: route.path,
      ...ofService,
      Port: route.port,
      Protocol: route.protocol,
      ...(Rules && { Rules }),
      ...problemOf(placeOf(route), ofUsers ?? ofTasks),
    })),
    ...redirectsOf(spec).map(({ host, to }) => ({
      ...ofHost(host),
      Path: ROOT_PATH,
      ...ofService,
      RedirectTo: to,
      ...problemOf(host),
    })),
  ];
}

/** @param name empty if the caller does not see the service */
export function takenBy(name: string): Pick<RouteReport, "Problem" | "TakenBy"> {
  const owner = name === "" ? "a service of another stack" : `the service ${name}`;
  return { Problem: `it belongs to ${owner}`, TakenBy: name };
}

function whyNoTask(tx: ReadTx, service: Service, tasks: readonly Task[]): string {
  const { spec, waitsFor } = service;
  if (isStopped(service)) return stoppedText(spec.Name);
  if (waitsFor !== undefined) return waitsFor;
  const newest = tasks.toSorted((a, b) => b.meta.createdMs - a.meta.createdMs);
  const wanted = newest.filter(isWanted);
  if (service.scale?.isPinned && service.scale.replicas === 0) {
    const unpin = sh`skep autoscale unpin ${spec.Name ?? ""}`;
    return `the service is pinned at 0 replicas. To end that: ${unpin}`;
  }
  if (wanted.length === 0 && wakes(spec)) return "";
  const running = wanted.filter(({ status }) => status.state === "running");
  if (running.length > 0) {
    if (running.every(failsCheck)) return "its tasks run, but none passes its traffic check";
    const isOnIngress = ({ networks }: Task): boolean =>
      networks.some(({ networkId }) => tx.get("network", networkId)?.spec.Ingress === true);
    const replace = sh`docker service update --force ${spec.Name ?? ""}`;
    return running.some(isOnIngress)
      ? `its tasks run, but no edge reaches their port ${taskPortsOf(spec).join(" or ")}`
      : `its tasks started before it became a site, so no edge can reach them. Replace them: ${replace}`;
  }
  const [next] = wanted;
  if (next === undefined) return "the service has no tasks";
  const ended = newest.find(({ status }) => isTerminal(status.state));
  if (next.status.err === undefined && ended?.status.err !== undefined) {
    return `its last task failed: ${ended.status.err}`;
  }
  const { state, err } = next.status;
  return err ? `its task is ${state}: ${err}` : `its task is ${state}`;
}
