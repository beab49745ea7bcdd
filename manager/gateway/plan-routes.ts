/** Plans: what would a change do? And `why`: where can a task run, and where not? */

import { noRoute } from "../../shared/domain/api/refusals.ts";
import { INDISPENSABLE_PATH } from "../../shared/features/plan/loss.ts";
import type { AddressesReport } from "../../shared/features/sites/floating/address-report.ts";
import { booleanOf } from "../../shared/node/docker-query.ts";
import { askLeader } from "../api/ask-leader.ts";
import type { GatewayPorts, PlanAnswers, PlanQuestion, Plans } from "../api/ports.ts";
import { NO_BYTES } from "../api/requests.ts";
import { empty, type Handler, type HandlerOf, idOf, json, type Route } from "../api/route.ts";
import { askSoleImages } from "../api/sole-images.ts";

/** Its own gateway answers what follows in the path. */
const DOCKER = "/docker";

function plansOf({ plans }: GatewayPorts): Plans {
  if (plans === undefined) throw noRoute();
  return plans;
}

const openPlan: HandlerOf<"POST /skep/v1/plans"> = async ({ signal, caller }, ports) =>
  json({ ID: await plansOf(ports).open(signal, caller) }, 201);

const reportPlan: HandlerOf<"GET /skep/v1/plans/:id"> = (request, ports) =>
  plansOf(ports).ask(idOf(request), {
    kind: "report",
    caller: request.caller,
    showsValues: booleanOf(request.query, "values"),
  });

const closePlan: HandlerOf<"DELETE /skep/v1/plans/:id"> = async (request, ports) => {
  await plansOf(ports).close(idOf(request), request.caller);
  return empty(204);
};

const askPlan =
  (method: string): Handler<PlanAnswers["request"], never> =>
  (request, ports) => {
    const { url, body, caller } = request;
    return plansOf(ports).ask(idOf(request), {
      kind: "request",
      caller,
      method,
      url: url.slice(url.indexOf(`${DOCKER}/`) + DOCKER.length),
      registryAuth: request.header("x-registry-auth"),
      body,
    });
  };

/** Opens a plan for one question. */
async function askOnce<Question extends PlanQuestion>(
  plans: Plans,
  question: Question,
  signal: AbortSignal,
): Promise<PlanAnswers[Question["kind"]]> {
  const id = await plans.open(signal, question.caller);
  try {
    return await plans.ask(id, question);
  } finally {
    await plans.close(id, question.caller);
  }
}

const why: HandlerOf<"GET /skep/v1/why/:name"> = async (
  { params: { name = "" }, signal, caller },
  ports,
) => {
  const answer = await askOnce(plansOf(ports), { kind: "why", caller, name }, signal);
  if (answer.kind !== "json" || answer.status !== 200) return answer;
  let report = answer.value;
  const subject = { Kind: report.Kind, Name: report.Name };
  for (const { explain } of ports.features) {
    report = { ...report, ...(await explain?.(subject, ports, signal)) };
  }
  return json(report);
};

/** Only the leader hears which edges hold a floating address, and which could. */
const loss: HandlerOf<"GET /skep/v1/nodes/:id/loss"> = async (
  { params: { id: node = "" }, signal, caller },
  ports,
) => {
  const asked = { action: "list-floating-addresses", argumentsJson: NO_BYTES };
  const { Addresses: addresses } = await askLeader<AddressesReport>(ports, asked, signal);
  const soleImages = await askSoleImages(ports, signal);
  return await askOnce(
    plansOf(ports),
    { kind: "loss", caller, node, addresses, soleImages },
    signal,
  );
};

export const PLAN_ROUTES: readonly Route[] = [
  {
    method: "GET",
    path: "/skep/v1/why/:name",
    access: "read",
    handler: why,
    page: true,
    about: "Explains where a task can run, and where not (`skep why`).",
  },
  {
    method: "GET",
    path: "/skep/v1/nodes/:id/loss",
    access: "read",
    handler: loss,
    about: "Says what the loss of the node would cost (`skep status --without`).",
  },
  {
    method: "GET",
    path: INDISPENSABLE_PATH,
    access: "read",
    handler: async ({ caller, signal }, ports) =>
      json(plansOf(ports).indispensable(caller, await askSoleImages(ports, signal))),
    page: true,
    about: "Lists the nodes that the cluster can't lose.",
  },
  {
    method: "POST",
    path: "/skep/v1/plans",
    access: "deploy",
    handler: openPlan,
    about: "Opens a plan, which is a copy of the cluster (`skep plan`, `skep diff`).",
  },
  {
    method: "GET",
    path: "/skep/v1/plans/:id",
    access: "deploy",
    handler: reportPlan,
    about:
      "Reports what the plan's changes would do. Private values are hidden, unless `values` is set.",
  },
  {
    method: "DELETE",
    path: "/skep/v1/plans/:id",
    access: "deploy",
    handler: closePlan,
    about: "Closes the plan.",
  },
  ...(["GET", "POST", "PUT", "DELETE"] as const).map(
    (method): Route => ({
      method,
      path: `/skep/v1/plans/:id${DOCKER}/*`,
      access: "deploy",
      handler: askPlan(method),
      about: "Makes a request of the Docker API to the plan's copy of the cluster.",
    }),
  ),
];
