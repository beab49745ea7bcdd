/** Shows how far a new image is, while a create or an update waits for the managers to have it. */
import { taggedImage } from "../../shared/domain/images/image-name.ts";
import {
  describeProgress,
  IMAGE_PROGRESS_PATH,
} from "../../shared/domain/images/image-progress.ts";
import { poll } from "../base/poll.ts";
import type { CliContext } from "../context/context.ts";
import { progressPrinter } from "../context/follow-progress.ts";

/** A write that is answered sooner prints nothing. */
const POLL_MS = 1_000;

/** Returns the write's answer. Other clients' images are not shown. */
export async function withImageProgress<Answer>(
  context: CliContext,
  images: readonly string[],
  write: Promise<Answer>,
): Promise<Answer> {
  if (images.length === 0) return write;
  const names = new Set(images.map(taggedImage));
  const print = progressPrinter(context);
  const answered = new AbortController();
  const { signal } = answered;
  const followed = poll(
    { now: context.now, signal },
    {
      everyMs: POLL_MS,
      pausesFirst: true,
      ask: () => context.api().call(IMAGE_PROGRESS_PATH, { signal }),
      until: () => false,
      meanwhile: (all) => {
        // An engine packs one image at a time, and the others have no bytes yet.
        const [first] = all.filter(({ Name }) => names.has(Name)).sort((a, b) => b.Bytes - a.Bytes);
        if (first !== undefined) print(`${first.Step} ${first.Name}`, describeProgress(first));
      },
    },
  ).catch(() => {
    // The write was answered. The write itself reports a skepd that is gone.
  });
  try {
    return await write;
  } finally {
    answered.abort();
    await followed;
    print("", "");
  }
}
