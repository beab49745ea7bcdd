/** Asks the engine which volume it has under a name. */
import { isLocalDriver } from "../../../shared/domain/local-volumes.ts";
import {
  CREATOR_LABEL,
  createdIdentity,
  EXTERNAL,
  MISSING,
  markedIdentity,
  UNMARKED,
} from "../../../shared/domain/volume-identity.ts";
import { speaks } from "../../engine/address.ts";
import type { EngineClient } from "../../engine/client-driver.ts";

interface EngineVolume {
  readonly Driver?: string;
  readonly Options?: Readonly<Record<string, string>> | null;
  readonly Labels?: Readonly<Record<string, string>> | null;
  readonly CreatedAt?: string;
}

/** Before Docker 23, `CreatedAt` changes with each new file at the top of the volume. */
const STABLE_TIME_SINCE = "1.42";

export async function volumeIdentity(
  client: EngineClient,
  name: string,
  signal: AbortSignal,
): Promise<string> {
  const path = `/volumes/${encodeURIComponent(name)}`;
  const volume = await client.call<EngineVolume | undefined>(
    "GET",
    path,
    { expected: [404] },
    signal,
  );
  if (volume === undefined) return MISSING;
  if (!isLocalDriver(volume.Driver, volume.Options ?? undefined)) return EXTERNAL;
  const creator = volume.Labels?.[CREATOR_LABEL];
  if (creator !== undefined) return markedIdentity(creator);
  const createdMs = Date.parse(volume.CreatedAt ?? "");
  const isStable = speaks(await client.version(signal), STABLE_TIME_SINCE);
  return isStable && Number.isFinite(createdMs) ? createdIdentity(createdMs) : UNMARKED;
}
