/** The machines reach no registry, so Debian's builds take the names that the stack pulls. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { loadDebianImage, type WithEngine } from "../../lib/hosts/debian-image.ts";
import type { DebianRelease } from "../../lib/hosts/engines.ts";
import { CHECKOUT } from "../../lib/manual.ts";

export const PROJECT = join(CHECKOUT, "deploy/stacks/monitoring");

/** When written: Prometheus 3.5.3. */
const system: DebianRelease = {
  suite: "forky",
  packages: ["prometheus", "prometheus-alertmanager"],
  works: "prometheus --version && prometheus-alertmanager --version",
};
/** The real images don't run as root either. */
const USER = 1000;

/** No package source has Grafana, so a process that only holds its volume stands in. */
export async function loadMonitoringImages(machines: readonly WithEngine[]): Promise<void> {
  const { services } = parse(readFileSync(join(PROJECT, "compose.yaml"), "utf8"), { merge: true });
  await loadDebianImage(machines, services.prometheus.image, {
    system,
    programs: ["/usr/bin/prometheus"],
    folders: { "/prometheus": USER },
    changes: [`USER ${USER}`, "WORKDIR /prometheus", 'ENTRYPOINT ["/usr/bin/prometheus"]'],
  });
  await loadDebianImage(machines, services.alertmanager.image, {
    system,
    programs: ["/usr/bin/prometheus-alertmanager"],
    files: ["/usr/share/prometheus/alertmanager"],
    scripts: { alertmanager: '#!/bin/sh\nexec /usr/bin/prometheus-alertmanager "$@"\n' },
    folders: { "/alertmanager": USER },
    changes: [`USER ${USER}`, 'ENTRYPOINT ["/bin/alertmanager"]'],
  });
  await loadDebianImage(machines, services.grafana.image, {
    system,
    programs: ["/usr/bin/env"],
    changes: [`CMD ["sh", "-c", "trap exit TERM; sleep 9999999 & wait"]`],
  });
  await Promise.all(machines.map((one) => one.engine("tag", services.grafana.image, "busybox")));
}
