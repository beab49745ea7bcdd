/** How callers get in: the logins' records, their port, and the tokens of CI jobs. */

import type { ManagerFeature } from "../../../api/feature.ts";
import { seldom } from "../../../checks/finding.ts";
import { OIDC_ROUTE } from "../oidc/route.ts";
import { closePort, openPort, showPort } from "../port/actions.ts";
import { orderPorts } from "../port/port-loop.ts";
import { accessPortFindings } from "../port/problems.ts";
import { PORT_ROUTES } from "../port/routes.ts";
import {
  changeStackGrants,
  confirmLogins,
  createLogin,
  removeLogin,
  updateLogin,
} from "./actions.ts";
import { removeExpiredLogins } from "./expiry-loop.ts";
import { waitingLoginFindings } from "./problems.ts";
import { LOGIN_ROUTES } from "./routes.ts";
import { TASK_ROUTE } from "./task-route.ts";

export const LOGINS: ManagerFeature = {
  problemChecks: [seldom(waitingLoginFindings), seldom(accessPortFindings)],
  routes: [...LOGIN_ROUTES, TASK_ROUTE, ...PORT_ROUTES, OIDC_ROUTE],
  clusterActions: {
    "create-login": createLogin,
    "update-login": updateLogin,
    "confirm-logins": confirmLogins,
    "remove-login": removeLogin,
    "change-stack-grants": changeStackGrants,
    "open-access-port": openPort,
    "close-access-port": closePort,
    "show-access-port": showPort,
  },
  actingDuty: (ports, signal) => {
    orderPorts(ports, signal);
    removeExpiredLogins(ports, signal);
  },
};
