/** Shows a volume's last known size. An operator can have its home measure it, which reads the disk. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { SizeReport } from "../../../shared/features/volume-moves/move-report.ts";
import { formatShortBytes } from "../../../shared/util/size.ts";
import { formatMoment } from "../../format.ts";
import { canAct } from "../../live-client.ts";
import { useAnswer } from "../answer-client.ts";
import { None } from "../lists.tsx";
import type { VolumeRow } from "./volume-rows.ts";

const POLL_MS = 700;

export function Size({ row: { volume, size } }: { readonly row: VolumeRow }): JSX.Element {
  const [measured, setMeasured] = useState<SizeReport>();
  const isBusy = measured !== undefined && (measured.Bytes ?? measured.Error) === undefined;
  const path = `/skep/v1/volumes/${encodeURIComponent(volume.Name)}/size` as const;
  const { value, problem } = useAnswer(isBusy ? path : undefined, undefined, POLL_MS);
  // A further question would start another measurement.
  if (problem !== undefined) setMeasured({ Error: problem });
  else if (value !== undefined && (value.Bytes ?? value.Error) !== undefined) setMeasured(value);
  if (isBusy) return <None>Measuring…</None>;
  if (measured?.Bytes !== undefined)
    return <span class="nowrap">{formatShortBytes(measured.Bytes)}</span>;
  if (measured?.Error !== undefined) return <span class="problem">{measured.Error}</span>;
  if (size !== undefined) {
    return (
      <>
        <span class="nowrap">{formatShortBytes(size.bytes)}</span>
        <div class="detail nowrap" title={formatMoment(Date.parse(size.at))}>
          at the last {size.source}
        </div>
      </>
    );
  }
  // Only volumes can be measured, and no folders.
  if (!canAct.value || volume.State !== "ready" || volume.Homes !== undefined) return <None />;
  return (
    <button type="button" aria-label={`Measure ${volume.Name}`} onClick={() => setMeasured({})}>
      Measure
    </button>
  );
}
