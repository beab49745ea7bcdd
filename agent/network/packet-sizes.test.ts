import { expect, test } from "vitest";
import { misfitOf, overlayMtu, packetSizes, tunnelMtu, widestEncrypted } from "./packet-sizes.ts";

const [V4, V6] = ["192.0.2.1", "2001:db8::1"];

test.each([
  [1500, V4, { mtu: 1450, whole: 1450 }, { mtu: 1370, whole: 1370 }, 1440],
  [1500, V6, { mtu: 1430, whole: 1430 }, { mtu: 1350, whole: 1350 }, 1420],
  [1410, V4, { mtu: 1360, whole: 1360 }, { mtu: 1280, whole: 1280 }, 1350],
  [1400, V4, { mtu: 1350, whole: 1350 }, { mtu: 1280, whole: 1258 }, 1350],
  [1280, V4, { mtu: 1280, whole: 1230 }, { mtu: 1280, whole: 1146 }, 1350],
  [1280, V6, { mtu: 1280, whole: 1210 }, { mtu: 1280, whole: 1130 }, 1350],
])("sizes the packets for a link of %i bytes at %s", (mtu, address, plain, encrypted, tunnel) => {
  expect(packetSizes({ mtu, address }, false)).toMatchObject(plain);
  expect(packetSizes({ mtu, address }, true)).toMatchObject(encrypted);
  expect(tunnelMtu({ mtu, address })).toBe(tunnel);
});

test.each([
  [1280, false, V4, undefined],
  [1500, false, V4, undefined],
  [1280, true, V4, undefined],
  [1280, true, V6, undefined],
  [1280, false, V6, expect.stringMatching(/above 1210 bytes.*with encryption/)],
  [1400, true, V4, undefined],
  [65_535, true, V4, expect.stringMatching(/above 65370 bytes.*without its MTU option/)],
])("judges an MTU of %i, encrypted %s, on a narrow link at %s", (mtu, encrypted, address, why) => {
  expect(misfitOf({ mtu, encrypted }, { mtu: 1280, address })).toEqual(why);
});

test.each([
  [1500, V4, { kept: 1450, tunnel: 1520, whole: 1370 }],
  [1500, V6, { kept: 1430, tunnel: 1500, whole: 1338 }],
  [1450, V4, { kept: 1400, tunnel: 1470, whole: 1306 }],
])(
  "widens the tunnel for a network that was encrypted in place: %i at %s",
  (mtu, address, sizes) => {
    const link = { mtu, address };
    const switched = { encrypted: true, keepsPlainMtu: true, options: {} };
    const jumbo = { encrypted: false, options: { "com.docker.network.driver.mtu": "9000" } };
    const widest = widestEncrypted(link, [{ encrypted: true, options: {} }, switched, jumbo]);
    expect({
      kept: overlayMtu(link, switched),
      tunnel: tunnelMtu(link, widest),
      whole: packetSizes(link, true, widest).whole,
    }).toEqual(sizes);
  },
);
