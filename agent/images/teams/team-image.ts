/** Decides which stack a service of a team has and which upload a name means, and words the refusals. */
import { taggedImage } from "../../../shared/domain/images/image-name.ts";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type {
  StackUploads,
  StoredUpload,
  Upload,
} from "../../../shared/features/access/uploads.ts";
import { sh } from "../../../shared/util/command-line.ts";
import {
  conform,
  map,
  object,
  refuse,
  string,
  type TypeOf,
} from "../../../shared/util/document.ts";
import { ClusterError, type ErrorCode } from "../../../shared/util/errors.ts";
import { parseImageReference } from "../../engine/image-reference.ts";
import type { DistributionAnswer } from "../resolution.ts";
import { MANIFEST_TYPE } from "./image-config.ts";

/** As much of a spec as says its stack. */
const MEMBER = object({ Name: string, Labels: map(string) });

/** Returns nothing for a spec that the manager will refuse, in its own words. */
function memberOf(document: unknown): TypeOf<typeof MEMBER> {
  try {
    return conform(document, MEMBER, "");
  } catch (error) {
    if (error instanceof ClusterError) return {};
    throw error;
  }
}

export function labelOf(document: unknown): string | undefined {
  return memberOf(document).Labels?.[STACK_LABEL];
}

/**
 * A stored service has its owner's stack, whatever its label says.
 * @param stacks the one that the spec's label names, or without a label all that the caller has
 */
export function stackOf(
  stacks: readonly StackUploads[],
  write: { readonly document: unknown; readonly servicePath: string | undefined },
  service: { readonly id: string } | undefined,
): StackUploads | undefined {
  const owning = service && stacks.find(({ ServiceIDs }) => ServiceIDs.includes(service.id));
  // The cluster does not have a service that a plan has created.
  if (owning || (service && write.servicePath?.startsWith("/services/"))) return owning;
  const label = labelOf(write.document);
  const { Name = "" } = memberOf(write.document);
  return stacks
    .toSorted((a, b) => b.Stack.length - a.Stack.length)
    .find(({ Stack }) => (label === undefined ? Name.startsWith(`${Stack}_`) : Stack === label));
}

/** Finds an upload by the image's digest if it has one, and else by its name. */
export function newestUpload(
  stacks: readonly StackUploads[],
  image: string,
): StoredUpload | undefined {
  const { digest } = parseImageReference(image);
  const fits = (one: Upload): boolean =>
    digest === null ? one.Name === taggedImage(image) : one.Digest === digest;
  return stacks
    .flatMap(({ Uploads }) => Uploads.find(fits) ?? [])
    .toSorted((a, b) => Date.parse(b.CreatedAt) - Date.parse(a.CreatedAt))[0];
}

export function answerFor({ Digest, OS, Architecture }: Upload): DistributionAnswer {
  const Descriptor = { mediaType: MANIFEST_TYPE, digest: Digest };
  return {
    status: 200,
    value: { Descriptor, Platforms: [{ architecture: Architecture, os: OS }] },
  };
}

/** True for skepd's registry on loopback, which has the images of all stacks. */
export function isOwnRegistry(image: string, port: number): boolean {
  const [, given] = /^(?:localhost|127\.[\d.]+|0\.0\.0\.0|\[::1?\]):(\d+)\//i.exec(image) ?? [];
  return Number(given) === port;
}

interface Refusals {
  readonly id: string;
  readonly loopback: string;
  readonly foreign: string;
  readonly unknown: (stack: string, name: string, why: string) => string;
  readonly removed: (stack: string, name: string) => string;
}

export const REFUSALS: Refusals = {
  id: "expected a name, or a name with a SHA-256 digest. An id may be any image that a node has",
  loopback: "this registry is skepd's own. Name the image as it was uploaded",
  foreign:
    "the managers keep this image for somebody else. Upload your own copy with `skep image push`",
  unknown: (stack, name, why) => {
    const unknown = `the stack ${stack} has no such upload, and no registry confirms it (${why})`;
    const push = sh`skep image push ${name} --stack ${stack}`;
    return `${unknown}. Upload it with \`${push}\`, or send a login with --with-registry-auth`;
  },
  removed: (stack, name) => {
    const removed = "the managers have removed this upload, because no service used it";
    const push = sh`skep image push ${name} --stack ${stack}`;
    const forget = sh`skep image rm ${name} --stack ${stack}`;
    return `${removed}. Upload it again with \`${push}\`, or forget it with \`${forget}\``;
  },
};

export function refuseImage(
  image: string,
  why: string,
  code: ErrorCode = "PERMISSION_DENIED",
): never {
  return refuse("TaskTemplate.ContainerSpec.Image", `${image.slice(0, 512)}: ${why}`, code);
}
