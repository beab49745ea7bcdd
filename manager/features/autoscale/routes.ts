/** Answers how services scale. Only the leader knows their load, so any manager asks it. */

import type { WhyReport } from "../../../shared/domain/api/plan-report.ts";
import { rangeOf } from "../../../shared/domain/specs/replica-range.ts";
import type { ScaleDetails, ScaleReport } from "../../../shared/features/autoscale/scale-report.ts";
import type { AnsweringAction, ClusterAction } from "../../api/action.ts";
import { askLeader } from "../../api/ask-leader.ts";
import { lookUp } from "../../api/lookup.ts";
import type { GatewayPorts } from "../../api/ports.ts";
import { idOf, json, type Route } from "../../api/route.ts";
import { describeScale } from "./describe.ts";
import { SCALED_SERVICES } from "./scaled-service.ts";
import { rangeIn } from "./writes.ts";

const ACTION = "describe-scale";

/** With a subject, the answer is that service's details. Without, it lists all scaled services. */
const describe: AnsweringAction<ScaleDetails | readonly ScaleReport[]> =
  () =>
  (tx, _now, { subject, views }) => {
    const scaled = views.read(SCALED_SERVICES);
    if (subject !== "") {
      const service = lookUp(tx, "service", subject);
      const one = scaled?.get(service.id);
      const report = describeScale(tx, service, rangeIn(service), one);
      return { answer: { ...report, Points: one?.points ?? [] } };
    }
    const answer = [...tx.all("service")].flatMap((service) => {
      const range = rangeOf(service.spec);
      return range ? [describeScale(tx, service, range, scaled?.get(service.id))] : [];
    });
    return { answer };
  };

export const DESCRIBE_ACTIONS: Readonly<Record<string, ClusterAction>> = { [ACTION]: describe };

function scaleAtLeader<Answer>(
  ports: GatewayPorts,
  subject: string,
  signal: AbortSignal,
): Promise<Answer> {
  return askLeader(ports, { action: ACTION, subject, argumentsJson: new Uint8Array() }, signal);
}

export async function explainScale(
  { Kind, Name }: Pick<WhyReport, "Kind" | "Name">,
  ports: GatewayPorts,
  signal: AbortSignal,
): Promise<Partial<WhyReport>> {
  const [service] =
    Kind === "service" ? ports.store.view((tx) => tx.by("service", "name", Name)) : [];
  if (service === undefined || rangeOf(service.spec) === undefined) return {};
  const { Points: _, ...Scale } = await scaleAtLeader<ScaleDetails>(ports, service.id, signal);
  return { Scale };
}

export const SCALE_ROUTES: readonly Route[] = [
  {
    method: "GET",
    path: "/skep/v1/scale",
    access: "read",
    handler: async ({ signal }, ports) =>
      json(await scaleAtLeader<readonly ScaleReport[]>(ports, "", signal)),
    page: true,
    about: "Lists the services that follow their load, with their signals (`skep autoscale ls`).",
  },
  {
    method: "GET",
    path: "/skep/v1/scale/:id",
    access: "read",
    handler: async (request, ports) =>
      json(await scaleAtLeader<ScaleDetails>(ports, idOf(request), request.signal)),
    page: true,
    about: "Shows how one service scales, with its load and replicas of the last hour.",
  },
];
