#!/usr/bin/env node
// This file must stay CommonJS: see shared/node/thread-pool.ts.
require("./start.js")("skepd", "agent/main.js");
