// Preloaded into skepd and its manager: the monotonic clock of `Clock.uptimeMs` runs ahead by the
// milliseconds in SHIFT_UPTIME_FILE, which a test may raise. Timers and `Date` are unaffected.
const { readFileSync } = require("node:fs");

const realNs = process.hrtime.bigint;
const shiftNs = () => BigInt(readFileSync(process.env.SHIFT_UPTIME_FILE, "utf8")) * 1_000_000n;

process.hrtime.bigint = () => realNs() + shiftNs();
