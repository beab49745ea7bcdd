/** The routes that deploy and roll back a stack, and list stacks and their versions. */

import { AGENT_HEADER } from "../../../shared/domain/api/docker-api.ts";
import { questionError } from "../../../shared/domain/api/findings.ts";
import { jsonBytes } from "../../../shared/domain/api/json-bytes.ts";
import { noRoute, refuseMissing } from "../../../shared/domain/api/refusals.ts";
import type { ServiceDifference } from "../../../shared/domain/api/settings-report.ts";
import type { CommandStart, StackRollback } from "../../../shared/domain/api/stack.ts";
import {
  refusalText,
  START_PATH,
  type StackRemark,
  type StackResult,
  type StackSummary,
  type StackVersionReport,
} from "../../../shared/domain/api/stack.ts";
import type { StackVersion } from "../../../shared/domain/objects.ts";
import { toSharedHomeLabel } from "../../../shared/domain/volumes/shared-home.ts";
import { parseJson, refuse, show } from "../../../shared/util/document.ts";
import { asking, writeAfterPull } from "../../api/ask-leader.ts";
import { timestamp } from "../../api/json.ts";
import type { GatewayPorts } from "../../api/ports.ts";
import {
  type Denial,
  type Handler,
  type HandlerOf,
  idOf,
  type JsonAnswer,
  json,
  type Route,
  read,
  write,
} from "../../api/route.ts";
import { awaitChange } from "./change-driver.ts";
import { differenceOf, withoutPrivateValues } from "./difference.ts";
import { stackOf } from "./members.ts";
import { versionToPromote } from "./promotion.ts";
import { historyOfStack } from "./versions.ts";

const FORBIDDEN = 403;

/** The leader answers with its refusals as data, because gRPC has little room for an error's text. */
export function actingOnStack<Result extends StackResult>(
  action: string,
): Handler<JsonAnswer<Result> | Denial, never>;
export function actingOnStack(action: string): Handler<JsonAnswer<StackResult> | Denial, never> {
  return async (request, ports) => {
    const subject = idOf(request);
    const asked = { action, subject, argumentsJson: request.body };
    const { answerJson } = await writeAfterPull(() =>
      ports.control.actOnCluster(asked, request.signal),
    );
    const { IsCheck, ...result } = parseJson(answerJson) as StackResult & { IsCheck?: boolean };
    if (result.Refusals.length === 0 || IsCheck)
      return json<StackResult>(audited(ports, asked, result));
    const { Refusals: refusals, Findings: findings = [] } = result;
    const doubts = refusals.map((one) => one.Message);
    if (refusals.every(({ IsGuarded }) => IsGuarded))
      throw questionError(doubts, findings, "INVALID_ARGUMENT");
    const message = refusalText(subject, refusals);
    const isOvertaken = refusals.some(({ Reason }) => Reason?.kind === "overtaken");
    const kind = isOvertaken ? "overtaken" : "refused";
    const reason = isOvertaken || findings.length > 0 ? ({ kind, findings } as const) : undefined;
    if (!refusals.some(isDenial)) return refuse("", message, "INVALID_ARGUMENT", reason);
    // The audit would record a thrown text whole, and the other refusals may quote a variable.
    audited(ports, asked, result);
    return json<Denial["value"], typeof FORBIDDEN>({ message }, FORBIDDEN);
  };
}

const isDenial = ({ IsDenied }: StackRemark): boolean => IsDenied === true;

/** Records the denials, which the audit would miss in an answer. */
function audited<Result extends StackResult>(
  { audit }: GatewayPorts,
  { action, subject }: { readonly action: string; readonly subject: string },
  result: Result,
): Result {
  const denials = result.Refusals.filter(isDenial);
  if (denials.length > 0) audit?.({ action, subject, refusal: refusalText(subject, denials) });
  return result;
}

const checkRollback: HandlerOf<"GET /skep/v1/stacks/:id/rollback"> = async (request, ports) => {
  const to = request.query.get("to");
  if (to !== null && !/^\d{1,15}$/.test(to)) refuse("to", `${show(to)}: expected a version`);
  const argumentsJson = jsonBytes(to === null ? {} : { To: Number(to) });
  const asked = { action: "check-stack-rollback", subject: idOf(request), argumentsJson };
  const { answerJson } = await write(ports.control.actOnCluster(asked, request.signal));
  return json(audited(ports, asked, parseJson(answerJson) as StackRollback));
};

const listStacks: HandlerOf<"GET /skep/v1/stacks"> = (request, ports) =>
  read(ports, request.signal, (tx) => {
    const names = new Set([...tx.all("service")].flatMap((service) => stackOf(service) ?? []));
    const stacks = [...names].sort().map((Name): StackSummary => {
      const last = historyOfStack(tx, Name).versions.at(-1);
      return { Name, ...(last && { Version: last.version, UpdatedAt: timestamp(last.sinceMs) }) };
    });
    return json(stacks);
  });

const listVersions: HandlerOf<"GET /skep/v1/stacks/:id/history"> = (request, ports) =>
  read(ports, request.signal, (tx) => {
    const stack = idOf(request);
    const { versions } = historyOfStack(tx, stack);
    if (versions.length === 0) refuseMissing("stack", stack);
    const rows = versions.map(
      ({
        version,
        sinceMs,
        cause,
        origin,
        client,
        changes,
        commit,
        isDirty,
      }): StackVersionReport => ({
        Version: version,
        CreatedAt: timestamp(sinceMs),
        Cause: cause,
        ...(origin && { Origin: origin }),
        Client: client,
        Changes: changes,
        ...(commit !== undefined && { Commit: commit }),
        ...(isDirty !== undefined && { IsDirty: isDirty }),
      }),
    );
    return json(rows.reverse());
  });

