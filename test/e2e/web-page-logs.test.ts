/** The page's logs of a real engine, which cuts a long line into pieces. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, onTestFinished, test } from "vitest";
import { SKEP } from "../lib/cluster.ts";
import { BUSYBOX_IMAGE } from "../lib/engine.ts";
import { HOSTS_NEED, startHosts } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { openBrowser } from "../lib/page/browser.ts";

const SCRIPT = "seq 6000; head -c 50000 /dev/zero | tr '\\0' x; echo; echo last; exec sleep 1000";

test.skipIf(unavailable(...HOSTS_NEED, "chromium"))(
  "a long line is one line, for --tail and on the page",
  { ...LONG, timeout: 240_000 },
  async () => {
    const hosts = await startHosts({ count: 1 });
    onTestFinished(() => hosts.stop());
    await hosts.init();
    hosts.image();
    const host = hosts.first;
    const create = ["service", "create", "-d", "--no-resolve-image", "--name", "talk"];
    await host.dockerOk(...create, BUSYBOX_IMAGE, "sh", "-c", SCRIPT);
    const lengths = (text: string) => text.split("\n").map((line) => line.length);
    const tail = ["--raw", "--tail", "3", "talk"];
    await expect
      .poll(async () => lengths(await host.skepOk("logs", ...tail)), { timeout: 60_000 })
      .toEqual([4, 50_000, 4]);
    expect(lengths(await host.dockerOk("service", "logs", ...tail))).toEqual([4, 50_000, 4]);

    const ui = spawn(process.execPath, [SKEP, "-H", host.host, "ui", "--no-open"]);
    onTestFinished(() => void ui.kill());
    const [address] = String((await once(ui.stdout, "data"))[0]).split("\n");
    const browser = await openBrowser();
    onTestFinished(() => browser.close());
    const page = await browser.newPage();
    await page.goto(address);
    await page.getByText("host-1").first().waitFor();
    await page.goto(new URL("/logs/talk", address).href);
    await page.getByRole("button", { name: "Load older lines" }).click();
    await page.getByText("6,002 lines, from the beginning").waitFor();
  },
);
