import { expect, test } from "vitest";
import { wordsOf } from "../../../shared/domain/task-reasons/words.ts";
import { PullProgress } from "./pull-progress.ts";

test("sums up the layers that the engine downloads", () => {
  const progress = new PullProgress();
  progress.note({ id: "7", status: "Pulling from shop" });
  progress.note({ id: "a", status: "Already exists" });
  expect(progress.reason).toBeUndefined();
  progress.note({ id: "b", status: "Downloading", progressDetail: { current: 4e6, total: 9e6 } });
  progress.note({ id: "c", status: "Downloading", progressDetail: { current: 1e6, total: 1.5e6 } });
  expect(wordsOf(progress.reason)).toBe("pulling image: 5 of 11 MB");
  progress.note({ id: "c", status: "Download complete" });
  progress.note({ id: "b", status: "Download complete" });
  progress.note({ id: "b", status: "Extracting", progressDetail: { current: 1, total: 9 } });
  expect(wordsOf(progress.reason)).toBe("pulling image: unpacking");
});
