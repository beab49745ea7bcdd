// Preloaded into skepd and its manager: `Date` runs SHIFT_DATE_MS ahead of the machine's clock.
const shiftMs = Number(process.env.SHIFT_DATE_MS);
const RealDate = Date;
const now = () => RealDate.now() + shiftMs;

globalThis.Date = new Proxy(RealDate, {
  apply: () => new RealDate(now()).toString(),
  construct: (target, args, newTarget) =>
    Reflect.construct(target, args.length === 0 ? [now()] : args, newTarget),
  get: (target, key) => (key === "now" ? now : target[key]),
});
