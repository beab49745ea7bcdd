/** The answer of `GET /skep/v1/http` for a FakeCluster. */
import type { CertificateStatus } from "../../../shared/features/sites/certificate-report.ts";
import type { HttpReport, RouteReport } from "../../../shared/features/sites/http-report.ts";
import type { FakeCluster } from "./fake-cluster.ts";

const HOUR_MS = 3_600_000;
const TAKEN = "another program listens on port 443";

const inHours = (hours: number): string => new Date(Date.now() + hours * HOUR_MS).toISOString();

export function fakeSites({ services, nodes }: FakeCluster): HttpReport {
  const valid = (days: number, more: Partial<CertificateStatus> = {}): CertificateStatus => ({
    Source: "acme",
    State: "valid",
    Issuer: "Let's Encrypt E7",
    NotAfter: inHours(24 * days + 1),
    ...more,
  });
  const route = (Host: string, Service: string, more: Partial<RouteReport>): RouteReport => {
    const { id = "", replicas = 0 } =
      [...services.values()].find(({ name }) => name === Service) ?? {};
    const tasks = { ReadyTasks: replicas, WantedTasks: replicas };
    return { Host, Path: "/", Service, ServiceID: id, ...tasks, Problem: "", ...more };
  };
  const wrongRecord: CertificateStatus = {
    Source: "acme",
    State: "failed",
    NextTry: inHours(0.1),
    Problem: "search.example.com has the address 198.51.100.7, at which no edge answers",
  };
  const own = valid(200, { Source: "secret", Secret: "wildcard" });
  const Routes = [
    route("*.shops.example.com", "shop_web", { Port: 80, Certificate: own }),
    route("grafana.internal", "metrics_grafana", {
      Port: 3000,
      Certificate: valid(71, { Source: "local" }),
    }),
    route("search.example.com", "shop_search", { Port: 9200, Certificate: wrongRecord }),
    route("shop.example.com", "shop_web", { Port: 80, Certificate: valid(54) }),
    route("shop.example.com", "shop_api", {
      Path: "/api",
      Port: 8000,
      CanaryPercent: 5,
      Rules: { allow: "192.0.2.0/24", auth: "secret:users", rate: "100/10s" },
      Certificate: valid(54),
    }),
    route("www.shop.example.com", "shop_web", {
      RedirectTo: "shop.example.com",
      Certificate: valid(54),
    }),
  ];
  const Edges = [...nodes.values()].slice(0, 3).map(({ id, name, addr }, at) => ({
    Node: name,
    NodeID: id,
    Addr: addr,
    State: at === 2 ? ("port-taken" as const) : ("running" as const),
    Version: "3.0.11",
    Problem: at === 2 ? TAKEN : "",
  }));
  const Warnings = Edges.slice(2).map(({ Node }) => `the edge ${Node} serves nothing: ${TAKEN}`);
  return { Routes, Edges, AccessLog: false, Warnings };
}
