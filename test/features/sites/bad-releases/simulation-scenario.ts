/** Prints how soon requests find a bad version out, and how many harmless deploys they stop. */
import { table } from "../../../../cli/base/output.ts";
import { whole } from "../../../lib/options.ts";
import { declare } from "../../../programs/program.ts";
import { ORDERS, playBad, playHarmless } from "./simulation.ts";

const MAX_STOPPED = 0.001;
const BAD_DEPLOYS = 1_000;
const BAD = [
  { perSecond: 20, badShare: 0.2, replicas: 1 },
  { perSecond: 20, badShare: 0.2, replicas: 3 },
  { perSecond: 20, badShare: 0.2, replicas: 3, isRootBad: true },
  { perSecond: 200, badShare: 0.1, replicas: 3 },
  { perSecond: 5, badShare: 0.33, replicas: 1 },
  { perSecond: 0, badShare: 0.33, replicas: 1, isRootBad: true },
  { perSecond: 20, badShare: 0.2, replicas: 4, order: "canary" },
  { perSecond: 20, badShare: 0.2, replicas: 1, order: "stop-first" },
];

const percent = (part, all) => `${((100 * part) / all).toFixed(1)}%`;

export const program = declare({
  needs: "build",
  options: {
    seed: whole("the seed", 1, 0),
    deploys: whole("how many harmless deploys of each order", 20_000),
  },
  async run({ seed, deploys }, run) {
    const bad = BAD.map((fields) => {
      const site = { order: "start-first", ...fields };
      const times = playBad(seed, BAD_DEPLOYS, site);
      const pages = site.isRootBad ? "all pages" : "other pages";
      return [
        ...[site.order, site.replicas, site.perSecond, `${percent(site.badShare, 1)} of ${pages}`],
        percent(times.length, BAD_DEPLOYS),
        percent(times.filter((seconds) => seconds <= 10).length, BAD_DEPLOYS),
        ...[0.5, 0.99].map((share) => `${times[Math.floor(share * times.length)]} s`),
      ].map(String);
    });
    const heads = [
      "ORDER",
      "REPLICAS",
      "PER SECOND",
      "ERRORS",
      "FOUND",
      "IN 10 S",
      "MEDIAN",
      "99%",
    ];
    console.log(table(bad, { ...heads }));
    const harmless = ORDERS.map((order) => {
      const { stopped, late } = playHarmless(seed, order, deploys);
      // With no old task to compare, an outage that begins with the update looks like its fault.
      if (order !== "stop-first" && stopped / deploys >= MAX_STOPPED)
        run.fault(`${stopped} of ${deploys} harmless deploys were stopped (${order})`);
      const perThousand = ((1_000 * stopped) / deploys).toFixed(2);
      return [order, deploys, stopped, perThousand, percent(late, deploys)].map(String);
    });
    console.log(
      table(harmless, { ...["ORDER", "HARMLESS", "STOPPED", "IN 1,000", "WATCHED LONGER"] }),
    );
  },
});
