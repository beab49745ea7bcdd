/** Gives the cluster a few minutes of ordinary life, and takes a picture of every view. */
import { fileURLToPath } from "node:url";
import { loadSiteImage, SITE_IMAGE } from "../../lib/site/image.ts";
import { Visitor } from "../../lib/site/visitor.ts";
import { eventually } from "../../lib/wait.ts";
import { pictureView } from "./pictures.ts";
import { type TroubleWorld, WAIT_MS } from "./world.ts";

const BLOG = fileURLToPath(new URL("blog.yaml", import.meta.url));
/** The charts need this long to have a shape. */
const PHASE_MS = 40_000;

const VIEWS = {
  overview: "/",
  map: "/nodes",
  services: "/services",
  service: "/services/blog_app",
  stacks: "/stacks",
  stack: "/stacks/blog",
  node: "/nodes/host-2",
  volumes: "/volumes",
  sites: "/sites",
  schedules: "/schedules",
  logs: "/logs/blog_feeds",
  usage: "/usage",
};

export async function takeTour(world: TroubleWorld): Promise<void> {
  const visitor = new Visitor(world.hosts.client);
  const visits = (path: string, clients: number, pauseMs: number) =>
    ({
      url: `https://blog.test${path}`,
      via: world.manager.address,
      kind: "kept",
      clients,
      pauseMs,
    }) as const;
  try {
    // Else the missing backup would be the headline of every picture.
    await world.update("shop_db", "--label-add=skep.backup=none");
    await deployBlog(world);
    await visitor.during([visits("/", 2, 100), visits("/?status=500", 1, 4_000)], async () => {
      await world.page.waitForTimeout(PHASE_MS);
      await world.docker("service", "scale", "blog_app=4");
      await visitor.during([visits("/", 3, 100)], () => world.page.waitForTimeout(PHASE_MS));
      await world.deploy(BLOG, "blog", "BLOG_VERSION=3.3.0");
      await world.page.waitForTimeout(PHASE_MS);
      await pictureHealth(world);
      await pictureTrouble(world);
    });
  } finally {
    visitor.stop();
  }
}

async function deployBlog(world: TroubleWorld): Promise<void> {
  const { manager } = world;
  await loadSiteImage([manager]);
  for (const tag of ["3.2.0", "3.3.0"]) await manager.engine("tag", SITE_IMAGE, `blog/app:${tag}`);
  await world.setSecret("session_key", "not a real key");
  await world.deploy(BLOG, "blog");
}

async function pictureHealth(world: TroubleWorld): Promise<void> {
  for (const [name, path] of Object.entries(VIEWS)) {
    await world.open(path);
    await pictureView(world, name);
  }
  await world.open("/console/shop_db.1");
  await world.page.locator(".xterm-helper-textarea").waitFor({ state: "attached" });
  await world.page.keyboard.type("ps; ls -lR /data\r");
  await pictureView(world, "console");
}

async function pictureTrouble(world: TroubleWorld): Promise<void> {
  const script = [
    'echo "mailer 2.1.0 is starting"; sleep 8',
    'echo "connecting to smtp.test:587"',
    'echo "error: 535 authentication failed" >&2; exit 3',
  ];
  await world.create("mailer", "shop/worker:2.1.0", "sh", "-c", script.join("\n"));
  await world.create("trainer", "--constraint=node.labels.tpu==yes", "shop/worker:2.1.0");
  await eventually("both are problems", WAIT_MS, async () => {
    return (await world.problems()).problems.length === 2;
  });
  const views = { problem: "/", crashing: "/services/mailer", timeline: "/timeline" };
  for (const [name, path] of Object.entries(views)) {
    await world.open(path);
    await pictureView(world, name);
  }
  await world.docker("service", "rm", "mailer", "trainer");
  await world.open("/");
}
