import { sequenceProgram } from "../../volumes/sequences/runner.ts";
import { BOUNDED } from "./bounded.ts";
import { FILES } from "./files.ts";
import { IMAGES } from "./images.ts";
import { ORDER } from "./order.ts";
import { ORIGIN } from "./origin.ts";
import { OUTCOMES } from "./outcomes.ts";
import { PRIVATE } from "./private.ts";
import { PROTECTIONS } from "./protections.ts";
import { REPORTS } from "./reports.ts";
import { STEPS } from "./steps.ts";
import { VALUES } from "./values.ts";

export const program = sequenceProgram({
  images: IMAGES,
  bounded: BOUNDED,
  order: ORDER,
  outcomes: OUTCOMES,
  steps: STEPS,
  origin: ORIGIN,
  values: VALUES,
  files: FILES,
  private: PRIVATE,
  reports: REPORTS,
  protections: PROTECTIONS,
});
