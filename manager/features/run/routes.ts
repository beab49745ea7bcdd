/** The routes that create, start and follow a run. `DELETE /services/ID` removes one. */
import { type CreatedRun, RUNS_PATH } from "../../../shared/features/run/api.ts";
import { systemClock } from "../../../shared/node/clock.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import { withTimeout } from "../../../shared/node/with-timeout.ts";
import { parseJson, refuse } from "../../../shared/util/document.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { asking } from "../../api/ask-leader.ts";
import type { GatewayPorts } from "../../api/ports.ts";
import { NO_BYTES } from "../../api/requests.ts";
import { type HandlerOf, idOf, json, type Route, read } from "../../api/route.ts";
import { REQUEST_TIMEOUT_MS } from "../../api/timeout.ts";
import type { Change } from "../../store/types.ts";
import { actingOnStack } from "../stacks/routes.ts";
import { findRun, requireRun, statusOf } from "./stored-runs.ts";

const WATCH_MS = 5_000;
/** Out of step with a watch, so that the client always has one of its two calls open. */
const LINGER_MS = 7_300;

const create: HandlerOf<"POST /skep/v1/runs"> = async ({ query, body, signal }, { control }) => {
  const subject = query.get("service") || refuse("service", "nothing: expected a service's name");
  const asked = { action: "run-service", subject, argumentsJson: body };
  return json(parseJson((await control.actOnCluster(asked, signal)).answerJson) as CreatedRun, 201);
};

/** Reads this manager's own state, so that an election disturbs no client. */
const watch: HandlerOf<"POST /skep/v1/runs/:id/watch"> = async (request, ports) => {
  const { signal, query } = request;
  const id = idOf(request);
  const { service, run } =
    ports.store.view((tx) => findRun(tx, id)) ??
    (await read(ports, signal, (tx) => requireRun(tx, id)));
  const isHeld = run.End === "client";
  if (isHeld) {
    const hold = { action: "hold-run", subject: id, argumentsJson: NO_BYTES };
    inBackground(ports, (bound) => ports.control.actOnCluster(hold, bound));
  }
  if (query.has("linger")) await sleep(systemClock, LINGER_MS, signal);
  else await awaitChange(ports, id, query.get("after"), withTimeout(signal, WATCH_MS));
  if (signal.aborted && isHeld) {
    const removal = { kind: "service", id: service.id, force: false } as const;
    inBackground(ports, (bound) => ports.control.remove(removal, bound));
  }
  return json(ports.store.view((tx) => statusOf(requireRun(tx, id))));
};

/** After a failure the next watch tries again, or the leader ends the run for its client's silence. */
function inBackground(
  { logger }: GatewayPorts,
  call: (bound: AbortSignal) => Promise<unknown>,
): void {
  call(AbortSignal.timeout(REQUEST_TIMEOUT_MS)).catch((error: unknown) =>
    logger.debug({ error: messageOf(error) }, "the leader did not hear of a run's client"),
  );
}

/** Resolves when the run has another mark or is gone, or when the signal aborts. */
async function awaitChange(
  { store }: GatewayPorts,
  id: string,
  mark: string | null,
  signal: AbortSignal,
): Promise<void> {
  const { promise: woken, resolve: wake } = Promise.withResolvers<void>();
  const isOwn = ({ table, before, after }: Change): boolean =>
    table === "task" ? (after ?? before).serviceId === id : (after ?? before).id === id;
  const { initial: stored, subscription } = store.watch(
    (tx) => findRun(tx, id),
    ({ reset, changes }) => {
      if (reset || changes.some(isOwn)) wake();
    },
  );
  signal.addEventListener("abort", () => wake(), { once: true });
  if (!signal.aborted && stored !== undefined && statusOf(stored).Mark === mark) await woken;
  subscription.close();
}

export const RUN_ROUTES: readonly Route[] = [
  {
    method: "POST",
    path: RUNS_PATH,
    access: "deploy",
    handler: create,
    about: "Creates a one-off run of the `service` (`skep run`).",
  },
  {
    method: "POST",
    path: "/skep/v1/stacks/:id/run",
    access: "deploy",
    handler: actingOnStack("run-from-file"),
    about: "Creates a one-off run of a service as a stack's file has it (`skep run`).",
  },
  {
    method: "POST",
    path: `${RUNS_PATH}/:id/start`,
    access: "deploy",
    handler: asking("start-run"),
    about: "Starts the command of a run, once its client is attached to the task.",
  },
  {
    method: "POST",
    path: `${RUNS_PATH}/:id/watch`,
    access: "deploy",
    handler: watch,
    about:
      "Tells a run's status, and waits 5 s for another than `after`. With `linger` it waits 7 s " +
      "whatever happens. An attached run is removed when its client breaks this call off, or has " +
      "made none for 45 s.",
  },
];
