/** For tests that call a client's write themselves, without the leader's server around it. */
import { tableOf } from "../../manager/control/rules.ts";
import { Review } from "../../manager/judge/review.ts";
import { parseYes } from "../../manager/judge/yes.ts";
import { FEATURES } from "../../manager/process/features.ts";
import { NO_VIEWS } from "../../manager/topics/duty-views.ts";

const TABLE = tableOf(FEATURES);

/** Serves one write. Without `guard`, its client is the docker CLI. */
export function newReview({ now = 0, views = NO_VIEWS, guard = undefined } = {}) {
  return new Review(TABLE, parseYes({ guard }, TABLE.rules), { now, views });
}

/** Runs `write` with the context and a review of its own, and then the rules. */
export function reviewed(tx, context, write) {
  const review = newReview(context);
  return review.pass(tx, write({ ...context, review }));
}
