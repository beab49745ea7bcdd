import { expect, test, vi } from "vitest";
import { ClusterError } from "../../shared/util/errors.ts";
import { withPlan } from "./with-plan.ts";

const { signal } = new AbortController();

test("a command waits for its turn, and closes its plan", async () => {
  const busy = new ClusterError("UNAVAILABLE", "busy", { reason: { kind: "too-many-plans" } });
  const call = vi.fn().mockRejectedValueOnce(busy).mockResolvedValue({ ID: "p" });
  expect(await withPlan({ call }, signal, async (id) => id)).toBe("p");
  expect(call).toHaveBeenLastCalledWith("/skep/v1/plans/p", { method: "DELETE" });
});

test("another failure ends it at once", async () => {
  const call = vi.fn().mockRejectedValue(new ClusterError("UNAVAILABLE", "no leader"));
  await expect(withPlan({ call }, signal, async () => {})).rejects.toThrow("no leader");
  expect(call).toHaveBeenCalledOnce();
});
