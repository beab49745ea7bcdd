/** The routes of the port for logins. */
import { MANAGERS_PATH, PORT_PATH } from "../../../../shared/features/access/api.ts";
import { certifyPort } from "../../../../shared/node/access-ca.ts";
import { conform, list, object, parseJson, string } from "../../../../shared/util/document.ts";
import { acting, asking } from "../../../api/ask-leader.ts";
import { type HandlerOf, json, type Route } from "../../../api/route.ts";
import { theCluster } from "../../../store/the-cluster.ts";
import { caOf, withCa } from "../logins/ca.ts";
import { confirmState } from "../logins/confirm.ts";
import { certifiedName } from "./actions.ts";
import { versionOf } from "./port-loop.ts";

const openPort: HandlerOf<"POST /skep/v1/access/port"> = async (request, ports) => {
  const body = await withCa(request.body.length === 0 ? {} : parseJson(request.body), request);
  return acting("open-access-port")({ ...request, body }, ports);
};

const REQUEST = object({ CSR: string, Names: list(string) });

const orderPort: HandlerOf<"POST /skep/v1/access/port/certificate"> = async (
  { body, signal, now },
  ports,
) => {
  const { CSR = "", Names: own = [] } = conform(parseJson(body), REQUEST, "");
  const Confirmed = await confirmState(ports, signal);
  const cluster = ports.store.view(theCluster);
  if (cluster?.accessPort === undefined) return json({ Confirmed });
  const { port, names } = cluster.accessPort;
  const ca = caOf(cluster);
  const Names = [...new Set([...names, ...own.flatMap((name) => certifiedName(name) ?? [])])];
  const Certificate = await certifyPort(ca, CSR, Names, now);
  const Open = {
    Port: port,
    CA: ca.certPem,
    Certificate,
    Names,
    Version: versionOf(cluster) ?? "",
  };
  return json({ Confirmed, Open });
};

export const PORT_ROUTES: readonly Route[] = [
  {
    method: "GET",
    path: MANAGERS_PATH,
    access: "read",
    handler: asking("show-access-port"),
    about: "Lists the managers and their addresses, for a client whose manager may be lost.",
  },
  {
    method: "GET",
    path: PORT_PATH,
    access: "admin",
    handler: asking("show-access-port"),
    about: "Shows the port for logins, and whether each manager has opened it.",
  },
  {
    method: "POST",
    path: PORT_PATH,
    access: "admin",
    handler: openPort,
    about: "Turns the port for logins on, or changes it (`skep access listen`).",
  },
  {
    method: "DELETE",
    path: PORT_PATH,
    access: "admin",
    handler: acting("close-access-port"),
    about: "Turns the port for logins off (`skep access listen --off`).",
  },
  {
    method: "POST",
    path: `${PORT_PATH}/certificate`,
    access: "admin",
    handler: orderPort,
    about: "Returns the port's settings and a certificate for this manager, for skepd.",
  },
];
