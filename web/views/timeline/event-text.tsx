/** Shows what happened in an event, and for a deploy what it changed and who made it. */

import type { JSX } from "preact";
import type { TimelineEvent } from "../../../shared/features/live/protocol.ts";
import { formatDuration } from "../../../shared/util/duration.ts";
import { formatAddress } from "../../address.ts";
import { services } from "../../cluster.ts";
import { shortDigests } from "../../format.ts";
import { Sentences } from "../../parts/command.tsx";
import { describeChanges } from "./changes.ts";
import { momentAfter } from "./window.ts";

/** Where an image has a tag, its digest tells the reader nothing. */
const TAGGED = /(:[\w.-]+)@sha256:\w+/g;

interface EventTextProps {
  readonly event: TimelineEvent;
  /** Makes the service's name a link to the service as it was after the event. */
  readonly linksToPast?: boolean;
}

export function EventText({ event, linksToPast }: EventTextProps): JSX.Element {
  const text = shortDigests(event.text.replace(TAGGED, "$1"));
  const name = services.get(event.service ?? "")?.name ?? "";
  // The text begins with the name of the service, or with that of one of its tasks.
  const linked = name !== "" && text.startsWith(name) ? (text.split(" ", 1)[0] ?? "") : "";
  const params = linksToPast ? { at: String(momentAfter(event)) } : {};
  const details = detailsOf(event);
  return (
    <div class="grow event-text">
      {linked !== "" && (
        <a class="entry-name" href={formatAddress({ path: `/services/${name}`, params })}>
          {linked}
        </a>
      )}
      <Sentences text={text.slice(linked.length)} />
      {details !== "" && <div class="muted small">{details}</div>}
    </div>
  );
}

export function detailsOf({ deploy, atMs, lastMs }: TimelineEvent): string {
  if (deploy === undefined)
    return lastMs === undefined || lastMs - atMs < 1000
      ? ""
      : `Went on for ${formatDuration(lastMs - atMs)}`;
  const { version, by, changed } = deploy;
  const what = changed.length === 0 ? "" : `: ${describeChanges(changed)}`;
  return `Version ${version}${by === undefined ? "" : ` by ${by}`}${what}`;
}
