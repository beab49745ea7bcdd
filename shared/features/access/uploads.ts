/** The requests and answers with which a client uploads an image to a team's stack. */

import { isHostImage } from "../../domain/images/host-image.ts";
import { taggedImage } from "../../domain/images/image-name.ts";
import { refuse, show } from "../../util/document.ts";

export const UPLOADS_PATH = "/skep/v1/uploads";
/** Only skepd calls this route of its manager, once it has checked and stored the image. */
export const RECORD_UPLOAD_PATH = "/agent/uploads";

export interface Upload {
  /** With its tag. */
  readonly Name: string;
  readonly Digest: string;
  /** The image's id in the engine that it came from, as its client claims. */
  readonly EngineID: string;
  readonly OS: string;
  readonly Architecture: string;
}

export interface StoredUpload extends Upload {
  readonly CreatedAt: string;
}

/** A row of `GET /skep/v1/uploads`. */
export interface StackUploads {
  readonly Stack: string;
  readonly Owner: string;
  /** Newest first. */
  readonly Uploads: readonly StoredUpload[];
  readonly ServiceIDs: readonly string[];
  /** The images that the stack's services have, or had in a version that is still stored. */
  readonly Used: readonly string[];
}

/** The body of `POST /skep/v1/uploads/STACK`. */
export interface UploadRequest {
  readonly Name: string;
  readonly EngineID: string;
  /** The image's configuration in base64. Without it, only an earlier upload with that id is found. */
  readonly Config?: string;
  /** True if a deploy has just built it. The managers then keep it only while it is needed. */
  readonly Built?: boolean;
}

export interface UploadAnswer {
  /** Set once the name means this image. */
  readonly Image?: Upload;
  /** Send each of these to `PUT /skep/v1/uploads/STACK/layers/DIGEST` as gzip, and ask again. */
  readonly Missing: readonly string[];
  readonly Warnings: readonly string[];
}

const MAX_NAME_LENGTH = 384;
const NAME =
  /^(?:[a-zA-Z\d][a-zA-Z\d.-]*(?::\d+)?\/)?[a-z\d][a-z\d._-]*(?:\/[a-z\d][a-z\d._-]*)*:\w[\w.-]{0,127}$/;

/** Returns the name with its tag. */
export function parseUploadName(given: string): string {
  const name = taggedImage(given);
  const isName = name.length <= MAX_NAME_LENGTH && NAME.test(name) && !name.startsWith("sha256:");
  if (!isName) refuse("Name", `${show(given)}: expected a name like shop:7, without a digest`);
  if (isHostImage(name)) refuse("Name", `${show(given)}: the name host stands for a process`);
  return name;
}

export function notTeamsText(stack: string): string {
  const ways = "`skep access create` or `skep access hand-over`";
  return `stack ${stack} not found among the stacks of teams. An admin gives it to a login with ${ways}`;
}

export function pinOfUpload({ Name, Digest }: Upload): string {
  return `${Name}@${Digest}`;
}
