/** Writes the rules of the health path, which a load balancer asks without a host name. */
import { HEALTH_PATH, HEALTHY_TEXT } from "../../../../shared/features/sites/route.ts";
import type { Frame } from "./configuration.ts";
import { answer, divert, rules, SETTING, setting } from "./terms.ts";

export const HEALTH: string = divert("health", `{ path ${HEALTH_PATH} }`);

/**
 * The table has an entry while something watches the health path. An edge whose port 443 belongs to
 * another program is not healthy on port 80 either.
 */
export function healthBackend({ ports, openPorts }: Frame): string {
  return rules(
    "backend health",
    "stick-table type integer size 1 expire 2m store conn_cnt",
    "http-request track-sc1 int(1)",
    `${answer(503, "Service Unavailable", "This edge is about to stop.")} if { ${setting(SETTING.leaving)} -m found }`,
    openPorts.includes(ports.https)
      ? answer(200, "OK", HEALTHY_TEXT)
      : answer(503, "Service Unavailable", "This edge lacks its HTTPS port."),
  );
}
