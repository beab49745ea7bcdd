/** A project on the laptop: some web servers from one built image, and a service with a volume. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { LABELS } from "../../features/volume-backups/storage.ts";
import { layOutBusybox } from "../../lib/engine.ts";

const FILES_PER_SIZE = 100;
const FILE_BYTES = 500_000;

const WEB = {
  build: ".",
  command: ["httpd", "-f", "-p", "8080", "-h", "/www"],
  environment: { BANNER: `\${BANNER:-}` },
  healthcheck: { test: ["CMD", "wget", "-qO-", "http://127.0.0.1:8080/"] },
};

/** Its first start fills the volume with random bytes. */
function database(size: number) {
  const fill = `for n in $$(seq ${size * FILES_PER_SIZE}); do head -c ${FILE_BYTES} /dev/urandom > $$n; done`;
  const script = `trap exit TERM; cd /data; [ -e full ] || { ${fill}; touch full; }; sleep 1d & wait`;
  return {
    build: ".",
    command: ["sh", "-c", script],
    volumes: ["data:/data"],
    healthcheck: { test: ["CMD", "test", "-e", "/data/full"], start_period: "5m" },
    deploy: { labels: LABELS, placement: { constraints: ["node.role == worker"] } },
  };
}

/** @param size the number of web servers. The volume has 50 MB in 100 files for each. */
export function writeProject(folder: string, size: number): void {
  mkdirSync(folder);
  layOutBusybox(folder);
  const servers = Array.from({ length: size }, (_, at) => [`web${at}`, WEB]);
  const services = { ...Object.fromEntries(servers), db: database(size) };
  writeFileSync(join(folder, "compose.yaml"), JSON.stringify({ services, volumes: { data: {} } }));
  writeFileSync(join(folder, "Dockerfile"), "FROM scratch\nCOPY root /\nENV PATH=/bin\n");
}
