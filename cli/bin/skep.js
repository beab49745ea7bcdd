#!/usr/bin/env node
// These commands have a small bundle of their own: see cli/daily.ts.
const DAILY = ["up", "stack", "run", "status"];
const words = process.argv.slice(2);
while (/^(?:-H|--host|-c|--context)$/.test(words[0])) words.splice(0, 2);

require("./start.js")("skep", DAILY.includes(words[0]) ? "cli/daily.js" : "cli/skep.js");
