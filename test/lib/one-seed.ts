/**
 * Property tests use the same examples in every run. `PROPERTY_SEED=N` or `random` tries others;
 * add failures as examples.
 */
import * as fc from "fast-check";

const wished = process.env["PROPERTY_SEED"] ?? "1";
if (wished !== "random") fc.configureGlobal({ seed: Number(wished) });
