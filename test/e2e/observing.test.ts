/** Real Prometheus and Traefik with the shipped files and the guides' examples, and the edges' logs. */
import { afterAll, beforeAll, describe } from "vitest";
import { traefikUpdates } from "../features/api-sockets/traefik.ts";
import { requestLogs } from "../features/logs/requests.ts";
import { targets } from "../features/monitoring/targets.ts";
import { HOSTS_NEED, type Hosts, startHosts } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";

describe.skipIf(unavailable(...HOSTS_NEED, "prometheus"))(
  "observing:",
  { ...LONG, timeout: 300_000 },
  () => {
    let hosts: Hosts;
    beforeAll(async () => {
      hosts = await startHosts({ count: 2 });
      hosts.image();
      await hosts.init();
    }, 600_000);
    afterAll(() => hosts?.stop());

    for (const declare of [requestLogs, targets, traefikUpdates]) declare(() => hosts);
  },
);
