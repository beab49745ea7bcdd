/** Times an upload over a delayed link, with HTTP/2 and with HTTP/1.1, on the oldest and newest HAProxy. */
import { startHosts } from "../../lib/hosts.ts";
import { loadSiteImage, SITE_IMAGE } from "../../lib/site/image.ts";
import { Visitor } from "../../lib/site/visitor.ts";
import { median } from "../raft/quantile.ts";

const ROUND_TRIP_MS = 50;
const SITE = "upload.test";

export async function compareUploads(rounds: number, mib: number, program?: string): Promise<void> {
  const hosts = await startHosts({ count: 2, engine: ["docker-28", "docker-20"], program });
  const visitor = new Visitor(hosts.client);
  try {
    const { first } = hosts;
    await Promise.all([loadSiteImage([first]), hosts.init()]);
    await first.dockerOk("node", "update", "--label-add", "skep.edge=on", hosts.node(1).name);
    await first.dockerOk(
      ...["service", "create", "--detach", "--no-resolve-image", `--label=skep.http=${SITE}:8080`],
      ...[`--constraint=node.hostname==${first.name}`, SITE_IMAGE],
    );
    console.log(`an upload of ${mib} MiB with a round trip of ${ROUND_TRIP_MS} ms`);
    for (const edge of hosts.nodes) {
      const visit = { url: `https://${SITE}/`, via: edge.address };
      await visitor.call("firstAnswer", visit, 200, 120_000);
      const time = (http2: boolean): Promise<number> =>
        visitor.call("farUpload", { ...visit, bytes: mib << 20, http2 }, ROUND_TRIP_MS);
      const times: { h1: number; h2: number }[] = [];
      // The first round warms up.
      while (times.length <= rounds) times.push({ h1: await time(false), h2: await time(true) });
      const of = (figure: (round: (typeof times)[0]) => number) =>
        median(times.slice(1).map(figure));
      const [version] = /\d+\.\d+/.exec(await edge.runOk("haproxy", "-v")) ?? [];
      const [h1, h2] = [of(({ h1 }) => h1).toFixed(0), of(({ h2 }) => h2).toFixed(0)];
      const ratio = of(({ h1, h2 }) => h2 / h1).toFixed(2);
      console.log(`HAProxy ${version} | HTTP/1.1 ${h1} ms | HTTP/2 ${h2} ms | ratio ${ratio}`);
    }
    console.log();
  } finally {
    visitor.stop();
    hosts.stop();
  }
}
