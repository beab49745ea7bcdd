/** The page's icons, drawn on a grid of 16 by 16. An icon always stands beside a word. */
import type { JSX } from "preact";
import type { Tone } from "../service-state.ts";

const RING = "M8 1.75a6.25 6.25 0 1 0 0 12.5a6.25 6.25 0 1 0 0-12.5";
/** An "O" stands for the ring. */
const PATHS = {
  good: "OM5.4 8.2l1.8 1.8 3.4-3.8",
  busy: "M8 1.75A6.25 6.25 0 1 1 1.75 8M2.6 4.9v0M4.9 2.6v0",
  warning: "M8 2l6.5 11.5h-13zM8 6.5v3M8 11.5v0",
  critical: "M5.4 1.75h5.2l3.65 3.65v5.2l-3.65 3.65H5.4L1.75 10.6V5.4zM8 4.8v3.7M8 11v0",
  idle: "OM5.5 8h5",
  overview: "M2 2h5v7H2zM9 2h5v3H9zM9 7h5v7H9zM2 11h5v3H2z",
  node: "M2 2.5h12V7H2zM2 9h12v4.5H2zM4.5 4.75v0M4.5 11.25v0",
  service: "M8 1.5l5.75 3.25v6.5L8 14.5l-5.75-3.25v-6.5zM2.5 5L8 8l5.5-3M8 8v6.5",
  stack: "M8 2l6 3-6 3-6-3zM2 8l6 3 6-3M2 11l6 3 6-3",
  volume: "M2.5 4c0-2.8 11-2.8 11 0s-11 2.8-11 0v8c0 2.8 11 2.8 11 0V4M2.5 8c0 2.8 11 2.8 11 0",
  route: "OM2 8h12M8 1.75c-3.5 3.5-3.5 9 0 12.5c3.5-3.5 3.5-9 0-12.5",
  schedule: "M2.25 3.5h11.5v10.25H2.25zM2.25 7h11.5M5.25 2v2.5M10.75 2v2.5",
  timeline: "OM8 4.75V8l2.25 1.5",
  logs: "M2.5 3.5h11M2.5 6.5h7M2.5 9.5h11M2.5 12.5h5",
  usage: "M1.5 8.5h2.75l2-5.5 3.5 10 2-4.5h2.75",
  audit: "M3.25 1.75h9.5v12.5h-9.5zM5.75 5h4.5M5.75 9.5l1.5 1.5 3-3.25",
  console: "M3 4.5L6.5 8 3 11.5M8.5 12H13",
  deploy: "M8 11V2.5M4.75 5.5L8 2.25l3.25 3.25M2.5 10.5v3h11v-3",
  copy: "M5.75 5.75h8v8h-8zM10.25 3.5V2.25h-8v8H3.5",
  check: "M3 8.5l3.25 3.25L13 4.5",
  close: "M4 4l8 8M12 4l-8 8",
  external: "M5 11l6.5-6.5M6 4.5h5.5V10",
  help: "OM6.25 6.4c0-2.2 3.5-2.2 3.5 0C9.75 7.7 8 7.6 8 9M8 11.25v0",
  system: "Ov12.5M10.25 4.5v7",
  light:
    "M8 5.25a2.75 2.75 0 1 0 0 5.5a2.75 2.75 0 1 0 0-5.5M8 1.5v1M8 13.5v1M1.5 8h1M13.5 8h1M3.4 3.4l.7.7M11.9 11.9l.7.7M3.4 12.6l.7-.7M11.9 4.1l.7-.7",
  dark: "M13.75 9.5A6 6 0 1 1 6.5 2.25a5.25 5.25 0 0 0 7.25 7.25",
} as const;
export type IconName = keyof typeof PATHS;

/** @param tone colours the icon. Without a tone, the icon has the colour of the text. */
export function Icon(props: { readonly name: IconName; readonly tone?: Tone }): JSX.Element {
  return (
    <svg class="icon" viewBox="0 0 16 16" data-tone={props.tone} aria-hidden="true">
      <path d={PATHS[props.name].replace("O", RING)} />
    </svg>
  );
}
