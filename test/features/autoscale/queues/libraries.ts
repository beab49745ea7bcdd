/** The four applications, and the image that has them all. */
import { rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { Library } from "../../../../shared/features/autoscale/queues.ts";
import { runCommand } from "../../../lib/cluster.ts";
import { debianRoot } from "../../../lib/hosts/debian.ts";
import { outputOf } from "../../../lib/hosts/lan.ts";
import type { Host } from "../../../lib/hosts.ts";
import { installPackages } from "../../../lib/npm-packages.ts";

export const IMAGE = "skep-test/queues";

export interface App {
  /** The value of `skep.scale.queue`. */
  readonly queues: string;
  readonly worker: string;
  readonly producer: string;
  readonly windowSeconds: number;
  readonly canPause?: true;
  readonly takesPrefix?: true;
  /** A worker takes a delayed job at once, and holds it until it is due. */
  readonly holdsDelayed?: true;
}

export const APPS: Readonly<Record<Library, App>> = {
  bullmq: {
    queues: "bullmq:mail",
    worker: "node bull.cjs work",
    producer: "node bull.cjs",
    windowSeconds: 3,
    canPause: true,
    takesPrefix: true,
  },
  sidekiq: {
    queues: "sidekiq:urgent,sidekiq:default",
    worker: "sidekiq -r ./sidekiq_app.rb -c 1 -q urgent -q default",
    producer: "ruby sidekiq_app.rb",
    // Sidekiq tells Redis of its active jobs every 10 s.
    windowSeconds: 13,
  },
  celery: {
    queues: "celery:celery",
    worker: "python3 -m celery -A celery_app worker -c 1",
    producer: "python3 celery_app.py",
    windowSeconds: 3,
    takesPrefix: true,
    holdsDelayed: true,
  },
  rq: {
    queues: "rq:high,rq:default",
    worker:
      "rq worker --url redis://queue --with-scheduler --maintenance-interval 10 --worker-ttl 25 high default",
    producer: "python3 rq_app.py",
    windowSeconds: 3,
    canPause: true,
  },
};

const SYSTEM = {
  suite: "forky",
  packages: [
    ...["python3-celery", "python3-redis", "python3-rq", "ruby-sidekiq"],
    ...["redis-server", "libatomic1"],
  ],
  works: "rq --help && sidekiq --version && python3 -m celery --version",
};

export async function loadQueuesImage(host: Host): Promise<void> {
  const [debian, bullmq] = await Promise.all([
    debianRoot(SYSTEM),
    installPackages("bullmq@6.9.14", "ioredis@6.2.0"),
  ]);
  const archive = join(host.folder, "queues.tar");
  const args = [
    ...["-cf", archive, "--transform=s,^node$,usr/bin/node,", "-C", debian, "."],
    ...["-C", bullmq, "node_modules", "-C", import.meta.dirname, "apps"],
    ...["-C", dirname(process.execPath), basename(process.execPath)],
  ];
  outputOf("this machine", ["tar", ...args], await runCommand("tar", args));
  const changes = ["WORKDIR /apps", "ENV PATH=/usr/bin REDIS_URL=redis://queue"];
  await host.engine("import", ...changes.map((one) => `--change=${one}`), archive, IMAGE);
  rmSync(archive);
}
