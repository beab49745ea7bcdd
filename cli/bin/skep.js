#!/usr/bin/env node
const { existsSync } = require("node:fs");
const { join } = require("node:path");

// These commands have a small bundle of their own: see cli/daily.ts.
const DAILY = ["up", "stack", "run", "status"];
const words = process.argv.slice(2);
while (/^(?:-H|--host|-c|--context)$/.test(words[0])) words.splice(0, 2);
const name = DAILY.includes(words[0]) ? "daily" : "skep";

const built = join(__dirname, `../../dist/cli/${name}.js`);
if (!existsSync(built)) {
  console.error("skep: not built yet: run `npm run build` in the checkout first");
  process.exit(1);
}
require(built);
