/** Makes images of a given size, none of whose layers an engine or a registry has seen. */
import { randomBytes, randomUUID } from "node:crypto";
import { copyFileSync, mkdirSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { layOutBusybox } from "../../lib/engine.ts";
import type { Host } from "../../lib/hosts.ts";

export const CONTENTS = ["programs", "random"] as const;
export const MB = 1_000_000;

/** They have the programs and libraries of the system that runs the benchmark. */
const PROGRAM_FOLDERS = ["/usr/bin", "/usr/sbin", "/usr/libexec"];
const RANDOM_FILE_BYTES = 5 * MB;
const IMPORT_MS = 30 * 60_000;

export interface Layout {
  readonly bytes: number;
  readonly layers: number;
  readonly content: (typeof CONTENTS)[number];
}

/** Repeats them without end. gzip looks back 32 KB, so it gains nothing from that. */
function* programs(): Generator<string, never> {
  const paths = PROGRAM_FOLDERS.flatMap((folder) =>
    readdirSync(folder, { withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ name }) => join(folder, name)),
  );
  for (;;) yield* paths;
}

/** @returns a folder for each layer; the first has busybox */
export function layOutLayers(folder: string, { bytes, layers, content }: Layout): string[] {
  const source = programs();
  return Array.from({ length: layers }, (_, layer) => {
    const root = layer === 0 ? layOutBusybox(folder) : join(folder, `layer-${layer}`);
    const data = join(root, `data-${layer}`);
    mkdirSync(data, { recursive: true });
    for (let left = Math.ceil(bytes / layers), count = 0; left > 0; count++) {
      const file = join(data, String(count));
      const program = source.next().value;
      if (content === "random" || left < 4096) {
        writeFileSync(file, randomBytes(Math.min(left, RANDOM_FILE_BYTES)));
      } else if (statSync(program).size <= left) copyFileSync(program, file);
      else continue;
      left -= statSync(file).size;
    }
    return root;
  });
}

/** @returns the text of the image's file /mark, which no other image has */
export async function makeImage(
  host: Host,
  roots: readonly string[],
  name: string,
): Promise<string> {
  const mark = randomUUID();
  const steps = roots.map((root, layer) => {
    writeFileSync(join(root, "mark"), mark);
    if (layer === 0) {
      return `tar -C ${root} -c . | docker import --change 'CMD ["sleep", "100000"]' - ${name}`;
    }
    return `c=$(docker create ${name}); docker cp ${root}/. $c:/; docker commit $c ${name}; docker rm $c`;
  });
  await host.runLong(IMPORT_MS, "sh", "-ec", steps.join("\n"));
  return mark;
}
