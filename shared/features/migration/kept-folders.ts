/** Carries the homes of a service's folders over to a spec whose client does not know them. */

import { labelOf } from "../../domain/labels/label-values.ts";
import type { ServiceSpec } from "../../domain/spec.ts";
import { PATHS_LABEL } from "../../domain/volumes/folders.ts";
import { mountsOf } from "../../domain/volumes/kept-mounts.ts";

/**
 * `docker stack deploy` sends only the labels of its file. Without the note of a folder that it
 * writes, the service's next task could start on any node that has the path.
 */
export function withKeptFolders(spec: ServiceSpec, stored: ServiceSpec | undefined): ServiceSpec {
  if (stored === undefined || spec.Labels?.[PATHS_LABEL.name] !== undefined) return spec;
  const isWritten = (path: string): boolean =>
    mountsOf(spec).some(({ Source, ReadOnly }) => Source === path && ReadOnly !== true);
  const notes = Object.entries(labelOf(stored, PATHS_LABEL) ?? {}).filter(
    ([path, { Node, Found }]) => Node !== undefined && Found !== true && isWritten(path),
  );
  if (notes.length === 0) return spec;
  const text = JSON.stringify(Object.fromEntries(notes));
  return { ...spec, Labels: { ...spec.Labels, [PATHS_LABEL.name]: text } };
}
