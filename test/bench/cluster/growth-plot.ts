/** Draws how figures grow with the number of nodes, as an SVG with one panel for each figure. */

export interface Panel {
  readonly title: string;
  /** One for each number of nodes. */
  readonly values: readonly number[];
}

const [WIDTH, HEIGHT] = [420, 230];
const [LEFT, RIGHT, TOP, BOTTOM] = [45, 340, 55, 185];
const COLUMNS = 2;

/** @param nodes ascending; their axis is logarithmic */
export function growthPlot(nodes: readonly number[], panels: readonly Panel[]): string {
  const [width, height] = [COLUMNS * WIDTH, Math.ceil(panels.length / COLUMNS) * HEIGHT];
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}"`,
    ' font-family="sans-serif" font-size="12" text-anchor="middle" fill="#222">',
    "<title>Growth with the number of nodes</title>",
    '<rect width="100%" height="100%" fill="#fff"/>',
    ...panels.flatMap((panel, at) => [
      `<g transform="translate(${(at % COLUMNS) * WIDTH} ${Math.floor(at / COLUMNS) * HEIGHT})">`,
      ...draw(nodes, panel),
      "</g>",
    ]),
    "</svg>\n",
  ].join("\n");
}

function draw(nodes: readonly number[], { title, values }: Panel): readonly string[] {
  const [fewest, most] = [Math.min(...nodes), Math.max(...nodes)];
  const xOf = (count: number): number =>
    Math.round(LEFT + ((RIGHT - LEFT) * Math.log(count / fewest)) / Math.log(most / fewest));
  const yOf = (value: number): number =>
    Math.round(BOTTOM - ((BOTTOM - TOP) * value) / Math.max(...values));
  const points = nodes.map((count, at) => {
    const value = values[at] ?? 0;
    return { count, value, x: xOf(count), y: yOf(value) };
  });
  const line = points.map(({ x, y }) => `${x},${y}`).join(" ");
  return [
    `<text x="${(LEFT + RIGHT) / 2}" y="22" font-weight="bold">${title}</text>`,
    `<path d="M${LEFT} ${BOTTOM}H${RIGHT}" stroke="#999"/>`,
    `<text x="${RIGHT + 48}" y="${BOTTOM + 18}">nodes</text>`,
    `<polyline points="${line}" fill="none" stroke="#b86e00" stroke-width="2"/>`,
    ...points.flatMap(({ count, value, x, y }) => [
      `<circle cx="${x}" cy="${y}" r="3" fill="#b86e00"/>`,
      `<text x="${x}" y="${y - 9}">${short(value)}</text>`,
      `<text x="${x}" y="${BOTTOM + 18}">${short(count)}</text>`,
    ]),
  ];
}

const short = (value: number): string =>
  value.toLocaleString("en", { maximumSignificantDigits: 2 });
