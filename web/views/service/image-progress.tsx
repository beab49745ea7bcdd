/** Shows how far a new image is, while the update that names it waits for the managers. */
import type { JSX } from "preact";
import { taggedImage } from "../../../shared/domain/images/image-name.ts";
import {
  describeProgress,
  IMAGE_PROGRESS_PATH,
} from "../../../shared/domain/images/image-progress.ts";
import { useAnswer } from "../answer-client.ts";

const POLL_MS = 1_000;

export function NewImageProgress({ image }: { readonly image: string }): JSX.Element {
  const { value = [] } = useAnswer(IMAGE_PROGRESS_PATH, 0, POLL_MS);
  const own = value.filter(({ Name }) => Name === taggedImage(image.trim()));
  return (
    <div role="status">
      {own.map((one) => (
        <p key={one.Node}>{describeProgress(one)}</p>
      ))}
    </div>
  );
}
