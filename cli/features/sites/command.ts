/** `skep http` shows the sites that the edges serve, and why one does not answer. */

import type { Command } from "commander";
import type { CertificateStatus } from "../../../shared/features/sites/certificate-report.ts";
import type { HttpReport, RouteReport } from "../../../shared/features/sites/http-report.ts";
import { plainLine } from "../../../shared/util/plain-text.ts";
import { type OutputOptions, renderRows } from "../../base/output.ts";
import { advisedRows, type CliContext, warn, withOutput } from "../../context/context.ts";
import { registerRequestLogs } from "../logs/requests.ts";
import { registerCertificates } from "./certificates.ts";
import { registerClaims } from "./claims.ts";
import { registerAddresses } from "./floating/command.ts";
import { registerPassword } from "./password.ts";
import { registerTrust } from "./trust.ts";

const PATH = "/skep/v1/http";
const ROUTE_COLUMNS = {
  Host: "HOST",
  Service: "SERVICE",
  Target: "TARGET",
  Ready: "READY",
  Rules: "RULES",
  Certificate: "CERTIFICATE",
  Problem: "PROBLEM",
};
const EDGE_COLUMNS = {
  Node: "NODE",
  Addr: "ADDRESS",
  State: "STATE",
  Version: "HAPROXY",
  Problem: "PROBLEM",
};

export function registerHttp(program: Command, context: CliContext): void {
  const http = program.command("http").description("Manage the sites that Skep serves over HTTPS");
  const read = (): Promise<HttpReport> => context.api().call(PATH);
  withOutput(
    http.command("ls").alias("list").description("List hosts, their services and certificates"),
  ).action(async (options: OutputOptions) => {
    const { Routes, Warnings } = await read();
    // The table has the column only where a site has rules.
    const { Rules: _, ...others } = ROUTE_COLUMNS;
    const isShown = options.format !== undefined || Routes.some(({ Rules }) => Rules !== undefined);
    const rows = advisedRows(context, Routes.map(routeRow), "Problem", options);
    context.write(renderRows(rows, isShown ? ROUTE_COLUMNS : others, Routes, options));
    for (const warning of Warnings) warn(context, warning);
  });
  withOutput(http.command("edges").description("List the nodes that serve the sites")).action(
    async (options: OutputOptions) => {
      const { Edges } = await read();
      const rows = Edges.map(({ NodeID, ...edge }) => ({ ID: NodeID, ...edge }));
      context.write(renderRows(rows, EDGE_COLUMNS, Edges, options));
    },
  );
  registerRequestLogs(http, context);
  registerClaims(http, context);
  registerTrust(http, context);
  registerPassword(http, context);
  registerCertificates(http, context);
  registerAddresses(http, context);
}

function routeRow(route: RouteReport): Record<keyof typeof ROUTE_COLUMNS | "ID", string> {
  const { Path, Service, RedirectTo, CanaryPercent, Certificate } = route;
  const Host = Path === "/" ? route.Host : `${route.Host}${Path}`;
  const port = `port ${route.Port}${route.Protocol === "h2c" ? " (h2c)" : ""}`;
  const canary = CanaryPercent === undefined ? "" : ` (canary ${CanaryPercent}%)`;
  return {
    ID: Host,
    Host,
    Service,
    Target: RedirectTo === undefined ? port : `https://${RedirectTo}`,
    Ready: RedirectTo === undefined ? `${route.ReadyTasks}/${route.WantedTasks}${canary}` : "-",
    Rules: plainLine(
      Object.entries(route.Rules ?? {})
        .map(([name, value]) => `${name}=${shortList(value)}`)
        .join(" "),
    ),
    Certificate: Certificate === undefined ? "" : certificateText(Certificate),
    Problem: plainLine([route.Problem, Certificate?.Problem].filter(Boolean).join("; ")),
  };
}

/** `--json` has the whole list. */
function shortList(text: string): string {
  const items = text.split(",");
  return items.length <= 3 ? text : `${items.slice(0, 2).join(",")},+${items.length - 2}`;
}

function certificateText({ Source, State, NotAfter = "" }: CertificateStatus): string {
  const [day] = NotAfter.split("T");
  if (State === "valid") return `${Source}, until ${day}`;
  return State === "expired" ? `${Source}, expired on ${day}` : `${Source}, ${State}`;
}
