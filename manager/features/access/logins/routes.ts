/** The routes of the logins' records. */
import {
  CONFIRM_PATH,
  LOGINS_PATH,
  SELF_PATH,
  type WrittenLogin,
} from "../../../../shared/features/access/api.ts";
import { TOKEN_RIGHTS } from "../../../../shared/features/access/ui-tokens.ts";
import { certifyLogin } from "../../../../shared/node/access-ca.ts";
import { compareNames } from "../../../../shared/util/compare-names.ts";
import { parseJson, refuse } from "../../../../shared/util/document.ts";
import { acting, asking, askLeader } from "../../../api/ask-leader.ts";
import type { GatewayPorts } from "../../../api/ports.ts";
import { type HandlerOf, idOf, json, type Route, read } from "../../../api/route.ts";
import { onlyCluster } from "../../../store/the-cluster.ts";
import type { Written } from "./actions.ts";
import { caOf, withCa } from "./ca.ts";
import { confirmState } from "./confirm.ts";
import { loginCalled, refuseUnknown, reportOf, reportOfToken, selfOf } from "./report.ts";
import { parseCreate, parseUpdate } from "./settings.ts";

const listLogins: HandlerOf<"GET /skep/v1/access/logins"> = ({ signal, now }, ports) =>
  read(ports, signal, (tx) => {
    const tokens = (onlyCluster(tx).uiTokens ?? []).filter(({ expiresMs }) => expiresMs > now);
    const logins = Array.from(tx.all("access"), (login) => reportOf(tx, login));
    const all = [...logins, ...tokens.map(reportOfToken)];
    return json(all.sort((a, b) => compareNames(a.Name, b.Name)));
  });

const showLogin: HandlerOf<"GET /skep/v1/access/logins/:id"> = async (request, ports) => {
  const Confirmed = await confirmState(ports, request.signal);
  const input = idOf(request);
  const login = ports.store.view((tx) =>
    reportOf(tx, loginCalled(tx, input) ?? refuseUnknown(input)),
  );
  return json({ ...login, Confirmed });
};

const createLogin: HandlerOf<"POST /skep/v1/access/logins"> = async (request, ports) => {
  const given = parseCreate(parseJson(request.body));
  const asked = { action: "create-login", subject: given.Name ?? "" };
  const argumentsJson = await withCa(given, request);
  const written = await askLeader<Written>(ports, { ...asked, argumentsJson }, request.signal);
  return json(await certified(ports, written, given.CSR, request.signal), 201);
};

const updateLogin: HandlerOf<"POST /skep/v1/access/logins/:id/update"> = async (request, ports) => {
  const { CSR } = parseUpdate(parseJson(request.body));
  const asked = { action: "update-login", subject: idOf(request), argumentsJson: request.body };
  const written = await askLeader<Written>(ports, asked, request.signal);
  return json(await certified(ports, written, CSR, request.signal));
};

async function certified(
  ports: GatewayPorts,
  written: Written,
  csrPem: string | undefined,
  signal: AbortSignal,
): Promise<WrittenLogin> {
  const id = written.id;
  const { ca, login } = await read(ports, signal, (tx) => ({
    ca: caOf(onlyCluster(tx)),
    login: reportOf(tx, tx.get("access", id) ?? refuseUnknown(id)),
  }));
  return {
    Login: login,
    Warnings: written.warnings,
    CA: ca.certPem,
    ...(csrPem !== undefined && { Certificate: await certifyLogin(ca, csrPem, id) }),
  };
}

const confirmLogins: HandlerOf<"POST /skep/v1/access/confirm"> = (request, ports) => {
  const why = "no login can confirm logins: run this as root on a manager, or over ssh";
  if (request.caller.kind === "login") refuse("", why, "PERMISSION_DENIED");
  return acting("confirm-logins")(request, ports);
};

const showSelf: HandlerOf<"GET /skep/v1/access/self"> = async ({ caller }, { store }) => {
  const { name } = caller;
  const rights = TOKEN_RIGHTS[caller.kind === "reader" ? "read-only" : "operator"];
  return store.view((tx) => {
    const self =
      caller.kind === "login"
        ? selfOf(tx, tx.get("access", caller.accessId) ?? refuseUnknown(name))
        : { Name: name, ...rights };
    const [cluster] = tx.all("cluster");
    const Careful = cluster?.spec.ClientDefaults?.Careful;
    return json({ ...self, ...(Careful && { Careful }) });
  });
};

export const LOGIN_ROUTES: readonly Route[] = [
  {
    method: "GET",
    path: LOGINS_PATH,
    access: "admin",
    handler: listLogins,
    about: "Lists the logins and the web page's tokens (`skep access ls`).",
  },
  {
    method: "POST",
    path: LOGINS_PATH,
    access: "admin",
    handler: createLogin,
    about:
      "Creates a login, and signs its certificate (`skep access create`, `skep access trust`).",
  },
  {
    method: "GET",
    path: `${LOGINS_PATH}/:id`,
    access: "admin",
    handler: showLogin,
    about: "Shows one login, also without a quorum (`skep access inspect`).",
  },
  {
    method: "POST",
    path: `${LOGINS_PATH}/:id/update`,
    access: "admin",
    handler: updateLogin,
    about: "Changes a login's rights, expiry or certificate (`skep access update`).",
  },
  {
    method: "DELETE",
    path: `${LOGINS_PATH}/:id`,
    access: "admin",
    handler: asking("remove-login"),
    about: "Removes a login, which ends its connections (`skep access rm`).",
  },
  {
    method: "POST",
    path: "/skep/v1/access/stacks/:id/grants",
    access: "admin",
    handler: asking("change-stack-grants"),
    about: "Adds and removes a stack's grants, and answers with all of them (`skep access grant`).",
  },
  {
    method: "POST",
    path: CONFIRM_PATH,
    access: "admin",
    handler: confirmLogins,
    about: "Lets in the logins that wait (`skep access confirm`). No login may call it.",
  },
  {
    method: "GET",
    path: SELF_PATH,
    access: "read",
    handler: showSelf,
    plan: true,
    page: true,
    about:
      "Shows the caller's name, role, stacks, grants and expiry (`skep access whoami`), and `Careful` if that setting is on.",
  },
];
