#!/usr/bin/env node
// This file must stay CommonJS: see shared/node/thread-pool.ts.
const { existsSync } = require("node:fs");
const { join } = require("node:path");

const built = join(__dirname, "../../dist/agent/main.js");
if (!existsSync(built)) {
  console.error("skepd: not built yet: run `npm run build` in the checkout first");
  process.exit(1);
}
require(built);