const listImages: HandlerOf<"GET /skep/v1/stacks/:id/images"> = (request, ports) =>
  read(ports, request.signal, (tx) => {
    const text = request.query.get("version");
    if (text !== null && !/^\d{1,15}$/.test(text))
      refuse("version", `${show(text)}: expected a version`);
    const found = versionToPromote(tx, idOf(request), text === null ? undefined : Number(text));
    const { stack, version, commit, isDirty, services } = found;
    return json({
      Stack: stack,
      Version: version,
      ...(commit !== undefined && { Commit: commit }),
      ...(isDirty !== undefined && { IsDirty: isDirty }),
      Services: services.map(({ spec }) => toSharedHomeLabel(spec)),
    });
  });

/** An earlier version may have a password that is a secret today, so read-only logins get less. */
function comparing(
  shown: (difference: ServiceDifference) => ServiceDifference,
): Handler<JsonAnswer<readonly ServiceDifference[]>, "from" | "to"> {
  return (request, ports) =>
    read(ports, request.signal, (tx) => {
      const stack = idOf(request);
      const { versions } = historyOfStack(tx, stack);
      if (versions.length === 0) refuseMissing("stack", stack);
      const versionIn = (name: "from" | "to"): StackVersion => {
        const text = request.query.get(name) ?? refuse(name, "missing: expected a version");
        const found = versions.find(({ version }) => String(version) === text);
        return found ?? refuse(name, `${stack} has no version ${show(text)}`, "NOT_FOUND");
      };
      return json(differenceOf(tx, versionIn("from"), versionIn("to")).map(shown));
    });
}

/** The read barrier keeps a leader that was cut off from answering with an old place. */
const tellStart: HandlerOf<"GET /skep/v1/command-start"> = async (request, ports) => {
  const WithVariables = await read(ports, request.signal, (tx) =>
    Array.from(tx.all("stackVariables"), ({ id }) => id),
  );
  const { value } = await asking<CommandStart>("begin-command")(request, ports);
  return json({ ...value, ...(WithVariables.length > 0 && { WithVariables }) });
};

/** For skepd alone, which sees the client's connection. */
const noteSent: Handler = async (request, { control }) => {
  if (request.header(AGENT_HEADER) === undefined) throw noRoute();
  const asked = { action: "note-stack-sent", subject: idOf(request), argumentsJson: request.body };
  await write(control.actOnCluster(asked, request.signal));
  return json({});
};

export const STACK_ROUTES: readonly Route[] = [
  { method: "POST", path: "/agent/stacks/:id/sent", access: "admin", handler: noteSent },
  {
    method: "GET",
    path: START_PATH,
    access: "read",
    handler: tellStart,
    about: "Gives a command its place in the order of deploys. Its deploy sends that as `Began`.",
  },
  {
    method: "POST",
    path: "/skep/v1/stacks/:id/removal",
    access: "deploy",
    handler: asking("announce-stack-removal"),
    plan: true,
    about:
      "Refuses the stack's deploys that have begun until now (`skep down`). It removes nothing.",
  },
  {
    method: "GET",
    path: "/skep/v1/stacks",
    access: "read",
    handler: listStacks,
    page: true,
    plan: true,
    about: "Lists the stacks and the versions that they run (`skep stack ls`).",
  },
  {
    method: "GET",
    path: "/skep/v1/stacks/:id/history",
    access: "read",
    handler: listVersions,
    page: true,
    plan: true,
    about: "Lists the versions of a stack (`skep stack history`).",
  },
  {
    method: "GET",
    path: "/skep/v1/stacks/:id/images",
    access: "deploy",
    handler: listImages,
    plan: true,
    about:
      "Gives the services of a `version`, and refuses one that never came up (`skep up --images-from`).",
  },
  {
    method: "GET",
    path: "/skep/v1/stacks/:id/change",
    access: "read",
    handler: awaitChange,
    about:
      "Answers once a service or task of the stack is newer than the index `after`, or after `ms` milliseconds.",
  },
  {
    method: "GET",
    path: "/skep/v1/stacks/:id/difference",
    access: "read",
    handler: comparing(withoutPrivateValues),
    page: true,
    about:
      "Compares the stack's versions `from` and `to`, without the values of variables and commands.",
  },
  {
    method: "GET",
    path: "/skep/v1/stacks/:id/difference/whole",
    access: "deploy",
    handler: comparing((difference) => difference),
    page: true,
    about: "Compares the stack's versions `from` and `to`, with all values.",
  },
  {
    method: "POST",
    path: "/skep/v1/stacks/:id/deploy",
    access: "deploy",
    handler: actingOnStack("deploy-stack"),
    plan: true,
    about: "Checks a whole stack and commits it at once (`skep up`, `skep stack deploy`).",
  },
  {
    method: "GET",
    path: "/skep/v1/stacks/:id/rollback",
    access: "deploy",
    handler: checkRollback,
    page: true,
    about: "Says what a rollback would change, or why it would be refused. `to` names the version.",
  },
  {
    method: "POST",
    path: "/skep/v1/stacks/:id/rollback",
    access: "deploy",
    handler: actingOnStack("roll-back-stack"),
    page: true,
    plan: true,
    about: "Brings back an earlier version of a stack (`skep stack rollback`).",
  },
  {
    method: "POST",
    path: "/skep/v1/stacks/:id/volumes",
    access: "deploy",
    handler: asking("list-stack-volumes"),
    about:
      "Lists a stack's volumes on all nodes, and why `skep down --volumes` would keep one. It " +
      "changes nothing. Ask once with `Refresh`, and then without it until `IsDone`.",
  },
];
