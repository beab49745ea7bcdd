/** The routes of `skep notify`. */

import type { Receiver } from "../../../shared/domain/objects.ts";
import {
  RECEIVERS_PATH,
  type ReceiverReport,
} from "../../../shared/features/notify/receiver-report.ts";
import { compareNames } from "../../../shared/util/compare-names.ts";
import { asking } from "../../api/ask-leader.ts";
import { timestamp } from "../../api/json.ts";
import { type HandlerOf, json, type Route, read } from "../../api/route.ts";
import { waitingOf } from "./outbox.ts";
import { testReceiver } from "./test-driver.ts";

const listReceivers: HandlerOf<"GET /skep/v1/receivers"> = ({ signal }, ports) =>
  read(ports, signal, (tx) =>
    json([...tx.all("receiver")].sort((a, b) => compareNames(a.name, b.name)).map(reportOf)),
  );

function reportOf({ outbox, ...receiver }: Receiver): ReceiverReport {
  const { succeededMs, failed, failures, retryMs } = outbox;
  const waiting = waitingOf(outbox);
  return {
    Name: receiver.name,
    Format: receiver.isHeartbeat ? "heartbeat" : receiver.format,
    Severity: receiver.severity,
    Deploys: receiver.wantsDeploys,
    Logs: receiver.wantsLogs,
    PrivateCA: receiver.caPem !== undefined,
    CreatedAt: timestamp(receiver.meta.createdMs),
    Waiting: waiting,
    ...(succeededMs !== undefined && { LastSuccessAt: timestamp(succeededMs) }),
    ...(failed && { LastFailureAt: timestamp(failed.atMs), LastFailure: failed.reason }),
    ...(failures > 0 && waiting > 0 && { NextTryAt: timestamp(retryMs) }),
  };
}

export const NOTIFY_ROUTES: readonly Route[] = [
  {
    method: "GET",
    path: RECEIVERS_PATH,
    access: "admin",
    handler: listReceivers,
    about: "Lists the receivers of notifications, without their URLs (`skep notify ls`).",
  },
  {
    method: "POST",
    path: RECEIVERS_PATH,
    access: "admin",
    handler: asking("add-receiver"),
    about: "Adds a receiver, and shows its signing secret once (`skep notify add`).",
  },
  {
    method: "DELETE",
    path: `${RECEIVERS_PATH}/:id`,
    access: "admin",
    handler: asking("remove-receiver"),
    about: "Removes a receiver with the messages that wait for it (`skep notify rm`).",
  },
  {
    method: "POST",
    path: `${RECEIVERS_PATH}/:id/test`,
    access: "admin",
    handler: testReceiver,
    about: "Sends a test message from this manager, and shows the answer (`skep notify test`).",
  },
];
