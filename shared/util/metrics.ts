/** Describes metrics as values, and merges texts in Prometheus' format. */

export type MetricType = "counter" | "gauge" | "histogram" | "summary";
export type MetricLabels = Readonly<Record<string, string>>;

export interface Sample {
  readonly labels: MetricLabels;
  readonly value: number;
  /** "_bucket", "_sum" or "_count". */
  readonly suffix?: string;
}

export interface MetricFamily {
  readonly name: string;
  readonly help: string;
  readonly type: MetricType;
  readonly samples: readonly Sample[];
}

export function gauge(
  name: string,
  help: string,
  samples: readonly Sample[] | number,
): MetricFamily {
  return { name, help, type: "gauge", samples: samplesOf(samples) };
}

export function counter(
  name: string,
  help: string,
  samples: readonly Sample[] | number,
): MetricFamily {
  return { name, help, type: "counter", samples: samplesOf(samples) };
}

function samplesOf(samples: readonly Sample[] | number): readonly Sample[] {
  return typeof samples === "number" ? [{ labels: {}, value: samples }] : samples;
}

/** The last count is for values above all `bounds`. Counts are not cumulative. */
export interface Distribution {
  readonly counts: readonly number[];
  readonly sum: number;
}

export function histogram(
  name: string,
  help: string,
  bounds: readonly number[],
  series: readonly { readonly labels: MetricLabels; readonly value: Distribution }[],
): MetricFamily {
  const samples = series.flatMap(({ labels, value }) => {
    let below = 0;
    const buckets = value.counts.map((count, at): Sample => {
      below += count;
      const le = at < bounds.length ? String(bounds[at]) : "+Inf";
      return { suffix: "_bucket", labels: { ...labels, le }, value: below };
    });
    return [
      ...buckets,
      { suffix: "_sum", labels, value: value.sum },
      { suffix: "_count", labels, value: below },
    ];
  });
  return { name, help, type: "histogram", samples };
}

/** `com.docker.x` becomes `com_docker_x`. */
export function labelName(name: string): string {
  return name.replaceAll(/[^a-zA-Z0-9_]/g, "_");
}

interface MergedFamily {
  help: string;
  type: string;
  readonly samples: Map<string, string>;
}

/** prom-client writes "Nan", which Prometheus accepts. */
const SAMPLE =
  /^([a-zA-Z_:][a-zA-Z0-9_:]*)(\{.*\})?\s+([+-]?(?:Inf|Na[Nn]|[\d.][\d.eE+-]*)(?:\s+-?\d+)?)\s*$/;
const SUFFIX = /_(?:bucket|sum|count|total|created|info)$/;

/** Keeps the first of equal series, since Prometheus refuses duplicates. */
export function mergeExpositions(texts: readonly string[]): string {
  const families = new Map<string, MergedFamily>();
  const familyOf = (name: string): MergedFamily => {
    return families.getOrInsertComputed(name, () => ({ help: "", type: "", samples: new Map() }));
  };
  for (const text of texts) {
    const declared = new Set<string>();
    for (const line of text.split("\n")) addLine(line, declared, familyOf);
  }
  let merged = "";
  for (const [name, { help, type, samples }] of families) {
    if (samples.size === 0) continue;
    if (help !== "") merged += `# HELP ${name} ${help}\n`;
    if (type !== "") merged += `# TYPE ${name} ${type}\n`;
    for (const [series, value] of samples) merged += `${series} ${value}\n`;
  }
  return merged;
}

function addLine(
  line: string,
  declared: Set<string>,
  familyOf: (name: string) => MergedFamily,
): void {
  if (line.startsWith("#")) {
    const [, keyword, name, ...rest] = line.split(" ");
    if (name === undefined || (keyword !== "HELP" && keyword !== "TYPE")) return;
    declared.add(name);
    const family = familyOf(name);
    if (keyword === "HELP" && family.help === "") family.help = rest.join(" ");
    if (keyword === "TYPE" && family.type === "") family.type = rest.join(" ");
    return;
  }
  const match = SAMPLE.exec(line);
  if (match === null) return;
  const [, name = "", labels = "", value = ""] = match;
  const base = name.replace(SUFFIX, "");
  const { samples } = familyOf(!declared.has(name) && declared.has(base) ? base : name);
  const series = name + labels;
  if (!samples.has(series)) samples.set(series, value);
}
