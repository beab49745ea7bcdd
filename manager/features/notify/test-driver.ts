/** Sends the message of `skep notify test`. It needs no quorum, and counts for no rate limit. */
import { randomUUID } from "node:crypto";
import { jsonBytes } from "../../../shared/domain/api/json-bytes.ts";
import type { News } from "../../../shared/features/notify/message.ts";
import type { TestReport } from "../../../shared/features/notify/receiver-report.ts";
import { systemClock } from "../../../shared/node/clock.ts";
import { withTimeout } from "../../../shared/node/with-timeout.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { type HandlerOf, idOf, json } from "../../api/route.ts";
import { PROBLEMS_VIEW } from "../problems/source.ts";
import { findReceiver } from "./actions.ts";
import { ping, post } from "./adapters/post.ts";
import { managerName, problemsFor } from "./situation.ts";

const LEADER_MS = 2_000;

export const testReceiver: HandlerOf<"POST /skep/v1/receivers/:id/test"> = async (
  request,
  ports,
) => {
  const { signal } = request;
  const { store, consensus, control, logger } = ports;
  const warn = (error: unknown): void =>
    logger.warn({ error: messageOf(error) }, "the test of a receiver goes on without the leader");
  // This manager may not have heard yet of a receiver that was just added.
  await consensus.readBarrier(withTimeout(signal, LEADER_MS)).catch(warn);
  const receiver = store.view((tx) => findReceiver(tx, idOf(request)));
  const { cluster = "", problems = [] } = ports.views?.read(PROBLEMS_VIEW)?.list() ?? {};
  const news: News = {
    cluster,
    manager: store.view((tx) => managerName(tx, consensus.status())),
    started: [],
    worsened: [],
    ended: [],
    passed: [],
    deploys: [],
    omitted: 0,
    open: problemsFor(receiver, receiver.outbox, problems).length,
  };
  const createdMs = ports.now();
  const message = { id: `msg_${randomUUID()}`, createdMs, news, isTest: true } as const;
  const { isDelivered, reason, answer } = receiver.isHeartbeat
    ? await ping(receiver, systemClock, signal)
    : await post(receiver, message, systemClock, signal);
  signal.throwIfAborted();
  const report: TestReport = {
    Name: receiver.name,
    Delivered: isDelivered,
    Result: reason,
    Answer: answer,
    DurationMs: ports.now() - createdMs,
  };
  const argumentsJson = jsonBytes({ isDelivered, reason });
  const note = { action: "note-receiver-test", subject: receiver.id, argumentsJson };
  await control.actOnCluster(note, withTimeout(signal, LEADER_MS)).catch(warn);
  return json(report);
};
