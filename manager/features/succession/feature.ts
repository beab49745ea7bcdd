/** Reports a second cluster. The process starts the loop that looks for one (README.md). */
import type { ManagerFeature } from "../../api/feature.ts";
import { secondClusterFindings } from "./problems.ts";

export const SUCCESSION: ManagerFeature = { problemChecks: [secondClusterFindings] };
