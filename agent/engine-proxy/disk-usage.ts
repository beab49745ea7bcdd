/** Adds the totals of API 1.52 to an older engine's answer to `GET /system/df`. */

interface OlderUsage {
  readonly LayersSize?: number;
  readonly Images?: readonly Image[] | null;
  readonly Containers?: readonly { readonly SizeRw?: number; readonly State?: string }[] | null;
  readonly Volumes?: readonly Volume[] | null;
  readonly BuildCache?: readonly CacheRecord[] | null;
}

/** The engine writes -1 for a number that it does not know. */
interface Image {
  readonly Containers?: number;
  readonly Size?: number;
  readonly SharedSize?: number;
}

interface Volume {
  readonly UsageData?: { readonly RefCount?: number; readonly Size?: number } | null;
}

interface CacheRecord {
  readonly Size?: number;
  readonly InUse?: boolean;
  readonly Shared?: boolean;
}

interface Share {
  readonly isActive: boolean;
  /** What the item's removal would free. */
  readonly bytes: number;
}

const ACTIVE: readonly unknown[] = ["running", "paused", "restarting"];

/** @param verbose as in Docker, the items then replace the older lists */
export function withUsageTotals(answer: object, verbose: boolean): object {
  const { LayersSize = 0, Images, Containers, Volumes, BuildCache } = answer as OlderUsage;
  const usage = <Item>(items: readonly Item[], shareOf: (item: Item) => Share): object => {
    const shares = items.map(shareOf);
    const idle = shares.filter(({ isActive }) => !isActive);
    return {
      ActiveCount: shares.length - idle.length,
      TotalCount: shares.length,
      Reclaimable: bytesOf(idle),
      TotalSize: bytesOf(shares),
      ...(verbose && { Items: items }),
    };
  };
  return {
    ...(!verbose && answer),
    ...(Images && { ImageUsage: { ...usage(Images, shareOfImage), TotalSize: LayersSize } }),
    ...(Containers && {
      ContainerUsage: usage(Containers, ({ State, SizeRw = 0 }) => ({
        isActive: ACTIVE.includes(State),
        bytes: SizeRw,
      })),
    }),
    ...(Volumes && {
      VolumeUsage: usage(Volumes, ({ UsageData }) => ({
        isActive: (UsageData?.RefCount ?? 0) > 0,
        bytes: UsageData?.Size ?? 0,
      })),
    }),
    ...(BuildCache && {
      BuildCacheUsage: usage(BuildCache, ({ InUse = false, Shared, Size = 0 }) => ({
        isActive: InUse,
        bytes: Shared === true ? 0 : Size,
      })),
    }),
  };
}

function shareOfImage({ Containers = -1, Size = -1, SharedSize = -1 }: Image): Share {
  const isKnown = Containers >= 0 && Size >= 0 && SharedSize >= 0;
  return { isActive: Containers > 0, bytes: isKnown ? Size - SharedSize : 0 };
}

function bytesOf(shares: readonly Share[]): number {
  return shares.reduce((sum, { bytes }) => sum + Math.max(0, bytes), 0);
}
