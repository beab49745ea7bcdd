// Asks each URL ten times a second. Once its input has ended and all answers have been TEXT for a
// while, it prints when it last got anything else, and how many requests have failed.
const { get } = require("node:http");
const { setTimeout: sleep } = require("node:timers/promises");

const STEADY_ROUNDS = 12;
const [text, ...urls] = process.argv.slice(2);

function ask(url) {
  return new Promise((resolve) => {
    get(url, { agent: false, signal: AbortSignal.timeout(5_000) }, (answer) => {
      answer.toArray().then(
        (parts) => resolve(answer.statusCode === 200 ? parts.join("").trim() : undefined),
        () => resolve(undefined),
      );
    }).on("error", () => resolve(undefined));
  });
}

async function visit() {
  let giveUpMs = Number.POSITIVE_INFINITY;
  process.stdin.resume().on("end", () => {
    giveUpMs = Date.now() + 120_000;
  });
  const seen = { lastOtherMs: 0, failed: 0, requests: 0 };
  for (let steady = 0; steady < STEADY_ROUNDS || !Number.isFinite(giveUpMs); await sleep(100)) {
    if (Date.now() > giveUpMs) throw new Error(`the site does not show ${text}`);
    const answers = await Promise.all(urls.map(ask));
    seen.requests += answers.length;
    seen.failed += answers.filter((one) => one === undefined).length;
    steady = answers.every((one) => one === text) ? steady + 1 : 0;
    if (steady === 0) seen.lastOtherMs = Date.now();
  }
  console.log(JSON.stringify(seen));
}

void visit();
