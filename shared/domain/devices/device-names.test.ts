import { expect, test } from "vitest";
import { devicePathText, parseCdiName, parseDevicePath } from "./device-names.ts";

const BY_PATH = "/dev/serial/by-path/pci-0000:00:14.0-usb-0:1:1.0-port0";

test.each([
  ["/dev/fuse", "/dev/fuse:/dev/fuse:rwm"],
  ["/dev/dri/", "/dev/dri:/dev/dri:rwm"],
  ["/dev/sda:/dev/xvda", "/dev/sda:/dev/xvda:rwm"],
  ["/dev/sda:/dev/xvda:r", "/dev/sda:/dev/xvda:r"],
  ["/dev/snd:rw", "/dev/snd:/dev/snd:rw"],
  [`${BY_PATH}:/dev/ttyUSB0:rw`, `${BY_PATH}:/dev/ttyUSB0:rw`],
  [BY_PATH, `${BY_PATH}:${BY_PATH}:rwm`],
])("reads the device %s", (text, clean) => {
  expect(devicePathText(parseDevicePath(text) ?? expect.unreachable())).toBe(clean);
  expect(parseDevicePath(clean)).toEqual(parseDevicePath(text));
});

test.each([
  "",
  "/",
  "ttyUSB0",
  "/dev/a:b",
  "/dev/a:ttyUSB0",
  "/dev/a:",
  "/dev/a:/dev/b:ro",
  "/dev/a:/dev/b:/dev/c",
  "/dev/../etc/shadow",
  "/dev//a",
  "/dev/a\nb",
  `/dev/${"a".repeat(300)}`,
])("refuses the device %j", (text) => {
  expect(parseDevicePath(text)).toBeUndefined();
});

test("reads a CDI name, and nothing else", () => {
  const name = { vendor: "nvidia.com", deviceClass: "gpu", id: "0:1" };
  expect(parseCdiName("nvidia.com/gpu=0:1")).toEqual(name);
  const others = ["GPU-45cbf7b3", "nvidia.com/gpu", "/dev/gpu=0", "a/b=", `a/b=${"0".repeat(200)}`];
  expect(others.filter(parseCdiName)).toEqual([]);
});
