/** Writes the rules of the health path, which a load balancer asks without a host name. */
import { HEALTH_PATH, HEALTHY_TEXT } from "../../../../shared/features/sites/route.ts";
import type { Frame } from "./configuration.ts";
import { answer, rules, SETTING, setting } from "./terms.ts";

/** Has an entry while something watches the health path. */
export const HEALTH_TABLE = `backend health
  stick-table type integer size 1 expire 2m store conn_cnt
`;

/** An edge whose port 443 belongs to another program is not healthy on port 80 either. */
export function healthRules({ ports, openPorts }: Frame): string {
  const isLeaving = `{ ${setting(SETTING.leaving)} -m found }`;
  return rules(
    `acl health path ${HEALTH_PATH}`,
    "http-request set-log-level silent if health",
    "http-request track-sc1 int(1) table health if health",
    `${answer(503, "Service Unavailable", "This edge is about to stop.")} if health ${isLeaving}`,
    openPorts.includes(ports.https)
      ? `${answer(200, "OK", HEALTHY_TEXT)} if health`
      : `${answer(503, "Service Unavailable", "This edge lacks its HTTPS port.")} if health`,
  );
}
