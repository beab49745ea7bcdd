/**
 * For each rule, the changes that it finds. A case has a `scene`, the `doors` that can make its
 * change, and the `request` for them. Each of its `ways` has words of the finding's advice, and a
 * function that does what they say. That returns the fields of the request that it changes.
 */

import { DATA_CASES } from "./data-cases.ts";
import { STACK_CASES } from "./stack-cases.ts";

export const CASES = { ...DATA_CASES, ...STACK_CASES };
