/** No move, restore or timer deletes a volume's last copy, or hides it from the operator. */
import type { Sequences } from "./stage.ts";

export const COPIES: Sequences = {};
