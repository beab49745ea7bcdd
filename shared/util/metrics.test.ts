import { describe, expect, test } from "vitest";
import { labelName, mergeExpositions } from "./metrics.ts";

describe("merging", () => {
  test("declares a shared family once, with all samples", () => {
    const one = '# HELP up Is up.\n# TYPE up gauge\nup{p="a"} 1\n';
    const other = '# HELP up Is it up?\n# TYPE up gauge\nup{p="b"} 0\nlonely 4 1700000000\n';
    expect(mergeExpositions([one, other])).toBe(
      '# HELP up Is up.\n# TYPE up gauge\nup{p="a"} 1\nup{p="b"} 0\nlonely 4 1700000000\n',
    );
  });

  test("keeps the first of two equal series", () => {
    expect(mergeExpositions(["a 1\n", "a 2\n"])).toBe("a 1\n");
  });

  test("keeps a histogram's lines together", () => {
    const text = '# TYPE h histogram\nh_bucket{le="+Inf"} 1\nh_sum 2\nh_count 1\n';
    expect(mergeExpositions([text, "x 1\n", text])).toBe(`${text}x 1\n`);
  });

  test("handles braces in label values and drops invalid lines", () => {
    expect(mergeExpositions(['a{x="} 1 {"} 2\nnot a sample\n# a remark\n\n'])).toBe(
      'a{x="} 1 {"} 2\n',
    );
  });
});

test("replaces invalid characters in label names", () => {
  expect(labelName("com.docker.swarm.node-id")).toBe("com_docker_swarm_node_id");
});
