import { expect, test } from "vitest";
import { parseEngineOptions } from "./engine-options.ts";

test("the names' case and order, and an absent value, make no difference", () => {
  const typed = '{"utsmode":"HOST","PidMode":"","Tmpfs":{"/b":"","/a":"exec"},"CpuShares":null}';
  expect(JSON.stringify(parseEngineOptions(typed))).toBe(
    '{"Tmpfs":{"/a":"exec","/b":""},"UTSMode":"host"}',
  );
});

test.each([
  ["pid=host", "the text is not JSON"],
  ["[]", "the text is JSON, but no object"],
  ['{"PidMode":"container:db"}', 'PidMode: "container:db": expected one of host'],
  ['{"IpcMode":"container:db"}', "expected one of host, private, shareable, none"],
  ['{"Binds":["/:/host"]}', '"Binds": unknown option: expected one of Annotations, '],
  ['{"problem":"x"}', '"problem": unknown option'],
  ['{"constructor":1}', '"constructor": unknown option'],
  ['{"CpuShare":2}', "did you mean CpuShares?"],
  ['{"CpuShares":"2"}', 'CpuShares: "2": expected an integer'],
  ['{"MemorySwappiness":101}', "expected a value from 0 to 100"],
  ['{"BlkioDeviceReadBps":[{"Path":"/dev/sda","Rat":1}]}', 'BlkioDeviceReadBps[0]."Rat"'],
  ['{"BlkioWeightDevice":[{"Weight":10}]}', 'BlkioWeightDevice.Path: "": expected the path'],
  ['{"CpusetCpus":"0 1"}', "expected processors like 0-3"],
  ['{"DeviceCgroupRules":["c 188 rwm"]}', 'expected a rule like "c 188:* rwm"'],
  ['{"SecurityOpt":["seccomp=profile.json"]}', 'SecurityOpt: "seccomp=profile.json": expected'],
  ['{"Tmpfs":{"tmp":""}}', 'Tmpfs: "tmp": expected an absolute path'],
])("refuses %s", (text, problem) => {
  expect(parseEngineOptions(text)).toEqual({ problem: expect.stringContaining(problem) });
});
