/** Web pages that follow the live state while tasks come and go. */

import { type ClientRequest, request } from "node:http";
import { AS_SKEPD } from "../../../shared/domain/api/api-caller.ts";
import { liveSocketOf } from "../../../shared/domain/nodes/live-socket.ts";
import type { BenchManager } from "../cluster/managers.ts";

const REPLICAS = 5_000;

/** Returns how much all pages read. */
export async function openPages(options: {
  readonly leader: BenchManager;
  readonly count: number;
  readonly forMs: number;
}): Promise<{ readonly megabytes: number; readonly tasks: number }> {
  const { leader, count, forMs } = options;
  const pages: ClientRequest[] = [];
  let [bytes, tasks] = [0, 0];
  for (let page = 0; page < count; page++) {
    const path = "/skep/v1/live";
    const reading = request(
      { socketPath: liveSocketOf(leader.apiSocket), path, headers: AS_SKEPD },
      (response) => {
        response.on("data", (part: Buffer) => {
          bytes += part.length;
        });
        response.on("error", () => {});
      },
    );
    reading.on("error", () => {}).end();
    pages.push(reading);
  }
  const until = performance.now() + forMs;
  while (performance.now() < until) {
    const body = {
      Name: `shown-${tasks}`,
      TaskTemplate: { ContainerSpec: { Image: "shown" } },
      Mode: { Replicated: { Replicas: REPLICAS } },
    };
    const { ID } = await leader.api.call<{ ID: string }>("/services/create", {
      method: "POST",
      body,
    });
    await leader.api.call(`/services/${ID}`, { method: "DELETE" });
    tasks += REPLICAS;
  }
  for (const page of pages) page.destroy();
  return { megabytes: Math.round(bytes / 1e6), tasks };
}
