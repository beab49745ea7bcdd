/** Checks a service's routes against the cluster, and warns where no edge could serve them. */

import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { EXCEPTION_LABELS } from "../../../shared/features/sites/exception-labels.ts";
import { HTTP_LABEL, hasRoutes, routesOf } from "../../../shared/features/sites/labels.ts";
import { HTTPS_PORT } from "../../../shared/features/sites/route.ts";
import { RULE_LABELS } from "../../../shared/features/sites/rule-labels.ts";
import type { ServiceCheck, WrittenCheck } from "../../api/feature.ts";
import { edgesIn } from "../../store/sites.ts";
import type { ReadTx } from "../../store/types.ts";
import { checkClaims } from "./claims.ts";
import { closedWarnings, idleClaims } from "./closed-places.ts";
import { checkNewPorts, portConflicts } from "./edge-ports.ts";
import { EDGE_REPORTS, type EdgeReports } from "./edge-reports.ts";
import { edgeWarnings, statusOfEdge } from "./edges.ts";
import { checkRules } from "./rules/checks.ts";
import { exceptionWarnings, silentEdgeWarnings } from "./rules/report.ts";

function setsRoutes(spec: ServiceSpec, before: ServiceSpec | undefined): boolean {
  return hasRoutes(spec) && spec.Labels?.[HTTP_LABEL.name] !== before?.Labels?.[HTTP_LABEL.name];
}

function changesRules(spec: ServiceSpec, before: ServiceSpec): boolean {
  const labels = [...RULE_LABELS, ...EXCEPTION_LABELS];
  const differs = labels.some(({ name }) => spec.Labels?.[name] !== before.Labels?.[name]);
  return differs && hasRoutes(spec) && hasRoutes(before);
}

function ofEdges(tx: ReadTx, reports: EdgeReports | undefined): readonly string[] {
  return edgeWarnings(edgesIn(tx).map((node) => statusOfEdge(node, reports)));
}

const named = (spec: ServiceSpec, warnings: readonly string[]): readonly string[] =>
  warnings.map((warning) => `${spec.Name ?? ""}: ${warning}`);

/** People write the port of the site's URL, where the label wants the port of the tasks. */
function tlsPortWarnings(spec: ServiceSpec): readonly string[] {
  if (!routesOf(spec).some(({ port }) => port === HTTPS_PORT)) return [];
  return [`the edges send plain HTTP to port ${HTTPS_PORT} of the tasks. Name a port without TLS`];
}

/** People write a port as in `--publish`, where the label takes the protocol for a path. */
function protocolWarnings(spec: ServiceSpec): readonly string[] {
  return routesOf(spec)
    .filter(({ path }) => /^\/(?:tcp|udp|https?)$/i.test(path))
    .map(({ host, port, path }) => `${path} is a path. For the whole host, write ${host}:${port}`);
}

export const checkSite: ServiceCheck = (tx, spec, stored, now, views) => {
  const warnings: string[] = [...checkClaims(tx, spec, stored), ...checkNewPorts(tx, spec, stored)];
  warnings.push(...checkRules(tx, spec, stored, now, views));
  const isSet = setsRoutes(spec, stored?.spec);
  const portsChange = spec.EndpointSpec?.Ports?.length !== stored?.spec.EndpointSpec?.Ports?.length;
  if (isSet || (hasRoutes(spec) && portsChange)) warnings.push(...portConflicts(tx, spec));
  const reports = views.read(EDGE_REPORTS);
  if (isSet) {
    warnings.push(...tlsPortWarnings(spec), ...protocolWarnings(spec), ...ofEdges(tx, reports));
    warnings.push(...closedWarnings(tx, idleClaims(tx), spec));
  }
  warnings.push(...exceptionWarnings(tx, spec));
  if (reports !== undefined && changesRules(spec, stored?.spec ?? {})) {
    warnings.push(...silentEdgeWarnings(edgesIn(tx).map((node) => statusOfEdge(node, reports))));
  }
  return named(spec, warnings);
};

/** Edges look for HAProxy and its ports only when they get their first route. */
export const checkFirstSite: WrittenCheck = async ({ store, views }, spec, before, signal) => {
  const reports = setsRoutes(spec, before) ? views.read(EDGE_REPORTS) : undefined;
  if (reports === undefined || !(await reports.awaitNewEdges(signal))) return [];
  return named(
    spec,
    store.view((tx) => ofEdges(tx, reports)),
  );
};
