/** Tells whoever deploys a confined preview which hosts it can't reach. */

import { isWithin } from "../../../shared/domain/network/segments.ts";
import { parseSubnet } from "../../../shared/domain/network/subnet.ts";
import type { OpenedPreview } from "../../../shared/features/previews/api.ts";
import { BLOCKED_HOSTS_NOTICE } from "../../../shared/features/previews/open-hosts.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { parseIpAddress } from "../../../shared/util/ip.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { poll } from "../../base/poll.ts";
import { type CliContext, warn } from "../../context/context.ts";

/** A look-up takes up to a second into the leader's notices, and another into a follower's copy. */
const NOTICE_MS = 2_500;

export async function sayBlockedHosts(
  context: CliContext,
  { ID, IsConfined }: OpenedPreview,
  hasFailed: boolean,
): Promise<void> {
  if (!IsConfined) return;
  try {
    const notice = await poll(context, {
      ask: async () => {
        const { notices = [] } = await context.api().call("/skep/v1/problems");
        return notices.find(({ kind, owner }) => kind === BLOCKED_HOSTS_NOTICE && owner === ID);
      },
      until: (found) => found !== undefined || !hasFailed,
      everyMs: 500,
      deadline: context.now() + NOTICE_MS,
    });
    if (notice !== undefined) context.note(`${escapedLine(notice.text)}\n`);
  } catch (error) {
    warn(context, `cannot list the hosts that the preview could not reach: ${messageOf(error)}`);
  }
}

/** A connection to an address needs no look-up, so no notice will name it. */
export function warnOfAddresses(
  context: CliContext,
  { Parent, Settings: { OpenHosts = [] } }: OpenedPreview,
  hosts: readonly string[],
): void {
  const isOpen = (address: string): boolean =>
    OpenHosts.some(
      (one) => one === address || (parseSubnet(one) && isWithin({ subnet: one }, address)),
    );
  for (const address of new Set(hosts.flatMap((one) => parseIpAddress(one) ?? []))) {
    if (isOpen(address)) continue;
    const open = sh`skep preview enable ${Parent} --open ${address}`;
    warn(
      context,
      `the preview names ${address}, which it can't reach. An admin opens it with \`${open}\``,
    );
  }
}
